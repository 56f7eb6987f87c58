/** Random blocks, valid and invalid in every way, through the ledger and through its independent model: results, balances and
 *  roots must agree after every block, money is conserved, and a restored ledger goes on like the original. */

import { deepStrictEqual } from "node:assert";
import t from "tap";
import { BatchRows } from "../../engine/mempool/batch_rows.ts";
import { PrecheckCache } from "../../engine/mempool/precheck_cache.ts";
import { precheck, readSenders } from "../../engine/replica/ledger/precheck.ts";
import { createLedgerWithLimits } from "../../ledger/ledger.ts";
import { verifyAccountProof } from "../../ledger/proofs/account_proof.ts";
import type { AccountId } from "../../types/ids.ts";
import { Height, TimestampMs } from "../../types/ids.ts";
import { DEFAULT_MARKET_FIGURES } from "../../types/markets/parameters.ts";
import { REVISIONS } from "../../types/revisions.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { FEE_ACCOUNT, type Operation, type TransactionPayload } from "../../types/transactions/transaction.ts";
import { OPERATION_CODES, TRANSACTION_CODES } from "../support/codes.ts";
import { statesWith } from "../support/modules.ts";
import { holds } from "../support/property.ts";
import { fc } from "../support/seeded.ts";
import { ALICE, account, BOB, CAROL, FEE_ASSET, ISSUER, LedgerFixture, TEST_LIMITS, testGenesis, ZERO_ACCOUNT } from "./ledger_fixture.ts";
import { asRows, spanOf } from "./rows.ts";

const people = [ALICE, BOB, CAROL, ISSUER, account("dave"), account("erin")];
const party = fc.oneof(
  { weight: 30, arbitrary: fc.constantFrom(...people) },
  { weight: 1, arbitrary: fc.constantFrom(FEE_ACCOUNT, ZERO_ACCOUNT) },
);
const asset = fc.oneof({ weight: 8, arbitrary: fc.constant(FEE_ASSET) }, { weight: 4, arbitrary: fc.constantFrom(9, 0, 1, 2 ** 32 - 1) });
const amount = fc.oneof(
  { weight: 20, arbitrary: fc.bigInt({ min: 1n, max: 20_000n }) },
  { weight: 2, arbitrary: fc.constantFrom(0n, 1n, 2n ** 32n - 1n, 2n ** 32n, 2n ** 64n, 2n ** 96n, 2n ** 127n, 2n ** 128n - 1n) },
);
const flags = fc.oneof(
  { weight: 12, arbitrary: fc.constant(0) },
  { weight: 5, arbitrary: fc.constant(1) },
  { weight: 1, arbitrary: fc.constantFrom(2, 128, 255) },
);
const stray = <T>(value: T, others: fc.Arbitrary<T>): fc.Arbitrary<T> =>
  fc.oneof({ weight: 40, arbitrary: fc.constant(value) }, { weight: 1, arbitrary: others });
const noIndex = stray(0, fc.constantFrom(1, 65_535));
const noReference = stray(0, fc.constantFrom(1, Number.MAX_SAFE_INTEGER));
const noAsset = stray(0, asset);
const noAmount = stray(0n, amount);
const noAccount = stray(ZERO_ACCOUNT, party);
const timeToLive = fc.oneof(
  { weight: 8, arbitrary: fc.integer({ min: 0, max: 60 }) },
  { weight: 1, arbitrary: fc.constant(Number.MAX_SAFE_INTEGER) },
);
const reference = fc.integer({ min: 0, max: 5 });
const position = fc.integer({ min: 0, max: 3 });

const operation: fc.Arbitrary<Operation> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constant(1), flags, index: noIndex, asset, account: party, amount: noAmount, reference: noReference }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant(2),
      flags,
      index: noIndex,
      asset,
      account: noAccount,
      amount: fc.bigInt({ min: 0n, max: 40n }),
      reference: noReference,
    }),
  },
  {
    weight: 8,
    arbitrary: fc.record({ kind: fc.constant(3), flags, index: noIndex, asset, account: party, amount, reference: noReference }),
  },
  {
    weight: 8,
    arbitrary: fc.record({ kind: fc.constantFrom(4, 13), flags, index: noIndex, asset, account: party, amount, reference: timeToLive }),
  },
  { weight: 8, arbitrary: fc.record({ kind: fc.constant(5), flags, index: position, asset: noAsset, account: party, amount, reference }) },
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant(6), flags, index: position, asset: noAsset, account: party, amount: noAmount, reference }),
  },
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant(10), flags, index: noIndex, asset, account: party, amount: noAmount, reference: noReference }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant(11),
      flags,
      index: noIndex,
      asset,
      account: noAccount,
      amount: noAmount,
      reference: noReference,
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constantFrom(0, 7, 12, 255), flags, index: position, asset, account: party, amount, reference }),
  },
);

interface TransactionPlan {
  readonly sender: AccountId;
  readonly operations: readonly Operation[];
  readonly nonce: number | undefined;
  readonly expiresIn: number;
  readonly feeMax: bigint;
  readonly isForeign: boolean;
}

const plan: fc.Arbitrary<TransactionPlan> = fc.record({
  sender: fc.constantFrom(ALICE, ALICE, ALICE, BOB, BOB, BOB, ISSUER, CAROL),
  operations: fc.array(operation, { minLength: 1, maxLength: 6 }),
  nonce: stray<number | undefined>(undefined, fc.constantFrom(0, 1, 200, 256, 300, 511, 512, 5_000, Number.MAX_SAFE_INTEGER)),
  expiresIn: stray(50, fc.constantFrom(-1, 0)),
  feeMax: stray(1_000n, fc.constantFrom(0n, 12n, 2n ** 64n - 1n)),
  isForeign: stray(false, fc.constant(true)),
});

const blocks = fc.array(fc.record({ afterMs: fc.integer({ min: 0, max: 40 }), plans: fc.array(plan, { maxLength: 5 }) }), {
  minLength: 1,
  maxLength: 7,
});

/** Posts and voids mostly name a transfer that was pended lately, counted back from the newest; others name what chance gives. */
function aim(fixture: LedgerFixture, { kind, ...rest }: Operation): Operation {
  const pended = fixture.model.state.pendings.at(-rest.reference);
  if ((kind !== 5 && kind !== 6) || rest.reference === 0 || pended === undefined) return { kind, ...rest };
  return { kind, ...rest, account: pended.payer as AccountId, reference: pended.nonce, index: pended.index };
}

function payloadOf(
  fixture: LedgerFixture,
  { sender, operations, nonce, expiresIn, feeMax, isForeign }: TransactionPlan,
): TransactionPayload {
  const expiryHeight = Height.of(Math.max(0, fixture.ledger.height + 1 + expiresIn));
  const chainId = isForeign ? (account("another chain") as string as TransactionPayload["chainId"]) : fixture.chainId;
  const aimed = operations.map((each) => aim(fixture, each));
  return fixture.payload(sender, aimed, { expiryHeight, feeMax, chainId, ...(nonce === undefined ? {} : { nonce }) });
}

function disagreement(fixture: LedgerFixture): string | undefined {
  if (fixture.ledger.modules.revision === 0 && fixture.ledger.root !== fixture.model.root()) return "root";
  if (fixture.model.imbalances().some((difference) => difference !== 0n)) return "conservation";
  for (const id of [...people, FEE_ACCOUNT, ZERO_ACCOUNT]) {
    for (const number of [FEE_ASSET, 9, 0, 1, 2 ** 32 - 1]) {
      const expected = fixture.model.account(id, number);
      const answer = fixture.ledger.query("accountProof", { account: id, asset: number });
      // Proofs cost most: one account in each block, in turn.
      if ((fixture.ledger.height + number) % people.length === people.indexOf(id)) {
        const proved = verifyAccountProof({ root: fixture.ledger.root, account: id, asset: number, proof: answer.proof });
        if (!proved.ok || proved.record?.creditsPosted !== expected?.creditsPosted) return `proof ${id} ${number}`;
      }
      if (answer.record?.creditsPosted !== expected?.creditsPosted || answer.record?.debitsPosted !== expected?.debitsPosted)
        return `posted ${id}`;
      if (answer.record?.creditsPending !== expected?.creditsPending || answer.record?.debitsPending !== expected?.debitsPending)
        return `pending ${id}`;
    }
  }
  return undefined;
}

/** A chain of the first release, and one on which accounts and assets cost something and can be closed. */
const CHAINS = {
  "rules 1": testGenesis(),
  "rules 2": testGenesis({ rules: 2, accountDeposit: 300n, assetDeposit: 4_000n, feeBurnPercent: 30 }),
} as const;

for (const [name, genesis] of Object.entries(CHAINS)) {
  t.test(
    `L1 L5 L9 L23 L24: createLedger, random blocks of ${name}: results, balances and proofs equal the model's at every revision, as do roots at 0, and money is conserved`,
    async (t) => {
      const seen = new Set<number>();
      const property = fc.property(blocks, fc.constantFrom(0, ...REVISIONS), (plannedBlocks, revision) => {
        const fixture = new LedgerFixture({ revision, genesis });
        for (const { afterMs, plans } of plannedBlocks) {
          const payloads = plans.map((each) => payloadOf(fixture, each));
          const { receipts, expected } = fixture.run([...payloads, ...payloads.slice(0, 1)], afterMs);
          for (const [index, receipt] of receipts.entries()) {
            seen.add(receipt.code);
            for (const code of receipt.operationCodes) seen.add(code);
            const wanted = { code: expected[index]?.code, operationCodes: expected[index]?.operationCodes };
            const got = { code: receipt.code, operationCodes: receipt.operationCodes };
            if (JSON.stringify(got) !== JSON.stringify(wanted))
              throw new Error(`receipt ${index}: ${JSON.stringify(got)}, model ${JSON.stringify(wanted)}`);
          }
          const difference = disagreement(fixture);
          if (difference !== undefined) throw new Error(`differs from the model: ${difference}`);
        }
      });
      await t.resolves(fc.assert(property, { numRuns: 200 }));
      const unseen = [...Object.entries(OPERATION_CODES), ...Object.entries(TRANSACTION_CODES)].filter(([, code]) => !seen.has(code));
      t.comment(`codes that chance did not produce: ${unseen.map(([name]) => name).join(", ") || "none"}`);
    },
  );

  t.test(`L12 L13: restore, random blocks of ${name} before and after: same root, and the same blocks keep both equal`, async (t) => {
    const property = fc.property(blocks, blocks, (first, second) => {
      const fixture = new LedgerFixture({ revision: 0, genesis });
      for (const { afterMs, plans } of first)
        fixture.run(
          plans.map((each) => payloadOf(fixture, each)),
          afterMs,
        );
      const twin = createLedgerWithLimits(
        { genesis: fixture.genesis, chainId: fixture.chainId, indexSeed: new Uint8Array(32).fill(5), modules: statesWith(TEST_LIMITS) },
        TEST_LIMITS,
      );
      const snapshot = fixture.ledger.snapshot();
      const before = snapshot.chunks.map((chunk) => bytesOfChunk(chunk).slice());
      if (!twin.restore(snapshot) || twin.root !== fixture.ledger.root || twin.height !== fixture.ledger.height)
        throw new Error("not restored");
      for (const { afterMs, plans } of second) {
        const payloads = plans.map((each) => payloadOf(fixture, each));
        const { receipts, stateRoot } = fixture.run(payloads, afterMs);
        const transactions = payloads.map((payload) => fixture.parse(payload));
        const again = twin.execute({
          rules: genesis.parameters.rules,
          height: Height.next(twin.height),
          timeMs: TimestampMs.of(fixture.model.timeMs),
          transactions,
          opened: [],
        });
        if (again.stateRoot !== stateRoot || JSON.stringify(again.receipts) !== JSON.stringify(receipts))
          throw new Error("restored ledger went elsewhere");
      }
      const isFrozen = snapshot.chunks.every((chunk, index) => Buffer.compare(bytesOfChunk(chunk), before[index] as Uint8Array) === 0);
      if (!isFrozen) throw new Error("a later block changed a snapshot");
    });
    await holds(t, property, 60);
  });
}

t.test("SP2 SP7: random blocks as rows and as objects: the same checks, costs, receipts, history and roots", async (t) => {
  const genesis = { ...CHAINS["rules 2"], markets: { ...DEFAULT_MARKET_FIGURES, venue: ISSUER, subaccountFee: 1_000n } };
  const promise = fc.constantFrom(0n, 90_000n, 200_000n);
  const property = fc.property(blocks, fc.constantFrom(2, 3, 100), promise, (plannedBlocks, objectsApart, promised) => {
    const fixture = new LedgerFixture({ genesis });
    const { ledger } = fixture;
    const twin = fixture.twin();
    for (const { afterMs, plans } of plannedBlocks) {
      const lane = afterMs % 4 === 0 && plans.length > 0 ? [fixture.sealed({ sender: BOB, content: plans[0].operations })] : [];
      const payloads = plans.map((each) => payloadOf(fixture, each));
      const block = fixture.block({ payloads: [...payloads, ...payloads.slice(0, 1)], afterMs: 100 * ledger.height + afterMs, lane });
      for (const transaction of block.transactions.slice(lane.length)) {
        const { bytes, start, end } = spanOf(transaction.bytes);
        deepStrictEqual(twin.plain.check(bytes, start, end, promised), ledger.check(transaction, promised));
        deepStrictEqual(twin.plain.fees(bytes, start, end), ledger.query("fees", transaction));
        deepStrictEqual(twin.plain.spending(bytes, start, end), ledger.query("spending", transaction));
      }
      const expected = ledger.execute(block);
      const result = twin.execute({ ...block, transactions: asRows(block.transactions, objectsApart) });
      deepStrictEqual({ ...result, receipts: result.receipts.slice() }, expected);
      deepStrictEqual(result.events.receiptsRoot.length, 32);
    }
  });
  await holds(t, property, 60);
});

t.test("M11: over random blocks, an old precheck and the table of senders give the ledger's own check", async (t) => {
  const property = fc.property(blocks, (plannedBlocks) => {
    const fixture = new LedgerFixture({ genesis: CHAINS["rules 2"] });
    const { ledger } = fixture;
    const book = new PrecheckCache({
      ask: (request, reply) => reply(precheck(ledger, request)),
      height: () => ledger.height,
      rows: new BatchRows(),
    });
    const waiting = [];
    function compare(transaction) {
      const spare = ledger.query("feeBalance", transaction.sender) - ledger.query("fees", transaction).fee;
      for (const promised of spare > 0n && spare < 2n ** 127n ? [0n, spare, spare + 1n] : [0n, 1n, 2n ** 127n, 2n ** 128n - 2n ** 20n]) {
        const expected = ledger.check(transaction, promised);
        deepStrictEqual(book.check(transaction, promised).ok, expected.ok);
        // The table counts a sum that would reach 2^128 as a lack of funds.
        if (expected.refusal?.code !== "feeOverflow") deepStrictEqual(book.check(transaction, promised), expected);
      }
    }
    for (const { afterMs, plans } of plannedBlocks) {
      const payloads = plans.map((each) => payloadOf(fixture, each));
      const arrived = payloads.map((payload) => fixture.parse(payload));
      book.fetch(arrived, { claims: "none", source: "self" });
      arrived.forEach(compare);
      waiting.push(...arrived.filter((transaction) => book.check(transaction).ok));
      const senders = book.senders.prune(ledger.height, () => true);
      ledger.execute(fixture.block({ payloads: payloads.slice(afterMs % 3), afterMs: 100 * ledger.height + afterMs }));
      book.senders.update(senders, readSenders(ledger, senders), ledger.height);
      waiting.forEach(compare);
    }
  });
  await holds(t, property, 60);
});
