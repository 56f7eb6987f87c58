/** The records of the ledger model, and pure helpers on them. Shares no code with `ledger/`. */

import type { LedgerLimits } from "../../ledger/limits.ts";
import type { ChainParameters, Genesis } from "../../types/genesis.ts";
import {
  BUILDER_BOND_ACCOUNT,
  FEE_ACCOUNT,
  type Operation,
  STORAGE_DEPOSIT_ACCOUNT,
  type TransactionPayload,
} from "../../types/transactions/transaction.ts";
import { MODEL_LANE_GAS } from "../modules/model_gas.ts";

/** The limits are inputs, so the model takes the same object as the ledger. */
export type ModelLimits = LedgerLimits;

export interface ModelReceipt {
  readonly code: number;
  readonly operationCodes: readonly number[];
}

/** A record's cached root, and the one input besides the record that it depends on. A change of the record clears it. */
export interface Leaf {
  readonly context: number;
  readonly root: Uint8Array;
}

export interface ModelAccount {
  readonly id: string;
  readonly asset: number;
  readonly isIssuer: boolean;
  readonly slot: number;
  sender: number;
  /** The sender slot of whoever paid the account's deposit, or 0. */
  readonly depositor: number;
  debitsPending: bigint;
  debitsPosted: bigint;
  creditsPending: bigint;
  creditsPosted: bigint;
  leaf: Leaf | undefined;
}

export interface ModelSender {
  readonly id: string;
  /** The nonces that it has used, at least those within its window. */
  readonly used: Set<number>;
  highest: number;
  leaf: Leaf | undefined;
}

export interface ModelPending {
  readonly payer: string;
  readonly payee: string;
  readonly payerSlot: number;
  readonly payeeSlot: number;
  readonly asset: number;
  readonly nonce: number;
  readonly index: number;
  readonly amount: bigint;
  readonly expiresAt: number;
  readonly isBinding: boolean;
  state: number;
  posted: bigint;
  queued: number;
  leaf: Leaf | undefined;
}

export interface ModelAsset {
  readonly asset: number;
  readonly decimals: number;
  readonly issuer: string;
  leaf: Leaf | undefined;
}

export interface ModelState {
  /** Accounts by slot, counted from 0, as are the other tables. A closed record is undefined. */
  readonly accounts: (ModelAccount | undefined)[];
  readonly assets: (ModelAsset | undefined)[];
  readonly pendings: ModelPending[];
  /** Slots of resolved pending transfers, oldest first. */
  readonly resolved: number[];
}

/** A transaction of the sealed lane: its unencrypted part, and its content after opening. */
export interface ModelSealed {
  readonly envelope: Pick<TransactionPayload, "chainId" | "sender" | "nonce" | "expiryHeight"> & {
    readonly gasLimit: number;
    readonly fee: number;
    readonly sizeClass?: number;
  };
  readonly content: readonly Operation[] | "badSeed" | "badBody" | "returned" | "contentMalformed";
}

/** What is validated before any operation runs. An open transaction pays the required fee, and a sealed one all that it offers. */
export interface Terms extends Pick<TransactionPayload, "chainId" | "sender" | "nonce" | "expiryHeight"> {
  /** OG2: it is a request about members. */
  readonly isRequest?: boolean;
  readonly offered: bigint;
  readonly required: bigint;
  readonly fee: bigint;
}

/** The part of a transaction that runs once the fee is paid. */
export type Actions = Pick<TransactionPayload, "sender" | "nonce" | "operations"> & { readonly isSealed?: true };

export interface Parties {
  readonly payer: ModelAccount;
  readonly payee: ModelAccount;
}

const ZERO = "0".repeat(64);

/** True if a field that the operation's kind does not use is non-zero. Covers the kernel's kinds only. */
export function usesReserved({ kind, index, account, asset, amount, reference }: Operation): boolean {
  const isSet = {
    1: index !== 0 || amount !== 0n || reference !== 0,
    2: index !== 0 || account !== ZERO || reference !== 0,
    3: index !== 0 || reference !== 0,
    4: index !== 0,
    5: asset !== 0,
    6: asset !== 0 || amount !== 0n,
    10: index !== 0 || amount !== 0n || reference !== 0,
    11: index !== 0 || amount !== 0n || reference !== 0 || account !== ZERO,
    13: index !== 0,
  };
  return isSet[kind as keyof typeof isSet];
}

/** Σ debits − Σ credits by asset, posted and pending. */
export function imbalancesOf({ assets, accounts }: ModelState): bigint[] {
  return assets.flatMap((registered) => {
    const held = accounts.flatMap((each) => (each !== undefined && each.asset === registered?.asset ? [each] : []));
    const sum = (pick: (account: ModelAccount) => bigint): bigint => held.reduce((total, each) => total + pick(each), 0n);
    return [sum((each) => each.debitsPosted - each.creditsPosted), sum((each) => each.debitsPending - each.creditsPending)];
  });
}

export function isFunded(payer: ModelAccount, amount: bigint): boolean {
  return payer.isIssuer || payer.creditsPosted - payer.debitsPosted - payer.debitsPending >= amount;
}

/** L2, GW1. In the grace an offer need cover only the slots. */
export interface Pricing {
  gasOf(slots: readonly Operation[]): number;
  readonly isInGrace: boolean;
  readonly hasParts?: boolean;
}

const BY_SLOTS: Pricing = { gasOf: ({ length }) => length, isInGrace: false };

export function termsOf(given: TransactionPayload | Pick<ModelSealed, "envelope">, parameters: ChainParameters, pricing = BY_SLOTS): Terms {
  const feeOf = (count: number): bigint => BigInt(parameters.feePerTransaction + parameters.feePerOperation * count);
  if ("envelope" in given) {
    const offered = BigInt(given.envelope.fee);
    return { ...given.envelope, offered, required: feeOf(given.envelope.gasLimit), fee: offered };
  }
  const cost = feeOf(pricing.gasOf(given.operations));
  const required = pricing.isInGrace ? feeOf(given.operations.length) : cost;
  return { ...given, offered: given.feeMax, required, fee: given.feeMax >= required && given.feeMax < cost ? given.feeMax : cost };
}

/** FE4, GW7, GW20: whether a sealed content may run, in a lane of this length. */
export function fitsGas(sealed: ModelSealed, given: { parameters: ChainParameters; pricing: Pricing; laneLength: number }): boolean {
  const { envelope, content } = sealed;
  if (typeof content === "string" || content.length > envelope.gasLimit) return false;
  const { parameters, pricing, laneLength } = given;
  const gas = pricing.gasOf(content);
  const ownGas = pricing.hasParts === true ? ([256, 512, 1_024][envelope.sizeClass ?? 0] ?? 2_048) : 0;
  if (gas > Math.max(content.length, ownGas) && gas * laneLength > MODEL_LANE_GAS) return false;
  return pricing.isInGrace || envelope.fee >= parameters.feePerTransaction + parameters.feePerOperation * gas;
}

/** Reserved accounts in the fee asset, which cannot send. */
export function reservedAccounts({ builderBondMin, accountDeposit, assetDeposit }: Genesis["parameters"]): readonly string[] {
  const deposits = accountDeposit + assetDeposit > 0n ? [STORAGE_DEPOSIT_ACCOUNT] : [];
  return builderBondMin > 0n ? [BUILDER_BOND_ACCOUNT, ...deposits] : deposits;
}

/** The accounts that genesis opens in the fee asset, in order. */
export function standingAccounts({ parameters, validators, members }: Genesis): readonly string[] {
  const [bond, ...deposits] = parameters.builderBondMin > 0n ? reservedAccounts(parameters) : [];
  const proposers = validators.map(({ ed25519PublicKey }) => ed25519PublicKey);
  const owners = members === undefined ? [] : proposers;
  return bond === undefined ? [FEE_ACCOUNT, ...owners, ...reservedAccounts(parameters)] : [FEE_ACCOUNT, bond, ...proposers, ...deposits];
}
