/** The checks of fast finality. Each table has histories that break one rule, and the closest legal ones. */

import t from "tap";
import { createAttributionChecker } from "../../../chaos/checks/attribution.ts";
import { createBoundsChecker } from "../../../chaos/checks/bounds.ts";
import type { Checker } from "../../../chaos/checks/checker.ts";
import { createCommitExcludesTimeoutChecker } from "../../../chaos/checks/commit_excludes_timeout.ts";
import { createEvidenceKeptChecker } from "../../../chaos/checks/evidence_kept.ts";
import { createFastBlocksChecker } from "../../../chaos/checks/fast_blocks.ts";
import { createFinalChain } from "../../../chaos/checks/final_chain.ts";
import { createFinalClaims } from "../../../chaos/checks/final_claims.ts";
import { createFinalityProofsChecker } from "../../../chaos/checks/finality_proofs.ts";
import { createJustificationChecker } from "../../../chaos/checks/justification.ts";
import { createNoFcProofsChecker } from "../../../chaos/checks/no_fc_proofs.ts";
import { createNoForgeryChecker } from "../../../chaos/checks/no_forgery.ts";
import { createNoHonestAccusedChecker } from "../../../chaos/checks/no_honest_accused.ts";
import { createQuorum } from "../../../chaos/checks/quorum.ts";
import { createRecordedFirstChecker } from "../../../chaos/checks/recorded_first.ts";
import { createSealedBlocks } from "../../../chaos/checks/sealed_blocks.ts";
import { createIrrevocable } from "../../../chaos/checks/secrecy.ts";
import { createShownCertificates } from "../../../chaos/checks/shown_certificates.ts";
import { createSignedOnceChecker } from "../../../chaos/checks/signed_once.ts";
import { createVoteSubjectsChecker } from "../../../chaos/checks/vote_subjects.ts";
import { encodeTransaction } from "../../../chaos/workload/transaction_bytes.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { type AccountId, Height, TimestampMs, ValidatorIndex } from "../../../types/ids.ts";
import type { SignedVote, VotePayload } from "../../../types/votes/vote.ts";
import { payloadOf, timeoutOf } from "../../support/consensus_fixture.ts";
import {
  entered,
  finalizes,
  firstViolation,
  fixtureOf,
  type History,
  type MadeBlock,
  makeBlock,
  proposes,
  recordOf,
  SCENARIO,
  saved,
  shows,
  signs,
  started,
  stores,
  timed,
  type Untimed,
} from "./history.ts";

const FOUR = fixtureOf({ byzantineValidators: [3] });
const SEVEN = fixtureOf({ weights: [1, 1, 1, 1, 1, 1, 1], byzantineValidators: [6] });
const { cluster, fixture } = FOUR;
const PARENT = makeBlock(FOUR, undefined, { view: 1 });
const child = (change: Partial<BlockHeader>, transactions: readonly Uint8Array[] = [Uint8Array.of(1)]): MadeBlock =>
  makeBlock(FOUR, PARENT, { view: 2, transactions, change });
const after = (ms: number): MadeBlock => child({ timeMs: TimestampMs.plus(PARENT.header.timeMs, ms) });
const [A, B] = [after(10), after(11)];
const TIMEOUT = timeoutOf(2);

const vote = ({ header }: MadeBlock): VotePayload => payloadOf("vote", header);
const fast = ({ header }: MadeBlock): VotePayload => payloadOf("fastVote", header);
const keep = ({ header }: MadeBlock): VotePayload => payloadOf("keep", header);
const commit = ({ header }: MadeBlock): VotePayload => payloadOf("commit", header);
const own = (...payloads: readonly VotePayload[]): readonly Untimed[] => payloads.map((payload) => signs(FOUR, 0, payload));
const ofSeven = (payload: VotePayload, count: number) => SEVEN.fixture.certificate(payload, [...Array(count).keys()]);
const certifies = (payload: VotePayload, signers = [0, 1, 2]): Untimed => shows(0, fixture.certificate(payload, signers));
const VOTED = { votedHash: A.blockHash, votedHeight: A.header.height };
const records = (fields: Parameters<typeof recordOf>[1]): Untimed => saved(0, { records: [recordOf(2, fields)] });

/** A history, and what the checker must say; nothing if it is legal. */
type Row = readonly [readonly Untimed[], RegExp?];

function table(title: string, create: () => Checker, rows: readonly Row[]): void {
  t.test(title, async (t) => {
    for (const [index, [events, expected]] of rows.entries())
      t.match(firstViolation(create(), events)?.detail ?? "legal", expected ?? /^legal$/, `row ${index}`);
  });
}

t.test("FF3, FF5: the least weights of an FC and against a block with a no-FC proof", async (t) => {
  const equal = (count: number): number[] => new Array<number>(count).fill(1);
  const sets = [equal(1), equal(4), equal(6), equal(7), equal(9), equal(10), equal(21), [0, ...equal(7)], [2, 5, 6, 7]];
  const least = (holds: (weight: number) => boolean) => [...Array(22).keys()].find(holds);
  const quorums = sets.map((weights) => createQuorum(weights));
  t.same(
    quorums.map(({ isFast }) => least(isFast)),
    [1, 3, 5, 6, 7, 9, 19, 6, 18],
  );
  t.same(
    quorums.map(({ isBeating }) => least(isBeating)),
    [1, 3, 3, 4, 5, 5, 9, 4, 9],
  );
});

const inView = (...payloads: readonly VotePayload[]): readonly Untimed[] => [entered(0, 2), ...own(...payloads)];

table("FF2, FF4: what one validator signs in a view", () => createSignedOnceChecker(cluster), [
  [inView(fast(A), keep(A), keep(B))],
  [inView(vote(A), TIMEOUT, keep(B))],
  [[...inView(TIMEOUT, keep(A)), started(0), ...inView(keep(A))]],
  [inView(TIMEOUT, keep(A), keep(A)), /once more/],
  [inView(fast(A), TIMEOUT), /after its fast vote/],
  [inView(TIMEOUT, fast(A)), /after its timeout/],
  [inView(vote(A), fast(A)), /other kind/],
  [inView(fast(A), vote(B)), /after its vote for/],
  [inView(keep(A), fast(A)), /after its keep/],
  [inView(fast(A), keep(A), commit(A)), /after its keep/],
  [inView(fast(A), commit(A), keep(A)), /after its commit vote/],
  [[entered(0, 3), ...own(keep(A))], /while it was in view 3/],
]);

table("FF10: the record comes first", () => createRecordedFirstChecker(cluster), [
  [[records({ ...VOTED, isVoteFast: true, hasTimedOut: true }), ...own(fast(A), keep(A))]],
  [[records(VOTED), ...own(fast(A))], /fast vote in view 2 before its record/],
  [[records({ ...VOTED, isVoteFast: true }), ...own(keep(A))], /keep in view 2 before its record/],
  [[records({ ...VOTED, isVoteFast: true, hasTimedOut: true }), ...own(TIMEOUT)], /timeout in view 2 before its record/],
  [[records({ ...VOTED, isVoteFast: true }), records(VOTED)], /changes the kind/],
  [[certifies(fast(PARENT)), entered(0, 2), records({ ...VOTED, admittedBy: fixture.certificate(fast(PARENT), [0, 1, 2]) })]],
  [[certifies(fast(PARENT)), entered(0, 2), records(VOTED)], /lacks the FC/],
  [[certifies(vote(PARENT)), entered(0, 2)], /before that was on disk/],
  [[certifies(fast(PARENT)), entered(0, 3)], /before that was on disk/],
]);

const by = (payload: VotePayload, ...validators: readonly number[]): readonly SignedVote[] =>
  validators.map((each) => fixture.vote(each, payload));
const proves = (votes: readonly SignedVote[], blocks: readonly MadeBlock[] = []): Untimed =>
  saved(0, { beaten: [{ ballot: fast(A), votes, headers: blocks.map(({ proposal }) => proposal) }] });
const FAST_RECORD = records({ ...VOTED, isVoteFast: true });

table("FF5, FF6: a keep of another block needs a valid stored proof", () => createNoFcProofsChecker(cluster), [
  [[FAST_RECORD, ...own(keep(A))]],
  [[FAST_RECORD, ...own(keep(B))], /without a stored proof/],
  [[FAST_RECORD, proves([...by(TIMEOUT, 1, 2), ...by(fast(B), 3)]), ...own(keep(B))]],
  [[proves(by(TIMEOUT, 1, 3), [A, B])]],
  [[proves(by(TIMEOUT, 1, 2), [A, B])], /only 2 of 4/],
  [[proves(by(TIMEOUT, 1, 3), [A, A])], /only 2 of 4/],
  ...[keep(B), vote(B), fast(A), timeoutOf(3)].map((payload): Row => [[proves([...by(TIMEOUT, 1, 2), ...by(payload, 3)])], /only 2 of 4/]),
  [[proves([...by(TIMEOUT, 1, 2), { ...fixture.vote(2, TIMEOUT), validator: ValidatorIndex.of(3) }])], /only 2 of 4/],
]);

const fastBlocks =
  (fromHeight: number | undefined, { cluster }: History = FOUR) =>
  (): Checker =>
    createFastBlocksChecker(cluster, {
      shown: createShownCertificates(cluster),
      chain: createFinalChain(cluster),
      fastFromHeight: () => fromHeight,
    });
const signsFor = (block: MadeBlock, ...kinds: readonly (typeof vote)[]): readonly Untimed[] => [
  stores(0, PARENT, block),
  ...own(...kinds.map((kind) => kind(block))),
];
const SUBSTITUTED = child({ proposer: ValidatorIndex.of(0) });
const BARE = { ...A, block: { ...A.block, parentCertificate: undefined } };

table("FF15: no new ballot while it is off", fastBlocks(undefined), [
  [signsFor(A, vote)],
  [signsFor(A, fast), /is off/],
  [signsFor(A, keep), /is off/],
]);
table("FF15: no fast vote below the plan's height", fastBlocks(1), [[signsFor(A, vote)], [signsFor(A, fast), /height below 1/]]);
table("FF1, FF6, FF9: the kind of ballot fits the block", fastBlocks(0), [
  [signsFor(after(2_000), fast, keep)],
  [signsFor(after(2_001), fast), /too old/],
  [signsFor(A, vote), /is a fast block/],
  [signsFor(child({}, []), keep), /is empty/],
  [signsFor(child({ rules: 2 }), fast), /changes the rules/],
  [signsFor(child({ end: { nextSetHash: fixture.validators.hash, closingHash: A.blockHash } }), fast), /closes its epoch/],
  [signsFor(makeBlock(FOUR, PARENT, { view: 3, transactions: [Uint8Array.of(1)] }), fast), /skips a view/],
  [signsFor(child({ executedHeight: Height.of(15) }), fast)],
  [signsFor(child({ executedHeight: Height.of(16) }), fast), /multiple of 16/],
  [signsFor(SUBSTITUTED, fast), /only leader/],
  [[certifies(fast(PARENT)), ...signsFor(SUBSTITUTED, fast)]],
  [signsFor(A, keep), /no fast vote names/],
  [signsFor(BARE, keep), /parent nobody has shown/],
  [[certifies(keep(A)), ...own(commit(A))], /only a KC/],
  [[certifies(fast(A)), ...own(commit(A))], /an FC already/],
]);
table("FF1, FF9: where an FC is more than a quorum", fastBlocks(0, SEVEN), [
  [[shows(0, ofSeven(fast(A), 5)), ...own(commit(A))]],
  [[shows(0, ofSeven(fast(PARENT), 7)), ...signsFor(SUBSTITUTED, fast)], /only leader/],
]);

table("FF6, FF8: a KC justifies a child, and a kept block needs its justification", () => createJustificationChecker(cluster), [
  [signsFor({ ...A, block: { ...A.block, parentCertificate: fixture.certificate(keep(PARENT), [0, 1, 2]) } }, keep)],
  [signsFor(BARE, keep), /without any justification/],
]);

const EARLY = after(1_000);
const keepsAt = (atUs: number): readonly Untimed[] => [
  proposes(2, EARLY.proposal),
  stores(0, PARENT, EARLY),
  { ...signs(FOUR, 0, keep(EARLY)), atUs },
];
table(
  "FF6: a kept block is stored, and one ahead of the clock was held long enough",
  () => createVoteSubjectsChecker(cluster, { chain: createFinalChain(cluster), genesisTimeMs: PARENT.header.timeMs - 60_000 }),
  [[own(keep(A)), /has not stored/], [keepsAt(900_000), /ahead of its clock/], [keepsAt(1_001_000)]],
);

t.test("FF6: a keep of a block with a forged transaction is a violation", async (t) => {
  const sender = "1".repeat(64) as AccountId;
  const operations = [{ kind: 1, flags: 0, index: 0, asset: 1, account: sender, amount: 1n, reference: 0 }];
  const bytes = encodeTransaction(
    { chainId: cluster.chainId, sender, nonce: 0, expiryHeight: Height.of(9), feeMax: 1n, operations },
    () => new Uint8Array(64),
  );
  const check = (isSigned: boolean) =>
    firstViolation(createNoForgeryChecker({ ...cluster, verifyEd25519: () => isSigned }), signsFor(child({}, [bytes]), keep));
  t.equal(check(true), undefined);
  t.match(check(false)?.detail, /forged signature/);
});

const finalBy = (payload: VotePayload, count: number): readonly Untimed[] => finalizes(0, { ...A, commit: ofSeven(payload, count) });
table("FF3: only a CC or an FC proves finality", () => createFinalityProofsChecker(SEVEN.cluster), [
  [finalBy(commit(A), 5)],
  [finalBy(fast(A), 6)],
  [finalBy(fast(A), 5), /fast QC of view 2, with a weight of 5 of 7/],
  [finalBy(keep(A), 7).slice(1), /KC of view 2/],
]);

const both = (first: VotePayload, count: number, second: VotePayload): readonly Untimed[] => [
  shows(0, ofSeven(second, 5)),
  shows(0, ofSeven(first, count)),
];
table(
  "FF3: nothing contradicts a CC or an FC in its view",
  () => createCommitExcludesTimeoutChecker(createShownCertificates(SEVEN.cluster)),
  [
    [both(fast(A), 6, keep(A))],
    [both(fast(A), 5, keep(B))],
    [both(keep(A), 5, keep(B))],
    [both(keep(A), 5, TIMEOUT)],
    [both(fast(A), 6, keep(B)), /KC.*FC/],
    [both(fast(A), 6, TIMEOUT), /TC.*FC/],
    [both(commit(A), 5, keep(A)), /KC.*CC/],
  ],
);

t.test("FF3: shares may leave once an FC can exist, and not on a smaller QC or a KC", async (t) => {
  const isIrrevocable = (payload: VotePayload, honestCount: number): boolean => {
    const irrevocable = createIrrevocable(SEVEN.cluster, createSealedBlocks());
    for (const event of timed([...Array(honestCount).keys()].map((each) => signs(SEVEN, each, payload)))) irrevocable.read(event);
    return irrevocable.has(A.blockHash);
  };
  t.same([isIrrevocable(fast(A), 5), isIrrevocable(fast(A), 4), isIrrevocable(keep(A), 6)], [true, false, false]);
});

const EVIDENCE: readonly (readonly [VotePayload, VotePayload])[] = [
  [fast(A), vote(B)],
  [fast(A), TIMEOUT],
  [commit(A), keep(A)],
];
const INNOCENT: typeof EVIDENCE = [
  [keep(A), keep(B)],
  [fast(A), keep(B)],
  [fast(A), commit(A)],
];
const accuses = ([first, second]: readonly [VotePayload, VotePayload]): Untimed =>
  saved(0, { evidence: [{ type: "doubleVote", first: fixture.vote(3, first), second: fixture.vote(3, second) }] });
const receives = (pair: readonly VotePayload[]): readonly Untimed[] => [
  entered(0, 2),
  ...[fast(A), ...pair].map(
    (payload): Untimed => ({
      type: "delivered",
      from: 3,
      to: 0,
      kind: payload.kind,
      view: 2,
      nth: 0,
      message: { type: "vote", vote: fixture.vote(3, payload) },
    }),
  ),
  saved(0, {}),
  saved(0, {}),
];

table("FF11: which pairs are evidence", () => createNoHonestAccusedChecker(cluster), [
  ...EVIDENCE.map((pair): Row => [[accuses(pair)]]),
  ...INNOCENT.map((pair): Row => [[accuses(pair)], /do not contradict/]),
]);
table("FF11: evidence is stored", () => createEvidenceKeptChecker(cluster), [
  ...EVIDENCE.map((pair): Row => [[...receives(pair), saved(0, {})], /no proof of it/]),
  ...EVIDENCE.map((pair): Row => [[...receives(pair), accuses(pair)]]),
  ...INNOCENT.map((pair): Row => [[...receives(pair), saved(0, {})]]),
]);

const holds = (votesHeld: number): Untimed => ({
  type: "sizes",
  validator: 0,
  inputQueue: 0,
  records: 0,
  pendingBlocks: 0,
  poolTransactions: 0,
  poolBytes: 0,
  votesHeld,
});
table("FF12: n keeps for each validator and view", () => createBoundsChecker(cluster, { ...SCENARIO, finality: "fast" }), [
  [[holds(192)]],
  [[holds(193)], /193 votes/],
]);

t.test("FF6: after FC(A) and KC(B), a keep is an offence unless A could not be fast-finalized", async (t) => {
  function attribute(byzantineValidators: readonly number[], events: readonly Untimed[]) {
    const { cluster } = fixtureOf({ byzantineValidators });
    const shown = createShownCertificates(cluster);
    const checker = createAttributionChecker(cluster, { shown, claims: createFinalClaims(cluster, shown) });
    const fork = [stores(0, A, B), certifies(fast(A), [0, 2, 3]), ...events, ...finalizes(1, B).slice(1)];
    return { detail: firstViolation(checker, fork)?.detail, named: checker.offences.map(({ validator }) => validator) };
  }
  const attributed = { detail: undefined, named: [2, 3] };
  t.strictSame(attribute([2, 3], [certifies(keep(B), [1, 2, 3])]), attributed);
  t.strictSame(attribute([2, 3], [proves(by(TIMEOUT, 1, 3), [A, B]), certifies(keep(B))]), attributed, "the proof clears validator 0");
  t.match(attribute([2, 3], [certifies(keep(B))]).detail, /implicate honest validators: 0 .*not beaten/);
  t.match(attribute([2, 3], []).detail, /only a weight of 0/);
});
