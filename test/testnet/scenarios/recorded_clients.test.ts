/** Recorded clients and their checkers, without a cluster. */

import { equal } from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as wait } from "node:timers/promises";
import { runInNewContext } from "node:vm";
import t from "tap";
import { checkHistory } from "../../../chaos/history/checker.ts";
import { ednOf } from "../../../chaos/history/edn.ts";
import { describeCall } from "../../../chaos/history/history.ts";
import { linearizable } from "../../../chaos/history/linearizable.ts";
import { failed } from "../../../chaos/history/recorder.ts";
import { createRecordedClients } from "../../../testnet/scenarios/recorded/clients.ts";
import { createDuringFaults } from "../../../testnet/scenarios/recorded/during_faults.ts";

const never = () => new Promise(() => undefined);

async function run(clients, { checkers = {}, callDeadlineMs = 60_000, isHealed = () => true, during, ...options } = {}) {
  const cluster = { urls: [], builderUrls: [], chainId: "", accounts: [], signal: new AbortController().signal };
  const suite = { clients, checkers, pauseMsMax: 0, callDeadlineMs };
  const recorded = createRecordedClients(suite, { cluster, seed: 1, isHealed, settleMsMax: 60_000, ...options });
  recorded.start();
  await during?.(recorded.faults);
  await recorded.end();
  return recorded.check();
}

t.test("HC1, CF14: a call is failed only if it says so, and unknown if it throws or never returns", async (t) => {
  const input = { key: 'a "b"\n', "no word": [1n, Uint8Array.of(1), new Set([null])] };
  let isAborted = false;
  async function client({ call }) {
    await call("put", input, () => 5);
    input.key = "changed";
    await call("put", 1, () => failed("full"));
    await call("put", 2, () => Promise.reject(new Error("reset")));
    await call("put", 3, (signal) => new Promise(() => signal.addEventListener("abort", () => (isAborted = true))));
    await call("put", 4, () => undefined);
  }
  const { calls, text, checks } = await run([client], { callDeadlineMs: 20 });
  t.same([calls.map(({ outcome }) => outcome), isAborted], [["ok", "failed", "unknown", "unknown", "ok"], true]);
  t.has(checks, [{ name: "clientCalls", outcome: "held", count: 5 }]);
  t.same(text.replaceAll(/:index \d+, :time \d+, |, :client 0/g, "").split("\n"), [
    '{:type :invoke, :process 0, :f :put, :value {:key "a \\"b\\"\\n", "no word" [1N "0x01" #{nil}]}}',
    "{:type :ok, :process 0, :f :put, :value 5}",
    "{:type :invoke, :process 0, :f :put, :value 1}",
    '{:type :fail, :process 0, :f :put, :value 1, :error "full"}',
    "{:type :invoke, :process 0, :f :put, :value 2}",
    '{:type :info, :process 0, :f :put, :value 2, :error "reset"}',
    "{:type :invoke, :process 1, :f :put, :value 3}",
    '{:type :info, :process 1, :f :put, :value 3, :error "deadline"}',
    "{:type :invoke, :process 2, :f :put, :value 4}",
    "{:type :ok, :process 2, :f :put, :value nil}",
    "",
  ]);
});

t.test("a call names the validators that have responded to it, and no other server", async (t) => {
  const urls = [];
  for (let count = 0; count < 3; count++) {
    const server = createServer((_, response) => response.setHeader("connection", "close").end()).listen(0, "127.0.0.1");
    await once(server, "listening");
    t.teardown(() => server.close());
    urls.push(`http://127.0.0.1:${server.address().port}`);
  }
  const asking =
    (...order) =>
    async ({ call }) => {
      await call("read", undefined, async () => {
        for (const at of order) await (await fetch(`${urls[at]}/v1/status`)).text();
        return 1;
      });
    };
  const serving = () => urls.slice(0, 2).map((rpc, validator) => ({ validator, rpc }));
  const { calls } = await run([asking(1), asking(0, 1, 0), asking(2)], { serving });
  const described = calls.toSorted((left, right) => left.client - right.client).map(describeCall);
  t.same(described, ["read() → 1 from V1", "read() → 1 from V1, then V0", "read() → 1"]);
});

async function looping({ call, isRunning }) {
  while (isRunning()) await call("get", "12345678", () => 1);
}

t.test("CF20: clients run until their fourth call after the heal, and let timers run", async (t) => {
  let isHealed = false;
  const running = run([looping, looping], { isHealed: () => isHealed });
  await wait(10);
  isHealed = true;
  const { calls } = await running;
  t.equal(calls.filter(({ isAfterHeal }) => isAfterHeal).length, 8);
});

/** Runs a client that writes and reads, beside a sound one. The heal follows its first round, and `act` then handles its calls. */
function runHealed(act, settleMsMax: number) {
  let isHealed = false;
  async function client({ call, isRunning }) {
    while (isRunning()) {
      for (const name of ["write", "read"]) await call(name, 1, () => (isHealed ? act(name) : 1));
      isHealed = true;
    }
  }
  return run([looping, client], { isHealed: () => isHealed, settleMsMax, callDeadlineMs: 200 });
}

const closed = () => Promise.reject(new Error("closed"));

t.test("CF20: a client or a kind of call that never works again after the heal leaves the run unchecked", async (t) => {
  const cases = [
    [closed, /^client 1 had no result after the heal; its last error: closed$/],
    [() => failed("refused"), /^client 1 had no result after the heal; its last error: refused$/],
    [(name) => (name === "read" ? closed() : 1), /^"read" had no result after the heal; its last error: closed$/],
  ];
  const runs = await Promise.all(cases.map(([act]) => runHealed(act, 300)));
  for (const [at, [, detail]] of cases.entries()) t.match(runs[at].checks, [{ outcome: "unchecked", isRequired: true, detail }]);
});

t.test("CF20: the run waits for a client that recovers late, and a kind of call may be refused after the heal", async (t) => {
  let count = 0;
  const { checks, calls } = await runHealed((name) => (++count <= 20 ? closed() : name === "write" ? failed("taken") : 1), 60_000);
  t.match(checks, [{ outcome: "held" }]);
  t.match(calls.filter(({ client }) => client === 1).slice(22), [{ outcome: "failed" }, { outcome: "ok" }]);
});

t.test("CF20, HC2: clients that did not do their work leave the run unchecked, and one that throws violates it", async (t) => {
  const cyclic = [];
  cyclic.push(cyclic);
  const cases = [
    [looping, { isHealed: () => false, limits: { calls: 3, characters: 999 } }, "unchecked", /reached its limit/, 3],
    [looping, { isHealed: () => false, limits: { calls: 999, characters: 25 } }, "unchecked", /reached its limit/, 2],
    [({ signal }) => wait(1e6, 0, { signal }), { settleMsMax: 1, callDeadlineMs: 1 }, "unchecked", /client 0 did not return/, 0],
    [({ call }) => call("get", 1, () => JSON.parse("{")), {}, "unchecked", /"get" was never ok; its last error: .*JSON/, 1],
    [({ call }) => call("get", 1, () => 1), { isHealed: () => false }, "unchecked", /no call was made after the heal/, 1],
    [() => Promise.reject(new Error("mine")), {}, "violated", /^Client 0 threw: mine$/, 0],
    [({ call }) => call("get", 1, () => ({ never })), {}, "violated", /output of "get" cannot be recorded: it has a function/, 1],
    [({ call }) => call("get", cyclic, () => 1), {}, "violated", /input of "get" cannot be recorded: it contains itself/, 0],
    [({ call }) => call("two words", 1, () => 1), {}, "violated", /a name of one word/, 0],
    [({ call }) => Promise.all([call("get", 1, never), call("get", 2, never)]), {}, "violated", /one call at a time/, 1],
  ];
  for (const [client, options, outcome, detail, count] of cases)
    t.match((await run([client], options)).checks, [{ outcome, detail, count, ...(outcome === "unchecked" && { isRequired: true }) }]);
});

t.test("HC3: a checker holds only if it says how much it has checked, and some call had a result", async (t) => {
  const { calls } = await run([looping]);
  const cases = [
    [(history) => ({ checked: history.length }), "held"],
    [
      async () => ({ checked: 1, violation: "Wrong.", calls: calls.slice(1, 2) }),
      "violated",
      /^Wrong\.\n +client 0, .*: get\('12345678'\) → 1$/,
    ],
    [() => ({ checked: 0 }), "unchecked", /no calls/],
    [never, "unchecked", /did not end/],
    [() => JSON.parse("{"), "violated", /The checker threw/],
    [() => true, "violated", /The checker returned true/],
    [() => undefined, "violated", /The checker returned undefined/],
    [() => ({ checked: 1, violated: "Wrong." }), "violated", /must return/],
  ];
  for (const [own, outcome, detail] of cases)
    t.match((await checkHistory(calls, { own }, 10)).checks, [{ outcome, ...(detail && { detail }) }]);
  const unknown = calls.map((call) => ({ ...call, outcome: "unknown" }));
  t.match((await checkHistory(unknown, { own: cases[0][0] })).checks, [{ outcome: "unchecked", isRequired: true }]);
});

t.test("HC1: a failed assertion is a violation, also when it is wrapped or late", async (t) => {
  const fail = async () => equal(1, 2, "wrong value");
  const inCall = (act) => async (context) => {
    await context.call("get", 7, act);
    await looping(context);
  };
  const clients = [
    inCall(fail),
    inCall(() => fail().catch((cause) => Promise.reject(new Error("wrapped", { cause })))),
    inCall(() => Promise.any([closed(), fail()])),
    inCall((signal) => new Promise((resolve) => signal.addEventListener("abort", resolve)).then(fail)),
  ];
  const violated = { outcome: "violated", kind: "safety", detail: /^Client 0 failed an assertion in get\(7\): wrong value/ };
  for (const client of clients) t.match((await run([client], { callDeadlineMs: 20 })).checks, [violated]);
  const atEnd = ({ signal }) => wait(1e6, 0, { signal }).catch(fail);
  t.match((await run([atEnd], { settleMsMax: 1, callDeadlineMs: 1 })).checks, [{ outcome: "violated", detail: /failed an assertion/ }]);
  const circular = new Error("no assertion");
  circular.cause = circular;
  t.match((await run([inCall(() => Promise.reject(circular))])).checks, [{ outcome: "held" }]);
});

t.test("HC1: plain data of another context is recorded and compared, and its instances are refused", async (t) => {
  const source = "({ list: [1n], set: new Set([{}]), map: new Map([[1, Uint8Array.of(2)]]) })";
  const own = () => ({ list: [1n], set: new Set([{}]), map: new Map([[1, Buffer.of(2)]]) });
  const foreign = () => runInNewContext(source);
  const cases = [
    [foreign, own, "held"],
    [own, foreign, "held"],
    [foreign, () => ({ ...own(), list: [2n] }), "violated"],
  ];
  for (const [act, expected, outcome] of cases) {
    const model = linearizable({ init: foreign, step: (state) => ({ state, output: expected() }) });
    const { checks } = await run([({ call }) => call("get", foreign(), act)], { checkers: { model } });
    t.match(checks, [{ outcome: "held" }, { outcome }]);
  }
  t.throws(() => ednOf(runInNewContext("new (class Own {})()")), /an instance of a class/);
});

t.test("CF14: members and keys that are equal in EDN are written as vectors", async (t) => {
  const cases = [
    [new Set([1, 2n]), "#{1 2N}"],
    [new Set([1, 1n]), "[1 1N]"],
    [new Set([null, undefined]), "[nil nil]"],
    [new Set([Uint8Array.of(1), "0x01"]), '["0x01" "0x01"]'],
    [
      new Set([
        { a: 1, b: 2 },
        { b: 2, a: 1n },
      ]),
      "[{:a 1, :b 2} {:b 2, :a 1N}]",
    ],
    [new Set([new Set([1, 2]), new Set([2, 1])]), "[#{1 2} #{2 1}]"],
    [
      new Map([
        [[1], 2],
        [[1], 3],
      ]),
      "[[[1] 2] [[1] 3]]",
    ],
    [
      new Map([
        [[1], 2],
        [[2], 2],
      ]),
      "{[1] 2, [2] 2}",
    ],
  ];
  for (const [value, text] of cases) t.equal(ednOf(value), text);
});

t.test("CF20: if blocks became final during a fault, a call must have been ok then", async (t) => {
  async function checkOf({ worksInFault, heights }) {
    let phase = "before";
    const hasCalled = Promise.withResolvers();
    async function client({ call, isRunning }) {
      while (isRunning()) hasCalled.resolve(await call("get", 1, () => (phase === "fault" && !worksInFault ? closed() : 1)));
    }
    async function during(faults) {
      await hasCalled.promise;
      await wait(2);
      phase = "fault";
      faults.begin();
      await wait(550);
      for (const height of heights) faults.observe(height);
      faults.end();
      phase = "healed";
    }
    const { checks } = await run([client], { isHealed: () => phase === "healed", during });
    return checks.find(({ name }) => name === "callsDuringFaults");
  }
  t.match(await checkOf({ worksInFault: false, heights: [5, 6] }), {
    outcome: "unchecked",
    isRequired: true,
    detail: /no call was ok then.*closed/,
  });
  t.equal(await checkOf({ worksInFault: false, heights: [5, 5] }), undefined);
  t.match(await checkOf({ worksInFault: true, heights: [5, 6] }), { outcome: "held" });
});

t.test("CF20: reads that are ok during a fault do not hide that all writes failed, unless that may be chance", async (t) => {
  async function checkOf({ winsEvery, writesInFault }) {
    let isHealed = false;
    const [ready, begun, done] = [0, 1, 2].map(() => Promise.withResolvers());
    async function client({ call }) {
      for (let at = 0; at < 10; at++) await call("put", 1, () => (at % winsEvery === 0 ? 1 : closed()));
      ready.resolve();
      await begun.promise;
      for (let at = 0; at < writesInFault; at++) await call("put", 1, closed);
      done.resolve(await call("get", 1, () => 1));
    }
    async function during(faults) {
      await ready.promise;
      await wait(2);
      begun.resolve(faults.begin());
      await Promise.all([done.promise, wait(550)]);
      for (const height of [5, 6]) faults.observe(height);
      faults.end();
      isHealed = true;
    }
    const { checks } = await run([client], { isHealed: () => isHealed, during });
    return checks.find(({ name }) => name === "callsDuringFaults");
  }
  t.match(await checkOf({ winsEvery: 1, writesInFault: 10 }), { outcome: "unchecked", detail: /no call of "put" was ok then.*closed/ });
  t.match(await checkOf({ winsEvery: 1, writesInFault: 2 }), { outcome: "held" });
  t.match(await checkOf({ winsEvery: 5, writesInFault: 10 }), { outcome: "held" });
});

t.test("CF20: blocks that were under way, or follow the fault, are not final during it", async (t) => {
  let nowMs = 0;
  const faults = createDuringFaults(
    () => nowMs,
    () => false,
  );
  faults.begin();
  for (nowMs of [100, 400, 600]) faults.observe(nowMs);
  faults.end();
  for (nowMs of [700, 2_000]) faults.observe(nowMs);
  t.equal(faults.hasFinalized, false);
});
