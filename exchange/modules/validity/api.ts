/** The declaration of the validity module: rollups of private transfers (SPEC.md). */

import { defineModule, type ModuleDeclaration, type Values } from "../../../types/modules/declaration.ts";
import { DISPUTE_CLOCK } from "../../../types/modules/dispute_time.ts";
import { t } from "../../../types/schema/index.ts";
import { venue } from "../../types/venue/venue.ts";
import { BATCH_BYTES_MAX, COMMITMENT_BYTES_MAX } from "./wire/batch.ts";
import { ID_MAX, SHAPE_NAMES } from "./wire/shapes.ts";

/** ZK9: those that are not retired. */
export const ROLLUPS_MAX = 4;
/** Retired ones included. */
export const ROLLUP_NUMBER_MAX = 100;
export const URL_BYTES_MAX = 120;
/** ZK14: anybody may take so many ids of a rollup. The others are for accounts that its operator admits. */
export const PUBLIC_IDS = 2 ** 15;

const [rollup, id, amount] = [t.u32, t.u16, t.u128];
const terms = { operator: t.account, asset: t.u32, shape: t.enum(...SHAPE_NAMES) };

/** `accountFee` is in the fee asset. An operator may try one proof in `proofEveryMs`. `exitMs` is in dispute time. */
const parameters = { accountFee: t.u128, proofEveryMs: t.u32, exitMs: t.u32 };

/** `escrow` is all that its accounts own. `lastId` is that of its newest account, and `triedAtMs` the time of its last proof.
 *  `createdOn` is the chain's id then, which a successor chain (E16) does not have. */
export const ROLLUP = {
  ...terms,
  createdOn: t.hash,
  url: t.text(URL_BYTES_MAX),
  isRetired: t.bool,
  escrow: amount,
  lastId: id,
  batches: t.u64,
  triedAtMs: t.u64,
};

/** `value` and `salt` are the masked balance, and `waiting` the deposits that no batch has absorbed. `lastSheet` is a link (ZK6).
 *  `exitAtMs` is in dispute time, and counts if `isExiting`. */
export const ACCOUNT = {
  owner: t.account,
  tag: t.hash,
  keyNonce: t.u128,
  value: t.hash,
  salt: t.u128,
  waiting: amount,
  lastSheet: t.hash,
  isExiting: t.bool,
  exitAtMs: t.u64,
};

export type RollupRecord = Values<typeof ROLLUP>;
export type AccountRecord = Values<typeof ACCOUNT>;

const ofOwner = { rollup, id, owner: t.indexed(t.account) };

const FIRST = {
  id: 22,
  name: "validity",
  version: 1,
  maturity: "experimental",
  alone: ["settle", "claim", "claimBalance"],
  gas: { retire: 32, setUrl: 32, open: 32, deposit: 32, settle: 16_384, exit: 32, claim: 256 },
  needs: [venue],
  parameters,
  tables: {
    rollups: { key: { rollup }, value: ROLLUP, depth: 9, ordered: true },
    accounts: { key: { rollup, id }, value: ACCOUNT, ordered: true },
    owners: { key: { rollup, owner: t.account }, value: { id }, ordered: true },
    clock: DISPUTE_CLOCK,
  },
  rows: { rollups: "operator", accounts: { deposit: true, max: ROLLUP_NUMBER_MAX * ID_MAX }, owners: { follows: "accounts" } },
  operations: {
    create: terms,
    retire: { rollup },
    /** Where wallets reach the operator. */
    setUrl: { rollup, url: ROLLUP.url },
    /** A wallet derives its view key from `keyNonce`. */
    open: { rollup, tag: t.hash, keyNonce: t.u128 },
    deposit: { rollup, amount },
    /** `number` counts the rollup's batches from 1. */
    settle: { rollup, number: t.u64, batch: t.trailingBytes(BATCH_BYTES_MAX) },
    exit: { rollup },
    /** `key` is the view key, as 32 little-endian bytes. */
    claim: { rollup, key: t.hash },
  },
  events: {
    created: { rollup: t.indexed(rollup), ...terms },
    retired: { rollup: t.indexed(rollup) },
    opened: ofOwner,
    deposited: { ...ofOwner, amount },
    settled: { rollup: t.indexed(rollup), number: t.u64, accounts: t.u8, sheets: t.u8 },
    /** Unless `isPaid`, the owner has no open account in the asset, and the amount waits like a deposit. */
    withdrawn: { ...ofOwner, amount, isPaid: t.bool },
    exitRequested: { ...ofOwner, exitAtMs: t.u64 },
    exited: { ...ofOwner, amount },
  },
  queries: {
    status: {
      input: {},
      output: { ...parameters, disputeMs: t.u64, rollups: t.list(t.object({ rollup, ...ROLLUP }), ROLLUP_NUMBER_MAX) },
    },
  },
  errors: {
    notApproved: "Only the venue may do this. See: sealstone venue show",
    tooManyRollups: `A chain has at most ${ROLLUPS_MAX} rollups at a time, and ${ROLLUP_NUMBER_MAX} in all. Retire one first.`,
    rollupNotFound: "No rollup has this number. See: sealstone private show",
    rollupRetired: "The venue has retired this rollup. Take your money out with: sealstone private exit",
    notOperator: "Only the rollup's operator may do this.",
    badElement: "A tag or a view key must be an element of the circuit's field.",
    accountExists: "You have an account in this rollup already.",
    rollupFull: `The rollup has used all ${ID_MAX} ids. Ask the venue for another.`,
    noAccount: "The account is not open in this rollup. A deposit opens it: sealstone private deposit",
    escrowTooLarge: "A rollup holds less than 2^64 of its asset's smallest unit. Deposit less.",
    exiting: "The account is leaving the rollup. Finish with: sealstone private exit",
    notExiting: "Request the exit first.",
    exitTooEarly: "The exit's delay has not passed yet. Try again later.",
    wrongKey: "This is not the account's view key.",
    staleBatch: "The batch does not have the rollup's next number, or absorbs more than waits. Build it again.",
    badBatch: "The batch is not well formed, or does not fit the rollup's shape.",
    tooSoon: "The rollup's last proof is too recent. Send this one again later.",
    sheetExpired: "A sheet has expired. Build the batch without it.",
    badSignature: "A sheet is not signed by its account's owner as the successor of the last one.",
    escrowTooSmall: "The rollup holds less than this would pay out.",
    badProof: "The proof does not hold for this batch and the present state.",
    needsKey: "A program or another chain cannot have a private account, since it could neither sign sheets nor claim.",
  },
} as const satisfies ModuleDeclaration;

/** Version 1, whose exits publish the view key. Chains that have it keep it until a plan upgrades them (ZK19). */
export const validityV1 = defineModule(FIRST);

/** The module of private transfers. It keeps all tables of version 1. */
export const validity = defineModule({
  ...FIRST,
  version: 3,
  added: { 3: { tables: ["admissions"], operations: ["admit"], events: ["admitted"] } },
  gas: { ...FIRST.gas, claimBalance: 256, admit: 32 },
  tables: {
    ...FIRST.tables,
    commitments: { key: { rollup, id }, value: { commitment: t.hash }, ordered: true },
    /** ZK14: the ids that are reserved for accounts which have not opened yet. */
    admissions: { key: { rollup, owner: t.account }, value: { id }, ordered: true },
  },
  rows: { ...FIRST.rows, commitments: { follows: "accounts" }, admissions: "operator" },
  operations: {
    ...FIRST.operations,
    settle: { ...FIRST.operations.settle, batch: t.trailingBytes(BATCH_BYTES_MAX + COMMITMENT_BYTES_MAX) },
    /** ZK16: opens the account's commitment. `balance` is without waiting deposits. */
    claimBalance: { rollup, balance: amount, blinding: t.hash },
    /** ZK14: the operator reserves the next id for `owner`. */
    admit: { rollup, owner: t.account },
  },
  events: { ...FIRST.events, admitted: ofOwner },
  errors: {
    ...FIRST.errors,
    rollupRetired: "The venue has retired this rollup. Take your money out with: sealstone private withdraw",
    hasCommitment: "This account leaves with claimBalance, which needs no view key. Use: sealstone private exit",
    noCommitment: "No batch has named this account since version 1, so it leaves with its view key. Use: sealstone private exit",
    wrongOpening: "This balance and blinding do not open the account's commitment.",
  },
});

/** ZK18: the time between two proofs of a rollup. Retired ones that still hold money share the rate of one rollup, and an empty one
 *  shares it with all retired ones. */
export function proofIntervalOf(everyMs: number, own: RollupRecord, listAll: () => readonly RollupRecord[]): number {
  if (!own.isRetired) return everyMs;
  return everyMs * listAll().filter(({ isRetired, escrow }) => isRetired && (escrow > 0n || own.escrow === 0n)).length;
}
