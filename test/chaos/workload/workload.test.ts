/** The workload against the real ledger behind a trivial sequencer: which result codes it reaches, that the auditor predicts all of
 *  it, that it settles, and that the same seed submits the same bytes. */

import t from "tap";
import { DEFAULT_WORKLOAD } from "../../../chaos/scenario/defaults.ts";
import type { Workload } from "../../../chaos/scenario/manifest.ts";
import { feeOf } from "../../../chaos/workload/genesis.ts";
import { readTransaction } from "../../../chaos/workload/transaction_bytes.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { PRICE_MULTIPLE_MAX } from "../../../types/fees/prices.ts";
import { OPERATION_CODES, TRANSACTION_CODES } from "../../support/codes.ts";
import { Sequencer } from "./sequencer.ts";

/** Codes that only tables of millions of records bring about, a block without work left, or a chain that takes builders, or whose
 *  validators change. */
const UNREACHABLE_CODES: readonly string[] = [
  "assetTableFull",
  "accountTableFull",
  "pendingTableFull",
  "blockFull",
  "endpointIncomplete",
  "bondTooLow",
  "builderNotFound",
  "builderUnbonding",
  "builderNotUnbonding",
  "bondLocked",
  "builderTableFull",
  "memberExists",
  "memberNotFound",
  "badKeyProof",
  "keyInUse",
  "notSeated",
  "memberTableFull",
  "memberJailed",
  "otherAdmission",
  "reportVoid",
];

const SEEDS = [1, 2, 3, 4];
/** What only a sealed content can be; this workload sends open transactions. */
const SEALED_CODES: readonly string[] = ["badSeed", "badBody", "contentMalformed", "gasLimitExceeded", "returned", "senderClosed"];
/** Where parsing and signature checks refuse. */
const LIE_CODES = [
  "badSignature",
  "empty",
  "integerTooLarge",
  "malformed",
  "noOperations",
  "oversize",
  "tooManyOperations",
  "unknownVersion",
];

t.test(
  "CW3, CW4: createWorkload: four seeds on the ledger, every result code of open transactions reached but full tables, the auditor silent",
  async (t) => {
    const reached = { receipts: new Set<string>(), refusals: new Set<string>() };
    for (const seed of SEEDS) {
      const sequencer = new Sequencer({ seed });
      const violations = sequencer.run();
      t.same([...violations.values()], [], `seed ${seed}: no violation`);
      t.ok(sequencer.workload.isSettled, `seed ${seed}: every transaction has its outcome`);
      t.ok(sequencer.finalCount > 500, `seed ${seed}: ${sequencer.finalCount} transactions are final`);
      for (const code of sequencer.codes.receipts) reached.receipts.add(code);
      for (const code of sequencer.codes.refusals) reached.refusals.add(code);
    }
    const names = [...Object.keys(OPERATION_CODES), ...Object.keys(TRANSACTION_CODES)];
    const isOutOfReach = (name: string): boolean => SEALED_CODES.includes(name) || UNREACHABLE_CODES.some((code) => code === name);
    const wanted = [...new Set(names)].filter((name) => !isOutOfReach(name));
    const missing = wanted.filter((name) => !reached.receipts.has(name) && !reached.refusals.has(name));
    t.same(missing, [], "result codes that no seed reached");
    t.same([...reached.refusals].filter((code) => LIE_CODES.includes(code)).sort(), LIE_CODES, "lies of every kind were refused");
    t.comment(`in receipts: ${[...reached.receipts].sort().join(", ")}`);
    t.comment(
      `only as refusals: ${[...reached.refusals]
        .filter((code) => !reached.receipts.has(code))
        .sort()
        .join(", ")}`,
    );
  },
);

t.test("createWorkload: the null application, unique bytes and copies of them, the auditor silent", async (t) => {
  const sequencer = new Sequencer({ seed: 9, scenario: { application: "null" } });
  t.same([...sequencer.run().values()], []);
  t.ok(sequencer.workload.isSettled);
  t.ok(sequencer.finalCount > 300, `${sequencer.finalCount} final`);
  t.same(
    [...sequencer.codes.refusals].sort(),
    ["alreadyOrdered", "empty", "oversize"].filter((code) => sequencer.codes.refusals.has(code)),
  );
});

t.test("createWorkload: the same seed, the same submissions in the same order; another seed, others", async (t) => {
  const hashesOf = (seed: number): string[] => {
    const sequencer = new Sequencer({
      seed,
      isAudited: false,
      scenario: { phases: { faultsMs: 2_000, coreHeights: 1, viewsMax: 1, settleMsMax: 1 } },
    });
    sequencer.run();
    return sequencer.submissions.map(hashTransaction);
  };
  const first = hashesOf(5);
  t.same(hashesOf(5), first);
  t.notSame(hashesOf(6).slice(0, 20), first.slice(0, 20));
});

t.test("createWorkload: a burst, so much more while it lasts", async (t) => {
  const countOf = (workload: Partial<Workload>): number => {
    const phases = { faultsMs: 2_000, coreHeights: 1, viewsMax: 1, settleMsMax: 1 };
    const mix = { ...DEFAULT_WORKLOAD.mix, invalid: 0, duplicate: 0, replay: 0, lie: 0 };
    const scenario = { workload: { clients: 8, perSecond: 10, mix, ...workload }, phases };
    const sequencer = new Sequencer({ seed: 5, isAudited: false, scenario });
    sequencer.run();
    return new Set(sequencer.submissions.map(hashTransaction)).size;
  };
  const more = countOf({ burst: { atMs: 500, forMs: 1_000, perSecond: 200 } }) - countOf({});
  t.ok(more > 100 && more < 300, `${more} more`);
});

t.test("createWorkload: no clients, nothing is ever due", async (t) => {
  const sequencer = new Sequencer({
    seed: 1,
    scenario: {
      workload: {
        clients: 0,
        perSecond: 0,
        mix: { transfer: 1, linked: 0, pend: 0, invalid: 0, duplicate: 0, replay: 0, lie: 0, promised: 0, dear: 0 },
      },
    },
  });
  t.equal(sequencer.workload.nextDueUs, undefined);
  t.ok(sequencer.workload.isSettled);
  t.same([...sequencer.run().values()], []);
});

t.test("createWorkload: the faults end before their time, and soon nothing new begins", async (t) => {
  const phases = { faultsMs: 60_000, coreHeights: 1, viewsMax: 60, settleMsMax: 1_000 };
  const { workload } = new Sequencer({ seed: 1, isAudited: false, scenario: { phases } });
  const seen = new Set<string>();
  const submitUntil = (toUs: number, fromUs: number): void => {
    for (let atUs = fromUs; atUs < toUs; atUs += 10_000) for (const { bytes } of workload.due(atUs)) seen.add(hashTransaction(bytes));
  };
  submitUntil(2_000_000, 0);
  workload.noteHeal(2_000_000);
  submitUntil(3_100_000, 2_000_000);
  const { size } = seen;
  t.ok(size > 10);
  submitUntil(10_000_000, 3_100_000);
  t.equal(seen.size, size, "the same are submitted again, since nobody answers");
});

t.test("addTransfer: the offer covers the highest congestion fee, and the ledger takes it", async (t) => {
  const sequencer = new Sequencer({ seed: 1, perSecond: 0 });
  for (let count = 0; count < 20; count++) sequencer.workload.addTransfer(0);
  t.same([...sequencer.run().values()], []);
  const payloads = sequencer.submissions.map((bytes) => readTransaction(bytes).payload);
  const multiples = payloads.map(({ feeMax, operations }) => Number(feeMax) / feeOf(operations.length));
  t.same([...new Set(multiples)], [PRICE_MULTIPLE_MAX]);
  t.equal(sequencer.finalCount, 20);
});
