/** SP11: no block that holds an open transaction with a forged signature gets a QC, or the keep of an honest validator (FF6). */

import { fromHex } from "../../types/bytes.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { messageOf, readTransaction } from "../workload/transaction_bytes.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("validity", "safety");
const BLOCKS_MAX = 16_384;

export function createNoForgeryChecker({
  honest,
  verifyEd25519,
  window,
}: Pick<CheckedCluster, "honest" | "verifyEd25519" | "window">): Checker {
  /** The position of each stored block's first forgery, or -1. A voter stores the block first, but may be Byzantine or unobserved, so the
   *  QC may be seen before the block. */
  const forgeries = new RecentMap<string, number>(BLOCKS_MAX, window);
  const certifiedBy = new RecentMap<string, number>(BLOCKS_MAX, window);

  function isForged(bytes: Uint8Array): boolean {
    const read = readTransaction(bytes);
    return read !== undefined && !verifyEd25519(fromHex(read.payload.sender), messageOf(bytes), read.signature);
  }

  function validate(blockHash: string, atUs: number) {
    const [position = -1, validator] = [forgeries.get(blockHash), certifiedBy.get(blockHash)];
    if (position < 0 || validator === undefined) return undefined;
    return reportViolation(
      atUs,
      [validator],
      `Block ${brief(blockHash)} has a QC, and its transaction ${position} has a forged signature.`,
    );
  }

  return {
    invariant: "validity",
    interests: ["saved", "certified", "signedVote"],
    observe(event) {
      if (event.type === "signedVote") {
        const { kind, blockHash } = event.vote.ballot;
        if (kind !== "keep" || !honest.has(event.validator) || (forgeries.get(blockHash) ?? -1) < 0) return undefined;
        const detail = `Validator ${event.validator} keeps block ${brief(blockHash)}, which has a transaction with a forged signature.`;
        return reportViolation(event.atUs, [event.validator], detail);
      }
      if (event.type === "certified" && honest.has(event.validator)) {
        certifiedBy.set(event.blockHash, event.validator);
        return validate(event.blockHash, event.atUs);
      }
      for (const { blockHash, block } of event.type === "saved" ? event.durable.blocks : []) {
        if (forgeries.get(blockHash) === undefined) forgeries.set(blockHash, block.transactions.findIndex(isForged));
        const violation = validate(blockHash, event.atUs);
        if (violation !== undefined) return violation;
      }
      return undefined;
    },
  };
}
