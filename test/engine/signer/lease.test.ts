/** Who holds the signer's lease, with a clock that the test moves. */

import t from "tap";
import { boundaryOf, certified, createHarness, freshState, GENESIS, holding, setOf, vote } from "./fixture.ts";

type Harness = ReturnType<typeof holding>;

/** Both nodes report every 250 ms, unless their report is undefined. Returns when the second one is granted the lease. */
function msUntilTakeover(signer: Harness, reportsAt: (nowMs: number) => readonly (object | undefined)[]): number | undefined {
  for (signer.nowMs = 250; signer.nowMs <= 20_000; signer.nowMs += 250) {
    for (const [node, report] of reportsAt(signer.nowMs).entries()) if (report !== undefined) signer.report(node, report);
    if (signer.effects.some(({ connection, message }) => connection === 1 && message?.type === "granted")) return signer.nowMs;
  }
  return undefined;
}

t.test("RS12, RS13: when the standby takes over", async (t) => {
  const cases = [
    ["both are well", () => [{}, {}], undefined],
    ["the holder is silent", () => [undefined, {}], 1_500],
    ["it is silent, and the standby cannot work", () => [undefined, { canWork: false }], undefined],
    ["it stands below the standby", () => [{}, { finalHeight: 11 }], undefined],
    ["it has no quorum", () => [{ hasQuorum: false }, {}], undefined],
    ["it catches up from far behind", (nowMs) => [{ finalHeight: nowMs, canWork: nowMs < 500 }, { finalHeight: 90_000 }], 500],
    ["it has a fault", (nowMs) => [{ canWork: nowMs < 8_000 }, {}], 8_000],
    ["the standby lacks 64 blocks", (nowMs) => [{ finalHeight: 74, canWork: nowMs < 500 }, {}], 500],
    ["the standby lacks 65", (nowMs) => [{ finalHeight: 75, canWork: nowMs < 500, hasQuorum: false }, {}], undefined],
    ["it is silent, and the standby has no quorum", () => [undefined, { hasQuorum: false }], 1_500],
    ["it has a fault, and the standby no quorum", () => [{ canWork: false }, { hasQuorum: false }], undefined],
    ["it has a fault, and neither a quorum", (nowMs) => [{ canWork: nowMs < 500, hasQuorum: false }, { hasQuorum: false }], 500],
    ["both have a fault", () => [{ canWork: false }, { canWork: false }], undefined],
    ["the standby's ends 9 s sooner", (nowMs) => [{ canWork: nowMs > 12_000 }, { canWork: nowMs > 3_000 }], undefined],
    ["only the standby's ends", (nowMs) => [{ canWork: false }, { canWork: nowMs > 3_000 }], 13_250],
    ["the standby starts later", (nowMs) => [{ canWork: false }, nowMs > 3_000 ? {} : undefined], 13_250],
    ["it falls silent during the pause", (nowMs) => [nowMs > 3_000 ? undefined : { canWork: false }, { canWork: nowMs > 3_000 }], 4_500],
  ];
  for (const [name, reportsAt, expected] of cases) t.equal(msUntilTakeover(holding(), reportsAt), expected, name);
});

t.test("RS13: if every holder reports a fault, the lease moves once in 10 s", async (t) => {
  const signer = holding();
  const movedS: number[] = [];
  for (let second = 1; second <= 40; second++) {
    signer.nowMs = second * 1_000;
    const holder = movedS.length % 2;
    const sent = [...signer.report(1 - holder), ...signer.report(holder, { canWork: false })];
    if (sent.some(({ type }) => type === "granted")) movedS.push(second);
  }
  t.same(movedS, [1, 11, 21, 31]);
});

t.test("RS12: of two standbys, the one with a quorum gets a free lease, although the other is ahead", async (t) => {
  const signer = holding(freshState(), { nodes: ["first", "second", "third"] });
  signer.report(1, { finalHeight: 11, hasQuorum: false });
  signer.report(2);
  signer.step({ type: "closed", connection: 0 });
  t.match(signer.effects.at(-1), { connection: 2, message: { type: "granted" } });
});

t.test("RS12: a standby with a quorum that is far behind neither gets the lease nor blocks the other standby", async (t) => {
  const granteeAt = (heights) => {
    const signer = holding(freshState(), { nodes: ["first", "second", "third"] });
    for (signer.nowMs = 250; signer.nowMs <= 20_000; signer.nowMs += 250) {
      for (const [node, report] of [{ canWork: false, hasQuorum: false }, {}, { hasQuorum: false }].entries()) {
        signer.report(node, { ...report, finalHeight: heights[node] });
        const granted = signer.effects.find(({ connection, message }) => connection !== 0 && message?.type === "granted");
        if (granted !== undefined) return granted.connection;
      }
    }
    return undefined;
  };
  t.equal(granteeAt([200, 100, 200]), 2);
  t.equal(granteeAt([200, 130, 190]), 1, "in step with the other standby, but not with the holder");
});

t.test("RS10, RS12: the next grant has a higher number and all records, and the old lease signs nothing", async (t) => {
  const signer = holding();
  signer.ask(vote("vote", 7));
  signer.show(certified("commit", 5));
  signer.show(certified("timeout", 6));
  signer.nowMs = 1_500;
  const [, revoked, { grant }] = signer.report(1);
  t.same(revoked, { type: "revoked", lease: 1 });
  t.match(grant, { lease: 2, records: [{ view: 7 }], proofs: [certified("commit", 5), certified("timeout", 6)] });
  t.same([signer.ask(vote("vote", 8)), signer.ask(vote("vote", 8), { lease: 2 })], ["noLease", "noLease"]);
  t.equal(signer.ask(vote("vote", 8), { lease: 1, node: 1 }), "noLease");
  t.equal(signer.ask(vote("vote", 8), { lease: 2, node: 1 }), "signed");
  t.match(signer.report(0, { finalHeight: 99 }), [{ status: { you: "first", holder: "second" } }], "a node that returns stays the standby");
});

t.test("RS7, RS12: a closed or replaced connection loses the lease at once, and never comes back", async (t) => {
  const closed = holding();
  closed.report(1);
  t.match(closed.step({ type: "closed", connection: 0 }), [{ type: "granted" }]);
  const replaced = holding();
  t.match(replaced.report(0, {}, 5), [{ type: "status" }, { grant: { lease: 2 } }]);
  t.equal(replaced.ask(vote("vote", 7), { lease: 2, connection: 0 }), undefined);
  t.same(replaced.effects.at(-1), { type: "close", connection: 0 });
  t.equal(replaced.ask(vote("vote", 7), { lease: 2, connection: 5 }), "signed");
});

t.test("RS12: the only node gets the lease even if it cannot work, and keeps it for 10 s", async (t) => {
  const signer = createHarness(freshState(), { nodes: ["only"] });
  t.match(signer.report(0, { canWork: false }), [{ status: { leaseMs: 10_000 } }, { type: "granted" }]);
  signer.nowMs = 9_999;
  t.same(signer.step({ type: "tick" }), []);
  signer.nowMs = 10_000;
  t.same(signer.step({ type: "tick" }), [{ type: "revoked", lease: 1 }]);
});

t.test("RS12: a node in a later epoch shows the proofs before it gets the lease", async (t) => {
  const signer = createHarness();
  t.equal(signer.report(0, { epoch: 1 }).length, 1);
  const proof = boundaryOf(GENESIS, setOf(1), 20);
  t.match(signer.show(proof), [{ grant: { epoch: 1, floor: 20, proofs: [proof] } }]);
});

t.test("RS14: a handover needs the holder's key and a standby in step, and ends when that has the lease", async (t) => {
  const signer = holding();
  const ask = (node: number) => signer.send({ type: "handover" }, node, 9);
  t.match(ask(0), [{ outcome: "noStandby" }]);
  signer.report(0, { finalHeight: 500 });
  signer.report(1, { finalHeight: 500 - 65 });
  t.match([...ask(1), ...ask(0)], [{ outcome: "notHolder" }, { outcome: "standbyBehind" }]);
  signer.report(1, { finalHeight: 500 - 64 });
  t.same(ask(0), [{ type: "releaseAsked", lease: 1 }]);
  t.match(signer.send({ type: "release", lease: 1 }), [{ grant: { lease: 2 } }, { outcome: "done" }]);
  signer.report(0, { finalHeight: 490 });
  ask(1);
  signer.nowMs = 5_000;
  t.match(signer.step({ type: "tick" }).at(-1), { outcome: "timedOut" });
});

t.test("RS14: a holder that reaches a quorum hands over only to a standby that does", async (t) => {
  const signer = holding();
  signer.report(1, { hasQuorum: false });
  t.match(signer.send({ type: "handover" }, 0, 9), [{ outcome: "standbyBehind" }]);
  signer.report(0, { hasQuorum: false });
  t.match(signer.send({ type: "handover" }, 0, 9), [{ type: "releaseAsked" }]);
});
