/** Builds the state at height 0 from genesis: assets, the fee account, what builders need (L17, L19), then balances as transfers from their issuers (L1). */

import { findMarketsError, type MarketsError } from "../modules/markets/state/genesis_markets.ts";
import { assert } from "../types/assert.ts";
import type { ChainParameters, Genesis } from "../types/genesis.ts";
import type { AccountId } from "../types/ids.ts";
import { MARKETS_ACCOUNT, type MarketParameters } from "../types/markets/markets.ts";
import { BUILDER_BOND_ACCOUNT, FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT } from "../types/transactions/transaction.ts";
import { AMOUNT_WORDS, writeAmount } from "./bank/amounts.ts";
import type { LedgerState } from "./ledger_state.ts";
import { ASSET_DECIMALS_MAX } from "./limits.ts";
import { ACCOUNT, idWords } from "./tables/record_layout.ts";

export type GenesisError =
  | "wrongApplication"
  | "duplicateAsset"
  | "tooManyDecimals"
  | "feeAssetMissing"
  | "accountZero"
  | "reservedAccount"
  | "unknownAsset"
  | "issuerBalance"
  | "zeroBalance"
  | "duplicateBalance"
  | "supplyOverflow"
  | "depositTooHigh"
  | MarketsError;

/** So that no number of deposits outgrows the 128 bits of their account within the life of a chain. */
const DEPOSIT_MAX = 2n ** 64n - 1n;
const ZERO_ID = "0".repeat(64);

/** Why the ledger cannot start from this genesis; undefined when it can. */
export function findGenesisError(genesis: Genesis): GenesisError | undefined {
  if (genesis.application !== "ledger") return "wrongApplication";
  const issuers = new Map<number, string>();
  for (const { asset, decimals, issuer } of genesis.assets) {
    if (issuers.has(asset)) return "duplicateAsset";
    if (decimals > ASSET_DECIMALS_MAX) return "tooManyDecimals";
    const reserved = reservedError(issuer, genesis);
    if (reserved !== undefined) return reserved;
    issuers.set(asset, issuer);
  }
  if (!issuers.has(genesis.parameters.feeAsset)) return "feeAssetMissing";
  const { accountDeposit, assetDeposit } = genesis.parameters;
  if (accountDeposit > DEPOSIT_MAX || assetDeposit > DEPOSIT_MAX) return "depositTooHigh";
  if (genesis.parameters.builderBondMin > 0n) {
    for (const { ed25519PublicKey } of genesis.validators) {
      const reserved = reservedError(ed25519PublicKey, genesis);
      if (reserved !== undefined) return reserved;
    }
  }
  const marketsError = genesis.markets && (reservedError(genesis.markets.venue, genesis) ?? findMarketsError(genesis.markets));
  if (marketsError !== undefined) return marketsError;
  const supplies = new Map<number, bigint>();
  const seen = new Set<string>();
  for (const { account, asset, amount } of genesis.balances) {
    const reserved = reservedError(account, genesis);
    if (reserved !== undefined) return reserved;
    if (!issuers.has(asset)) return "unknownAsset";
    if (issuers.get(asset) === account) return "issuerBalance";
    if (amount === 0n) return "zeroBalance";
    const name = `${account}/${asset}`;
    if (seen.has(name)) return "duplicateBalance";
    seen.add(name);
    const supply = (supplies.get(asset) ?? 0n) + amount;
    if (supply >> 128n !== 0n) return "supplyOverflow";
    supplies.set(asset, supply);
  }
  return undefined;
}

/** Why nobody can be this account. */
function reservedError(account: string, { parameters, markets }: Genesis): GenesisError | undefined {
  if (account === ZERO_ID) return "accountZero";
  const isReserved =
    account === BUILDER_BOND_ACCOUNT ||
    (account === STORAGE_DEPOSIT_ACCOUNT && takesDeposits(parameters)) ||
    (account === MARKETS_ACCOUNT && markets !== undefined);
  return isReserved ? "reservedAccount" : undefined;
}

/** Fills a fresh state. Asserts that `findGenesisError` found none. */
export function applyGenesis(state: LedgerState, genesis: Genesis): void {
  const error = findGenesisError(genesis);
  assert(error === undefined, `genesis suits the ledger: ${error ?? "yes"}`);
  state.meta.advance(0, genesis.timeMs);
  const issuerSlots = new Map<number, number>();
  for (const { asset, decimals, issuer } of genesis.assets) {
    const key = accountKey(issuer, asset);
    const issuerSlot = state.openAccount(key, { isIssuer: true });
    issuerSlots.set(asset, issuerSlot);
    state.assets.add({ asset, decimals, issuer: key, issuerSlot });
  }
  openFeeAssetAccounts(state, genesis);
  const amountWords = new Uint32Array(AMOUNT_WORDS);
  for (const { account, asset, amount } of genesis.balances) {
    const key = accountKey(account, asset);
    const found = state.accounts.find(key);
    const slot = found === 0 ? state.openAccount(key, { isIssuer: false }) : found;
    writeAmount(amountWords, 0, amount);
    const isExact = state.accounts.move(issuerSlots.get(asset) as number, slot, amountWords, 0);
    assert(isExact, "the supply at genesis is in range");
  }
  if (genesis.markets !== undefined) beginMarkets(state, genesis.markets);
}

export function openFeeAssetAccounts(state: LedgerState, genesis: Genesis): void {
  for (const account of feeAssetAccounts(genesis)) ensureAccount(state, accountKey(account, genesis.parameters.feeAsset));
}

/** Slot of an account in the fee asset. L24: one that an inherited state has closed continues its nonces. */
export function ensureAccount(state: LedgerState, key: Uint32Array): number {
  return state.accounts.find(key) || state.openAccount(key, { isIssuer: false, sender: state.nonces.find(key) });
}

/** X8: the markets of a chain that had none, up to the height that the state stands at. */
export function beginMarkets(state: LedgerState, parameters: MarketParameters): void {
  const markets = state.startMarkets(parameters, state.meta.height + 1);
  markets.begin();
}

/** Accounts that are open in the fee asset whether they own anything or not. */
function feeAssetAccounts({ parameters, validators, members }: Genesis): readonly string[] {
  const takesBuilders = parameters.builderBondMin > 0n;
  // L19, E13: builders pay them, and they speak for their members.
  const owners = takesBuilders || members !== undefined ? validators.map(({ ed25519PublicKey }) => ed25519PublicKey) : [];
  return [
    FEE_ACCOUNT,
    ...(takesBuilders ? [BUILDER_BOND_ACCOUNT] : []),
    ...owners,
    ...(takesDeposits(parameters) ? [STORAGE_DEPOSIT_ACCOUNT] : []),
  ];
}

/** L23. */
export function takesDeposits({ accountDeposit, assetDeposit }: Pick<ChainParameters, "accountDeposit" | "assetDeposit">): boolean {
  return accountDeposit > 0n || assetDeposit > 0n;
}

/** Key of an account record: 8 words of id, 1 of asset. */
export function accountKey(account: string, asset: number): Uint32Array {
  const key = new Uint32Array(ACCOUNT.keyWords);
  key.set(idWords(account));
  key[ACCOUNT.asset] = asset;
  return key;
}

/** L12: execution relies on these accounts, which genesis opens and nothing closes. */
export function hasSystemAccounts(state: LedgerState, parameters: Genesis["parameters"]): boolean {
  const isOpen = (account: AccountId): boolean => state.accounts.find(accountKey(account, parameters.feeAsset)) !== 0;
  if (parameters.builderBondMin > 0n && !isOpen(BUILDER_BOND_ACCOUNT)) return false;
  return isOpen(FEE_ACCOUNT) && (!takesDeposits(parameters) || isOpen(STORAGE_DEPOSIT_ACCOUNT));
}
