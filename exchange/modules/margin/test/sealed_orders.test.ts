/** What a node learns of an encrypted order before it is final, on a real validator. Each run has a new client, whose `fetch` records
 *  the requests up to the submission and then refuses that, so all runs begin in the same state. */

import t from "tap";
import { createRpc, createTrader, testnetAccount } from "../../../../client/index.ts";
import { sealedEnvelopeCodec } from "../../../../types/sealing/envelope.ts";
import { FAST, serveVenue } from "./served_venue.ts";

t.setTimeout(240_000);

/** These depend on the chain's height, or on the age of the catalog. */
const BY_TIME = /^\/v1\/(certificates\/\d+.*|pretrade\?market=1)$/;

const refusal = (status: number, code: string) =>
  Response.json({ error: { code, message: code, canRetry: false, advice: "none" } }, { status });

/** `isEarlier`: the route is missing, as behind a proxy. */
async function shownBy(send: (fetch) => Promise<unknown>, { isEarlier }) {
  const requests = new Set<string>();
  let envelope: object | undefined;
  await send(async (url, init) => {
    const { pathname, search } = new URL(url);
    if (init?.method === "POST") {
      const { gasLimit, fee, sizeClass } = sealedEnvelopeCodec.decode(new Uint8Array(init.body)).value;
      envelope ??= { gasLimit, fee, sizeClass, length: init.body.length };
      return refusal(400, "badRequest");
    }
    if (envelope === undefined) requests.add(pathname + search);
    return isEarlier && pathname === "/v1/pretrade" ? refusal(404, "notFound") : fetch(url, init);
  }).catch((error) => (envelope === undefined ? Promise.reject(error) : undefined));
  return { requests: [...requests].filter((path) => !BY_TIME.test(path)).sort(), envelope };
}

t.test("encrypted orders", async (t) => {
  await using venue = await serveVenue();
  const [operator, trader] = [venue.clientOf(0), venue.clientOf(1)];
  await operator.margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await operator.markets.createAsset({ symbol: "ACME", decimals: 6, ...FAST });
  for (const symbol of ["ETH/USD", "ACME/USD"]) await operator.markets.open({ symbol, tick: "0.01", lot: "0.1", ...FAST });
  await operator.markets.sell({ market: "ACME/USD", size: "50", price: "10", ...FAST });
  await operator.markets.buy({ market: "ETH/USD", size: "50", price: "8", ...FAST });
  await trader.margin.deposit({ amount: "5000", ...FAST });
  await trader.markets.deposit({ amount: "100", asset: "USD" });
  await venue.setMark("50000.0");

  await t.test("CL47: their requests and envelopes are alike", (t) => compareRuns(t, venue));
  await t.test("CL21: none is sent again once it is public", (t) => race(t, venue));
  await t.test("OM16: a readable stop waits for the order before it", async (t) => {
    const steps = [];
    const order = { market: "BTC-PERP", size: "0.01", ...FAST };
    const onSigned = () => steps.push("stop");
    await Promise.all([
      trader.margin.trigger({ ...order, kind: "stop", side: "sell", triggerPrice: "45000", reduceOnly: false, onSigned }),
      // On a busy machine the price may be stale, which fails the order.
      Promise.allSettled([trader.margin.buy({ ...order, price: "49000" })]).then(() => steps.push("entry")),
    ]).catch((error) => t.equal(error.reason, "marketClosed"));
    t.strictSame(steps, ["entry", "stop"]);
  });
});

async function compareRuns(t, venue): Promise<void> {
  const { chainId } = await venue.clientOf(1).chain();
  const [eth, acme] = (await venue.clientOf(1).markets.list()).slice(-2).map(({ market }) => market);
  const clientOf = (fetch, joinOrders = false) => venue.clientOf(1, { fetch, joinOrders });
  const traderOf = (fetch) =>
    createTrader({ rpc: createRpc({ baseUrl: venue.net.url, deadlineMs: 30_000, fetch }), chainId, account: testnetAccount(1) });
  const several = (side: string) => (fetch) => {
    const { markets } = clientOf(fetch, true);
    return Promise.all([1, 2, 3, 4].map(() => markets[side]({ market: "ETH/USD", size: "2", price: "9" })));
  };
  const perpetual = { market: "BTC-PERP", size: "0.01", price: "50000" };
  const alike = {
    "market, side and deposit": [
      (fetch) => clientOf(fetch).markets.buy({ market: "ACME/USD", size: "2" }),
      (fetch) => clientOf(fetch).markets.sell({ market: "ETH/USD", size: "30", price: "8" }),
    ],
    "joined, with and without deposits": [several("buy"), several("sell")],
    perpetuals: [
      (fetch) => clientOf(fetch).margin.buy({ ...perpetual, stopLoss: "45000" }),
      (fetch) => clientOf(fetch).margin.sell({ ...perpetual, size: "0.02", stopLoss: "55000" }),
    ],
    take: [
      (fetch) => traderOf(fetch).take({ market: acme, side: "buy", size: 20, id: 1 }),
      (fetch) => traderOf(fetch).take({ market: eth, side: "sell", size: 30, id: 1 }),
    ],
  };
  for (const [name, [first, second]] of Object.entries(alike))
    for (const isEarlier of [false, true]) {
      const shown = await shownBy(first, { isEarlier });
      t.strictSame(await shownBy(second, { isEarlier }), shown, `${name}${isEarlier ? ", at an earlier node" : ""}`);
      t.ok(shown.envelope !== undefined && !shown.requests.some((path) => /\/markets\/\d|market=/.test(path)), "and name no market");
    }
  const asked = [];
  async function withoutMarkets(url, init) {
    asked.push(new URL(url).pathname);
    return Response.json({ ...(await (await fetch(url, init)).json()), lastMarket: 0 });
  }
  t.match(await traderOf(withoutMarkets).take({ market: acme, side: "buy", size: 20, id: 1 }), { failure: { code: "notFound" } });
  const paths = asked.filter((path) => !BY_TIME.test(path)).sort();
  t.strictSame(paths, ["/v1/genesis", "/v1/marks/proof", "/v1/pretrade"], "a node that denies the market is not asked for its book");
}

async function race(t, venue): Promise<void> {
  const order = { market: "ACME/USD", size: "10", price: "9", ...FAST };
  const signed = [];
  const onSigned = ({ hash }) => signed.push(hash);
  for (const [index, joinOrders] of [
    [1, false],
    [2, false],
    [3, true],
  ]) {
    const { markets } = venue.clientOf(index, { joinOrders });
    const placed = await Promise.all([1, 2].map(() => markets.buy({ ...order, ...(joinOrders ? {} : { onSigned }) })));
    t.match(placed, [{ status: "open" }, { status: "open" }], index === 1 ? "the money is enough for one" : "the subaccount is new");
  }
  t.equal(signed.splice(0).length, 4, "each was signed once");

  const [trader, other] = [venue.clientOf(1), venue.clientOf(1)];
  await trader.markets.deposit({ amount: "100", asset: "USD", ...FAST });
  async function spendFirst(transaction): Promise<void> {
    onSigned(transaction);
    await other.markets.withdraw({ amount: "100", asset: "USD", ...FAST });
  }
  await t.rejects(trader.markets.buy({ ...order, onSigned: spendFirst }), { reason: "freeTooLow", message: /is public now/ });
  t.equal(signed.splice(0).length, 1, "another program took the money");

  await trader.markets.deposit({ amount: "100", asset: "USD", ...FAST });
  const once = (transaction) => (signed.length === 0 ? spendFirst(transaction) : onSigned(transaction));
  t.match(await trader.markets.buy({ ...order, sealed: false, onSigned: once }), { status: "open" });
  t.equal(signed.length, 2, "an unencrypted order has nothing to lose");
}
