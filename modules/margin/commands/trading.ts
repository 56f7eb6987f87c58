/** `sealstone perp buy`, `sell`, `close`, `stop`, `take-profit` and `cancel`. */

import type { Command } from "commander";
import { findMarket, type IcebergRequest, type MarginOrderResult } from "../../../client/index.ts";
import { sent } from "../../../node/cli/client.ts";
import { asUsage, numberOf, readCatalog } from "../../../node/cli/trading.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { choiceOf } from "../../../node/command/options.ts";
import type { OrderMode } from "../../../types/markets/market_operation.ts";
import type { Side } from "../../../types/markets/markets.ts";
import { followIceberg, sliceTermsOf, VISIBLE } from "../../markets/commands/iceberg.ts";
import { describeOutcome } from "../../markets/commands/text.ts";
import { addOwn, MARKET, type Options, own, report, signerOf } from "./options.ts";
import { describeTrigger } from "./text.ts";

export interface OrderOptions
  extends Options,
    Partial<Readonly<Record<"price" | "slippage" | "mode" | "id" | "size" | "visible", string>>> {
  readonly open?: true;
  readonly reduceOnly?: true;
}

interface TriggerOptions extends Options, Partial<Readonly<Record<"side" | "size" | "limit", string>>> {
  readonly reduceOnly: boolean;
}

const MODES: readonly OrderMode[] = ["limit", "immediateOrCancel", "postOnly"];
const TRIGGERS = [
  ["stop", "stop", "close a position when the mark moves against it to a price"],
  ["take-profit", "takeProfit", "close a position when the mark moves in its favour to a price"],
] as const;

export const withOrderOptions = (command: Command): Command =>
  command
    .option("--price <price>", "the limit price; without it the order takes what the book has")
    .option("--slippage <percent>", "how far beyond the best price an order without a price may trade; default: 1%")
    .option("--mode <mode>", `with a price: ${MODES.join(", ")}; default: limit`)
    .option("--id <number>", "your id for the order; default: the time in ms")
    .option("--open", "do not seal the order: it is faster, but others can front-run it");

export function addOrders(margin: Command): void {
  for (const side of ["buy", "sell"] as const) {
    withOrderOptions(addOwn(margin, side, `${side} a perpetual`))
      .argument("<size>", "in the underlying, such as 0.5")
      .argument(...MARKET)
      .option("--reduce-only", "cut the order to the position, so that it never opens or reverses one")
      .option(...VISIBLE)
      .action(async (size: string, market: string, options: OrderOptions) => {
        if (/[a-z]/i.test(size)) throw usageFailure(`the size comes first, as in: sealstone perp ${side} 0.5 BTC-PERP`);
        if (options.visible !== undefined) return iceberg({ side, size, market, visible: options.visible }, options);
        const order = { ...termsOf(options), market, size, reduceOnly: options.reduceOnly };
        await reportOrder(options, async () => (await signerOf(options))[side](order));
      });
  }
  withOrderOptions(addOwn(margin, "close", "close a position with a reduce-only order"))
    .argument(...MARKET)
    .option("--size <size>", "in the underlying; default: all of it")
    .action(async (market: string, options: OrderOptions) => {
      const order = { ...termsOf(options), market, size: options.size };
      await reportOrder(options, async () => (await signerOf(options)).close(order));
    });
  addOwn(margin, "cancel", "cancel an order, a trigger, or all orders")
    .argument("[id]", "the order's id; default: all orders, but no trigger")
    .option("--market <market>", "a symbol or a number; default: all contracts")
    .option("--trigger <id>", "cancel this stop or take-profit order instead")
    .action(cancel);
}

export function addTriggers(margin: Command): void {
  for (const [name, kind, about] of TRIGGERS) {
    addOwn(margin, name, about)
      .argument(...MARKET)
      .argument("<price>", "the mark at which it fires")
      .option("--size <size>", "in the underlying; default: the present position")
      .option("--side <side>", "buy or sell; default: the side that closes the position")
      .option("--limit <price>", "the worst price at which it trades; default: 5% beyond the trigger price")
      .option("--no-reduce-only", "let it open or reverse a position")
      .action(async (market: string, triggerPrice: string, options: TriggerOptions) => {
        const { size, limit, reduceOnly } = options;
        const side =
          options.side === undefined
            ? undefined
            : choiceOf<Side>(options.side, { name: "--side", allowed: ["buy", "sell"], fallback: "buy" });
        const request = { ...own(options), market, kind, triggerPrice, side, size, limit, reduceOnly };
        const { receipt, ...trigger } = await sent((await signerOf(options)).trigger(request));
        report(options, receipt, describeTrigger(trigger), trigger);
      });
  }
}

export function termsOf(options: OrderOptions) {
  const { price, slippage } = options;
  const mode = options.mode === undefined ? undefined : choiceOf(options.mode, { name: "--mode", allowed: MODES, fallback: "limit" });
  const id = options.id === undefined ? undefined : numberOf(options.id, "--id");
  return { ...own(options), price, slippage, mode, id, sealed: options.open === true ? false : undefined };
}

async function iceberg(order: Pick<IcebergRequest, "side" | "size" | "market" | "visible">, options: OrderOptions): Promise<void> {
  if (options.reduceOnly === true) throw usageFailure("--visible takes no --reduce-only");
  const request = { ...order, ...own(options), ...sliceTermsOf(options), sealed: termsOf(options).sealed };
  const [client, catalog] = await Promise.all([signerOf(options), readCatalog(options)]);
  const market = asUsage(() => findMarket(catalog, order.market));
  await followIceberg((signal) => client.iceberg({ ...request, signal }), { market, side: order.side, json: options.json });
}

export async function reportOrder(options: Options, place: () => Promise<MarginOrderResult>): Promise<void> {
  // Read before sending, so that a failure here cannot hide a result.
  const catalog = await readCatalog(options);
  const { receipt, ...order } = await sent(place());
  const market = asUsage(() => findMarket(catalog, order.market));
  report(options, receipt, describeOutcome(market, order), order);
}

async function cancel(id: string | undefined, options: Options & { readonly market?: string; readonly trigger?: string }): Promise<void> {
  const { market, trigger } = options;
  const client = await signerOf(options);
  if (trigger !== undefined) {
    if (id !== undefined || market !== undefined)
      throw usageFailure("--trigger names one trigger; give no order id and no --market with it");
    const receipt = await sent(client.cancelTrigger({ ...own(options), id: numberOf(trigger, "--trigger") }));
    return report(options, receipt, `cancelled trigger ${trigger}`);
  }
  const receipt = await sent(client.cancel({ ...own(options), market, ...(id === undefined ? {} : { id: numberOf(id, "the id") }) }));
  report(
    options,
    receipt,
    id === undefined ? `cancelled all orders${market === undefined ? "" : ` in ${market}`}` : `cancelled order ${id}`,
  );
}
