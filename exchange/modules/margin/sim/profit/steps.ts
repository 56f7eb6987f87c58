/** X171: the steps of a plan, as data. They are plain operations and changes of the market. None of them knows of a fault. */

import { z } from "zod";
import { unreachable } from "../../../../../types/assert.ts";

/** The group's margin accounts. A2 is a second subaccount of A's owner. */
export const ACCOUNTS = ["A", "B", "C", "A2"] as const;
/** `auctionPut` trades in auctions, so a vault may sell it. */
export const CONTRACT_KINDS = ["perpetual", "future", "call", "put", "auctionPut"] as const;

const who = z.enum(ACCOUNTS);
/** C manages the vault. */
const trader = z.enum([...ACCOUNTS, "vault"]);
const dollars = z.int().min(1).max(20_000_000);
/** A lot is worth a dollar at the first price, 100. */
const lots = z.int().min(1).max(20_000_000);
const share = z.int().min(1).max(100);
/** In percent of the mark. */
const offset = z.number().min(-90).max(400);
/** From then on the step is sent again in the first block of every second. */
const repeats = z.boolean();
const contract = { kind: z.enum(CONTRACT_KINDS), strike: z.number().min(10).max(1_000), hours: z.number().min(0.6).max(4_000) };
/** `atTouch` is post-only, one tick before the makers' opposite price in the perpetual. */
const mode = z.enum(["atTouch", "postOnly", "limit", "immediateOrCancel"]);

export const stepOf = <Move extends string, Shape extends z.ZodRawShape>(move: Move, shape: Shape) =>
  z.strictObject({ move: z.literal(move), ...shape });

export const stepSchema = z.discriminatedUnion("move", [
  stepOf("deposit", { who, dollars }),
  stepOf("withdraw", { from: z.enum([...ACCOUNTS, "each"]), share, repeats }),
  stepOf("move", { who: z.enum(["A", "A2"]), share }),
  stepOf("cross", { buyer: who, seller: trader, ...contract, lots, offset }),
  stepOf("order", { who, side: z.enum(["buy", "sell"]), mode, ...contract, lots, offset, count: z.int().min(1).max(200), repeats }),
  stepOf("cancel", { who }),
  stepOf("takeOver", { who, target: z.enum([...ACCOUNTS, "trader"]), share, repeats }),
  stepOf("takeFromFund", { who, ...contract, repeats }),
  stepOf("backstop", { who, dollars }),
  stepOf("joinVault", { who, dollars }),
  stepOf("leaveVault", { who, share }),
  stepOf("post", { who, lots }),
  stepOf("release", { who, share }),
  stepOf("supply", { who, dollars }),
  stepOf("redeem", { who, share }),
  stepOf("lossLimit", { who, dollars }),
  stepOf("price", { percent: z.number().min(-60).max(150), seconds: z.int().min(1).max(45) }),
  stepOf("makers", { areAway: z.boolean(), spread: z.number().min(0.1).max(2), premium: z.number().min(-1.2).max(1.2) }),
  stepOf("wait", { waitSeconds: z.int().min(1).max(1_000_000) }),
]);

export type Step = Readonly<z.infer<typeof stepSchema>>;
export type StepOf<Move extends Step["move"]> = Extract<Step, { readonly move: Move }>;
export type Contract = Pick<StepOf<"cross">, keyof typeof contract>;

const FIGURES = new Intl.NumberFormat("en");
export const figure = (value: number): string => FIGURES.format(Math.round(value) + 0);
export const signed = (percent: number): string => `${percent > 0 ? "+" : ""}${percent} %`;
const priceOf = (percent: number): string => (percent === 0 ? "at the mark" : `at the mark ${signed(percent)}`);

function nameOf({ kind, strike, hours }: Contract): string {
  if (kind === "perpetual") return "the perpetual";
  return kind === "future" ? `the ${hours} h future` : `the ${hours} h ${kind === "auctionPut" ? "auctioned put" : kind} at ${strike}`;
}

export const describeStep = (step: Step): string => `${describeOnce(step)}${"repeats" in step && step.repeats ? ", every second" : ""}`;

function describeOnce(step: Step): string {
  switch (step.move) {
    case "deposit":
      return `${step.who} deposits ${figure(step.dollars)}`;
    case "withdraw":
      return `${step.from} withdraws ${step.share} % of what it may`;
    case "move":
      return `${step.who} moves ${step.share} % of its free margin to its owner's other account`;
    case "cross":
      return `${step.buyer} buys up to ${figure(step.lots)} lots of ${nameOf(step)} from ${step.seller} ${priceOf(step.offset)}`;
    case "order": {
      const orders = `${step.count} × ${step.mode === "atTouch" ? "postOnly" : step.mode} to ${step.side} ${figure(step.lots)} lots`;
      const price = step.mode === "atTouch" ? "a tick before the makers' other side" : priceOf(step.offset);
      return `${step.who} places ${orders} of ${nameOf(step)} ${price}${step.count > 1 ? ", a tick apart" : ""}`;
    }
    case "cancel":
      return `${step.who} cancels its orders`;
    case "takeOver":
      return `${step.who} takes over ${step.share} % of ${step.target}`;
    case "takeFromFund":
      return `${step.who} takes the fund's position in ${nameOf(step)}`;
    case "backstop":
      return `${step.who} offers to take over ${figure(step.dollars)}`;
    case "joinVault":
      return `${step.who} pays ${figure(step.dollars)} into the vault`;
    case "leaveVault":
      return `${step.share} % of the owner's vault shares are paid to ${step.who}`;
    case "post":
      return `${step.who} posts ${figure(step.lots)} lots of collateral`;
    case "release":
      return `${step.who} releases ${step.share} % of its collateral`;
    case "supply":
      return `${step.who} lends ${figure(step.dollars)}`;
    case "redeem":
      return `${step.who} redeems ${step.share} % of its loan`;
    case "lossLimit":
      return `${step.who} sets its loss limit to ${figure(step.dollars)}`;
    case "price":
      return `the index moves by ${signed(step.percent)} in ${step.seconds} s`;
    case "makers":
      return step.areAway ? "the makers leave" : `the makers quote a spread of ${step.spread} % around the index ${signed(step.premium)}`;
    case "wait":
      return `${figure(step.waitSeconds)} s pass`;
    default:
      return unreachable(step);
  }
}
