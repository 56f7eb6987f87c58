/** L23 to L25: what accounts and assets cost, what closing them gives back and leaves behind, and what of a fee never comes back. On chains of rules 2,
 *  beside the independent model. */

import t from "tap";
import { sha256 } from "../../crypto/hashes.ts";
import { findGenesisError } from "../../ledger/genesis_state.ts";
import { LEDGER_LIMITS } from "../../ledger/limits.ts";
import { accountProofCodec, verifyAccountProof } from "../../ledger/proofs/account_proof.ts";
import { depthOf, recordRoot } from "../../ledger/proofs/state_root.ts";
import { ZERO_ROOTS } from "../../ledger/tables/pair_hasher.ts";
import type { BuiltBlock } from "../../types/blocks/builder.ts";
import { concatBytes } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { OPERATION_CODES as OP, TRANSACTION_CODES as TX } from "../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT, type Operation, STORAGE_DEPOSIT_ACCOUNT } from "../../types/transactions/transaction.ts";
import { STATES } from "../support/modules.ts";
import {
  ALICE,
  account,
  BOB,
  CAROL,
  FEE_ASSET,
  ISSUER,
  LedgerFixture,
  operation,
  TEST_LIMITS,
  testGenesis,
  transfer,
  VALIDATOR_ACCOUNT,
} from "./ledger_fixture.ts";

const ACCOUNT_DEPOSIT = 100n;
const ASSET_DEPOSIT = 2_000n;
const FEE = 13n;
const DEPOSITS = { rules: 2, accountDeposit: ACCOUNT_DEPOSIT, assetDeposit: ASSET_DEPOSIT } as const;

const open = (id: AccountId, asset = FEE_ASSET): Operation => operation("openAccount", { asset, account: id });
const close = (heir: AccountId, asset = FEE_ASSET): Operation => operation("closeAccount", { asset, account: heir });
const funds = (fixture: LedgerFixture, id: AccountId): bigint => fixture.ledger.query("feeBalance", id);
const newFixture = (options: Parameters<typeof testGenesis>[0] = {}): LedgerFixture =>
  new LedgerFixture({ revision: 0, genesis: testGenesis({ ...DEPOSITS, ...options }), limits: { ...TEST_LIMITS, accountsMax: 20 } });

/** Runs one transaction in a block and returns its code, after a look at the model. */
function run(fixture: LedgerFixture, sender: AccountId, operations: readonly Operation[], nonce?: number): number {
  const { receipts } = fixture.run([fixture.payload(sender, operations, nonce === undefined ? {} : { nonce })]);
  if (fixture.ledger.root !== fixture.model.root()) throw new Error("root differs from the model's");
  return receipts[0]?.code ?? -1;
}

t.test("L23 L24: a deposit: laid down by who opens the account, and back to them when its owner closes it", async (t) => {
  const fixture = newFixture();
  t.equal(run(fixture, ALICE, [open(CAROL)]), TX.ok);
  t.equal(funds(fixture, ALICE), 100_000n - FEE - 2n * ACCOUNT_DEPOSIT, "for the account and for the nonces that it may leave");
  run(fixture, BOB, [transfer(CAROL, 50n)]);
  const before = funds(fixture, ALICE);
  t.equal(run(fixture, CAROL, [close(BOB)]), TX.ok);
  t.equal(funds(fixture, ALICE) - before, ACCOUNT_DEPOSIT, "Carol has sent, so her nonces stay, and what lies for them");
  t.equal(funds(fixture, BOB), 100_000n - FEE - 50n + (50n - FEE), "what was left went where she said");
  t.equal(funds(fixture, STORAGE_DEPOSIT_ACCOUNT), ACCOUNT_DEPOSIT);
  t.equal(run(fixture, BOB, [open(CAROL)]), TX.ok);
  t.equal(funds(fixture, STORAGE_DEPOSIT_ACCOUNT), 2n * ACCOUNT_DEPOSIT, "her nonces are paid for");
});

t.test("L3 L24: an account that is closed and opened again: no transaction of its former life runs twice", async (t) => {
  const fixture = newFixture();
  run(fixture, ALICE, [open(CAROL), transfer(CAROL, 500n)]);
  const paid = fixture.payload(CAROL, [transfer(BOB, 7n)], { nonce: 3 });
  t.equal(fixture.run([paid]).receipts[0]?.code, TX.ok);
  t.equal(run(fixture, CAROL, [close(ALICE)], 4), TX.ok);
  t.equal(fixture.run([paid]).receipts[0]?.code, TX.unknownSender);
  run(fixture, ALICE, [open(CAROL), transfer(CAROL, 500n)]);
  t.equal(fixture.run([paid]).receipts[0]?.code, TX.nonceReplayed);
  t.equal(run(fixture, CAROL, [close(ALICE)], 4), TX.nonceReplayed);
  const window = fixture.ledger.query("accountProof", { account: CAROL, asset: FEE_ASSET }).nonces;
  t.strictSame(window, { base: 0, used: [3, 4] });
  const twin = fixture.twin();
  t.equal(twin.query("isNonceFree", CAROL, 3), false, "nor after a restart from a snapshot");
  t.equal(run(fixture, CAROL, [transfer(BOB, 1n)], 5), TX.ok);
});

t.test("L12 L24: a snapshot taken while an account is closed: its nonces are known when it is opened again", async (t) => {
  const fixture = newFixture();
  run(fixture, ALICE, [open(CAROL), transfer(CAROL, 500n)]);
  run(fixture, CAROL, [close(ALICE)], 9);
  const twin = fixture.twin();
  const block = fixture.block({ payloads: [fixture.payload(ALICE, [open(CAROL), open(account("dave"))])] });
  t.equal(twin.execute(block).stateRoot, fixture.ledger.execute(block).stateRoot);
  t.equal(twin.query("isNonceFree", CAROL, 9), false);
});

t.test("L24: slots: the lowest that is free is taken again, and a linked chain that fails leaves all as it was", async (t) => {
  const fixture = newFixture();
  const [dave, erin] = [account("dave"), account("erin")];
  run(fixture, ALICE, [open(CAROL), open(dave), open(erin), open(ALICE, 9), open(BOB, 9)]);
  const count = (): number => fixture.model.state.accounts.length;
  const before = count();
  run(fixture, ALICE, [close(BOB, 9)]);
  const linked = { flags: 1 };
  const chain = [{ ...open(ALICE, 9), ...linked }, { ...close(BOB, 9), ...linked }, { ...open(CAROL, 9), ...linked }, open(CAROL)];
  const { receipts } = fixture.run([fixture.payload(ALICE, chain)]);
  t.strictSame(receipts[0]?.operationCodes, [1, 1, 1, OP.accountExists]);
  t.equal(fixture.ledger.root, fixture.model.root());
  t.equal(run(fixture, BOB, [close(ISSUER, 9)]), TX.ok);
  t.equal(run(fixture, ALICE, [open(dave, 9), open(CAROL, 9)]), TX.ok);
  t.equal(count(), before, "two went, two came");
});

t.test("L1 L24: a block in which a slot changes hands and asset: money is conserved in both", async (t) => {
  const fixture = newFixture();
  run(fixture, ALICE, [operation("registerAsset", { asset: 1 }), open(BOB, 1), transfer(BOB, 30n, { asset: 1 })]);
  const payloads = [
    fixture.payload(BOB, [transfer(ALICE, 10n, { asset: 1 }), close(ALICE, 1)]),
    fixture.payload(BOB, [open(CAROL), transfer(CAROL, 5n)]),
    fixture.payload(ALICE, [operation("closeAsset", { asset: 1 })]),
    fixture.payload(BOB, [operation("registerAsset", { asset: 1 }), open(ALICE, 1), transfer(ALICE, 9n, { asset: 1 })]),
  ];
  const { receipts } = fixture.run(payloads);
  t.ok(receipts.every(({ code }) => code === TX.ok));
  t.equal(fixture.ledger.root, fixture.model.root());
  t.ok(fixture.model.imbalances().every((difference) => difference === 0n));
});

t.test("L24: an asset: its issuer gets both deposits back, and the number is free", async (t) => {
  const fixture = newFixture();
  run(fixture, ALICE, [operation("registerAsset", { asset: 1, amount: 2n })]);
  t.equal(funds(fixture, STORAGE_DEPOSIT_ACCOUNT), ASSET_DEPOSIT + ACCOUNT_DEPOSIT);
  t.equal(run(fixture, ALICE, [operation("closeAsset", { asset: 1 })]), TX.ok);
  t.equal(funds(fixture, ALICE), 100_000n - 2n * FEE);
  t.equal(run(fixture, BOB, [operation("registerAsset", { asset: 1 })]), TX.ok);
  t.equal(run(fixture, ISSUER, [operation("closeAsset", { asset: 9 })]), TX.ok, "one of genesis, for which nothing lies");
  t.equal(funds(fixture, STORAGE_DEPOSIT_ACCOUNT), ASSET_DEPOSIT + ACCOUNT_DEPOSIT);
});

t.test("L14 L24: a sealed lane whose first content closes the sender's account: the next one has paid and runs nothing", async (t) => {
  const fixture = newFixture();
  const lane = [fixture.sealed({ sender: ALICE, content: [close(BOB)] }), fixture.sealed({ sender: ALICE, content: [transfer(BOB, 1n)] })];
  const later = fixture.payload(ALICE, [transfer(BOB, 1n)]);
  const { receipts, expected } = fixture.run([later], 10, lane);
  t.strictSame(
    receipts.map(({ code }) => code),
    [TX.ok, TX.senderClosed, TX.unknownSender],
  );
  t.strictSame(
    expected.map(({ code }) => code),
    [TX.ok, TX.senderClosed, TX.unknownSender],
  );
  t.equal(fixture.ledger.root, fixture.model.root());
});

t.test("L8 L24: who gets the slot of a payee: a transfer that was resolved long ago gives nothing away", async (t) => {
  const fixture = newFixture();
  run(fixture, ALICE, [open(CAROL), transfer(CAROL, 500n)]);
  run(fixture, ALICE, [operation("pend", { asset: FEE_ASSET, account: CAROL, amount: 40n })]);
  run(fixture, CAROL, [operation("post", { account: ALICE, reference: 1, amount: 40n })]);
  run(fixture, CAROL, [close(BOB)]);
  run(fixture, BOB, [open(account("dave")), transfer(account("dave"), 500n)]);
  const before = funds(fixture, account("dave"));
  const post = operation("post", { account: ALICE, reference: 1, amount: 1n });
  t.equal(run(fixture, account("dave"), [post]), TX.operationsFailed);
  t.equal(funds(fixture, account("dave")), before - FEE);
});

t.test("L10 L24: the record of a closed account: proves nothing about accounts that are open", async (t) => {
  const fixture = newFixture();
  const names = Array.from({ length: 6 }, (_, index) => account(`holder ${index}`));
  run(fixture, ALICE, names.map((id) => open(id, 9)).concat(open(ALICE, 9)));
  run(fixture, ALICE, [close(ISSUER, 9)]);
  const slot = fixture.model.state.accounts.indexOf(undefined) + 1;
  t.ok(slot > 0);
  const { root } = fixture.ledger;
  const absent = fixture.ledger.query("accountProof", { account: ALICE, asset: 9 });
  t.strictSame(verifyAccountProof({ root, account: ALICE, asset: 9, proof: absent.proof }), { ok: true, record: undefined });
  const chunks = fixture.ledger.snapshot().chunks.map(bytesOfChunk);
  const record = (chunks[0] as Uint8Array).slice(slot * 128, slot * 128 + 128);
  const honest = accountProofCodec.decode(fixture.ledger.query("accountProof", { account: BOB, asset: FEE_ASSET }).proof);
  if (!honest.ok) throw new Error("the ledger's own proof decodes");
  const siblings = siblingsOf(chunks[0] as Uint8Array, slot);
  for (const id of [BOB, ISSUER, names[0] as AccountId]) {
    for (const others of [[], honest.value.records]) {
      const proof = accountProofCodec.encode({ ...honest.value, records: [{ slot, record, siblings }, ...others] });
      const result = verifyAccountProof({ root, account: id, asset: FEE_ASSET, proof });
      t.match(result, { ok: false, reason: "notAdjacent" }, "the record is in the state, and no link of the chain");
    }
  }
});

/** From the records of a table with one page. */
function siblingsOf(page: Uint8Array, slot: number): Uint8Array[] {
  const hashPair = (left: Uint8Array, right: Uint8Array): Uint8Array => sha256(concatBytes([left, right]));
  const count = page.length / 128;
  let level = Array.from({ length: 2 ** depthOf(count) }, (_, at) =>
    at < count ? recordRoot(page.subarray(at * 128, at * 128 + 128), hashPair) : (ZERO_ROOTS[0] as Uint8Array),
  );
  const siblings: Uint8Array[] = [];
  for (let at = slot; level.length > 1; at >>>= 1) {
    siblings.push(level[at ^ 1] as Uint8Array);
    level = level.flatMap((left, index) => (index % 2 === 0 ? [hashPair(left, level[index + 1] as Uint8Array)] : []));
  }
  return siblings;
}

const builtBy = (builder: AccountId, fields: Partial<BuiltBlock> = {}): BuiltBlock => ({
  builder,
  value: 1n,
  proposer: VALIDATOR_ACCOUNT,
  failed: false,
  ...fields,
});
const register = (recipient: AccountId): Operation => operation("builderRegister", { account: recipient, amount: 5_000n });

t.test("L25: fees of a built block: a part, rounded up, goes to FEE_ACCOUNT, the rest to the recipient", async (t) => {
  for (const [feeBurnPercent, kept] of [
    [0, 0n],
    [1, 1n],
    [30, 4n],
    [100, 13n],
  ] as const) {
    const fixture = newFixture({ builderBondMin: 1_000n, feeBurnPercent });
    run(fixture, BOB, [open(CAROL), register(CAROL)]);
    const [carol, fees] = [funds(fixture, CAROL), funds(fixture, FEE_ACCOUNT)];
    fixture.run([fixture.payload(ALICE, [transfer(BOB, 1n)])], 10, [], builtBy(BOB));
    t.equal(funds(fixture, FEE_ACCOUNT) - fees, kept);
    t.equal(funds(fixture, CAROL) - carol, FEE - kept);
    t.equal(fixture.ledger.root, fixture.model.root());
  }
});

t.test("L19 L24: a fee recipient or a proposer that closes its account: fees go to FEE_ACCOUNT, the value stays in the bond", async (t) => {
  const fixture = newFixture({ builderBondMin: 1_000n });
  run(fixture, BOB, [open(CAROL), register(CAROL), transfer(CAROL, 100n), transfer(VALIDATOR_ACCOUNT, 100n)]);
  const fees = funds(fixture, FEE_ACCOUNT);
  const payloads = [
    fixture.payload(CAROL, [close(BOB)]),
    fixture.payload(BOB, [open(account("dave"))]),
    fixture.payload(ALICE, [transfer(BOB, 1n)]),
  ];
  const { receipts } = fixture.run(payloads, 10, [], builtBy(BOB));
  t.ok(receipts.every(({ code }) => code === TX.ok));
  t.equal(funds(fixture, account("dave")), 0n, "whoever has the slot now gets nothing");
  t.equal(funds(fixture, FEE_ACCOUNT) - fees, 2n * FEE);
  t.equal(run(fixture, VALIDATOR_ACCOUNT, [close(BOB)]), TX.ok);
  const bond = fixture.ledger.query("bidder", BOB)?.bond;
  fixture.run([], 10, [], builtBy(BOB, { value: 70n }));
  t.equal(fixture.ledger.query("bidder", BOB)?.bond, bond);
  t.equal(fixture.ledger.root, fixture.model.root());
});

t.test(
  "L19 L21 L24: a fee recipient that is opened again in the block that closed it: takes fees again, whatever else is closed",
  async (t) => {
    for (const isOtherClosed of [false, true]) {
      const fixture = newFixture({ builderBondMin: 1_000n });
      run(fixture, BOB, [open(CAROL), register(CAROL), transfer(CAROL, 100n), open(BOB, 9)]);
      const payloads = [
        fixture.payload(CAROL, [close(BOB)]),
        fixture.payload(BOB, [open(CAROL)]),
        ...(isOtherClosed ? [fixture.payload(BOB, [close(ISSUER, 9)])] : []),
        fixture.payload(ALICE, [transfer(BOB, 1n)]),
      ];
      fixture.run(payloads, 10, [], builtBy(BOB));
      t.equal(funds(fixture, CAROL), isOtherClosed ? 2n * FEE : FEE);
      t.equal(fixture.ledger.root, fixture.model.root());
    }
  },
);

t.test(
  "L23 L25: who builds, proposes and fills tables with its own transactions: pays for each record, and for each operation",
  async (t) => {
    const own = { account: VALIDATOR_ACCOUNT, asset: FEE_ASSET, amount: 10n ** 9n };
    const genesis = testGenesis({ ...DEPOSITS, builderBondMin: 1_000n, feeBurnPercent: 50, balances: [own] });
    const fixture = new LedgerFixture({ genesis, limits: LEDGER_LIMITS });
    fixture.run([fixture.payload(VALIDATOR_ACCOUNT, [register(VALIDATOR_ACCOUNT)])]);
    const worth = (): bigint => funds(fixture, VALIDATOR_ACCOUNT) + (fixture.ledger.query("bidder", VALIDATOR_ACCOUNT)?.bond ?? 0n);
    const before = worth();
    const opening = Array.from({ length: 1_000 }, (_, index) => open(account(`filler ${index}`)));
    const block = fixture.block({ payloads: [fixture.payload(VALIDATOR_ACCOUNT, opening)], built: builtBy(VALIDATOR_ACCOUNT) });
    t.equal(fixture.ledger.execute(block).receipts[0]?.code, TX.ok);
    const fee = 10n + 3n * 1_000n;
    t.equal(before - worth(), 1_000n * 2n * ACCOUNT_DEPOSIT + fee / 2n);
  },
);

t.test("L23: findGenesisError: a deposit that no balance could hold, and the account of deposits as an owner", async (t) => {
  t.equal(findGenesisError(testGenesis({ ...DEPOSITS, accountDeposit: 2n ** 64n }), STATES), "depositTooHigh");
  t.equal(findGenesisError(testGenesis({ ...DEPOSITS, assetDeposit: 2n ** 64n }), STATES), "depositTooHigh");
  const balances = [{ account: STORAGE_DEPOSIT_ACCOUNT, asset: FEE_ASSET, amount: 1n }];
  t.equal(findGenesisError(testGenesis({ ...DEPOSITS, balances }), STATES), "reservedAccount");
  t.equal(findGenesisError(testGenesis({ balances }), STATES), undefined, "where none are taken it is an account like any other");
  const fixture = newFixture();
  t.equal(run(fixture, STORAGE_DEPOSIT_ACCOUNT, [transfer(BOB, 1n)]), TX.unknownSender);
});
