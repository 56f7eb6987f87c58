/** What is final: agreement, ancestry, validity, state roots, attribution. Each checker fires on the least that breaks its rule and is silent
 *  on the closest legal history. */

import t from "tap";
import { createAgreementChecker } from "../../../chaos/checks/agreement.ts";
import { createAncestryChecker } from "../../../chaos/checks/ancestry.ts";
import { createAttributionChecker } from "../../../chaos/checks/attribution.ts";
import type { Checker } from "../../../chaos/checks/checker.ts";
import { createFinalChain } from "../../../chaos/checks/final_chain.ts";
import { createFinalClaims } from "../../../chaos/checks/final_claims.ts";
import { createShownCertificates } from "../../../chaos/checks/shown_certificates.ts";
import { createStateRootsChecker } from "../../../chaos/checks/state_roots.ts";
import { Height } from "../../../types/ids.ts";
import { EXECUTED_ROOT, payloadOf, timeoutOf } from "../../support/consensus_fixture.ts";
import {
  allViolations,
  type BlockPlan,
  finalizes,
  firstViolation,
  fixtureOf,
  type History,
  legalRun,
  type MadeBlock,
  makeBlock,
  makeChain,
  proposes,
  recordOf,
  rootAt,
  saved,
  shows,
  signs,
  started,
  stopped,
  stores,
  type Untimed,
} from "./history.ts";

const VIEWS: readonly BlockPlan[] = [{ view: 1 }, { view: 2 }, { view: 5 }, { view: 6 }];

function agreementOf({ cluster }: History): Checker {
  return createAgreementChecker(cluster, createFinalClaims(cluster, createShownCertificates(cluster)));
}

function ancestryOf({ cluster }: History): Checker {
  return createAncestryChecker(cluster, { shown: createShownCertificates(cluster), chain: createFinalChain(cluster) });
}

/** Two blocks of height 1 in views 1 and 2. */
function fork(setup: History): readonly [MadeBlock, MadeBlock] {
  return [makeBlock(setup, undefined, { view: 1 }), makeBlock(setup, undefined, { view: 2 })];
}

t.test("createCheckers: a legal run with skipped views, nobody fires", async (t) => {
  const setup = fixtureOf();
  t.same([...allViolations(setup, legalRun(setup, makeChain(setup, VIEWS)))], []);
  const unequal = fixtureOf({ weights: [5, 4, 3, 2] });
  t.same([...allViolations(unequal, legalRun(unequal, makeChain(unequal, VIEWS)))], []);
});

t.test("agreement: two honest validators with different final blocks, fires", async (t) => {
  const setup = fixtureOf();
  const [left, right] = fork(setup);
  t.match(firstViolation(agreementOf(setup), [...finalizes(0, left), ...finalizes(1, right)]), {
    invariant: "agreement",
    kind: "safety",
    validators: [0, 1],
    detail: /^At height 1, validator 0 has block .* as final and validator 1 has block/,
  });
  t.equal(firstViolation(agreementOf(setup), [...finalizes(0, left), ...finalizes(1, left)]), undefined);
});

t.test(
  "agreement: a CC contradicts what is final although nobody acted on it, fires; what a Byzantine validator says is nothing",
  async (t) => {
    const setup = fixtureOf({ byzantineValidators: [3] });
    const [left, right] = fork(setup);
    t.match(firstViolation(agreementOf(setup), [...finalizes(0, left), shows(1, right.commit)])?.detail, /shows the CC of view 2/);
    t.equal(firstViolation(agreementOf(setup), [...finalizes(0, left), ...finalizes(3, right), shows(3, right.commit)]), undefined);
  },
);

t.test("agreement: heights skipped, repeated, shown before saved, or under a CC of another block, each fires", async (t) => {
  const setup = fixtureOf();
  const [first, second] = makeChain(setup, VIEWS) as readonly [MadeBlock, MadeBlock];
  const [, other] = fork(setup);
  const [save, report] = finalizes(0, first) as readonly [Untimed, Untimed];
  const cases: readonly (readonly [RegExp, readonly Untimed[]])[] = [
    [/saved block .* of height 2 as final right after height 0/, finalizes(0, second)],
    [/saved block .* of height 1 as final right after height 1/, [save, save]],
    [/reported height 1 as final right after height 1/, [save, report, report]],
    [/when height 0 was the last on its disk/, [report]],
    [/shows the CC of view 2 for block/, finalizes(0, { ...first, commit: other.commit })],
    [/with a certificate that is no CC/, finalizes(0, { ...first, commit: first.quorum })],
    [/which is not its header's/, [save, ...finalizes(0, { ...first, header: other.header }).slice(1)]],
  ];
  for (const [expected, events] of cases) t.match(firstViolation(agreementOf(setup), events)?.detail, expected);
});

t.test(
  "agreement: a restarted validator goes on where it ended, silent; it re-finalizes or forgets, fires; after a wipe it may",
  async (t) => {
    const setup = fixtureOf();
    const [first, second] = makeChain(setup, VIEWS) as readonly [MadeBlock, MadeBlock];
    const before = [started(0), ...finalizes(0, first)];
    const again = (finalHeight: number): Untimed => started(0, { life: 2, finalHeight });
    t.equal(firstViolation(agreementOf(setup), [...before, stopped(0), again(1), ...finalizes(0, second)]), undefined);
    t.match(firstViolation(agreementOf(setup), [...before, stopped(0), again(1), ...finalizes(0, first)])?.detail, /right after height 1/);
    t.equal(firstViolation(agreementOf(setup), [...before, stopped(0), again(0), ...finalizes(0, first)]), undefined, "V4: a power cut");
    t.match(
      firstViolation(agreementOf(setup), [...before, stores(0, second), stopped(0), again(0)])?.detail,
      /began life 2 at final height 0 after it had synced height 1/,
    );
    t.equal(firstViolation(agreementOf(setup), [...before, stopped(0), stores(0, second), again(0)]), undefined, "an interrupted save");
    t.equal(firstViolation(agreementOf(setup), [...before, stopped(0, "wipe"), again(0), ...finalizes(0, first)]), undefined);
  },
);

t.test("ancestry: a final block that does not stand on the one below, fires", async (t) => {
  const setup = fixtureOf();
  const [first] = makeChain(setup, VIEWS) as readonly [MadeBlock];
  const [, other] = fork(setup);
  const child = makeBlock(setup, other, { view: 3 });
  const events = [stores(0, first, child), ...finalizes(0, first), ...finalizes(0, child)];
  t.match(firstViolation(ancestryOf(setup), events)?.detail, /has parent .* but the final block below it is/);
});

t.test("R1 ancestry: a view skipped without a TC, fires; shown anywhere by somebody honest, silent", async (t) => {
  const setup = fixtureOf({ byzantineValidators: [3] });
  const { fixture } = setup;
  const chain = makeChain(setup, [{ view: 1 }, { view: 4, withoutTimeouts: true }]);
  const [first, second] = chain as readonly [MadeBlock, MadeBlock];
  const end = [stores(0, first, second), ...finalizes(0, first), ...finalizes(0, second)];
  const [two, three] = [2, 3].map((view) => fixture.certificate(timeoutOf(view), [0, 1, 2]));
  const forged = fixture.certificate(timeoutOf(3), [0, 1]);
  if (two === undefined || three === undefined) throw new Error("two certificates were made");
  t.match(firstViolation(ancestryOf(setup), end)?.detail, /skips view 2 after its parent's view 1, and nobody ever showed a TC of view 2/);
  t.match(firstViolation(ancestryOf(setup), [shows(0, two), ...end])?.detail, /skips view 3/);
  t.match(firstViolation(ancestryOf(setup), [shows(0, two), shows(0, forged), ...end])?.detail, /skips view 3/, "no quorum");
  t.match(
    firstViolation(ancestryOf(setup), [shows(0, two), shows(3, three), ...end])?.detail,
    /skips view 3/,
    "a Byzantine validator's word to nobody",
  );
  const response = { type: "timeoutCertificates", certificates: [three] } as const;
  const delivered: Untimed = {
    type: "delivered",
    from: 3,
    to: 1,
    kind: "response",
    view: 0,
    nth: 0,
    message: { type: "response", requestId: 1, response },
  };
  const record = saved(1, { records: [recordOf(4, { admittedBy: three })] });
  t.equal(firstViolation(ancestryOf(setup), [shows(0, two), delivered, ...end]), undefined);
  t.equal(firstViolation(ancestryOf(setup), [shows(0, two), record, ...end]), undefined);
  t.equal(
    firstViolation(ancestryOf(setup), [shows(0, two), proposes(3, { ...second.proposal, timeoutCertificates: [three] }), ...end]),
    undefined,
  );
});

t.test("ancestry: certified blocks that skip a view or stand on an uncertified block, fire", async (t) => {
  const setup = fixtureOf();
  const [first, second] = makeChain(setup, [{ view: 1 }, { view: 3, withoutTimeouts: true }]) as readonly [MadeBlock, MadeBlock];
  const certified: Untimed = { type: "certified", validator: 1, view: second.header.view, blockHash: second.blockHash };
  const timeout = shows(0, setup.fixture.certificate(timeoutOf(2), [0, 1, 2]));
  const orphan = saved(0, { blocks: [{ blockHash: second.blockHash, block: { ...second.block, parentCertificate: undefined } }] });
  t.match(firstViolation(ancestryOf(setup), [stores(0, first, second), certified])?.detail, /Certified block .* skips view 2/);
  t.match(firstViolation(ancestryOf(setup), [orphan, timeout, certified])?.detail, /nobody ever showed a QC of that/);
  t.equal(firstViolation(ancestryOf(setup), [stores(0, first, second), timeout, certified]), undefined);
});

t.test("stateRoots: validators, lives and headers that differ about a root, each fires; receipts too", async (t) => {
  const setup = fixtureOf();
  const chain = makeChain(setup, VIEWS);
  const [first, second] = chain as readonly [MadeBlock, MadeBlock];
  const wrong = { stateRoot: EXECUTED_ROOT };
  const roots = (): Checker => createStateRootsChecker(setup.cluster, createFinalChain(setup.cluster));
  t.match(
    firstViolation(roots(), [...finalizes(0, first), ...finalizes(1, first, wrong)])?.detail,
    /After height 1, validator 0 .* and validator 1/,
  );
  const again = saved(0, {
    operations: [
      { height: Height.of(1), blockHash: first.blockHash, stateRoot: EXECUTED_ROOT, receipts: [], bundleReceipts: [], openings: [] },
    ],
  });
  t.match(firstViolation(roots(), [...finalizes(0, first), again])?.validators, [0], "executed again after a restart");
  const receipts = [{ hash: first.blockHash as never, code: 0, operationCodes: [0] }];
  const other = saved(1, {
    operations: [{ height: Height.of(1), blockHash: first.blockHash, stateRoot: rootAt(1), receipts, bundleReceipts: [], openings: [] }],
  });
  t.match(firstViolation(roots(), [...finalizes(0, first), other])?.detail, /receipts of validator 1 differ/);
  const lying = makeBlock(setup, second, { view: 3, change: { executedRoot: EXECUTED_ROOT } });
  const events = [stores(0, first, second, lying), ...finalizes(0, first), ...finalizes(0, second), ...finalizes(0, lying)];
  t.match(firstViolation(roots(), events)?.detail, /the final block of height 3, by validator 3, names state root/);
  const diverged: Untimed = { type: "diverged", validator: 2, height: 1, ours: "aa", certified: "bb" };
  t.match(firstViolation(roots(), [diverged])?.detail, /Validator 2 has root aa after height 1/);
  t.equal(firstViolation(roots(), legalRun(setup, chain)), undefined);
  const testOracle = setup.cluster.weights.length;
  t.match(
    firstViolation(roots(), [...finalizes(0, first), ...finalizes(testOracle, first, wrong)]),
    { validators: [0, testOracle] },
    "a builder",
  );
  t.equal(roots().observesBuilders, true, "which the dispatcher would keep from it otherwise");
});

/** Validators 2 and 3 are Byzantine: they sign both branches. 0 sees the left one, 1 the right one. */
function broken(setup: History, culprits: readonly number[]): readonly Untimed[] {
  const { fixture } = setup;
  const [left, right] = fork(setup);
  const certificate = (made: MadeBlock, witness: number): MadeBlock => ({
    ...made,
    commit: fixture.certificate(payloadOf("commit", made.header), [witness, ...culprits]),
  });
  const timeouts = fixture.certificate(timeoutOf(1), [1, ...culprits]);
  return [...finalizes(0, certificate(left, 0)), shows(1, timeouts), ...finalizes(1, certificate(right, 1))];
}

t.test("attribution: agreement breaks and two of four signed commit and timeout, silent, and both are named", async (t) => {
  const setup = fixtureOf({ byzantineValidators: [2, 3] });
  const shown = createShownCertificates(setup.cluster);
  const checker = createAttributionChecker(setup.cluster, { shown, claims: createFinalClaims(setup.cluster, shown) });
  t.equal(firstViolation(checker, broken(setup, [2, 3])), undefined);
  t.match(checker.offences, [
    { validator: 2, view: 1, what: /^commit for .* and timeout$/ },
    { validator: 3, view: 1 },
  ]);
});

t.test("attribution: agreement breaks and too little weight, or an honest validator, is implicated, fires", async (t) => {
  const attribution = ({ cluster }: History): Checker => {
    const shown = createShownCertificates(cluster);
    return createAttributionChecker(cluster, { shown, claims: createFinalClaims(cluster, shown) });
  };
  const nobody = fixtureOf({ byzantineValidators: [2, 3] });
  const withoutTimeouts = broken(nobody, [2, 3]).filter(({ type }) => type !== "certificate");
  t.match(firstViolation(attribution(nobody), withoutTimeouts)?.detail, /implicate only a weight of 0 of 4: nobody/);
  const setup = fixtureOf({ byzantineValidators: [3] });
  t.match(firstViolation(attribution(setup), broken(setup, [2, 3])), { validators: [2], detail: /implicate honest validators/ });
  const heavy = fixtureOf({ weights: [4, 4, 1, 1], byzantineValidators: [2] });
  const [left, right] = fork(heavy);
  const two = [
    signs(heavy, 2, payloadOf("vote", left.header)),
    signs(heavy, 2, { ...payloadOf("vote", right.header), view: left.header.view }),
  ];
  t.match(
    firstViolation(attribution(heavy), [...two, ...finalizes(0, left), ...finalizes(1, right)])?.detail,
    /a weight of 1 of 10: 2 \(view 1/,
  );
});

t.test("createCheckers: agreement breaks in a whole run, agreement speaks and attribution is content", async (t) => {
  const setup = fixtureOf({ byzantineValidators: [2, 3] });
  const found = allViolations(setup, [...legalRun(setup, []), ...broken(setup, [2, 3])], { expect: "break" });
  t.ok(found.has("agreement"));
  t.ok(found.has("commitExcludesTimeout"));
  t.notOk(found.has("attribution"));
});
