/** `sealstone perp buy`, `sell`, `amend`, `twap`, `close`, `stop`, `take-profit`, `amend-trigger`, `cancel` and `cancel-after`. */

import { findMarket, margin, markets, type PerpetualOrderResult } from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { clientOf } from "../../../../command/sdk/client.ts";
import { type CommonInput, type InputOf, oneOf } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { printReceipt } from "../../../../command/sdk/sending.ts";
import { readSigner } from "../../../../command/sdk/testnet_account.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { readCatalog } from "../../../command/sdk/catalog.ts";
import { asUsage, print } from "../../../command/sdk/trading.ts";
import { followIceberg, sliceTermsOf, VISIBLE } from "../../markets/commands/iceberg.ts";
import {
  AMENDMENT,
  CANCEL_AFTER,
  describeCancelAfter,
  openOrderId,
  orderId,
  orderTerms,
  SLIPPAGE,
  sizeFirst,
} from "../../markets/commands/options.ts";
import { describeOutcome } from "../../markets/commands/text.ts";
import { followTwap, TWAP } from "../../markets/commands/twap.ts";
import { subaccountFor } from "../client/subaccounts.ts";
import { MARKET, OWN, send, signerOf } from "./options.ts";
import { describePreview, describeTrigger } from "./text.ts";

export const ORDER = {
  ...OWN,
  "--price <price>": "the limit price; without it the order takes what the book has",
  ...SLIPPAGE,
  ...orderTerms(["limit", "immediateOrCancel", "postOnly"]),
} as const;
export const REDUCE_ONLY = { "--reduce-only": "cut the order to the position, so that it never opens or reverses one" } as const;

const order = (side: Side, examples: readonly string[]) =>
  command({
    about: `${side} a perpetual`,
    input: {
      "<size>": {
        about: "in the underlying, such as 0.5, or a share of the largest order, such as 25%",
        parse: sizeFirst(`perp ${side} 0.5 BTC-PERP`),
      },
      ...MARKET,
      ...ORDER,
      ...REDUCE_ONLY,
      "--value": "the size is in the quote asset, such as 500 for 500 USD",
      "--leverage <times>": "refuse an order that raises all positions above this multiple of equity",
      "--take-profit <price>": "also place a take-profit order of this size, which fires at this mark",
      "--stop-loss <price>": "also place a stop of this size, which fires at this mark",
      "--dry-run": "show the size, the fee and the liquidation price, and send nothing",
      ...VISIBLE,
    },
    examples,
    async run(input) {
      const { size, market: name, subaccount, reduceOnly, visible, json } = input;
      const { leverage, takeProfit, stopLoss, price, slippage } = input;
      const sized = { market: name, ...(input.value === true ? { value: size } : { size }), leverage, reduceOnly };
      if (input.dryRun === true) {
        const [client, catalog] = await Promise.all([signerOf(input), readCatalog(input)]);
        const preview = await client.preview({ ...sized, side, price, slippage, subaccount });
        return print(
          input,
          preview,
          describePreview(
            asUsage(() => findMarket(catalog, name)),
            preview,
          ),
        );
      }
      const terms = { ...termsOf(input), ...sized, takeProfit, stopLoss };
      if (visible === undefined) return reportOrder(input, async () => (await signerOf(input))[side](terms));
      if (reduceOnly === true) throw usageFailure("--visible takes no --reduce-only");
      if ((input.value ?? leverage ?? takeProfit ?? stopLoss) !== undefined)
        throw usageFailure("--visible takes no --value, --leverage, --take-profit or --stop-loss");
      const request = { side, size, market: name, visible, subaccount, ...sliceTermsOf(input), sealed: terms.sealed, prove: false };
      const [client, catalog] = await Promise.all([signerOf(input), readCatalog(input)]);
      await followIceberg((signal) => client.iceberg({ ...request, signal }), {
        market: asUsage(() => findMarket(catalog, name)),
        side,
        json,
      });
    },
  });

const trigger = (kind: "stop" | "takeProfit", help: { readonly about: string; readonly examples: readonly string[] }) =>
  send({
    ...help,
    input: {
      ...MARKET,
      "<price>": "the mark at which it fires",
      ...OWN,
      "--size <size>": "in the underlying; default: the whole position, also if it grows",
      "--side <side>": oneOf("buy or sell; default: the side that closes the position", ["buy", "sell"]),
      "--limit <price>": "the worst price at which it trades; default: 5% beyond the trigger price",
      "--rest": "a stop-limit order: what does not trade at once rests in the book at the limit",
      "--follow": "close the whole position, whatever its size is by then; the default without --size",
      "--once": "fire once, even if nothing fills; by default a reduce-only trigger stays until it has filled",
      "--no-reduce-only": "let it open or reverse a position",
    },
    run: (client, { subaccount, market, price, side, size, limit, reduceOnly, rest, follow, once }) =>
      client.trigger({
        subaccount,
        market,
        kind,
        triggerPrice: price,
        side,
        size,
        limit,
        reduceOnly,
        rests: rest,
        followsPosition: follow === true ? true : undefined,
        persists: once === true ? false : undefined,
        prove: false,
      }),
    text: (placed) => describeTrigger(placed),
  });

export const ORDER_COMMANDS: CommandTable = {
  "perp buy": order("buy", [
    "perp buy 0.05 BTC-PERP --from 1",
    "perp buy 500 BTC-PERP --value --stop-loss 90000 --take-profit 120000 --from 1",
    "perp buy 0.05 BTC-PERP --price 95000 --mode postOnly --from 1",
  ]),
  "perp sell": order("sell", ["perp sell 0.05 BTC-PERP --price 120000 --reduce-only --from 1"]),
  "perp amend": command({
    about: "change the price or the size of an open order; only a smaller size keeps its place",
    input: { ...AMENDMENT, ...OWN },
    examples: ["perp amend 7 --price 95100 --from 1"],
    run: ({ id, price, size, subaccount, ...input }) =>
      reportOrder(input, async () => (await signerOf(input)).amend({ id, price, size, subaccount, prove: false })),
  }),
  "perp twap": command({
    about: "trade a size in equal slices over a time; it runs until the last slice or Ctrl-C",
    input: { ...TWAP, ...REDUCE_ONLY, ...OWN },
    examples: ["perp twap buy 2 BTC-PERP --duration 30m --from 1"],
    async run(input) {
      const { side, subaccount, reduceOnly } = input;
      const client = clientOf(input, await readSigner(input))
        .use(margin)
        .use(markets);
      await followTwap(input, {
        send: (slice) => client.margin[side]({ ...slice, subaccount, reduceOnly, prove: false }),
        read: (id, market) => client.markets.order(id, { subaccount: subaccount ?? subaccountFor(market) }),
      });
    },
  }),
  "perp close": command({
    about: "close a position with a reduce-only order",
    input: { ...MARKET, ...ORDER, "--size <size>": "in the underlying; default: all of it" },
    examples: ["perp close BTC-PERP --from 1"],
    run: ({ market, size, ...input }) => reportOrder(input, async () => (await signerOf(input)).close({ ...termsOf(input), market, size })),
  }),
  "perp cancel": send({
    about: "cancel an order, a trigger, or all orders",
    input: {
      "[id]": { about: "the order's id; default: all orders. An unfilled order takes its bracket along", parse: openOrderId },
      ...OWN,
      "--market <market>": "a symbol or a number; default: all contracts",
      "--trigger <id>": { about: "cancel this stop or take-profit order instead", parse: orderId },
    },
    examples: ["perp cancel --from 1", "perp cancel --trigger 1 --from 1"],
    run(client, { subaccount, id, market, trigger }) {
      if (trigger === undefined) return client.cancel({ subaccount, market, ...(id === undefined ? {} : { id }), prove: false });
      if (id !== undefined || market !== undefined)
        throw usageFailure("--trigger names one trigger; give no order id and no --market with it");
      return client.cancelTrigger({ subaccount, id: trigger, prove: false });
    },
    text: (_, input) => (input.trigger === undefined ? describeCancel(input) : `cancelled trigger ${input.trigger}`),
  }),
  "perp cancel-after": send({
    about: "let the chain cancel all orders after a time, unless you repeat this before",
    input: { ...CANCEL_AFTER, ...OWN },
    examples: ["perp cancel-after 60s --from 1"],
    run: (client, { time, subaccount }) => client.cancelAfter({ afterMs: time, subaccount, prove: false }),
    text: (result) => describeCancelAfter(result),
  }),
  "perp stop": trigger("stop", {
    about: "close a position when the mark moves against it to a price",
    examples: ["perp stop BTC-PERP 95000 --from 1", "perp stop BTC-PERP 95000 --limit 94500 --rest --from 1"],
  }),
  "perp take-profit": trigger("takeProfit", {
    about: "close a position when the mark moves in its favour to a price",
    examples: ["perp take-profit BTC-PERP 120000 --size 0.02 --from 1"],
  }),
  "perp amend-trigger": send({
    about: "change the prices or the size of a stop or take-profit order",
    input: {
      "<id>": { about: "the trigger's id, which `perp status` shows", parse: orderId },
      "--price <price>": "the mark at which it fires",
      "--limit <price>": "the worst price at which it trades; default: it moves with the price",
      "--size <size>": "the size that is open afterwards",
      ...OWN,
    },
    examples: ["perp amend-trigger 1 --price 96000 --from 1"],
    run(client, { subaccount, id, price, limit, size }) {
      if ((price ?? limit ?? size) === undefined) throw usageFailure("give --price, --limit or --size");
      return client.amendTrigger({ subaccount, id, triggerPrice: price, limit, size, prove: false });
    },
    text: (amended) => describeTrigger(amended),
  }),
};

export function termsOf({ subaccount, price, slippage, mode, id, open }: InputOf<typeof ORDER>) {
  return { subaccount, price, slippage, mode, id, sealed: open === true ? false : undefined, prove: false };
}

export function describeCancel({ id, market }: { readonly id?: number; readonly market?: string }): string {
  return id === undefined ? `cancelled all orders${market === undefined ? "" : ` in ${market}`}` : `cancelled order ${id}`;
}

export async function reportOrder(input: CommonInput, place: () => Promise<PerpetualOrderResult>): Promise<void> {
  // Read before sending, so that a failure here cannot hide a result.
  const catalog = await readCatalog(input);
  const { receipt, ...placed } = await place();
  const market = asUsage(() => findMarket(catalog, placed.market));
  printReceipt(receipt, [describeOutcome(market, placed), ...(placed.triggers ?? []).map(describeTrigger)].join("\n"), input, placed);
}
