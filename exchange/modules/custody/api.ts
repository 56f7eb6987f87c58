/** The declaration of the custody module: an asset that is backed by a token in a contract on an EVM chain (SPEC.md). */

import { defineModule, type Values } from "../../../types/modules/declaration.ts";
import { type InferShape, t } from "../../../types/schema/index.ts";
import {
  ALARMS,
  account,
  address,
  applied,
  approval,
  controls,
  head,
  id,
  listedWitness,
  log,
  moreTerms,
  signature,
  signed,
  signedVoid,
  status,
  terms,
  withdrawal,
  withheld,
} from "./wire/fields.ts";
import { ENTRY_BYTES } from "./wire/log.ts";
import * as limits from "./wire/terms.ts";

/** The module of custody in smallest units. `custody` of the SDK wraps it in symbols and decimals. */
export const custody = defineModule({
  id: 26,
  name: "custody",
  version: 3,
  added: {
    3: {
      tables: ["withheld", "withheldSum"],
      operations: ["reimburse"],
      events: ["withheld", "reimbursed"],
      errors: ["inDeficit", "noLists", "nothingWithheld"],
    },
    2: {
      parameters: ["token", "withdrawalFeeMax"],
      tables: ["controls", "journal", "held", "voids", "ballots", "exits", "undone"],
      operations: [
        "withdrawWithin",
        "cancel",
        "signVoid",
        "setExit",
        "quoteFee",
        "stop",
        "resume",
        "cover",
        "reclaim",
        "approve",
        "recover",
        "reopen",
        "repay",
        "confirm",
      ],
      events: [
        "refunded",
        "cancelled",
        "exitSet",
        "feeSet",
        "moved",
        "stopped",
        "resumed",
        "covered",
        "approved",
        "charged",
        "forgiven",
        "ran",
        "collected",
        "reopened",
        "released",
      ],
      errors: [
        "feeAboveMax",
        "underRepair",
        "accountOwes",
        "notOwner",
        "cannotVoid",
        "creditsStopped",
        "mayNotStop",
        "notStopped",
        "noReserve",
        "noRepair",
        "staleList",
        "wrongStep",
        "deficitLeft",
        "nothingOwed",
        "reportEarly",
      ],
    },
  },
  maturity: "experimental",
  // The client finds a withdrawal's id by its transaction.
  alone: ["report", "sign", "signVoid", "quoteFee", "stop", "resume", "approve", "withdraw", "withdrawWithin"],
  // A withdrawal also pays for the witnesses' free signatures.
  gas: {
    report: 1_024,
    sign: 16,
    withdraw: 320,
    retry: 32,
    withdrawWithin: 320,
    cancel: 320,
    signVoid: 32,
    setExit: 16,
    quoteFee: 32,
    stop: 16,
    resume: 16,
    cover: 16,
    reclaim: 32,
    approve: 32,
    recover: 1_024,
    reopen: 256,
    repay: 32,
    confirm: 32,
    reimburse: 48,
  },
  /** CU13: a plan whose `repair` is one above `repairs` takes the log back to `repairCount`, where its hash is `repairHash`. */
  parameters: { ...terms, repair: t.u32, repairCount: t.u64, repairHash: t.hash, ...moreTerms },
  tables: {
    /** The parameters again, so that a client can prove them. */
    terms: { key: {}, value: terms, depth: 4 },
    log: { key: {}, value: log, depth: 4 },
    votes: {
      key: { witness: t.account },
      value: { count: t.u64, highest: t.u64, hashes: t.bytes(32 * limits.REPORT_ENTRIES_MAX) },
      depth: 9,
    },
    /** The latest deposits and payments. `journal` has all kinds of entries. */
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
    controls: { key: {}, value: controls, depth: 4 },
    /** The latest entries, with all that a repair needs to undo them. */
    journal: { key: { entry: t.u64 }, value: applied, depth: 18 },
    /** CU23: records that were made on a false log. Nobody signs them. */
    held: { key: { id: t.hash }, value: withdrawal, ordered: true },
    /** CU16: `signatures` has 65 bytes for each position in the list, and `signers` one bit. Only those of the present round count. */
    voids: {
      key: { id: t.hash },
      value: { isCancelled: t.bool, round: t.u32, signers: t.u16, signatures: t.bytes(limits.SIGNATURE_BYTES * limits.WITNESSES_MAX) },
      ordered: true,
    },
    /** A witness's last quote and approval in this round. */
    ballots: { key: { witness: t.account }, value: { quote: t.u128, quotedAtMs: t.u64, ...approval }, depth: 9 },
    /** CU18: where a wind-down pays an account's money. */
    exits: { key: { account: t.account }, value: { address }, ordered: true },
    /** CU25: the hash before each entry that the last repair has undone. While the log has one of them, that entry can become true.
     *  CU23: money may then be false since the block `height`. */
    undone: { key: { logHash: t.hash }, value: { height: t.u64 }, depth: 20 },
    /** CU101: what was withheld of each deposit, until it is reimbursed. */
    withheld: { key: { entry: t.u64 }, value: withheld, ordered: true },
    withheldSum: { key: {}, value: { withheld: t.u128 }, depth: 4 },
  },
  rows: {
    votes: "operator",
    entries: "operator",
    credits: { stake: 5 },
    withdrawals: { deposit: true },
    signatures: { follows: "withdrawals" },
    journal: "operator",
    held: { follows: "withdrawals" },
    voids: { follows: "withdrawals" },
    ballots: "operator",
    exits: { deposit: true },
    undone: "operator",
    withheld: { stake: 5 },
  },
  operations: {
    /** The entries that follow the contract's log at `count`, where its hash is `logHash`: `encodeEntries`. */
    report: { ...head, entries: t.trailingBytes(ENTRY_BYTES * limits.REPORT_ENTRIES_MAX) },
    sign: { id: t.hash, round: t.u32, signature },
    /** `withdrawWithin` for a fee of at most `withdrawalFee`. */
    withdraw: { to: address, amount: t.u128 },
    retry: { account: t.account },
    withdrawWithin: { to: address, amount: t.u128, feeMax: t.u128 },
    /** Asks the witnesses to void the sender's withdrawal. */
    cancel: { id: t.hash },
    signVoid: { id: t.hash, round: t.u32, signature },
    /** An empty address removes it. */
    setExit: { address },
    quoteFee: { fee: t.u128 },
    stop: {},
    resume: {},
    /** Burns the sender's money against the deficit. */
    cover: { amount: t.u128 },
    /** Mints for the fee account what has been covered or collected beyond the deficit. */
    reclaim: {},
    /** Only version 2 takes `approve`, `recover` and `confirm`. */
    approve: approval,
    /** A step of the approved list. `refund` uses `id`, and all others `amount`. `run` also uses `slots`, and `burnFund` uses `fund`. */
    recover: {
      action: t.enum("charge", "forgive", "refund", "run", "burn", "burnFund"),
      fund: t.u16,
      account: t.account,
      amount: t.u128,
      id: t.hash,
      nextStep: t.hash,
      slots: t.trailingBytes(limits.STEP_BYTES_MAX),
    },
    /** Ends a repair, and releases up to 32 held records. */
    reopen: {},
    /** Burns what the sender owes, as far as its balance goes. */
    repay: {},
    /** The fee account puts into force the list that a quorum has approved. */
    confirm: approval,
    /** Pays what was withheld of this deposit to its account, from the sender's balance. */
    reimburse: { entry: t.u64 },
  },
  events: {
    /** `repaid` of the amount went to what the account owed. A `withheld` may follow, and a `credited` unless the rest waits or is 0. */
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
    /** The record is deleted, and its amount is credited like a deposit. */
    refunded: { account, id, amount: t.u128, why: t.enum("voided", "forged", "repair") },
    cancelled: { account, id },
    exitSet: { account, address },
    feeSet: { fee: t.u128 },
    moved: { contract: address, ...head },
    stopped: { by: t.account },
    resumed: { by: t.account },
    /** `by` is zero for an entry of the log. */
    covered: { by: t.account, amount: t.u128 },
    approved: approval,
    charged: { account, amount: t.u128 },
    forgiven: { account, amount: t.u128 },
    /** A step has run an operation as the account, with this result code. */
    ran: { account, code: t.u8 },
    /** It was burnt from the account's balance, against its debt. */
    collected: { account, amount: t.u128 },
    reopened: { repair: t.u32, deficit: t.u128 },
    released: { account, id },
    /** CU101: this much of the deposit has replaced forged payments, and was not credited. */
    withheld: { account, entry: t.indexed(t.u64), amount: t.u128 },
    reimbursed: { account, entry: t.indexed(t.u64), amount: t.u128, by: t.account },
  },
  queries: {
    status: { input: {}, output: status },
    withdrawal: { input: { id: t.hash }, output: { round: t.u32, ...signed } },
    /** Unpaid withdrawals from an id on. Unless `unsignedBy` is zero, only those that this witness has not signed. */
    open: {
      input: { from: t.hash, unsignedBy: t.account },
      output: { round: t.u32, withdrawals: t.list(t.object(signed), limits.OPEN_LISTED_MAX), next: t.nullable(t.hash) },
    },
    /** `status` with the row `controls`. A successor chain is under repair from its first block. */
    overview: {
      input: {},
      output: {
        ...status,
        ...controls,
        witnesses: t.list(t.object({ ...listedWitness, quote: t.u128, quotedAtMs: t.u64 }), limits.WITNESSES_MAX),
        version: t.u16,
        feeAsset: t.u32,
        heldCount: t.u32,
        /** The sum of the table `withheld`. */
        withheld: t.u128,
      },
    },
    /** Unpaid withdrawals from an id on that are cancelled, or whose void a witness has signed. */
    voiding: {
      input: { from: t.hash },
      output: { round: t.u32, voids: t.list(t.object(signedVoid), limits.OPEN_LISTED_MAX), next: t.nullable(t.hash) },
    },
    /** The withheld deposits that are not reimbursed, from an entry on. */
    withholdings: {
      input: { from: t.u64 },
      output: { deposits: t.list(t.object({ entry: t.u64, ...withheld }), limits.OPEN_LISTED_MAX), next: t.nullable(t.u64) },
    },
  },
  errors: {
    notWitness: "Only a witness may do this. An upgrade plan sets the list.",
    badEntries: `Give 1 to ${limits.REPORT_ENTRIES_MAX} entries of the log of ${ENTRY_BYTES} bytes each.`,
    reportAhead: "The report leaves a gap. Start it at the module's count.",
    logMismatch:
      "The module's log has another hash than this report at its count. Check your EVM node; if it is right, the log needs a repair.",
    nothingNew: "The chain has all of this already. Nothing to do.",
    withdrawalNotFound: "No unpaid withdrawal has this id.",
    staleRound: "The list of witnesses has changed, or the log was repaired. Read the withdrawal again, and sign that.",
    badSignature: `A signature has ${limits.SIGNATURE_BYTES} bytes.`,
    badAddress: "Give an address of 20 bytes that is not zero, the contract's or the token's.",
    badAmount: "Withdraw more than 0, and at most the contract's daily limit at once.",
    nothingWaiting: "No deposit waits for this account.",
    stillWaiting: "The account cannot be opened from this amount. Open it first, or deposit more.",
    feeAboveMax: "The withdrawal fee has risen above what you have allowed. Read it again, and withdraw if you agree.",
    underRepair: "The venue is repairing its books. Your money stays in your account; withdraw when the repair has ended.",
    accountOwes: "This account owes money since a repair. Repay it first.",
    notOwner: "Only the account that has made a withdrawal can cancel it, and only the fee account can reclaim, or apply a repair.",
    cannotVoid: "This contract cannot void a withdrawal. Cancel it once the venue has moved to the second contract.",
    creditsStopped: "A witness or the guardian has stopped credits. Wait until it resumes them, or for the repair.",
    mayNotStop: "Only the guardian can stop credits, or a witness once in a round.",
    notStopped: "You have no stop to lift. A witness lifts its own, and the guardian all.",
    noReserve: "Nothing has been covered or collected beyond the deficit.",
    noRepair: "No repair is under way. An upgrade plan begins one.",
    staleList: "The list does not fit the present state of the repair. Draft it again.",
    wrongStep: "Have a quorum of witnesses approve a list. Then confirm it, send its steps in order, and `reopen` last.",
    deficitLeft: "A deficit is left, or in version 2 more than the approved list allows. Cover it.",
    nothingOwed: "This account owes nothing, or has no balance to repay it from.",
    reportEarly: "These entries would displace others that a repair may still have to undo. Report them again in a few minutes.",
    inDeficit: "The contract lacks money. Yours stays in your account; withdraw when the venue has covered the deficit.",
    noLists: "A repair has no list since version 3. Cover the deficit, and reopen.",
    nothingWithheld: "Nothing of this entry is left to reimburse, or its account cannot be credited.",
  },
});

export type CustodyParameters = Values<typeof custody.parameters.fields>;
export type CustodyLog = Values<typeof log>;
export type CustodyState = InferShape<typeof custody.queries.overview.output>;
export type WithdrawalRecord = Values<typeof withdrawal>;
export type SignedRecord = InferShape<typeof signed>;
export type CustodyControls = Values<typeof controls>;
export type AppliedEntry = Values<typeof applied>;
export type SignedVoid = InferShape<typeof signedVoid>;
export type Approval = Values<typeof approval>;
export type RecoveryStep = Values<typeof custody.operations.recover.fields>;
