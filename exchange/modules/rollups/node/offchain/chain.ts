/** What a sequencer or verifier needs of the chain, and what it reports. The commands connect it to nodes, and tests to a ledger. */

import type { AccountId } from "../../../../../types/ids.ts";
import type { Values } from "../../../../../types/modules/declaration.ts";
import type { InferShape } from "../../../../../types/schema/index.ts";
import type { BatchRecord, RollupRecord, rollups } from "../../api.ts";
import type { BatchData, InboxEntry } from "../../wire/entries.ts";

/** The response to `stateOf`, with all open claims and disputes. */
export type ChainView = InferShape<typeof rollups.queries.stateOf.output>;

type Operations = typeof rollups.operations;
export type RollupOperation = {
  readonly [Name in keyof Operations]: { readonly operation: Name; readonly input: Values<Operations[Name]["fields"]> };
}[keyof Operations];

/** Whether a clock runs against this operation. */
export const isTimed = ({ operation }: RollupOperation): boolean => ["dispute", "bisect", "choose", "prove"].includes(operation);

/** OR13: a transaction of such moves alone passes an overload. A longer proof exceeds the 128 slots of that lane. */
export const isUrgent = (due: RollupOperation): boolean => (due.operation === "prove" ? due.input.proof.length <= 6_400 : isTimed(due));

/** A request has failed, or a node has sent what cannot be right. A later request may succeed. */
export class ChainError extends Error {
  override readonly name = "ChainError";
  readonly reason: string;

  constructor(reason: string, message: string) {
    super(message);
    this.reason = reason;
  }
}

/** One rollup, as one account uses it. All methods throw ChainError. Only those that say so are proven. */
export interface RollupChain {
  readonly account: AccountId;
  view(): Promise<ChainView>;
  /** Some of the inbox entries from this one on. */
  inbox(from: number): Promise<readonly InboxEntry[]>;
  /** At least one batch from this one on. */
  batches(from: number): Promise<readonly BatchData[]>;
  isPaid(entry: number): Promise<boolean>;
  /** What the account can spend of the fee asset. */
  balance(): Promise<bigint>;
  /** OR33: what the moves of one defence cost at the highest prices, with the gas of revision 1. */
  defenceFee(): Promise<bigint>;
  /** Under a certified root, which may be a few blocks behind the view. */
  provenRecord(): Promise<RollupRecord>;
  /** A batch that this record counts and has not freed. Its inbox entries are not proven, but its record has their hash. */
  provenBatch(batch: number): Promise<{ readonly record: BatchRecord; readonly inbox: readonly InboxEntry[] }>;
  /** Sends unlinked operations in one open transaction, and returns "ok" or an error's name for each. If it throws, they may still run. */
  send(operations: readonly RollupOperation[]): Promise<readonly string[]>;
}

export type RollupEvent =
  /** An operation has succeeded. `number` is that of its batch, claim or outbox entry. For a new claim it counts the batches. */
  | { readonly type: "sent"; readonly operation: keyof Operations; readonly number: number }
  /** The final root has moved, and is the replica's own. */
  | { readonly type: "final"; readonly batches: number; readonly steps: number; readonly root: string }
  /** A claim that this account has disputed is removed. That is a node's word. */
  | { readonly type: "refuted"; readonly claim: number }
  /** OR26: these calls had receipts for positions that they cannot have any more. */
  | { readonly type: "resequenced"; readonly calls: number }
  /** The work goes on. An error that repeats is reported once. */
  | { readonly type: "error"; readonly reason: string; readonly message: string };

export type Report = (event: RollupEvent) => void;

export interface Clock {
  nowMs(): number;
  /** Resolves early if the signal aborts. */
  pause(ms: number, signal: AbortSignal | undefined): Promise<void>;
}

const RETRY_MS = { min: 50, max: 500 } as const;

/** Repeats `round` until the signal aborts, or until it returns undefined in place of the time to pause. Waits out a ChainError. */
export async function repeatRounds(
  { clock, report, signal }: { readonly clock: Clock; readonly report: Report; readonly signal: AbortSignal },
  round: () => Promise<number | undefined>,
): Promise<void> {
  const reported = new Set<string>();
  for (let failures = 0, quietFromMs = 0; !signal.aborted;) {
    let pauseMs: number | undefined;
    try {
      pauseMs = await round();
      failures = 0;
      // With several nodes, rounds that fail may alternate with rounds that succeed.
      if (clock.nowMs() >= quietFromMs) reported.clear();
    } catch (error) {
      if (!(error instanceof ChainError)) throw error;
      if (!signal.aborted && !reported.has(error.reason)) report({ type: "error", reason: error.reason, message: error.message });
      reported.add(error.reason);
      quietFromMs = clock.nowMs() + 60_000;
      pauseMs = Math.min(RETRY_MS.min * 2 ** failures++, RETRY_MS.max);
    }
    if (pauseMs === undefined) return;
    await clock.pause(pauseMs, signal);
  }
}
