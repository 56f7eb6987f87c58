/** The reporters of a simulated chain, also on real processes. Four are honest. The fifth reports half or twice the price. */

import type { WorkloadKeys } from "../../../simulator/modules/declared.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { createStream } from "../../../simulator/trace/streams.ts";
import { type Actor, actorOf } from "../../../simulator/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../simulator/workload/module_workload.ts";
import { compose, type WorkloadBase } from "../../../simulator/workload/sending.ts";
import { Height } from "../../../types/ids.ts";
import { oracles } from "../api.ts";
import { encodePrices, encodeReporters, type FeedPrice } from "../wire/feeds.ts";

/** Feeds 1 and 2. */
export const SIMULATED_FEEDS = "BTC/USD:2,ETH/USD:2";

const REPORTERS = 5;
/** Above the numbers of all other clients. */
const FIRST_CLIENT = 3_000;
const SECOND_US = 1_000_000;
/** A reporter skips its turn while so many of its reports have no outcome. */
const OPEN_MAX = 4;
const LATE = Height.of(10_000_000);

export function reportersOf({ scenario, ed25519 }: WorkloadKeys): readonly Actor[] {
  const stream = createStream(scenario.seed, "reporters' keys");
  return Array.from({ length: REPORTERS }, () => actorOf(ed25519, stream.bytes(32)));
}

const senders = new WeakMap<WorkloadBase, readonly Actor[]>();

/** The same objects for all modules of one run, since an actor counts its nonces. */
export function sendingReportersOf(context: WorkloadContext): readonly Actor[] {
  const reporters = senders.get(context.workload) ?? reportersOf(context);
  senders.set(context.workload, reporters);
  return reporters;
}

export const parametersOf = (keys: WorkloadKeys) => ({
  reporters: encodeReporters(reportersOf(keys).map(({ account }) => account)),
  feeds: SIMULATED_FEEDS,
});

/** Each reporter sends `pricesAt` once a second, from the first block on, whether or not the module is active yet. */
export function startReporters(context: WorkloadContext, pricesAt: (atUs: number) => readonly FeedPrice[]): ModuleWorkload {
  const { scenario, workload, endsAtUs } = context;
  const { simulatedClient } = workload;
  const stream = createStream(scenario.seed, "reporters");
  /** The newest block, from which the reporters know the time. */
  let last: { readonly timeMs: number; readonly atUs: number } | undefined;

  for (const [index, reporter] of sendingReportersOf(context).entries()) {
    let open = 0;
    const report = (atUs: number): void => {
      const factor = index < REPORTERS - 1 ? 1 : stream.pick([0.5, 2]);
      const prices = pricesAt(atUs).map(({ feed, price }) => ({ feed, price: Math.ceil(price * factor) }));
      if (last === undefined || open >= OPEN_MAX || prices.length === 0) return;
      const timeMs = last.timeMs + Math.floor((atUs - last.atUs) / 1_000);
      const slots = slotsOf(oracles, "report", { timeMs, prices: encodePrices(prices) });
      const composed = compose(workload, reporter, slots, { expiryHeight: LATE });
      open++;
      simulatedClient.send({ client: FIRST_CLIENT + index, ...composed, onDone: () => open-- }, atUs);
    };
    const schedule = (atUs: number): void => {
      if (atUs >= endsAtUs()) return;
      simulatedClient.later(atUs, () => {
        schedule(atUs + SECOND_US);
        report(atUs);
      });
    };
    schedule(stream.between(1, SECOND_US));
  }
  return {
    observe(event) {
      const timeMs = event.type === "saved" ? event.durable.blocks.at(-1)?.block.header.timeMs : undefined;
      if (timeMs !== undefined && timeMs > (last?.timeMs ?? 0)) last = { timeMs, atUs: event.atUs };
    },
  };
}
