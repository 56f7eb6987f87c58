/** L5, L23, L24: one row for each code of deposits and of closing, and rows in which several conditions fail at once. On a chain of rules 2. */

import type { Operation } from "../../types/transactions/transaction.ts";
import { ALICE, BOB, CAROL, FEE_ASSET, ISSUER, type OperationRow, operation, transfer, ZERO_ACCOUNT } from "./ledger_fixture.ts";

export const ACCOUNT_DEPOSIT = 500n;
export const ASSET_DEPOSIT = 9_000n;

const close = (fields: Partial<Operation> = {}): Operation => operation("closeAccount", { asset: FEE_ASSET, account: BOB, ...fields });
const closeAsset = (fields: Partial<Operation> = {}): Operation => operation("closeAsset", { asset: 1, ...fields });
const openBob1 = operation("openAccount", { asset: 1, account: BOB });
const openBob9 = operation("openAccount", { asset: 9, account: BOB });
const registered = [[ALICE, [operation("registerAsset", { asset: 1 })]]] as const;
const pend = operation("pend", { asset: FEE_ASSET, account: BOB, amount: 1n });

const ROWS: readonly OperationRow[] = [
  { code: "ok", when: "an account is closed and its rest goes to another", operations: [close()] },
  { code: "ok", when: "an asset is closed that only its issuer has", before: registered, operations: [closeAsset()] },
  { code: "reservedField", when: "closing an account names an amount", operations: [close({ amount: 1n })] },
  { code: "reservedField", when: "closing an asset names an account", before: registered, operations: [closeAsset({ account: BOB })] },
  { code: "assetNotFound", when: "the account is in no asset", operations: [close({ asset: 1 })] },
  { code: "assetNotFound", when: "there is no such asset to close", operations: [closeAsset()] },
  { code: "sameAccount", when: "the rest is to stay in the account that is closed", operations: [close({ account: ALICE })] },
  {
    code: "payerNotFound",
    when: "the sender has no account there to close",
    before: [[ALICE, [openBob9]]],
    operations: [close({ asset: 9 })],
  },
  { code: "payeeNotFound", when: "nobody has the account that the rest is for", operations: [close({ account: CAROL })] },
  {
    code: "creditsOverflow",
    when: "the rest finds no room",
    before: [
      [ALICE, [openBob9, operation("openAccount", { asset: 9, account: CAROL }), operation("openAccount", { asset: 9, account: ALICE })]],
      [ISSUER, [transfer(BOB, 2n ** 128n - 1n, { asset: 9 })]],
      [BOB, [transfer(ALICE, 1n, { asset: 9 })]],
    ],
    operations: [close({ asset: 9 })],
  },
  { code: "closesTooEarly", when: "operations follow", judged: 0, operations: [close(), transfer(BOB, 1n)] },
  { code: "issuerAccount", when: "it issues the asset", before: [...registered, [ALICE, [openBob1]]], operations: [close({ asset: 1 })] },
  { code: "accountPending", when: "a transfer from it is pending", before: [[ALICE, [pend]]], operations: [close()] },
  {
    code: "accountPending",
    when: "a transfer to it is pending",
    before: [[ALICE, [pend]]],
    sender: BOB,
    operations: [close({ account: ALICE })],
  },
  { code: "notIssuer", when: "somebody else issues the asset", operations: [closeAsset({ asset: 9 })] },
  { code: "assetHeld", when: "another has an account in it", before: [...registered, [ALICE, [openBob1]]], operations: [closeAsset()] },
  { code: "assetHeld", when: "it is the asset of fees", sender: ISSUER, operations: [closeAsset({ asset: FEE_ASSET })] },
  {
    code: "insufficientFunds",
    when: "the deposits of an account that can send are one above the balance after the fee",
    before: [[ALICE, [transfer(BOB, 100_000n - 2n * 13n - 2n * ACCOUNT_DEPOSIT + 1n)]]],
    operations: [operation("openAccount", { asset: FEE_ASSET, account: CAROL })],
  },
  {
    code: "ok",
    when: "the deposits of an account that can send are the balance after the fee",
    before: [[ALICE, [transfer(BOB, 100_000n - 2n * 13n - 2n * ACCOUNT_DEPOSIT)]]],
    operations: [operation("openAccount", { asset: FEE_ASSET, account: CAROL })],
  },
  {
    code: "insufficientFunds",
    when: "the deposits of an asset are one above the balance after the fee",
    before: [[ALICE, [transfer(BOB, 100_000n - 2n * 13n - ACCOUNT_DEPOSIT - ASSET_DEPOSIT + 1n)]]],
    operations: [operation("registerAsset", { asset: 1 })],
  },
  {
    code: "assetExists",
    when: "number and deposit are wrong",
    before: [[ALICE, [transfer(BOB, 99_900n)]]],
    operations: [operation("registerAsset", { asset: 9 })],
  },
  {
    code: "accountTableFull",
    when: "as many ids have left nonces as the chain keeps",
    limits: { sendersMax: 2 },
    before: [[BOB, [transfer(ALICE, 1n)]]],
    operations: [operation("openAccount", { asset: FEE_ASSET, account: CAROL })],
  },
  {
    code: "ok",
    when: "as many ids have left nonces as the chain keeps, and this one is among them",
    limits: { sendersMax: 2 },
    before: [[BOB, [close({ account: ALICE })]]],
    operations: [operation("openAccount", { asset: FEE_ASSET, account: BOB })],
  },
  {
    code: "ok",
    when: "as many ids have left nonces as the chain keeps, and the account cannot send",
    limits: { sendersMax: 1 },
    operations: [operation("openAccount", { asset: 9, account: BOB })],
  },
  { code: "unknownKind", when: "the kind is beyond those of closing", operations: [{ ...close(), kind: 12 }] },
  {
    code: "accountZero",
    when: "account and deposit are wrong",
    operations: [operation("openAccount", { asset: FEE_ASSET, account: ZERO_ACCOUNT })],
  },
];

export const STORAGE_ROWS: readonly OperationRow[] = ROWS.map((row) => ({ ...row, takesDeposits: true }));
