/** FF15: the module whose entry in a genesis or an upgrade plan switches fast finality on. It has no state but its activation height. */

import { defineModule } from "./declaration.ts";

export const fastFinality = defineModule({ id: 24, name: "fastFinality", version: 1 });

export const FINALITY_MODES = ["standard", "fast"] as const;
export type FinalityMode = (typeof FINALITY_MODES)[number];
