/** SP11: no block that holds an open transaction with a forged signature gets a QC, or the keep of an honest validator (FF6). */

import { fromHex } from "../../types/bytes.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { messageOf, readTransaction } from "../workload/transaction_bytes.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { accuserOf, brief } from "./violations.ts";

const accuse = accuserOf("validity", "safety");
const BLOCKS_MAX = 16_384;

export function createNoForgeryChecker({ honest, verifyEd25519 }: Pick<CheckedCluster, "honest" | "verifyEd25519">): Checker {
  /** The position of each stored block's first forgery, or -1. A voter stores the block first, but may be Byzantine or unobserved, so the
   *  QC may be seen before the block. */
  const forgeries = new RecentMap<string, number>(BLOCKS_MAX);
  const certifiedBy = new RecentMap<string, number>(BLOCKS_MAX);

  function isForged(bytes: Uint8Array): boolean {
    const read = readTransaction(bytes);
    return read !== undefined && !verifyEd25519(fromHex(read.payload.sender), messageOf(bytes), read.signature);
  }

  function validate(blockHash: string, atUs: number) {
    const [position = -1, validator] = [forgeries.get(blockHash), certifiedBy.get(blockHash)];
    if (position < 0 || validator === undefined) return undefined;
    return accuse(atUs, [validator], `Block ${brief(blockHash)} has a QC, and its transaction ${position} has a forged signature.`);
  }

  return {
    invariant: "validity",
    interests: ["saved", "certified", "signedVote"],
    observe(fact) {
      if (fact.type === "signedVote") {
        const { kind, blockHash } = fact.vote.ballot;
        if (kind !== "keep" || !honest.has(fact.validator) || (forgeries.get(blockHash) ?? -1) < 0) return undefined;
        const detail = `Validator ${fact.validator} keeps block ${brief(blockHash)}, which has a transaction with a forged signature.`;
        return accuse(fact.atUs, [fact.validator], detail);
      }
      if (fact.type === "certified" && honest.has(fact.validator)) {
        certifiedBy.set(fact.blockHash, fact.validator);
        return validate(fact.blockHash, fact.atUs);
      }
      for (const { blockHash, block } of fact.type === "saved" ? fact.durable.blocks : []) {
        if (forgeries.get(blockHash) === undefined) forgeries.set(blockHash, block.transactions.findIndex(isForged));
        const violation = validate(blockHash, fact.atUs);
        if (violation !== undefined) return violation;
      }
      return undefined;
    },
  };
}
