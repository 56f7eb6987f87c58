/** Checks from reported receipts that no transaction takes effect twice, by hash and by sender and nonce. An honest leader's block
 *  repeats no transaction and no nonce of an earlier final block. A Byzantine leader's block may, but without effect. The null
 *  application does not remember what was ordered, so for it only repetition within a block counts. */

import type { TransactionReceipt } from "../../types/application.ts";
import { ANY_COUNT, type Expiry, RecentMap } from "../trace/recent_map.ts";
import type { AuditedBlock } from "./prediction.ts";

/** A transaction with a non-zero code below this has not used its nonce. */
const NONCE_USED_FROM = 108;

export interface ExecutedOnce {
  /** Takes the next block with its reported receipts. Returns a message if the invariant is violated. */
  take(ordered: {
    readonly block: AuditedBlock;
    readonly receipts: readonly TransactionReceipt[];
    /** Receipts of the bundle's transactions that took effect. */
    readonly bundleReceipts?: readonly TransactionReceipt[];
    readonly isHonestProposer: boolean;
  }): string | undefined;
}

export function createExecutedOnce(expiry?: Expiry): ExecutedOnce {
  /** The height at which each transaction took effect. */
  const byHash = new RecentMap<string, number>(ANY_COUNT, expiry);
  const byNonce = new RecentMap<string, number>(ANY_COUNT, expiry);

  return {
    take({ block: { header, transactions, bundle = [] }, receipts, bundleReceipts = [], isHonestProposer }) {
      const here = new Set<string>();
      const where = `at height ${header.height}`;
      for (const [index, { hash, payload, sealed }] of transactions.entries()) {
        const named = payload ?? sealed?.envelope;
        if (here.has(hash) && isHonestProposer)
          return `The block ${where} by honest validator ${header.proposer} holds transaction ${hash} twice.`;
        here.add(hash);
        if (named === undefined) continue;
        const before = byHash.get(hash);
        if (before !== undefined && isHonestProposer) {
          return `Honest validator ${header.proposer} ordered transaction ${hash} ${where} again; it took effect at height ${before}.`;
        }
        const code = receipts[index]?.code ?? 0;
        if (code !== 0 && code < NONCE_USED_FROM) continue;
        const name = `${named.sender}/${named.nonce}`;
        const used = byHash.get(hash) ?? byNonce.get(name);
        if (used !== undefined) {
          return `Transaction ${hash} ${where} took effect with code ${code}, but nonce ${named.nonce} of ${named.sender} was used at height ${used}.`;
        }
        byHash.set(hash, header.height);
        byNonce.set(name, header.height);
      }
      const grouped = new Map(bundle.flatMap(({ hashes, payloads = [] }) => payloads.map((payload, index) => [hashes[index], payload])));
      for (const { hash, code } of bundleReceipts) {
        const payload = grouped.get(hash);
        const name = `${payload?.sender}/${payload?.nonce}`;
        const used = byHash.get(hash) ?? byNonce.get(name);
        if (used !== undefined)
          return `Transaction ${hash} of the bundle ${where} took effect with code ${code}, and at height ${used} as well.`;
        // A leader that orders this nonce again could not know, because the bundle was still sealed.
        byNonce.set(name, header.height);
      }
      return undefined;
    },
  };
}
