/** A Byzantine validator as a fault of a running testnet. It has no `declareFault`: a scenario lists it under `byzantine` for the whole
 *  run, and its strategies are declared in `chaos/byzantine/`. */

import type { StrategyFile, StrategyName } from "../scenario/strategies.ts";
import type { Chance } from "./fields.ts";

/** Replaces the validator's strategies. `chance` is the probability that it misbehaves in a view. A file must be one that
 *  the testnet was started with. */
export interface ByzantineInput {
  readonly type: "byzantine";
  readonly validator: number;
  readonly strategy: StrategyName | StrategyFile | "honest" | readonly (StrategyName | StrategyFile)[];
  readonly chance?: Chance;
  readonly views?: readonly number[];
}

export const BYZANTINE_COMMAND = {
  about: "The validator misbehaves.",
  words: ["validator", "strategy"],
  example: "3 doubleVote",
  details: 'It lasts until heal, or until "byzantine 3 honest".',
} as const;
