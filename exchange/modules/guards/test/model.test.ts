/** Random traders, owners and second keys on a real ledger. The model follows every block, and so do twins that start from
 *  snapshots. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { BTC, COIN, DOLLAR, ETH, idOf, op, order, SPOT, TRADERS, USD } from "../../margin/test/margin_fixture.ts";
import { model } from "../sim/model.ts";
import { createTestOracle } from "../sim/test_oracle.ts";
import { encodeDailyLimits } from "../wire/limits.ts";
import { about, eventsOf, GuardsFixture, protecting } from "./guards_fixture.ts";

const NOBODY = "0".repeat(64);
const OPTIONS = {
  fees: { takerPpm: 500, rebatePpm: 100 },
  parameters: { pauseSeconds: 2, lossUnitsMin: 200, changeSeconds: 3, washUnits: 2_000, sealedSeconds: 1 },
};
const STOP = { market: BTC, side: "sell", kind: "stop", limit: 8_500, size: 20_000 };

function tradeOf(stream, fixture) {
  const market = stream.pick([SPOT, BTC, BTC, ETH]);
  const side = stream.pick(["buy", "sell"]);
  const price = (fixture.prices[market] ?? 10_000) + stream.pick([-900, -300, -30, -1, 0, 1, 30, 300, 900]);
  const mode = stream.pick(["limit", "limit", "postOnly", "immediateOrCancel", market === SPOT ? "fillOrKill" : "limit"]);
  const fields = { market, subaccount: market === SPOT ? 1 : 0, mode, isReduceOnly: market !== SPOT && stream.chance(0.15) };
  return order(side, stream.pick([50, 1_000, 3_000, 3_000, 20_000]), price, fields);
}

function otherOf(stream, name) {
  const next = TRADERS[(TRADERS.indexOf(name) + 1) % TRADERS.length];
  const [owner, subaccount, asset] = [stream.pick([name, name, ...TRADERS]), stream.below(3), stream.pick([USD, USD, COIN])];
  const grains = stream.between(1, 300) * DOLLAR;
  const daily = encodeDailyLimits([{ asset: USD, grains: 2 * grains }]);
  const kept = TRADERS.at(TRADERS.indexOf(name) - 1);
  return stream.pick([
    ...[owner, name, kept].map((each) => about("resume", each, { subaccount: subaccount % 2 })),
    about("pause", owner, { subaccount }),
    about("setLimits", owner, { subaccount, lossUnits: stream.pick([0, 0, 50, 5_000]), monitor: stream.pick([NOBODY, idOf(next)]) }),
    protecting(
      0,
      stream.chance(0.7) ? { secondKey: idOf(next), daily } : { secondKey: NOBODY, safeAccount: NOBODY, daily: new Uint8Array() },
    ),
    about("strikeChange", stream.pick([owner, kept])),
    about(stream.pick(["lift", "rescue"]), kept, { subaccount, asset, grains }),
    stream.pick([op("withdraw", { grains }), { type: "withdraw", subaccount: 1, asset, grains: asset === USD ? grains : 1_000 }]),
    op("placeTrigger", { ...STOP, id: stream.below(4), isReduceOnly: stream.chance(0.3), triggerPrice: stream.between(9_000, 9_900) }),
    { type: stream.pick(["subaccountOpen", "subaccountClose"]), subaccount: 2 },
    { type: "cancelAll", subaccount: subaccount % 2, market: 0xffff_ffff, sides: "both" },
  ]);
}

/** Alice takes, bob takes behind her, and she sells to what is left of his order. */
function sandwichOf({ prices }) {
  const at = (side, size, above, mode = "limit") => order(side, size, prices[ETH] + above, { market: ETH, mode });
  return [
    ["carol", at("sell", 2_000, 0, "postOnly"), at("sell", 100, 10, "postOnly")],
    ["alice", at("buy", 2_000, 0)],
    ["bob", at("buy", 2_100, 100)],
    ["alice", at("sell", 2_000, 100)],
  ];
}

/** A bot buys high and sells low, twice. */
function runawayOf(stream, { prices }) {
  const [market, subaccount] = stream.pick([
    [SPOT, 1],
    [ETH, 0],
  ]);
  const [bot, size, middle] = [stream.pick(["alice", "bob"]), stream.pick([1_000, 4_000]), prices[market] ?? 10_000];
  const both = (mode, spread) => [
    order("buy", size, middle - spread, { market, subaccount, mode }),
    order("sell", size, middle + spread, { market, subaccount, mode }),
  ];
  const wipes = TRADERS.map((name) => [name, { type: "cancelAll", subaccount, market, sides: "both" }]);
  const round = () => [
    ["erin", ...both("postOnly", 500)],
    [bot, ...both("immediateOrCancel", -500)],
  ];
  return [...wipes, ...round(), ...round()];
}

function plansOf(stream, fixture) {
  if (stream.chance(0.06)) return runawayOf(stream, fixture);
  if (stream.chance(0.08)) return sandwichOf(fixture);
  if (stream.chance(0.06))
    return [["venue", { type: "marketSet", market: stream.pick([SPOT, BTC]), state: "open", batchMs: stream.pick([0, 1]) }]];
  return Array.from({ length: stream.between(1, 8) }, () => {
    const name = stream.pick(TRADERS);
    return [
      name,
      ...Array.from({ length: stream.between(1, 3) }, () => (stream.chance(0.7) ? tradeOf(stream, fixture) : otherOf(stream, name))),
    ];
  });
}

/** Throws at the first block that differs from the model or breaks an invariant. */
function followedFixture(seed, options) {
  const [fixture, modelled] = [new GuardsFixture(options), new GuardsFixture({ ...options, guards: model })];
  const testOracle = createTestOracle({ ledger: fixture.ledger, openLedger: () => modelled.ledger, used: [] });
  const execute = fixture.ledger.execute.bind(fixture.ledger);
  fixture.ledger.execute = (block) => {
    const result = execute(block);
    const difference = testOracle.follow(block, result);
    if (difference !== undefined) throw new Error(`seed ${seed}, height ${block.height}: ${difference}`);
    return result;
  };
  return fixture;
}

t.test("X56, X68, X69, X120, X121, X127: the module equals its model and keeps the invariants", async (t) => {
  const seen = new Set();
  for (const seed of [1, 2]) {
    const stream = createStream(seed, "guards");
    const fixture = followedFixture(seed, OPTIONS);
    for (const [index, name] of TRADERS.entries()) fixture.open(name, 5_000 * 3 ** index).openSpot(name, 5_000 * 3 ** index, 1);
    for (let round = 0; round < 250; round++) {
      if (round === 120) fixture.addTwin();
      const outcome = stream.chance(0.3)
        ? fixture.second({ [BTC]: fixture.prices[BTC] + stream.between(0, 400) - 200 }, plansOf(stream, fixture))
        : fixture.run(plansOf(stream, fixture), round === 200 ? 86_400_000 : stream.between(1, 300));
      for (const name of [...outcome.codes, ...eventsOf(outcome).map(({ name, why }) => why ?? name)]) seen.add(name);
    }
  }
  const events = ["loss", "monitor", "secondKey", "resumed", "changeStruck", "lifted", "rescued", "washTraded", "frontRan"];
  const wanted = [...events, "subaccountPaused", "withdrawalLimit", "sealedOnly", "mayNotPause", "cannotRescue"];
  t.same(
    wanted.filter((name) => !seen.has(name)),
    [],
  );
});

/** Bob owns both books and the spot reference. He picks which of alice's large orders trade, and the price of her small takers. Even at the
 *  edge of the band those lose less than the least limit together, so no pause would be her own doing. */
function framingOf(stream) {
  const [market, subaccount] = stream.pick([
    [SPOT, 1],
    [BTC, 0],
  ]);
  const [side, against] = stream.pick([
    ["buy", "sell"],
    ["sell", "buy"],
  ]);
  const at = (mode, each, size, price) => order(each, size, price, { market, subaccount, mode });
  const wipe = { type: "cancelAll", subaccount, market, sides: "both" };
  const price = 10_000 + (side === "buy" ? 1 : -1) * stream.pick([-10, 200, 500, 900]);
  const posts = ["alice", wipe, ...[4_000, 1_000, 250, 60, 15, 15, 15].map((size) => at("postOnly", side, size, price))];
  const hits = ["bob", wipe, at("immediateOrCancel", against, 6_000, price)];
  const takes = [
    ["bob", wipe, at("postOnly", against, 20, price)],
    ["alice", wipe, at("immediateOrCancel", side, 20, price)],
  ];
  const washes = [
    ["bob", wipe, at("postOnly", against, 9_000, price)],
    ["carol", at("immediateOrCancel", side, 9_000, price)],
  ];
  const batches = ["venue", { type: "marketSet", market, state: "open", batchMs: stream.pick([0, 0, 1]) }];
  return stream.pick([[[posts], [hits], takes], [[posts], [hits], takes], [washes], [[batches], [posts], [hits]]]);
}

t.test("X130: an adversary that fills up a trader's count gets neither its makers nor its takers paused", async (t) => {
  const stream = createStream(3, "guards");
  const fixture = followedFixture(3, { ...OPTIONS, parameters: { ...OPTIONS.parameters, lossUnitsMin: 500 } });
  for (const name of ["alice", "bob", "carol"]) fixture.open(name, name === "alice" ? 5_000 : 1e7).openSpot(name, 1e7, 1);
  fixture.must(["alice", about("setLimits", "alice", { subaccount: 1, lossUnits: 500 })]);
  const refused = new Set();
  for (let round = 0; round < 150; round++) {
    const outcomes = [...framingOf(stream).map((plans) => fixture.run(plans)), fixture.second()];
    for (const { why, market, size } of outcomes.flatMap(({ marketEvents }) => marketEvents))
      if (why === "lossLimit") refused.add(`${market === SPOT ? "spot" : "perpetual"} ${size === 20 ? "taker" : "maker"}`);
  }
  t.strictSame([...refused].sort(), ["perpetual maker", "perpetual taker", "spot maker", "spot taker"]);
  t.equal(fixture.ask("overview", {}).paused, 0);
});
