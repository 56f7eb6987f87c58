/** `sealstone markets`, `book`, `orders` and `fills` read the markets; `deposit`, `withdraw`, `place` and `cancel` trade for your account. Text for people, and with --json
 *  one object for programs. */

import process from "node:process";
import type { Command } from "commander";
import {
  type AccountId,
  type Answer,
  cancelAllOrders,
  cancelOrder,
  createTrader,
  deposit,
  type Fill,
  linked,
  openSubaccount,
  placeOrder,
  type Rpc,
  type TradeResult,
  type Trader,
  verifyFill,
  withdraw,
} from "../../../client/index.ts";
import { parseAccount, readAccount } from "../../../node/cli/account.ts";
import type { Ending } from "../../../node/cli/commands.ts";
import { answered, fetchJson, lightClientOf, type NodeChoice, nodeOption, rpcOf } from "../../../node/cli/node_option.ts";
import { exitCodeOfStatus, poll } from "../../../node/cli/outcome.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { choiceOf, integerOf, printResult } from "../../../node/command/options.ts";
import type { OrderMode } from "../../../types/markets/market_operation.ts";
import { ALL_MARKETS, type SubaccountId } from "../../../types/markets/markets.ts";
import { agentRoute } from "../../../types/markets/routes.ts";
import { PRICE_MAX } from "../limits.ts";
import {
  adviceOn,
  describeBook,
  describeFill,
  describeMarkets,
  describeOutcome,
  describeSubaccount,
  failureOfTrade,
  leastOrderIn,
  NO_SUBACCOUNT,
} from "./text.ts";

interface Common extends NodeChoice {
  readonly json?: true;
}

interface Trading extends Common {
  readonly seedFile?: string;
  readonly subaccount?: string;
}

const NOT_FOUND_POLLING = { countMax: 40, pauseMs: 50 };
const MODES = ["limit", "immediateOrCancel", "fillOrKill", "postOnly"] as const;
const WORD_MAX = 2 ** 32 - 1;

export function addMarkets(program: Command, ending: Ending): void {
  const reading = (name: string, about: string): Command =>
    program.command(name).description(about).option("--json", "print one JSON object").addOption(nodeOption());
  const trading = (name: string, about: string): Command =>
    reading(name, about)
      .option("--seed-file <file>", "your account, as `sealstone keys` makes it (otherwise SEALSTONE_SEED)")
      .option("--subaccount <number>", "the subaccount to trade with; 0 when left out");

  reading("markets", "list the markets with their terms and best prices").action(async (options: Common) => {
    print(options, answered(await rpcOf(options).markets(), options), describeMarkets);
  });
  reading("book", "show a market's order book")
    .argument("<market>", "its number")
    .option("--depth <prices>", "price levels per side; 10 when left out")
    .action(async (market: string, options: Common & { readonly depth?: string }) => {
      const depth = integerOf(options.depth, { name: "--depth", min: 1, max: 1_000, fallback: 10 });
      print(options, answered(await rpcOf(options).book({ market: marketOf(market, "the market"), depth }), options), describeBook);
    });
  reading("fills", "list the trades of an account, the newest first")
    .argument("[account]", "64 hex digits; yours when left out")
    .option("--seed-file <file>", "your account (otherwise SEALSTONE_SEED)")
    .option("--count <trades>", "how many; 20 when left out")
    .option("--prove", "check each trade against what the validators certified")
    .action(fills);
  trading("orders", "show what you hold in the markets, and your open orders").action(async (options: Trading) => {
    const own = { owner: (await readAccount(options.seedFile)).id, number: subaccountOf(options) };
    const name = (await hasSubaccount(options, own.number)) ? own : await servedBy(own.owner, options);
    if (name === undefined) throw usageFailure(NO_SUBACCOUNT);
    const { certified: _, ...shown } = answered(await rpcOf(options).subaccount(name), options);
    print(options, shown, describeSubaccount);
  });

  for (const [name, about, make] of [
    ["deposit", "move money from your account into the markets", deposit],
    ["withdraw", "move money from the markets back to your account", withdraw],
  ] as const) {
    trading(name, about)
      .requiredOption("--asset <number>", "which asset")
      .requiredOption("--grains <amount>", "how much, in grains; `sealstone markets` shows their size")
      .action(async (options: Trading & { readonly asset: string; readonly grains: string }) => {
        const subaccount = subaccountOf(options);
        const asset = integerOf(options.asset, { name: "--asset", min: 0, max: WORD_MAX, fallback: 0 });
        const moved = make({ subaccount, asset, grains: numberOf(options.grains, "--grains") });
        const isNew = name === "deposit" && !(await hasSubaccount(options, subaccount));
        // Opening a subaccount costs money, so it is linked with the deposit and fails with it.
        const operations = isNew ? linked([openSubaccount({ subaccount }), moved]) : [moved];
        await send(options, ending, { by: (trader) => trader.send(operations) });
      });
  }
  trading("place", "buy or sell; sealed, unless the order only rests")
    .argument("<side>", "buy or sell")
    .requiredOption("--market <number>", "which market")
    .requiredOption("--size <lots>", "how much")
    .option("--price <ticks>", "the limit price; without it the order trades at once, up to 1 % beyond the best price")
    .option("--mode <mode>", `${MODES.join(", ")}; limit when left out`)
    .option("--id <number>", "your id for the order; the time in ms when left out")
    .option("--open", "do not seal it: faster, but others can front-run it")
    .action(place(ending));
  trading("cancel", "cancel an order, or all")
    .argument("[id]", "the order's id; all orders when left out")
    .option("--market <number>", "its market; all markets when left out")
    .action(async (id: string | undefined, options: Trading & { readonly market?: string }) => {
      const subaccount = subaccountOf(options);
      const market = options.market === undefined ? undefined : marketOf(options.market, "--market");
      if (id !== undefined && market === undefined) throw usageFailure("the market of the order is needed: --market");
      const named = id === undefined || market === undefined ? undefined : { subaccount, market, id: numberOf(id, "the id") };
      const operation =
        named === undefined ? cancelAllOrders({ subaccount, ...(market === undefined ? {} : { market }) }) : cancelOrder(named);
      await send(options, ending, { by: (trader) => trader.send([operation]) });
    });
}

interface PlaceOptions extends Trading {
  readonly market: string;
  readonly size: string;
  readonly price?: string;
  readonly mode?: string;
  readonly id?: string;
  readonly open?: true;
}

const place = (ending: Ending) => async (sideText: string, options: PlaceOptions) => {
  const order = {
    subaccount: subaccountOf(options),
    market: marketOf(options.market, "--market"),
    id: options.id === undefined ? Date.now() : numberOf(options.id, "--id"),
    side: choiceOf(sideText, { name: "the side", allowed: ["buy", "sell"], fallback: "buy" }),
    size: integerOf(options.size, { name: "--size", min: 1, max: WORD_MAX, fallback: 0 }),
  } as const;
  const how = options.open === true ? { isSealed: false } : {};
  if (options.price === undefined) {
    if (options.mode !== undefined) throw usageFailure("--mode needs a --price; without both the order takes what the book has");
    return send(options, ending, { by: (trader) => trader.take(order, how), order });
  }
  const mode = choiceOf<OrderMode>(options.mode, { name: "--mode", allowed: MODES, fallback: "limit" });
  const price = integerOf(options.price, { name: "--price", min: 1, max: PRICE_MAX - 1, fallback: 0 });
  return send(options, ending, { by: (trader) => trader.send([placeOrder({ ...order, mode, price })], how), order });
};

interface Sending {
  readonly by: (trader: Trader) => Promise<TradeResult>;
  /** A new order, whose outcome is printed too. */
  readonly order?: { readonly id: number; readonly market: number };
}

/** Sends a transaction and prints its result codes. */
async function send(options: Trading, ending: Ending, { by, order }: Sending): Promise<void> {
  const account = await readAccount(options.seedFile);
  const rpc = rpcOf(options);
  const { chainId, genesis } = answered(await rpc.genesis(), options);
  const { feeAsset: asset } = genesis.parameters;
  // The trader would try until its transaction expires, since the account may still be opened.
  if (answered(await rpc.account({ account: account.id, asset }, { nonces: 0 }), options).nonces === undefined)
    throw usageFailure(`not sent: account ${account.id} is not open in asset ${asset}, in which fees are paid; check the seed, or fund it`);
  const result = await by(createTrader({ rpc, chainId, account, checkpoint: "genesis" }));
  if (result.type !== "executed") throw failureOfTrade(result, options.node);
  const { height, code, codeName, operationCodeNames } = result.status;
  ending.exitCode = exitCodeOfStatus({ code });
  const own = { owner: account.id, number: subaccountOf(options) };
  const name = order && { ...((await servedBy(account.id, options)) ?? own), id: order.id };
  // Until the node has indexed this block, it may return an earlier order with the same id.
  const isOfThisBlock = (status: { readonly height: number }): boolean => status.height >= height;
  const outcome = name && code === 0 ? await found(() => rpc.order(name), isOfThisBlock) : undefined;
  const reported = { height, code, codeName, operationCodeNames, ...(order === undefined ? {} : { id: order.id, order: outcome ?? null }) };
  const listed = operationCodeNames.includes("orderTooSmall") ? await rpc.markets() : undefined;
  const terms = listed?.ok === true ? listed.value.markets.find(({ market }) => market === order?.market) : undefined;
  print(options, reported, () => {
    const became =
      order === undefined || code !== 0
        ? ""
        : `; ${outcome === undefined ? `order ${order.id} was accepted` : describeOutcome(order.id, outcome)}`;
    const advice = operationCodeNames.flatMap((each) => (each === "ok" || each === "linkedOperationFailed" ? [] : `\n${adviceOn(each)}`));
    const codes = operationCodeNames.join(", ") || codeName;
    return `${codes} at height ${height}${became}${advice.join("")}${terms === undefined ? "" : ` ${leastOrderIn(terms)}`}`;
  });
}

/** The node indexes an order a moment after its block, and can prove a trade a few blocks later. */
async function found<Value>(ask: () => Promise<Answer<Value>>, isMeant = (_: Value): boolean => true): Promise<Value | undefined> {
  const isDone = (answer: Answer<Value>): boolean => answer.ok && isMeant(answer.value);
  const answer = await poll(ask, { isDone, ...NOT_FOUND_POLLING });
  return answer.ok && isDone(answer) ? answer.value : undefined;
}

/** X10: the subaccount that an agent trades for. Undefined if the account is not an agent, or the node does not report it. */
async function servedBy(account: AccountId, options: NodeChoice): Promise<SubaccountId | undefined> {
  const answer = await fetchJson(options, `accounts/${account}/agent`).catch(() => undefined);
  return agentRoute.response.read(answer)?.serves;
}

async function hasSubaccount(options: Trading, number: number): Promise<boolean> {
  const { id: owner } = await readAccount(options.seedFile);
  const answer = await rpcOf(options).subaccount({ owner, number });
  if (answer.ok || (answer.failure.type === "refused" && answer.failure.code === "notFound")) return answer.ok;
  return answered(answer, options) !== undefined;
}

async function fills(
  account: string | undefined,
  options: Common & { readonly seedFile?: string; readonly count?: string; readonly prove?: true },
) {
  const owner = account === undefined ? (await readAccount(options.seedFile)).id : parseAccount(account);
  if (owner === undefined) throw usageFailure("an account is 64 hex digits");
  const count = integerOf(options.count, { name: "--count", min: 1, max: 100, fallback: 20 });
  const rpc = rpcOf(options);
  const page = answered(await rpc.fills({ account: owner, count }), options);
  const proven = options.prove === true ? await proveAll(rpc, options, page.fills) : undefined;
  const reported = {
    ...page,
    fills: page.fills.map((fill, index) => ({ ...fill, ...(proven === undefined ? {} : { proven: proven[index] }) })),
  };
  print(options, reported, () => page.fills.map((fill, index) => describeFill(fill, owner, proven?.[index])).join("\n") || "no trades");
}

/** "proven", or why not. */
async function proveAll(rpc: Rpc, options: NodeChoice, trades: readonly Fill[]): Promise<readonly string[]> {
  const { chainId } = answered(await rpc.genesis(), options);
  const light = lightClientOf(rpc, chainId);
  const results: string[] = [];
  for (const trade of trades) {
    const shown = await found(() => rpc.marketEvent(trade));
    if (shown === undefined) {
      results.push("not certified yet");
      continue;
    }
    const known = await light.trustOf(shown);
    const proven = known.ok ? verifyFill(trade, shown, known.trust) : known;
    results.push(proven.ok ? "proven" : proven.reason);
  }
  return results;
}

function print<Value>({ json }: Common, value: Value, describe: (value: Value) => string): void {
  if (json === true) printResult(value);
  else process.stdout.write(`${describe(value)}\n`);
}

const numberOf = (text: string, name: string): number => integerOf(text, { name, min: 0, max: 999_999_999_999_999, fallback: 0 });
const marketOf = (text: string, name: string): number => integerOf(text, { name, min: 1, max: ALL_MARKETS - 1, fallback: 0 });
const subaccountOf = ({ subaccount }: Trading): number => integerOf(subaccount, { name: "--subaccount", min: 0, max: 65_535, fallback: 0 });
