/** The fault port in fake time: what arrives, when and in which order, under each fault that a link can have. */

import t from "tap";
import type { ActiveFault, FaultPort, LinkFault } from "../../../testnet/faults/port.ts";
import { createFaultPort } from "../../../testnet/faults/port.ts";
import type { Message } from "../../../types/message.ts";

const SELF = 0;
const COUNT = 4;

interface Fixture {
  readonly port: FaultPort;
  /** Messages that arrived, as "ms name". */
  readonly arrived: readonly string[];
  /** Whom the port told of as heard again. */
  readonly opened: readonly number[];
  set(...actions: readonly LinkFault[]): void;
  send(name: string, way?: { readonly from: number; readonly to: number }, message?: Message): void;
  /** Lets time pass. */
  pass(ms: number): void;
}

function createFixture(): Fixture {
  let nowMs = 0;
  let timers: { readonly atMs: number; readonly act: () => void }[] = [];
  const arrived: string[] = [];
  const opened: number[] = [];
  let nextId = 0;
  const port = createFaultPort({
    self: SELF,
    count: COUNT,
    seed: 7,
    nowMs: () => nowMs,
    after: (ms, act) => void timers.push({ atMs: nowMs + ms, act }),
    onOpen: (other) => opened.push(other),
    onEffects: () => undefined,
  });
  return {
    port,
    arrived,
    opened,
    set: (...actions) => port.set(actions.map((action): ActiveFault => ({ id: nextId++, action }))),
    send: (name, way = { from: 1, to: SELF }, message = TRANSACTIONS) => port.carry(way, message, () => arrived.push(`${nowMs} ${name}`)),
    pass(ms) {
      const untilMs = nowMs + ms;
      for (;;) {
        const [next] = timers.filter(({ atMs }) => atMs <= untilMs).sort((left, right) => left.atMs - right.atMs);
        if (next === undefined) break;
        timers = timers.filter((timer) => timer !== next);
        nowMs = next.atMs;
        next.act();
      }
      nowMs = untilMs;
    },
  };
}

const TRANSACTIONS: Message = { type: "transactions", transactions: [new Uint8Array(950)] };
const ANOTHER_KIND: Message = { type: "signaturesRequest" };
const FROM_1 = { from: [1], to: [SELF] };
const LINK = { type: "link", ...FROM_1, kinds: [], loss: 0, duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs: [0, 0] } as const;

t.test("createFaultPort: no fault, a message arrives at once, in the same turn", async (t) => {
  const fixture = createFixture();
  fixture.send("a");
  t.same(fixture.arrived, ["0 a"]);
});

t.test("createFaultPort: loss, all is lost on that link and in that direction only", async (t) => {
  const fixture = createFixture();
  fixture.set({ ...LINK, loss: 1 });
  fixture.send("a");
  fixture.send("b", { from: 2, to: SELF });
  fixture.send("c", { from: SELF, to: 1 });
  fixture.pass(1_000);
  t.same(fixture.arrived, ["0 b", "0 c"]);
});

t.test("createFaultPort: loss of a third, about a third is lost", async (t) => {
  const fixture = createFixture();
  fixture.set({ ...LINK, loss: 1 / 3 });
  for (let index = 0; index < 3_000; index++) fixture.send("a");
  t.ok(Math.abs(fixture.arrived.length - 2_000) < 100, `${fixture.arrived.length} of 3000 arrived`);
});

t.test("createFaultPort: kinds, only messages of these kinds are touched", async (t) => {
  const fixture = createFixture();
  fixture.set({ ...LINK, kinds: ["transactions"], loss: 1 });
  fixture.send("a");
  fixture.send("b", undefined, ANOTHER_KIND);
  t.same(fixture.arrived, ["0 b"]);
});

t.test("createFaultPort: delay, the same for all keeps the order; jitter stays within its bounds", async (t) => {
  const fixture = createFixture();
  fixture.set({ ...LINK, extraDelayMs: [200, 200] });
  fixture.send("a");
  fixture.pass(10);
  fixture.send("b");
  fixture.pass(1_000);
  t.same(fixture.arrived, ["200 a", "210 b"]);
  const jittered = createFixture();
  jittered.set({ ...LINK, extraDelayMs: [100, 300] });
  for (let index = 0; index < 100; index++) jittered.send("a");
  jittered.pass(1_000);
  const times = jittered.arrived.map((text) => Number.parseFloat(text));
  t.equal(times.length, 100);
  t.ok(Math.min(...times) >= 100 && Math.max(...times) <= 300 && new Set(times).size > 50);
});

t.test("createFaultPort: reorder and duplicate, later messages overtake, copies arrive", async (t) => {
  const fixture = createFixture();
  fixture.set({ ...LINK, reorder: 0.5, reorderMs: 100 });
  for (let index = 0; index < 20; index++) fixture.send(String(index));
  fixture.pass(1_000);
  const order = fixture.arrived.map((text) => Number(text.split(" ")[1]));
  t.equal(order.length, 20, "nothing is lost");
  t.notSame(
    order,
    order.toSorted((left, right) => left - right),
  );
  const doubled = createFixture();
  doubled.set({ ...LINK, duplicate: 1 });
  doubled.send("a");
  doubled.pass(1_000);
  t.same(doubled.arrived, ["0 a", "0 a"]);
});

t.test("createFaultPort: bandwidth, messages queue behind each other", async (t) => {
  const fixture = createFixture();
  fixture.set({ type: "bandwidth", ...FROM_1, bytesPerSecond: 10_000 });
  fixture.send("a");
  fixture.send("b");
  fixture.pass(1_000);
  t.same(fixture.arrived, ["100 a", "200 b"], "1,000 bytes each");
});

t.test("createFaultPort: stall, messages wait and come in order when it is over", async (t) => {
  const fixture = createFixture();
  fixture.set({ type: "stall", ...FROM_1 });
  fixture.send("a");
  fixture.send("b");
  fixture.pass(500);
  t.same(fixture.arrived, []);
  fixture.set();
  fixture.pass(0);
  t.same(fixture.arrived, ["500 a", "500 b"]);
});

t.test("createFaultPort: partition, only the own group is heard; healed, the others are told of as heard again", async (t) => {
  const fixture = createFixture();
  const partition = {
    type: "partition",
    groups: [
      [0, 1],
      [2, 3],
    ],
  } as const;
  fixture.set(partition);
  for (const from of [1, 2, 3]) fixture.send(`from ${from}`, { from, to: SELF });
  t.same(fixture.arrived, ["0 from 1"]);
  t.same(fixture.opened, []);
  fixture.set();
  t.same(fixture.opened, [2, 3]);
  fixture.send("a", { from: 2, to: SELF });
  t.same(fixture.arrived, ["0 from 1", "0 a"]);
});

t.test("createFaultPort: a one-way cut, the other direction stays; what stays in force is not begun anew", async (t) => {
  const fixture = createFixture();
  const cut: ActiveFault = { id: 100, action: { type: "cut", ...FROM_1 } };
  fixture.port.set([cut]);
  fixture.port.set([cut]);
  fixture.send("a");
  fixture.send("b", { from: SELF, to: 1 });
  t.same(fixture.arrived, ["0 b"]);
  fixture.port.set([]);
  fixture.send("c");
  t.same(fixture.arrived, ["0 b", "0 c"]);
});

t.test("createFaultPort: stopped, nothing that was under way arrives", async (t) => {
  const fixture = createFixture();
  fixture.set({ ...LINK, extraDelayMs: [200, 200] });
  fixture.send("a");
  fixture.port.stop();
  fixture.pass(1_000);
  t.same(fixture.arrived, []);
});

t.test("E12: a validator that came after genesis: faults name none such, so all passes to and from it", async (t) => {
  const fixture = createFixture();
  fixture.set({ type: "cut", from: [1], to: [SELF] });
  fixture.send("from it", { from: COUNT, to: SELF });
  fixture.send("to it", { from: SELF, to: COUNT });
  t.same(fixture.arrived, ["0 from it", "0 to it"]);
});
