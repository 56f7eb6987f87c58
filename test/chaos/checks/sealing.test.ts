/** Checkers of sealed transactions: each leak, omission or contradiction fires; the closest legal history is silent. */

import t from "tap";
import { createFinalChain } from "../../../chaos/checks/final_chain.ts";
import { createLargeClasses } from "../../../chaos/checks/large_classes.ts";
import { createLeaks } from "../../../chaos/checks/leaked_shares.ts";
import { createNoCensorshipChecker } from "../../../chaos/checks/no_censorship.ts";
import { createSameOpeningsChecker } from "../../../chaos/checks/same_openings.ts";
import { createSealedBlocks } from "../../../chaos/checks/sealed_blocks.ts";
import { createIrrevocable, createSecrecyChecker } from "../../../chaos/checks/secrecy.ts";
import { createShareDisciplineChecker } from "../../../chaos/checks/share_discipline.ts";
import type { UpgradeStep } from "../../../chaos/scenario/manifest.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { type AccountId, Epoch, Height, type TransactionHash, ValidatorIndex, View } from "../../../types/ids.ts";
import type { Message } from "../../../types/message.ts";
import { revisionModuleOf } from "../../../types/modules/revision.ts";
import { planOperations } from "../../../types/modules/upgrade_plan.ts";
import type { ListEntry } from "../../../types/sealing/envelope.ts";
import type { InclusionList } from "../../../types/sealing/inclusion_list.ts";
import type { DecryptionResult, KeyId } from "../../../types/sealing/sealing.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import { payloadOf } from "../../support/consensus_fixture.ts";
import {
  finalizes,
  firstViolation,
  fixtureOf,
  type MadeBlock,
  makeBlock,
  proposes,
  saved,
  signs,
  stores,
  type Untimed,
} from "./history.ts";

/** Of four validators the last is a Byzantine validator: three shares open, and it has one itself. */
const FIXTURE = fixtureOf({ byzantineValidators: [3] });
const { cluster } = FIXTURE;
const KEY = "77".repeat(32) as KeyId;

/** A block whose two transactions are its sealed lane; the checkers at hand look at no other field of them. */
const SEALED: MadeBlock = makeBlock(FIXTURE, undefined, {
  view: 1,
  transactions: [Uint8Array.of(2, 1), Uint8Array.of(2, 2)],
  change: { sealedCount: 2, keyId: KEY },
});
const LEADER = SEALED.header.proposer;
const MEMBERS = [0, 1, 2] as const;
const OTHER_HASH = "99".repeat(32) as TransactionHash;

const proposed = proposes(LEADER, SEALED.proposal);
const commits = (validator: number): Untimed => signs(FIXTURE, validator, payloadOf("commit", SEALED.header));
const votes = (validator: number): Untimed => signs(FIXTURE, validator, payloadOf("vote", SEALED.header));
const sends = (from: number, message: Message): Untimed => ({ type: "sent", from, to: (from + 1) % 4, message }) as unknown as Untimed;
const shareOf = (validator: number, position: number): Uint8Array => new Uint8Array(32).fill(16 * validator + position + 1);
const shares = (from: number, positions: readonly number[], share = shareOf): Untimed =>
  sends(from, {
    type: "shares",
    blockHash: SEALED.blockHash,
    shares: positions.map((position) => ({ position, share: share(from, position) })),
  });
const seeds = (from: number): Untimed =>
  sends(from, {
    type: "seeds",
    blockHash: SEALED.blockHash,
    openings: [{ position: 0, opening: { type: "seed", seed: new Uint8Array(32) } }],
  });

function secrecyOf(events: readonly Untimed[]): string | undefined {
  const blocks = createSealedBlocks();
  const checker = createSecrecyChecker(cluster, {
    blocks,
    irrevocable: createIrrevocable(cluster, blocks),
    leaks: createLeaks(cluster, blocks),
  });
  return firstViolation(checker, [proposed, ...events])?.detail;
}

function disciplineOf(events: readonly Untimed[]): string | undefined {
  const blocks = createSealedBlocks();
  const checker = createShareDisciplineChecker(cluster, { blocks, irrevocable: createIrrevocable(cluster, blocks) });
  return firstViolation(checker, [proposed, ...events])?.detail;
}

t.test(
  "secrecy: shares that with the Byzantine validators' open something which may still be lost, fires; after f + 1 commit votes, silent",
  async (t) => {
    t.equal(secrecyOf([shares(0, [0, 1])]), undefined, "one share and the Byzantine validator's: t − 1");
    t.match(secrecyOf([shares(0, [0]), shares(1, [0])]), /validator 1 sent, 3 shares/);
    t.equal(secrecyOf([shares(0, [0]), shares(1, [1])]), undefined, "of different transactions");
    t.equal(secrecyOf([shares(0, [0]), shares(0, [0])]), undefined, "the same one again");
    t.equal(secrecyOf([commits(0), shares(0, [0]), commits(1), shares(1, [0]), shares(2, [0])]), undefined);
    t.match(
      secrecyOf([commits(0), commits(3), shares(0, [0]), shares(1, [0])]),
      /although no block/,
      "a Byzantine validator's commit vote is worth nothing",
    );
    t.match(secrecyOf([votes(0), votes(1), votes(2), shares(0, [0]), shares(1, [0])]), /although no block/, "votes are no commit votes");
  },
);

t.test("secrecy: a seed sent for a block that may still be lost, fires", async (t) => {
  t.match(secrecyOf([seeds(0)]), /sends seeds/);
  t.equal(secrecyOf([seeds(3)]), undefined, "a Byzantine validator's");
  t.equal(secrecyOf([commits(0), commits(1), seeds(0)]), undefined);
});

t.test("share discipline: sent while the block can be lost, or others than before, fires", async (t) => {
  const isCertain = [commits(1), commits(2)];
  t.equal(disciplineOf([...isCertain, shares(0, [0, 1]), shares(0, [1]), shares(1, [1])]), undefined, "whoever commit-voted");
  t.match(disciplineOf([shares(0, [0])]), /can still be lost/);
  t.match(disciplineOf([commits(0), shares(0, [0])]), /can still be lost/, "the own commit vote is not enough");
  t.match(disciplineOf([...isCertain, shares(0, [0, 1]), shares(0, [1], () => new Uint8Array(32))]), /position 1 is not the one/);
  t.equal(disciplineOf([shares(3, [0])]), undefined, "a Byzantine validator's");
});

const entryOfId = (id: TransactionHash, expiryHeight = 9): ListEntry => ({
  id,
  expiryHeight: Height.of(expiryHeight),
  feeClass: 1,
  sizeClass: 0,
});

function listOf(from: number, entries: readonly ListEntry[], sequence = 1): InclusionList {
  return { epoch: Epoch.of(0), view: View.of(1), sequence, validator: ValidatorIndex.of(from), entries, signature: new Uint8Array(64) };
}

function lists(from: number, entries: readonly ListEntry[], sequence = 1): Untimed {
  return sends(from, { type: "list", list: listOf(from, entries, sequence) });
}

function censorshipOf(events: readonly Untimed[]): string | undefined {
  const largeClasses = createLargeClasses(cluster, undefined);
  const checker = createNoCensorshipChecker(cluster, { blocks: createSealedBlocks(), chain: createFinalChain(cluster), largeClasses });
  return firstViolation(checker, [proposed, ...events, stores(0, SEALED), ...finalizes(0, SEALED)])?.detail;
}

t.test("noCensorship: named by every honest validator but the leader and left out of a final lane with capacity, fires", async (t) => {
  const others = MEMBERS.filter((validator) => validator !== LEADER);
  const [ordered] = SEALED.proposal.transactionHashes as [TransactionHash];
  const all = (...entries: readonly ListEntry[]) => others.map((validator) => lists(validator, entries));
  t.match(censorshipOf(all(entryOfId(OTHER_HASH))), /leaves out sealed transaction/);
  t.equal(censorshipOf(all(entryOfId(ordered))), undefined, "in the lane");
  t.equal(censorshipOf(all(entryOfId(OTHER_HASH, 0))), undefined, "expired");
  t.equal(censorshipOf(all(entryOfId(OTHER_HASH)).slice(1)), undefined, "not named by one");
  const [first] = others as [number];
  t.equal(censorshipOf([lists(first, [], 1), ...all(entryOfId(OTHER_HASH))]), undefined, "an earlier list of one does not name it");
});

/** Validator 0 executes a plan that raises the revision at this height. */
function raises({ revision, height }: { readonly revision: number; readonly height: number }): Untimed {
  const plan = { name: "raise", sequence: 1, height, modules: [plannedModuleOf(revisionModuleOf(revision))] };
  const operations = planOperations({ plan, signatures: [] });
  const payload = {
    chainId: cluster.chainId,
    sender: "11".repeat(32) as AccountId,
    nonce: 0,
    expiryHeight: Height.of(9),
    feeMax: 0n,
    operations,
  };
  const bytes = buildTransaction({ payload, sign: () => new Uint8Array(64) });
  const { header, blockHash, block } = makeBlock(FIXTURE, undefined, { view: 2, transactions: [bytes] });
  const receipts = [{ hash: hashTransaction(bytes), code: 0 }] as never;
  const executed = { height: header.height, blockHash, stateRoot: header.executedRoot, receipts, bundleReceipts: [], openings: [] };
  return saved(0, { blocks: [{ blockHash, block }], operations: [executed] });
}

/** Whether a lane of `count` at executed height 5 is reported for leaving out a ciphertext that all have named. */
function isLaneReported(given: { revision?: number; raise?: Untimed; sizeClass?: number; count?: number }): boolean {
  const { raise, sizeClass = 8, count = 30, ...genesis } = given;
  const transactions = Array.from({ length: count }, (_, index) => Uint8Array.of(2, index));
  const change = { sealedCount: count, keyId: KEY, executedHeight: Height.of(5) };
  const made = makeBlock(FIXTURE, undefined, { view: 1, transactions, change });
  const entries = [{ ...entryOfId(OTHER_HASH), sizeClass }];
  const carried = MEMBERS.map((validator) => listOf(validator, entries));
  const largeClasses = createLargeClasses({ ...cluster, ...genesis }, undefined);
  if (raise !== undefined) firstViolation(largeClasses, [raise]);
  const checker = createNoCensorshipChecker(cluster, { blocks: createSealedBlocks(), chain: createFinalChain(cluster), largeClasses });
  const named = MEMBERS.map((validator) => lists(validator, entries));
  const events = [...named, stores(0, { ...made, block: { ...made.block, lists: carried } }), ...finalizes(0, made)];
  return firstViolation(checker, events) !== undefined;
}

t.test("GW20: noCensorship: a lane of 30 counts as full only with a large class, where revision 6 can be in force", async (t) => {
  const cases = [
    ["revision 5", { revision: 5 }, true],
    ["revision 5, 62 ciphertexts", { revision: 5, count: 62 }, true],
    ["revision 5, 63 that fill the lane's bytes", { revision: 5, count: 63 }, false],
    ["revision 5, 63 of size class 6", { revision: 5, count: 63, sizeClass: 6 }, true],
    ["revision 0", { revision: 0 }, true],
    ["raised to 5", { revision: 4, raise: raises({ revision: 5, height: 3 }) }, true],
    ["raised to 6 above the executed height", { revision: 5, raise: raises({ revision: 6, height: 6 }) }, true],
    ["raised to 6 at the executed height", { revision: 5, raise: raises({ revision: 6, height: 5 }) }, false],
    ["revision 6", { revision: 6 }, false],
    ["revision 6, size class 6", { revision: 6, sizeClass: 6 }, true],
    ["an unknown revision", {}, false],
  ] as const;
  for (const [what, given, isReported] of cases) t.equal(isLaneReported(given), isReported, what);
});

t.test("GW20: largeClasses: after an accepted raise, certain only if its plan cannot be dropped", async (t) => {
  const step = { atMs: 0, heightsAhead: 4, modules: [{ name: "revision" }], isAwaited: true };
  const isInForce = (revision: number, upgrade: UpgradeStep) => {
    const largeClasses = createLargeClasses(
      { ...cluster, revision },
      { modules: { perSecond: 0, genesis: [], upgrades: [upgrade], lacking: [] } },
    );
    firstViolation(largeClasses, [raises({ revision: 6, height: 5 })]);
    return largeClasses.isInForce(5);
  };
  t.equal(isInForce(5, step), true);
  t.equal(isInForce(4, step), undefined, "it skips a revision");
  t.equal(isInForce(5, { ...step, defect: "badParameters" }), undefined);
  t.equal(isInForce(5, { ...step, modules: [...step.modules, { name: "lockers" }] }), undefined, "another entry may be invalid");
});

t.test("sameOpenings: honest validators that open differently, or blame an honest one, fires", async (t) => {
  const seedOf = (byte: number): DecryptionResult => ({ type: "seed", seed: new Uint8Array(32).fill(byte) });
  const failed: DecryptionResult = { type: "failed", shares: [] };
  const opens = (validator: number, openings: readonly DecryptionResult[]): Untimed => {
    const { header, blockHash } = SEALED;
    const { height, executedRoot: stateRoot } = header;
    return saved(validator, { operations: [{ height, blockHash, stateRoot, receipts: [], bundleReceipts: [], openings }] });
  };
  const sameOf = (events: readonly Untimed[]) => firstViolation(createSameOpeningsChecker(cluster), events)?.detail;
  t.equal(sameOf(MEMBERS.map((validator) => opens(validator, [seedOf(1), failed]))), undefined);
  t.match(sameOf([opens(0, [seedOf(1)]), opens(1, [seedOf(2)])]), /Validators 0 and 1 opened/);
  t.match(sameOf([opens(0, [seedOf(1)]), opens(1, [failed])]), /differently/);
  t.match(sameOf([opens(0, [seedOf(1)]), opens(1, [seedOf(1), seedOf(1)])]), /differently/);
  t.equal(sameOf([opens(0, [seedOf(1)]), opens(3, [seedOf(2)])]), undefined, "a Byzantine validator's store");
  const blames = (validator: number, reason: string): Untimed =>
    ({ type: "penalized", validator: 0, sender: { type: "validator", validator, peer: "p" }, reason }) as unknown as Untimed;
  t.match(sameOf([blames(1, "invalidOpening")]), /which is honest/);
  t.match(sameOf([blames(1, "invalidList")]), /which is honest/);
  t.equal(sameOf([blames(3, "invalidOpening")]), undefined);
});
