/** Keeps the history of margin accounts: a block is only queued, and a timer writes it. It knows no ledger (HK1). */

import { join } from "node:path";
import type { KeeperContext, KeeperKind } from "../../../../node/history/keeper.ts";
import { type Recorded, startRecording } from "../../../../node/history/recording.ts";
import type { ChainId, Height } from "../../../../types/ids.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { HOUR_MS } from "../wire/history_routes.ts";
import type { ContractSample, MarginBlock } from "./block_notes.ts";
import { type Accrual, firstHourOf } from "./funding_store.ts";
import { MARGIN_FILE, MarginHistory } from "./history_store.ts";

export interface MarginKeeper extends Recorded, ReturnType<typeof readsOf> {
  /** With the queue written, as far as it can be. */
  readonly heights: Pick<MarginHistory, "first" | "height">;
  note(block: MarginBlock): void;
}

/** Once so many rows are queued, they are written at once. If that fails they are dropped (HK8). */
const QUEUED_MAX = 65_536;
/** Rows in one write of the timer. A block is never split. */
const WRITTEN_AT_ONCE = 256;

export const history: KeeperKind<ChainId, MarginKeeper> = {
  name: "margin",
  open: (chainId, context) => record(MarginHistory.open({ file: join(context.dataDirectory, MARGIN_FILE), chainId }), context),
};

function record(file: MarginHistory, { dataDirectory, store, log, fail }: KeeperContext): MarginKeeper {
  const queue: MarginBlock[] = [];
  let queued = 0;
  const latestSamples = new Map<number, ContractSample>();
  let hasGap = false;

  /** Returns false if the queue is empty afterwards. */
  function write(rowsMax: number): boolean {
    let blocks = 0;
    let rows = 0;
    for (; blocks < queue.length && rows < rowsMax; blocks++) rows += rowsOf(queue[blocks] as MarginBlock);
    if (blocks === 0) return false;
    file.write(queue.slice(0, blocks));
    queue.splice(0, blocks);
    queued -= rows;
    // Under steady load the queue is never empty, so each write also deletes, and faster than it adds.
    file.forgetSome(store.oldestHeight, 2 * blocks);
    return queue.length > 0;
  }

  const recording = startRecording({
    history: "margin",
    directory: dataDirectory,
    file: () => file,
    oldestHeight: () => store.oldestHeight,
    writeSome: () => write(WRITTEN_AT_ONCE),
    writeAll: () => write(Number.POSITIVE_INFINITY),
    forgetSome: () => file.forgetSome(store.oldestHeight),
    lag: () => queue.length,
    log,
    fail,
  });
  const { flush, sync, stop } = recording;

  return {
    ...readsOf(file, flush),
    get heights() {
      flush();
      return { first: file.first, height: file.height };
    },
    note(noted) {
      for (const sample of noted.samples) latestSamples.set(sample.market, sample);
      // A block has only the samples that changed, and the dropped blocks had the others.
      const block = hasGap ? { ...noted, samples: [...latestSamples.values()] } : noted;
      hasGap = false;
      queue.push(block);
      queued += rowsOf(block);
      recording.noteQueued(block.height);
      if (queued < QUEUED_MAX) return;
      flush();
      hasGap = queue.length > 0;
      if (queue[0] !== undefined) recording.noteDropped(queue[0].height);
      queue.length = 0;
      queued = 0;
    },
    sync,
    stop,
    get bytes() {
      return file.bytes;
    },
    get gaps() {
      return recording.gaps;
    },
  };
}

type PaymentsFilter = Parameters<MarginHistory["funding"]["payments"]>[1];

/** Each read takes a height first, and returns undefined if the file has not reached it. */
function readsOf(file: MarginHistory, flush: () => void) {
  const upTo =
    <Args extends unknown[], Result>(read: (...args: Args) => Result) =>
    (height: Height, ...args: Args): Result | undefined => {
      flush();
      return file.height < height ? undefined : read(...args);
    };
  return {
    fills: upTo(file.fills.bind(file)),
    allFills: upTo(file.allFills.bind(file)),
    triggers: upTo(file.triggers.bind(file)),
    hours: upTo(file.funding.hours.bind(file.funding)),
    fillsAt: (height: Height) => upTo(() => file.fillsAt(height))(height),
    triggerUpdatesAt: (height: Height) => upTo(() => file.triggerUpdatesAt(height))(height),
    payments: upTo((account: SubaccountId, filter: PaymentsFilter, now: { readonly open: readonly Accrual[]; readonly timeMs: number }) => {
      const { knownFromMs, height: toHeight } = file;
      const page = file.funding.payments(account, filter, { ...now, knownFromMs });
      return { ...page, toHeight, knownFromMs: firstHourOf(knownFromMs) * HOUR_MS };
    }),
  };
}

/** The markets' events count by the KiB, because the queue holds them in memory. */
export const rowsOf = ({ bookings, samples, triggerEvents, marketEvents }: MarginBlock): number =>
  1 + bookings.length + samples.length + triggerEvents.length + ((marketEvents?.length ?? 0) >> 10);
