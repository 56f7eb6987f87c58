/** Runs a builder next to a full node's replica. When a block may be built, it sends a bid to that block's leader, and bids again at a
 *  bounded rate when the pending transactions change. `engine/builder/` decides what to pack and how much to bid; this file decides
 *  when.
 *
 *  Only the latest opportunity is considered, before the node reads or steps anything else (T6). Further bids for it are at least
 *  `rebidMs` apart, and at least `REST_FACTOR` times the duration of the last one, so that the node has CPU time to follow the chain.
 *  T7 They are also spread over the time for which the previous block took bids. The agent stays within the bandwidth that a leader
 *  allows a builder: it waits instead, and bids later with what is pending then. It makes no bid for a leader that it cannot reach,
 *  because the bid would count as offered. It never blocks, and never changes the replica's state. */

import type { BlockBuilder, ConsiderRequest } from "../../engine/builder/interface.ts";
import { RANDOMNESS_BYTES } from "../../engine/builder/make_bid.ts";
import { supersedes } from "../../engine/builder/opportunity.ts";
import type { FinalizedBlock, Opportunity, Replica } from "../../engine/replica/interface.ts";
import { type Budget, createBudget } from "../../p2p/rate_limiter.ts";
import type { Bid, OfferedBid } from "../../types/blocks/bid.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import type { AccountId, TimestampMs, ValidatorIndex } from "../../types/ids.ts";

export interface BuilderAgentOptions {
  readonly account: AccountId;
  readonly builder: Pick<BlockBuilder, "consider" | "resend" | "onFinal">;
  readonly replica: Pick<Replica, "materialFor" | "opportunityAfter" | "sealingKey">;
  readonly simulate: ConsiderRequest["simulate"];
  readonly send: (leader: ValidatorIndex, offered: OfferedBid) => void;
  /** Whether this leader accepts our bids now. It never does without a link. */
  readonly acceptsBids: (leader: ValidatorIndex) => boolean;
  readonly now: () => TimestampMs;
  /** Monotonic. */
  readonly elapsedMs: () => number;
  readonly randomBytes: (length: number) => Uint8Array;
  readonly rebidMs: number;
  /** The bandwidth limit for bids to one leader. A burst may be one second's worth plus the bid that exceeds it. */
  readonly bytesPerSecond: number;
}

export interface LastBid {
  readonly bid: Bid;
  readonly leader: ValidatorIndex;
}

export interface BuilderAgent {
  /** T6: call when a proposal is read, before the replica gets it. */
  onProposal(proposal: Proposal): void;
  onBuildable(opportunity: Opportunity): void;
  onFinal(blocks: readonly FinalizedBlock[]): void;
  /** Call when a transaction or bundle arrives, or a validator's link comes up: the current block may be worth more now. */
  onArrival(): void;
  stop(): void;
  /** The last bid sent since startup; undefined before the first. */
  readonly lastBid: LastBid | undefined;
}

const REST_FACTOR = 3;
/** T7: a block gets about this many bids, half of what T2 allows, so some are left if it takes longer than the one before. */
const BIDS_PER_BLOCK = 4;
/** T7: a block that took long, as during an outage, does not hold up the bids for the next. */
const SPACING_MS_MAX = 100;
/** An upper bound on the size of a bid without its bundle and its transaction hashes. */
const BID_BYTES = 512;
const HASH_BYTES = 32;

export function createBuilderAgent(options: BuilderAgentOptions): BuilderAgent {
  const { account, builder, replica, elapsedMs } = options;
  let current: Opportunity | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isDue = false;
  let restUntilMs = 0;
  /** When the first bid for the current block was made. */
  let biddingSinceMs: number | undefined;
  let spacingMs = 0;
  let lastBid: LastBid | undefined;
  let isStopped = false;

  const budgets = createBudgets(options);

  function send({ leader }: Opportunity, offered: OfferedBid): void {
    lastBid = { bid: offered.bid, leader };
    budgets.spend(leader, BID_BYTES + offered.bid.bundle.length + offered.tailHashes.length * HASH_BYTES);
    options.send(leader, offered);
  }

  /** `isEarly`: the replica may not have pooled the arrival yet, so a look that makes no bid is repeated. */
  function schedule(afterMs: number, { isEarly = false } = {}): void {
    if (isStopped || timer !== undefined) return;
    // T7: timers run before sockets are read, and a proposal that waits there would make this bid useless.
    const due = setTimeout(() => {
      setImmediate(() => {
        if (timer !== due) return;
        timer = undefined;
        const before = lastBid;
        consider();
        if (isEarly && lastBid === before) schedule(Math.max(options.rebidMs, restUntilMs - elapsedMs()));
      });
    }, afterMs);
    timer = due;
  }

  function consider(): void {
    const opportunity = current;
    if (opportunity === undefined || isStopped || !options.acceptsBids(opportunity.leader)) return;
    const waitMs = budgets.waitMs(opportunity.leader);
    if (waitMs > 0) return schedule(waitMs);
    const startMs = elapsedMs();
    const material = replica.materialFor(account, opportunity);
    if (material === undefined) return;
    const randomness = options.randomBytes(RANDOMNESS_BYTES);
    const offered = builder.consider({ opportunity, material, simulate: options.simulate, nowMs: options.now(), randomness });
    if (offered !== undefined) send(opportunity, offered);
    const endMs = elapsedMs();
    if (offered !== undefined) biddingSinceMs ??= startMs;
    restUntilMs = endMs + Math.max(options.rebidMs, REST_FACTOR * (endMs - startMs), offered === undefined ? 0 : spacingMs);
  }

  function onArrival(): void {
    // T7: a builder that has rested bids at once, since a transaction that misses the bid waits for a whole block.
    const waitMs = Math.max(0, restUntilMs - elapsedMs());
    if (current !== undefined) schedule(waitMs, { isEarly: waitMs < options.rebidMs });
  }

  function onBuildable(opportunity: Opportunity): void {
    if (isStopped) return;
    // We have bid ahead of the replica, which may since have pooled transactions that came before the proposal.
    if (!supersedes(opportunity, current)) return onArrival();
    current = opportunity;
    if (biddingSinceMs !== undefined) spacingMs = Math.min(SPACING_MS_MAX, (elapsedMs() - biddingSinceMs) / BIDS_PER_BLOCK);
    biddingSinceMs = undefined;
    // An existing bid can go to a new leader before the block is packed again.
    const { leader } = opportunity;
    const isOpen = options.acceptsBids(leader) && budgets.waitMs(leader) === 0;
    const standing = isOpen ? builder.resend({ opportunity, keyId: replica.sealingKey?.key.keyId }) : undefined;
    if (standing !== undefined) send(opportunity, standing);
    if (isDue) return;
    isDue = true;
    queueMicrotask(() => {
      isDue = false;
      clearTimeout(timer);
      timer = undefined;
      consider();
    });
  }

  return {
    onProposal(proposal) {
      const opportunity = replica.opportunityAfter(proposal, current);
      if (opportunity !== undefined) onBuildable(opportunity);
    },
    onBuildable,
    onFinal(blocks) {
      for (const block of blocks) {
        builder.onFinal(block);
        if (current !== undefined && current.height <= block.header.height) current = undefined;
      }
    },
    onArrival,
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
    get lastBid() {
      return lastBid;
    },
  };
}

interface Budgets {
  /** The time until the next bid to `leader` may be sent; 0 means now. */
  waitMs(leader: ValidatorIndex): number;
  spend(leader: ValidatorIndex, byteCount: number): void;
}

/** Keeps one bandwidth budget per leader. There are few validators, so the map stays small. */
function createBudgets({ bytesPerSecond, elapsedMs }: Pick<BuilderAgentOptions, "bytesPerSecond" | "elapsedMs">): Budgets {
  const budgets = new Map<ValidatorIndex, Budget>();

  function budgetOf(leader: ValidatorIndex): Budget {
    const budget = budgets.get(leader) ?? createBudget({ perSecond: bytesPerSecond, nowMs: elapsedMs() });
    budgets.set(leader, budget);
    return budget;
  }

  return {
    waitMs: (leader) => budgetOf(leader).waitMs(elapsedMs()),
    spend: (leader, byteCount) => budgetOf(leader).spend(byteCount, elapsedMs()),
  };
}
