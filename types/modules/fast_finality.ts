/** FF15: the module whose entry in a genesis or an upgrade plan switches fast finality on. It has no state but its activation height. */

import { defineModule } from "./declaration.ts";

export const fastFinality = defineModule({ id: 24, name: "fastFinality", version: 1, maturity: "beta" });

export type FinalityMode = "standard" | "fast";
