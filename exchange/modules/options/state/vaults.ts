/** X67: vaults that sell covered puts. X100: their shares. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import type { Account, Fill, Order, Pool } from "../../margin/state/service.ts";
import {
  addCash,
  checkExposure,
  checkLoss,
  findWithdrawalError,
  mulDivFloor,
  openAccount,
  ownSlotOf,
  STATUS,
  takeOut,
} from "../../margin/state/service.ts";
import { ORDER_FLAGS } from "../../markets/state/service.ts";
import type { options } from "../api.ts";
import { DAY_MS, SHARES_MAX } from "../limits.ts";
import { TENOR_DAYS_MAX, VAULT_BATCH_MS_MIN, VAULT_UNITS_MIN } from "../wire/series.ts";
import type { Input, Outcome, Parts } from "./context.ts";
import type { Series } from "./series.ts";

export interface Vault {
  readonly vault: number;
  readonly terms: ValuesOf<typeof options.tables.vaultTerms.value>;
  readonly account: Account;
}

export function findVault({ context, store }: Parts, vault: number): Vault | undefined {
  const terms = context.tables.vaultTerms.get({ vault });
  return terms && { vault, terms, account: store.accounts[terms.slot] as Account };
}

/** The number of the vault in this slot, or 0. */
export const vaultAt = ({ context }: Parts, slot: number): number => context.tables.vaultSlots.get({ slot })?.vault ?? 0;

export const hasLots = ({ positions }: Account): boolean => positions.some(({ size }) => size !== 0);

/** What a vault's sold puts can cost at most. */
export const strikesOf = ({ positions }: Account): number =>
  positions.reduce((sum, { contract, size }) => sum - size * lotCoverOf(contract as Series), 0);

export function openVault(parts: Parts, { subaccount, from, perpetual, tenorDays, grains }: Input<"openVault">): Outcome {
  const { context, store, limits } = parts;
  const { tables, sender, emit } = context;
  const contract = store.contract(perpetual);
  if (contract === undefined || contract.status === STATUS.settling) return "perpetualNotFound";
  if (tenorDays < 1 || tenorDays > TENOR_DAYS_MAX) return "badTenor";
  const { pool } = contract;
  const payer = ownAccount(parts, from, pool);
  if (payer === undefined) return "noMarginAccount";
  const slot = ownSlotOf(store, subaccount);
  if (slot === 0 || store.accounts[slot] !== undefined) return "subaccountInUse";
  if (grains < VAULT_UNITS_MIN * pool.unit) return "badAmount";
  if (!canWithdraw(parts, payer, grains)) return "marginTooLow";
  if (tables.vaultTerms.count >= limits.vaultsMax || tables.shares.count >= limits.shareholdingsMax) return "noRoom";
  const account = openAccount(store, subaccount, pool);
  if (typeof account === "string") return account === "noRoom" ? "noRoom" : "subaccountInUse";
  account.isVault = true;
  const vault = tables.vaultTerms.count + 1;
  // The shares of the first unit belong to nobody, so that a vault is never empty and a share never worth much.
  const terms = { owner: sender.id, subaccount, slot, perpetual, tenorDays, shares: pool.unit, restUntilMs: 0, rounds: 0 };
  const change = { subaccount: from, grains, shares: grains - pool.unit };
  tables.vaultSlots.put({ slot }, { vault });
  emit.vaultOpened({ vault, ...terms });
  changeShares(parts, { vault, terms, account }, payer, change);
  emit.vaultJoined({ vault, owner: sender.id, ...change });
  return "ok";
}

export function joinVault(parts: Parts, { subaccount, vault, grains: offered }: Input<"joinVault">): Outcome {
  const { tables, sender, emit } = parts.context;
  const found = idleVault(parts, { subaccount, vault });
  if (typeof found === "string") return found;
  const { terms, account, own } = found;
  if (offered < VAULT_UNITS_MIN * account.pool.unit || account.cash === 0) return "badAmount";
  const shares = mulDivFloor(offered, terms.shares, account.cash);
  if (shares === 0 || terms.shares + shares >= SHARES_MAX) return "badAmount";
  // The sender keeps what buys no whole share, so raising the price of a share takes nothing from it.
  const grains = Number((BigInt(shares) * BigInt(account.cash) + BigInt(terms.shares - 1)) / BigInt(terms.shares));
  if (!canWithdraw(parts, own, grains)) return "marginTooLow";
  if (tables.shares.count >= parts.limits.shareholdingsMax && !tables.shares.has({ owner: sender.id, vault })) return "noRoom";
  changeShares(parts, found, own, { grains, shares });
  emit.vaultJoined({ vault, owner: sender.id, subaccount, grains, shares });
  return "ok";
}

export function leaveVault(parts: Parts, { subaccount, vault, shares }: Input<"leaveVault">): Outcome {
  const { tables, sender, emit } = parts.context;
  const found = idleVault(parts, { subaccount, vault });
  if (typeof found === "string") return found;
  const kept = (tables.shares.get({ owner: sender.id, vault })?.shares ?? 0) - shares;
  const shareValueOf = (count: number): number => mulDivFloor(count, found.account.cash, found.terms.shares);
  if (shares === 0 || kept < 0 || (kept > 0 && shareValueOf(kept) < VAULT_UNITS_MIN * found.account.pool.unit)) return "badAmount";
  const grains = shareValueOf(shares);
  checkExposure(parts.store, found.own);
  changeShares(parts, found, found.own, { grains: -grains, shares: -shares });
  emit.vaultLeft({ vault, owner: sender.id, subaccount, grains, shares });
  return "ok";
}

/** Call when the last puts of a vault have been settled. */
export function endRound(parts: Parts, account: Account): void {
  const { tables, emit, block, parameters } = parts.context;
  const { vault, terms } = vaultOf(parts, account);
  const restUntilMs = block.timeMs + 1_000 * parameters.restSeconds;
  tables.vaultTerms.put({ vault }, { ...terms, restUntilMs, rounds: terms.rounds + 1 });
  emit.roundEnded({ vault, cash: account.cash, shares: terms.shares, restUntilMs });
}

/** 0, or the code of the markets that refuses a vault's order. */
export function vaultRefusalOf(
  parts: Parts,
  account: Account,
  series: Series,
  order: { readonly flags: number; readonly price: number },
): number {
  const { markets, block } = parts.context;
  const { terms } = vaultOf(parts, account);
  const { market, expiryMs } = series;
  const isSoldPut = series.kind === "put" && (order.flags & ORDER_FLAGS.sell) !== 0;
  const isInTerms = series.perpetual.market === terms.perpetual && expiryMs - block.timeMs <= terms.tenorDays * DAY_MS;
  const hasOther = account.positions.some(({ contract }) => (contract as Series).expiryMs !== expiryMs);
  const batchMs = markets.batchMsOf(market);
  if (!isSoldPut || !isInTerms || hasOther || batchMs < VAULT_BATCH_MS_MIN || !meetsMinimumPrice(series, order.price))
    return MARKET_CODES.noRight;
  // An order that comes just before the auction would be seen only by the manager's friend.
  const isTooLate = 2 * (markets.auctionAtMsOf(market) - block.timeMs) < batchMs;
  return isTooLate || markets.deadlineTimeMs() < terms.restUntilMs ? MARKET_CODES.marketClosed : 0;
}

/** The lots of a sale that the vault's cash covers beside its puts and its other orders. */
export function vaultCoveredLots(account: Account, series: Series, { size, sells }: Order): number {
  let spare = account.cash - strikesOf(account);
  for (const { contract, sells: open } of account.positions) if (contract !== series) spare -= open * lotCoverOf(contract as Series);
  return Math.max(0, Math.min(size, Math.floor(spare / lotCoverOf(series)) - sells));
}

/** Checks price and cover again at the fill, since the mark may have risen and shareholders may have left. */
export function vaultAllowsFill({ account, contract, lots, price, isAuction }: Fill): boolean {
  const series = contract as Series;
  return isAuction && meetsMinimumPrice(series, price) && strikesOf(account) - lots * lotCoverOf(series) <= account.cash;
}

const lotCoverOf = ({ strike, listing }: Series): number => strike * listing.tickValue;

/** A vault sells for at least the intrinsic value plus nine tenths of the time value. */
const meetsMinimumPrice = (series: Series, price: number): boolean =>
  10 * price >= 9 * series.price.mark + series.intrinsicAt(series.forward);

const vaultOf = (parts: Parts, { slot }: Account): Vault => findVault(parts, vaultAt(parts, slot)) as Vault;

function ownAccount({ store }: Parts, subaccount: number, pool: Pool): Account | undefined {
  const account = store.accounts[ownSlotOf(store, subaccount)];
  return account?.pool === pool && !account.isVault ? account : undefined;
}

/** Whether the account may pay this much, as in a move between one owner's accounts (X35, X50, X76). */
function canWithdraw({ store }: Parts, account: Account, grains: number): boolean {
  store.context.markets.settleCancels(account.slot);
  return findWithdrawalError(store, account, grains) === undefined;
}

/** A vault whose shares may change, with the sender's margin account. */
function idleVault(
  parts: Parts,
  { subaccount, vault }: { readonly subaccount: number; readonly vault: number },
): (Vault & { readonly own: Account }) | "vaultNotFound" | "noMarginAccount" | "vaultBusy" {
  const found = findVault(parts, vault);
  if (found === undefined) return "vaultNotFound";
  const own = ownAccount(parts, subaccount, found.account.pool);
  if (own === undefined) return "noMarginAccount";
  return hasLots(found.account) ? "vaultBusy" : { ...found, own };
}

/** The sender's account pays `grains` for `shares`. Both are negative where it leaves. */
function changeShares(
  { context, store }: Parts,
  { vault, terms, account }: Vault,
  own: Account,
  { grains, shares }: { readonly grains: number; readonly shares: number },
): void {
  const { tables, sender } = context;
  const key = { owner: sender.id, vault };
  const held = (tables.shares.get(key)?.shares ?? 0) + shares;
  context.markets.countOutflow(own.slot, own.pool.asset, Math.abs(grains));
  takeOut(store, own, grains);
  addCash(store, account, grains);
  checkLoss(store, own);
  tables.vaultTerms.put({ vault }, { ...terms, shares: terms.shares + shares });
  if (held === 0) tables.shares.delete(key);
  else tables.shares.put(key, { shares: held });
}
