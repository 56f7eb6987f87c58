/** R14's lower bound, on one hand-fed core. Its first views wait 600 ms for their QC, and it has run for 10 s since genesis. */

import t from "tap";
import { OLD_BLOCK_KEEP_DELAY_MS } from "../../consensus/keep_flow.ts";
import { TimeFloor } from "../../consensus/time_floor.ts";
import { headerOver, payloadOf } from "../support/consensus_fixture.ts";
import { createDriver, quorumOf, signed } from "../support/core_driver.ts";
import { A, fastDriver, payloadsIn } from "./fast_support.ts";

const HOUR_MS = 3_600_000;
const dated = (parent, view: number, timeMs: number) => headerOver(parent, view, { count: 4, change: { timeMs } });

t.test("R14: a block older than 2 s plus the view's wait gets no prepare vote, but a commit vote once it is certified", async (t) => {
  for (const [ageMs, expected] of [
    [2_600, ["vote 1"]],
    [2_601, []],
  ]) {
    const driver = createDriver({ refusesOldBlocks: true });
    const header = dated(undefined, 1, driver.nowMs - ageMs);
    t.same(signed(driver.propose(header)), expected);
    t.same(signed(driver.certify(payloadOf("vote", header))), ["commit 1"]);
  }
});

t.test("R14: our clock jumps ahead, the time that we have observed decides", async (t) => {
  for (const [waitedMs, expected] of [
    [100, ["vote 2"]],
    [60_000, []],
  ]) {
    const driver = createDriver({ refusesOldBlocks: true });
    const parent = dated(undefined, 1, driver.nowMs);
    driver.propose(parent);
    driver.certify(payloadOf("vote", parent));
    driver.certify(payloadOf("commit", parent));
    driver.wallAheadMs = HOUR_MS;
    driver.advance(waitedMs);
    const justification = { parentCertificate: quorumOf(driver.fixture, parent) };
    t.same(signed(driver.propose(dated(parent, 2, parent.timeMs + 1), { justification })), expected);
  }
});

t.test("R14: we have started with a clock that is ahead, we join the votes of over a third", async (t) => {
  const driver = createDriver({ refusesOldBlocks: true });
  driver.wallAheadMs = HOUR_MS;
  const header = dated(undefined, 1, driver.nowMs);
  t.same(signed([...driver.propose(header), ...driver.vote(1, payloadOf("vote", header))]), []);
  t.same(signed(driver.vote(2, payloadOf("vote", header))), ["vote 1"]);
});

const momentAt = (ms: number) => ({ nowMs: ms, wallMs: HOUR_MS + ms });
const inView = (view: number, quorumWaitMs = 150) => ({ view, quorumWaitMs, validatorCount: 4 });

t.test("R14: no wait allows more than 10 s", async (t) => {
  const isTooOld = (ageMs: number) => new TimeFloor().isTooOld(HOUR_MS - ageMs, momentAt(0), inView(1, 30_000));
  t.same([isTooOld(10_000), isTooOld(10_001)], [false, true]);
});

t.test(
  "R14: a block from before a halt that arrives after it, or a run of backdated ones, does not set the observed time back",
  async (t) => {
    const floor = new TimeFloor();
    floor.noteFinal({ ...inView(1), timeMs: HOUR_MS, arrivedMs: 0 }, momentAt(0));
    floor.noteFinal({ ...inView(1), timeMs: HOUR_MS + 1, arrivedMs: 1_900 }, momentAt(1_900));
    t.ok(floor.isTooOld(HOUR_MS + 2, momentAt(2_500), inView(3)));
    floor.noteFinal({ ...inView(1), timeMs: HOUR_MS + 2, arrivedMs: 120_000 }, momentAt(120_000));
    t.ok(floor.isTooOld(HOUR_MS + 3, momentAt(120_000), inView(4)));
  },
);

t.test("R14: the bound is suspended a rotation after the first refusal, until a timely block is final", async (t) => {
  const floor = new TimeFloor();
  const now = momentAt(60_000);
  const isTooOldIn = (view: number) => floor.isTooOld(HOUR_MS, now, inView(view));
  t.ok(isTooOldIn(100), "failed views alone suspend nothing");
  for (const view of [100, 101]) floor.noteRefused(view);
  t.same([103, 104].map(isTooOldIn), [true, false]);
  floor.noteFinal({ ...inView(104), timeMs: now.wallMs - 2_001, arrivedMs: now.nowMs }, now);
  t.notOk(isTooOldIn(105));
  floor.noteFinal({ ...inView(104), timeMs: now.wallMs - 2_000, arrivedMs: now.nowMs }, now);
  t.ok(isTooOldIn(106));
  floor.noteRefused(106);
  floor.noteFinal({ ...inView(109), timeMs: HOUR_MS, arrivedMs: now.nowMs }, now);
  t.ok(isTooOldIn(110), "a chain that goes on needs no suspension");
});

t.test("FF6: an old block with a fast vote, is kept only after the timeouts have had their time", async (t) => {
  const driver = fastDriver({ refusesOldBlocks: true });
  t.same(payloadsIn([...driver.offer(A), ...driver.vote(1, payloadOf("fastVote", A))]), []);
  t.same(payloadsIn(driver.giveUp()), ["timeout"]);
  driver.advance(OLD_BLOCK_KEEP_DELAY_MS - 1);
  t.same(payloadsIn(driver.timer("propose")), []);
  driver.advance(1);
  t.same(payloadsIn(driver.timer("propose")), ["keep A"]);
});
