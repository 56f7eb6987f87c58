/** Durations in flags. */

import t from "tap";
import { durationOf, formatDuration, parseDuration } from "../../command/duration.ts";

t.test("parseDuration: units, their sums, and the unit of a plain number", async (t) => {
  const texts = {
    "150ms": 150,
    "2s": 2_000,
    "1.1s": 1_100,
    ".5s": 500,
    "1m": 60_000,
    "5 min": 300_000,
    "1m30s": 90_000,
    "2h": 7_200_000,
    "-5s": -5_000,
  };
  for (const [text, ms] of Object.entries(texts)) t.equal(parseDuration(text, "m"), ms, text);
  t.same([parseDuration("2", "ms"), parseDuration("2", "s"), parseDuration("0.5", "m")], [2, 2_000, 30_000]);
  for (const text of ["", "s", "2x", "1m30", "2M", "1,5s", "1..2s", "1e3"]) t.ok(Number.isNaN(parseDuration(text, "ms")), text);
});

t.test("formatDuration: the shortest exact form, which reads back", async (t) => {
  const times = [0, 0.5, 999, 1_500, 90_000, 600_000, 3_600_000, -5_000];
  t.same(times.map(formatDuration), ["0ms", "0.5ms", "999ms", "1.5s", "90s", "10m", "1h", "-5s"]);
  for (const ms of times) t.equal(parseDuration(formatDuration(ms), "s"), ms);
});

t.test("durationOf: outside its range or malformed, a usage error with the range and the plain unit", async (t) => {
  const flag = { name: "--duration", plainUnit: "s", minMs: 1_000, maxMs: 60_000 } as const;
  t.same([durationOf("1m", flag), durationOf("20", flag)], [60_000, 20_000]);
  for (const text of ["999ms", "61", "-5s", "soon"])
    t.throws(() => durationOf(text, flag), {
      code: "usage",
      message: /^--duration must be a duration from 1s to 1m.*plain number is seconds/,
    });
});
