/** The options of the testnet's hidden workload, and the check that it makes of each auction. */

import t from "tap";
import { testnet } from "../sim/testnet/index.ts";
import { equalsPlain } from "../sim/testnet/plain_auction.ts";
import { openPool } from "../sim/testnet/wallets.ts";

t.test("PM13: the options give the fall and the accounts, and contradictions are named", async (t) => {
  const plan = (values) => testnet.plan(values, { application: "ledger" });
  t.equal(plan({}), undefined);
  t.has(plan({ "private-margin": "6", "price-drop": "30" }), { settings: { drop: { percent: 30, seconds: 30 } }, accounts: 11 });
  t.throws(() => plan({ "hidden-orders": "3" }), /at least 4/);
  t.has(plan({ "midpoint-orders": "4" }), { settings: { orders: 4, isMidpoint: true }, accounts: 9 });
  t.throws(() => plan({ "midpoint-orders": "4", "hidden-orders": "4" }), /goes without/);
  t.throws(() => plan({ "price-drop": "30" }), /needs --private-margin/);
});

t.test("HO24: equalsPlain allows less than a scaled base unit a lot against the trader, and no other difference", async (t) => {
  const terms = { prices: [99, 100, 101], mid: 100, lot: 1_000, tickValue: 10, feePpm: 10_000 };
  const order = (isBuy, price, lots, size, cash) => ({ limits: [{ isBuy, price, lots }], added: { size, cash } });
  // Five lots trade at 100: two for the better limit, and half of each order at 100.
  const orders = [order(true, 101, 2, 2_000n, -2_020n), order(true, 100, 2, 1_000n, -1_010n), order(true, 100, 4, 1_997n, -2_023n)];
  const isEqual = (seller, result = { price: 100, volume: 5 }) => equalsPlain([...orders, seller], terms, result);
  t.ok(isEqual(order(false, 100, 5, -5_000n, 4_950n)));
  t.notOk(isEqual(order(false, 100, 5, -5_000n, 4_951n)), "a grain too many");
  t.notOk(isEqual(order(false, 100, 5, -5_006n, 4_950n)), "more than rounding");
  t.notOk(isEqual(order(false, 100, 5, -5_000n, 4_950n), { price: 101, volume: 5 }));
  t.notOk(isEqual(order(false, 100, 5, -5_000n, 4_950n), { price: 100, volume: 4 }));
});

t.test("the workload waits for a pool until a trader on a lagging validator sees it", async (t) => {
  const pools = [{ pool: 7, market: 1, isLive: true, kind: "margin" }];
  const module = { operations: { openPool: () => ({}) }, status: async () => ({ ok: true, value: { sharing: 1 } }) };
  const venue = { hidden: { module }, secrets: { pools: async () => pools } };
  const answers = [[], [], pools];
  const until = async (what, read) => (await read()) ?? until(what, read);
  t.equal(await openPool({ venue, until }, { market: 1 }, [{ secrets: { pools: async () => answers.shift() } }]), 7);
  t.strictSame(answers, []);
});
