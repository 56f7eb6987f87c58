/** The reporters of a simulated chain, also on real processes. Four are honest. The fifth reports half or twice the price. */

import { actorsFrom, clientsOf } from "../../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import type { WorkloadBase } from "../../../../chaos/workload/sending.ts";
import { oracles } from "../api.ts";
import { encodePrices, encodeReporters, type FeedPrice } from "../wire/feeds.ts";

/** Feeds 1 and 2. */
const SIMULATED_FEEDS = "BTC/USD:2,ETH/USD:2";

const REPORTERS = 5;
const SECOND_US = 1_000_000;
/** A reporter skips its turn while so many of its reports have no outcome. */
const OPEN_MAX = 4;

export const reportersOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "reporters' keys", REPORTERS);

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
  const actors = sendingReportersOf(context);
  const clients = clientsOf(context, oracles, { actors, neverExpires: true, firstClient: 3_000, streamName: "reporters" });
  for (const [index, reporter] of actors.entries()) {
    let open = 0;
    const report = (atUs: number): void => {
      clients.at(atUs + SECOND_US, report);
      const factor = index < REPORTERS - 1 ? 1 : clients.stream.pick([0.5, 2]);
      const prices = pricesAt(atUs).map(({ feed, price }) => ({ feed, price: Math.ceil(price * factor) }));
      if (clients.blockTimeMs === 0 || open >= OPEN_MAX || prices.length === 0) return;
      const slots = slotsOf(oracles, "report", { timeMs: clients.timeMsAt(atUs), prices: encodePrices(prices) });
      open++;
      clients.send(reporter, slots, atUs, () => open--);
    };
    clients.after(0, SECOND_US, report);
  }
  return { observe: (event) => clients.observe(event) };
}
