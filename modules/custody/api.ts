/** The declaration of the custody module: an asset that is backed by a token in a contract on an EVM chain (SPEC.md). */

import { defineModule, type Values } from "../../types/modules/declaration.ts";
import { type InferShape, t } from "../../types/schema/index.ts";
import { ENTRY_BYTES } from "./wire/log.ts";
import * as limits from "./wire/terms.ts";

const address = t.bytes(limits.ADDRESS_BYTES);
const signature = t.bytes(limits.SIGNATURE_BYTES);
const account = t.indexed(t.account);
const id = t.indexed(t.hash);
const head = { count: t.u64, logHash: t.hash };

const terms = {
  /** The module registers it, unless genesis has named the module's account as its issuer. */
  asset: t.u32,
  /** Those of the token. */
  decimals: t.u8,
  evmChainId: t.u64,
  contract: address,
  /** CU6: it is paid beside the amount, to `feeAccount`. */
  withdrawalFee: t.u128,
  feeAccount: t.account,
  /** CU10: the size of the contract's bucket. */
  withdrawalMax: t.u128,
  /** For each witness its account and its address: `encodeWitnesses`. */
  witnesses: t.bytes(limits.WITNESS_BYTES * limits.WITNESSES_MAX),
};

const log = {
  ...head,
  /** It rises with each new list of witnesses and each repair, and voids all signatures. */
  round: t.u32,
  repairs: t.u32,
  /** The number of the last withdrawal. */
  lastWithdrawal: t.u64,
  /** The sums of the log's deposits and payments. */
  deposited: t.u128,
  paid: t.u128,
  /** What the module has minted and not burnt. */
  issued: t.u128,
  /** The sums of the tables `credits` and `withdrawals`. */
  waiting: t.u128,
  owed: t.u128,
  unpaid: t.u128,
  /** The sum of the payments that matched no record. */
  unmatched: t.u128,
  /** How many entries have raised an alarm. */
  alarms: t.u32,
};

const withdrawal = { number: t.u64, account: t.account, to: address, amount: t.u128, ...head, timeMs: t.u64 };
const signed = {
  id: t.hash,
  ...withdrawal,
  signatures: t.list(t.object({ witness: t.account, address, signature }), limits.WITNESSES_MAX),
};
const ALARMS = ["amountOutOfRange", "badAccount", "creditsFull", "unmatchedPayment"] as const;

/** The module of custody in smallest units. `custody` of the SDK wraps it in symbols and decimals. */
export const custody = defineModule({
  id: 26,
  name: "custody",
  version: 1,
  maturity: "beta",
  // A withdrawal also pays for the witnesses' free signatures.
  gas: { report: 1_024, sign: 16, withdraw: 320, retry: 32 },
  /** CU13: a plan whose `repair` is one above `repairs` takes the log back to `repairCount`, where its hash is `repairHash`. */
  parameters: { ...terms, repair: t.u32, repairCount: t.u64, repairHash: t.hash },
  tables: {
    /** The parameters again, so that a client can prove them. */
    terms: { key: {}, value: terms, depth: 4 },
    log: { key: {}, value: log, depth: 4 },
    votes: {
      key: { witness: t.account },
      value: { count: t.u64, highest: t.u64, hashes: t.bytes(32 * limits.REPORT_ENTRIES_MAX) },
      depth: 9,
    },
    /** The latest entries. A payment keeps the record that it has deleted, so that a repair can restore it. */
    entries: {
      key: { entry: t.u64 },
      value: {
        effect: t.enum("deposit", "payment", ...ALARMS),
        subject: t.hash,
        amount: t.u128,
        logHash: t.hash,
        number: t.u64,
        account: t.account,
        to: address,
        timeMs: t.u64,
      },
      depth: 18,
    },
    /** CU4: `waiting` could not be credited yet. CU13: `owed` was credited by entries that a repair has undone. One of them is 0. */
    credits: { key: { account: t.account }, value: { waiting: t.u128, owed: t.u128 }, ordered: true },
    withdrawals: { key: { id: t.hash }, value: withdrawal, depth: 20, ordered: true },
    /** By the withdrawal's number and the witness's position in the list. Only those of the present round count. */
    signatures: { key: { number: t.u64, position: t.u8 }, value: { round: t.u32, signature } },
  },
  rows: {
    votes: "operator",
    entries: "operator",
    credits: { stake: 5 },
    withdrawals: { deposit: true },
    signatures: { follows: "withdrawals" },
  },
  operations: {
    /** The entries that follow the contract's log at `count`, where its hash is `logHash`: `encodeEntries`. */
    report: { ...head, entries: t.trailingBytes(ENTRY_BYTES * limits.REPORT_ENTRIES_MAX) },
    sign: { id: t.hash, round: t.u32, signature },
    withdraw: { to: address, amount: t.u128 },
    retry: { account: t.account },
  },
  events: {
    /** `repaid` of the amount went to what the account owed. A `credited` follows unless the rest waits or is 0. */
    deposited: { account, entry: t.indexed(t.u64), amount: t.u128, repaid: t.u128 },
    /** The account's balance has risen by `amount` − `openingCost`, and nothing waits for it any more. */
    credited: { account, amount: t.u128, openingCost: t.u128 },
    withdrawn: { account, id, to: address, amount: t.u128, fee: t.u128 },
    signed: { id, witness: account },
    paid: { account, id, entry: t.u64, amount: t.u128 },
    /** `amount` is 0 if it is out of range. */
    alarm: { entry: t.u64, reason: t.enum(...ALARMS), subject: t.hash, amount: t.u128 },
    /** It has undone the entries after `count`. */
    repaired: { repair: t.u32, ...head, undone: t.u64 },
  },
  queries: {
    status: {
      input: {},
      output: {
        timeMs: t.u64,
        ...terms,
        /** `reported` is the highest entry on which the witness has voted in this round. */
        witnesses: t.list(t.object({ account: t.account, address, reported: t.u64 }), limits.WITNESSES_MAX),
        ...log,
        /** All that accounts hold. It is `issued`, less what they have sent to the module's account. */
        supply: t.u128,
        openCount: t.u32,
      },
    },
    withdrawal: { input: { id: t.hash }, output: { round: t.u32, ...signed } },
    /** Unpaid withdrawals from an id on. Unless `unsignedBy` is zero, only those that this witness has not signed. */
    open: {
      input: { from: t.hash, unsignedBy: t.account },
      output: { round: t.u32, withdrawals: t.list(t.object(signed), limits.OPEN_LISTED_MAX), next: t.nullable(t.hash) },
    },
  },
  errors: {
    notWitness: "Only a witness may do this. An upgrade plan sets the list.",
    badEntries: `Give 1 to ${limits.REPORT_ENTRIES_MAX} deposits or payments of ${ENTRY_BYTES} bytes each.`,
    reportAhead: "The report leaves a gap. Start it at the module's count.",
    logMismatch:
      "The module's log has another hash than this report at its count. Check your EVM node; if it is right, the log needs a repair.",
    nothingNew: "The chain has all of this already. Nothing to do.",
    withdrawalNotFound: "No unpaid withdrawal has this id.",
    staleRound: "The list of witnesses has changed, or the log was repaired. Read the withdrawal again, and sign that.",
    badSignature: `A signature has ${limits.SIGNATURE_BYTES} bytes.`,
    badAddress: "Give an address of 20 bytes that is neither zero nor the contract's.",
    badAmount: "Withdraw more than 0, and at most the contract's daily limit at once.",
    nothingWaiting: "No deposit waits for this account.",
    stillWaiting: "The account cannot be opened from this amount. Open it first, or deposit more.",
  },
});

export type CustodyParameters = Values<typeof custody.parameters.fields>;
export type CustodyLog = Values<typeof log>;
export type CustodyState = InferShape<typeof custody.queries.status.output>;
export type WithdrawalRecord = Values<typeof withdrawal>;
export type SignedRecord = InferShape<typeof signed>;
