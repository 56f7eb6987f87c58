/** Parts of exchange.test.ts in which the node's history of triggers is missing or begins late. */

import { setTimeout as pause } from "node:timers/promises";
import type { Test } from "tap";
import { BTC } from "../../../modules/margin/test/margin_fixture.ts";
import { originOfOrderId } from "../../../types/markets/history_routes.ts";
import { openTraders } from "./pages_and_stops.ts";

const PERP = "BTC/USD:USD";

const notFound = (message: string): Response => Response.json({ error: { code: "notFound", message, advice: "" } }, { status: 404 });

/** A node of an earlier release has no histories of margin accounts, and no status for the order of a trigger. */
function asEarlierRelease(url: string): Response | undefined {
  const { pathname } = new URL(url);
  const isFired = originOfOrderId(Number(/\/orders\/(\d+)$/.exec(pathname)?.[1] ?? 0)) === "trigger";
  if (isFired) return notFound("this node knows no such order up to height 9");
  return /^\/v1\/margin\/accounts\/.*\/(triggers|fills)$/.test(pathname) ? notFound(`nothing answers GET ${pathname}`) : undefined;
}

export async function checkOlderNodes(t: Test): Promise<void> {
  const { fixture, faults, maker, bot, configOf, clientOf } = await openTraders(t);
  const stop = async (price: number) => (await bot.createStopLossOrder(PERP, "market", "sell", 3, undefined, price)).id;
  async function fire({ mark, bid, bought = 2 }: { readonly mark: number; readonly bid: number; readonly bought?: number }) {
    await maker.createLimitSellOrder(PERP, bought, mark + 1);
    await bot.createMarketBuyOrder(PERP, bought);
    const id = await stop(mark + 0.1);
    await maker.createLimitBuyOrder(PERP, bid, mark - 0.5);
    fixture.second({ [BTC]: 100 * mark });
    fixture.second();
    await maker.cancelAllOrders();
    return id;
  }
  const cut = await fire({ mark: 99, bid: 10 });
  const whole = await fire({ mark: 98.5, bid: 10, bought: 3 });
  const partial = await fire({ mark: 98, bid: 1 });
  const cancelled = await stop(90);
  await bot.cancelOrder(cancelled, PERP);

  // The node indexes trades in the background, which can take long on a busy machine.
  const readIndexed = () => clientOf(2).read((rpc) => rpc.fills({ account: clientOf(2).account, count: 1 }));
  while ((await readIndexed()).toHeight < fixture.ledger.height) await pause(50);

  const { fetch } = configOf(2).options.client;
  /** The node's own history of triggers, with other rows. */
  const withRows = (change) => async (url: string, init: RequestInit) => {
    if (!new URL(url).pathname.endsWith("/triggers") || url.endsWith("#own")) return undefined;
    const page = await (await fetch(`${url}#own`, init)).json();
    return Response.json({ ...page, knownFromMs: fixture.timeMs, triggers: change(page.triggers) });
  };
  const nodes = {
    "an earlier release": asEarlierRelease,
    "upgraded after their end": withRows(() => []),
    "upgraded after their placement": withRows((rows) => rows.map((row) => ({ ...row, terms: null }))),
  };
  for (const [title, answer] of Object.entries(nodes))
    await t.test(title, async (t) => {
      faults.answer = answer;
      for (const exchange of [new bot.constructor(configOf(2)), bot]) {
        // Only the history of fills says that a stop has closed its position.
        const ofCut = title === "upgraded after their placement" ? { status: "closed", amount: 2 } : { status: "canceled", amount: 3 };
        t.hasStrict(await exchange.fetchOrder(cut), { ...ofCut, filled: 2, average: 98.5, triggerPrice: 99.1 });
        t.hasStrict(await exchange.fetchOrder(whole), { status: "closed", amount: 3, filled: 3, remaining: 0 });
        t.hasStrict(await exchange.fetchOrder(partial), { status: "canceled", amount: 3, filled: 1, remaining: 2 });
        t.hasStrict(await exchange.fetchOrder(cancelled), { status: "canceled", filled: 0, triggerPrice: 90 });
        const sales = (await exchange.fetchMyTrades(PERP)).filter(({ side }) => side === "sell");
        t.strictSame(
          sales.map(({ order }) => order),
          [cut, whole, partial],
        );
      }
      await t.rejects(bot.fetchOrder(cancelled.replace(/\d+/, "7")), { name: "OrderNotFound" });
    });
}
