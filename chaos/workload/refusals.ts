/** CW7 What a validator's refusal says about a transaction. Clients and checks ask here, so that they agree. */

import type { Refusal } from "../../types/application.ts";

/** What a client of real processes notes in place of a response. The validator has not said it. */
export const UNREACHABLE = { code: "unreachable", canRetry: true, advice: "ask another validator" } as const;

const HELD_CODES: ReadonlySet<string> = new Set(["duplicate", "alreadyFinal", "alreadyOrdered"]);
const OVERLOAD_CODES = ["busy", "poolFull", "evicted", "senderLimit"];
const STOP_CODES = ["standstill", "stopping", "diskFull", UNREACHABLE.code];
const NODE_CODES: ReadonlySet<string> = new Set([...OVERLOAD_CODES, ...STOP_CODES]);
const BEHIND_CODES: ReadonlySet<string> = new Set(["expiryTooFar", "nonceTooFar"]);
const STATE_CODES: ReadonlySet<string> = new Set([
  ...BEHIND_CODES,
  ...["expired", "nonceReplayed", "nonceTooOld", "nonceConflict", "unknownSender", "notMember", "insufficientForFee"],
]);

type Coded = Pick<Refusal, "code">;

/** The validator has the transaction already, so this is no refusal. */
export const isAlreadyHeld = ({ code }: Coded): boolean => HELD_CODES.has(code);

/** The validator is overloaded, stands still or stops. That says nothing about the transaction, whose checks it may have skipped. Such a
 *  refusal must allow a retry. */
export const isAboutNode = ({ code, canRetry }: Pick<Refusal, "code" | "canRetry">): boolean => canRetry && NODE_CODES.has(code);

/** A validator that is catching up rightly says this of a transaction that the others accept. */
export const mayBeBehind = ({ code }: Coded): boolean => BEHIND_CODES.has(code);

/** Whether this is right depends on the validator's height and pool at that moment, which a late answer does not show. */
export const dependsOnState = ({ code }: Coded): boolean => STATE_CODES.has(code);
