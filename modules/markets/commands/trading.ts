/** `sealstone spot buy`, `sell`, `cancel`, `deposit`, `withdraw` and `place` trade for your account. Arguments are decimals. The options `--size`,
 *  `--price` of `place`, and `--grains` always count lots, ticks and grains, so that no spelling has two meanings. */

import type { Command } from "commander";
import {
  cancelAllOrders,
  cancelOrder,
  deposit,
  findMarket,
  linked,
  markets,
  openSubaccount,
  placeOrder,
  withdraw,
} from "../../../client/index.ts";
import { ORDER_MODES } from "../../../client/markets/orders.ts";
import { amountFieldsOf } from "../../../node/cli/amount_fields.ts";
import { clientOf, orFail, sent } from "../../../node/cli/client.ts";
import type { Ending } from "../../../node/cli/commands.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { readSigner } from "../../../node/cli/testnet_account.ts";
import {
  asUsage,
  marketNumberOf,
  numberOf,
  print,
  readCatalog,
  subaccountOf,
  type Trading,
  withRaw,
  withSubaccount,
} from "../../../node/cli/trading.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { choiceOf, integerOf } from "../../../node/command/options.ts";
import type { OrderMode } from "../../../types/markets/market_operation.ts";
import { ALL_MARKETS, type Side } from "../../../types/markets/markets.ts";
import { PRICE_MAX } from "../limits.ts";
import { followIceberg, sliceTermsOf, VISIBLE } from "./iceberg.ts";
import { findSubaccount, send, servedBy } from "./sending.ts";
import { describeOutcome, describePreview } from "./text.ts";

interface OrderOptions extends Trading {
  readonly price?: string;
  readonly mode?: string;
  readonly id?: string;
  readonly open?: true;
}

interface TradeOptions extends OrderOptions {
  readonly slippage?: string;
  readonly visible?: string;
  readonly dryRun?: true;
  readonly deposit: boolean;
}

interface PlaceOptions extends OrderOptions {
  readonly market: string;
  readonly size: string;
}

interface MoveOptions extends Trading {
  readonly asset?: string;
  readonly grains?: string;
}

type Direction = "deposit" | "withdraw";

const WORD_MAX = 2 ** 32 - 1;
const MOVES = {
  deposit: "move money from your account into the markets",
  withdraw: "move money from the markets back to your account",
} as const;

const withOrderOptions = (command: Command): Command =>
  withSubaccount(command)
    .option("--mode <mode>", `with a price: ${ORDER_MODES.join(", ")}; default: limit`)
    .option("--id <number>", "your id for the order; default: the time in ms")
    .option("--open", "do not seal the order: it is faster, but others can front-run it");

export function addTrading(spot: Command, ending: Ending): void {
  for (const side of ["buy", "sell"] as const) {
    const command = spot
      .command(side)
      .description(`${side} in a market, and deposit what the order needs`)
      .argument("<size>", "in the base asset, such as 0.5")
      .argument("<market>", "a symbol such as ETH/USD, or a number")
      .option("--price <price>", "the limit price, such as 99.50; without it the order takes what the book has")
      .option("--slippage <percent>", "how far beyond the best price an order without a price may trade; default: 1%")
      .option(...VISIBLE);
    withOrderOptions(command)
      .option("--no-deposit", "fail if the subaccount holds too little")
      .option("--dry-run", "show the cost and the fee, and send nothing")
      .option("--json", "print one JSON object, in decimals")
      .addOption(nodeOption())
      .action((size: string, market: string, options: TradeOptions) => trade({ side, size, market }, options));
  }
  withSubaccount(spot.command("cancel").description("cancel an order, or all"))
    .argument("[id]", "the order's id; default: all orders")
    .option("--market <market>", "a symbol or a number; default: all markets")
    .addOption(nodeOption())
    .action((id: string | undefined, options: Trading & { readonly market?: string }) => cancel(id, options, ending));
  for (const direction of ["deposit", "withdraw"] as const) {
    withSubaccount(spot.command(direction).description(MOVES[direction]))
      .argument("[amount]", "a decimal in whole units, such as 500")
      .argument("[asset]", "a symbol such as USD, or a number")
      .option("--asset <number>", "with --grains, in place of the arguments: the asset's number")
      .option("--grains <amount>", "the amount in grains, whose size `sealstone spot market list --raw` shows")
      .addOption(nodeOption())
      .action((amount: string | undefined, asset: string | undefined, options: MoveOptions) =>
        amount === undefined ? moveGrains(direction, options, ending) : move(direction, { amount, asset }, options),
      );
  }
  withSubaccount(spot.command("order-limit").description("limit the value of one order of your subaccount, against fat fingers"))
    .argument("<amount>", "such as 50000; 0 removes the limit")
    .argument("<asset>", "a quote asset, such as USD")
    .addOption(nodeOption())
    .action(limitOrders);
  const place = spot
    .command("place")
    .description("place an order in ticks and lots; buy and sell take decimals")
    .argument("<side>", "buy or sell")
    .requiredOption("--market <number>", "the market's number")
    .requiredOption("--size <lots>", "the size in lots")
    .option("--price <ticks>", "the limit price in ticks; without it the order trades at once, up to 1% beyond the best price");
  withRaw(withOrderOptions(place)).action((side: string, options: PlaceOptions) => placeInLots(side, options, ending));
}

async function trade(
  { side, ...words }: { readonly side: Side; readonly size: string; readonly market: string },
  options: TradeOptions,
): Promise<void> {
  if (/[a-z]/i.test(words.size)) throw usageFailure(`the size comes first, as in: sealstone spot ${side} 0.5 ETH/USD`);
  const { price, slippage } = options;
  const mode = options.mode === undefined ? undefined : modeOf(options);
  const id = options.id === undefined ? undefined : numberOf(options.id, "--id");
  const terms = { ...words, price, slippage, subaccount: subaccountOf(options) };
  const client = clientOf(options, await readSigner(options)).use(markets);
  const catalog = await readCatalog(options);
  const market = asUsage(() => findMarket(catalog, words.market));
  if (options.dryRun === true) {
    const preview = await orFail(client.markets.preview({ ...terms, side }));
    return print(options, preview, describePreview(market, preview));
  }
  const how = { deposit: options.deposit, prove: false, sealed: options.open === true ? false : undefined };
  if (options.visible !== undefined) {
    const slices = { side, ...sliceTermsOf(options), visible: options.visible, subaccount: terms.subaccount };
    return followIceberg((signal) => client.markets.iceberg({ ...words, ...how, ...slices, signal }), { market, side, ...options });
  }
  const { receipt, ...order } = await sent(client.markets[side]({ ...terms, mode, id, ...how }));
  const lines = [
    ...(order.deposited === undefined ? [] : [`Deposited ${order.deposited}.`]),
    `Block ${receipt.height}: ${describeOutcome(market, order)}`,
  ];
  print(options, { ...order, hash: receipt.hash, height: receipt.height }, lines.join("\n"));
}

async function cancel(idText: string | undefined, options: Trading & { readonly market?: string }, ending: Ending): Promise<void> {
  const subaccount = subaccountOf(options);
  const id = idText === undefined ? undefined : numberOf(idText, "the id");
  const named = options.market === undefined ? undefined : await marketNumberOf(options.market, { name: "--market", node: options.node });
  await send(options, ending, {
    async by(trader, account) {
      if (id === undefined) return trader.send([cancelAllOrders({ subaccount, market: named ?? ALL_MARKETS })]);
      const owner = named === undefined ? ((await servedBy(account, options)) ?? { owner: account, number: subaccount }) : undefined;
      const market = named ?? (owner && (await findSubaccount(owner, options)))?.orders.find((order) => order.id === id)?.market;
      if (market === undefined) throw usageFailure(`you have no open order ${id}; it may have been filled or cancelled`);
      return trader.send([cancelOrder({ subaccount, market, id })]);
    },
  });
}

async function move(
  direction: Direction,
  { amount, asset }: { readonly amount: string; readonly asset: string | undefined },
  options: MoveOptions,
): Promise<void> {
  if (asset === undefined || options.asset !== undefined || options.grains !== undefined) throw usageFailure(howToMove(direction));
  const subaccount = subaccountOf(options);
  const client = clientOf(options, await readSigner(options)).use(markets);
  const { hash, height } = await sent(client.markets[direction]({ amount, asset, subaccount, prove: false }));
  const name = /^\d+$/.test(asset) ? `of asset ${asset}` : asset.toUpperCase();
  const moved = await amountFieldsOf(client, amount, asset);
  print(options, { hash, height, ...moved }, `Block ${height}: ${direction === "deposit" ? "deposited" : "withdrew"} ${amount} ${name}`);
}

async function limitOrders(amount: string, asset: string, options: Trading): Promise<void> {
  const client = clientOf(options, await readSigner(options)).use(markets);
  const { hash, height } = await sent(client.markets.limitOrders({ amount, asset, subaccount: subaccountOf(options), prove: false }));
  const what = Number(amount) === 0 ? "has no limit" : `may be worth ${amount} ${asset.toUpperCase()}`;
  print(options, { hash, height }, `Block ${height}: an order of subaccount ${subaccountOf(options)} ${what}`);
}

const howToMove = (direction: Direction): string =>
  `give an amount and an asset, as in "sealstone spot ${direction} 500 USD", or else both --asset and --grains`;

async function moveGrains(direction: Direction, options: MoveOptions, ending: Ending): Promise<void> {
  if (options.asset === undefined || options.grains === undefined) throw usageFailure(howToMove(direction));
  const subaccount = subaccountOf(options);
  const asset = integerOf(options.asset, { name: "--asset", min: 0, max: WORD_MAX, fallback: 0 });
  const moved = (direction === "deposit" ? deposit : withdraw)({ subaccount, asset, grains: numberOf(options.grains, "--grains") });
  await send(options, ending, {
    async by(trader, owner) {
      const isNew = direction === "deposit" && (await findSubaccount({ owner, number: subaccount }, options)) === undefined;
      // Opening a subaccount costs money, so it is linked with the deposit and fails with it.
      return trader.send(isNew ? linked([openSubaccount({ subaccount }), moved]) : [moved]);
    },
  });
}

async function placeInLots(sideText: string, options: PlaceOptions, ending: Ending): Promise<void> {
  const side = choiceOf(sideText, { name: "the side", allowed: ["buy", "sell"], fallback: "buy" });
  if (options.market.includes("/"))
    throw usageFailure(`place takes a market's number, lots and ticks; for symbols and decimals write: sealstone spot ${side} 0.5 ETH/USD`);
  const order = {
    subaccount: subaccountOf(options),
    market: integerOf(options.market, { name: "--market", min: 1, max: ALL_MARKETS - 1, fallback: 0 }),
    id: options.id === undefined ? Date.now() : numberOf(options.id, "--id"),
    side,
    size: integerOf(options.size, { name: "--size", min: 1, max: WORD_MAX, fallback: 0 }),
  } as const;
  const how = options.open === true ? { isSealed: false } : {};
  if (options.price === undefined) {
    if (options.mode !== undefined) throw usageFailure("--mode needs a --price; without both the order takes what the book has");
    return send(options, ending, { by: (trader) => trader.take(order, how), order });
  }
  const mode = modeOf(options);
  const price = integerOf(options.price, { name: "--price", min: 1, max: PRICE_MAX - 1, fallback: 0 });
  return send(options, ending, { by: (trader) => trader.send([placeOrder({ ...order, mode, price })], how), order });
}

const modeOf = ({ mode }: OrderOptions): OrderMode =>
  choiceOf<OrderMode>(mode, { name: "--mode", allowed: ORDER_MODES, fallback: "limit" });
