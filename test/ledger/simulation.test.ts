/** L22: simulation. What it says equals what executing the same would do, on another ledger that is restored from a snapshot; and what it
 *  leaves behind is nothing: not in the root, the snapshot, any answer, or anything that is executed later beside the model. */

import * as fc from "fast-check";
import t from "tap";
import type { Ledger } from "../../ledger/ledger.ts";
import { LEDGER_LIMITS } from "../../ledger/limits.ts";
import { createNullApplication } from "../../ledger/null_application.ts";
import type { ExecutableBlock, ParsedTransaction, SimulatedGroup, Simulation } from "../../types/application.ts";
import { bytesEqual } from "../../types/bytes.ts";
import { type AccountId, Height, TimestampMs } from "../../types/ids.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { OPERATION_CODES as OP, TRANSACTION_CODES as TX } from "../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT, type TransactionPayload } from "../../types/transactions/transaction.ts";
import { holds } from "../support/property.ts";
import {
  available,
  buildersOf,
  builtBy,
  bundleFixture,
  ERIN,
  groupPlans,
  openAccount,
  PEOPLE,
  payloadOf,
  register,
  transactionPlan,
} from "./bundle_fixture.ts";
import {
  ALICE,
  account,
  BOB,
  CAROL,
  FEE_ASSET,
  ISSUER,
  LedgerFixture,
  operation,
  testGenesis,
  transfer,
  VALIDATOR_ACCOUNT,
} from "./ledger_fixture.ts";

function simulate(
  fixture: LedgerFixture,
  options: {
    readonly payee?: AccountId;
    readonly height?: number;
    readonly timeMs?: number;
    readonly rules?: Simulation["rules"];
    /** The members of groups that are not signed for their group. */
    readonly signedAlone?: readonly TransactionPayload[];
    readonly groups: readonly { readonly payloads: readonly TransactionPayload[]; readonly isAllOrNone: boolean }[];
  },
): readonly SimulatedGroup[] {
  const simulation: Simulation = {
    rules: options.rules ?? fixture.genesis.parameters.rules,
    height: Height.of(options.height ?? fixture.ledger.height + 1),
    timeMs: TimestampMs.of(options.timeMs ?? fixture.model.timeMs),
    payee: options.payee ?? CAROL,
    groups: options.groups.map(({ payloads, isAllOrNone }) => ({
      transactions: payloads.map((payload) => ({ ...fixture.parse(payload), isSignedForGroup: !options.signedAlone?.includes(payload) })),
      isAllOrNone,
    })),
  };
  return fixture.ledger.query("dryRun", simulation);
}

const allOrNone = (...payloads: readonly TransactionPayload[]) => ({ payloads, isAllOrNone: true });
const each = (...payloads: readonly TransactionPayload[]) => ({ payloads, isAllOrNone: false });

t.test("L22: takesBids: true exactly where builders are; the null application's dry run is empty", async (t) => {
  t.equal(new LedgerFixture().ledger.takesBids, false);
  t.equal(bundleFixture().ledger.takesBids, true);
  const application = createNullApplication({ chainId: bundleFixture().chainId });
  t.equal(application.takesBids, false);
  const groups = [{ transactions: [], isAllOrNone: true }];
  t.same(application.query("dryRun", { height: Height.of(1), timeMs: TimestampMs.of(1), rules: 2, payee: ERIN, groups }), []);
});

t.test("L22: gain: fees of what is included, and what a bundle pays to the payee; nothing of a group that fails", async (t) => {
  const fixture = bundleFixture();
  const root = fixture.ledger.root;
  const results = simulate(fixture, {
    groups: [
      allOrNone(fixture.payload(ALICE, [transfer(BOB, 1n)]), fixture.payload(ALICE, [transfer(CAROL, 400n), transfer(BOB, 1n)])),
      allOrNone(fixture.payload(ALICE, [transfer(CAROL, 900n)]), fixture.payload(BOB, [transfer(BOB, 1n)])),
      each(
        fixture.payload(ALICE, [transfer(CAROL, 900n)]),
        fixture.payload(BOB, [transfer(BOB, 1n)]),
        fixture.payload(ERIN, [transfer(BOB, 1n)]),
      ),
      allOrNone(fixture.payload(CAROL, [transfer(BOB, 5n)])),
    ],
  });
  t.strictSame(
    results.map(({ gain }) => gain),
    [13n + 400n + 16n, 0n, 2n * 13n, -5n],
    "who pays a fee to itself has lost nothing",
  );
  const funding = fixture.payload(ALICE, [transfer(CAROL, 900n)]);
  t.match(simulate(fixture, { groups: [each(funding)] }), [{ gain: 13n }], "a payment in the open lane is no income of building");
  t.match(results[1], {
    result: { isIncluded: false, position: 1, failed: { code: TX.operationsFailed, operationCodes: [OP.sameAccount] } },
  });
  const receipts = results[2]?.result.isIncluded ? results[2].result.receipts : [];
  t.strictSame(
    receipts.map(({ code }) => code),
    [TX.ok, TX.operationsFailed, TX.unknownSender],
  );
  t.equal(fixture.ledger.root, root);
});

t.test("L22: gain: from rules 2 on, only what is signed for its group counts for more than its fee", async (t) => {
  const fixture = bundleFixture();
  const funding = fixture.payload(ALICE, [transfer(CAROL, 900n)]);
  const tip = fixture.payload(ALICE, [transfer(CAROL, 400n)]);
  const spending = fixture.payload(CAROL, [transfer(BOB, 50n)]);
  const gainOf = (rules: Simulation["rules"], ...payloads: readonly TransactionPayload[]) =>
    simulate(fixture, { rules, signedAlone: [funding, spending], groups: [allOrNone(...payloads)] })[0]?.gain;
  t.equal(gainOf(2, funding), 13n);
  t.equal(gainOf(2, funding, tip), 13n + 413n, "a tip beside it counts, and does not make it one");
  t.equal(gainOf(2, funding, spending), 13n - 50n, "it hides no loss");
  t.equal(gainOf(1, funding), 913n, "rules 1 have no other way to tip");
});

t.test("L6 L22: a linked chain that fails in a group of each for itself: takes back itself alone", async (t) => {
  const fixture = bundleFixture();
  const chain = [transfer(CAROL, 100n, { flags: 1 }), transfer(BOB, 100_000n)];
  const [result] = simulate(fixture, {
    payee: ALICE,
    groups: [each(fixture.payload(ALICE, [transfer(CAROL, 7n), ...chain]), fixture.payload(ALICE, [transfer(CAROL, 2n)]))],
  });
  t.equal(result?.gain, -7n - 2n);
});

t.test("L19 L22: a payee whose account is not open: FEE_ACCOUNT takes the fees, also when a group opens it", async (t) => {
  const fixture = bundleFixture();
  const groups = [allOrNone(fixture.payload(ALICE, [openAccount(ERIN)])), allOrNone(fixture.payload(ALICE, [transfer(ERIN, 3n)]))];
  t.strictSame(
    simulate(fixture, { payee: ERIN, groups }).map(({ gain }) => gain),
    [0n, 3n],
  );
  t.strictSame(
    simulate(fixture, { payee: FEE_ACCOUNT, groups }).map(({ gain }) => gain),
    [13n, 13n],
  );
});

t.test("L22: height and time are those that were given, of the state as it stands", async (t) => {
  const fixture = bundleFixture();
  fixture.run([fixture.payload(ALICE, [operation("pend", { asset: FEE_ASSET, account: BOB, amount: 5n, reference: 100 })])]);
  const post = (): TransactionPayload =>
    fixture.payload(BOB, [operation("post", { account: ALICE, amount: 5n })], { expiryHeight: Height.of(20) });
  const codesAt = (height: number, afterMs: number): readonly number[] => {
    const [group] = simulate(fixture, { height, timeMs: fixture.model.timeMs + afterMs, groups: [each(post())] });
    return group?.result.isIncluded ? group.result.receipts.map(({ code, operationCodes }) => operationCodes[0] ?? code) : [];
  };
  t.strictSame(codesAt(20, 99), [OP.ok]);
  t.strictSame(codesAt(21, 99), [TX.expired]);
  t.strictSame(codesAt(20, 100), [OP.pendingExpired]);
  const unbond = allOrNone(fixture.payload(BOB, [operation("builderUnbond")]));
  const withdraw = allOrNone(fixture.payload(BOB, [operation("builderWithdraw")], { expiryHeight: Height.of(2_000) }));
  fixture.run(unbond.payloads);
  const included = [1_026, 1_027].map((height) => simulate(fixture, { height, groups: [withdraw] })[0]?.result.isIncluded);
  t.strictSame(included, [false, true], "unbonded at height 3");
  t.throws(() => simulate(fixture, { height: fixture.ledger.height, groups: [] }), { name: "AssertionError" });
});

t.test("L9 L10 L12 L22: simulations that grow the tables by pages: proofs, snapshots and later roots are as before", async (t) => {
  const genesis = testGenesis({ builderBondMin: 1_000n });
  const holders = Array.from({ length: 500 }, (_, index) => ({ account: account(`holder ${index}`), asset: FEE_ASSET, amount: 50n }));
  const fixture = new LedgerFixture({ genesis: { ...genesis, balances: [...genesis.balances, ...holders] }, limits: LEDGER_LIMITS });
  fixture.run([fixture.payload(BOB, [register(), openAccount(CAROL)])]);
  const twin = fixture.twin();
  const before = copyOf(fixture.ledger);
  const opening = Array.from({ length: 12 }, (_, group) =>
    allOrNone(
      fixture.payload(
        ISSUER,
        Array.from({ length: 60 }, (_, index) => openAccount(account(`new ${group}/${index}`))),
      ),
    ),
  );
  const pending = each(
    fixture.payload(
      ALICE,
      Array.from({ length: 600 }, () => operation("pend", { asset: FEE_ASSET, account: BOB, amount: 1n, reference: 50 })),
    ),
  );
  for (let round = 0; round < 2; round++) {
    const results = simulate(fixture, { groups: [...opening, pending] });
    t.ok(results.every(({ result }) => result.isIncluded && result.receipts.every(({ code }) => code === TX.ok)));
    expectUnchanged(fixture, before);
  }
  const block = fixture.block({ payloads: [fixture.payload(ALICE, [transfer(BOB, 1n), openAccount(account("new 3/3"))], { nonce: 99 })] });
  t.equal(fixture.ledger.execute(block).stateRoot, twin.execute(block).stateRoot);
  const query = { account: account("new 3/3"), asset: FEE_ASSET };
  t.strictSame(fixture.ledger.query("accountProof", query), twin.query("accountProof", query));
});

/** Everything that can be read of a ledger. */
function copyOf(ledger: Ledger) {
  const { manifest, chunks } = ledger.snapshot();
  const answers = PEOPLE.flatMap((id) => [FEE_ASSET, 9, 1].map((asset) => ledger.query("accountProof", { account: id, asset })));
  const builders = [...buildersOf(ledger)];
  return {
    root: ledger.root,
    height: ledger.height,
    manifest: manifest.slice(),
    chunks: chunks.map((chunk) => bytesOfChunk(chunk).slice()),
    answers,
    builders,
  };
}

function expectUnchanged(fixture: LedgerFixture, before: ReturnType<typeof copyOf>): void {
  const { chunks, manifest, ...rest } = copyOf(fixture.ledger);
  const { chunks: oldChunks, manifest: oldManifest, ...oldRest } = before;
  const isSame = chunks.length === oldChunks.length && chunks.every((chunk, index) => bytesEqual(chunk, oldChunks[index] as Uint8Array));
  if (!isSame || !bytesEqual(manifest, oldManifest)) throw new Error("a simulation changed the snapshot");
  if (asText(rest) !== asText(oldRest)) throw new Error("a simulation changed an answer");
}

const asText = (value: unknown): string => JSON.stringify(value, (_, inner) => (typeof inner === "bigint" ? `${inner}n` : inner));

/** What executing the groups' transactions as open ones, behind what came before, does to the payee; and the receipts. */
function expectedGroup(
  fixture: LedgerFixture,
  run: {
    readonly block: ExecutableBlock;
    readonly before: readonly ParsedTransaction[];
    readonly group: Simulation["groups"][number];
    readonly payee: AccountId;
  },
): { readonly expected: SimulatedGroup; readonly kept: readonly ParsedTransaction[] } {
  const { block, before, group, payee } = run;
  const gainOf = (transactions: readonly ParsedTransaction[]) => {
    const twin = fixture.twin();
    const { receipts } = twin.execute({ ...block, transactions });
    return { balance: available(twin, payee), receipts };
  };
  const [without, withGroup] = [gainOf(before), gainOf([...before, ...group.transactions])];
  const receipts = withGroup.receipts.slice(before.length);
  const position = receipts.findIndex(({ code }) => code !== TX.ok);
  const failed = receipts[position];
  if (group.isAllOrNone && failed !== undefined)
    return { expected: { result: { isIncluded: false, failed, position }, gain: 0n }, kept: before };
  const result = { isIncluded: true, receipts } as const;
  const kept = [...before, ...group.transactions];
  if (group.isAllOrNone) return { expected: { result, gain: withGroup.balance - without.balance }, kept };
  let { balance } = without;
  let gain = 0n;
  for (const [index, transaction] of group.transactions.entries()) {
    const after = index === group.transactions.length - 1 ? withGroup : gainOf(kept.slice(0, before.length + index + 1));
    const change = after.balance - balance;
    const { fee } = fixture.ledger.query("fees", transaction);
    balance += change;
    gain += change;
    if (change > fee) gain -= change - fee;
  }
  return { expected: { result, gain }, kept };
}

const simulationPlan = fc.record({
  groups: groupPlans,
  kinds: fc.array(fc.boolean(), { minLength: 5, maxLength: 5 }),
  tail: fc.array(transactionPlan, { maxLength: 3 }),
  bundle: groupPlans,
  afterMs: fc.constantFrom(0, 10, 30),
});
const payees = fc.constantFrom(CAROL, ALICE, BOB, ERIN, FEE_ACCOUNT, VALIDATOR_ACCOUNT);
const tally = { groups: 0, failed: 0, gains: 0 };

for (const rules of [1, 2] as const) {
  t.test(`L22: random simulations between random blocks of rules ${rules}: as executing would do it, and nothing stays`, async (t) => {
    Object.assign(tally, { groups: 0, failed: 0, gains: 0 });
    const property = fc.property(payees, fc.array(simulationPlan, { minLength: 1, maxLength: 4 }), (recipient, plans) => {
      const fixture = bundleFixture({ revision: 0, rules, recipient, limits: { expiriesPerBlockMax: 1_000 } });
      for (const plan of plans) {
        const before = copyOf(fixture.ledger);
        const payee = fixture.ledger.query("bidder", BOB)?.feeRecipient as AccountId;
        const groups = plan.groups.map((group, index) => ({
          payloads: group.map((transaction) => payloadOf(fixture, transaction)),
          isAllOrNone: plan.kinds[index] as boolean,
        }));
        const results = simulate(fixture, { payee, groups });
        expectUnchanged(fixture, before);
        const block = fixture.block({ built: builtBy(BOB), afterMs: 0 });
        let kept: readonly ParsedTransaction[] = [];
        for (const [index, { payloads, isAllOrNone }] of groups.entries()) {
          const group = { transactions: payloads.map((payload) => fixture.parse(payload)), isAllOrNone };
          const wanted = expectedGroup(fixture, { block, before: kept, group, payee });
          if (asText(wanted.expected) !== asText(results[index]))
            throw new Error(`group ${index}: ${asText(results[index])}, expected ${asText(wanted.expected)}`);
          kept = wanted.kept;
          tally.groups++;
          if (results[index]?.result.isIncluded !== true) tally.failed++;
          if (results[index]?.gain !== 0n) tally.gains++;
        }
        const payloads = plan.tail.map((transaction) => payloadOf(fixture, transaction));
        const bundle = plan.bundle.map((group) => group.map((transaction) => payloadOf(fixture, transaction)));
        fixture.runBundle({ payloads, groups: bundle, built: builtBy(BOB), afterMs: plan.afterMs });
        if (fixture.ledger.root !== fixture.model.root()) throw new Error("a simulation changed what came later");
      }
      fixture.run([], 1_000);
      if (fixture.ledger.root !== fixture.model.root()) throw new Error("a simulation changed what expires");
    });
    await holds(t, property, 50);
    t.comment(JSON.stringify(tally));
    t.ok(tally.groups > 100 && tally.failed > 20 && tally.gains > 20, JSON.stringify(tally));
  });
}
