/** V1: decides how long a leader with pending work waits before it proposes, so that views leave CPU time for everything else. The cost
 *  of a view is measured locally, so validators on a shared or slow machine make fewer and fuller blocks. There is no delay after an
 *  idle period, when waiting would gather nothing, or while the sealed lane is paused (E3), since that pause lasts a number of blocks.
 *  SP13: during a backlog views get less of the time, so blocks are fuller. V13: while builders bid for large blocks, the delay may
 *  be longer. SP27: there is no delay after a full block.
 *
 *  It reads no clock. Consensus takes the delay once, when a view begins (consensus/pacemaker.ts). */

import type { ReplicaConfig } from "../../engine/replica/config.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { View } from "../../types/ids.ts";
import { TRANSACTION_BYTES_MAX } from "../../types/limits.ts";
import { isVoteKind } from "../../types/votes/fast_finality.ts";

export interface ViewPacing {
  /** The proposal delay for a view that begins with the last noted input. */
  readonly delayMs: number;
  /** Call before each step. */
  note(input: ReplicaInput, nowMs: number): void;
  /** Records time that the main thread spent on the replica, including waits for a core and for the disk. */
  noteBusy(ms: number): void;
}

/** Views may use one part in this many of the time. Messages, clients and other threads need as much again, and the rest is headroom. */
const TIME_PARTS = 3;
/** SP13: the same during a backlog. */
const BACKLOG_TIME_PARTS = 10;
/** SP13: fewer transactions are no backlog. They cost less than a view, and a longer wait would only delay them. */
const BACKLOG_MIN = 128;
/** The weight of the latest view in the moving average of view costs. */
const COST_PART = 1 / 8;
/** A view waits only if this many transactions arrived since the previous proposal, or this many batches between the two before. With
 *  fewer, views keep up with the load. The second count keeps the waits even: a busy node reads votes before the transactions behind them. */
const ARRIVALS_MIN = 2;
/** V13: builders count as present for this many views after a bid or a built block. */
const BUILDER_VIEWS = 16;
/** V13: a builder needs no extra time for a block with at most this many transactions. */
const BUILDER_TRANSACTIONS_MIN = 32;
/** V13: the delay is then at most this multiple of the usual bound, which is still less than any follower waits. */
const BUILDER_DELAY_FACTOR = 3;

interface ViewPacingOptions {
  /** The operator's override. */
  readonly fixedMs: number | undefined;
  /** The usual bound on the delay. */
  readonly delayMsMax: number;
  /** The measured message delay. */
  readonly deltaMs?: () => number;
  readonly isLanePaused?: () => boolean;
  /** What our own blocks hold at most. */
  readonly block?: Pick<ReplicaConfig, "blockBytesMax" | "blockTransactionsMax">;
}

/** SP27: whether such a block may have had no room for one more transaction. */
const isFull = ({ transactionCount, bodyBytes }: BlockHeader, block: ViewPacingOptions["block"]): boolean =>
  block !== undefined && (transactionCount >= block.blockTransactionsMax || bodyBytes + TRANSACTION_BYTES_MAX > block.blockBytesMax);

export function createViewPacing({ fixedMs, delayMsMax, deltaMs, isLanePaused, block }: ViewPacingOptions): ViewPacing {
  let delayMs = fixedMs ?? 0;
  let busyMs = 0;
  let costMs: number | undefined;
  /** The busy time that a view may use without waiting. It refills over time up to the cost of one view, and each view spends that cost. */
  let creditMs = 0;
  let creditAtMs = 0;
  let lastView: View | undefined;
  /** Transactions since the latest proposal, and since the latest one that we voted for. They differ because anybody may send a proposal. */
  let sinceProposal = 0;
  let arrivals = 0;
  /** The transactions in those two proposals. */
  let proposed = 0;
  let carried = 0;
  const full = { isProposed: false, isCarried: false };
  /** Batches since the latest proposal, between the two latest, and the latter as of our last vote. A client's request is one batch. */
  const batches = { since: 0, between: 0, gathered: 0 };
  let builderViewsLeft = 0;

  function boundMs(): number {
    if (builderViewsLeft === 0 || deltaMs === undefined || Math.max(carried, arrivals) <= BUILDER_TRANSACTIONS_MIN) return delayMsMax;
    return Math.min(BUILDER_DELAY_FACTOR * delayMsMax, deltaMs() / 2);
  }

  function spend(nowMs: number): void {
    costMs = costMs === undefined ? busyMs : costMs + COST_PART * (busyMs - costMs);
    busyMs = 0;
    // The debt never exceeds one view: a view's delay is bounded, and shortfalls do not accumulate.
    creditMs = Math.max(0, Math.min(costMs, creditMs + (nowMs - creditAtMs) / TIME_PARTS)) - costMs;
    creditAtMs = nowMs;
  }

  return {
    get delayMs() {
      return fixedMs === undefined && (full.isCarried || isLanePaused?.() === true) ? 0 : delayMs;
    },
    note(input, nowMs) {
      if (fixedMs !== undefined) return;
      if (input.type === "proposal" || input.type === "signedProposal") {
        sinceProposal = 0;
        batches.between = batches.since;
        batches.since = 0;
        proposed = input.proposal.header.transactionCount;
        full.isProposed = isFull(input.proposal.header, block);
        if (input.proposal.bid !== undefined) builderViewsLeft = BUILDER_VIEWS;
      }
      if (input.type === "bid") builderViewsLeft = BUILDER_VIEWS;
      if (input.type === "transactions" || input.type === "batch") {
        sinceProposal += input.transactions.length;
        arrivals += input.transactions.length;
        batches.since += 1;
      }
      // We vote once for each block that is proposed in time, our own included.
      if (input.type === "signedVote" && isVoteKind(input.vote.ballot.kind) && input.vote.ballot.view !== lastView) {
        lastView = input.vote.ballot.view;
        arrivals = sinceProposal;
        carried = proposed;
        full.isCarried = full.isProposed;
        batches.gathered = batches.between;
        builderViewsLeft = Math.max(0, builderViewsLeft - 1);
        spend(nowMs);
      }
      const parts = arrivals > Math.max(carried, BACKLOG_MIN) ? BACKLOG_TIME_PARTS : TIME_PARTS;
      delayMs =
        Math.max(arrivals, batches.gathered) < ARRIVALS_MIN ? 0 : Math.min(boundMs(), Math.max(0, creditAtMs - parts * creditMs - nowMs));
    },
    noteBusy(ms) {
      busyMs += ms;
    },
  };
}
