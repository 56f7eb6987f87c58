/** A thief's other ways around the loss limit, on the venue of `sealstone init --venue`. The owner has 100,000 USD of margin, and so a
 *  limit of 10,000. A lot is worth 60 USD. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { MODULES } from "../../../../modules/index.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { margin } from "../../margin/api.ts";
import { idOf } from "../../margin/sim/fixture.ts";
import { guards } from "../api.ts";
import { startFlood } from "../sim/loss/friends.ts";
import { sdkOf } from "../sim/loss/sdk.ts";
import { Thief } from "../sim/loss/thief.ts";
import { cancelAll, DAILY_DOLLARS, DOLLAR, FIRST_INDEX, openVenue, PERPETUAL } from "../sim/loss/venue.ts";
import { DAY_MS } from "../wire/limits.ts";
import { filled } from "./traders.ts";

t.setTimeout(120_000);

const venue = await openVenue(LATEST_REVISION, MODULES);
const ID = { owner: idOf("owner"), subaccount: 1 };
const AT = { subaccount: 1, market: PERPETUAL };

const order = (lots, price, mode, isReduceOnly = false) => venue.order(PERPETUAL, { lots, price, mode, isReduceOnly });
const markPlus = (percent) => Math.round(venue.contract().mark * (1 + percent / 100));
const lost = () => Math.round(100_000 - venue.health().equity / DOLLAR);
const counted = () => Math.round(venue.query(guards, "status", ID).counts[0].loss / DOLLAR);
const buy = (lots) => venue.must(["friend", order(-lots, markPlus(0), "postOnly")], ["agent", order(lots, markPlus(0), "limit")]);

function moveTo(percent) {
  venue.index = Math.round(FIRST_INDEX * (1 + percent / 100));
  venue.advance(1);
}

t.beforeEach(() => venue.restore());

for (const way of ["operation", "backstop"]) {
  t.test(`X68: above its limit a subaccount takes over nobody until the count has drained (${way})`, async (t) => {
    const thief = new Thief(venue, "owner");
    t.equal(thief.play({ move: "takeOver", times: 6, way, closing: 2.4 }).text, "ok, 1 of them trade");
    const offer = () => venue.run(["owner", slotsOf(margin, "setBackstop", { subaccount: 1, grains: 100_000 * DOLLAR })]);
    t.strictSame(offer(), ["marginTooLow"]);
    thief.wait(600);
    t.strictSame(offer(), ["ok"]);
  });
}

t.test("X68: a standing offer has no strength above the limit, until the limit is raised", async (t) => {
  const strength = () => venue.query(margin, "backstops", {}).backstops.find(({ owner }) => owner === ID.owner).strength;
  venue.must(["owner", slotsOf(margin, "setBackstop", { subaccount: 1, grains: 5_000 * DOLLAR })]);
  buy(10_000);
  t.equal(strength(), 5_000 * DOLLAR);
  moveTo(-2);
  venue.advance(5);
  t.strictSame([counted() > 10_000, strength()], [true, 0]);
  venue.advance(20);
  await sdkOf(venue, "second").setLimits({ ...ID, loss: "50000 USD" });
  t.equal(strength(), 5_000 * DOLLAR);
});

t.test("X68: a small subaccount may lose 1,000 USD", async (t) => {
  venue.must(["second", slotsOf(guards, "rescue", { ...ID, asset: venue.usd, grains: 96_000 * DOLLAR })]);
  new Thief(venue, "agent").play({ move: "churn", times: 40, leverage: 5, role: "maker", opening: 0.4, closing: 0 });
  t.ok(lost() > 96_900 && lost() <= 97_000, `${lost() - 96_000} USD are lost`);
});

t.test("X542: the first transaction of a second key's pause has the richest subaccounts", async (t) => {
  new Thief(venue, "owner").play({ move: "dust", count: 150 });
  venue.must(["owner", ...venue.marginOpening(9_000, 500 * DOLLAR)]);
  const isPaused = (subaccount) => venue.query(guards, "status", { ...ID, subaccount }).pause.length > 0;
  const before = [];
  const beforeSending = () => before.push([0, 1, 7, 9_000].filter(isPaused).length);
  const { subaccounts } = await sdkOf(venue, "second", { beforeSending }).pause({ owner: ID.owner });
  t.strictSame([before, subaccounts.length, subaccounts.every(isPaused)], [[0, 4], 154, true]);
});

t.test("X540: pauses that use up the work of every block delay no markout", async (t) => {
  buy(15_000);
  startFlood(venue, 6);
  moveTo(-0.5);
  venue.advance(5);
  t.ok(counted() > 4_800, `${counted()} of ${lost()} USD count`);
});

t.test("X540: behind a queue of others' markouts, a subaccount's next trade counts its own", async (t) => {
  const numbers = Array.from({ length: 700 }, (_, at) => 3_000 + at);
  const opening = (subaccount) => [...venue.marginOpening(subaccount, 100 * DOLLAR), { ...order(1, markPlus(0), "limit"), subaccount }];
  for (let at = 0; at < numbers.length; at += 100)
    venue.must(["dealer", order(-100, markPlus(0), "postOnly")], ["friend", ...numbers.slice(at, at + 100).flatMap(opening)]);
  venue.advance(1);
  buy(15_000);
  moveTo(-0.5);
  venue.must(["friend", order(15_000, markPlus(0), "postOnly")]);
  t.equal(filled(venue.execute([["agent", order(-15_000, markPlus(0), "limit", true)]], venue.timeMs + 4_000)), 15_000);
  t.ok(Math.abs(counted() - lost()) < 10, `${counted()} of ${lost()} USD count`);
});

t.test("X68: stops and amended quotes lose the limit and one close", async (t) => {
  const ways = {
    stops(sign, price, id) {
      const stop = { ...AT, id, side: sign > 0 ? "buy" : "sell", kind: "stop", isReduceOnly: false, limit: price, size: 8_000 };
      const placing = slotsOf(margin, "placeTrigger", { ...stop, triggerPrice: markPlus(0) + sign });
      venue.must(["friend", cancelAll(PERPETUAL), order(-sign * 8_000, price, "postOnly")], ["agent", placing]);
      moveTo(sign > 0 ? 0.01 : 0);
    },
    quotes(sign, price) {
      const none = { type: "quote", ...AT, layer: 0, bid: 0, bidSize: 0, ask: 0, askSize: 0, tillMs: 0, number: 0 };
      const quote = (at) => ["agent", { ...none, ...(sign > 0 ? { bid: at, bidSize: 8_000 } : { ask: at, askSize: 8_000 }) }];
      venue.must(quote(markPlus(-sign)));
      venue.must(quote(price), ["friend", order(-sign * 8_000, price, "immediateOrCancel")]);
    },
  };
  for (const [name, trade] of Object.entries(ways)) {
    venue.restore();
    for (let round = 0, sign = 1; round < 16; round++, sign = -sign) trade(sign, markPlus(0.4 * sign), round + 1);
    t.ok(lost() > 8_000 && lost() < 13_000, `${name} lose ${lost()} USD`);
  }
});

t.test("X121: midnight does not refill the loss limit", async (t) => {
  const thief = new Thief(venue, "agent");
  const secondsLeft = () => Math.floor((DAY_MS - (venue.timeMs % DAY_MS)) / 1_000);
  thief.wait(secondsLeft() - 200);
  while (secondsLeft() > 20) venue.advance(15);
  const churn = { move: "churn", times: 20, leverage: 5, role: "maker", opening: 0.2, closing: 0.2 };
  thief.play(churn);
  venue.advance(25);
  thief.play(churn);
  t.ok(secondsLeft() > 86_000 && lost() > 9_000 && lost() < 12_500, `${lost()} USD are lost`);
});

t.test("X122: without an index, a close far from the last mark is refused too", async (t) => {
  buy(15_000);
  for (let second = 0; second < 20; second++) venue.execute([], venue.timeMs + 1_000);
  const close = (price) => [
    ["agent", order(-15_000, price, "postOnly", true)],
    ["friend", order(15_000, price, "immediateOrCancel", true)],
  ];
  const fills = [-8, -2].map((percent) => filled(venue.execute(close(markPlus(percent)), venue.timeMs + 1)));
  t.strictSame([venue.contract().status, fills], ["stale", [0, 15_000]]);
});

t.test("X541: the safe account undoes the limits of a stolen second key, and a second handover can be struck", async (t) => {
  const safe = sdkOf(venue, "safe");
  const handOver = () => venue.must(["owner", venue.protection("safe", "safe", DAILY_DOLLARS)]);
  await sdkOf(venue, "second").setLimits({ ...ID, loss: "1000000 USD", monitor: idOf("friend") });
  handOver();
  new Thief(venue, "second").wait(172_800);
  await safe.setLimits({ ...ID, loss: "0 USD", monitor: null });
  await t.rejects(sdkOf(venue, "friend").pause(ID), { reason: "mayNotPause" });
  t.match(venue.query(guards, "status", ID), { lossUnits: 0 });
  handOver();
  await t.resolves(safe.strike({ owner: ID.owner }), "each would refill the daily limit");
});
