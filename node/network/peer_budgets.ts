/** Limits the rate of a peer's work by what it costs us. Nobody is penalized, since an honest validator may reach a limit too.
 *
 *  W14 validators' sync requests and inclusion lists share a part of the main thread's time, and wait when they have used it.
 *  W15 a peer's transactions are dropped when it has sent far more than the chain finalizes. Blocks fetch what they name. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { InclusionList } from "../../types/sealing/inclusion_list.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { BusyShare } from "../driver/busy_share.ts";
import { workOf } from "../ingress/pooled_backlog.ts";
import { ADMISSION_LIMITS } from "../limits.ts";
import { FairBudget } from "./fair_budget.ts";
import type { SyncServer } from "./sync_server.ts";

export interface PeerBudgets {
  /** Responds when it is the peer's turn. Rejects if that takes too long. */
  paceRequest(from: Sender, request: SyncRequest, answer: SyncServer): Promise<SyncResponse>;
  /** Calls `deliver` at once, or when it is the peer's turn. Of the lists that wait, only a validator's newest is delivered. */
  paceList(from: Sender, list: InclusionList, deliver: () => void): void;
  /** False if the transactions must be dropped. */
  takeTransactions(from: Sender, transactions: readonly Uint8Array[]): boolean;
  noteFinal(blocks: readonly { readonly header: Pick<BlockHeader, "transactionCount" | "bodyBytes"> }[]): void;
}

export interface BudgetClock {
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

/** W14, in ms of the main thread. From `loadedShare` of busy time on, everything costs double. */
const TIME = { perSecond: 500, burst: 500, loadedShare: 0.1, pollMs: 5, waitMsMax: 5_000 } as const;
/** W14: estimates in ms, for what is not measured: a stream, encoding and encryption, a signature, and the lookups for an entry. */
const COST_MS = { request: 0.5, responseByte: 4 / 2 ** 20, list: 0.1, listEntry: 0.002 } as const;
/** W15, in the work of W1. The burst is a full pool. */
const WORK = { perSecond: 2_000, burst: 65_536, perFinalWork: 2 } as const;
/** W15: so few transactions have twice the burst. A client that uses up its validator's budget then stops no relay (M9) or lone cancel. */
const FEW_TRANSACTIONS = 8;

const SYSTEM_CLOCK: BudgetClock = {
  nowMs: () => performance.now(),
  sleep: (ms) => new Promise((resolve) => void setTimeout(resolve, ms).unref()),
};

export function createPeerBudgets(busy: Pick<BusyShare, "at">, { nowMs, sleep }: BudgetClock = SYSTEM_CLOCK): PeerBudgets {
  // Keyed by validator, so that reconnecting gains nothing.
  const time = new FairBudget<ValidatorIndex>({ perSecond: TIME.perSecond, isShared: true });
  const batches = new FairBudget<ValidatorIndex>({ perSecond: WORK.perSecond, isShared: true });
  // Several honest peers may pass on the same transactions.
  const gossip = new FairBudget<PeerKey>({ perSecond: WORK.perSecond, isShared: false });
  const waitingLists = new Map<ValidatorIndex, () => void>();

  const hasTime = (validator: ValidatorIndex): boolean => time.spentBy(validator, nowMs()) < TIME.burst;

  function spendTime(validator: ValidatorIndex, ms: number): void {
    time.spend(validator, ms * (1 + Math.min(1, busy.at(nowMs()) / TIME.loadedShare)), nowMs());
  }

  async function deliverLater(validator: ValidatorIndex): Promise<void> {
    while (!hasTime(validator)) await sleep(TIME.pollMs);
    waitingLists.get(validator)?.();
    waitingLists.delete(validator);
  }

  function take<Key>(budget: FairBudget<Key>, key: Key, transactions: readonly Uint8Array[]): boolean {
    const count = transactions.length;
    const now = nowMs();
    if (budget.spentBy(key, now) >= (count <= FEW_TRANSACTIONS ? 2 : 1) * WORK.burst) return false;
    budget.spend(key, workOf(ADMISSION_LIMITS, { count, bytes: lengthOf(transactions) }), now);
    return true;
  }

  return {
    async paceRequest(from, request, answer) {
      // Other peers have a rate of requests and of bytes, and so have the parts of snapshots (E29).
      if (from.type !== "validator" || request.type === "parts") return answer(request);
      const { validator } = from;
      for (const endMs = nowMs() + TIME.waitMsMax; !hasTime(validator); await sleep(TIME.pollMs))
        if (nowMs() >= endMs) throw new Error("this validator's requests have used up their share of our time");
      spendTime(validator, COST_MS.request);
      const response = await answer(request, (ms) => spendTime(validator, ms));
      spendTime(validator, COST_MS.responseByte * transactionBytesOf(response));
      return response;
    },
    paceList(from, { entries }, deliver) {
      // The replica ignores any other peer's list.
      if (from.type !== "validator") return deliver();
      const { validator } = from;
      const spendAndDeliver = (): void => {
        spendTime(validator, COST_MS.list + COST_MS.listEntry * entries.length);
        deliver();
      };
      const isWaiting = waitingLists.has(validator);
      if (!isWaiting && hasTime(validator)) return spendAndDeliver();
      waitingLists.set(validator, spendAndDeliver);
      if (!isWaiting) void deliverLater(validator);
    },
    takeTransactions(from, transactions) {
      if (from.type === "self") return true;
      return from.type === "validator" ? take(batches, from.validator, transactions) : take(gossip, from.peer, transactions);
    },
    noteFinal(blocks) {
      let work = 0;
      for (const { header } of blocks) work += workOf(ADMISSION_LIMITS, { count: header.transactionCount, bytes: header.bodyBytes });
      for (const budget of [batches, gossip]) budget.refill(WORK.perFinalWork * work);
    },
  };
}

function lengthOf(transactions: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const transaction of transactions) bytes += transaction.length;
  return bytes;
}

/** Transactions are quick to read, so the time of reading them says little about that of sending them. */
function transactionBytesOf(response: SyncResponse): number {
  if (response.type === "transactions") return lengthOf(response.transactions);
  if (response.type === "block") return response.block?.header.bodyBytes ?? 0;
  if (response.type !== "blocks") return 0;
  return response.blocks.reduce((sum, { header }) => sum + header.bodyBytes, 0);
}
