/** The callbacks of calls that share a transaction, and calls of several transactions, against a node in this process. */

import t from "tap";
import { openSubaccount, placeOrder } from "../../exchange/client/market_operations.ts";
import { awaitTransfers } from "../../exchange/client/markets/retry.ts";
import { BTC } from "../../exchange/modules/margin/test/margin_fixture.ts";
import { FAST, openVenue } from "../../exchange/test/integrations/ccxt/local_venue.ts";

t.setTimeout(120_000);

t.test("CL69: a `check` that rejects sends no order, and an aborted `onSigned` holds no other call", async (t) => {
  const client = openVenue(t).clientOf(2);
  await client.margin.deposit({ amount: "1000", ...FAST });
  const bid = { subaccount: 1, market: BTC, side: "buy", mode: "limit", price: 9_500, size: 100 };
  const send = (id, more = {}) => client.send([placeOrder({ ...bid, id })], { ...FAST, join: {}, ...more });
  const join = { check: () => new Promise((_, reject) => setTimeout(reject, 20, new Error("unwanted"))) };
  await Promise.all([t.rejects(send(1, { join }), /unwanted/), send(2)]);
  await t.rejects(send(3, { join }), /unwanted/);
  t.match(await client.margin.orders(), { length: 1, 0: { id: 2 } });
  const stopping = new AbortController();
  const onSigned = () => new Promise(() => setImmediate(() => stopping.abort()));
  const [error] = await Promise.all([send(4, { onSigned, signal: stopping.signal }).catch((each) => each), send(5)]);
  t.match(await error.retry(FAST), { ok: true });
});

t.test("CL17: retry() of the transfers before an order does not report the order", async (t) => {
  const { clientOf, faults } = openVenue(t);
  const stopping = new AbortController();
  faults.answer = (_, { method }) => {
    if (method !== "POST" || stopping.signal.aborted) return undefined;
    stopping.abort();
    return new Response(null, { status: 502 });
  };
  const sent = clientOf(2).send([openSubaccount({ subaccount: 0 })], { ...FAST, signal: stopping.signal });
  const error = await awaitTransfers(sent).catch((each) => each);
  await t.rejects(error.retry(FAST), { type: "notSent", message: /Make the call again/ });
});
