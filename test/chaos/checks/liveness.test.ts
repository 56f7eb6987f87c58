/** What moves and what must not: progress, stalls, cut-off groups, crashes, bounds, and the arithmetic under all of it. */

import t from "tap";
import { createCheckers } from "../../../chaos/checks/all.ts";
import { createBoundsChecker } from "../../../chaos/checks/bounds.ts";
import type { Checker } from "../../../chaos/checks/checker.ts";
import { createDispatcher } from "../../../chaos/checks/dispatcher.ts";
import { createGrowthChecker } from "../../../chaos/checks/growth.ts";
import { createNoCrashChecker } from "../../../chaos/checks/no_crash.ts";
import { createNoProgressWithoutQuorumChecker } from "../../../chaos/checks/no_progress_without_quorum.ts";
import { createProgressChecker } from "../../../chaos/checks/progress.ts";
import { createQuorum, isQuorumOf } from "../../../chaos/checks/quorum.ts";
import { createReach } from "../../../chaos/checks/reach.ts";
import { createStallChecker, stallGraceMs } from "../../../chaos/checks/stall.ts";
import { createStateSyncChecker } from "../../../chaos/checks/state_synced.ts";
import { DEFAULT_PROTOCOL } from "../../../chaos/scenario/defaults.ts";
import type { FaultAction, Scenario } from "../../../chaos/scenario/manifest.ts";
import { Height, ValidatorIndex } from "../../../types/ids.ts";
import { isQuorum as productQuorum, Signers, weightOfSigners } from "../../../types/votes/validator_set.ts";
import { payloadOf } from "../../support/consensus_fixture.ts";
import { readCorpusScenario } from "../../support/simulator.ts";
import {
  entered,
  fault,
  finalizes,
  firstViolation,
  fixtureOf,
  legalRun,
  type MadeBlock,
  makeBlock,
  makeChain,
  phase,
  proposes,
  recordOf,
  SCENARIO,
  saved,
  shows,
  signs,
  started,
  stopped,
  timed,
  type Untimed,
} from "./history.ts";

const FIXTURE = fixtureOf();
const { cluster, fixture } = FIXTURE;
const ALL = [0, 1, 2, 3];
const CHAIN = makeChain(FIXTURE, [{ view: 1 }, { view: 2 }, { view: 3 }, { view: 4 }]);
const [FIRST, SECOND, THIRD, FOURTH] = CHAIN as readonly [MadeBlock, MadeBlock, MadeBlock, MadeBlock];
const start = ALL.map((validator) => started(validator));
const saves = (validator: number, made: MadeBlock): Untimed => finalizes(validator, made)[0] as Untimed;
const commits = (validator: number, { header }: MadeBlock): Untimed => signs(FIXTURE, validator, payloadOf("commit", header));
const PARTITION: FaultAction = {
  type: "partition",
  groups: [
    [0, 1],
    [2, 3],
  ],
};

t.test("noProgressWhenCut: final by commit votes that were cast behind the cut, fires; cast before it, silent", async (t) => {
  const checker = (): Checker => createNoProgressWithoutQuorumChecker(cluster);
  const votes = [commits(0, FIRST), commits(1, FIRST), commits(2, FIRST)];
  const cut = fault(0, PARTITION);
  t.match(
    firstViolation(checker(), [...start, cut, ...votes, saves(0, FIRST)])?.detail,
    /Validator 0 made block .* of height 1 final by a CC of view 1, of which a weight of 2 of 4 can have reached it. It is cut off from 2 \(since 5 ms\)/,
  );
  t.equal(firstViolation(checker(), [...start, ...votes, cut, saves(0, FIRST)]), undefined);
  t.equal(firstViolation(checker(), [...start, cut, ...votes, fault(0, PARTITION, "end"), saves(0, FIRST)]), undefined);
  t.equal(firstViolation(checker(), [...start, cut, ...votes, phase("heal"), saves(0, FIRST)]), undefined);
  t.equal(firstViolation(checker(), [...start, cut, ...votes, phase("core", [0, 1, 2]), saves(0, FIRST)]), undefined);
  t.equal(firstViolation(checker(), legalRun(FIXTURE, CHAIN)), undefined);
});

t.test("noProgressWhenCut: a group whose certificate is no quorum, fires even by itself", async (t) => {
  const light = { ...FIRST, commit: fixture.certificate(payloadOf("commit", FIRST.header), [0, 1]) };
  const events = [...start, fault(0, PARTITION), commits(0, FIRST), commits(1, FIRST), saves(0, light)];
  t.match(firstViolation(createNoProgressWithoutQuorumChecker(cluster), events)?.detail, /a weight of 2 of 4 can have reached it\.$/);
});

t.test("reach: what may have arrived over hops, one-way cuts, bridges, crashes, and Byzantine validators", async (t) => {
  const observed = (events: readonly Untimed[], setup = fixtureOf()): ((to: number, from: number) => number) => {
    const reach = createReach(setup.cluster);
    for (const event of timed([...start, ...events])) reach.observe(event);
    return reach.reachedUntilUs;
  };
  const connected = Number.POSITIVE_INFINITY;
  const oneWay = observed([fault(0, { type: "cut", from: [0], to: [1, 2, 3] })]);
  t.same([oneWay(1, 0), oneWay(0, 1)], [5_000, connected]);
  const bridge = observed([
    fault(0, {
      type: "partition",
      groups: [
        [0, 1],
        [1, 2],
      ],
    }),
  ]);
  t.same([bridge(0, 2), bridge(0, 3)], [connected, 5_000], "over a member of both groups");
  const later = observed([fault(0, PARTITION), fault(1, { type: "partition", groups: [[0, 1, 2], [3]] }), fault(0, PARTITION, "end")]);
  t.equal(later(0, 3), 6_000, "2 heard 3 until then, and passes it on");
  const crashed = observed([stopped(3)]);
  t.same([crashed(0, 3), crashed(3, 0)], [5_000, 5_000]);
  t.equal(observed([stopped(3), started(3, { life: 2 })])(0, 3), connected);
  const byName = observed([
    fault(0, PARTITION),
    fault(1, { type: "message", message: { from: 2, to: 0, kind: "vote", view: 1, nth: 0 }, delaysMs: [1] }),
  ]);
  t.equal(byName(1, 3), connected, "a named message passes");
  t.equal(observed([fault(0, PARTITION)], fixtureOf({ byzantineValidators: [1, 2] }))(0, 3), connected, "Byzantine validators conspire");
});

t.test("progress: the core does not gain its heights within its views, fires; in time, silent", async (t) => {
  const progress = (): Checker => createProgressChecker(cluster, SCENARIO);
  const before = [phase("faults"), ...start, saves(0, FIRST), entered(0, 3), phase("core", [0, 1, 2])];
  const gain = [saves(0, SECOND), saves(0, THIRD)];
  t.match(
    firstViolation(progress(), [...before, saves(0, SECOND), entered(1, 9)])?.detail,
    /In view 9, more than 5 views after view 3, the core 0, 1, 2 has final height 2 instead of 3/,
  );
  t.match(
    firstViolation(progress(), [...before, saves(0, SECOND), phase("heal")])?.detail,
    /The core 0, 1, 2 ended at final height 2 instead of 3/,
  );
  t.equal(firstViolation(progress(), [...before, entered(1, 8), ...gain, entered(1, 9)]), undefined);
});

t.test(
  "progress: after healing nothing new, or a validator that does not come along, fires; one that is down may stay behind",
  async (t) => {
    const progress = (scenario: Partial<Scenario> = {}): Checker => createProgressChecker(cluster, { ...SCENARIO, ...scenario });
    const before = [phase("faults"), ...start, saves(0, FIRST), phase("heal")];
    const reach = (members: readonly number[]): readonly Untimed[] => members.map((validator) => saves(validator, SECOND));
    t.match(
      firstViolation(progress(), [...before, entered(1, 6)])?.detail,
      /more than 5 views after view 0, the healed cluster has final height 1 instead of 2/,
    );
    t.match(firstViolation(progress(), [...before, ...reach([0, 1, 2]), phase("end")]), {
      kind: "liveness",
      validators: [3],
      detail: /validator 3 at 0/,
    });
    t.match(firstViolation(progress(), [...before, ...reach([0, 1, 2])])?.validators, [3], "the run simply ends");
    t.equal(firstViolation(progress(), [...before, ...reach(ALL), phase("end")]), undefined);
    t.equal(firstViolation(progress(), [...before, ...reach([0, 1, 2]), stopped(3), phase("end")]), undefined);
    const observers = [2, 3].map((validator) => started(validator, { isSigning: false }));
    t.equal(
      firstViolation(progress({ expect: "stall" }), [phase("faults"), ...start, ...observers, phase("heal"), phase("end")]),
      undefined,
      "no quorum signs any more",
    );
  },
);

t.test(
  "VD6 stall: finality after the grace while the faults last, fires; within it, before the last fault, or after healing, silent",
  async (t) => {
    const faults = [PARTITION, { type: "crash", validator: 3, unsynced: "lost" } as const];
    const scenario: Scenario = {
      ...SCENARIO,
      expect: "stall",
      faults: faults.map((action) => ({ when: { on: "time", atMs: 1 }, action })),
    };
    const stall = (events: readonly Untimed[]): string | undefined => firstViolation(createStallChecker(cluster, scenario), events)?.detail;
    const graceUs = stallGraceMs(scenario) * 1_000;
    const begin = faults.map((action, index) => ({ ...fault(index, action), atUs: 10_000 }));
    const final = (made: MadeBlock, atUs: number): Untimed => ({ ...saves(0, made), atUs }) as Untimed;
    t.match(stall([...begin, final(FIRST, 10_001 + graceUs)]), /made height 1 final, above 0, \d+ ms after the last fault began/);
    t.equal(stall([...begin, final(FIRST, 10_000 + graceUs)]), undefined);
    const inFlight = [commits(0, FIRST), ...begin, final(FIRST, 10_001 + graceUs)];
    t.equal(stall(inFlight), undefined, "a slow machine completes the certificate of an earlier view");
    t.match(stall([...inFlight, final(SECOND, 10_002 + graceUs)]), /made height 2 final.*no quorum is left/);
    const minority = { ...scenario, faults: scenario.faults.slice(1) };
    t.match(firstViolation(createStallChecker(cluster, minority), [...begin.slice(1), final(FIRST, 10_001 + graceUs)]), {
      invariant: "expectedStall",
      kind: "liveness",
      validators: [0, 1, 2],
      detail: /validators 0, 1, 2 connected, which are a quorum/,
    });
    t.equal(
      stall([...begin, final(FIRST, 20_000), { ...saves(1, FIRST), atUs: 10_001 + graceUs } as Untimed]),
      undefined,
      "others catch up",
    );
    t.match(stall([...begin.slice(1), final(FIRST, 10_001 + graceUs)]), /expects a stall, but blocks became final/);
    t.equal(stall([...begin.slice(1), final(FIRST, 10_001 + graceUs + 60_000_000)]), undefined, "it has stalled without the other fault");
    t.equal(stall([...begin, { ...phase("heal"), atUs: 20_000 } as Untimed, final(FIRST, 10_001 + graceUs)]), undefined);
    const failing = { ...scenario, faults: [{ action: { type: "diskError", validator: 2 } }, scenario.faults[1]] };
    const early = [begin[1], final(FIRST, 60_000_000)];
    t.equal(firstViolation(createStallChecker(cluster, failing), early), undefined, "the disk error has not begun");
    const lossy = readCorpusScenario("must_stall_commit_votes_lost").scenario;
    const lossBegins = { ...fault(0, lossy.faults[0].action), atUs: 60_000_000 };
    const lost = (events: readonly Untimed[]) => firstViolation(createStallChecker(cluster, lossy), events)?.detail;
    t.equal(lost([final(FIRST, 59_000_000), lossBegins]), undefined, "on real processes a block is final before the faults");
    t.match(lost([lossBegins, final(FIRST, 119_000_000)]), /made height 1 final/);
  },
);

t.test(
  "noCrash: a machine that throws, a start refused without damage, each fires; a damaged disk or a Byzantine validator, silent",
  async (t) => {
    const noCrash = (events: readonly Untimed[]) =>
      firstViolation(createNoCrashChecker(fixtureOf({ byzantineValidators: [3] }).cluster), events);
    const refuses: Untimed = { type: "refusedStart", validator: 1, reason: "no" };
    t.match(noCrash([{ type: "halted", validator: 1, error: "AssertionError: x" }]), {
      kind: "crash",
      detail: "Validator 1 halted: AssertionError: x",
    });
    t.match(
      noCrash([fault(0, { type: "crash", validator: 1, unsynced: "torn" }), refuses])?.detail,
      /refuses to start although nobody damaged its disk/,
    );
    t.equal(noCrash([fault(0, { type: "bitFlip", validator: 1 }), refuses]), undefined);
    t.equal(noCrash([{ type: "halted", validator: 3, error: "x" }]), undefined);
  },
);

t.test("R10 bounds: sizes beyond their limits, records of views never entered, each fires; at the limit, silent", async (t) => {
  const bounds = (events: readonly Untimed[], checked = cluster): string | undefined =>
    firstViolation(createBoundsChecker(checked, { protocol: { ...DEFAULT_PROTOCOL, poolTransactionsMax: 4_096 } }), [
      entered(0, 7),
      ...events,
    ])?.detail;
  const sizes = {
    type: "sizes",
    validator: 0,
    inputQueue: 8_192,
    records: 9,
    pendingBlocks: 4_103,
    poolTransactions: 4_096,
    poolBytes: 4_194_304,
    votesHeld: 108,
  } as const;
  t.equal(bounds([sizes]), undefined);
  t.match(bounds([{ ...sizes, inputQueue: 8_193 }]), /Validator 0 holds 8193 waiting inputs; at most 8192 are allowed/);
  const drops: Untimed = { type: "inputDropped", validator: 0, from: 3, input: "vote" };
  t.match(bounds([drops]), /Validator 0 drops vote of honest validator 3/);
  t.equal(
    bounds([drops], fixtureOf({ byzantineValidators: [3] }).cluster),
    undefined,
    "a Byzantine validator loses what it sends too much",
  );
  t.match(bounds([{ ...sizes, records: 10 }]), /holds 10 records; at most 9/);
  t.match(bounds([saves(0, FOURTH), { ...sizes, records: 6 }]), /holds 6 records; at most 5/);
  t.match(bounds([{ ...sizes, pendingBlocks: 4_104 }]), /4104 pending blocks/);
  t.match(bounds([{ ...sizes, poolTransactions: 4_097 }]), /4097 pooled transactions/);
  t.match(bounds([{ ...sizes, poolBytes: 4_194_305 }]), /bytes of pooled transactions/);
  t.match(bounds([{ ...sizes, votesHeld: 109 }]), /holds 109 votes; at most 108/);
  t.match(
    bounds([saves(0, FOURTH), { ...sizes, records: 5, pendingBlocks: 4_099, votesHeld: 61 }]),
    /holds 61 votes; at most 60/,
    "final views do not count",
  );
  t.equal(bounds([entered(1, 9), { ...sizes, votesHeld: 132 }]), undefined, "others are two views ahead");
  t.match(bounds([entered(1, 99), { ...sizes, votesHeld: 301 }]), /holds 301 votes; at most 300/, "16 views ahead at most");
  const far = saved(0, { records: [recordOf(3, {})] });
  t.match(
    bounds([saved(0, { records: [recordOf(2, { admittedBy: FIRST.quorum })] }), far]),
    /keeps a record of view 3, but the last view that it entered is 2/,
  );
  t.equal(bounds([saved(0, { records: [recordOf(3, { admittedBy: SECOND.quorum })] }), far]), undefined);
});

t.test("V4 bounds: after a power cut, records count from the last finality that had to last, and one more fires", async (t) => {
  const lasting = [saves(0, FIRST), saves(0, SECOND), saved(0, { records: [recordOf(3, {})] })];
  const before = [entered(0, 7), ...lasting, saves(0, THIRD), saves(0, FOURTH), stopped(0)];
  const rows = [
    { what: "heights 3 and 4 are lost", after: [started(0, { life: 2, finalHeight: 2 })], most: 7 },
    { what: "nothing is lost", after: [started(0, { life: 2, finalHeight: 4 })], most: 5 },
    { what: "they are final again", after: [started(0, { life: 2, finalHeight: 2 }), saves(0, THIRD), saves(0, FOURTH)], most: 5 },
    { what: "more is lost than may be", after: [started(0, { life: 2, finalHeight: 0 })], most: 7 },
  ];
  const empty = { type: "sizes", validator: 0, inputQueue: 0, pendingBlocks: 0, poolTransactions: 0, poolBytes: 0, votesHeld: 0 } as const;
  for (const { what, after, most } of rows) {
    const validate = (records: number): string | undefined =>
      firstViolation(createBoundsChecker(cluster, { protocol: DEFAULT_PROTOCOL }), [...before, ...after, { ...empty, records }])?.detail;
    t.equal(validate(most), undefined, what);
    t.match(validate(most + 1), `holds ${most + 1} records; at most ${most} `, what);
  }
});

t.test(
  "R12 bounds: a second proof against one offender before finality passed the first, fires; after it, or in another life, silent",
  async (t) => {
    const proof = (view: number): Untimed => {
      const made = makeBlock(FIXTURE, undefined, { view });
      const other = makeBlock(FIXTURE, undefined, { view, change: { bodyBytes: 7 } });
      return saved(0, {
        evidence: [
          {
            type: "doubleVote",
            first: fixture.vote(3, payloadOf("vote", made.header)),
            second: fixture.vote(3, payloadOf("vote", other.header)),
          },
        ],
      });
    };
    const bounds = (events: readonly Untimed[]): string | undefined =>
      firstViolation(createBoundsChecker(cluster, { protocol: { ...DEFAULT_PROTOCOL, poolTransactionsMax: 4_096 } }), events)?.detail;
    t.match(
      bounds([proof(1), saves(0, FIRST), proof(4)]),
      /a second proof against validator 3 \(view 4\), although finality has not passed the first \(view 1\)/,
    );
    t.equal(bounds([proof(1), saves(0, SECOND), proof(4)]), undefined);
    t.equal(bounds([proof(1), shows(0, SECOND.commit), proof(4)]), undefined, "known as final by its CC, whose block is not held yet");
    t.equal(bounds([proof(1), proof(4), shows(0, SECOND.commit), saved(0, {})]), undefined, "a CC of the same turn");
    t.match(bounds([proof(1), proof(4), saved(0, {}), shows(0, SECOND.commit)]), /a second proof/);
    t.equal(bounds([proof(1), stopped(0), started(0, { life: 2 }), proof(4)]), undefined);
  },
);

t.test(
  "R5 growth: blocks that follow each other fast above the execution lag, fires; at the heartbeat, after a lost view or below, silent",
  async (t) => {
    const { heartbeatMs } = SCENARIO.protocol;
    /** Nothing is final but the first block, and validators propose every `paceMs`. */
    const grows = (heights: number, paceMs: number, skips = 1): string | undefined => {
      const change = { executedHeight: Height.of(1) };
      const plans = Array.from({ length: heights }, (_, index) => ({
        view: 1 + index * skips,
        change: index === 0 ? {} : change,
        withoutTimeouts: true,
      }));
      const chain = makeChain(FIXTURE, plans);
      const proposals = chain.map(({ header, proposal }, index) => ({
        ...proposes(header.proposer, proposal),
        atUs: 1_000 * paceMs * (index + 1),
      }));
      return firstViolation(createGrowthChecker(cluster, SCENARIO), [...finalizes(0, chain[0] as MadeBlock), ...proposals])?.detail;
    };
    t.equal(grows(66, 1), undefined);
    t.match(grows(67, 1), /proposes height 67 1 ms after its parent, with 65 heights above the last final one: .* one block in 2000 ms/);
    t.match(grows(67, heartbeatMs), /proposes height 67/, "it doubles");
    t.equal(grows(128, 2 * heartbeatMs), undefined);
    t.match(grows(130, 2 * heartbeatMs), /proposes height 130 .* one block in 4000 ms/);
    t.equal(grows(70, 1, 2), undefined, "every other view is lost");
  },
);

t.test("quorum: every split of small weights, as types/votes/validator_set.ts has it; a third is what two quorums share", async (t) => {
  const members = (bits: number): number[] => ALL.filter((index) => ((bits >> index) & 1) === 1);
  let compared = 0;
  for (const weights of [
    [1, 1, 1, 1],
    [1, 2, 3, 4],
    [5, 4, 3, 2],
    [1_000_000, 1, 1, 999_999],
    [3, 3, 3, 0x1000],
  ]) {
    const quorum = createQuorum(weights);
    const validators = weights.map((weight) => ({ weight }) as never);
    for (let bits = 0; bits < 16; bits++) {
      const signers = Signers.of(members(bits).map(ValidatorIndex.of));
      const weight = quorum.weightOf(quorum.signersOf(signers) ?? []);
      t.equal(weight, weightOfSigners({ epoch: 0 as never, validators }, signers));
      t.equal(quorum.isQuorum(weight), productQuorum(weight, quorum.total));
      t.equal(quorum.isThird(weight), 3 * weight >= quorum.total);
      compared++;
    }
  }
  t.equal(compared, 80);
  t.equal(createQuorum([1, 1]).signersOf(Uint8Array.of(4)), undefined);
  t.same([isQuorumOf([0, 1, 1], [1, 1, 1, 1]), isQuorumOf([0, 1, 2], [1, 1, 1, 1])], [false, true], "named twice counts once");
});

t.test(
  "createDispatcher: every checker gets the trace events it asks for, and the verdict is the same as with all trace events",
  async (t) => {
    const events = timed([...legalRun(FIXTURE, CHAIN), ...finalizes(0, FIRST), { type: "halted", validator: 2, error: "x" }]);
    const byDispatch: string[] = [];
    const byAll: string[] = [];
    const dispatch = createDispatcher(createCheckers({ cluster, scenario: SCENARIO }), {
      validators: cluster.weights.length,
      report: (_, { detail }) => byDispatch.push(detail),
    });
    events.forEach(dispatch);
    const checkers = createCheckers({ cluster, scenario: SCENARIO });
    for (const event of events)
      for (const checker of checkers) byAll.push(...[checker.observe(event)?.detail].filter((detail) => detail !== undefined));
    t.same(byDispatch, byAll);
    t.ok(byAll.length >= 2);
  },
);

t.test("E30: createStateSyncChecker: only a start from a snapshot above the validator's own blocks counts", async (t) => {
  const from = (validator: number, height: number) => started(validator, { restoredHeight: height, finalHeight: height });
  const finalUpTo = (height: number) => saved(1, { finality: [{ height } as never] });
  const missingAfter = (...events: readonly Untimed[]) => {
    const checker = createStateSyncChecker([1]);
    for (const event of timed([...start, finalUpTo(3), ...events])) checker.observe(event);
    return checker.finish?.(0)?.validators;
  };
  t.same(missingAfter(from(1, 4)), undefined);
  t.same(missingAfter(started(1), from(1, 2)), undefined, "after a wipe");
  t.same(missingAfter(from(1, 3)), [1], "its own snapshot");
  t.same(missingAfter(started(1), finalUpTo(4), from(1, 4)), [1], "it caught up by blocks");
  t.same(missingAfter(from(2, 4)), [1], "another validator");
});
