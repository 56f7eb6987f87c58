/** The steps of the benchmark `orders`, in the order in which they run, and the figures that are compared. It starts no process. */

import type { Row } from "../comparison.ts";
import type { Arrivals, LoadResult } from "./load.ts";

/** http, link, joined: `createTrader`, with open orders. buy: `markets.buy` and `sell` as they are, sealed and proven. openBuy: the same
 *  without `sealed`, `prove` and `deposit`. These two return with the order's fills. batch: transfers by the batch route. */
export type ClientKind = "http" | "link" | "joined" | "buy" | "openBuy" | "batch";

export interface Step {
  readonly client: ClientKind;
  readonly arrivals: Arrivals;
  /** A factor for its length. Slow orders end in bursts, and a short step would count few of those. */
  readonly times?: number;
  /** The step that stands in for this one in a checkout without order links. */
  readonly withoutLinks?: string;
  /** It runs on a second cluster, whose validators keep no tables for busy keys. */
  readonly isWithoutTables?: true;
}

export type StepResults = Readonly<Record<string, LoadResult & { readonly requests: number }>>;

const at = (perSecond: number): Arrivals => ({ type: "random", perSecond });
const closed = (turns: number, orders = 1): Arrivals => ({ type: "closed", turns, orders });

/** The fastest come last, since they leave the indexes behind. The closed loop of `buy` connects the clients for the two after it. */
export const STEPS: Readonly<Record<string, Step>> = {
  "HTTP at 20/s": { client: "http", arrivals: at(20) },
  "HTTP at 200/s": { client: "http", arrivals: at(200) },
  "link at 20/s": { client: "link", arrivals: at(20), withoutLinks: "HTTP at 20/s" },
  "link at 200/s": { client: "link", arrivals: at(200), withoutLinks: "HTTP at 200/s" },
  "buy()": { client: "buy", arrivals: closed(1), times: 3 },
  "buy() at 5/s": { client: "buy", arrivals: at(5) },
  "buy() when idle": { client: "buy", arrivals: { type: "idle" } },
  "open buy() at 20/s": { client: "openBuy", arrivals: at(20) },
  "open buy() at 200/s": { client: "openBuy", arrivals: at(200) },
  "transfers in batches": { client: "batch", arrivals: closed(1, 32) },
  HTTP: { client: "http", arrivals: closed(2) },
  links: { client: "link", arrivals: closed(32), withoutLinks: "HTTP" },
  "links, 8 a turn": { client: "joined", arrivals: closed(12, 8), withoutLinks: "HTTP" },
  "links, no tables": { client: "link", arrivals: closed(32), withoutLinks: "HTTP", isWithoutTables: true },
};

const LABELS = { perSecond: "orders/s", medianMs: "median, ms", p99Ms: "p99, ms" } as const;

/** Each with the ratio to commit 192e7369 that it should keep. */
const COMPARED: readonly (readonly [step: string, field: keyof typeof LABELS, target: string])[] = [
  ["HTTP", "perSecond", "≥ 2.5"],
  ["links, no tables", "perSecond", "≥ 8"],
  ["links", "perSecond", "≥ 12"],
  ["links, 8 a turn", "perSecond", "≥ 50"],
  ["transfers in batches", "perSecond", "≥ 1.35"],
  ["link at 20/s", "medianMs", "≤ 0.75"],
  ["link at 200/s", "medianMs", "≤ 0.4"],
  ["link at 200/s", "p99Ms", "≤ 0.5"],
  ["buy() at 5/s", "medianMs", "≤ 0.5"],
  ["buy() when idle", "medianMs", "≤ 0.2"],
  ["buy()", "perSecond", "≥ 5"],
];

export const ORDERS_ROW: Row<StepResults> = {
  name: "orders",
  about: "64 keys through each side's SDK; a side without links uses HTTP in their place",
  args: [...new Set(COMPARED.map(([step]) => step))],
  figures: COMPARED.map(([step, field, target]) => ({
    name: `${step}: ${LABELS[field]}`,
    note: `to 192e7369: ${target}`,
    read: (results) => (results[step] ?? results[STEPS[step]?.withoutLinks ?? ""])?.[field],
  })),
};

/** The steps that a checkout runs for the wanted ones, each once. */
export function stepsFor(wanted: readonly string[], { hasLinks }: { readonly hasLinks: boolean }): readonly (readonly [string, Step])[] {
  const names = wanted.map((name) => (hasLinks ? name : (STEPS[name]?.withoutLinks ?? name)));
  return Object.entries(STEPS).filter(([name]) => names.includes(name));
}
