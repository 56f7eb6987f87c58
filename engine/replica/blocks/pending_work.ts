/** Tells the pacemaker after every step whether there is anything to order. Another block is useful if it can carry a pending
 *  transaction, or if content is not final after a failed view or Δ after its QC. Beyond the execution lag blocks are empty, so only the
 *  heartbeat makes them. A final block that waits to be opened is no work, since more blocks do not speed that up. */

import { type HashColumn, type HashWords, joinColumns } from "../../../types/collections/hash_column.ts";
import { type BlockHash, Height, type TransactionHash, View } from "../../../types/ids.ts";
import { EXECUTION_LAG_MAX, UNOPENED_BLOCKS_MAX } from "../../../types/limits.ts";
import type { BatchRows } from "../../mempool/batch_rows.ts";
import type { Pooled } from "../../mempool/selection.ts";
import type { Bodies, Body } from "./bodies.ts";

export interface PoolCounts {
  readonly open: number;
  readonly sealed: number;
}

export interface FinalHeads {
  readonly executedHeight: Height;
  /** The highest final block, executed or not. */
  readonly finalHeight: Height;
}

export interface Carried {
  has(hash: TransactionHash): boolean;
  hasAt(hashes: HashWords, position: number): boolean;
}

export interface PendingWork {
  /** The block that would be extended next: a valid proposal of the current view, else the highest certified block. */
  setTip(blockHash: BlockHash): void;
  /** Invalidates the counts after finality or a change in the pools; they are recomputed on demand. */
  recount(heads: FinalHeads): void;
  /** M10: these have just begun to wait. A block may have named them while they waited for their prechecks. */
  noteWaiting(admitted: readonly Pooled[]): void;
  isAvailable(pools: PoolCounts): boolean;
  /** May the next block carry anything? */
  readonly mayCarry: boolean;
  /** The last view that ended by a TC. */
  noteViewLost(view: View): void;
  /** Whether a block up to this view has content that is not final. */
  hasUnfinalContent(view: View): boolean;
  /** MK31: there is work until the tip names the state of this height, or a later one. */
  requestHeader(height: Height): void;
  /** The requested height, while the tip does not name it. `isAvailable` leaves this work out. */
  readonly awaitedHeight: Height | undefined;
  /** The executed height in the header of the tip, if that is held. */
  readonly namedHeight: Height | undefined;
  /** What the blocks from the tip down to the head carry. */
  carriedByTip(finalHash: BlockHash): Carried;
  /** Hashes that the blocks from `tip` down to the head carry: a new block on `tip` must not repeat them. */
  carriedBy(tip: BlockHash, finalHash: BlockHash): Carried;
}

/** A faulty leader may repeat a transaction of an earlier block. So a counted row gets a mark, and a counted object's hash is kept. */
interface CarriedCounts {
  open: number;
  sealed: number;
  readonly mark: number;
  readonly objects: Set<TransactionHash>;
}

/** The contents of the blocks between the executed head and the tip. */
interface UnderWay {
  readonly bodies: readonly Body[];
  /** All their transactions. */
  readonly transactionCount: number;
  /** How many of them are in the pools; counted only when `transactionCount` is not enough. */
  carried: CarriedCounts | undefined;
  /** View of the first unfinalized block with content. */
  readonly contentView: View | undefined;
  /** E5: a closing block waits to become final. */
  readonly isEnding: boolean;
}

interface Sources {
  readonly bodies: Bodies;
  readonly rows: BatchRows;
  readonly isPooled: (hash: TransactionHash, pool: keyof PoolCounts) => boolean;
}

/** Up to this many blocks are searched one by one for a transaction; with more, their hashes are merged first. */
const LISTS_ASKED_MAX = 3;

export function createPendingWork(sources: Sources): PendingWork {
  const { bodies, rows } = sources;
  let tip: BlockHash | undefined;
  let heads: FinalHeads = { executedHeight: Height.ZERO, finalHeight: Height.ZERO };
  let underWay: UnderWay | undefined;
  let countNumber = 0;
  let lostView = View.ZERO;
  let requestedHeight: Height | undefined;

  function* bodiesDown(from: BlockHash | undefined, isEnd: (body: Body) => boolean): Generator<Body> {
    for (let blockHash = from; blockHash !== undefined;) {
      const body = bodies.get(blockHash);
      if (body === undefined || isEnd(body)) return;
      yield body;
      blockHash = body.proposal.header.parentHash;
    }
  }

  function carriedBy(from: BlockHash | undefined, head: BlockHash): Carried {
    return carriedIn([...bodiesDown(from, ({ blockHash }) => blockHash === head)]);
  }

  function survey(): UnderWay {
    const under = [...bodiesDown(tip, (body) => body.proposal.header.height <= heads.executedHeight)];
    let contentView: View | undefined;
    let transactionCount = 0;
    for (const { transactions, proposal } of under) {
      const { height, view, bundleCount } = proposal.header;
      // A bundle is content too, although its transactions are still encrypted.
      if (height > heads.finalHeight && (transactions.length > 0 || bundleCount > 0)) contentView = view;
      transactionCount += transactions.length;
    }
    const tipHeader = tip === undefined ? undefined : bodies.get(tip)?.proposal.header;
    const isEnding = tipHeader?.end !== undefined && tipHeader.height > heads.finalHeight;
    return { bodies: under, transactionCount, carried: undefined, contentView, isEnding };
  }

  function isMoreThanCarried(under: UnderWay, pool: keyof PoolCounts, count: number): boolean {
    if (count === 0 || count > under.transactionCount) return count > 0;
    under.carried ??= countCarried(under.bodies, sources, ++countNumber);
    return count > under.carried[pool];
  }

  function noteWaiting(admitted: readonly Pooled[]): void {
    if (underWay?.carried === undefined) return;
    for (const { transactions } of underWay.bodies) {
      const { hashes } = transactions;
      for (const pooled of hashes.length > 0 ? admitted : []) {
        const isNamed = typeof pooled === "number" ? hashes.hasAt(rows.hashes, pooled) : hashes.indexOf(pooled.hash) >= 0;
        if (isNamed) countOnce(underWay.carried, pooled, sources);
      }
    }
  }

  /** How far the next block would be ahead of execution. */
  function lag(): number {
    const tipHeight = tip === undefined ? heads.executedHeight : (bodies.get(tip)?.proposal.header.height ?? heads.executedHeight);
    return Math.max(tipHeight, heads.finalHeight) + 1 - heads.executedHeight;
  }

  function hasUnfinalContent(view: View): boolean {
    underWay ??= survey();
    return underWay.contentView !== undefined && underWay.contentView <= view;
  }

  const namedHeight = (): Height | undefined => (tip === undefined ? undefined : bodies.get(tip)?.proposal.header.executedHeight);

  function awaitedHeight(): Height | undefined {
    if (requestedHeight === undefined) return undefined;
    return (namedHeight() ?? heads.executedHeight - 1) < requestedHeight ? requestedHeight : undefined;
  }

  return {
    requestHeader(height) {
      requestedHeight = height;
    },
    get awaitedHeight() {
      return awaitedHeight();
    },
    get namedHeight() {
      return namedHeight();
    },
    setTip(blockHash) {
      tip = blockHash;
      underWay = undefined;
    },
    recount(next) {
      heads = next;
      underWay = undefined;
    },
    noteWaiting,
    isAvailable({ open, sealed }) {
      const behind = lag();
      if (behind > EXECUTION_LAG_MAX) return false;
      underWay ??= survey();
      const isSealedWork = behind <= UNOPENED_BLOCKS_MAX && isMoreThanCarried(underWay, "sealed", sealed);
      return underWay.isEnding || isSealedWork || isMoreThanCarried(underWay, "open", open) || hasUnfinalContent(lostView);
    },
    hasUnfinalContent,
    get mayCarry() {
      return lag() <= EXECUTION_LAG_MAX;
    },
    noteViewLost(view) {
      lostView = view;
    },
    carriedByTip: (finalHash) => carriedBy(tip, finalHash),
    carriedBy,
  };
}

function countCarried(under: readonly Body[], sources: Sources, mark: number): CarriedCounts {
  const { rows } = sources;
  const carried: CarriedCounts = { open: 0, sealed: 0, mark, objects: new Set() };
  for (const { transactions } of under) {
    for (let position = 0, { length } = transactions; position < length; position++) {
      const pooled = transactions.pooledAt(position);
      // Whatever enters a pool is offered to the bodies first.
      if (pooled === undefined) continue;
      const row = typeof pooled === "number" ? pooled : rows.rowAt(transactions.hashes, position);
      if (rows.isWaiting(row)) countOnce(carried, row, sources);
      else if (!rows.isHeld(row)) countOnce(carried, typeof pooled === "number" ? rows.transactionOf(pooled) : pooled, sources);
    }
  }
  return carried;
}

function countOnce(carried: CarriedCounts, pooled: Pooled, { rows, isPooled }: Sources): void {
  if (typeof pooled === "number") {
    if (rows.isWaiting(pooled) && rows.mark(pooled, carried.mark)) carried.open++;
    return;
  }
  const pool = isPooled(pooled.hash, "open") ? "open" : isPooled(pooled.hash, "sealed") ? "sealed" : undefined;
  if (pool === undefined || carried.objects.has(pooled.hash)) return;
  carried.objects.add(pooled.hash);
  carried[pool]++;
}

function carriedIn(under: readonly Body[]): Carried {
  const filled = under.filter(({ transactions }) => transactions.length > 0);
  const columns = filled.length <= LISTS_ASKED_MAX ? filled.map(({ transactions }) => transactions.hashes) : [joinedHashesOf(filled)];
  return {
    has: (hash) => columns.some((column) => column.indexOf(hash) >= 0),
    hasAt: (hashes, position) => columns.some((column) => column.hasAt(hashes, position)),
  };
}

/** Usually one block is in flight, and its own column serves. */
function joinedHashesOf(under: readonly Body[]): HashColumn {
  return joinColumns(under.map(({ transactions }) => transactions.hashes).filter(({ length }) => length > 0));
}
