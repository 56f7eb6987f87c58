/** `sealstone markets`, `book` and `fills` read the markets; `deposit`, `withdraw`, `place` and `cancel` trade for your account. Text for people, and with --json
 *  one object for programs. */

import process from "node:process";
import type { Command } from "commander";
import {
  type AccountId,
  type Answer,
  type BookAnswer,
  cancelAllOrders,
  cancelOrder,
  createLightClient,
  createTrader,
  deposit,
  type Fill,
  type ListedMarket,
  type MarketList,
  type Operation,
  openSubaccount,
  placeOrder,
  type Rpc,
  type TradeResult,
  verifyFill,
  withdraw,
} from "../../client/index.ts";
import { CommandFailure, EXIT_CODES } from "../../command/failure.ts";
import { choiceOf, integerOf, printResult } from "../../command/options.ts";
import { MARKET_CODE_DESCRIPTIONS } from "../../ledger/markets/market_codes.ts";
import { type CodeDescription, OPERATION_CODE_DESCRIPTIONS } from "../../ledger/result_codes.ts";
import type { OrderMode } from "../../types/market_operation.ts";
import { readAccount } from "./keys.ts";
import { answered, describeFailure, type NodeChoice, nodeOption, rpcOf } from "./node_option.ts";
import type { Ending } from "./program.ts";

interface Common extends NodeChoice {
  readonly json?: true;
}

interface Trading extends Common {
  readonly seedFile?: string;
  readonly subaccount?: string;
}

const MODES = ["limit", "immediateOrCancel", "fillOrKill", "postOnly"] as const;

export function addMarkets(program: Command, ending: Ending): void {
  const reading = (name: string, about: string): Command =>
    program.command(name).description(about).option("--json", "one object for programs").addOption(nodeOption());
  const trading = (name: string, about: string): Command =>
    reading(name, about)
      .option("--seed-file <file>", "your account, as `sealstone keys` makes it (otherwise SEALSTONE_SEED)")
      .option("--subaccount <number>", "the pot of money to trade with; 0 when left out");

  reading("markets", "list the markets with their terms and best prices").action(async (options: Common) => {
    tell(options, answered(await rpcOf(options).markets(), options), describeMarkets);
  });
  reading("book", "show a market's order book")
    .argument("<market>", "its number")
    .option("--depth <prices>", "prices of each side; 10 when left out")
    .action(async (market: string, options: Common & { readonly depth?: string }) => {
      const depth = integerOf(options.depth, { name: "--depth", min: 1, max: 1_000, fallback: 10 });
      tell(options, answered(await rpcOf(options).book({ market: numberOf(market, "the market"), depth }), options), describeBook);
    });
  reading("fills", "list the trades of an account, the newest first")
    .argument("[account]", "64 hex digits; yours when left out")
    .option("--seed-file <file>", "your account (otherwise SEALSTONE_SEED)")
    .option("--count <trades>", "how many; 20 when left out")
    .option("--prove", "check each trade against what the validators certified")
    .action(fills);

  for (const [name, about, make] of [
    ["deposit", "move money from your account into the markets", deposit],
    ["withdraw", "move money from the markets back to your account", withdraw],
  ] as const) {
    trading(name, about)
      .requiredOption("--asset <number>", "which asset")
      .requiredOption("--grains <amount>", "how much, in the grains that `sealstone markets` tells")
      .action(async (options: Trading & { readonly asset: string; readonly grains: string }) => {
        const subaccount = subaccountOf(options);
        const moved = make({ subaccount, asset: numberOf(options.asset, "--asset"), grains: numberOf(options.grains, "--grains") });
        const isNew = name === "deposit" && !(await hasSubaccount(options, subaccount));
        await send(options, ending, isNew ? [openSubaccount({ subaccount }), moved] : [moved]);
      });
  }
  trading("place", "buy or sell; sealed, unless the order only rests")
    .argument("<side>", "buy or sell")
    .requiredOption("--market <number>", "which market")
    .requiredOption("--size <lots>", "how much")
    .requiredOption("--price <ticks>", "the worst price that you take")
    .option("--mode <mode>", `${MODES.join(", ")}; limit when left out`)
    .option("--id <number>", "your name for it; the time in ms when left out")
    .option("--open", "do not seal it: quicker, and everybody can react to it")
    .action(place(ending));
  trading("cancel", "cancel an order, or all")
    .argument("[id]", "the order's id; all orders when left out")
    .option("--market <number>", "its market; all markets when left out")
    .action(async (id: string | undefined, options: Trading & { readonly market?: string }) => {
      const subaccount = subaccountOf(options);
      const market = options.market === undefined ? undefined : numberOf(options.market, "--market");
      if (id !== undefined && market === undefined) throw new CommandFailure("usage", "the market of the order is needed: --market");
      const named = id === undefined || market === undefined ? undefined : { subaccount, market, id: numberOf(id, "the id") };
      await send(options, ending, [
        named === undefined ? cancelAllOrders({ subaccount, ...(market === undefined ? {} : { market }) }) : cancelOrder(named),
      ]);
    });
}

interface PlaceOptions extends Trading {
  readonly market: string;
  readonly size: string;
  readonly price: string;
  readonly mode?: string;
  readonly id?: string;
  readonly open?: true;
}

const place = (ending: Ending) => async (side: string, options: PlaceOptions) => {
  const id = options.id === undefined ? Date.now() : numberOf(options.id, "--id");
  const order = placeOrder({
    ...{ subaccount: subaccountOf(options), market: numberOf(options.market, "--market"), id },
    side: choiceOf(side, { name: "the side", allowed: ["buy", "sell"], fallback: "buy" }),
    mode: choiceOf<OrderMode>(options.mode, { name: "--mode", allowed: MODES, fallback: "limit" }),
    ...{ size: numberOf(options.size, "--size"), price: numberOf(options.price, "--price") },
  });
  await send(options, ending, [order], {
    id,
    market: numberOf(options.market, "--market"),
    ...(options.open === true ? { isSealed: false } : {}),
  });
};

/** Sends operations, and tells their codes; `id`: of an order, whose outcome is told too. */
async function send(
  options: Trading,
  ending: Ending,
  operations: readonly Operation[],
  { id, market, ...how }: { readonly id?: number; readonly market?: number; readonly isSealed?: boolean } = {},
): Promise<void> {
  const account = await readAccount(options.seedFile);
  const rpc = rpcOf(options);
  const { chainId } = answered(await rpc.genesis(), options);
  const result = await createTrader({ rpc, chainId, account, checkpoint: "genesis" }).send(operations, how);
  if (result.type !== "executed") throw new CommandFailure("liveness", whyUnfinished(result, options.node));
  const { height, code, codeName, operationCodeNames } = result.status;
  if (code !== 0) ending.exitCode = EXIT_CODES.usage;
  const name = { owner: account.id, number: subaccountOf(options), id: id ?? 0 };
  const outcome = id === undefined || code !== 0 ? undefined : await found(() => rpc.order(name));
  const order = outcome?.ok === true ? outcome.value : undefined;
  const told = { height, code, codeName, operationCodeNames, ...(id === undefined ? {} : { id, order: order ?? null }) };
  const listed = operationCodeNames.includes("orderTooSmall") ? await rpc.markets() : undefined;
  const terms = listed?.ok === true ? listed.value.markets.find((each) => each.market === market) : undefined;
  tell(options, told, () => {
    const became =
      order === undefined
        ? ""
        : `; order ${id} is ${order.status}${order.why === undefined ? "" : ` (${order.why})`}, ${order.filledSize} filled`;
    const advice = operationCodeNames.flatMap((name) => (name === "ok" ? [] : `\n${adviceOn(name)}`));
    return `${operationCodeNames.join(", ")} at height ${height}${became}${advice.join("")}${terms === undefined ? "" : ` ${leastOrderIn(terms)}`}`;
  });
}

/** For whoever sent less. */
export function leastOrderIn({ market, quote, tickValue, orderValueMin }: ListedMarket): string {
  return `In market ${market}, price · size · ${tickValue} must reach ${orderValueMin} grains of asset ${quote}; when you sell, the price counts up to the best one in the book.`;
}

/** What a code means, and what to do. Nodes of later releases may have others. */
function adviceOn(codeName: string): string {
  const known: Readonly<Record<string, CodeDescription>> = { ...OPERATION_CODE_DESCRIPTIONS, ...MARKET_CODE_DESCRIPTIONS };
  const description = known[codeName];
  return description === undefined
    ? `${codeName} is a code that this release does not know.`
    : `${description.meaning} ${description.advice}`;
}

const LOOKS = 40;
const LOOK_INTERVAL_MS = 50;

/** What became of an order is found a moment after its block, and the proof of a trade a few blocks later. */
async function found<Value>(ask: () => Promise<Answer<Value>>): Promise<Answer<Value>> {
  for (let look = 1; ; look++) {
    const answer = await ask();
    if (answer.ok || look === LOOKS) return answer;
    await new Promise((resolve) => setTimeout(resolve, LOOK_INTERVAL_MS));
  }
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
  const owner = account?.toLowerCase().replace(/^0x/, "") ?? (await readAccount(options.seedFile)).id;
  if (!/^[0-9a-f]{64}$/.test(owner)) throw new CommandFailure("usage", "an account is 64 hex digits");
  const count = integerOf(options.count, { name: "--count", min: 1, max: 100, fallback: 20 });
  const rpc = rpcOf(options);
  const page = answered(await rpc.fills({ account: owner as AccountId, count }), options);
  const proven = options.prove === true ? await proveAll(rpc, options, page.fills) : undefined;
  const told = {
    ...page,
    fills: page.fills.map((fill, index) => ({ ...fill, ...(proven === undefined ? {} : { proven: proven[index] }) })),
  };
  tell(options, told, () => page.fills.map((fill, index) => describeFill(fill, owner, proven?.[index])).join("\n") || "no trades");
}

/** "proven", or why not. */
async function proveAll(rpc: Rpc, options: NodeChoice, trades: readonly Fill[]): Promise<readonly string[]> {
  const { chainId } = answered(await rpc.genesis(), options);
  const light = createLightClient({ rpc, chainId, checkpoint: "genesis" });
  const results: string[] = [];
  for (const trade of trades) {
    const shown = await found(() => rpc.marketEvent(trade));
    if (!shown.ok) {
      results.push("not certified yet");
      continue;
    }
    const known = await light.trustOf(shown.value);
    const proven = known.ok ? verifyFill(trade, shown.value, known.trust) : known;
    results.push(proven.ok ? "proven" : proven.reason);
  }
  return results;
}

function tell<Value>({ json }: Common, value: Value, describe: (value: Value) => string): void {
  if (json === true) printResult(value);
  else process.stdout.write(`${describe(value)}\n`);
}

const numberOf = (text: string, name: string): number => integerOf(text, { name, min: 0, max: 999_999_999_999_999, fallback: 0 });
const subaccountOf = ({ subaccount }: Trading): number => integerOf(subaccount, { name: "--subaccount", min: 0, max: 65_535, fallback: 0 });

function whyUnfinished(result: Exclude<TradeResult, { type: "executed" }>, node: string): string {
  if (result.type === "notSent")
    return `not sent: ${result.reason === "unanswered" ? describeFailure(result.failure, node) : result.reason}`;
  if (result.type === "failed") return describeFailure(result.failure, node);
  return result.type === "dropped"
    ? `${result.refusal.code}: ${result.refusal.advice}`
    : "not executed in time; it may still be: see `sealstone fills`";
}

function describeMarkets({ markets, assets }: MarketList): string {
  const rows = markets.map(({ market, base, quote, lot, tickValue, state, bid, ask }) =>
    [market, `${base}/${quote}`, bid ?? "–", ask ?? "–", lot, tickValue, state].map(String),
  );
  const grains = assets.map(({ asset, grainDigits }) => `  asset ${asset}: a grain is 10^${grainDigits} of its smallest units`);
  return [table([["market", "assets", "bid", "ask", "lot", "tick value", "state"], ...rows]), ...grains].join("\n");
}

function describeBook({ bids, asks }: BookAnswer): string {
  const rows = [
    ...asks.toReversed().map(({ price, size }) => ["", String(price), String(size)]),
    ...bids.map(({ price, size }) => [String(size), String(price), ""]),
  ];
  return table([["bids", "price", "asks"], ...rows]);
}

function describeFill({ height, index, timeMs, market, price, size, buyer }: Fill, owner: string, proven: string | undefined): string {
  const side = buyer.owner === owner ? "bought" : "sold";
  const when = new Date(timeMs).toISOString();
  return `${height}.${index}  ${when}  market ${market}: ${side} ${size} at ${price}${proven === undefined ? "" : `  ${proven}`}`;
}

function table(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => (row[column] ?? "").length)));
  return rows.map((row) => row.map((cell, column) => cell.padStart(widths[column] ?? 0)).join("  ")).join("\n");
}
