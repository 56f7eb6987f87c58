/** X461: a cancel that reports success leaves no order, whichever request has failed. ETH-PERP is isolated. */

import t, { type Test } from "tap";
import { skipWithout } from "../../../../test/support/peers.ts";
import { FAST, openVenue } from "../../../test/integrations/ccxt/local_venue.ts";

t.setTimeout(120_000);

async function openResting(t: Test, purposes = ["ETH-PERP", "BTC-PERP"]) {
  const venue = openVenue(t, { revision: 3, version: 3, secondTerms: { isIsolated: true } });
  const perps = venue.clientOf(2).margin;
  for (const each of purposes) await perps.deposit({ amount: "1000", for: each, ...FAST });
  await perps.buy({ market: "ETH-PERP", size: "1", price: "95", id: 7, sealed: false, ...FAST });
  return { ...venue, perps, fetch: venue.configOf(2).options.client.fetch };
}

t.test("X461, CL17: retry() continues a cancel or a timer in every subaccount", async (t) => {
  for (const purposes of [["ETH-PERP"], undefined])
    for (const method of ["cancel", "cancelAfter"]) {
      const { perps, faults, fixture } = await openResting(t, purposes);
      const stopping = new AbortController();
      const refused = new Set();
      faults.answer = (url, { method: verb, body }) => {
        if (verb !== "POST") return undefined;
        if (refused.add(String(body)).size === 2 || url.endsWith("batch")) stopping.abort();
        return new Response(null, { status: 502 });
      };
      const timer = method === "cancelAfter" && { timeMs: fixture.timeMs + 5_000 };
      const error = await perps[method]({ ...FAST, ...timer, signal: stopping.signal }).catch((each) => each);
      faults.answer = undefined;
      t.match(await error.retry(FAST), { ok: true });
      for (let second = 0; second < 7; second++) fixture.second();
      t.same(await perps.orders(), [], method);
    }
});

t.test("X461, CL44: a list of markets or accounts that fails does not count as empty", async (t) => {
  for (const path of [/v1\/markets(\?|$)/, /ownerAccounts/]) {
    const { perps, faults, clientOf } = await openResting(t);
    const fresh = clientOf(2).margin;
    let failures = Number.POSITIVE_INFINITY;
    faults.answer = (url) => (path.test(url) && failures-- > 0 ? new Response(null, { status: 502 }) : undefined);
    await t.rejects(fresh.cancel(FAST), { type: "read" });
    failures = 1;
    await fresh.cancel(FAST);
    t.same(await perps.orders(), []);
  }
});

t.test("X461: a cancel of all leaves a subaccount whose number the owner has chosen", async (t) => {
  const { perps } = await openResting(t);
  await perps.deposit({ amount: "1000", subaccount: 3_000, ...FAST });
  await perps.buy({ market: "BTC-PERP", size: "1", price: "95", subaccount: 3_000, sealed: false, ...FAST });
  await perps.cancel(FAST);
  t.equal((await perps.orders({ subaccount: 3_000 })).length, 1);
});

t.test("X461: CCXT finds an isolated contract that was listed after its start", { skip: skipWithout("ccxt") }, async (t) => {
  const { perps, faults, fetch, configOf } = await openResting(t);
  const catalog = await (await fetch("http://node.invalid/v1/markets", {})).json();
  const earlier = { ...catalog, markets: catalog.markets.slice(0, -1) };
  const bot = new (await import("../../../../scripts/entries/ccxt.ts")).sealstone(configOf(2));
  faults.answer = (url) => (/v1\/markets(\?|$)/.test(url) ? Response.json(earlier) : undefined);
  t.notOk((await bot.loadMarkets())["ETH/USD:USD"]);
  faults.answer = undefined;
  t.same((await bot.cancelAllOrdersAfter(60_000)).info.subaccounts, [1, 2_002]);
  t.equal((await bot.cancelAllOrders()).length, 1);
  t.same(await perps.orders(), []);
});
