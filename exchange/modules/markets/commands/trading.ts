/** `sealstone spot buy`, `sell`, `cancel`, `deposit`, `withdraw` and `place` trade for your account. Arguments are decimals. The options `--size`,
 *  `--price` of `place`, and `--grains` always count lots, ticks and scaled base units, so that no spelling has two meanings. */

import {
  type Catalog,
  cancelAllOrders,
  cancelOrder,
  deposit,
  findMarket,
  linked,
  type OrderResult,
  openSubaccount,
  placeOrder,
  withdraw,
} from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { amountFieldsOf } from "../../../../command/sdk/amount_fields.ts";
import { type CommonInput, type InputOf, NODE, oneOf, required } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import type { CommandTable, Ending } from "../../../../command/sdk/commands.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { ORDER_MODES } from "../../../client/markets/orders.ts";
import { readCatalog } from "../../../command/sdk/catalog.ts";
import { asUsage, marketNumberOf, numberOf, print } from "../../../command/sdk/trading.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { PRICE_MAX } from "../limits.ts";
import { followIceberg, sliceTermsOf, VISIBLE } from "./iceberg.ts";
import {
  AMENDMENT,
  CANCEL_AFTER,
  describeCancelAfter,
  MARKET,
  orderId,
  orderTerms,
  RAW,
  SLIPPAGE,
  SUBACCOUNT,
  send,
  signerOf,
  sizeFirst,
  type Trading,
} from "./options.ts";
import { findSubaccount, marketOfOrder, sendRaw } from "./sending.ts";
import { describeOutcome, describePreview } from "./text.ts";
import { followTwap, TWAP } from "./twap.ts";

type Direction = "deposit" | "withdraw";

const WORD_MAX = 2 ** 32 - 1;

const TRADE = {
  ...MARKET,
  "--price <price>": "the limit price, such as 99.50; without it the order takes what the book has",
  ...SLIPPAGE,
  ...VISIBLE,
  ...SUBACCOUNT,
  ...orderTerms(ORDER_MODES),
  "--no-deposit": "fail if the subaccount holds too little",
  "--dry-run": "show the cost and the fee, and send nothing",
  "--json": "print one JSON object, in decimals",
  ...NODE,
} as const;

const MOVE = {
  "[amount]": "a decimal in whole units, such as 500",
  ...SUBACCOUNT,
  "--asset <number>": { about: "with --grains, in place of the arguments: the asset's number", key: "assetNumber" },
  "[asset]": "a symbol such as USD, or a number",
  "--grains <amount>": "the amount in grains, whose size `sealstone spot market list --raw` shows",
  ...NODE,
} as const;

const PLACE = {
  "<side>": oneOf("buy or sell", ["buy", "sell"]),
  "--market <number>": required("the market's number"),
  "--size <lots>": required("the size in lots"),
  "--price <ticks>": "the limit price in ticks; without it the order trades at once, up to 1% beyond the best price",
  ...SUBACCOUNT,
  ...orderTerms(ORDER_MODES),
  ...RAW,
} as const;

const order = (side: Side, examples: readonly string[]) =>
  command({
    about: `${side} in a market, and deposit what the order needs`,
    input: { "<size>": { about: "in the base asset, such as 0.5", parse: sizeFirst(`spot ${side} 0.5 ETH/USD`) }, ...TRADE },
    examples,
    run: (input) => trade(side, input),
  });

export const TRADING_COMMANDS: CommandTable = {
  "spot buy": order("buy", ["spot buy 0.5 ETH/USD --from 1", "spot buy 0.5 ETH/USD --price 99.50 --seed-file alice.seed --dry-run"]),
  "spot sell": order("sell", [
    "spot sell 0.5 ETH/USD --price 101 --mode postOnly --from 1",
    "spot sell 50 ETH/USD --price 101 --visible 2 --from 1",
  ]),
  "spot amend": command({
    about: "change the price or the size of an open order; only a smaller size keeps its place",
    input: { ...AMENDMENT, ...SUBACCOUNT, ...NODE },
    examples: ["spot amend 7 --price 99.60 --from 1"],
    async run({ id, price, size, subaccount, ...input }) {
      const [client, catalog] = await Promise.all([signerOf(input), readCatalog(input)]);
      printOutcome(input, catalog, await client.markets.amend({ id, price, size, subaccount, prove: false }));
    },
  }),
  "spot twap": command({
    about: "trade a size in equal slices over a time; it runs until the last slice or Ctrl-C",
    input: { ...TWAP, ...SUBACCOUNT, ...NODE },
    examples: ["spot twap buy 50 ETH/USD --duration 30m --from 1"],
    async run(input) {
      const { markets } = await signerOf(input);
      const { side, subaccount } = input;
      await followTwap(input, {
        send: (slice) => markets[side]({ ...slice, subaccount, prove: false }),
        read: (id) => markets.order(id, { subaccount }),
      });
    },
  }),
  "spot cancel": command({
    about: "cancel an order, or all",
    input: {
      "[id]": { about: "the order's id; default: all orders", parse: orderId },
      ...SUBACCOUNT,
      "--market <market>": { about: "a symbol or a number; default: all markets", parse: marketNumberOf },
      ...NODE,
    },
    examples: ["spot cancel --from 1", "spot cancel 7 --seed-file alice.seed"],
    run: cancel,
  }),
  "spot cancel-after": send({
    about: "let the chain cancel all orders after a time, unless you repeat this before",
    input: { ...CANCEL_AFTER, ...SUBACCOUNT, ...NODE },
    examples: ["spot cancel-after 60s --from 1"],
    run: (client, { time, subaccount }) => client.markets.cancelAfter({ afterMs: time, subaccount, prove: false }),
    text: (result) => describeCancelAfter(result),
  }),
  "spot deposit": command({
    about: "move money from your account into the markets",
    input: MOVE,
    examples: ["spot deposit 500 USD --from 1"],
    run: (input, ending) => move("deposit", input, ending),
  }),
  "spot withdraw": command({
    about: "move money from the markets back to your account",
    input: MOVE,
    examples: ["spot withdraw 0.5 ETH --from 1"],
    run: (input, ending) => move("withdraw", input, ending),
  }),
  "spot order-limit": send({
    about: "limit the value of one order of your subaccount, against fat fingers",
    input: { "<amount>": "such as 50000; 0 removes the limit", "<asset>": "a quote asset, such as USD", ...SUBACCOUNT, ...NODE },
    examples: ["spot order-limit 50000 USD --from 1"],
    run: (client, { amount, asset, subaccount }) => client.markets.limitOrders({ amount, asset, subaccount, prove: false }),
    text: (_, { amount, asset, subaccount }) =>
      `an order of subaccount ${subaccount} ${Number(amount) === 0 ? "has no limit" : `may be worth ${amount} ${asset.toUpperCase()}`}`,
  }),
  "spot place": command({
    about: "place an order in ticks and lots; buy and sell take decimals",
    input: PLACE,
    examples: ["spot place sell --seed-file alice.seed --market 1 --size 2000 --price 10500 --mode postOnly"],
    run: placeInLots,
  }),
};

async function trade(side: Side, options: InputOf<typeof TRADE> & { readonly size: string }): Promise<void> {
  const { price, slippage, mode, id, subaccount } = options;
  const words = { size: options.size, market: options.market };
  const terms = { ...words, price, slippage, subaccount };
  const client = await signerOf(options);
  const catalog = await readCatalog(options);
  const market = asUsage(() => findMarket(catalog, words.market));
  if (options.dryRun === true) {
    const preview = await client.markets.preview({ ...terms, side });
    return print(options, preview, describePreview(market, preview));
  }
  // The flag can only refuse deposits. True would also allow a transfer before an encrypted order.
  const how = { deposit: options.deposit ? undefined : false, prove: false, sealed: options.open === true ? false : undefined };
  if (options.visible !== undefined) {
    const slices = { side, ...sliceTermsOf(options), visible: options.visible, subaccount };
    return followIceberg((signal) => client.markets.iceberg({ ...words, ...how, ...slices, signal }), { market, side, json: options.json });
  }
  printOutcome(options, catalog, await client.markets[side]({ ...terms, mode, id, ...how }));
}

function printOutcome(options: CommonInput, catalog: Catalog, { receipt, ...order }: OrderResult): void {
  const market = asUsage(() => findMarket(catalog, order.market));
  const lines = [
    ...(order.deposited === undefined ? [] : [`Deposited ${order.deposited}.`]),
    `Block ${receipt.height}: ${describeOutcome(market, order)}`,
  ];
  print(options, { ...order, hash: receipt.hash, height: receipt.height }, lines.join("\n"));
}

async function cancel(options: Trading & { readonly id?: number; readonly market?: number }, ending: Ending): Promise<void> {
  const { subaccount, id, market: named } = options;
  await sendRaw(options, ending, {
    async by(trader, account) {
      if (id === undefined) return trader.send([cancelAllOrders({ subaccount, market: named ?? ALL_MARKETS })]);
      const send = (market: number) => trader.send([cancelOrder({ subaccount, market, id })]);
      if (named !== undefined) return send(named);
      const find = (minHeight: number) => marketOfOrder({ owner: account, number: subaccount }, { id, minHeight }, options);
      const listed = await find(0);
      const result = await send(listed ?? 1);
      if (listed !== undefined || result.type !== "executed" || result.status.code === 0) return result;
      // CL44: the node may have lagged, so only a state that includes the failed cancel counts.
      const market = await find(result.status.height);
      if (market === undefined) throw usageFailure(`you have no open order ${id}; it may have been filled or cancelled`);
      return send(market);
    },
  });
}

async function move(direction: Direction, options: InputOf<typeof MOVE>, ending: Ending): Promise<void> {
  const { amount, asset, subaccount } = options;
  if (amount === undefined) return moveGrains(direction, options, ending);
  if (asset === undefined || options.assetNumber !== undefined || options.grains !== undefined) throw usageFailure(howToMove(direction));
  const client = await signerOf(options);
  const { hash, height } = await client.markets[direction]({ amount, asset, subaccount, prove: false });
  const name = /^\d+$/.test(asset) ? `of asset ${asset}` : asset.toUpperCase();
  const moved = await amountFieldsOf(client, amount, asset);
  print(options, { hash, height, ...moved }, `Block ${height}: ${direction === "deposit" ? "deposited" : "withdrew"} ${amount} ${name}`);
}

const howToMove = (direction: Direction): string =>
  `give an amount and an asset, as in "sealstone spot ${direction} 500 USD", or else both --asset and --grains`;

async function moveGrains(direction: Direction, options: InputOf<typeof MOVE>, ending: Ending): Promise<void> {
  if (options.assetNumber === undefined || options.grains === undefined) throw usageFailure(howToMove(direction));
  const { subaccount } = options;
  const asset = integerOf(options.assetNumber, { name: "--asset", min: 0, max: WORD_MAX, fallback: 0 });
  const moved = (direction === "deposit" ? deposit : withdraw)({ subaccount, asset, grains: numberOf(options.grains, "--grains") });
  await sendRaw(options, ending, {
    async by(trader, owner) {
      const isNew = direction === "deposit" && (await findSubaccount({ owner, number: subaccount }, options)) === undefined;
      // Opening a subaccount costs money, so it is linked with the deposit and fails with it.
      return trader.send(isNew ? linked([openSubaccount({ subaccount }), moved]) : [moved]);
    },
  });
}

async function placeInLots(options: InputOf<typeof PLACE>, ending: Ending): Promise<void> {
  const { side, subaccount, id = Date.now(), mode = "limit" } = options;
  if (options.market.includes("/"))
    throw usageFailure(`place takes a market's number, lots and ticks; for symbols and decimals write: sealstone spot ${side} 0.5 ETH/USD`);
  const order = {
    subaccount,
    market: integerOf(options.market, { name: "--market", min: 1, max: ALL_MARKETS - 1, fallback: 0 }),
    id,
    side,
    size: integerOf(options.size, { name: "--size", min: 1, max: WORD_MAX, fallback: 0 }),
  } as const;
  const how = options.open === true ? { isSealed: false } : {};
  if (options.price === undefined) {
    if (options.mode !== undefined) throw usageFailure("--mode needs a --price; without both the order takes what the book has");
    return sendRaw(options, ending, { by: (trader) => trader.take(order, how), order });
  }
  const price = integerOf(options.price, { name: "--price", min: 1, max: PRICE_MAX - 1, fallback: 0 });
  return sendRaw(options, ending, { by: (trader) => trader.send([placeOrder({ ...order, mode, price })], how), order });
}
