/** The trading screen as a front end of `simulate --clients`. It calls what the ticket and the dialogs call, without a browser. */

import { MAY_BE_SEEN, UNCONFIRMED, wordsOf } from "../../../client/dashboard/result_words.ts";
import { createClient } from "../../../client/modules/client.ts";
import { ClientError, orThrow } from "../../../client/modules/errors.ts";
import { InputError } from "../../../client/units.ts";
import { toHex } from "../../../types/bytes.ts";
import { findMarket } from "../../client/catalog.ts";
import { readMarkets } from "../../client/terms.ts";
import { margin } from "../../modules/margin/api.ts";
import { amendingOf, amendingTriggerOf, cancellingOf } from "../../modules/margin/panel/screen/changes.ts";
import type { Own } from "../../modules/margin/panel/screen/own.ts";
import { EMPTY_ENTRY, type Entry, planOf, type Setting } from "../../modules/margin/panel/screen/plan.ts";
import { perform } from "../../modules/margin/panel/signing.ts";
import type { Step } from "../../modules/margin/panel/tasks.ts";
import { subaccountRoute } from "../../types/markets/routes.ts";
import {
  type Access,
  ALL_KINDS,
  exitPriceOf,
  type FrontEnd,
  isTrigger,
  numberOfPrice,
  type Order,
  sizeOf,
  symbolOf,
  type Told,
} from "../clients/front_end.ts";

type Screen = Setting & { readonly own: Own };

export function openTicket(access: Access): FrontEnd {
  const { options, subaccount } = access;
  const node = { urls: options.url, chainId: options.chainId, checkpoint: "genesis" } as const;
  const readScreen = screenReaderOf(access);

  /** `stepsOf` gives a text where the screen offers no button. */
  async function click(stepsOf: (screen: Screen) => readonly Step[] | string, symbol = access.symbol): Promise<Told> {
    const steps = await readScreen(symbol).then(stepsOf).catch(messageOf);
    if (typeof steps === "string" || steps.length === 0) return { type: "refused", text: `not sent: ${steps}` };
    const key = { type: "seed", seed: toHex(access.seed) } as const;
    const { isDone, text } = await perform({ type: "signed", key, subaccount, act: { type: "trade", groups: [steps] } }, node);
    if (text.startsWith(wordsOf("orderNotFound", {}))) return { type: "ended", text };
    return { type: isDone ? "done" : text === UNCONFIRMED ? "undecided" : "refused", text, mayBePublic: text.includes(MAY_BE_SEEN) };
  }

  return {
    kinds: ALL_KINDS,
    hasBrackets: true,
    place: (order) =>
      click(
        (screen) => {
          const { steps, warning } = planOf(entryOf(order), order.kind === "market" ? withBook(screen, order) : screen, order.number);
          return steps ?? String(warning);
        },
        symbolOf(order, access.symbol),
      ),
    cancel: (order) =>
      click((screen) => {
        const { resting, trigger } = rowOf(screen, order);
        if (trigger !== undefined) return [{ type: "cancelTrigger", trigger }];
        return resting === undefined ? "it is not listed" : cancellingOf(resting, screen.own.health);
      }),
    cancelAll: () => click(() => [{ type: "cancelAll" }]),
    amend: (order, { price, lots }) =>
      click((screen) => {
        const { market, contract, own } = screen;
        const [{ resting, trigger }, change] = [rowOf(screen, order), { price: String(price), size: sizeOf(lots) }];
        if (trigger !== undefined) return amendingTriggerOf(market, trigger, change, contract?.mark ?? 0, own);
        return resting === undefined ? "it is not listed" : amendingOf(market, resting, change, own.health);
      }),
  };
}

/** As on the page, what is shown comes from other requests than those of the sender, and may be older than its last result. */
function screenReaderOf({ options: { url, chainId, account }, subaccount, isSpot }: Access): (symbol: string) => Promise<Screen> {
  const client = createClient({ url, chainId }).use(margin);
  const [owner, failing] = [account.id, { what: "The screen could not be read" }];
  return async (symbol) => {
    const [catalog, { orders, holdings }, health, listed] = await Promise.all([
      readMarkets(client, (rpc) => rpc.catalog()),
      client.read((rpc) => rpc.call(subaccountRoute, { id: owner, number: subaccount })),
      isSpot ? undefined : client.margin.health({ owner, subaccount }).then((result) => orThrow(result, failing).value),
      isSpot ? undefined : client.margin.contracts({}).then((result) => orThrow(result, failing).value),
    ]);
    const market = findMarket(catalog, symbol);
    const positions = health?.positions.filter(({ size }) => size !== 0) ?? [];
    const own = { owner, subaccount, health, fees: undefined, positions, orders, holdings, main: new Map() };
    const contract = listed?.contracts.find((each) => each.market === market.market);
    if (!isSpot && contract === undefined) throw new InputError("the contract is not listed");
    return { market, contract, book: undefined, own, leverage: 5 };
  };
}

/** The page has the book from its subscription, which shows the node its market. */
function withBook(screen: Screen, { side, price, shownPrice = price, lots: size }: Order): Screen {
  const levels = [{ price: Math.round(shownPrice) / Number(screen.market.tickSize), size }];
  const sides = side === "buy" ? { bids: [], asks: levels } : { bids: levels, asks: [] };
  return { ...screen, book: sides as unknown as Screen["book"] };
}

function rowOf({ market, own }: Screen, { number }: Order) {
  const isOwn = (row: { readonly market: number }, ticks: number): boolean =>
    row.market === market.market && numberOfPrice(ticks * Number(market.tickSize)) === number;
  return {
    resting: own.orders.find((each) => isOwn(each, each.price)),
    trigger: own.health?.triggers.find((each) => isOwn(each, each.triggerPrice)),
  };
}

function entryOf(order: Order): Entry {
  const { kind, side } = order;
  const price = String(order.price);
  const entry = { ...EMPTY_ENTRY, side, size: sizeOf(order.lots), isReduceOnly: kind === "close" || kind === "stop" };
  if (isTrigger(order)) return { ...entry, type: "Stop", trigger: price, stopLimit: kind === "stopLimit" ? price : "" };
  const exits = { stopLoss: exitPriceOf(order, "stop") ?? "", takeProfit: exitPriceOf(order, "takeProfit") ?? "" };
  return {
    ...entry,
    ...exits,
    type: kind === "market" ? "Market" : "Limit",
    price,
    timeInForce: kind === "postOnly" ? kind : "limit",
    hasBracket: order.exits.length > 0,
  };
}

function messageOf(error: unknown): string {
  if (error instanceof ClientError || error instanceof InputError) return error.message;
  throw error;
}
