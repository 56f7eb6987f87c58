/** FE17: follows a transaction, and signs it again with the same nonce and a higher offer when a node refuses or drops it as `feeTooLow`.
 *  At most one of its versions can run, and an earlier one still may, so all of them are followed. */

import "./codecs.ts";

import { refusalOf } from "../types/transactions/result_codes.ts";
import { envelopeOf, type FollowOptions, type FollowResult, submitAndFollow, withVerdict } from "./follow.ts";
import type { LinkOutcome, LinkSending } from "./links/outcome.ts";
import type { PreparedTransaction } from "./open.ts";
import type { Via } from "./transaction_status.ts";

export interface Offers {
  readonly transaction: PreparedTransaction;
  /** Versions that were submitted before. */
  readonly earlier?: readonly PreparedTransaction[] | undefined;
  /** The way to the nodes for one version. */
  viaOf(transaction: PreparedTransaction): Via;
  /** OL9: gets a new transaction first. Undefined: there is no link. */
  overLink?: ((bytes: Uint8Array, how: LinkSending) => Promise<LinkOutcome | undefined> | undefined) | undefined;
  /** Returns the next version, or undefined if there is none. `isInDoubt`: a node may have taken one of the versions so far. */
  raise?: ((given: { readonly isInDoubt: boolean }) => Promise<PreparedTransaction | undefined>) | undefined;
}

export interface FollowedOffers {
  readonly result: FollowResult;
  /** The version that was executed, or else the last one. */
  readonly transaction: PreparedTransaction;
  /** The other versions. */
  readonly earlier: readonly PreparedTransaction[];
}

const RAISES_MAX = 5;
const TOO_LOW = "feeTooLow";
const NONCE_TAKEN: readonly unknown[] = ["nonceConflict", "nonceReplayed", "nonceTooOld"];

export async function followOffers(offers: Offers, options: FollowOptions): Promise<FollowedOffers> {
  const { deadlineMs, signal } = options;
  const endMs = performance.now() + deadlineMs;
  const isNew = options.wasSent !== true && (offers.earlier?.length ?? 0) === 0;
  const pushed = isNew ? await offers.overLink?.(offers.transaction.bytes, { patienceMs: deadlineMs, signal }) : undefined;
  if (pushed === undefined) return followOverHttp(offers, options);
  if (pushed.type === "executed") return { result: { type: "executed", status: pushed }, transaction: offers.transaction, earlier: [] };
  return followOverHttp(offers, { ...options, deadlineMs: endMs - performance.now(), wasSent: pushed.type !== "unsent" });
}

async function followOverHttp(offers: Offers, options: FollowOptions): Promise<FollowedOffers> {
  const endMs = performance.now() + options.deadlineMs;
  const earlier = [...(offers.earlier ?? [])];
  const viaOf = (version: PreparedTransaction): Via => withVerdict(offers.viaOf(version), version);
  let { transaction } = offers;
  let isInDoubt = options.wasSent === true || earlier.length > 0;
  for (let raises = 0; ; raises++) {
    const watched = watch(
      viaOf(transaction),
      earlier.map((each) => ({ transaction: each, via: viaOf(each) })),
    );
    const deadlineMs = raises === 0 ? options.deadlineMs : endMs - performance.now();
    const result = await submitAndFollow(watched.via, transaction, { ...options, deadlineMs, wasSent: isInDoubt });
    if (result.type === "executed") {
      const ran = watched.executed() ?? transaction;
      return { result, transaction: ran, earlier: [...earlier, transaction].filter((each) => each !== ran) };
    }
    const code =
      result.type === "dropped" ? result.refusal.code : "failure" in result && result.failure?.type === "refused" && result.failure.code;
    // A gateway refuses what only a few of its nodes took, so a refused version may be what has the nonce.
    if (!isInDoubt && earlier.length > 0 && NONCE_TAKEN.includes(code)) {
      isInDoubt = true;
      continue;
    }
    isInDoubt ||= result.mayHappenUntil !== "never";
    const mayRaise = code === TOO_LOW && raises < RAISES_MAX && performance.now() < endMs;
    const next = mayRaise ? await offers.raise?.({ isInDoubt }) : undefined;
    if (next === undefined) {
      // An earlier version may be what has used the nonce.
      const isOpen = isInDoubt && earlier.length > 0 && code !== "expired";
      return { result: isOpen ? { ...result, mayHappenUntil: envelopeOf(transaction.bytes)?.expiryHeight } : result, transaction, earlier };
    }
    earlier.push(transaction);
    transaction = next;
  }
}

/** While a node does not know the last version, it reports an earlier one that it knows, or that the last was refused as too low. */
function watch(via: Via, earlier: readonly { readonly transaction: PreparedTransaction; readonly via: Via }[]) {
  let isTooLow = false;
  let executed: PreparedTransaction | undefined;
  const watched: Via = {
    givesVerdict: true,
    async submit(bytes, options) {
      const answer = await via.submit(bytes, options);
      isTooLow = !answer.ok && answer.failure.type === "refused" && answer.failure.code === TOO_LOW;
      return answer;
    },
    async transaction(hash, given) {
      // CL24: waiting for one version would hide the result of another.
      const options = earlier.length > 0 || isTooLow ? { signal: given?.signal } : given;
      const answer = await via.transaction(hash, options);
      if (!answer.ok || answer.value.type !== "unknown") return answer;
      for (const other of earlier) {
        const status = await other.via.transaction(other.transaction.hash, options);
        if (status.ok && status.value.type === "executed") executed = other.transaction;
        if (!status.ok || status.value.type !== "unknown") return status;
      }
      return isTooLow ? { ok: true, value: { ...answer.value, dropped: answer.value.dropped ?? refusalOf(TOO_LOW) } } : answer;
    },
  };
  return { via: watched, executed: () => executed };
}
