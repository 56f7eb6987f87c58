/** The figures of priced work, which the ledger, nodes and the SDK share (ledger/work/SPEC.md). A unit of work is about 1 µs. */

import { type AccountId, ZERO_HASH } from "../ids.ts";
import type { Operation } from "../transactions/transaction.ts";

/** GW2: a transaction's allowance is WORK_PER_GAS · gas + WORK_BASE. */
export const WORK_PER_GAS = 8;
export const WORK_BASE = 64;
/** GW4: an Ed25519 check, and one side of a recorded movement. */
export const SIGNATURE_WORK = 64;
export const MOVEMENT_WORK = 20;
/** AK11: looking up the present key of an account. */
export const KEY_WORK = 2;
/** GW16: what the block is charged beside that for adding the side to its statement. */
export const STATEMENT_WORK = 20;

/** GW1: of a long operation that declares none, and of a plan, which may have 128 signatures. */
export const GAS_DEFAULT = 128;
export const PLAN_GAS = 1_024;
/** GW8: the least gas of an operation with a proof. */
export const PROOF_GAS_MIN = 1_024;
/** GW9: the pending transfers that expire in one block. */
export const BLOCK_EXPIRIES_MAX = 1_024;
/** GW13: what the block is charged for one. */
export const EXPIRY_WORK = 10;
/** The most gas in a block's bundle, and the most transactions in its sealed lane (GW7). */
export const BUNDLE_GAS_MAX = 16_384;
export const LANE_SEALED_MAX = 512;
/** GW7: what an open transaction takes of a block's gas beside its own, for its signature and WORK_BASE. */
export const TRANSACTION_GAS = (SIGNATURE_WORK + WORK_BASE) / WORK_PER_GAS;

/** GW13: the budget of a whole block, and the bound that it keeps with what may pass it. */
export const BLOCK_TOTAL_WORK = 7 * 2 ** 18;
export const BLOCK_WORK_BOUND = 2_000_000;
/** GW13: what the passes and hooks before them leave to the transactions, and to matching and the hooks after them. */
export const TRANSACTIONS_WORK_MIN = 2 ** 16;
export const CLOSING_WORK_MIN = 2 ** 17;
/** GW15: a transaction with fuel that needs more work in all pays its fee even if the block has no work for that fuel. */
export const FREE_FUELLED_WORK_MAX = 2 ** 18;
/** GW10: the most work of all transactions of a block, and of the hooks of all built-in modules. */
export const BLOCK_WORK_MAX = 2 ** 20 + 2 ** 18;
export const BLOCK_HOOK_WORK_MAX = 2 ** 19;
/** GW10: what a block is charged for 64 bytes of a transaction, for checking and decrypting a sealed one, and for a gas of fuel that was burnt. */
export const SLOT_WORK = 2;
export const DECRYPTION_WORK = 1_024;
export const FUEL_GAS_WORK = 4;
/** GW10: the work that open transactions cannot keep from timers, sealed lane and bundle. */
export const LANE_WORK_MIN = 2 ** 18;
/** GW10: what is reserved for each sealed transaction. It is the allowance of three slots. */
export const SEALED_WORK_RESERVED = 3 * WORK_PER_GAS + WORK_BASE;
/** GW10: how far work that is counted afterwards may overdraw a block before its remaining transactions fail. */
export const OVERDRAFT_MAX = 2 ** 15;

/** GW3: the kind of a gas slot. It is not among OPERATION_KINDS, since nobody sends it for its effect. */
export const GAS_KIND = 12;
export const SLOT_GAS_MAX = 65_535;

/** An operation that does nothing, and adds this much gas to its transaction, from 1 to 65,535. Put it last. */
export function gasSlot(gas: number): Operation {
  if (!Number.isInteger(gas) || gas < 1 || gas > SLOT_GAS_MAX) throw new RangeError(`a gas slot has 1 to ${SLOT_GAS_MAX} gas, not ${gas}`);
  return { kind: GAS_KIND, flags: 0, index: gas, asset: 0, account: ZERO_HASH as string as AccountId, amount: 0n, reference: 0 };
}

/** GW19: the kind of a part slot. Its gas buys WORK_BASE, so that a part has the allowance of a transaction of its own. */
export const PART_KIND = 14;
export const PART_WEIGHT = { kind: PART_KIND, module: 0, operation: 0, gas: WORK_BASE / WORK_PER_GAS } as const;
export const PART_SLOT: Operation = {
  kind: PART_KIND,
  flags: 0,
  index: 0,
  asset: 0,
  account: ZERO_HASH as string as AccountId,
  amount: 0n,
  reference: 0,
};

/** GW20: the gas that one entry of the sealed lane may always have. */
export const ENTRY_GAS = 256;
/** GW20: larger classes count no more than this one, so that filling a lane by entries takes as many ciphertexts as by bytes. */
export const ENTRIES_CLASS_MAX = 3;

/** GW20: how many of the sealed lane's entries a ciphertext of this size class takes. */
export const laneEntriesOf = (sizeClass: number): number => 2 ** Math.min(sizeClass, ENTRIES_CLASS_MAX);

/** GW20: the class of 63 slots. Larger ones have no more reserved. */
export const RESERVED_CLASS_MAX = 4;

/** GW20: the work that is reserved for a ciphertext of this size class. A full lane has at most LANE_WORK_MIN. */
export const reservedWorkOf = (sizeClass: number): number =>
  sizeClass === 0 ? SEALED_WORK_RESERVED : 256 * 2 ** Math.min(sizeClass, RESERVED_CLASS_MAX);

/** GW20: from this size class on, the slots of a content can have more gas than class 4 reserves. */
export const LARGE_CLASS_MIN = 7;

/** GW20: the entries of a ciphertext of any size class, from revision 6 on. A large class has 9 or 17, whose work covers the gas of all its slots. */
export const revision6EntriesOf = (sizeClass: number): number =>
  sizeClass < LARGE_CLASS_MIN ? laneEntriesOf(sizeClass) : 2 ** (sizeClass - RESERVED_CLASS_MAX) + 1;

/** GW20: the reserved work of a ciphertext of any size class, from revision 6 on. A full lane still has at most LANE_WORK_MIN. */
export const revision6ReservedWorkOf = (sizeClass: number): number =>
  sizeClass < LARGE_CLASS_MIN ? reservedWorkOf(sizeClass) : (LANE_WORK_MIN / LANE_SEALED_MAX) * revision6EntriesOf(sizeClass);

/** GW2: the least gas whose allowance covers this work. */
export const gasForWork = (work: number): number => Math.max(0, Math.ceil((work - WORK_BASE) / WORK_PER_GAS));

/** GW11: the most gas that a node tries out. */
export const ESTIMATE_GAS_MAX = 32_768;

export interface GasEstimate {
  /** What the operations have. */
  readonly gas: number;
  /** What they need in the present state, and at least `gas`. */
  readonly gasNeeded: number;
  /** False: the sender could not send them, or they need more than ESTIMATE_GAS_MAX. */
  readonly isComplete: boolean;
  /** RW2: how much more the sender would have locked in rows afterwards. */
  readonly deposit: bigint;
}
