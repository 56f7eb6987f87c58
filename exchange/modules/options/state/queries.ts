/** The queries: expiries, an option chain, a portfolio, and vaults. */

import type { Handlers } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { type Contract, equityOf, initialOf, maintenanceOf, mulDivFloor, type Position } from "../../margin/state/service.ts";
import type { options } from "../api.ts";
import { scenarioLossesOf } from "../portfolio/requirements.ts";
import { movePpmOf } from "../portfolio/scenarios.ts";
import { decodeWords, LISTED_VAULTS_MAX } from "../wire/series.ts";
import type { ExpiryKey, Parts } from "./context.ts";
import { coverOf } from "./cover.ts";
import { type Expiry, expiriesOf, expiryKeyOf, Series } from "./series.ts";
import { findVault, strikesOf, type Vault, vaultAt } from "./vaults.ts";

type Queries = Handlers<typeof options>["queries"];
type Output<K extends keyof Queries> = NonNullable<ReturnType<Queries[K]>>;
type Underlying = Omit<Output<"portfolio">["underlyings"][number], "movePpm" | "losses">;

export function createQueries(parts: Parts): Queries {
  const { block, tables } = parts.context;
  const timed =
    <I, O>(query: (input: I) => O | undefined) =>
    (input: I): (O & { readonly timeMs: number }) | undefined => {
      parts.store.sync();
      const output = query(input);
      return output === undefined ? undefined : { timeMs: block.timeMs, ...output };
    };
  return {
    expiries: timed(() => ({ expiries: expiriesOf(parts).map((expiry) => expiryView(parts, expiry)) })),
    chain: timed((key) => chainOf(parts, key)),
    portfolio: timed((key) => portfolioOf(parts, key)),
    vaults: timed(({ from }) => {
      const first = Math.max(1, from);
      const found = Array.from({ length: LISTED_VAULTS_MAX }, (_, at) => first + at).filter((vault) => vault <= tables.vaultTerms.count);
      const next = first + LISTED_VAULTS_MAX;
      return {
        vaults: found.map((vault) => vaultView(findVault(parts, vault) as Vault)),
        next: next <= tables.vaultTerms.count ? next : 0,
      };
    }),
    vault: timed(({ vault, owner }) => {
      const found = findVault(parts, vault);
      const held = tables.shares.get({ owner, vault })?.shares ?? 0;
      return found && { ...vaultView(found), held, heldValue: mulDivFloor(held, equityOf(found.account), found.terms.shares) };
    }),
  };
}

function chainOf(parts: Parts, { perpetual, expiryMs }: ExpiryKey): Omit<Output<"chain">, "timeMs"> {
  const { markets } = parts.context;
  const expiries = expiriesOf(parts).filter(({ key }) => [0, key.perpetual].includes(perpetual) && [0, key.expiryMs].includes(expiryMs));
  const series = expiries.flatMap((expiry) => expiry.series).sort((left, right) => left.market - right.market);
  return {
    expiries: expiries.map((expiry) => expiryView(parts, expiry)),
    series: series.map((each) => ({
      ...seriesView(each),
      openInterest: each.longs,
      bid: markets.best(each.market, false),
      ask: markets.best(each.market, true),
      batchMs: markets.batchMsOf(each.market),
      isHalted: markets.stateOf(each.market) !== MARKET_STATES.open,
    })),
  };
}

function portfolioOf(
  parts: Parts,
  { owner, subaccount }: { readonly owner: AccountId; readonly subaccount: number },
): Omit<Output<"portfolio">, "timeMs"> | undefined {
  const account = parts.store.accounts[parts.context.markets.subaccountOf(owner, subaccount)];
  if (account === undefined) return undefined;
  const perpetuals = [...new Set(account.positions.map(({ contract }) => contract.perpetual))];
  const hasScenarios = account.isPortfolio || !parts.store.isSegregated;
  return {
    asset: account.pool.asset,
    cash: account.cash,
    equity: equityOf(account),
    initial: Math.min(initialOf(account), Number.MAX_SAFE_INTEGER),
    maintenance: maintenanceOf(account),
    ...(account.isCovered && !account.isFund && { cover: coverOf(account) }),
    vault: vaultAt(parts, account.slot),
    underlyings: perpetuals.map((perpetual) => ({
      ...underlyingView(parts, perpetual),
      movePpm: hasScenarios ? movePpmOf(perpetual) : 0,
      losses: hasScenarios ? scenarioLossesOf(account, perpetual) : [],
    })),
    positions: account.positions.map((position) => positionView(parts, position)),
  };
}

function positionView({ context }: Parts, { contract, size, cost, buys, sells }: Position): Output<"portfolio">["positions"][number] {
  const { market, price, validMs } = contract;
  // Adding 0 turns -0 into 0.
  const held = { size, cost, profit: size * price.lotValue - Math.sign(size) * cost + 0, buys, sells };
  if (contract instanceof Series) {
    const markedMs = context.tables.surfaces.get(expiryKeyOf(contract))?.markedMs ?? 0;
    return { ...seriesView(contract), forward: contract.price.forward, markedMs, ...held };
  }
  const terms = { market, perpetual: market, expiryMs: 0, kind: "perpetual", strike: 0 } as const;
  return { ...terms, mark: price.mark, forward: price.mark, volatilityPpm: 0, markedMs: validMs, ...held };
}

function seriesView(series: Series): Omit<Output<"chain">["series"][number], "openInterest" | "bid" | "ask" | "batchMs" | "isHalted"> {
  const { market, kind, strike, price, isCovered, ceiling } = series;
  const ofCeiling = isCovered && { ceiling, ceilingVolatilityPpm: series.ceilingVolatilityPpmOf(price) };
  return { market, ...expiryKeyOf(series), kind, strike, mark: price.mark, volatilityPpm: price.volatilityPpm, ...ofCeiling };
}

function underlyingView({ context }: Parts, { market, listing, price }: Contract): Underlying {
  const { feed, asset, lot, sizeDecimals, tick, tickValue } = listing;
  const { symbol = "", decimals = 0 } = context.oracles.feed(feed) ?? {};
  return { perpetual: market, symbol, feed, feedDecimals: decimals, asset, lot, sizeDecimals, tick, tickValue, index: price.mark };
}

function expiryView(parts: Parts, { key, record, series }: Expiry): Output<"expiries">["expiries"][number] {
  const { status, forward, markedMs, sampled } = record;
  const underlying = underlyingView(parts, parts.store.contract(key.perpetual) as Contract);
  const volatilities = decodeWords(record.volatilities);
  const { isCovered, ceiling } = series[0] as Series;
  return {
    ...underlying,
    expiryMs: key.expiryMs,
    status,
    forward,
    volatilities,
    markedMs,
    sampled,
    seriesCount: series.length,
    ...(isCovered && { ceiling }),
  };
}

function vaultView({ vault, terms: { slot: _, ...terms }, account }: Vault): Output<"vaults">["vaults"][number] {
  const sold = account.positions.find(({ size }) => size !== 0)?.contract as Series | undefined;
  const { pool, cash } = account;
  return {
    vault,
    ...terms,
    asset: pool.asset,
    cash,
    equity: equityOf(account),
    covered: strikesOf(account),
    expiryMs: sold?.expiryMs ?? 0,
  };
}
