/** Vaults and their shares in the model (X67, X100). */

import { MARKET_CODES } from "../../../../../types/markets/codes.ts";
import { findOutflowError, open } from "../../../margin/sim/model/account_operations.ts";
import { divideUp, forwardOf, sum } from "../../../margin/sim/model/amounts.ts";
import { moveCash } from "../../../margin/sim/model/changes.ts";
import { noteLoss } from "../../../margin/sim/model/profits.ts";
import { checkExposure } from "../../../margin/sim/model/spare_margin.ts";
import type { Account, Contract, Pool, Position } from "../../../margin/sim/model/store.ts";
import { type Input, intrinsicOf, type Model, type Result, termsOf, type Vault } from "./store.ts";

export function openVault(model: Model, { subaccount, from, perpetual, tenorDays, grains: given }: Input<"openVault">): Result {
  const { margin, own, context, limits } = model;
  const { store } = margin;
  const contract = store.contractOf(perpetual);
  const grains = BigInt(given);
  const owner = context.sender.id;
  if (contract === undefined || contract.status === "settling") return "perpetualNotFound";
  if (tenorDays < 1 || tenorDays > 731) return "badTenor";
  const { pool } = contract;
  const payer = payerOf(model, from, pool);
  if (payer === undefined) return "noMarginAccount";
  const slot = context.markets.subaccountOf(owner, subaccount);
  if (slot === 0 || store.accountAt(slot) !== undefined) return "subaccountInUse";
  if (grains < 10n * pool.unit) return "badAmount";
  if (!canWithdraw(model, payer, grains)) return "marginTooLow";
  if (own.vaults.length >= limits.vaultsMax || isFull(model)) return "noRoom";
  const account = open(margin, subaccount, pool);
  if (typeof account === "string") return account === "noRoom" ? "noRoom" : "subaccountInUse";
  store.set(account, { isVault: true });
  const terms = { vault: own.vaults.length + 1, perpetual, tenorDays };
  const vault = { ...terms, account, shares: pool.unit, holders: new Map(), restUntilMs: 0, rounds: 0 };
  store.set(own, { vaults: [...own.vaults, vault] });
  context.emit.vaultOpened({ ...terms, owner, subaccount });
  return trade(model, vault, payer, { grains, shares: grains - pool.unit });
}

export function joinVault(model: Model, input: Input<"joinVault">): Result {
  return whileIdle(model, input, (vault, payer) => {
    const offered = BigInt(input.grains);
    const { cash, pool } = vault.account;
    const shares = cash === 0n ? 0n : (offered * vault.shares) / cash;
    if (offered < 10n * pool.unit || shares === 0n || vault.shares + shares >= 2n ** 52n) return "badAmount";
    const grains = divideUp(shares * cash, vault.shares);
    if (!canWithdraw(model, payer, grains)) return "marginTooLow";
    return isFull(model) && !vault.holders.has(payer.id.owner) ? "noRoom" : trade(model, vault, payer, { grains, shares });
  });
}

export function leaveVault(model: Model, input: Input<"leaveVault">): Result {
  return whileIdle(model, input, (vault, payee) => {
    const shares = BigInt(input.shares);
    const held = vault.holders.get(payee.id.owner) ?? 0n;
    if (shares === 0n || shares > held) return "badAmount";
    if (shares < held && (held - shares) * vault.account.cash < 10n * payee.pool.unit * vault.shares) return "badAmount";
    return trade(model, vault, payee, { grains: (-shares * vault.account.cash) / vault.shares, shares: -shares });
  });
}

export function endRound(model: Model, account: Account): void {
  const { block, parameters, emit } = model.context;
  const vault = vaultOf(model, account);
  const restUntilMs = block.timeMs + 1_000 * parameters.restSeconds;
  model.reach("X67 round ends");
  model.margin.store.set(vault, { restUntilMs, rounds: vault.rounds + 1 });
  emit.roundEnded({ vault: vault.vault, cash: Number(account.cash), shares: Number(vault.shares), restUntilMs });
}

export function vaultRefusalOf(model: Model, account: Account, series: Contract, order: Record<"direction" | "price", bigint>): number {
  const { markets, block } = model.context;
  const vault = vaultOf(model, account);
  const { kind, perpetual, expiryMs } = termsOf(series);
  const batchMs = markets.batchMsOf(series.market);
  const isAllowed = [
    kind === "put" && order.direction < 0n,
    perpetual.market === vault.perpetual && expiryMs <= block.timeMs + vault.tenorDays * 86_400_000,
    account.positions.every(({ contract }) => termsOf(contract).expiryMs === expiryMs),
    batchMs >= 2_000 && meetsMinimumPrice(series, order.price),
  ];
  if (isAllowed.includes(false)) return MARKET_CODES.noRight;
  if (markets.deadlineTimeMs() < vault.restUntilMs) model.reach("X67 resting");
  else if (markets.auctionAtMsOf(series.market) - block.timeMs < batchMs / 2) model.reach("X67 too late in the batch");
  else return 0;
  return MARKET_CODES.marketClosed;
}

export function vaultCovers(model: Model, { cash, positions }: Account, position: Position, lots: bigint): boolean {
  const all = [...positions.filter(({ contract }) => contract !== position.contract), { ...position, sells: position.sells + lots }];
  const isCovered = sum(all, ({ contract, size, sells }) => (sells - size) * strikeValueOf(contract)) <= cash;
  if (!isCovered) model.reach("X67 cover refuses an order");
  return isCovered;
}

export function vaultAllowsFill(
  model: Model,
  account: Account,
  series: Contract,
  { size, price }: Record<"size" | "price", bigint>,
): boolean {
  const cover = size * strikeValueOf(series) + sum(account.positions, (each) => -each.size * strikeValueOf(each.contract));
  if (meetsMinimumPrice(series, price) && cover <= account.cash) return true;
  model.reach("X67 fill refused");
  return false;
}

export function meetsMinimumPrice(series: Contract, price: bigint): boolean {
  const intrinsic = intrinsicOf(series, forwardOf(series));
  return 10n * (price - intrinsic) >= 9n * (series.mark - intrinsic);
}

const strikeValueOf = (series: Contract): bigint => termsOf(series).strike * series.tickValue;
const vaultOf = ({ own }: Model, account: Account): Vault => own.vaults.find((vault) => vault.account === account) as Vault;
const isFull = ({ own, limits }: Model): boolean => own.vaults.flatMap(({ holders }) => [...holders]).length >= limits.shareholdingsMax;

function payerOf({ margin, context }: Model, subaccount: number, pool: Pool): Account | undefined {
  const account = margin.store.accountAt(context.markets.subaccountOf(context.sender.id, subaccount));
  return account?.pool === pool && !account.isVault ? account : undefined;
}

function canWithdraw({ margin }: Model, account: Account, grains: bigint): boolean {
  margin.context.markets.settleCancels(account.slot);
  return findOutflowError(margin, account, grains) === undefined;
}

function whileIdle(model: Model, input: Record<"subaccount" | "vault", number>, act: (vault: Vault, own: Account) => Result): Result {
  const vault = model.own.vaults[input.vault - 1];
  if (vault === undefined) return "vaultNotFound";
  const own = payerOf(model, input.subaccount, vault.account.pool);
  if (own === undefined) return "noMarginAccount";
  return vault.account.positions.some(({ size }) => size !== 0n) ? "vaultBusy" : act(vault, own);
}

/** Both amounts are negative where the account leaves. */
function trade({ margin, context }: Model, vault: Vault, own: Account, { grains, shares }: Record<"grains" | "shares", bigint>): Result {
  const held = new Map(vault.holders).set(own.id.owner, (vault.holders.get(own.id.owner) ?? 0n) + shares);
  if (shares < 0n) checkExposure(margin, own);
  moveCash(margin, { from: own, to: vault.account }, grains);
  noteLoss(margin, own);
  margin.store.set(vault, { shares: vault.shares + shares, holders: new Map([...held].filter(([, count]) => count > 0n)) });
  const emit = shares > 0n ? context.emit.vaultJoined : context.emit.vaultLeft;
  emit({ vault: vault.vault, ...own.id, grains: Math.abs(Number(grains)), shares: Math.abs(Number(shares)) });
  return "ok";
}
