/** The options of a testnet with shards, and the check by which it and `move_crash` find lost orders. */

import t from "tap";
import { countLostOrders, moneyOf } from "../sim/testnet/audit.ts";
import { testnet } from "../sim/testnet/index.ts";

const order = (id, place, more = {}) => ({ market: 1, side: "buy", price: 90, size: 5, id, place, ...more });
const accountsOf = (...lists) => lists.map((orders) => ({ holdings: [], orders }));

t.test("SH25: an order that ends, changes or is overtaken counts as lost, and money counts on all shards", async (t) => {
  const before = accountsOf([order(1, 10), order(2, 30), order(3, 40, { price: 91 })], [order(1, 20)]);
  const cases = [
    ["new places in the old order", 0, accountsOf([order(1, 110), order(2, 130), order(3, 5, { price: 91 })], [order(1, 120)])],
    ["an order has ended", 1, accountsOf([order(1, 10), order(3, 40, { price: 91 })], [order(1, 20)])],
    ["a size has changed", 1, accountsOf(before[0].orders, [order(1, 20, { size: 4 })])],
    ["another maker's order is ahead", 1, accountsOf(before[0].orders, [order(1, 9)])],
  ];
  for (const [name, lost, after] of cases) t.equal(countLostOrders({ before, after }), lost, name);
  const held = {
    orders: [],
    holdings: [{ asset: 1, free: 1, reserved: 2 }],
    shardHoldings: [{ shard: 2, asset: 1, free: 4, reserved: 8 }],
  };
  t.same([...moneyOf([held, held])], [[1, 30n]]);
});

t.test("testnet --shards: plans the module and its workers, and refuses what cannot go with it", async (t) => {
  const plan = (values) => testnet.plan(values, { application: "ledger", kept: undefined });
  t.equal(plan({}), undefined);
  t.match(plan({ shards: "3", "shard-workers": "0, 2" }), { parameters: { count: 3 }, shardWorkers: [0, 2] });
  const refused = [
    [{ "hot-market": true }, /need --shards/],
    [{ shards: "1" }, /at least 2/],
    [{ shards: "17" }, /--shards/],
    [{ shards: "2", "shard-workers": "1,x" }, /--shard-workers/],
    [{ shards: "2", markets: "1" }, /without --markets/],
  ];
  for (const [values, message] of refused) t.throws(() => plan(values), message);
});
