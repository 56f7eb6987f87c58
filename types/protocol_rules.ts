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

// What rules 2 changed. Code asks for a rule by its name, and only this file compares the version with a number.

/** A member of a group signs for its group, and is not valid alone. */
export const bindsGroups = (rules: ProtocolRules): boolean => rules !== FIRST_RULES;

/** A bid names a share beside its value. */
export const hasBidShares = (rules: ProtocolRules): boolean => rules !== FIRST_RULES;

/** A block's result says what its builder paid. */
export const reportsPaidBid = (rules: ProtocolRules): boolean => rules !== FIRST_RULES;

/** An account can be closed. */
export const closesAccounts = (rules: ProtocolRules): boolean => rules > FIRST_RULES;

/** The sealed lane executes in an order that follows from the validators' lists, with ties by chance. */
export const ordersLaneByLists = (rules: ProtocolRules): boolean => rules !== FIRST_RULES;

/** Key generation waits for silent validators, and takes late complaints. */
export const hasLateComplaints = (rules: ProtocolRules): boolean => rules !== FIRST_RULES;

/** KG8: only a whole key seals. */
export const needsWholeKey = (rules: ProtocolRules): boolean => rules !== FIRST_RULES;

/** A header's executed height may not pass over a common height. */
export const stopsAtCommonHeights = (rules: ProtocolRules): boolean => rules > FIRST_RULES;

/** The genesis has storage deposits and burnt fees, and so a format after 3. */
export const hasDepositsAndBurning = (rules: ProtocolRules): boolean => rules !== FIRST_RULES;

assert(
  protocolRulesOf(LATEST_RULES) === LATEST_RULES && protocolRulesOf(LATEST_RULES + 1) === undefined,
  "the latest rules are the last known",
);
