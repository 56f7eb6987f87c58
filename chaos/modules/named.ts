/** Whether a scenario names a module. */

import type { Scenario } from "../scenario/manifest.ts";
import { choicesOf } from "./declared.ts";

export const namesModule = ({ modules }: Scenario, name: string): boolean => choicesOf(modules).some((choice) => choice.name === name);
