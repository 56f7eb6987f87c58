/** Versions of the rules that all validators of a chain apply alike: what a block's lane is, what executing it does, what key generation
 *  accepts. Every header names the version that its block follows (R15), so a chain replays to equal roots whatever release runs it. */

import { assert } from "./assert.ts";

/** 1: the first release. 2: group-bound transactions, storage deposits, late complaints, ties in the sealed lane by chance. */
export type ProtocolRules = 1 | 2;

export const FIRST_RULES = 1 as const satisfies ProtocolRules;
/** What new chains begin with. */
export const LATEST_RULES = 2 as const satisfies ProtocolRules;
/** What `newRulesFromHeight` switches to, for good: a line that was left in a configuration must not start later rules during a rolling upgrade. */
export const SWITCHED_RULES = 2 as const satisfies ProtocolRules;

/** The version of this number; undefined: no release up to this one knows it. */
export function protocolRulesOf(version: number): ProtocolRules | undefined {
  return version === 1 || version === 2 ? version : undefined;
}

assert(
  protocolRulesOf(LATEST_RULES) === LATEST_RULES && protocolRulesOf(LATEST_RULES + 1) === undefined,
  "the latest rules are the last known",
);
