/** The checks of the consistency workload on histories that are listed or drawn, and their export. */

import * as fc from "fast-check";
import t from "tap";
import { checkHistory } from "../../../chaos/history/checker.ts";
import { formatHistory } from "../../../chaos/history/edn.ts";
import { CONSISTENCY_CHECKERS, registerFieldsOf } from "../../../testnet/scenarios/consistency/checks.ts";

/** "a cas 0" and "a read" invoke. "a ok", "a higher", "a lower", "a never" and "a info" end a write, and "a 3" a read. "@5" is a height. */
function historyOf(text: string, healIndex = 0) {
  const steps = text.split(", ");
  const calls = [];
  for (const [at, step] of steps.entries()) {
    const [who, word, more = "@1"] = step.split(" ");
    const client = "abcde".indexOf(who);
    const height = Number(more.slice(1));
    if (word === "cas" || word === "read") {
      const open = { outcome: "unknown", invoked: at, invokedMs: at, ended: steps.length + at, endedMs: steps.length };
      calls.push({ client, name: word, input: word === "cas" ? Number(more) : undefined, isAfterHeal: at >= healIndex, ...open });
      continue;
    }
    const mismatch = { outcome: "failed", error: word, output: { height } };
    const ends = { ok: { outcome: "ok", output: { height } }, higher: mismatch, lower: mismatch, never: { outcome: "failed" }, info: {} };
    const end = ends[word] ?? { outcome: "ok", output: { value: Number(word), height } };
    Object.assign(
      calls.findLast((call) => call.client === client),
      { ...end, ended: at, endedMs: at },
    );
  }
  return calls;
}

const checksOf = async (text: string, healIndex = 0) => (await checkHistory(historyOf(text, healIndex), CONSISTENCY_CHECKERS)).checks;
const violatedBy = async (text: string) => (await checksOf(text)).flatMap(({ name, outcome }) => (outcome === "violated" ? name : []));

t.test("CF13: each anomaly violates its check, and what the model allows violates none", async (t) => {
  const cases = [
    ["a stale read of another client", "a cas 0, a ok, b read, b 0"],
    ["a write without a result takes effect late", "a cas 0, a info, b cas 1, b lower, b read, b 1"],
    ["results arrive out of order", "a cas 0, b cas 1, b ok, a ok"],
    ["two winners", "a cas 0, b cas 0, a ok, b ok", "linearizableWrites"],
    ["a lost write", "a cas 0, a ok, b cas 1, b lower", "linearizableWrites"],
    ["a write that was never to happen", "a cas 0, a never, b read, b 1", "linearizableWrites"],
    ["a read of the future", "b read, b 1, a cas 0, a ok", "linearizableWrites"],
    ["a read below the first value", "b read, b -1", "linearizableWrites"],
    ["a value from before the own write", "a cas 0, a ok, a read, a 0", "readYourWrites"],
    ["a height from before the own failed write", "a cas 1, a lower @5, a read, a 0 @4", "readYourWrites"],
    ["a value goes back", "a cas 0, b read, b 1, b read, b 0", "monotonicReads"],
    ["a height goes back", "b read, b 0 @5, b read, b 0 @4", "monotonicReads"],
  ];
  for (const [title, text, ...violated] of cases) t.same(await violatedBy(text), violated, title);
  t.has(await checksOf("a cas 0, a info"), new Array(3).fill({ outcome: "unchecked", isRequired: true }));
});

t.test("CF13: a check is unchecked unless a call that began after the heal has a result", async (t) => {
  const before = "a cas 0, a ok, a read, a 1, a read, a 1, b cas 0";
  const cases = [
    ["b higher, a cas 1, a info, a cas 1, a never, a read, a never", "unchecked unchecked unchecked"],
    ["a cas 1, a info, a read, a 1", "unchecked held held"],
    ["a cas 0, a higher, a read, a never", "held unchecked unchecked"],
    ["a cas 1, a ok, a read, a 2", "held held held"],
    ["b ok", "violated unchecked unchecked"],
  ];
  for (const [after, expected] of cases) {
    const checks = await checksOf(`${before}, ${after}`, before.split(", ").length);
    t.equal(checks.map(({ outcome }) => outcome).join(" "), expected, after);
  }
});

/** Tries every order. */
function isLinearizable(left, value = 0): boolean {
  if (left.every(({ end }) => end === "info")) return true;
  return left.some((next) => {
    const { from, end, beginAt } = next;
    if (left.some((other) => other.end !== "info" && other.endAt < beginAt)) return false;
    const fits = { ok: value === from, info: value === from, higher: value > from, lower: value < from, never: true }[end];
    const rest = left.filter((other) => other !== next);
    return fits && isLinearizable(rest, value + Number(end === "ok" || end === "info"));
  });
}

t.test("CF13: linearizableWrites agrees with a search through all orders", async (t) => {
  const write = fc.record({
    from: fc.nat(2),
    end: fc.constantFrom("ok", "ok", "info", "higher", "lower", "never"),
    at: fc.nat(9),
    lasts: fc.nat(9),
  });
  const outcomes = (await fc.sample(fc.array(write, { minLength: 2, maxLength: 5 }), { seed: 13, numRuns: 2_000 })).map(async (drawn) => {
    const writes = drawn.map((each) => ({ ...each, beginAt: each.at, endAt: each.at + each.lasts + 0.5 }));
    const steps = writes.flatMap(({ from, end, beginAt, endAt }, client) => [
      [beginAt, `${"abcde"[client]} cas ${from}`],
      [endAt, `${"abcde"[client]} ${end}`],
    ]);
    const text = steps
      .sort(([left], [right]) => left - right)
      .map(([, step]) => step)
      .join(", ");
    const expected = isLinearizable(writes);
    return expected === ((await violatedBy(text)).length === 0) ? expected : text;
  });
  t.same(new Set(await Promise.all(outcomes)), new Set([true, false]));
});

t.test("CF14: formatHistory: a client is a new process after a call without a result", async (t) => {
  t.same(formatHistory(historyOf("b cas 0, b info, b read, b 1 @7, a cas 0, a higher @8"), 4, registerFieldsOf).split("\n"), [
    "{:index 0, :time 0, :type :invoke, :process 1, :f :cas, :value [0 1], :client 1}",
    "{:index 1, :time 1000000, :type :info, :process 1, :f :cas, :value [0 1], :client 1}",
    "{:index 2, :time 2000000, :type :invoke, :process 5, :f :read, :value nil, :client 1}",
    "{:index 3, :time 3000000, :type :ok, :process 5, :f :read, :value 1, :client 1, :height 7}",
    "{:index 4, :time 4000000, :type :invoke, :process 0, :f :cas, :value [0 1], :client 0}",
    "{:index 5, :time 5000000, :type :fail, :process 0, :f :cas, :value [0 1], :client 0, :height 8, :error :higher}",
    "",
  ]);
});

t.test("CF13: a long history with many writes of unknown outcome is decided", async (t) => {
  const round = (n) => `a cas ${n}, b cas ${n}, c read, c ${n + 1}, b ${n % 10 === 0 ? "info" : "higher"}, a ok`;
  const calls = Array.from({ length: 500 }, (_, n) => round(n)).join(", ");
  t.has((await checksOf(calls))[0], { outcome: "held", count: 500 });
  t.match((await checksOf(`${calls}, d cas 499, d ok`))[0], { outcome: "violated", detail: /^No order of these 2 calls/ });
});
