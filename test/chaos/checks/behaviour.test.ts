/** What votes are for, what a calm run is like, and what may be in a pool: each checker fires on the least that breaks its rule and is silent on
 *  the closest legal history. */

import t from "tap";
import { createCalmChecker, isCalm } from "../../../chaos/checks/calm.ts";
import { createClockBounds } from "../../../chaos/checks/clock_bounds.ts";
import { createFinalChain } from "../../../chaos/checks/final_chain.ts";
import { createPoolChecker } from "../../../chaos/checks/pool.ts";
import { createVoteSubjectsChecker } from "../../../chaos/checks/vote_subjects.ts";
import { DEFAULT_SEALING } from "../../../chaos/scenario/defaults.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import type { TraceEventOf } from "../../../chaos/trace/events.ts";
import { GENESIS_TIME_MS } from "../../../chaos/workload/fixture.ts";
import { TimestampMs, type TransactionHash } from "../../../types/ids.ts";
import { payloadOf, timeoutOf } from "../../support/consensus_fixture.ts";
import { SAMPLE_EVENTS } from "../report/sample_events.ts";
import {
  fault,
  finalizes,
  firstViolation,
  fixtureOf,
  legalRun,
  type MadeBlock,
  makeBlock,
  makeChain,
  proposes,
  SCENARIO,
  signs,
  started,
  stopped,
  stores,
  timed,
  type Untimed,
} from "./history.ts";

const FIXTURE = fixtureOf({ byzantineValidators: [3] });
const { cluster } = FIXTURE;
const FIRST = makeBlock(FIXTURE, undefined, { view: 1 });

const votes = (validator: number, { header }: MadeBlock): Untimed => signs(FIXTURE, validator, payloadOf("vote", header));
const commits = (validator: number, { header }: MadeBlock): Untimed => signs(FIXTURE, validator, payloadOf("commit", header));
const subjects = (events: readonly Untimed[]): string | undefined =>
  firstViolation(createVoteSubjectsChecker(cluster, { chain: createFinalChain(cluster), genesisTimeMs: GENESIS_TIME_MS }), events)?.detail;

t.test(
  "R2 R4 validity: a vote or commit vote for a block that is not stored, fires; stored before, repeated, or a Byzantine validator's, silent",
  async (t) => {
    t.match(subjects([votes(1, FIRST)]), /Validator 1 signed a vote for block .* of view 1 that it has not stored/);
    t.match(subjects([commits(1, FIRST)]), /signed a commit vote for block .* that it has not stored/);
    t.match(subjects([stores(2, FIRST), votes(1, FIRST)]), /not stored/, "on the disk of another");
    t.match(subjects([votes(1, FIRST), stores(1, FIRST)]), /not stored/, "too late");
    t.match(subjects([stores(1, FIRST), fault(0, { type: "wipe", validator: 1 }), commits(1, FIRST)]), /not stored/, "lost with the store");
    const restart = [stopped(1), started(1, { life: 2 })];
    t.equal(subjects([stores(1, FIRST), votes(1, FIRST), ...restart, commits(1, FIRST)]), undefined);
    t.equal(subjects([{ ...votes(1, FIRST), isResend: true } as Untimed, votes(3, FIRST), signs(FIXTURE, 1, timeoutOf(1))]), undefined);
    t.equal(subjects(legalRun(FIXTURE, makeChain(FIXTURE, [{ view: 1 }, { view: 4 }]))), undefined);
  },
);

t.test(
  "R14 validity: a vote for a block more than 2 s ahead of the voter's clock, fires; at 2 s, or by a clock that is ahead itself, silent",
  async (t) => {
    // Trace events come each millisecond, so the third one is 3 ms after genesis.
    const at = (aheadMs: number) =>
      makeBlock(FIXTURE, undefined, { view: 1, change: { timeMs: TimestampMs.of(GENESIS_TIME_MS + 3 + aheadMs) } });
    const voted = (made: MadeBlock, before: readonly Untimed[] = [started(1)]): string | undefined =>
      subjects([...before, stores(1, made), votes(1, made)]);
    t.match(voted(at(2_001)), /signed a vote for block .*, whose time is 2001 ms ahead of its clock/);
    t.equal(voted(at(2_000)), undefined);
    const skewed = (validator: number, offsetMs: number) => [fault(0, { type: "clockSkew", validator, offsetMs })];
    t.equal(voted(at(2_500), skewed(1, 500)), undefined);
    t.match(voted(at(2_501), skewed(1, 500)), /2001 ms ahead/);
    t.match(voted(at(2_500), skewed(0, 500)), /2500 ms ahead/, "another's clock");
    t.equal(subjects([started(1), stores(1, at(9_000)), commits(1, at(9_000))]), undefined, "R4: a quorum has decided");
  },
);

t.test("R14 validity: a proposal dated ahead of its proposer's clock, fires; by that clock, or 1 ms after a parent, silent", async (t) => {
  const parent = makeBlock(FIXTURE, undefined, { view: 1, change: { timeMs: TimestampMs.of(GENESIS_TIME_MS + 60_000) } });
  const over = (timeMs: number) => makeBlock(FIXTURE, parent, { view: 2, change: { timeMs: TimestampMs.of(timeMs) } });
  const proposed = (made: MadeBlock, before: readonly Untimed[] = []): string | undefined =>
    subjects([stores(1, parent), ...before, proposes(made.header.proposer, made.proposal)]);
  t.match(proposed(over(GENESIS_TIME_MS + 60_002)), /proposed a block for view 2 that is dated 60000 ms ahead of its own clock/);
  t.equal(proposed(over(GENESIS_TIME_MS + 60_001)), undefined);
  const { proposer: validator } = over(GENESIS_TIME_MS + 60_002).header;
  t.equal(proposed(over(GENESIS_TIME_MS + 60_002), [fault(0, { type: "clockSkew", validator, offsetMs: 60_000 })]), undefined);
  const skew = (edge: "begin" | "end") => fault(0, { type: "clockSkew", validator, offsetMs: 600_000 }, edge);
  const early = proposes(validator, over(GENESIS_TIME_MS + 600_000).proposal);
  const late = { ...early, atUs: 6_000_000 } as Untimed;
  t.match(subjects([stores(1, parent), skew("begin"), skew("end"), late]), /594000 ms ahead/, "dated after the clock was corrected");
  t.equal(subjects([stores(1, parent), skew("begin"), early, skew("end"), late]), undefined, "only repeated after that");
});

t.test("createClockBounds: skews and drifts, the latest that the clock can show", async (t) => {
  const latest = (events: readonly Untimed[], atUs: number): number => {
    const clocks = createClockBounds(2);
    for (const event of timed(events)) clocks.observe(event);
    return clocks.latestMs(1, atUs);
  };
  const drift = (edge: "begin" | "end", atUs: number, partsPerMillion = 100_000): Untimed =>
    ({ ...fault(0, { type: "clockDrift", validator: 1, partsPerMillion }, edge), atUs }) as Untimed;
  const skew = (edge: "begin" | "end", offsetMs: number): Untimed => fault(1, { type: "clockSkew", validator: 1, offsetMs }, edge);
  t.equal(latest([], 5_000), 5);
  t.equal(latest([drift("begin", 0)], 10_000), 11);
  t.equal(latest([drift("begin", 0), drift("end", 10_000)], 20_000), 21, "what it gained stays");
  t.equal(latest([drift("begin", 0, -100_000)], 10_000), 10);
  t.equal(latest([skew("begin", 700), skew("end", 700)], 5_000), 705, "what was decided before may be signed a while longer");
  t.equal(latest([skew("begin", 700), skew("end", 700)], 6_000_000), 6_000, "and then the clock is right");
  const pause = (edge: "begin" | "end", atUs: number): Untimed => ({ ...fault(2, { type: "pause", validator: 1 }, edge), atUs }) as Untimed;
  const frozen = [skew("begin", 700), skew("end", 700), pause("begin", 1_000_000), pause("end", 9_000_000)];
  t.equal(latest(frozen, 10_000_000), 10_700, "a frozen process has decided nothing since");
  t.equal(latest([skew("begin", -700)], 5_000), 5);
});

t.test(
  "R5 progress: a timeout in a calm run after the first final block, fires; before it, or a Byzantine validator's, silent",
  async (t) => {
    const calm = (events: readonly Untimed[], scenario: Scenario = SCENARIO): string | undefined =>
      firstViolation(createCalmChecker(cluster, scenario), events)?.detail;
    const timeout = signs(FIXTURE, 1, timeoutOf(2));
    t.match(calm([...finalizes(0, FIRST), timeout]), /Validator 1 gave view 2 up, although nothing is wrong/);
    t.equal(calm([timeout, ...finalizes(0, FIRST), votes(1, FIRST), signs(FIXTURE, 3, timeoutOf(2))]), undefined);
    const sealed = { ...SCENARIO, sealing: DEFAULT_SEALING };
    const hasKey = (validator: number): Untimed => ({ ...(SAMPLE_EVENTS.keyLive[0] as TraceEventOf<"keyLive">), validator, atUs: 0 });
    const keyed = [...cluster.honest].map(hasKey);
    t.equal(calm([...keyed.slice(1), ...finalizes(0, FIRST), timeout], sealed), undefined, "one has no key yet");
    t.match(calm([...keyed, ...finalizes(0, FIRST), timeout], sealed), /Validator 1 gave view 2 up/);
  },
);

t.test("isCalm: faults, Byzantine validators, slow links or disks, or clients that contradict each other, no", async (t) => {
  const quick = { ...SCENARIO, topology: { type: "uniform", delayMs: [1, 18] } } as const;
  const paying = { ...SCENARIO.workload, clients: 2 };
  t.ok(isCalm(quick));
  t.ok(isCalm({ ...quick, workload: paying }));
  t.notOk(isCalm({ ...quick, topology: { type: "uniform", delayMs: [1, 19] } }));
  t.notOk(isCalm({ ...quick, protocol: { ...quick.protocol, syncMs: [0, 3] } }));
  t.notOk(isCalm({ ...quick, byzantine: [{ validator: 3, strategy: "silentLeader", chance: 1 }] }));
  t.notOk(isCalm({ ...quick, faults: [{ when: { on: "time", atMs: 1 }, action: { type: "pause", validator: 0 } }] }));
  t.notOk(isCalm({ ...quick, workload: { ...paying, mix: { ...paying.mix, replay: 1 } } }));
});

const HASHES = ["aa", "bb", "cc"].map((digits) => digits.repeat(32) as TransactionHash);
const [A, B] = HASHES as [TransactionHash, TransactionHash];
const submits = (hash: TransactionHash): Untimed => ({ type: "submitted", validator: 0, client: 0, bytes: new Uint8Array(), hash });
const drops = (validator: number, hash: TransactionHash): Untimed => ({
  type: "dropped",
  validator,
  hash,
  refusal: { code: "nonceUsed", canRetry: false, advice: "" },
});
const pools = (validator: number, poolTransactions: number): Untimed => ({
  type: "sizes",
  validator,
  inputQueue: 0,
  records: 0,
  pendingBlocks: 0,
  poolTransactions,
  poolBytes: 0,
  votesHeld: 0,
});
/** The first block is final for this validator, with these transactions. */
const executes = (validator: number, hashes: readonly TransactionHash[]): Untimed => ({
  type: "finalized",
  validator,
  blocks: [
    {
      blockHash: FIRST.blockHash,
      header: FIRST.header,
      certificate: FIRST.commit,
      stateRoot: FIRST.header.executedRoot,
      receipts: hashes.map((hash) => ({ hash, code: 0, operationCodes: [] })),
    },
  ],
});

t.test("M2 bounds: a transaction dropped after it was final there, fires; before, elsewhere, or in another life, silent", async (t) => {
  const pool = (events: readonly Untimed[]): string | undefined =>
    firstViolation(createPoolChecker(cluster, { application: "null" }), events)?.detail;
  t.match(
    pool([started(0), executes(0, [A]), drops(0, A)]),
    /Validator 0 dropped transaction aaaaaaaa from its pool \(nonceUsed\), which it had made final at height 1/,
  );
  t.equal(pool([started(0), drops(0, A), executes(0, [A]), drops(0, B), drops(1, A)]), undefined);
  t.equal(pool([started(0), executes(0, [A]), stopped(0), started(0, { life: 2, finalHeight: 1 }), drops(0, A)]), undefined);
});

t.test(
  "M2 bounds: a pool that holds more than was submitted and is not final, fires; as much, with Byzantine validators, or without nonces, silent",
  async (t) => {
    const honest = fixtureOf().cluster;
    const pool = (events: readonly Untimed[], application: "ledger" | "null" = "ledger", of = honest): string | undefined =>
      firstViolation(createPoolChecker(of, { application }), [started(0), started(1), ...events])?.detail;
    const submitted = [submits(A), submits(B), submits(A)];
    const checked = [...submitted, executes(0, [A]), pools(0, 2)];
    t.match(pool(checked), /Validator 0 holds 2 transactions in its pool, although only 1 of those submitted are not final there/);
    t.match(pool([...submitted, executes(0, [A]), stopped(0), started(0, { life: 2, finalHeight: 1 }), pools(0, 2)]), /only 1/);
    t.equal(pool([...submitted, pools(0, 2), executes(0, [A]), pools(0, 1), pools(1, 2)]), undefined);
    t.equal(pool(checked, "null"), undefined);
    t.equal(pool(checked, "ledger", cluster), undefined);
  },
);
