/** The learned detector: its features and alarms on made flow, and its figures on Nasdaq's messages. */

import { existsSync, readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import t from "tap";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { parseRecording, withOwners } from "../commands/recording.ts";
import { messageOf } from "../commands/surveil_node.ts";
import { evaluate, isDetectorBetter } from "../detector/evaluation.ts";
import { FEATURES, windowsOf } from "../detector/features.ts";
import { Reversals } from "../detector/flow.ts";
import { ruleMeasuresOf } from "../detector/plain_rules.ts";
import { seededRandom } from "../detector/random.ts";
import { Surveillance } from "../detector/surveillance.ts";

const NASDAQ = vectorPath("markets/nasdaq-aapl-messages.csv.gz");
const fill = (buyer, seller, taker, more = {}) => ({
  type: "fill",
  timeMs: 0,
  height: 1,
  market: 1,
  price: 100,
  size: 10,
  buyer,
  seller,
  taker,
  ...more,
});

function calmFlow(minutes) {
  const random = seededRandom(7);
  const between = (low, high) => low + Math.floor(random() * (high - low + 1));
  return Array.from({ length: 120 * minutes }, (_, at) =>
    fill(`b${between(1, 10)}`, `s${between(1, 10)}`, random() < 0.5 ? "buy" : "sell", {
      timeMs: 500 * at,
      height: at,
      price: between(999, 1_001),
      size: between(5, 20),
    }),
  );
}

function alarmsOf(flow) {
  const surveillance = new Surveillance({ seed: 1, alarmPart: 0, learnMs: 600_000, windowMs: 60_000 });
  const alarms = flow.flatMap((message) => {
    const found = surveillance.advance(message.timeMs);
    surveillance.windows.add(message);
    return found;
  });
  return { alarms, threshold: surveillance.detector.threshold, counts: surveillance.counts };
}

t.test("X128: an account far from all in training is named with its reasons, and changes no threshold", async (t) => {
  const calm = calmFlow(13);
  const before = alarmsOf(calm);
  const mistake = fill("careless", "s1", "buy", { timeMs: 660_000, height: 1_320, price: 1_100, size: 5_000 });
  const after = alarmsOf(calm.toSpliced(1_320, 0, mistake));
  t.same(before.counts, { learned: 200, scored: 40, alarms: 0 });
  t.equal(after.threshold, before.threshold);
  const alarm = after.alarms.find(({ account }) => account === "careless");
  t.equal(alarm.startMs, 660_000);
  t.ok(alarm.reasons.some(({ feature, value, highest }) => feature === FEATURES[3] && value > 100 * highest));
});

t.test("X128: a maker whose quote is hit has no loss and no bad price", async (t) => {
  const rows = windowsOf([fill("a", "b", "buy"), fill("maker", "taker", "sell", { timeMs: 60_000, price: 110 })], 60_000);
  t.same(rows.find(({ account }) => account === "maker").values.slice(0, 4), [0, 0, 0, 0]);
});

t.test("X128: the stream's events become messages, without those that nobody sent", async (t) => {
  const order = { timeMs: 5, height: 2, market: 1, price: 9, size: 3, side: "buy", owner: "aa", subaccount: 1 };
  t.match(messageOf({ ...order, type: "rested" }), { type: "order", account: "aa/1", side: "buy", price: 9 });
  t.match(messageOf({ ...order, type: "gone", why: "cancelled" }), { type: "cancel" });
  t.match(messageOf({ ...order, type: "rested", isReduced: true }), { type: "cancel", account: "aa/1" }, "X238: a reduction");
  t.match(messageOf({ ...order, type: "fill", buyer: order, seller: { owner: "bb", subaccount: 0 } }), { buyer: "aa/1", seller: "bb/0" });
  t.same(
    [
      { type: "gone", why: "time" },
      { type: "rested", owner: undefined },
    ].map((each) => messageOf({ ...order, ...each })),
    [undefined, undefined],
  );
});

t.test("X129, X56: a reversal needs another's taker in between, a better price, and one block", async (t) => {
  const [first, victim, back] = [fill("a", "m", "buy"), fill("v", "m", "buy", { price: 101 }), fill("m", "a", "sell", { price: 101 })];
  const found = (...fills) => fills.map(Reversals.prototype.advance, new Reversals()).at(-1);
  t.same(found(first, victim, back), 10);
  t.same(
    [
      found(victim, first, back),
      found(first, first, back),
      found(first, victim, { ...back, price: 100 }),
      found(first, victim, { ...back, height: 2 }),
    ],
    [0, 0, 0, 0],
  );
});

t.test("X129: each plain rule's measure is 1 at its limit", async (t) => {
  const measures = (...flow) =>
    ruleMeasuresOf([fill("x", "y", "buy"), ...flow])
      .find(({ account }) => account === "a")
      .values.map((value) => +value.toFixed(6));
  t.same(measures(fill("a", "m", "buy", { price: 110, size: 100 })), [1, 1, 0, 0]);
  t.same(measures(fill("a", "m", "buy", { size: 500 }), fill("m", "a", "sell", { size: 500 })), [0, 0, 1, 0]);
});

t.test("X129: a recording reads the same with a header and semicolons, and a mistake names its line", async (t) => {
  const expected = [{ timeMs: 34_200_500, type: "fill", id: 7, size: 18, price: 585.33, side: "sell" }];
  t.same(parseRecording("34200.5,4,7,18,5853300,-1\n34201,7,0,0,-1,-1\n"), expected);
  t.same(parseRecording("time;type;id;size;price;side\r\n34200,5;4;7;18;5853300;-1\r\n"), expected);
  t.throws(() => parseRecording("34200.5,4,7,18,5853300,-1\n34201,9,7,18,5853300,1\n"), /line 2/);
  t.throws(() => evaluate(calmFlow(5), { seed: 1, alarmPart: 0, casesPerKind: 1 }), /needs 10 minutes/);
});

t.test(
  "X129: on Nasdaq's messages the detector does not beat the rules, which is why it only advises",
  { skip: !existsSync(NASDAQ) },
  async (t) => {
    const flow = withOwners(parseRecording(gunzipSync(readFileSync(NASDAQ)).toString()), { accounts: 200, seed: 1 });
    const result = evaluate(flow, { seed: 1, alarmPart: 0, casesPerKind: 5 });
    t.equal(result.trainingMessages + result.testMessages, 91_997);
    t.ok(result.rulesAtEqualAlarms.falseAlarms <= result.detector.falseAlarms);
    t.ok(result.detectorAtEqualAlarms.falseAlarms <= result.rules.falseAlarms);
    t.notOk(isDetectorBetter(result));
  },
);
