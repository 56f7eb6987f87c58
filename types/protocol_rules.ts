/** Versions of the rules that all validators of a chain apply alike: what a block's lane is, what executing it does, what key generation
 *  accepts. Every header names the version that its block follows (R15), so a chain replays to equal roots whatever release runs it. */

import { assert } from "./assert.ts";

/** 1: the first release. 2: group-bound transactions, storage deposits, late complaints, ties in the sealed lane by chance. */
export type ProtocolRules = 1 | 2;

export const FIRST_RULES = 1 as const satisfies ProtocolRules;
/** The rules that new chains start with. */
export const LATEST_RULES = 2 as const satisfies ProtocolRules;
/** The rules that `newRulesFromHeight` switches to. This never changes, so that a setting left in a configuration cannot activate later
 *  rules during a rolling upgrade. */
export const SWITCHED_RULES = 2 as const satisfies ProtocolRules;

/** Returns undefined for a version that this release does not know. */
export function protocolRulesOf(version: number): ProtocolRules | undefined {
  return version === 1 || version === 2 ? version : undefined;
}

assert(
  protocolRulesOf(LATEST_RULES) === LATEST_RULES && protocolRulesOf(LATEST_RULES + 1) === undefined,
  "the latest rules are the last known",
);
