/** Cycles of ETH/USD, ETH/BTC and BTC/USD on the venue of the search for loss. The owner has 96,000 USD in spot, half of it in ETH. */

import t from "tap";
import { activeOf } from "../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { createStream } from "../../../chaos/trace/streams.ts";
import { loadStates } from "../../../node/modules/entry.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { MODULES } from "../../index.ts";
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
const ID = { owner: idOf("owner"), subaccount: 0 };
const SLOT = marketsOf(venue.ledger).subaccount({ owner: ID.owner, number: 0 }).slot;
const counted = () => venue.query(guards, "status", ID).counts.find(({ asset }) => asset === venue.usd).loss / DOLLAR;
const rowsOf = ({ ledger }) =>
  ["costs", "cycles", "tallies"].map((name) => activeOf(ledger, guards).tables[name].list({ limit: 1_000 }).entries);

/** The owner trades with its friend, at this share of the market's first price. */
function trade(market, lots, share, role = "taker") {
  const price = Math.round(SPOT_PRICES[market] * share);
  const [own, other] = role === "taker" ? ["immediateOrCancel", "postOnly"] : ["postOnly", "immediateOrCancel"];
  const plans = [
    ["owner", cancelAll(market), venue.order(market, { lots, price, mode: own })],
    ["friend", cancelAll(market), venue.order(market, { lots: -lots, price, mode: other })],
  ];
  return venue.execute(plans, venue.timeMs + 1);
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

t.beforeEach(() => venue.restore());

t.test("X546: a thief that trades a cycle inside the spreads takes a tenth, and most of the funds at revision 3", async (t) => {
  const lossOn = (chain, via, role) => {
    chain.restore();
    const thief = new Thief(chain, "agent");
    thief.play({ move: "spot", times: 60, via, role, offset: 0.49 });
    return Number(/loses ([\d,]+) USD in spot/.exec(thief.books.worst.text)[1].replace(",", ""));
  };
  t.ok(lossOn(await openVenue(3, MODULES), "ETH", "maker") > 48_000);
  for (const via of ["ETH", "BTC"]) {
    for (const role of ["taker", "maker"]) {
      const lost = lossOn(venue, via, role);
      t.ok(lost > 8_000 && lost < 11_000 && counted() > 8_000, `through ${via} as ${role}: ${lost} USD are lost, and ${counted()} count`);
    }
  }
});

t.test("X546: above the limit only purchases are refused, until the count drains or a pause is resumed", async (t) => {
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
  t.equal(turns, 18, "each loses 100 of 20,000 dollars, and fees");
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

t.test("X547: a reference that friends have moved past the honest quotes hides no purchase", async (t) => {
  const bought = [];
  for (const chain of [await openVenue(3, MODULES), venue]) {
    const cross = (buyer, lots, price) => {
      const [bid, sale] = [
        chain.order(SPOT, { lots, price, mode: "postOnly" }),
        chain.order(SPOT, { lots: -lots, price, mode: "immediateOrCancel" }),
      ];
      return filled(
        chain.execute(
          [
            [buyer, bid],
            ["friend", sale],
          ],
          chain.timeMs + 1,
        ),
      );
    };
    chain.must([
      "safe",
      { type: "subaccountOpen", subaccount: 0 },
      { type: "deposit", subaccount: 0, asset: chain.usd, grains: 1_000 * DOLLAR },
    ]);
    let price = SPOT_PRICES[SPOT];
    for (let minute = 0; minute < 9; minute++) {
      for (let stride = 0; stride < 3; stride++) chain.advance(20);
      price = Math.floor(1.09 * price);
      t.equal(cross("safe", 4, price), 4);
    }
    for (let stride = 0; stride < 3; stride++) chain.advance(20);
    bought.push(cross("owner", 7_000, price));
  }
  t.strictSame(bought, [7_000, 0], "7 ETH for 45,600 USD, while a maker offers them for 21,105");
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
