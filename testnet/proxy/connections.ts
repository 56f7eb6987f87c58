/** Injects TCP-level faults into a live testnet, through a relay on its own thread, and tracks the active ones. */

import { Worker } from "node:worker_threads";
import { faultNamed } from "../../chaos/faults/index.ts";
import type { ConnectionCommand } from "../control/commands.ts";
import type { ActiveFault } from "../faults/port.ts";
import { IPV6_VARIABLE, usesIpv6 } from "../network/loopback.ts";
import { oneWayMsOf, type RegionsTopology } from "../options/regions.ts";
import type { Pair } from "./relay.ts";
import type { RelayOrder, RelayRequest, RelayResponse } from "./relay_worker.ts";

/** Returns the port at which `from` reaches `to`, which itself listens on `port`. `beside` names the validators in whose regions the two
 *  run, and defaults to `pair`. */
export type Route = (pair: Pair, port: number, beside?: Pair) => Promise<number>;

export interface Connections {
  readonly route: Route;
  /** Returns a description of the effect. */
  perform(command: ConnectionCommand): string;
  /** CF1: the connections that the last command with this label has broken, or whose data it has held. */
  count(label: string): Promise<number>;
  /** Thaws all frozen connections and returns their labels. */
  heal(): readonly string[];
  /** The active freezes. */
  readonly all: readonly { readonly label: string; readonly sinceMs: number }[];
  /** The same freezes as link faults. */
  readonly stalls: readonly ActiveFault[];
  isOpen(from: number, to: number): boolean;
  close(): void;
}

interface Stall {
  readonly label: string;
  readonly sinceMs: number;
  readonly pairs: readonly Pair[];
}

/** TN46: the delays of `topology` are no fault, so they outlast `heal`. */
export function createConnections(nowMs: () => number, topology?: RegionsTopology): Connections {
  const env = usesIpv6() ? { [IPV6_VARIABLE]: "1" } : {};
  // The flags of a program that embeds the testnet are not for this thread: with --input-type it would not start.
  const worker = new Worker(new URL("./relay_worker.ts", import.meta.url), { execArgv: [], env });
  // It never keeps the process from ending.
  worker.unref();
  const requests = new Map<number, (value: number) => void>();
  const counts = new Map<string, Promise<number>>();
  const stalls = new Map<string, Stall>();
  let nextId = 0;
  worker.on("message", ({ id, value }: RelayResponse) => {
    requests.get(id)?.(value);
    requests.delete(id);
  });
  const order = (given: RelayOrder): void => worker.postMessage(given);
  const ask = (request: RelayRequest): Promise<number> =>
    new Promise((resolve) => {
      requests.set(nextId, resolve);
      order({ ...request, id: nextId++ });
    });
  function count(label: string): Promise<number> {
    const pairs = stalls.get(label)?.pairs;
    return pairs === undefined ? (counts.get(label) ?? Promise.resolve(0)) : ask({ type: "countHeld", pairs });
  }
  const reportStalls = (): void => order({ type: "stall", pairs: [...stalls.values()].flatMap(({ pairs }) => pairs) });

  return {
    route(pair, port, { from, to } = pair) {
      const distance = topology && {
        outMs: oneWayMsOf(topology, { from, to }),
        backMs: oneWayMsOf(topology, { from: to, to: from }),
        jitter: topology.jitter,
      };
      return ask({ type: "route", pair, port, distance });
    },
    count,
    perform({ act, label, ways }) {
      const pairs = ways.flatMap(({ from, to }) =>
        from.flatMap((one) => to.flatMap((other) => (one === other ? [] : [{ from: one, to: other }]))),
      );
      if (act === "freeze" || act === "thaw") {
        counts.set(label, count(label));
        stalls.delete(label);
        if (act === "freeze") stalls.set(label, { label, sinceMs: nowMs(), pairs });
        reportStalls();
      } else counts.set(label, ask({ type: act, pairs }));
      if (act === "thaw") return `${label}: that is over`;
      const { command, about } = faultNamed(act);
      return `${label}: ${command?.response ?? about}`;
    },
    heal() {
      const labels = [...stalls.keys()];
      for (const label of labels) counts.set(label, count(label));
      stalls.clear();
      reportStalls();
      return labels;
    },
    get all() {
      return [...stalls.values()];
    },
    get stalls() {
      return [...stalls.values()].flatMap(({ pairs }) =>
        pairs.map(({ from, to }, id) => ({ id, action: { type: "stall", from: [from], to: [to] } as const })),
      );
    },
    isOpen: (from, to) => ![...stalls.values()].some(({ pairs }) => pairs.some((pair) => pair.from === from && pair.to === to)),
    close: () => void worker.terminate(),
  };
}
