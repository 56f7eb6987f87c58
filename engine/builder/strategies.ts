/** The built-in strategies, by their configuration names. To add one, add a file and a row. */

import { aggressive } from "./strategies/aggressive.ts";
import { plain } from "./strategies/plain.ts";
import type { Strategy } from "./strategy.ts";

export const STRATEGIES = { plain, aggressive } as const satisfies Readonly<Record<string, Strategy>>;
export type StrategyName = keyof typeof STRATEGIES;
