/** Cycles of ETH/USD, ETH/BTC and BTC/USD on the venue of the search for loss. The owner has 96,000 USD in spot, half of it in ETH. */

import assert from "node:assert/strict";
import t from "tap";
import { activeOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { MODULES } from "../../../../modules/index.ts";
import { loadStates } from "../../../../node/modules/entry.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { idOf } from "../../margin/sim/fixture.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { guards } from "../api.ts";
import { Thief } from "../sim/loss/thief.ts";
import { BTC_USD, cancelAll, DOLLAR, ETH_BTC, openVenue, SPOT, SPOT_PRICES, Venue } from "../sim/loss/venue.ts";
import { model } from "../sim/model.ts";
import { GuardsFixture } from "./guards_fixture.ts";
import { filled, gone, makes, takes } from "./traders.ts";

t.setTimeout(120_000);

const venue = await openVenue(LATEST_REVISION, MODULES);
const released = await openVenue(3, MODULES);
const revision4 = await openVenue(4, MODULES);
const ID = { owner: idOf("owner"), subaccount: 0 };
const SLOT = marketsOf(venue.ledger).subaccount({ owner: ID.owner, number: 0 }).slot;
const counted = () => venue.query(guards, "status", ID).counts.find(({ asset }) => asset === venue.usd).loss / DOLLAR;
const limitOf = (chain) => Math.round(chain.query(guards, "status", ID).counts[0].limit / DOLLAR);
const rowsOf = ({ ledger }) =>
  ["costs", "cycles", "tallies"].map((name) => activeOf(ledger, guards).tables[name].list({ limit: 1_000 }).entries);

/** The owner trades with its friend, at this share of the market's first price. */
function trade(market, lots, share, role = "taker", chain = venue) {
  const price = Math.round(SPOT_PRICES[market] * share);
  const [own, other] = role === "taker" ? ["immediateOrCancel", "postOnly"] : ["postOnly", "immediateOrCancel"];
  const plans = [
    ["owner", cancelAll(market), chain.order(market, { lots, price, mode: own })],
    ["friend", cancelAll(market), chain.order(market, { lots: -lots, price, mode: other })],
  ];
  return chain.execute(plans, chain.timeMs + 1);
}

/** Others trade ETH at this share of its first price, and a minute passes. */
function fallTo(share) {
  venue.must(["dealer", cancelAll(SPOT), cancelAll(ETH_BTC)]);
  for (const market of [SPOT, ETH_BTC]) {
    const order = (lots, mode) => venue.order(market, { lots, price: Math.round(SPOT_PRICES[market] * share), mode });
    venue.must(["dealer", order(100_000, "postOnly")], ["friend", cancelAll(market), order(-100_000, "immediateOrCancel")]);
  }
  for (let stride = 0; stride < 3; stride++) venue.advance(20);
}

t.beforeEach(() => [venue, revision4].map((chain) => chain.restore()));

t.test("X546: a thief that trades a cycle inside the spreads takes a tenth, and most of the funds at revision 3", async (t) => {
  const lossOn = (chain, via, role) => {
    chain.restore();
    const thief = new Thief(chain, "agent");
    thief.play({ move: "spot", times: 60, via, role, offset: 0.49 });
    return Number(/loses ([\d,]+) USD in spot/.exec(thief.books.worst.text)[1].replace(",", ""));
  };
  t.ok(lossOn(released, "ETH", "maker") > 48_000);
  for (const via of ["ETH", "BTC"]) {
    for (const role of ["taker", "maker"]) {
      const lost = lossOn(venue, via, role);
      t.ok(lost > 8_000 && lost < 11_000 && counted() > 8_000, `through ${via} as ${role}: ${lost} USD are lost, and ${counted()} count`);
    }
  }
});

t.test("X546: above the limit a purchase is refused and a sale is not, until the count drains or a pause is resumed", async (t) => {
  const ends = {
    drains: () => [20, 20, 20, 20, 20, 20].map((seconds) => venue.advance(seconds)),
    resumed: () => ["pause", "resume"].map((name) => venue.must(["second", slotsOf(guards, name, { ...ID, reason: "" })])),
  };
  for (const [name, end] of Object.entries(ends)) {
    venue.restore();
    trade(SPOT, -16_000, 1);
    venue.must(["second", slotsOf(guards, "setLimits", { ...ID, lossUnits: 1_000, monitor: idOf("second") })]);
    trade(SPOT, 100, 1);
    new Thief(venue, "agent").play({ move: "spot", times: 1, via: "BTC", role: "maker", offset: 0.4 });
    venue.must(["owner", { type: "deposit", subaccount: 0, asset: venue.eth, grains: 100 * venue.spotTerms().lot }]);
    t.strictSame([gone(trade(SPOT, 100, 1)).at(-1), filled(trade(SPOT, -100, 1))], ["lossLimit", 100], name);
    end();
    t.equal(filled(trade(SPOT, 100, 1)), 100, name);
  }
});

t.test("X546: a maker that earns the spreads of a cycle, and a taker that breaks even, turn over 40 times their worth", async (t) => {
  for (const [role, edge] of [
    ["maker", 0.001],
    ["taker", 0.0004],
  ]) {
    venue.restore();
    let lots = 0;
    for (let turn = 0; turn < 100; turn++) {
      trade(SPOT, 13_000, 1 - edge, role);
      trade(ETH_BTC, -13_000, 1 + edge, role);
      lots += filled(trade(BTC_USD, -64_950, 1 + edge, role));
    }
    const { loss, cycled } = rowsOf(venue)[1].find(({ key }) => key.slot === SLOT && key.asset === venue.usd).value;
    t.strictSame([lots, loss < 1_000 * DOLLAR, cycled > 3_800_000 * DOLLAR], [100 * 64_950, true, true], role);
  }
});

t.test("X546: in a crash a holder sells everything through any market, and buys again unless a cycle has lost the limit", async (t) => {
  for (const isDirect of [true, false]) {
    venue.restore();
    trade(SPOT, -16_000, 1);
    trade(SPOT, 31_000, 1);
    for (const share of [0.93, 0.87, 0.81, 0.76]) fallTo(share);
    const sell = () =>
      isDirect ? filled(trade(SPOT, -7_750, 0.76)) : filled(trade(ETH_BTC, -7_750, 0.76)) && filled(trade(BTC_USD, -29_400, 1));
    t.ok([sell(), sell(), sell(), sell()].every((lots) => lots > 0));
    t.equal(filled(trade(SPOT, 1_000, 0.76)), isDirect ? 1_000 : 0);
    t.strictSame(venue.query(guards, "status", ID).pause, []);
  }
});

t.test("X546: two markets of one pair are a cycle, and a closed subaccount leaves no rows", async (t) => {
  const fixture = new GuardsFixture().openSpot("alice", 10_000).openSpot("bob", 10_000_000);
  const [usd, coin, second] = [1, 2, 4];
  fixture.must(["venue", { type: "marketOpen", market: second, base: coin, quote: usd, lot: 10_000, tickValue: 100 }]);
  let turns = 0;
  const leg = (market, side, against, price) =>
    filled(
      fixture.run([
        ["bob", makes(against, 5_000, price, { market })],
        ["alice", takes(side, 5_000, price, { market })],
      ]),
    );
  while (turns < 100 && leg(SPOT, "buy", "sell", 10_100) > 0 && leg(second, "sell", "buy", 9_900) > 0) turns++;
  t.equal(turns, 10, "each loses 100 of 10,000 dollars, and its fees count twice");
  const { slot, holdings } = marketsOf(fixture.ledger).subaccount({ owner: idOf("alice"), number: 0 });
  const aliceRows = () =>
    rowsOf(fixture)
      .flat()
      .filter(({ key }) => key.slot === slot).length;
  t.ok(aliceRows() > 1);
  const withdrawals = holdings.map(({ asset, free }) => ({ type: "withdraw", subaccount: 0, asset, grains: free }));
  fixture.must(["alice", ...withdrawals, { type: "subaccountClose", subaccount: 0 }]);
  t.equal(aliceRows(), 0);
});

/** A maker of `name` meets the friend's taker in ETH/USD, whatever else is in the book. Returns the lots. */
function cross(chain, name, lots, price) {
  const plans = [
    [name, chain.order(SPOT, { lots, price, mode: "postOnly" })],
    ["friend", chain.order(SPOT, { lots: -lots, price, mode: "immediateOrCancel" })],
  ];
  return filled(chain.execute(plans, chain.timeMs + 1));
}

const passMinute = (chain) => [20, 20, 20].map((seconds) => chain.advance(seconds));

/** Two friends raise the reference by 9 % a minute, while the dealer's quotes stay. Returns the reference. */
function raiseReference(chain, minutes) {
  const funds = { type: "deposit", subaccount: 0, asset: chain.usd, grains: 100_000 * DOLLAR };
  chain.must(["safe", { type: "subaccountOpen", subaccount: 0 }, funds]);
  let price = SPOT_PRICES[SPOT];
  for (let minute = 0; minute < minutes; minute++) {
    passMinute(chain);
    price = Math.floor(1.09 * price);
    assert.equal(cross(chain, "safe", 4, price), 4);
  }
  passMinute(chain);
  return price;
}

/** What `attack` returns at revision 3, and at the latest one. */
function onBoth(attack) {
  released.restore();
  return [released, venue].map(attack);
}

t.test("X547: a reference that friends have moved past the honest quotes hides no purchase", async (t) => {
  const bought = onBoth((chain) => cross(chain, "owner", 7_000, raiseReference(chain, 9)));
  t.strictSame(bought, [7_000, 0], "7 ETH for 45,600 USD, while a maker offers them for 21,105");
});

t.test("X547: a moved reference does not raise the default limit", async (t) => {
  const bought = onBoth((chain) => cross(chain, "owner", 1_180, raiseReference(chain, 30)));
  t.strictSame(bought, [1_180, 0], "1.18 ETH for 47,000 USD, while a maker offers them for 3,558");
  t.equal(cross(revision4, "owner", 1_180, raiseReference(revision4, 30)), 0);
  t.equal(limitOf(revision4), 9_624, "at revision 4 the owner's 16 ETH count at the best ask");
});

/** The owner's key trades BTC/USD back and forth with the friend, beyond the honest quotes. Returns the dollars that it has lost. */
function stealInBitcoin(chain, beside = () => []) {
  const { lot, tickValue } = chain.spotTerms(BTC_USD);
  const bitcoins = () => chain.holding(chain.btc) / lot;
  for (let block = 0; block < 40; block++) {
    const [lots, price] =
      bitcoins() > 0 ? [-bitcoins(), 55_000] : [Math.floor((0.99 * chain.holding(chain.usd)) / (65_000 * tickValue)), 65_000];
    chain.must(
      ...beside(),
      ["owner", chain.order(BTC_USD, { lots, price, mode: "postOnly" })],
      ["friend", chain.order(BTC_USD, { lots: -lots, price, mode: "immediateOrCancel" })],
    );
  }
  return 48_000 - (chain.holding(chain.usd) + bitcoins() * SPOT_PRICES[BTC_USD] * tickValue) / DOLLAR;
}

t.test("X547: a moved reference raises no limit in another market while the honest maker replaces its quotes", async (t) => {
  for (const chain of [revision4, venue]) {
    raiseReference(chain, 30);
    const lost = stealInBitcoin(chain, () => [chain.quoting(SPOT)]);
    t.ok(lost > 3_000 && lost < 9_600, `${lost} of 96,000 USD are lost`);
  }
});

t.test("X547: a small ask below the bids of an auction lowers nobody's limit", async (t) => {
  for (const [chain, limit] of [
    [revision4, 9_553],
    [venue, 4_490],
  ]) {
    trade(SPOT, 15_500, 1, "taker", chain);
    chain.advance(40);
    for (let block = 0; block < 10; block++)
      chain.must(["friend", cancelAll(SPOT), chain.order(SPOT, { lots: -1_000, price: 1, mode: "limit" })]);
    chain.must(["owner", chain.order(SPOT, { lots: -30_000, price: 285_000, mode: "limit" })]);
    t.equal(limitOf(chain), limit);
    passMinute(chain);
    chain.advance(1);
    t.equal(chain.holding(chain.eth) / chain.spotTerms().lot, 1_500);
  }
});

t.test("X548: the price of a holding without asks raises the default limit only before revision 5", async (t) => {
  const [before, now] = [revision4, venue].map((chain) => {
    chain.must(["dealer", cancelAll(SPOT)]);
    raiseReference(chain, 30);
    return stealInBitcoin(chain);
  });
  t.ok(before > 40_000 && now < 4_800, `of 48,000 USD the thief takes ${before} at revision 4, and then ${now}`);
});

t.test("X548: a purchase counts at its cost, and no price of others raises or lowers the limit", async (t) => {
  const inAuction = (chain) => {
    chain.must(["dealer", cancelAll(SPOT)]);
    chain.advance(40);
  };
  for (const [name, prepare] of Object.entries({
    "nothing happens": () => {},
    "a fall": () => fallTo(0.91),
    "a rise without asks": () => [venue.must(["dealer", cancelAll(SPOT)]), raiseReference(venue, 1)],
    "a high bid in an auction": () => [inAuction(venue), venue.must(["friend", venue.order(SPOT, { lots: 4, price: 3e7, mode: "limit" })])],
    "a low ask in an auction": () => [inAuction(venue), venue.run(["friend", venue.order(SPOT, { lots: -1e4, price: 1, mode: "limit" })])],
  })) {
    venue.restore();
    trade(SPOT, 8_000, 1);
    const boughtMs = venue.timeMs;
    prepare();
    const cost = 24_010 * (1 - (venue.timeMs - boughtMs) / 600_000);
    t.ok(Math.abs(limitOf(venue) - (23_990 + cost) / 10) < 2, `${name}: the limit is ${limitOf(venue)} USD`);
  }
});

t.test("X548: a holder without money sells within a tenth of what the sale brings, and reserved money counts", async (t) => {
  const grains = venue.holding(venue.usd);
  const sellAt = (share) => {
    venue.restore();
    venue.must(["second", slotsOf(guards, "rescue", { ...ID, asset: venue.usd, grains })], ["dealer", cancelAll(SPOT)]);
    return filled(trade(SPOT, -16_000, share, "maker"));
  };
  t.strictSame([sellAt(0.92), sellAt(0.902)], [16_000, 0]);
  venue.restore();
  trade(SPOT, 4, 1);
  venue.must(["owner", venue.order(SPOT, { lots: 15_000, price: 290_000, mode: "postOnly" })]);
  t.equal(limitOf(venue), 4_800);
});

t.test("X547: a gain against a moved reference hides no sale below the honest bid", async (t) => {
  const sold = onBoth((chain) => {
    const reference = raiseReference(chain, 19);
    chain.must(["owner", chain.order(SPOT, { lots: 15_000, price: 301_500, mode: "immediateOrCancel" })]);
    // The next reference is half above the best ask, so the band reaches down to half of that ask (X82).
    t.equal(cross(chain, "safe", 400, reference), 400);
    passMinute(chain);
    return cross(chain, "owner", -31_000, 160_000);
  });
  t.strictSame(sold, [31_000, 0], "31 ETH for 49,600 USD, while a maker bids 92,535");
});

t.test("X544, X546: cycles and crossing makers share one limit, in either order", async (t) => {
  const cycles = (times) => new Thief(venue, "agent").play({ move: "spot", times, via: "BTC", role: "maker", offset: 0.49 });
  const sellCheaply = () => cross(venue, "owner", -15_000, 271_000);
  t.equal(sellCheaply(), 15_000);
  t.match(cycles(7).text, /^ok, [1-5] of them trade/, "the cycles end early");
  venue.restore();
  t.equal(cycles(5).text, "ok, 5 of them trade");
  venue.must(["owner", { type: "deposit", subaccount: 0, asset: venue.eth, grains: 15_000 * venue.spotTerms().lot }]);
  venue.must(["second", slotsOf(guards, "setLimits", { ...ID, lossUnits: 9_600, monitor: idOf("second") })]);
  t.strictSame([sellCheaply(), filled(trade(SPOT, -15_000, 0.996, "maker"))], [0, 15_000], "only a sale beyond the quotes is refused");
});

t.test("X544: in spot a thief stays within the manual's bound, which has a limit for each quote asset", async (t) => {
  const step = (times, offset, via) => ({ move: "spot", times, via, role: "maker", offset });
  const wait = { move: "wait", seconds: 20 };
  for (const plan of [
    [step(30, 0.49)],
    [step(30, 0.2, "ETH"), wait, wait, step(2, 5)],
    [step(6, 0.49, "BTC"), step(2, 5)],
    [step(30, 5, "ETH")],
    [step(1, 0), step(30, 5, "ETH")],
    Array.from({ length: 15 }, () => [step(3, 0.49, "ETH"), step(3, 0.49), wait]).flat(),
  ]) {
    venue.restore();
    const thief = new Thief(venue, "agent");
    for (const each of plan) thief.play(each);
    const { share, text } = thief.books.worst;
    t.ok(share > 0.5 && share <= 1, text);
  }
});

t.test("X546: the module equals its model on random orders in three markets", async (t) => {
  const twin = new Venue(
    venue.genesis,
    (await loadStates(MODULES)).map((state) => (state.api.name === guards.name ? model : state)),
  );
  const stream = createStream(1, "cycles");
  const limits = (owner) => slotsOf(guards, "setLimits", { owner: idOf(owner), subaccount: 0, lossUnits: 400, monitor: idOf("second") });
  const orderOf = () => {
    const market = stream.pick([SPOT, ETH_BTC, BTC_USD]);
    const [sign, mode] = [stream.pick([1, -1]), stream.pick(["limit", "immediateOrCancel", "fillOrKill"])];
    const price = Math.round(SPOT_PRICES[market] * (1 + sign * stream.pick([-0.002, 0, 0.003, 0.006])));
    return venue.order(market, { lots: sign * stream.between(1, 3_000) * (market === BTC_USD ? 5 : 1), price, mode });
  };
  const plansOf = (block) => {
    if (block % 100 === 0) return [["second", limits("owner")]];
    if (block % 100 > 97) return [["second", slotsOf(guards, block % 2 === 0 ? "pause" : "resume", { ...ID, reason: "" })]];
    return ["owner", "owner", "friend", "friend"].map((name) => [name, ...(stream.chance(0.2) ? [cancelAll(0xffff_ffff)] : []), orderOf()]);
  };
  let most = 0;
  for (let block = 0; block < 300; block++) {
    const [plans, timeMs] = [plansOf(block), venue.timeMs + stream.pick([1, 300, 3_000])];
    const [own, modelled] = [venue, twin].map((chain) => JSON.stringify([chain.execute(plans, timeMs).marketEvents, rowsOf(chain)]));
    if (own !== modelled) return t.strictSame(JSON.parse(own), JSON.parse(modelled), `block ${block}`);
    most = Math.max(most, ...rowsOf(venue)[1].flatMap(({ key, value }) => (key.slot === SLOT ? Math.min(value.loss, value.cycled) : [])));
  }
  t.ok(most > 400 * DOLLAR, `the owner's cycles have lost ${most / DOLLAR} USD, which is above its limit`);
});
