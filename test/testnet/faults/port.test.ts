/** The fault port in fake time: what arrives, when and in which order, under each fault that a link can have. */

import t from "tap";
import type { ActiveFault, FaultPort, LinkFault } from "../../../testnet/faults/port.ts";
import { createFaultPort } from "../../../testnet/faults/port.ts";
import type { Message } from "../../../types/message.ts";

const SELF = 0;
const COUNT = 4;

interface World {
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

function createWorld(): World {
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
  const world = createWorld();
  world.send("a");
  t.same(world.arrived, ["0 a"]);
});

t.test("createFaultPort: loss, all is lost on that link and in that direction only", async (t) => {
  const world = createWorld();
  world.set({ ...LINK, loss: 1 });
  world.send("a");
  world.send("b", { from: 2, to: SELF });
  world.send("c", { from: SELF, to: 1 });
  world.pass(1_000);
  t.same(world.arrived, ["0 b", "0 c"]);
});

t.test("createFaultPort: loss of a third, about a third is lost", async (t) => {
  const world = createWorld();
  world.set({ ...LINK, loss: 1 / 3 });
  for (let index = 0; index < 3_000; index++) world.send("a");
  t.ok(Math.abs(world.arrived.length - 2_000) < 100, `${world.arrived.length} of 3000 arrived`);
});

t.test("createFaultPort: kinds, only messages of these kinds are touched", async (t) => {
  const world = createWorld();
  world.set({ ...LINK, kinds: ["transactions"], loss: 1 });
  world.send("a");
  world.send("b", undefined, ANOTHER_KIND);
  t.same(world.arrived, ["0 b"]);
});

t.test("createFaultPort: delay, the same for all keeps the order; jitter stays within its bounds", async (t) => {
  const world = createWorld();
  world.set({ ...LINK, extraDelayMs: [200, 200] });
  world.send("a");
  world.pass(10);
  world.send("b");
  world.pass(1_000);
  t.same(world.arrived, ["200 a", "210 b"]);
  const jittered = createWorld();
  jittered.set({ ...LINK, extraDelayMs: [100, 300] });
  for (let index = 0; index < 100; index++) jittered.send("a");
  jittered.pass(1_000);
  const times = jittered.arrived.map((text) => Number.parseFloat(text));
  t.equal(times.length, 100);
  t.ok(Math.min(...times) >= 100 && Math.max(...times) <= 300 && new Set(times).size > 50);
});

t.test("createFaultPort: reorder and duplicate, later messages overtake, copies arrive", async (t) => {
  const world = createWorld();
  world.set({ ...LINK, reorder: 0.5, reorderMs: 100 });
  for (let index = 0; index < 20; index++) world.send(String(index));
  world.pass(1_000);
  const order = world.arrived.map((text) => Number(text.split(" ")[1]));
  t.equal(order.length, 20, "nothing is lost");
  t.notSame(
    order,
    order.toSorted((left, right) => left - right),
  );
  const doubled = createWorld();
  doubled.set({ ...LINK, duplicate: 1 });
  doubled.send("a");
  doubled.pass(1_000);
  t.same(doubled.arrived, ["0 a", "0 a"]);
});

t.test("createFaultPort: bandwidth, messages queue behind each other", async (t) => {
  const world = createWorld();
  world.set({ type: "bandwidth", ...FROM_1, bytesPerSecond: 10_000 });
  world.send("a");
  world.send("b");
  world.pass(1_000);
  t.same(world.arrived, ["100 a", "200 b"], "1,000 bytes each");
});

t.test("createFaultPort: stall, messages wait and come in order when it is over", async (t) => {
  const world = createWorld();
  world.set({ type: "stall", ...FROM_1 });
  world.send("a");
  world.send("b");
  world.pass(500);
  t.same(world.arrived, []);
  world.set();
  world.pass(0);
  t.same(world.arrived, ["500 a", "500 b"]);
});

t.test("createFaultPort: partition, only the own group is heard; healed, the others are told of as heard again", async (t) => {
  const world = createWorld();
  const partition = {
    type: "partition",
    groups: [
      [0, 1],
      [2, 3],
    ],
  } as const;
  world.set(partition);
  for (const from of [1, 2, 3]) world.send(`from ${from}`, { from, to: SELF });
  t.same(world.arrived, ["0 from 1"]);
  t.same(world.opened, []);
  world.set();
  t.same(world.opened, [2, 3]);
  world.send("a", { from: 2, to: SELF });
  t.same(world.arrived, ["0 from 1", "0 a"]);
});

t.test("createFaultPort: a one-way cut, the other direction stays; what stays in force is not begun anew", async (t) => {
  const world = createWorld();
  const cut: ActiveFault = { id: 100, action: { type: "cut", ...FROM_1 } };
  world.port.set([cut]);
  world.port.set([cut]);
  world.send("a");
  world.send("b", { from: SELF, to: 1 });
  t.same(world.arrived, ["0 b"]);
  world.port.set([]);
  world.send("c");
  t.same(world.arrived, ["0 b", "0 c"]);
});

t.test("createFaultPort: stopped, nothing that was under way arrives", async (t) => {
  const world = createWorld();
  world.set({ ...LINK, extraDelayMs: [200, 200] });
  world.send("a");
  world.port.stop();
  world.pass(1_000);
  t.same(world.arrived, []);
});

t.test("E12: a validator that came after genesis: faults name none such, so all passes to and from it", async (t) => {
  const world = createWorld();
  world.set({ type: "cut", from: [1], to: [SELF] });
  world.send("from it", { from: COUNT, to: SELF });
  world.send("to it", { from: SELF, to: COUNT });
  t.same(world.arrived, ["0 from it", "0 to it"]);
});
