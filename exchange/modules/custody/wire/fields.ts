/** The groups of fields that several parts of the declaration share. */

import { t } from "../../../../types/schema/index.ts";
import * as limits from "./terms.ts";

export const address = t.bytes(limits.ADDRESS_BYTES);
export const signature = t.bytes(limits.SIGNATURE_BYTES);
export const account = t.indexed(t.account);
export const id = t.indexed(t.hash);
export const head = { count: t.u64, logHash: t.hash };

export const terms = {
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

export const log = {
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

/** The parameters that the table `terms` does not hold. */
export const moreTerms = {
  /** CU6: no withdrawal goes to this address. Empty: it is not known. */
  token: address,
  /** CU19: the fee follows the witnesses' quotes from `withdrawalFee` up to this. 0: it is fixed. */
  withdrawalFeeMax: t.u128,
};

export const controls = {
  ...moreTerms,
  /** CU19: the median of the witnesses' quotes. */
  quotedFee: t.u128,
  /** CU22: the sums that make the deficit, with `owed` and `unmatched`. `covered` came by the log, and `burnt` was burnt here. */
  covered: t.u128,
  burnt: t.u128,
  reclaimed: t.u128,
  charged: t.u128,
  forgiven: t.u128,
  unbacked: t.u128,
  /** CU20: the count at which the funds have moved to the present contract, or 0. */
  movedAt: t.u64,
  /** CU21: the guardian that has stopped credits, or zero. */
  stoppingGuardian: t.account,
  /** One bit for each position in the list: the witnesses that stop credits now, and those that have done so in this round. */
  stoppingWitnesses: t.u16,
  usedStops: t.u16,
  /** CU28: the chain for which the books are known to be right. */
  chainId: t.hash,
  /** CU23: a repair has begun and not ended. `sinceHeight` is the block of its first false entry, or 0 if that is not known. */
  isUnderRepair: t.bool,
  sinceHeight: t.u64,
  /** CU24: a repair is under way, or has left debts. */
  isRestricted: t.bool,
  /** CU25: it rises with each round, approved list and step, so that an approval fits only one state of the repair. */
  progress: t.u32,
  isApproved: t.bool,
  /** The hash of the approved list's next step, or zero after its last one. */
  nextStep: t.hash,
  deficitMax: t.u128,
  /** Whether the contract can void a withdrawal, which its entries show. */
  canVoid: t.bool,
};

export const withdrawal = { number: t.u64, account: t.account, to: address, amount: t.u128, ...head, timeMs: t.u64 };
const signatures = t.list(t.object({ witness: t.account, address, signature }), limits.WITNESSES_MAX);
export const signed = { id: t.hash, ...withdrawal, signatures };
export const signedVoid = { id: t.hash, number: t.u64, isCancelled: t.bool, signatures };
/** CU25: `unbacked` is the sum of the false deposits that were too old to undo. */
export const approval = { progress: t.u32, firstStep: t.hash, deficitMax: t.u128, unbacked: t.u128 };

/** `reported` is the highest entry on which the witness has voted in this round. */
export const listedWitness = { account: t.account, address, reported: t.u64 };
export const status = {
  timeMs: t.u64,
  ...terms,
  witnesses: t.list(t.object(listedWitness), limits.WITNESSES_MAX),
  ...log,
  /** All that accounts hold. It is `issued`, less what they have sent to the module's account. */
  supply: t.u128,
  openCount: t.u32,
};

export const ALARMS = ["amountOutOfRange", "badAccount", "creditsFull", "unmatchedPayment"] as const;

/** An applied entry, and the record that it has deleted, if any. */
export const applied = {
  effect: t.enum("deposit", "payment", ...ALARMS, "forgedPayment", "void", "cover", "move", "none"),
  subject: t.hash,
  entryAmount: t.u128,
  entryHash: t.hash,
  height: t.u64,
  appliedAtMs: t.u64,
  ...withdrawal,
};

/** CU101: `from` has sent the deposit. It is empty with the first contract, which logs no sender. */
export const withheld = { account: t.account, amount: t.u128, from: address, timeMs: t.u64 };
