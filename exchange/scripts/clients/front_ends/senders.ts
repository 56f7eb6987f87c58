/** Programs that only send operations, and read nothing: one on `createClient`, and one on `createTrader`. */

import { type Client, createClient } from "../../../../client/modules/client.ts";
import { createRpc } from "../../../../client/rpc.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { cancelAllOrders, cancelOrder, placeOrder } from "../../../client/market_operations.ts";
import { createTrader, type TradeResult } from "../../../client/trader.ts";
import { type Access, type FrontEnd, type Order, PLAIN_KINDS, SHORT_EXPIRY_BLOCKS, type Told } from "../front_end.ts";
import { sleep } from "../runtime/clock.ts";
import { refusalOf, toldOf } from "./outcomes.ts";

const UNWANTED = new Error("the caller's check has rejected it");
const CHECK_MS = 20;
const HANG_MS = 1_000;

export function openSender(access: Access): FrontEnd {
  const client = createClient(access.options);
  const how = { prove: false, sealed: false, expiresAfter: SHORT_EXPIRY_BLOCKS };
  return frontEndOf(access, (operation, join) =>
    join === undefined ? toldOf(client.send([operation], how), { retries: 0 }) : sendJoined(client, operation, join),
  );
}

/** CL69. A caller whose `onSigned` hangs aborts its call. */
async function sendJoined(client: Client, operation: Operation, join: NonNullable<Order["join"]>): Promise<Told> {
  const check: () => unknown = () => sleep(CHECK_MS).then(() => (join === "checkRejects" ? Promise.reject(UNWANTED) : undefined));
  const hanging = join === "onSignedHangs" && { onSigned: () => new Promise(() => undefined), signal: AbortSignal.timeout(HANG_MS) };
  try {
    return await toldOf(client.send([operation], { prove: false, join: { check }, ...hanging }), { retries: 0 });
  } catch (error) {
    if (error !== UNWANTED) throw error;
    return { type: "refused", text: UNWANTED.message };
  }
}

export function openTrader(access: Access): FrontEnd {
  const { url, orderLinks, ...options } = access.options;
  const rpc = createRpc({ baseUrl: url[0] as string, deadlineMs: 5_000, orderLinks });
  const trader = createTrader({ ...options, rpc, join: access.random.chance(0.7) });
  const frontEnd = frontEndOf(access, async (operation) => toldOfTrade(await trader.send([operation])));
  const take = async (order: Order): Promise<Told> => {
    const { number: id, side, lots: size } = order;
    return toldOfTrade(await trader.take({ market: access.marketOf(order).market, subaccount: access.subaccount, id, side, size }));
  };
  return { ...frontEnd, place: (order) => (order.kind === "market" ? take(order) : frontEnd.place(order)) };
}

function toldOfTrade(result: TradeResult): Told {
  if (result.type === "notSent") return refusalOf(result.reason);
  const { mayBePublic } = result;
  if (result.type !== "executed")
    return { type: result.mayHappenUntil === "never" ? "refused" : "undecided", text: result.type, mayBePublic };
  const { code, codeName, operationCodeNames } = result.status;
  return code === 0 ? { type: "done" } : { ...refusalOf(operationCodeNames[0] ?? codeName), mayBePublic };
}

function frontEndOf(access: Access, send: (operation: Operation, join?: Order["join"]) => Promise<Told>): FrontEnd {
  const { subaccount } = access;
  const marketsOf = new Map<number, number>();
  return {
    kinds: PLAIN_KINDS,
    place(order) {
      const { number: id, kind, side, price, lots: size } = order;
      const { market, tick } = access.marketOf(order);
      marketsOf.set(id, market);
      const mode = kind === "postOnly" ? kind : "limit";
      return send(placeOrder({ market, subaccount, id, side, size, price: price / tick, mode }), order.join);
    },
    cancel: ({ number: id }) => send(cancelOrder({ market: marketsOf.get(id) as number, subaccount, id })),
    cancelAll: () => send(cancelAllOrders({ subaccount })),
  };
}
