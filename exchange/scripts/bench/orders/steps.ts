/** The steps of the benchmark `orders`, in the order in which they run. It starts no process. */

import type { Arrivals, LoadResult } from "./load.ts";

/** http, link, joined: `createTrader`, with open orders. sealed, sealedJoined: as link and joined, but encrypted. buy: `markets.buy` and
 *  `sell` as they are, sealed and proven. provenOpenBuy: the same without `sealed`. openBuy: also without `prove` and `deposit`. These
 *  three return with the order's fills. batch: transfers by the batch route. */
export type ClientKind = "http" | "link" | "joined" | "sealed" | "sealedJoined" | "buy" | "provenOpenBuy" | "openBuy" | "batch";

export interface Step {
  readonly client: ClientKind;
  /** `held` searches for the highest rate of random arrivals that is held. */
  readonly arrivals: Arrivals | { readonly type: "held" };
  /** Only so many keys send. */
  readonly keys?: number;
  /** A factor for its length. Slow orders end in bursts, and a short step would count few of those. */
  readonly times?: number;
  /** For an encrypted step: the step with the same call and the same load, but without encryption (CL33). */
  readonly unencrypted?: string;
  /** The step that stands in for this one in a checkout without order links. */
  readonly withoutLinks?: string;
  /** It runs on a second cluster, whose validators keep no tables for busy keys. */
  readonly isWithoutTables?: true;
}

/** What one order costs, over a whole step with its start and its end. */
export interface StepCosts {
  readonly requests: number;
  readonly blocks: number;
  /** The mean processor time of a validator, all its threads included. Null without Linux's /proc. */
  readonly validatorUs: number | null;
  /** The same time, for one block. */
  readonly viewMs: number | null;
}

export type StepResult = LoadResult & StepCosts;
export type StepResults = Readonly<Record<string, StepResult>>;

const at = (perSecond: number): Arrivals => ({ type: "random", perSecond });
const closed = (turns: number, orders = 1): Arrivals => ({ type: "closed", turns, orders });

/** The fastest come last, since they leave the indexes behind. The closed loop of `buy` connects the clients for the two after it. */
export const STEPS: Readonly<Record<string, Step>> = {
  "encrypted links": { client: "sealed", arrivals: closed(1), unencrypted: "links, 64 under way" },
  "links, 64 under way": { client: "link", arrivals: closed(1) },
  "link when idle": { client: "link", arrivals: { type: "idle" } },
  "encrypted link when idle": { client: "sealed", arrivals: { type: "idle" }, unencrypted: "link when idle" },
  "HTTP at 20/s": { client: "http", arrivals: at(20) },
  "HTTP at 200/s": { client: "http", arrivals: at(200) },
  "link at 20/s": { client: "link", arrivals: at(20), withoutLinks: "HTTP at 20/s" },
  "encrypted link at 20/s": { client: "sealed", arrivals: at(20), unencrypted: "link at 20/s" },
  "link at 200/s": { client: "link", arrivals: at(200), withoutLinks: "HTTP at 200/s" },
  "buy()": { client: "buy", arrivals: closed(1), times: 3, unencrypted: "proven open buy()" },
  "buy() at 5/s": { client: "buy", arrivals: at(5), unencrypted: "proven open buy() at 5/s" },
  "buy() when idle": { client: "buy", arrivals: { type: "idle" } },
  "proven open buy()": { client: "provenOpenBuy", arrivals: closed(1) },
  "proven open buy() at 5/s": { client: "provenOpenBuy", arrivals: at(5) },
  "open buy() at 20/s": { client: "openBuy", arrivals: at(20) },
  "open buy() at 200/s": { client: "openBuy", arrivals: at(200) },
  "encrypted, four keys": { client: "sealedJoined", arrivals: { type: "held" }, keys: 4 },
  "encrypted, 8 a turn": { client: "sealedJoined", arrivals: closed(1, 8), unencrypted: "links, 8 a turn, 512 under way" },
  "encrypted, 32 a turn": { client: "sealedJoined", arrivals: closed(1, 32) },
  "links, 8 a turn, 512 under way": { client: "joined", arrivals: closed(1, 8) },
  "transfers in batches": { client: "batch", arrivals: closed(1, 32) },
  HTTP: { client: "http", arrivals: closed(2) },
  links: { client: "link", arrivals: closed(32), withoutLinks: "HTTP" },
  "links, 8 a turn": { client: "joined", arrivals: closed(12, 8), withoutLinks: "HTTP" },
  "links, no tables": { client: "link", arrivals: closed(32), withoutLinks: "HTTP", isWithoutTables: true },
};

/** Lone orders would warm nothing up, and a search has no load of its own, so those steps use a closed loop of their client. */
export function warmUpLoadOf({ arrivals }: Step): Arrivals {
  return arrivals.type === "idle" || arrivals.type === "held" ? closed(1) : arrivals;
}

/** The steps that a checkout runs for the wanted ones, each once. */
export function stepsFor(wanted: readonly string[], { hasLinks }: { readonly hasLinks: boolean }): readonly (readonly [string, Step])[] {
  const names = wanted.map((name) => (hasLinks ? name : (STEPS[name]?.withoutLinks ?? name)));
  return Object.entries(STEPS).filter(([name]) => names.includes(name));
}
