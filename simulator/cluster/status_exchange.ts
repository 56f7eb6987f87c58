/** Status exchange between peers, as in p2p/: a status is checked at intervals and sent if it changed, or after five intervals at the
 *  latest. Each validator's sizes are reported at the same times, for the bounds checker. */

import type { TraceEvent } from "../../chaos/trace/events.ts";
import type { Scheduler } from "../../chaos/workload/scheduler.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

const STATUS_INTERVAL_US = 1_000_000;
const STATUS_REPEAT_US = 5_000_000;

export interface StatusExchangeParts {
  readonly scheduler: Scheduler;
  /** Validators, then builders. */
  readonly nodes: readonly SimulatedValidator[];
  readonly emit: (event: TraceEvent) => void;
  readonly isLinked: (from: number, to: number) => boolean;
}

export function startStatusExchange(parts: StatusExchangeParts): void {
  for (const validator of parts.nodes) {
    const sent = { text: "", atUs: 0 };
    parts.scheduler.after(STATUS_INTERVAL_US + validator.index, () => exchange(parts, validator, sent));
  }
}

function exchange(parts: StatusExchangeParts, validator: SimulatedValidator, sent: { text: string; atUs: number }): void {
  const { scheduler, nodes, isLinked } = parts;
  scheduler.after(STATUS_INTERVAL_US, () => exchange(parts, validator, sent));
  if (validator.state !== "up") return;
  reportSizes(parts, validator);
  const { status, index } = validator;
  const text = `${status.view} ${status.finalHeight} ${status.oldestHeight}`;
  if (text === sent.text && scheduler.nowUs - sent.atUs < STATUS_REPEAT_US) return;
  sent.text = text;
  sent.atUs = scheduler.nowUs;
  for (const { index: to } of nodes) if (isLinked(index, to)) validator.reportStatus(to);
}

function reportSizes({ emit, scheduler }: StatusExchangeParts, { index, disk, inputQueueLength, machineStatus }: SimulatedValidator): void {
  const { poolTransactions, poolBytes, votesHeld, sealing } = machineStatus;
  const { records, pendingBlocks } = disk.store.sizes;
  const sealed = sealing && {
    transactions: sealing.waiting,
    bytes: sealing.waitingBytes,
    lists: sealing.lists,
    blocks: sealing.openings.length,
  };
  emit({
    type: "sizes",
    atUs: scheduler.nowUs,
    validator: index,
    records,
    pendingBlocks,
    inputQueue: inputQueueLength,
    poolTransactions,
    poolBytes,
    votesHeld,
    ...(sealed && { sealed }),
  });
}
