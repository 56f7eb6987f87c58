/** The declaration of the rollups module (SPEC.md).
 *
 *  Rollups, and the claims of each, are numbered from 1. Batches, inbox entries and outbox entries are numbered from 0. The root "at step
 *  n" is the one after n entries have run, and "at n batches" the one after n batches. Bonds and fees are in the fee asset. */

import { defineModule, type Values } from "../../../types/modules/declaration.ts";
import { DISPUTE_CLOCK } from "../../../types/modules/dispute_time.ts";
import { t } from "../../../types/schema/index.ts";
import { programs } from "../programs/api.ts";
import { EXIT_FIELDS, INBOX_FIELDS } from "./wire/entries.ts";
import {
  BATCH_ENTRIES_MAX,
  CALL_BYTES,
  EXIT_PROOF_BYTES_MAX,
  EXITS_PER_PAGE,
  ROLLUP_LISTED_MAX,
  STEP_PROOF_BYTES_MAX,
} from "./wire/terms.ts";

const rollup = t.u32;
const of = { rollup: t.indexed(rollup) };
const { asset, amount, fuel, method, input } = INBOX_FIELDS;

/** `recordFee` is burnt for each rollup, batch, inbox entry and page of paid exits, and `gasFee` for the fuel of an inbox entry. */
const parameters = { bondMin: t.u128, periodMsMin: t.u32, recordFee: t.u128, gasFee: t.u128 };

/** OR1. `code` is the SHA-256 of code that the programs module keeps. */
const terms = { code: t.hash, sequencer: t.account, bond: t.u128, periodMs: t.u32, forceMs: t.u32, fuelPerSecond: t.u32 };

const record = {
  ...terms,
  /** OR4: the chain on which it was created, which its calls are signed for. */
  chainId: t.hash,
  /** What has been posted, and the time of the last batch. */
  batches: t.u64,
  steps: t.u64,
  timeMs: t.u64,
  /** The inbox entries that were sent, and those of them that batches have taken, each with the sum of their fuel and their hash. */
  queued: t.u64,
  queuedFuel: t.u128,
  queuedHash: t.hash,
  taken: t.u64,
  takenFuel: t.u128,
  takenHash: t.hash,
  /** OR2: what the bucket held at the dispute time `fuelMs`. */
  fuel: t.u64,
  fuelMs: t.u64,
  finalBatches: t.u64,
  finalSteps: t.u64,
  finalRoot: t.hash,
  /** OR10: the batches and inbox entries below these have no record any more. */
  freedBatches: t.u64,
  freedInbox: t.u64,
  /** Counted since the rollup began. */
  claimed: t.u64,
  confirmed: t.u64,
  refuted: t.u64,
  forced: t.u64,
  exits: t.u64,
};

/** Its first entry runs at the step `firstStep`. It takes `inbox` entries from `firstInbox` on, and then has `calls` calls. */
const batch = {
  firstStep: t.u64,
  firstInbox: t.u64,
  inbox: t.u16,
  calls: t.u16,
  timeMs: t.u64,
  callsRoot: t.hash,
  /** OR3: the hash of the inbox without these entries, and with them. */
  inboxHashBefore: t.hash,
  inboxHashAfter: t.hash,
};

/** It leads from the root that was final when it was made. The period ends at the dispute time `endsMs`. `disputes` counts the open ones. */
const claim = {
  claimant: t.account,
  fromBatches: t.u64,
  fromSteps: t.u64,
  fromRoot: t.hash,
  batches: t.u64,
  steps: t.u64,
  root: t.hash,
  endsMs: t.u64,
  disputes: t.u32,
};

/** An account has one dispute with a claim at a time. */
const disputeKey = { rollup, claim: t.u64, challenger: t.account };

/** Both sides accept `lowRoot` at the step `low`, and only the claimant `highRoot` at `high`. `turn` is the operation that is due: `choose`
 *  is the challenger's. The side to move loses at the dispute time `deadlineMs`, and the other has `otherMs` left on its clock. */
const dispute = {
  low: t.u64,
  lowRoot: t.hash,
  high: t.u64,
  highRoot: t.hash,
  middleRoot: t.hash,
  turn: t.enum("bisect", "choose", "prove"),
  deadlineMs: t.u64,
  otherMs: t.u64,
};

/** `deposited` and `exited` are running totals modulo 2^128. */
const escrow = { held: t.u128, deposited: t.u128, exited: t.u128 };
/** From the dispute time `dueMs` on the entry is overdue. */
const queued = { ...INBOX_FIELDS, dueMs: t.u64 };
const party = { ...of, claim: t.u64, challenger: t.indexed(t.account) };

/** The module of optimistic rollups in its own units. */
export const rollups = defineModule({
  id: 21,
  name: "rollups",
  version: 2,
  added: { 2: { tables: ["bounds"] } },
  maturity: "experimental",
  // The client finds a new rollup's number by its transaction.
  alone: ["create", "dispute", "bisect", "choose", "prove"],
  gas: {
    create: 80,
    batch: 80,
    send: 32,
    claim: 24,
    confirm: 24,
    dispute: 24,
    bisect: 24,
    choose: 24,
    prove: 12_288,
    settle: 24,
    exit: 64,
    collect: 16,
  },
  hookWork: 16_384,
  needs: [programs],
  parameters,
  tables: {
    rollups: { key: { rollup }, value: record, depth: 18, ordered: true },
    batches: { key: { rollup, batch: t.u64 }, value: batch, depth: 26 },
    /** `queuedFuel` and `queuedHash` are those of this entry and all before it. */
    inbox: { key: { rollup, entry: t.u64 }, value: { ...queued, queuedFuel: t.u128, queuedHash: t.hash }, depth: 26 },
    claims: { key: { rollup, claim: t.u64 }, value: claim, ordered: true },
    disputes: { key: disputeKey, value: dispute, depth: 28, ordered: true },
    escrows: { key: { rollup, asset }, value: escrow, ordered: true },
    /** OR9: one bit for each outbox entry, the lowest bit of the first byte first. */
    paid: { key: { rollup, page: t.u64 }, value: { bits: t.bytes(EXITS_PER_PAGE / 8) }, depth: 26, ordered: true },
    /** OR11: stakes and rewards that could not be paid. */
    owed: { key: { account: t.account }, value: { amount }, depth: 28 },
    /** OR10: the rollups that may have records to free. */
    freeing: { key: { rollup }, value: { isDue: t.bool }, depth: 18, ordered: true },
    clock: DISPUTE_CLOCK,
    /** What the module's account holds beside escrows and `owed`. */
    totals: { key: {}, value: { staked: t.u128, burnt: t.u128 }, depth: 4 },
    /** OR15: the leaves that a rollup's tree may have for free. */
    bounds: { key: { rollup }, value: { freeLeaves: t.u32 }, depth: 18, ordered: true },
  },
  rows: {
    rollups: { deposit: true },
    batches: { deposit: true },
    inbox: { deposit: true },
    claims: { stake: 100 },
    disputes: { stake: 6 },
    escrows: { deposit: true },
    paid: { deposit: true },
    owed: { stake: 3 },
    freeing: { follows: "rollups" },
    bounds: { follows: "rollups" },
  },
  operations: {
    /** Posts batch 0, whose inbox entry calls `init` with this fuel and input. A changed key goes ahead of it (AK13). */
    create: { ...terms, fuel, input },
    /** `batch` is the rollup's next number, and `inbox` how many entries it takes. A forced batch ignores `timeMs`. */
    batch: { rollup, batch: t.u64, timeMs: t.u64, inbox: t.u16, calls: t.trailingBytes(BATCH_ENTRIES_MAX * CALL_BYTES) },
    send: { rollup, asset, amount, fuel, method, input },
    claim: { rollup, batches: t.u64, root: t.hash },
    /** Anybody may send it once the period and all disputes are over. */
    confirm: { rollup, claim: t.u64 },
    /** OR12: each move names a step and the root that its sender has there. Here that is the claim's last step. */
    dispute: { rollup, claim: t.u64, step: t.u64, root: t.hash },
    /** `step` is the midpoint. */
    bisect: { ...disputeKey, step: t.u64, root: t.hash },
    /** The upper half is left if `root` is the claimant's at the midpoint `step`, and otherwise the lower one. */
    choose: { rollup, claim: t.u64, step: t.u64, root: t.hash },
    /** `step` is the dispute's `low`, and `batch` holds it. It must be the only operation of an open transaction. */
    prove: { ...disputeKey, step: t.u64, batch: t.u64, proof: t.trailingBytes(STEP_PROOF_BYTES_MAX) },
    /** Anybody may end a dispute whose clock has run out, or whose claim was refuted in another one. */
    settle: disputeKey,
    /** `proof` is the witness of the outbox entry under the final root. */
    exit: { rollup, entry: t.u64, proof: t.trailingBytes(EXIT_PROOF_BYTES_MAX) },
    /** Pays the sender what it is owed. */
    collect: {},
  },
  events: {
    created: { ...of, creator: t.indexed(t.account), ...terms },
    queued: { ...of, entry: t.u64, ...queued, sender: t.indexed(t.account) },
    /** Its attachment is the calls. It is forced if another account than the sequencer has posted it. */
    batched: { ...of, batch: t.u64, ...batch, isForced: t.bool },
    claimed: { ...of, claim: t.u64, claimant: t.indexed(t.account), batches: t.u64, steps: t.u64, root: t.hash, endsMs: t.u64 },
    /** `isFinal` is false if the final root had reached as far already. */
    confirmed: { ...of, claim: t.u64, claimant: t.indexed(t.account), batches: t.u64, steps: t.u64, root: t.hash, isFinal: t.bool },
    disputed: party,
    bisected: { ...party, step: t.u64, root: t.hash },
    chosen: { ...party, low: t.u64, high: t.u64 },
    /** `step` is the dispute's `low`, and `reward` what the winner gains. */
    resolved: { ...party, outcome: t.enum("defended", "refuted", "refunded"), isTimeout: t.bool, step: t.u64, reward: t.u128 },
    exited: { ...of, entry: t.u64, ...EXIT_FIELDS, to: t.indexed(t.account) },
  },
  queries: {
    status: { input: {}, output: { ...parameters, timeMs: t.u64, disputeMs: t.u64, rollups: t.u32, staked: t.u128, burnt: t.u128 } },
    /** The rollups from the number `from` on. */
    list: { input: { from: rollup }, output: { rollups: t.list(t.object({ rollup, ...record }), ROLLUP_LISTED_MAX) } },
    /** A rollup with its bucket as it is now. `overdue` counts the inbox entries that a batch must take, up to the most that one can. If
     *  `hasMore`, read on with `claimsOf` and `disputesOf`. */
    stateOf: {
      input: { rollup },
      output: {
        rollup,
        ...record,
        blockTimeMs: t.u64,
        disputeMs: t.u64,
        overdue: t.u16,
        escrows: t.list(t.object({ asset, ...escrow }), ROLLUP_LISTED_MAX),
        claims: t.list(t.object({ claim: t.u64, ...claim }), ROLLUP_LISTED_MAX),
        disputes: t.list(t.object({ claim: t.u64, challenger: t.account, ...dispute }), ROLLUP_LISTED_MAX),
        hasMore: t.bool,
      },
    },
    /** The open claims from this one on. */
    claimsOf: { input: { rollup, claim: t.u64 }, output: { claims: t.list(t.object({ claim: t.u64, ...claim }), ROLLUP_LISTED_MAX) } },
    /** The open disputes from this one on. */
    disputesOf: {
      input: disputeKey,
      output: { disputes: t.list(t.object({ claim: t.u64, challenger: t.account, ...dispute }), ROLLUP_LISTED_MAX) },
    },
    /** The inbox entries from this one on, unless it is freed. */
    inboxOf: { input: { rollup, entry: t.u64 }, output: { entries: t.list(t.object({ entry: t.u64, ...queued }), ROLLUP_LISTED_MAX) } },
    /** The inbox entries that a batch takes, unless it is freed. */
    inboxOfBatch: {
      input: { rollup, batch: t.u64 },
      output: { entries: t.list(t.object({ entry: t.u64, ...queued }), BATCH_ENTRIES_MAX) },
    },
    isPaid: { input: { rollup, entry: t.u64 }, output: { isPaid: t.bool } },
    /** OR15: 0 if the state of the rollup has no bound. */
    boundOf: { input: { rollup }, output: { freeLeaves: t.u32 } },
  },
  errors: {
    codeNotFound: "No code has this hash. Upload it to the programs module first.",
    badTerms: "Give at least the chain's minimum bond and period, a forceMs from 1, and a rate from 1,000,000 fuel a second.",
    rollupNotFound: "No rollup has this number. See the list of rollups.",
    badFuel: "Give each call 50,000 to 10,000,000 fuel.",
    badMethod:
      "Name a method by letters, digits and _. Only the chain calls init, onTimer and _start. A deposit needs a method that takes a payment.",
    wrongBatch: "Batches are posted in order. Read the rollup's next number; this batch or another may have been posted already.",
    badBatch: `Post at least one entry: up to ${BATCH_ENTRIES_MAX} that wait in the inbox, and whole calls of ${CALL_BYTES} bytes.`,
    badTime: "Give the batch a time that is not before the last batch's, not after the block's, and not more than forceMs old.",
    notSequencer: "Only the sequencer posts calls. Anybody may post inbox entries alone, once the first of them is overdue.",
    inboxOverdue: "Take all overdue inbox entries before any call.",
    rateExceeded: "The batch draws more fuel than the rollup's rate allows now. Post it later, or post fewer entries.",
    badClaim: "Claim the root at a number of batches that are posted, and more than are final.",
    claimNotFound: "No open claim has this number. It has been confirmed or refuted.",
    claimPending: "The claim's period is not over, or it has open disputes. Settle those whose clock has run out.",
    periodOver: "The claim's period is over, so it cannot be disputed any more.",
    notDisputed: "Name the claim's last step, and another root than the claim has there.",
    alreadyDisputing: "This account has an open dispute with this claim.",
    disputeNotFound: "This account has no open dispute with this claim.",
    notClaimant: "Only the claimant defends a claim.",
    wrongMove: "This move is not due. Read the dispute again; the move may have been made already.",
    clockRunOut: "The time for this move is over. Anybody may settle the dispute.",
    clockRunning: "The side to move still has time.",
    badEntry: "Name the batch that holds the disputed step, and begin the proof with its call unless it is from the inbox.",
    badProof: "The proof does not show this outbox entry under the final root. Prove it against the present one.",
    alreadyPaid: "This outbox entry has been paid.",
    escrowShort: "The rollup holds less of this asset than the entry names.",
    nothingOwed: "The module owes this account nothing.",
  },
});

export type RollupRecord = Values<typeof record>;
export type BatchRecord = Values<typeof batch>;
export type RollupClaim = Values<typeof claim>;
export type RollupDispute = Values<typeof dispute>;
export type DisputeKey = Values<typeof disputeKey>;
