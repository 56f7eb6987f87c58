/** The rows that the module's tables must have, and its answers to `health`, according to the model. */

import type { Values } from "../../../../../types/modules/declaration.ts";
import type { margin } from "../../api.ts";
import { encodeTiers, tierOf } from "../../wire/fee_tiers.ts";
import { hasOptions } from "../../wire/trigger_options.ts";
import { holdsUnpriced } from "./account_operations.ts";
import { besideOrders, equityOf, grossValueOf, initialOf, maintenanceOf, max, min, owedOf, positionOf, spareOf, sum } from "./amounts.ts";
import { allowanceOf } from "./changes.ts";
import { waitOf } from "./profits.ts";
import type { Account, Contract, Position, Store } from "./store.ts";
import { isPacked, packedAccountOf, packedTriggerOf, packTables } from "./version_1.ts";

/** Each row has the fields of its key and of its value. The order of rows is not that of the tables. */
export function rowsOf(store: Store): Readonly<Record<keyof typeof margin.tables, readonly Values[]>> {
  const { accounts, contracts, second, sequence, isWaiting } = store;
  const triggers = accounts.flatMap((account) => account.triggers.map((each) => ({ ...account.id, ...each })));
  const migrated = accounts.filter((account) => !isPacked(store, account));
  const tiers = encodeTiers(store.tiers.map(tierOf));
  const rows = {
    accounts: accounts.map((account) => {
      const { id, slot, pool, cash, paidIn, topUpLimit, selectedSecond: forcedSecond, topUpSource, mode, isCalled } = account;
      const money = { cash: max(0n, cash), debt: max(0n, -cash), paidIn, topUpLimit };
      return {
        ...id,
        slot,
        asset: pool.asset,
        ...money,
        forcedSecond,
        topUpSource,
        mode,
        isCalled,
        ...(isPacked(store, account) && packedAccountOf(account)),
      };
    }),
    positions: accounts.flatMap(({ id, positions }) => positions.map((position) => ({ ...id, ...positionRowOf(position) }))),
    triggers: triggers.map((each) => ({ ...each, ...(isPacked(store, each) && packedTriggerOf(each)) })),
    listings: contracts.map(({ market, listing, tickValue, terms, fund }) => ({
      market,
      ...listing,
      tickValue,
      ...terms,
      fund: fund.id.subaccount,
    })),

    marks: contracts.map((contract) => markRowOf(contract, accounts)),
    funds: store.funds.map(({ feed, account }) => ({ feed, asset: account.pool.asset, subaccount: account.id.subaccount })),
    pools: store.pools.map((pool) => ({ ...pool })),
    offers: accounts.filter(({ offer }) => offer > 0n).map(({ id, offer }) => ({ ...id, grains: offer })),
    offerProducts: accounts.flatMap(({ id, offer, offeredIn }) =>
      offer > 0n && offeredIn !== undefined ? [{ ...id, fundSlot: offeredIn.fund.slot, isSeries: offeredIn.series !== undefined }] : [],
    ),
    repayments: store.repayments.map((each) => ({ ...each })),
    clock: [{ second, sequence, isWaiting }],
    settings:
      store.frozenUntilMs === undefined && tiers.length === 0
        ? []
        : [{ waitSeconds: waitOf(store), frozenUntilMs: store.frozenUntilMs ?? 0, tiers }],
    pendingProfits: migrated.filter((each) => each.pendingProfit > 0n).map(({ id, pendingProfit }) => ({ ...id, grains: pendingProfit })),
    contractStates: contracts.flatMap(({ market, state }) => (state === undefined ? [] : { market, ...state })),
    triggerOptions: triggers.filter((each) => hasOptions(each) && !isPacked(store, each)),
    fundStates: accounts.map((each) => fundStateOf(store, each)).filter(({ agedNotional, repaid }) => agedNotional + repaid > 0n),
  };
  if (store.version === 1) packTables(store, rows);
  for (const table of Object.values<Values[]>(rows)) for (const row of table) narrowed(row);
  return rows;
}

/** Turns the object's BigInts into numbers, as the declaration has all fields but the funding sums. */
export function narrowed(fields: Record<string, unknown>): Values {
  for (const name in fields) if (typeof fields[name] === "bigint" && name !== "fundingSum") fields[name] = Number(fields[name]);
  return fields;
}

function fundStateOf(store: Store, account: Account) {
  const { id, agedNotional, repayments = { repaid: 0n, repaidUntilMs: 0 } } = account;
  return {
    ...id,
    agedNotional: isPacked(store, account) ? 0n : agedNotional,
    ...repayments,
    paidLists: Uint8Array.from(account.paidLists?.flat() ?? []),
  };
}

function positionRowOf({ contract, size, cost, buys, sells, reducers, fundingSum, fundingPaid }: Position): Values {
  const lots = { long: Number(max(0n, size)), short: Number(max(0n, -size)), buys, sells, reducers };
  const funding = { fundingPaid: max(0n, fundingPaid), fundingReceived: max(0n, -fundingPaid) };
  return { market: contract.market, ...lots, cost, fundingSum: BigInt.asUintN(128, fundingSum), ...funding };
}

function markRowOf(contract: Contract, accounts: readonly Account[]): Values {
  const { market, status, floor, forcedLots, validMs, graceUntilMs, breakerUntilMs } = contract;
  const lotsOf = (direction: bigint): number => Number(sum(accounts, (each) => max(0n, direction * positionOf(each, contract).size)));
  return {
    market,
    status,
    mark: Number(contract.mark),
    fundingSum: BigInt.asUintN(128, contract.fundingSum),
    fundingPpm: Number(BigInt.asUintN(32, contract.fundingPpm)),
    dust: Number(contract.dust),
    longs: lotsOf(1n),
    shorts: lotsOf(-1n),
    floor,
    forcedLots,
    validMs,
    graceUntilMs,
    breakerUntilMs,
  };
}

/** What margin leaves (X35) and need not wait (X55, X160), or 0 while a mark is unknown (X50). */
export function withdrawableOf({ hasAllowance }: Store, account: Account, timeMs: number): bigint {
  return account.isVault || holdsUnpriced(account)
    ? 0n
    : max(0n, min(spareOf(account), account.paidIn + (hasAllowance ? allowanceOf(account.pool, timeMs) : 0n)));
}

export function healthOf(
  store: Store,
  account: Account,
  { timeMs, orders }: Readonly<Record<"timeMs" | "orders", number>>,
): Readonly<Record<string, bigint>> {
  const { cash } = account;
  const margins = { initial: initialOf(account), maintenance: maintenanceOf(account) };
  return {
    cash,
    equity: equityOf(account),
    value: grossValueOf(account),
    ...margins,
    withdrawable: besideOrders(account, withdrawableOf(store, account, timeMs), orders),
  };
}

/** Whether the account is below maintenance margin if this one mark moves. */
export function isLiquidatedAt(account: Account, contract: Contract, mark: bigint): boolean {
  const pricesOf = (each: Contract) => (each === contract ? { mark, fundingSum: each.fundingSum } : each);
  return equityOf(account, pricesOf) < maintenanceOf(account, pricesOf);
}

export const fundingOwedOf = (position: Position): bigint => owedOf(position, position.contract);
