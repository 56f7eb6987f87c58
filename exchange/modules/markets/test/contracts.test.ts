/** What the markets do with the answers of a clearing: its band, its auctions, its forced orders and its failures. The clearing here has
 *  no money. Each test sets what it answers. */

import t from "tap";
import { decoded, implement } from "../../../../ledger/modules/interface.ts";
import { openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { encodeMarketOperation, ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import { t as field } from "../../../../types/schema/index.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { markets } from "../api.ts";
import { MARKET_LIMITS } from "../limits.ts";
import { marketsOf, marketsWithLimits } from "../state/index.ts";
import { CANCEL, ORDER_FLAGS } from "../state/service.ts";
import { cancelAll, linked, order, rests, takes } from "./market_fixture.ts";

const api = defineModule({
  id: 200,
  name: "contracts",
  version: 1,
  needs: [markets],
  tables: { traded: { key: { market: field.u32 }, value: { lots: field.u32 } } },
  operations: { list: {}, leave: { slot: field.u32 }, claim: { slot: field.u32 }, endOrders: { slot: field.u32 } },
  errors: { hasOrders: "Cancel them." },
});
const SLOTS = { alice: 2, bob: 3 };
const FORCED_SALE = ORDER_OPTIONS.sell | ORDER_FLAGS.reduceOnly;

/** Two contract markets with a mark of 100 and a band of 5 %. */
function open(limits = {}, revision = undefined) {
  const fills = [];
  const answers = {
    accept: (_subaccount, _market, _flags, _price, size) => size,
    covered: (_subaccount, _market, _flags, _price, size) => size,
    mayFill: ({ size }) => size,
    reference: () => 100,
    bandPpm: () => 50_000,
    isTrading: () => true,
    check: () => true,
    ...Object.fromEntries(
      ["reserve", "release", "beforeTrading", "forcedOrders", "triggeredOrders"].map((name) => [name, () => undefined]),
    ),
  };
  const state = implement(api, (context) => ({
    callbacks: {
      clearing: {
        ...Object.fromEntries(Object.keys(answers).map((name) => [name, (...values) => answers[name](...values)])),
        fill({ market, size, price }) {
          context.tables.traded.put({ market }, { lots: (context.tables.traded.get({ market })?.lots ?? 0) + size });
          fills.push(`${size} at ${price}`);
        },
      },
    },
    operations: {
      list: decoded(context, "list", () => context.markets.openContract({ quote: 1, lot: 1, tickValue: 1 }) && "ok"),
      leave: decoded(context, "leave", ({ slot }) => (context.markets.unclaim(slot) ? "ok" : "hasOrders")),
      claim: decoded(context, "claim", ({ slot }) => context.markets.claim(slot) && "ok"),
      endOrders: decoded(context, "endOrders", ({ slot }) => context.markets.endOrders(slot, 1, GONE_REASONS.money) ?? "ok"),
    },
  }));
  const chain = openModuleChain([{ state: marketsWithLimits({ ...MARKET_LIMITS, ...limits }) }, { state }], { revision });
  const send = (name, ...operations) => chain.send(name, operations.map(encodeMarketOperation));
  send("venue", { type: "assetAdmit", asset: 1, grainDigits: 0, unit: 10 });
  for (const [name, slot] of Object.entries(SLOTS)) {
    chain.as("venue").list({});
    send(name, { type: "subaccountOpen", subaccount: 0 });
    chain.as(name).claim({ slot });
  }
  const reader = marketsOf(chain.ledger);
  return {
    chain,
    send,
    answers,
    fills,
    reader,
    ordersOf: (name) => reader.openOrders({ owner: chain.account(name), number: 0 }).map(({ size, price }) => `${size} at ${price}`),
    auctionIn: (ms) => send("venue", { type: "marketSet", market: 1, state: "open", auctionAtMs: chain.timeMs + ms }),
    /** Bob is sold out once in the next block of market 1. */
    force(limit, size) {
      answers.forcedOrders = (market, sendOrder) => market === 1 && sendOrder(SLOTS.bob, FORCED_SALE, limit, size, 1);
      chain.advance(1);
      answers.forcedOrders = () => undefined;
    },
  };
}

t.test("X77, X54: a contract's limits are cut to its clearing's band, and its trades do not move that", async (t) => {
  const { send, ordersOf, fills, reader, chain } = open();
  send("alice", order(1, "buy", 500, 10));
  send("bob", order(1, "sell", 1, 15));
  t.strictSame([fills, ordersOf("bob")], [["10 at 105"], ["5 at 95"]]);
  t.match(reader.conditions({ market: 1, timeMs: chain.timeMs + 600_000 }), { reference: 100, low: 95, high: 105 });
  t.equal(send("alice", order(2, "buy", 100, 10, { mode: "fillOrKill" })), "optionUnknown");
});

t.test("X74: at revision 0, forced orders have trades of their own, and a side that the clearing refuses is cancelled", async (t) => {
  const { send, force, fills, answers, ordersOf } = open({ forcedTradesMax: 2, tradesMax: 0 }, 0);
  send("alice", rests(1, "buy", 101, 9), ...[2, 3, 4].map((id) => rests(id, "buy", 100, 3)));
  answers.mayFill = ({ price, size }) => (price === 101 ? CANCEL.buyer : size);
  force(1, 50);
  t.strictSame([fills, ordersOf("alice"), ordersOf("bob")], [["3 at 100", "3 at 100"], ["3 at 100"], []]);
});

t.test("X71: orders that margin does not cover together are cancelled before they can set the price", async (t) => {
  const { send, auctionIn, chain, fills, answers, ordersOf } = open();
  auctionIn(100);
  send("alice", order(1, "buy", 105, 10), order(2, "buy", 104, 10), order(3, "buy", 100, 2));
  send("bob", order(1, "sell", 100, 12), order(2, "sell", 104, 8));
  answers.covered = (subaccount, _market, _flags, _price, size) => (subaccount === SLOTS.alice ? Math.min(size, 12) : size);
  chain.advance(100);
  t.strictSame([fills, ordersOf("alice"), ordersOf("bob")], [["10 at 100", "2 at 100"], [], ["8 at 104"]]);
});

t.test("X71: orders that cross beyond the band end, so the market can open", async (t) => {
  const { chain, send, answers, fills, ordersOf, auctionIn } = open();
  auctionIn(60_000);
  send("alice", order(1, "buy", 105, 5));
  send("bob", order(1, "sell", 104, 5));
  answers.reference = () => 90;
  chain.advance(60_000);
  t.strictSame([fills, ordersOf("alice"), ordersOf("bob")], [[], [], ["5 at 104"]]);
});

t.test("X71: forced orders add up until the auction, survive cancels, and are cut to what is covered", async (t) => {
  const { send, auctionIn, force, chain, fills, answers, ordersOf } = open();
  auctionIn(100);
  for (const limit of [99, 98, 97]) force(limit, 10);
  send("bob", cancelAll(), { type: "cancelAfter", subaccount: 0, height: chain.height + 1 });
  chain.as("bob").endOrders({ slot: SLOTS.bob });
  send("alice", order(1, "buy", 99, 100));
  t.strictSame([fills, ordersOf("bob")], [[], ["30 at 97"]]);
  answers.covered = (subaccount, _market, _flags, _price, size) => (subaccount === SLOTS.bob ? 25 : size);
  chain.advance(100);
  t.strictSame([fills, ordersOf("alice"), ordersOf("bob")], [["25 at 99"], ["75 at 99"], []]);
});

t.test("X71: while the clearing lets nothing trade, orders wait, and an auction follows", async (t) => {
  const { send, chain, fills, answers } = open();
  answers.isTrading = () => false;
  send("alice", order(1, "buy", 103, 10));
  send("bob", takes(1, "sell", 101, 10));
  t.strictSame(fills, []);
  answers.isTrading = () => true;
  chain.advance(1);
  t.strictSame(fills, ["10 at 101"]);
});

t.test("X47: a clearing's failed check or bad answer takes its own tables back too, and halts one market", async (t) => {
  const failures = {
    check: { check: (market) => market !== 1 },
    mayFill: { mayFill: ({ market, size }) => (market === 1 && size === 4 ? size + 1 : size) },
  };
  for (const [name, failure] of Object.entries(failures)) {
    const { send, force, chain, answers, reader, ordersOf } = open();
    send("alice", rests(1, "buy", 100, 6), rests(2, "buy", 100, 4), rests(3, "buy", 100, 5, { market: 2 }));
    Object.assign(answers, failure);
    force(95, 10);
    t.match(reader.halts(), [{ market: 1, reason: name }]);
    send("bob", takes(1, "sell", 100, 5, { market: 2 }));
    t.strictSame(
      [1, 2].map((market) => chain.tables.traded.get({ market })?.lots),
      [undefined, 5],
    );
    t.strictSame([reader.market(1).state, ordersOf("alice"), ordersOf("bob")], ["cancelsOnly", ["6 at 100", "4 at 100"], []]);
  }
});

t.test("X76: a cancel that only marks does not fail with a linked operation of the clearing's module", async (t) => {
  const { send, chain, ordersOf } = open({ blockScansMax: 0 });
  send("alice", rests(1, "buy", 100, 5));
  const leave = encodeLongOperation(announcementOf(api, "leave", { slot: SLOTS.alice }));
  t.strictSame([chain.send("alice", leave), chain.send("alice", [linked(cancelAll()), ...leave])], ["hasOrders", "ok"]);
  t.strictSame(ordersOf("alice"), []);
});

t.test("X81: at revision 0, balanced contract orders are evicted from a crowded chain, the worst prices first", async (t) => {
  const { send, chain, reader } = open({ ordersCrowded: 8 }, 0);
  send("alice", ...[1, 2, 3, 4, 5, 6].flatMap((step) => [rests(step, "buy", 100 - step, 5), rests(10 + step, "sell", 100 + step, 5)]));
  chain.advance(1);
  const { bids, asks } = reader.book({ market: 1, depth: 10 });
  t.strictSame([bids.length, asks.map(({ price }) => price)], [6, [101, 102]]);
});
