/** `linearizable`, against a search through all orders and on listed histories, and the picture of its result. */

import { inspect } from "node:util";
import * as fc from "fast-check";
import t from "tap";
import { checkHistory } from "../../../chaos/history/checker.ts";
import { linearizable } from "../../../chaos/history/linearizable.ts";
import { States } from "../../../chaos/history/states.ts";
import { renderAnomaly } from "../../../chaos/report/summary/anomalies.ts";

const register = {
  init: () => 0,
  step(state, { name, input }) {
    if (name === "read") return { state, output: state };
    if (name === "write") return { state: input };
    return state === input ? { state: (input + 1) % 3, output: 1 } : { state, output: 0 };
  },
};

const queue = {
  init: () => [],
  step: (state, { name, input }) => (name === "write" ? { state: [...state, input] } : { state: state.slice(1), output: state[0] ?? 0 }),
};

/** A write may be dropped in silence, a "cas" takes any item, and a read counts the ones. */
const bag = {
  init: () => [],
  step(state, { name, input }) {
    if (name === "read") return { state, output: state.filter((item) => item === 1).length };
    if (name === "write") return [{ state: [...state, input].sort() }, ...(input === 1 ? [{ state }] : [])];
    return state.map((item, at) => ({ state: state.toSpliced(at, 1), output: item % 2 }));
  },
};

/** Each row has name, input, output, invocation and end. The outputs "unknown" and "failed" are outcomes. */
const historyOf = (rows) =>
  rows.map(([name, input, result, invoked, ended], client) => {
    const isOk = result !== "unknown" && result !== "failed";
    const times = { invoked, ended, invokedMs: invoked, endedMs: ended };
    return { client, name, input, outcome: isOk ? "ok" : result, output: isOk ? result : undefined, ...times };
  });

/** Tries every order of every subset that has the required calls. */
function hasOrder(model, left, required, state = model.init()): boolean {
  if (!left.some((call) => required.includes(call))) return true;
  return left.some((next) => {
    const isPassed = (other) => other.outcome === "ok" && other.ended < next.invoked;
    if (next.outcome === "failed" || left.some((other) => isPassed(other) && required.includes(other))) return false;
    const rest = left.filter((other) => other !== next && !isPassed(other));
    const fitting = [model.step(state, next)].flat().filter(({ output }) => next.outcome === "unknown" || output === next.output);
    return fitting.some((stepped) => hasOrder(model, rest, required, stepped.state));
  });
}

t.test("HC4, HC5: the verdict is that of a search through all orders, and no call of a violation can be spared", async (t) => {
  const row = fc.tuple(fc.constantFrom("read", "write", "cas"), fc.nat(2), fc.nat(2), fc.nat(7), fc.nat(12), fc.nat(6));
  for (const model of [register, queue, bag]) {
    const counts = { held: 0, violated: 0 };
    const agrees = (drawn): boolean => {
      const rows = drawn.map(([name, input, output, fate, at, lasts], index) => {
        const result = ["unknown", "unknown", "failed"][fate] ?? { read: output, cas: output % 2 }[name];
        return [name, input, result, 100 * at + index, 100 * (at + lasts) + 50 + index];
      });
      const history = historyOf(rows);
      const ok = history.filter(({ outcome }) => outcome === "ok");
      const { violation, calls, incomplete } = linearizable(model)(history);
      counts[violation === undefined ? "held" : "violated"]++;
      if (violation === undefined) return incomplete === undefined && hasOrder(model, history, ok);
      const before = ok.filter(({ ended }) => ended < Math.max(...calls.map((call) => call.ended)));
      const without = (spared) => calls.filter((call) => call !== spared);
      const isShortest = hasOrder(model, history, before) && calls.every((call) => hasOrder(model, history, without(call)));
      return !hasOrder(model, history, ok) && !hasOrder(model, history, calls) && isShortest;
    };
    await fc.assert(fc.property(fc.array(row, { minLength: 2, maxLength: 8, size: "max" }), agrees), { numRuns: 1_500 });
    t.ok(counts.held > 200 && counts.violated > 200, JSON.stringify(counts));
  }
});

t.test("HC4: calls that touch at one number overlap, and a call cannot end before it begins", async (t) => {
  const check = (...rows) => linearizable(register)(historyOf(rows));
  t.same(check(["write", 1, undefined, 0, 5], ["read", undefined, 0, 5, 6], ["read", undefined, 1, 7, 7]), { checked: 3 });
  t.match(check(["write", 1, undefined, 5, 5], ["read", undefined, 0, 6, 6], ["read", undefined, 1, 6, 6]), { violation: /these 2 calls/ });
  t.throws(() => check(["write", 1, undefined, 5, 4]), /cannot end before/);
  t.throws(() => check(["write", 1, "unknown"]), /needs the numbers/);
});

t.test("HC4: 0 and -0 are one output, as they are one state", async (t) => {
  for (const wrap of [(value) => value, (value) => ({ value })]) {
    const history = historyOf([
      ["write", wrap(-0), undefined, 0, 1],
      ["read", undefined, wrap(-0), 2, 3],
    ]);
    t.same(linearizable({ ...register, init: () => wrap(0) })(history), { checked: 2 });
  }
});

t.test("HC4: a call of unknown outcome may have taken any of the model's alternatives, and only one", async (t) => {
  const before = [
    ["write", 0, undefined, 0, 1],
    ["write", 1, undefined, 2, 3],
    ["read", undefined, 1, 4, 5],
    ["cas", undefined, "unknown", 6, 7],
  ];
  const holds = (...after) => linearizable(bag)(historyOf([...before, ...after])).violation === undefined;
  t.ok(holds(["read", undefined, 0, 8, 9]));
  t.ok(holds(["read", undefined, 0, 8, 9], ["cas", undefined, 0, 10, 11]));
  t.notOk(holds(["read", undefined, 0, 8, 9], ["cas", undefined, 1, 10, 11]));
});

/** Writes of 1 to `count`, each with a read after it. */
const roundsOf = (count: number) =>
  Array.from({ length: count }, (_, n) => [
    ["write", n + 1, undefined, 4 * n, 4 * n + 1],
    ["read", undefined, n + 1, 4 * n + 2, 4 * n + 3],
  ]).flat();

t.test("HC5: a stale read among 200 calls is shown by two, as text and as a picture", async (t) => {
  const history = historyOf([...roundsOf(100), ["write", "<b>", undefined, 400, 401], ["read", undefined, 100, 402, 403]]);
  const { checks, anomalies } = await checkHistory(history, { register: linearizable(register) });
  t.same(checks[0].detail.split("\n    "), [
    "No order of these 2 calls fits the model, whichever other recent calls took effect.",
    "client 200, 0.400 to 0.401 s: write('<b>') → undefined",
    "client 201, 0.402 to 0.403 s: read() → 100",
  ]);
  t.match(renderAnomaly(anomalies[0]), /write\(&#39;&lt;b&gt;&#39;\).*class="call".*read\(\) → 100.*class="violation"/s);
});

t.test("HC4: many reads at once, and many writes of unknown outcome, stay within a small budget", async (t) => {
  const unknown = Array.from({ length: 40 }, (_, n) => ["write", n + 1, "unknown", n, 100 + n]);
  const reads = Array.from({ length: 40 }, (_, n) => ["read", undefined, 7, 200 + n, 300 + n]);
  const check = linearizable({ ...register, stepsMax: 3_000_000 });
  t.same(check(historyOf([...unknown, ...reads])), { checked: 40 });
  t.match(check(historyOf([...unknown, ...reads, ["read", undefined, 0, 400, 401]])), { violation: /^No order of these 2 calls/ });
});

t.test("HC4: a search that uses up its budget is unchecked, and one for each key needs less", async (t) => {
  const writes = Array.from({ length: 14 }, (_, n) => ["write", n, undefined, n, 100 + n]);
  const history = historyOf([...writes, ["read", 3, 99, 200, 201]]);
  const model = { ...register, stepsMax: 10_000 };
  const { checks } = await checkHistory(history, { whole: linearizable(model), keyed: linearizable({ ...model, keyOf: (c) => c.input }) });
  t.match(checks, [{ outcome: "unchecked", isRequired: true, detail: /used up its 10000 steps/ }, { outcome: "violated" }]);
  const long = historyOf([...roundsOf(100), ["read", undefined, 99, 400, 401]]);
  t.match(linearizable(model)(long), { violation: /Fewer may show it too/ }, "a violation stays one if only its shortening runs out");
});

t.test("HC4: a model whose mistake would make the result wrong is refused", async (t) => {
  const history = historyOf(roundsOf(1));
  const cases = [
    [{ init: () => [], step: (state) => ({ state, output: void state.push(1) }) }, /step has changed its state/],
    [{ init: () => ({ log: new Set() }), step: (state) => ({ state: { ...state }, output: void state.log.add(1) }) }, /step has changed/],
    [{ ...register, init: () => new Date() }, /an instance of a class/],
    [{ ...register, step: () => [true, 1] }, /step must return/],
    [{ ...register, step: (state) => [{ state }, undefined] }, /step must return/],
    [{ ...register, keyOf: () => ({}) }, /keyOf must return/],
    [{ step: register.step }, /takes \{ init, step \}/],
  ];
  for (const [model, message] of cases) t.throws(() => linearizable(model)(history), message);
});

t.test("HC4: states have one key exactly if they are equal, whatever the order of their members", async (t) => {
  const leaf = fc.constantFrom(0, 1, "1", 1n, null, undefined);
  const kindsOf = (member) => {
    const pairs = fc.array(fc.tuple(fc.constantFrom("a", "b", "c"), member), { maxLength: 3 });
    const list = fc.array(member, { maxLength: 3 });
    return fc.oneof(
      list,
      list.map((each) => new Set(each)),
      pairs.map((each) => new Map(each)),
      pairs.map(Object.fromEntries),
    );
  };
  const values = await fc.sample(kindsOf(fc.oneof(leaf, leaf, kindsOf(leaf))), { seed: 1, numRuns: 600 });
  const reversed = (value) => {
    if (Array.isArray(value)) return value.map(reversed);
    if (value instanceof Set) return new Set(reversed([...value]).reverse());
    if (value instanceof Map) return new Map(reversed([...value]).reverse());
    return Object(value) === value ? Object.fromEntries(reversed(Object.entries(value)).reverse()) : value;
  };
  const states = new States({ steps: Number.POSITIVE_INFINITY });
  let before: unknown;
  const keys = values.map((value) => (before = states.find(value, before)));
  t.ok(values.every((value, at) => states.find(reversed(value), keys[at + 1]) === keys[at]));
  const texts = values.map((value) => inspect(value, { sorted: true }));
  t.ok(texts.every((left, at) => texts.every((right, other) => (left === right) === (keys[at] === keys[other]))));
});

t.test("HC4: a lost write among 31 calls is found in a set, a map and an object", async (t) => {
  const adds = Array.from({ length: 30 }, (_, n) => ["add", `k${n}`, undefined, n + 3 * Math.floor(n / 3), n + 3 * Math.floor(n / 3) + 3]);
  const pairsOf = (keys) => keys.map((key) => [key, true]);
  const forms = [
    [(keys) => new Set(keys), (state, key) => new Set([...state, key])],
    [(keys) => new Map(pairsOf(keys)), (state, key) => new Map([...state, [key, true]])],
    [(keys) => Object.fromEntries(pairsOf(keys)), (state, key) => ({ ...state, [key]: true })],
  ];
  for (const [of, add] of forms) {
    const step = (state, { name, input }) => (name === "add" ? { state: add(state, input) } : { state, output: state });
    const check = (keys) =>
      linearizable({ init: () => of([]), step, stepsMax: 200_000 })(historyOf([...adds, ["read", 0, of(keys), 98, 99]]));
    const all = adds.map(([, key]) => key);
    t.same(check(all.toReversed()), { checked: 31 });
    t.match(check(all.toSpliced(4, 1)), { violation: /^No order/ });
  }
});

t.test("HC4: a step reads only what is new in a state, and a change of a large one is still refused", async (t) => {
  let reads = 0;
  const itemOf = (n) => Object.defineProperty({}, "text", { enumerable: true, get: () => `item ${n}${++reads > 0 ? "" : "?"}` });
  const history = historyOf(Array.from({ length: 3_000 }, (_, n) => ["append", n, undefined, 2 * n, 2 * n + 1]));
  const step = (state, { input }) => ({ state: { items: [...state.items, itemOf(input)] } });
  t.same(linearizable({ init: () => ({ items: [] }), step })(history), { checked: 3_000 });
  t.ok(reads < 200_000, `${reads} reads, of 4.5 million items in all states`);
  const once = (state, call) => (call.input === 1_999 ? { state, output: void state.items.pop() } : step(state, call));
  t.throws(() => linearizable({ init: () => ({ items: [] }), step: once })(history.slice(0, 2_000)), /step has changed its state/);
});

t.test("HC4: the search stops at the first key that fails, however hard another one is", async (t) => {
  const hard = [...Array.from({ length: 20 }, (_, n) => ["write", n + 1, undefined, n, 100 + n]), ["read", undefined, 99, 200, 201]];
  const stale = [...roundsOf(20), ["read", undefined, 19, 80, 81]].map((row) => row.with(3, row[3] + 300).with(4, row[4] + 300));
  let steps = 0;
  const step = (state, call) => ++steps && register.step(state, call);
  const { calls } = linearizable({ ...register, step, keyOf: ({ invoked }) => Number(invoked >= 300) })(historyOf([...hard, ...stale]));
  t.same([calls.map(({ invoked }) => invoked), steps < 20_000], [[380, 378], true]);
});
