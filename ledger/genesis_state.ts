/** Builds the state at height 0 from genesis: assets, the accounts that the kernel and the modules need, then balances as transfers from their issuers (L1). */

import { isConsortium } from "../crypto/planned_consortium.ts";
import { assert } from "../types/assert.ts";
import type { ChainParameters, Genesis } from "../types/genesis.ts";
import type { AccountId } from "../types/ids.ts";
import { hasNoMoney } from "../types/modules/consortium.ts";
import { FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT } from "../types/transactions/transaction.ts";
import { AMOUNT_WORDS, writeAmount } from "./bank/amounts.ts";
import type { LedgerState } from "./ledger_state.ts";
import { ASSET_DECIMALS_MAX } from "./limits.ts";
import type { ModuleState } from "./modules/interface.ts";
import type { KernelState } from "./modules/kernel_state.ts";
import type { GenesisAccounts } from "./modules/legacy.ts";
import { ACCOUNT, idWords } from "./tables/record_layout.ts";

/** By error, what the author of the genesis should change. Modules add errors of their own. */
export const GENESIS_HINTS = {
  wrongApplication: 'set "application" to "ledger"',
  duplicateAsset: "list each asset once",
  tooManyDecimals: "give the asset fewer decimals",
  feeAssetMissing: 'list the asset that "parameters.feeAsset" names under "assets"',
  accountZero: "the all-zero account belongs to nobody; name another one",
  unknownAsset: 'list every asset that a balance names under "assets"',
  issuerBalance: "an issuer needs no balance in its own asset, since it issues by transfer; drop that balance or change the issuer",
  zeroBalance: "drop balances of 0",
  duplicateBalance: "list each account once for each asset",
  reservedAccount:
    "the account in which bonds of builders or deposits lie belongs to nobody; name another issuer, account or validator key",
  supplyOverflow: "the balances of one asset add up to 2^128 or more; lower them",
  depositTooHigh: 'lower "parameters.accountDeposit" and "parameters.assetDeposit" below 2^64',
  noConsortium: 'the module consortium needs "members" and a chain without money; `sealstone consortium found` writes such a genesis',
  moduleMissing: "it activates a module that this program was started without; add the module to the list",
} as const;

type Modules = readonly ModuleState[];

/** Bounded so that all deposits together cannot overflow the 128 bits of their account. */
const DEPOSIT_MAX = 2n ** 64n - 1n;
const ZERO_ID = "0".repeat(64);

/** Why the ledger cannot start from this genesis; undefined when it can. */
export function findGenesisError(genesis: Genesis, modules: Modules): string | undefined {
  const reservedError = reservedErrorIn(genesis, modules);
  if (genesis.application !== "ledger") return "wrongApplication";
  if (isConsortium(genesis) && (genesis.members === undefined || !hasNoMoney(genesis))) return "noConsortium";
  const issuers = new Map<number, string>();
  for (const { asset, decimals, issuer } of genesis.assets) {
    if (issuers.has(asset)) return "duplicateAsset";
    if (decimals > ASSET_DECIMALS_MAX) return "tooManyDecimals";
    const reserved = reservedError(issuer);
    if (reserved !== undefined) return reserved;
    issuers.set(asset, issuer);
  }
  if (!issuers.has(genesis.parameters.feeAsset)) return "feeAssetMissing";
  const { accountDeposit, assetDeposit } = genesis.parameters;
  if (accountDeposit > DEPOSIT_MAX || assetDeposit > DEPOSIT_MAX) return "depositTooHigh";
  if (!namesIn(genesis).every((name) => modules.some(({ api }) => api.name === name))) return "moduleMissing";
  for (const { legacy } of modules) {
    const error = legacy?.findGenesisError?.(genesis, reservedError);
    if (error !== undefined) return error;
  }
  const supplies = new Map<number, bigint>();
  const seen = new Set<string>();
  for (const { account, asset, amount } of genesis.balances) {
    const reserved = reservedError(account);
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

/** The hint for an error that `findGenesisError` returned. */
export function genesisHintOf(error: string, modules: Modules): string | undefined {
  const tables: readonly (Readonly<Record<string, string>> | undefined)[] = [
    GENESIS_HINTS,
    ...modules.map(({ legacy }) => legacy?.genesisHint),
  ];
  return tables.find((table) => table?.[error] !== undefined)?.[error];
}

/** The modules that a genesis activates through the sections of the released formats. */
function namesIn({ markets, members, parameters }: Genesis): readonly string[] {
  return [...(markets ? ["markets"] : []), ...(members ? ["members"] : []), ...(parameters.builderBondMin > 0n ? ["builders"] : [])];
}

function accountsIn(genesis: Genesis, modules: Modules): readonly GenesisAccounts[] {
  return modules.flatMap(({ legacy }) => legacy?.accountsIn(genesis) ?? []);
}

/** Returns a function that says why nobody can own an account. */
function reservedErrorIn(genesis: Genesis, modules: Modules): (account: string) => keyof typeof GENESIS_HINTS | undefined {
  const reserved = new Set<string | undefined>(accountsIn(genesis, modules).map((accounts) => accounts.reserved));
  if (takesDeposits(genesis.parameters)) reserved.add(STORAGE_DEPOSIT_ACCOUNT);
  return (account) => {
    if (account === ZERO_ID) return "accountZero";
    return reserved.has(account) ? "reservedAccount" : undefined;
  };
}

/** Fills a fresh state. Asserts that `findGenesisError` finds nothing. */
export function applyGenesis(state: LedgerState, genesis: Genesis, modules: Modules): void {
  const error = findGenesisError(genesis, modules);
  assert(error === undefined, `genesis suits the ledger: ${error ?? "yes"}`);
  state.meta.advance(0, genesis.timeMs);
  const issuerSlots = new Map<number, number>();
  for (const { asset, decimals, issuer } of genesis.assets) {
    const key = accountKey(issuer, asset);
    const issuerSlot = state.openAccount(key, { isIssuer: true });
    issuerSlots.set(asset, issuerSlot);
    state.assets.add({ asset, decimals, issuer: key, issuerSlot });
  }
  openFeeAssetAccounts(state, genesis, modules);
  const amountWords = new Uint32Array(AMOUNT_WORDS);
  for (const { account, asset, amount } of genesis.balances) {
    const key = accountKey(account, asset);
    const found = state.accounts.find(key);
    const slot = found === 0 ? state.openAccount(key, { isIssuer: false }) : found;
    writeAmount(amountWords, 0, amount);
    const isExact = state.accounts.move(issuerSlots.get(asset) as number, slot, amountWords, 0);
    assert(isExact, "the supply at genesis is in range");
  }
  for (const { store } of state.openModules(0)) store.activate?.();
}

/** Opens the accounts that exist in the fee asset whether they own anything or not. Their order decides their slots, and so the root. */
export function openFeeAssetAccounts(state: LedgerState, genesis: Genesis, modules: Modules): void {
  const needed = accountsIn(genesis, modules);
  const validators = needed.some(({ opensValidators }) => opensValidators) ? genesis.validators : [];
  const accounts = [
    FEE_ACCOUNT,
    ...needed.flatMap(({ system }) => system ?? []),
    ...validators.map(({ ed25519PublicKey }) => ed25519PublicKey),
    ...(takesDeposits(genesis.parameters) ? [STORAGE_DEPOSIT_ACCOUNT] : []),
  ];
  for (const account of accounts) ensureAccount(state, accountKey(account, genesis.parameters.feeAsset));
}

/** Slot of an account in the fee asset. L24: one that an inherited state has closed continues its nonces. */
export function ensureAccount(state: KernelState, key: Uint32Array): number {
  return state.accounts.find(key) || state.openAccount(key, { isIssuer: false, sender: state.nonces.find(key) });
}

/** L23: whether accounts or assets cost a deposit. */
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

/** L12: execution relies on these accounts, which genesis or a plan opens and nothing closes. */
export function hasSystemAccounts(state: LedgerState): boolean {
  const genesis = state.upgradedGenesis;
  const { modules } = state.options;
  const { parameters } = genesis;
  const isOpen = (account: AccountId): boolean => state.accounts.find(accountKey(account, parameters.feeAsset)) !== 0;
  if (accountsIn(genesis, modules).some(({ system }) => system !== undefined && !isOpen(system))) return false;
  return isOpen(FEE_ACCOUNT) && (!takesDeposits(parameters) || isOpen(STORAGE_DEPOSIT_ACCOUNT));
}
