/** `joinOrders` with the methods that read before they sign, on a real validator whose responses reach the client one by one. */

import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { FAST, serveVenue } from "./served_venue.ts";

t.setTimeout(240_000);

const SPOT = { market: "ETH/USD", size: "2", sealed: false, deposit: false, ...FAST };
const PERPETUAL = { market: "BTC-PERP", mode: "postOnly", ...FAST };

/** No two responses arrive in one turn of the event loop. */
function staggeredFetch(asked: string[]) {
  let last = Promise.resolve();
  return async (url, init) => {
    asked.push(String(url));
    const response = await fetch(url, init);
    last = last.then(() => pause(5));
    await last;
    return response;
  };
}

/** On a busy machine the price may be stale, which fails an order and still gives its receipt. */
const hashOf = (call) =>
  call.then(
    ({ receipt }) => receipt.hash,
    (error) => (error.reason === "marketClosed" ? error.receipt.hash : Promise.reject(error)),
  );

t.test("OL14: the orders and quotes of one turn share a signature, whenever their reads end", async (t) => {
  await using venue = await serveVenue();
  await venue.clientOf(0).margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await venue.clientOf(0).markets.open({ symbol: "ETH/USD", tick: "0.01", lot: "0.001", ...FAST });
  await venue.clientOf(1).margin.deposit({ amount: "5000", ...FAST });
  await venue.clientOf(1).markets.deposit({ amount: "5000", asset: "USD", ...FAST });
  await venue.setMark("50000.0");
  const asked: string[] = [];
  const { markets, margin } = venue.clientOf(1, { joinOrders: true, fetch: staggeredFetch(asked) });

  const mixed = [
    markets.buy({ ...SPOT, price: "9" }),
    markets.quote({ market: "ETH/USD", bid: { price: "8", size: "2" }, ...FAST }),
    margin.buy({ ...PERPETUAL, size: "0.01", price: "49000" }),
    margin.sell({ ...PERPETUAL, value: "600", price: "51000" }),
    margin.quote({ market: "BTC-PERP", bid: { price: "48900", size: "0.01" }, ...FAST }),
  ];
  const refused = t.rejects(markets.buy({ ...SPOT, market: "NO/USD", price: "9" }), { reason: "badInput" });
  const withDeposit = markets.sell({ ...SPOT, price: "99", deposit: true });
  const hashes = new Set(await Promise.all(mixed.map(hashOf)));
  t.equal(hashes.size, 1, "a call that fails or goes alone does not keep the others apart");
  t.notOk(hashes.has(await hashOf(withDeposit)));
  await refused;

  // By number, since the check of a symbol may read the book too.
  const { market } = await withDeposit;
  asked.length = 0;
  const slow = markets.buy({ ...SPOT, market, id: 7, size: "3", price: "9.1", deposit: true });
  const sameId = markets.buy({ ...SPOT, market, id: 7, price: "9.2" }).catch((error) => error);
  t.match(await slow, { status: "open", remaining: "3.000" }, "the first call is executed first, although it reads more");
  t.match(await sameId, { reason: "orderExists", receipt: { hash: await hashOf(slow) } });
  t.equal(asked.filter((url) => /\/book\b/.test(url)).length, 1);
});
