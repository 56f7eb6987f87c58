/** The forecast: its model and gate on recorded and made series, what it drives in a node, and the files that it reads. */

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { createStream } from "../../../chaos/trace/streams.ts";
import { createAdmissionControl } from "../../../node/ingress/admission_control.ts";
import { ADMISSION_LIMITS } from "../../../node/limits.ts";
import { vectorPath } from "../../../test/support/vectors.ts";
import { accuracyOnSeries } from "../forecast/accuracy.ts";
import { Forecaster, GATE_STEPS } from "../forecast/forecaster.ts";
import { LoadForecast } from "../forecast/load_forecast.ts";
import { readLoadSeries } from "../node/load_series.ts";
import { startFees } from "../node/service.ts";
import { FeeFixture } from "./fee_fixture.ts";

const TRADES = vectorPath("scale/load/trades_per_second.csv");
const DAY_ROWS = 23_400;

function noise(length, seed = 1) {
  const stream = createStream(seed, "noise");
  return Array.from({ length }, () => stream.below(40));
}

function walk(length, seed) {
  const stream = createStream(seed, "walk");
  let level = 1_000;
  return Array.from({ length }, () => (level = Math.abs(level + stream.between(-20, 20))));
}

t.test(
  "FE8: on the last three days of real trades, the error is at most 0.82 of the last value's",
  { skip: !existsSync(TRADES) },
  async (t) => {
    const { errorRatio, covered, isOn } = accuracyOnSeries(readLoadSeries(TRADES).counts, { windowSteps: 10, skip: 2 * DAY_ROWS });
    t.ok(errorRatio <= 0.82, `${errorRatio}`);
    t.ok(covered >= 0.88 && covered <= 0.92, `${covered}`);
    t.ok(isOn);
  },
);

t.test("FE9: the score is that of the forecasts as they were given", async (t) => {
  const counts = noise(300);
  const forecaster = new Forecaster(10);
  const given = counts.map((count) => forecaster.observe(count));
  const outcomes = given.slice(0, -10).map((each, at) => [each, counts.slice(at + 1, at + 11).reduce((a, b) => a + b) / 10]);
  const sum = (of) => outcomes.reduce((total, [each, actual]) => total + of(each, actual), 0);
  t.same(forecaster.score, {
    count: 290,
    error: sum(({ mean }, actual) => Math.abs(actual - mean)),
    lastValueError: sum(({ lastValue }, actual) => Math.abs(actual - lastValue)),
    covered: sum(({ upperBound }, actual) => Number(actual <= upperBound)),
    on: 0,
  });
});

t.test("FE9: the gate stays off on a random walk, a constant and no load", async (t) => {
  for (const counts of [walk(5_000, 1), walk(5_000, 2), Array(2_000).fill(7), Array(2_000).fill(0)])
    t.match(accuracyOnSeries(counts, { windowSteps: 1 }), { onPart: 0, isOn: false });
});

t.test("FE9: the gate opens no sooner than 600 steps, and closes when the load turns against the model", async (t) => {
  const forecaster = new Forecaster(10);
  const calm = noise(2_000).map((count) => forecaster.observe(count).isOn);
  t.ok(calm.indexOf(true) >= GATE_STEPS);
  t.ok(calm.at(-1));
  const pulses = Array.from({ length: 60 }, (_, step) => forecaster.observe(step % 10 === 0 ? 4_000 : 0));
  t.notOk(pulses.at(-1).isOn, "within a minute");
  const after = noise(12_000, 2).map((count) => forecaster.observe(count));
  t.match(after.at(-1), { isOn: true }, "it recovers");
  t.ok(after.at(-1).upperBound < 40);
});

t.test("FE11: steps follow block time, and a long pause costs bounded work", async (t) => {
  const forecast = new LoadForecast(500);
  const prices = { transaction: 20, gas: 3, sealed: 0, blob: 0 };
  const use = { paid: { transaction: 3_000, gas: 0, sealed: 0, blob: 0 }, urgent: { transaction: 1_000 } };
  for (const timeMs of [1_000, 1_499, 1_500]) forecast.record(timeMs, { use, prices, floors: prices });
  t.same(forecast.series.transaction.history, [{ timeMs: 1_500, price: 20, use: 12, forecast: null, upperBound: null }]);
  t.equal(forecast.urgentPerSecond, 4, "the last value, since the gate is off");
  forecast.record(2 ** 50, { use, prices, floors: prices });
  t.equal(forecast.series.transaction.history.length, 120);
  t.equal(forecast.urgentPerSecond, 0);
});

t.test("FE10, FE11: an open gate raises the advice, and roots are equal with any forecast", async (t) => {
  const nodes = [undefined, 100, 60_000].map((forecastStepMs) => {
    const fixture = new FeeFixture({ transactionTarget: 6 });
    return { fixture, service: forecastStepMs && startFees({ ledger: fixture.ledger, forecastStepMs }) };
  });
  const [, on, off] = nodes;
  const raised = new Set();
  for (const count of noise(800).map((each) => (each < 30 ? 0 : 3))) {
    const roots = nodes.map(({ fixture, service }) => {
      const result = fixture.execute(
        Array.from({ length: count }, () => fixture.open(10 ** 6)),
        { afterMs: 100 },
      );
      service?.onExecuted({ timeMs: fixture.timeMs }, result);
      return result.stateRoot;
    });
    if (roots[0] === undefined || new Set(roots.map(String)).size > 1) return t.fail("the roots differ");
    const [learned, plain] = [on, off].map(({ service }) => service.advise(service.tariff, "open").transaction);
    raised.add(`${on.service.forecast.boundOf("transaction") === undefined ? "off" : "on"} ${Math.sign(learned - plain)}`);
  }
  t.same([...raised].filter((each) => each !== "on 0").sort(), ["off 0", "on 1"]);
});

t.test("FE11, W1: admission control keeps 10 to 50 % of its bound free for the expected priority work", async (t) => {
  const { workPerSecondMin, waitMsMax } = ADMISSION_LIMITS;
  const full = (waitMsMax * workPerSecondMin) / 1_000;
  for (const [priorityPart, freePart] of [
    [undefined, 0],
    [0, 0.1],
    [0.3, 0.3],
    [40, 0.5],
  ]) {
    const codeAt = (count) =>
      createAdmissionControl({
        lane: "open",
        limits: ADMISSION_LIMITS,
        waiting: () => ({ count, bytes: 0 }),
        expectedUrgentPerSecond: () => priorityPart && priorityPart * workPerSecondMin,
        validatorCount: 1,
        deltaMs: () => 100,
        nowMs: () => 0,
        random: () => 0.5,
      })
        .admissionRequest()
        .enter({ client: "a", work: 1, offer: 0 })?.code;
    const bound = full * (1 - freePart);
    t.same([codeAt(bound - 1), codeAt(1.5 * bound + 1)], [undefined, "busy"]);
    t.equal(codeAt(bound + 1), "busy", `with ${priorityPart} of the capacity expected`);
  }
});

t.test("FE12: a load series as spreadsheets save it reads like a clean one, and a mistake names its line", async (t) => {
  const directory = t.testdir();
  const read = (content, columns) => {
    writeFileSync(join(directory, "load.csv"), content);
    return readLoadSeries(join(directory, "load.csv"), columns).counts;
  };
  const clean = "a,b\n1200,3\n0,0\n5,1\n7,0\n";
  for (const content of [
    clean,
    "1203\n0\n6\n7",
    Buffer.from(`\ufeff${clean.replaceAll(",", "\t").replaceAll("\n", "\r\n")}`, "utf16le"),
    "Load report\n\nrow;a;b\n1;1.200,0;3\n2;0,0;0\n3;5,0;1\n4;7,0;0\nTotal;1.212;4\n",
    'time,a,b\n09:30:00,"1,200",3\n09:30:01,0,0\n09:30:02,5,1\n09:30:03,7,0\n',
  ])
    t.same(read(content), [1_203, 0, 6, 7]);
  t.same(read(clean, "B"), [3, 0, 1, 0]);
  t.throws(() => read("a,b\n1,2\n-3,4\n"), /line 3: "-3" in column "a" is no count/);
  t.throws(() => read("a,b\n1,2\n3,\n5,6\n"), /line 3: "" in column "b"/);
  t.throws(() => read("a,b\n#DIV/0!,2\n3,4\n5,6\n"), /line 2: "#DIV\/0!"/);
  t.same(read("timestamp,n\n41821,3\n41821.5,4\n"), [3, 4]);
  t.throws(() => read("5,1\n7,2\n5,3\n"), /holds no times/);
  t.throws(() => read("a\n0\n0\n"), /no count above 0/);
});
