/** The queries: contracts, the health of one account, and the venue's view of risk. Each looks at a bounded number of accounts. */

import type { Handlers } from "../../../../ledger/modules/interface.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import type { margin } from "../api.ts";
import { ACCOUNT_MODES, CONTRACT_STATUSES } from "../api.ts";
import { allowanceOf } from "../earlier/allowance.ts";
import { MARK_MAX } from "../limits.ts";
import { DISTANCE_BANDS_PPM, LISTED_ACCOUNTS_MAX } from "../wire/contracts.ts";
import { chosenOptionsOf } from "../wire/trigger_options.ts";
import { withdrawableOf } from "./accounts.ts";
import { offersOf, strengthUnitsOf } from "./backstops.ts";
import { orderWorkOf } from "./clearing.ts";
import { collateralValueOf, debtMaintenanceMargin } from "./collateral.ts";
import { orderIdOf, shownSizeOf } from "./exits.ts";
import { fundingSumOf } from "./funding.ts";
import { leastHealthyOf } from "./liquidation.ts";
import { PPM } from "./numbers.ts";
import { subaccountsOf } from "./owner_accounts.ts";
import { mixedAccountsOf, productsOf } from "./products.ts";
import { releasesOf } from "./profits.ts";
import { type Account, type Contract, MODE, type Position, type Trigger } from "./records.ts";
import { repayableOf } from "./repayments.ts";
import type { AccountKey, Store } from "./store.ts";
import * as valuation from "./valuation.ts";

type Queries = Handlers<typeof margin>["queries"];
type Output<K extends keyof Queries> = NonNullable<ReturnType<Queries[K]>>;

export function createQueries(store: Store): Queries {
  const { block, tables } = store.context;
  const synced =
    <I, O>(query: (input: I) => O) =>
    (input: I): O => {
      store.sync();
      store.updateActivity();
      return query(input);
    };
  return {
    contracts: synced(() => ({
      timeMs: block.timeMs,
      contracts: store.contracts.map((contract) => contractView(store, contract)),
      ...(store.lastDayMs !== undefined && { segregation: { lastDayMs: store.lastDayMs } }),
    })),
    health: synced((key) => healthOf(store, key)),
    orderWork: synced(({ owner, subaccount }) => {
      const account = store.accounts[store.context.markets.subaccountOf(owner, subaccount)];
      return account && { work: orderWorkOf(account) };
    }),
    ownerAccounts: synced((input) => {
      const { numbers, next } = subaccountsOf(store, input);
      return {
        accounts: numbers.map((subaccount) => ({ subaccount, health: healthOf(store, { ...input, subaccount }) as Output<"health"> })),
        next,
      };
    }),
    withdrawals: synced(({ owner, subaccount }) => {
      const account = store.accounts[store.context.markets.subaccountOf(owner, subaccount)];
      if (account === undefined) return undefined;
      const amounts = { withdrawable: withdrawableOf(store, account), releases: releasesOf(store, account) };
      return { asset: account.pool.asset, ...amounts, ...profitTermsView(store) };
    }),
    repayable: synced(({ market }) => {
      const contract = store.contract(market);
      return contract && { grains: repayableOf(store, contract) };
    }),
    profitTerms: synced(() => profitTermsView(store)),
    segregation: synced(() => segregationView(store)),
    feeTiers: synced(({ owner, subaccount }) => {
      const { markets } = store.context;
      const account = store.accounts[markets.subaccountOf(owner, subaccount)];
      return { tiers: store.sideTables.feeTiers(), volume: account === undefined ? 0 : markets.volumeOf(account.slot, account.pool.asset) };
    }),
    atRisk: synced((input) => atRisk(store, input)),
    takeovers: synced(({ count }) => {
      const { watch } = store;
      const isOpen = (slot: number): boolean => 3 * watch.equityAt(slot) < 2 * watch.maintenanceAt(slot);
      const { total, accounts } = leastHealthyOf(store, Math.min(count, LISTED_ACCOUNTS_MAX), isOpen);
      return { total, accounts: accounts.map((account) => riskView(store, account)) };
    }),
    backstops: synced(() => ({
      backstops: offersOf(store, strengthUnitsOf).map(({ account, grains, strength }) => ({
        ...store.keyOf(account),
        asset: account.pool.asset,
        grains,
        strength,
      })),
    })),
    totals: synced(() => {
      const assets = Array.from(store.pools.values(), (pool) => {
        const { asset, held, fees, liquidated, takenOver, bankrupt, fundPaid, deleveraged } = pool;
        return { asset, held, fees, allowance: allowanceOf(store, pool), liquidated, takenOver, bankrupt, fundPaid, deleveraged };
      });
      return { accounts: tables.accounts.count - tables.funds.count, assets: assets.sort((left, right) => left.asset - right.asset) };
    }),
  };
}

function profitTermsView(store: Store): Output<"profitTerms"> {
  const { changes, markets } = store.context;
  if (!changes.profitWaits) return { waitSeconds: 0, frozenUntilMs: 0 };
  const { waitSeconds, frozenUntilMs } = store.sideTables.settings();
  return { waitSeconds, frozenUntilMs: frozenUntilMs > markets.deadlineTimeMs() ? Math.max(frozenUntilMs, markets.resumesAtMs()) : 0 };
}

function segregationView(store: Store): Output<"segregation"> {
  const { lastDayMs } = store;
  if (lastDayMs === undefined) return { margin: "portfolio", lastDayMs: 0, mixedAccounts: 0, portfolioSeries: 0 };
  const portfolioSeries = store.series.all.filter(({ isCovered }) => !isCovered).length;
  return { margin: "segregated", lastDayMs, mixedAccounts: mixedAccountsOf(store).length, portfolioSeries };
}

function contractView(store: Store, contract: Contract): Output<"contracts">["contracts"][number] {
  const { markets, oracles } = store.context;
  const { market, price, longs, fundingPpm, graceUntilMs, breakerUntilMs, maintenancePpm, floor } = contract;
  const { fund: subaccount, ...listing } = contract.listing;
  const { low, high } = contract.state;
  const feed = oracles.feed(listing.feed);
  const fund = store.fundOf(contract);
  return {
    market,
    symbol: feed?.symbol ?? "",
    feedDecimals: feed?.decimals ?? 0,
    ...listing,
    currentInitialPpm: valuation.initialPpmAt(contract, longs),
    maintenancePpm,
    status: CONTRACT_STATUSES[contract.status] as (typeof CONTRACT_STATUSES)[number],
    isHalted: markets.stateOf(market) !== MARKET_STATES.open,
    ...(markets.stateOf(market) === MARKET_STATES.noTakers && { isPostOnly: true }),
    ...(contract.isIsolated && { isIsolated: true }),
    ...bestBeyondMarkOf(store, contract),
    ...(valuation.isTickTooCoarse(contract, store.context.changes) && { isTickTooCoarse: true }),
    ...(high !== 0 && markets.stateOf(market) === MARKET_STATES.cancelsOnly && { settlementRange: { low, high } }),
    mark: price.mark,
    openInterest: longs,
    openInterestMax: valuation.capLotsOf(contract),
    fundingPpm,
    fundingSum: fundingSumOf(price),
    graceUntilMs,
    breakerUntilMs,
    fund: { subaccount, cash: fund.cash, size: fund.positionIn(contract)?.size ?? 0, equity: valuation.equityOf(fund), floor },
  };
}

function bestBeyondMarkOf({ context: { markets } }: Store, { market, price }: Contract): { bestBeyondMark?: number } {
  if (markets.stateOf(market) !== MARKET_STATES.open || markets.isInAuction(market)) return {};
  const bid = markets.best(market, false);
  if (bid > price.mark) return { bestBeyondMark: bid };
  const ask = markets.best(market, true);
  return ask !== 0 && ask < price.mark ? { bestBeyondMark: ask } : {};
}

function healthOf(store: Store, { owner, subaccount }: AccountKey): Output<"health"> | undefined {
  const { markets } = store.context;
  const account = store.accounts[markets.subaccountOf(owner, subaccount)];
  if (account === undefined) return undefined;
  const { cash, paidIn, isCalled, topUpSource, topUpLimit } = account;
  return {
    asset: account.pool.asset,
    mode: ACCOUNT_MODES[account.mode] as (typeof ACCOUNT_MODES)[number],
    cash,
    equity: valuation.equityOf(account),
    value: valuation.grossValueOf(account),
    initial: Math.min(valuation.initialOf(account), Number.MAX_SAFE_INTEGER),
    maintenance: valuation.maintenanceOf(account),
    withdrawable: withdrawableOf(store, account),
    paidIn,
    isCalled,
    topUpSource,
    topUpLimit,
    backstop: store.offers.get(account.slot) ?? 0,
    ...(store.isSegregated && { products: productsOf(account) }),
    positions: account.positions.filter(({ contract }) => contract.rules === undefined).map(positionView),
    triggers: account.triggers.map((trigger) => triggerView(account, trigger)),
  };
}

function triggerView(account: Account, trigger: Trigger): Output<"health">["triggers"][number] {
  const { id, market, side, kind, isReduceOnly, triggerPrice, limit, pendingSize } = trigger;
  const size = shownSizeOf(account, trigger);
  const progress = {
    ...(pendingSize > 0 && { pendingSize }),
    ...(trigger.persists && { orderId: orderIdOf(trigger), hasFired: trigger.firedSecond > 0 }),
  };
  return { id, market, side, kind, isReduceOnly, triggerPrice, limit, size, ...chosenOptionsOf(trigger), ...progress };
}

function positionView(position: Position): Output<"health">["positions"][number] {
  const { contract, size, cost, buys, sells } = position;
  const { market, price } = contract;
  // Adding 0 turns -0 into 0.
  const fundingOwed = valuation.fundingOwedOf(position, price) + 0;
  const profit = size * price.lotValue - Math.sign(size) * cost + 0;
  const fundingPaid = position.fundingPaid + fundingOwed;
  return {
    market,
    size,
    cost,
    mark: price.mark,
    profit,
    fundingOwed,
    fundingPaid,
    liquidationPrice: liquidationPriceOf(position),
    buys,
    sells,
  };
}

/** The highest mark at which a long is below maintenance margin, or the lowest at which a short is. */
function liquidationPriceOf({ account, contract, size }: Position): number {
  if (size === 0 || account.mode === MODE.fund || account.rules !== undefined) return 0;
  const others = valuation.positionsMaintenanceOf(account) - valuation.maintenanceMargin(contract, size);
  const rest = valuation.equityOf(account) - size * contract.price.lotValue;
  const posted = account.collateral && collateralValueOf(account.collateral, "lotValue");
  const isLiquidatableAt = (mark: number): boolean => {
    const lotValue = mark * contract.listing.tickValue;
    const equity = rest + size * lotValue;
    // X109: the loss becomes a debt, which needs margin too.
    const debt = posted === undefined ? 0 : Math.max(0, posted - equity);
    return equity < others + valuation.maintenanceMargin(contract, size, lotValue) + debtMaintenanceMargin(debt);
  };
  let [unsafe, safe] = size > 0 ? [1, MARK_MAX] : [MARK_MAX - 1, 0];
  if (!isLiquidatableAt(unsafe)) return 0;
  while (Math.abs(safe - unsafe) > 1) {
    const middle = Math.floor((safe + unsafe) / 2);
    if (isLiquidatableAt(middle)) unsafe = middle;
    else safe = middle;
  }
  return unsafe;
}

function atRisk(
  store: Store,
  { asset, count, from }: { readonly asset: number; readonly count: number; readonly from: number },
): Output<"atRisk"> {
  const { accounts, limits } = store;
  const bands = Array.from({ length: DISTANCE_BANDS_PPM.length + 1 }, () => ({ accounts: 0, value: 0 }));
  const wanted = Math.min(count, LISTED_ACCOUNTS_MAX);
  let lowest: { readonly account: Account; readonly h: number }[] = [];
  let hMax = Number.POSITIVE_INFINITY;
  const keepLowest = (): void => {
    lowest = lowest.sort((left, right) => left.h - right.h).slice(0, wanted);
    if (lowest.length === wanted) hMax = lowest.at(-1)?.h ?? 0;
  };
  let slot = from;
  for (let visited = 0; slot < accounts.length && visited < limits.riskPageAccounts; slot++) {
    const account = accounts[slot];
    if (account === undefined) continue;
    visited++;
    const value = account.pool.asset === asset && account.mode !== MODE.fund ? valuation.grossValueOf(account) : 0;
    if (value === 0) continue;
    const equity = valuation.equityOf(account);
    const maintenance = valuation.maintenanceOf(account);
    const distancePpm = distancePpmOf(equity - maintenance, value);
    const band = bands.at(DISTANCE_BANDS_PPM.findIndex((endPpm) => distancePpm < endPpm)) as (typeof bands)[number];
    band.accounts++;
    band.value += value;
    if (equity / maintenance < hMax && lowest.push({ account, h: equity / maintenance }) > 2 * wanted) keepLowest();
  }
  keepLowest();
  return { accounts: lowest.map(({ account }) => riskView(store, account)), bands, next: slot < accounts.length ? slot : 0 };
}

function riskView(store: Store, account: Account): Output<"atRisk">["accounts"][number] {
  const equity = valuation.equityOf(account);
  const maintenance = valuation.maintenanceOf(account);
  const value = valuation.grossValueOf(account);
  const distancePpm = distancePpmOf(equity - maintenance, value);
  const isOpenToTakeover = valuation.isOpenToTakeover({ account });
  return { ...store.keyOf(account), asset: account.pool.asset, equity, maintenance, value, distancePpm, isOpenToTakeover };
}

/** Within ±100 %. */
const distancePpmOf = (spare: number, value: number): number => Math.max(-PPM, Math.min(PPM, Math.floor((spare * PPM) / value)));
