/** Fees. M6: an honest leader does not fill its own block with unencrypted transactions that cannot pay, however often one balance was
 *  promised. M5: a full mempool admits a high-fee transaction as long as there are fewer of those than it has slots. DKG messages are never
 *  evicted, so they may occupy slots until the validator has executed a block that names a key.
 *
 *  Not checked with builders, because a bundle, which nobody can read, spends before the unencrypted part pays. Clients seal from separate
 *  accounts. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import { type BlockHash, ZERO_HASH } from "../../types/ids.ts";
import { TRANSACTION_CODES } from "../../types/transactions/result_codes.ts";
import { OPERATION_KINDS } from "../../types/transactions/transaction.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import { feeOf } from "../workload/genesis.ts";
import { readTransaction } from "../workload/transaction_bytes.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { KEYGEN_PER_VALIDATOR } from "./pool.ts";
import { createSets } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("bounds", "safety");

/** A transaction counts as high-fee from this multiple of the fee, far above what ordinary clients offer. */
export const HIGH_FEE_MULTIPLE = 64;

export function createFeesChecker(
  cluster: CheckedCluster,
  scenario: Pick<Scenario, "protocol" | "builders" | "sealing" | "members">,
): Checker {
  const [{ honest, weights }, { protocol, builders, sealing, members }] = [cluster, scenario];
  const sets = createSets(cluster, scenario);
  const highFee = new Set<string>();
  const senders = new RecentMap<string, string>(ANY_COUNT, cluster.window);
  const keygenMax = sealing === undefined ? 0 : KEYGEN_PER_VALIDATOR * weights.length;
  /** Validators whose last executed block names a sealing key, so that no DKG message waits in their mempool. */
  const keyed = new Set<number>();
  const knowledge = createKnowledge(cluster);
  let checkedHeight = 0;

  function noteKey({ validator, blocks }: TraceEventOf<"finalized">): void {
    const keyId: string = blocks.at(-1)?.header.keyId ?? ZERO_HASH;
    // A key may be handed over at any time.
    if (keyId === ZERO_HASH || members !== undefined) keyed.delete(validator);
    else keyed.add(validator);
  }

  function onFinalized({ atUs, blocks }: TraceEventOf<"finalized">): Violation | undefined {
    for (const { header, receipts } of blocks) {
      if (header.height <= checkedHeight) continue;
      checkedHeight = header.height;
      const unpaid = receipts.slice(header.sealedCount).filter(({ code }) => code === TRANSACTION_CODES.insufficientForFee);
      const [first] = unpaid;
      if (first === undefined || !honest.has(sets.proposerOf(header))) continue;
      // A leader that lacks an earlier block, or cannot decrypt it yet, does not know what it spends, so one unpaid transaction per
      // sender is allowed.
      if (!knowledge.isInformed(header) && new Set(unpaid.map(({ hash }) => senders.get(hash) ?? hash)).size === unpaid.length) continue;
      const detail = `Validator ${sets.proposerOf(header)} proposed ${unpaid.length} transactions at height ${header.height}, ${brief(first.hash)} among them, whose senders could not pay their fees.`;
      return reportViolation(atUs, [sets.proposerOf(header)], detail);
    }
    return undefined;
  }

  function onSubmitted({ hash, bytes }: TraceEventOf<"submitted">): void {
    const payload = hash === undefined || senders.has(hash) ? undefined : readTransaction(bytes)?.payload;
    if (hash === undefined || payload === undefined) return;
    senders.set(hash, payload.sender);
    // GW1: other kinds may have much more gas than slots.
    if (!payload.operations.every(({ kind }) => kind === OPERATION_KINDS.transfer)) return;
    // With more of them than the mempool has slots, `onAnswered` has nothing to check.
    if (highFee.size > protocol.poolTransactionsMax) return;
    if (payload.feeMax >= HIGH_FEE_MULTIPLE * feeOf(payload.operations.length)) highFee.add(hash);
  }

  function onAnswered({ atUs, validator, hash, refusal }: TraceEventOf<"answered">): Violation | undefined {
    if (hash === undefined || refusal?.code !== "poolFull" || !honest.has(validator)) return undefined;
    const takenMax = highFee.size + (keyed.has(validator) ? 0 : keygenMax);
    if (!highFee.has(hash) || takenMax > protocol.poolTransactionsMax) return undefined;
    const detail = `Validator ${validator} refused high-fee transaction ${brief(hash)}, although no more than ${takenMax} of ${protocol.poolTransactionsMax} mempool slots can hold as high a fee.`;
    return reportViolation(atUs, [validator], detail);
  }

  return {
    invariant: "bounds",
    interests: builders === undefined ? ["started", "submitted", "saved", "signedProposal", "finalized", "answered"] : [],
    observe(event) {
      sets.read(event);
      if (event.type === "started") keyed.delete(event.validator);
      else if (event.type === "saved") knowledge.noteSaved(event);
      else if (event.type === "signedProposal") knowledge.noteProposal(event);
      else if (event.type === "submitted") onSubmitted(event);
      else if (event.type === "answered") return onAnswered(event);
      else if (event.type === "finalized") {
        knowledge.noteExecuted(event);
        noteKey(event);
        if (honest.has(event.validator)) return onFinalized(event);
      }
      return undefined;
    },
  };
}

/** Tracks which leaders knew, when they proposed, everything that executes before their block's unencrypted transactions. A leader knows
 *  the unencrypted part of every block that it has stored in full. */
function createKnowledge({ window }: Pick<CheckedCluster, "window">) {
  const headers = new RecentMap<BlockHash, BlockHeader>(ANY_COUNT, window);
  const validators = new Map<number, { readonly held: RecentMap<BlockHash, true>; fresh: readonly BlockHash[]; executedHeight: number }>();
  const informed = new RecentMap<string, boolean>(ANY_COUNT, window);
  const keyOf = ({ epoch, proposer, view }: BlockHeader): string => `${epoch}/${proposer}/${view}`;

  function stateOf(validator: number) {
    const known = validators.get(validator);
    if (known !== undefined) return known;
    const state = { held: new RecentMap<BlockHash, true>(ANY_COUNT, window), fresh: [], executedHeight: 0 };
    validators.set(validator, state);
    return state;
  }

  function isAllRead(validator: number, proposed: BlockHeader): boolean {
    const { held, executedHeight } = stateOf(validator);
    let header: BlockHeader | undefined = proposed;
    while (header !== undefined && header.height > executedHeight) {
      if (header.sealedCount > 0) return false;
      if (header.height === 1 || header.height === executedHeight + 1) return true;
      header = held.has(header.parentHash) ? headers.get(header.parentHash) : undefined;
    }
    return false;
  }

  return {
    /** A write may include blocks that arrived after the proposal that it releases, so its blocks count only from the next write. */
    noteSaved({ validator, durable }: TraceEventOf<"saved">): void {
      const state = stateOf(validator);
      for (const blockHash of state.fresh) state.held.set(blockHash, true);
      state.fresh = durable.blocks.map(({ blockHash }) => blockHash);
      for (const { blockHash, block } of durable.blocks) headers.set(blockHash, block.header);
    },
    noteExecuted({ validator, blocks }: TraceEventOf<"finalized">): void {
      stateOf(validator).executedHeight = blocks.at(-1)?.header.height ?? 0;
    },
    noteProposal({ validator, proposal: { header } }: TraceEventOf<"signedProposal">): void {
      // A leader that repeats its proposal may have learnt more since it built the block.
      if (!informed.has(keyOf(header))) informed.set(keyOf(header), isAllRead(validator, header));
    },
    isInformed: (header: BlockHeader): boolean => informed.get(keyOf(header)) === true,
  };
}
