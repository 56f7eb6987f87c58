/** This release's wallet on a real validator, with each version of the module. */

import t from "tap";
import { createClient, hidden } from "../../../../client/index.ts";
import { OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { testnetModules } from "../../../../test/support/testnet.ts";
import { startEmbedded } from "../../../../testnet/embedded.ts";
import { hiddenV1 } from "../api.ts";

t.setTimeout(300_000);

const ON_NODE = { skip: OWN_RUNTIME === "deno" && "runs on Node" };
const pool = "ETH/USD";

async function start(t, options, modules = testnetModules) {
  const net = await startEmbedded({ validators: 1, ...options }, modules);
  t.teardown(() => net.stop());
  const [venue, alice] = [0, 1].map((index) => createClient({ url: net.urls[0], chainId: net.chainId, account: net.accounts[index].seed }));
  const wallet = alice.use(hidden).hidden;
  await wallet.move({ pool, direction: "in", amount: "500", asset: "USD" });
  return { venue: venue.use(hidden).hidden, wallet };
}

t.test("HO26: on a chain with version 1 it proves, orders and withdraws, and says what a midpoint pool needs", ON_NODE, async (t) => {
  const modules = testnetModules.map((each) => (each.name === "hidden" ? { ...each, api: hiddenV1 } : each));
  const { venue, wallet } = await start(t, { hiddenOrders: 4 }, modules);
  t.has(await wallet.show(pool), { pricing: "ladder", feed: undefined, claims: [] });
  for (const read of ["get", "prove"]) t.same((await wallet.module.live[read]({ pool: 1 })).value, { market: 1 });
  await t.rejects(venue.open({ market: pool, feed: pool, lot: "0.1" }), { type: "notSent", message: /needs version 2/ });
  await wallet.order({ pool, limits: [] });
  await venue.retire({ pool });
  await wallet.settled(pool);
  t.equal((await wallet.move({ pool, direction: "out", amount: "all", asset: "USD" })).amount, "500 USD");
});

t.test("HO30, HO33: on a new chain it trades at the index, and refuses what a midpoint pool cannot keep", ON_NODE, async (t) => {
  const { venue, wallet } = await start(t, { midpointOrders: 4 });
  const order = (...limits) => wallet.order({ pool, limits });
  t.has(await wallet.show(pool), { pricing: "midpoint", feed: pool });
  t.has((await wallet.module.live.get({ pool: 1 })).value, { feed: 1, target: 0 });
  await t.rejects(order(), { type: "notSent", message: /empty order/ });
  await t.rejects(order({ side: "buy", size: "1", price: "10.05" }), { type: "notSent", message: /from 9\.900 to 10\.100/ });
  await t.rejects(order({ side: "buy", size: "50", price: "11" }), { type: "notSent", message: /cost up to 505\.25/ });
  await t.rejects(order({ side: "buy", size: "6553.6", price: "11" }), { type: "notSent", message: /at most 6553\.5 ETH/ });
  let account = await wallet.account(pool);
  // On a busy machine the crowd may miss an auction, which is then void.
  while (account.size === "0") {
    await order({ side: "buy", size: "2", price: "10.1" });
    account = await wallet.settled(pool);
  }
  t.equal((-Number(account.change.cash) / Number(account.size)).toFixed(2).slice(0, 4), "10.0", "the index, and the fee");
  t.has(
    (await wallet.show(pool)).results.find(({ outcome }) => outcome === "settled"),
    { price: "10.000", levels: { length: 1 } },
  );
  await venue.open({ market: pool, feed: pool, lot: "1" });
  t.has((await venue.pools()).at(-1), { pool: 2, pricing: "midpoint" });
});
