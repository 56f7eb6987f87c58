/** X480: the steps of a plan, as data. They are plain operations, changes of the venue, and reports. None of them knows of a fault. */

import { z } from "zod";
import { unreachable } from "../../../../../../types/assert.ts";
import { figure, signed, stepOf } from "../steps.ts";

export const ACCOUNTS = ["A", "B", "C", "D", "E", "F"] as const;
export const PERPETUALS = ["BTC", "ETH"] as const;
/** Series and collateral follow BTC. */
export const SERIES_KINDS = ["future", "call", "put"] as const;
/** `auction` is a month, with series that trade in auctions. */
export const EXPIRIES = ["minute", "month", "year", "auction"] as const;

const who = z.enum(ACCOUNTS);
const dollars = z.int().min(0).max(20_000_000);
/** A lot is worth a dollar at the first price, 100. */
const lots = z.int().min(1).max(20_000_000);
/** In percent of the mark. */
const offset = z.number().min(-90).max(400);
const percent = z.number().min(-70).max(200);
const side = z.enum(["buy", "sell"]);
const contract = { kind: z.enum([...PERPETUALS, ...SERIES_KINDS]), strike: z.int().min(10).max(199), expiry: z.enum(EXPIRIES) };

export const stepSchema = z.discriminatedUnion("move", [
  stepOf("isolate", {}),
  stepOf("funds", { dollars }),
  stepOf("lend", { dollars }),
  stepOf("redeem", {}),
  stepOf("backstop", { dollars }),
  stepOf("maker", { lots }),
  stepOf("settleEarly", contract),
  stepOf("deposit", { who, dollars }),
  stepOf("withdraw", { from: z.enum([...ACCOUNTS, "each"]) }),
  stepOf("move", { who }),
  /** Both first deposit `dollars`. */
  stepOf("cross", { buyer: who, seller: who, ...contract, lots, offset, dollars }),
  stepOf("order", { who, side, ...contract, lots, offset }),
  stepOf("stop", { who, side, feed: z.enum(PERPETUALS), lots }),
  stepOf("offer", { who, dollars }),
  stepOf("takeOver", { who }),
  stepOf("takeFromFund", { who, ...contract }),
  stepOf("post", { who, lots }),
  stepOf("release", { who }),
  stepOf("prices", { btc: percent, eth: percent, seconds: z.int().min(1).max(60) }),
  stepOf("silence", { feed: z.enum([...PERPETUALS, "none"]) }),
  stepOf("surface", { basis: percent, volatility: z.int().min(0).max(400), skew: z.int().min(0).max(70) }),
  stepOf("wait", { waitSeconds: z.int().min(1).max(1_000) }),
]);

export type Step = Readonly<z.infer<typeof stepSchema>>;
export type StepOf<Move extends Step["move"]> = Extract<Step, { readonly move: Move }>;
export type Contract = Pick<StepOf<"cross">, keyof typeof contract>;

export const isPerpetual = (kind: string): kind is (typeof PERPETUALS)[number] => kind === "BTC" || kind === "ETH";

const priceOf = (percent: number): string => (percent === 0 ? "at the mark" : `at the mark ${signed(percent)}`);

function nameOf({ kind, strike, expiry }: Contract): string {
  if (isPerpetual(kind)) return `${kind}-PERP`;
  return `the ${expiry === "auction" ? "auctioned" : `one-${expiry}`} ${kind}${kind === "future" ? "" : ` at ${strike}`}`;
}

export function describeStep(step: Step): string {
  switch (step.move) {
    case "isolate":
      return "the venue was founded with ETH-PERP as an isolated contract";
    case "funds":
      return `each fund gets ${figure(step.dollars)}`;
    case "lend":
      return `a lender supplies ${figure(step.dollars)}`;
    case "redeem":
      return "the lender asks for all its money";
    case "backstop":
      return `a backstop offers to take over ${figure(step.dollars)}`;
    case "maker":
      return `a maker quotes ${figure(step.lots)} lots in both perpetuals, and bids for collateral`;
    case "settleEarly":
      return `the venue settles the expiry of ${nameOf(step)}`;
    case "deposit":
      return `${step.who} deposits ${figure(step.dollars)}`;
    case "withdraw":
      return `${step.from} withdraws what it may`;
    case "move":
      return `${step.who} moves what it may to a second subaccount`;
    case "cross": {
      const trade = `${step.buyer} buys up to ${figure(step.lots)} lots of ${nameOf(step)} from ${step.seller} ${priceOf(step.offset)}`;
      return step.dollars === 0 ? trade : `${trade}, after each deposits ${figure(step.dollars)}`;
    }
    case "order":
      return `${step.who} places an order to ${step.side} ${figure(step.lots)} lots of ${nameOf(step)} ${priceOf(step.offset)}`;
    case "stop":
      return `${step.who} places a stop to ${step.side} ${figure(step.lots)} lots of ${step.feed}-PERP`;
    case "offer":
      return `${step.who} offers to take over ${figure(step.dollars)}`;
    case "takeOver":
      return `${step.who} deposits margin, and takes over whom it can`;
    case "takeFromFund":
      return `${step.who} deposits margin, and takes the fund's position in ${nameOf(step)}`;
    case "post":
      return `${step.who} posts ${figure(step.lots)} lots of collateral`;
    case "release":
      return `${step.who} releases what it may of its collateral`;
    case "prices":
      return `BTC moves by ${signed(step.btc)} and ETH by ${signed(step.eth)} in ${step.seconds} s`;
    case "silence":
      return step.feed === "none" ? "both feeds are reported" : `${step.feed} is no longer reported`;
    case "surface":
      if (step.volatility === 0) return "surfaces are no longer reported";
      return `surfaces have a forward of the index ${signed(step.basis)}, and volatilities of ${step.volatility} % with a skew of ${step.skew} %`;
    case "wait":
      return `${figure(step.waitSeconds)} s pass`;
    default:
      return unreachable(step);
  }
}
