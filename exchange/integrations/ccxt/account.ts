/** Balances, positions and margin settings as CCXT's structures. */

import { orThrow, show } from "../../../client/modules/errors.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { findTradedAsset, formatGrains, type MarketInfo } from "../../client/catalog.ts";
import { holdingViewOf } from "../../client/markets/views.ts";
import { totalHoldingsOf } from "../../client/shards/holdings.ts";
import { setMode } from "../../modules/margin/client/accounts.ts";
import { healthViewOf, type PositionView } from "../../modules/margin/client/views.ts";
import type { Connection } from "./connection.ts";
import { Refusal } from "./errors.ts";
import { type Params, rateOf, type Structure, timeOf } from "./library.ts";
import { contractIn, leverageMaxOf, perpetualIn } from "./market_data.ts";

/** Bots that were written for Binance say "future". */
const SWAP_TYPES: readonly unknown[] = ["swap", "future"];

/** What the subaccount holds, or the equity of a margin account. An agent gets the subaccount that it serves, whatever `type` says. */
export async function fetchBalance(connection: Connection, params: Params = {}): Promise<Structure> {
  const { exchange, markets } = connection;
  const [account, ...others] = await accountsOfType(connection, params.type ?? exchange.options.defaultType, params);
  const [held, health, ...isolated] = await Promise.all([
    markets.subaccount(account),
    ...[account, ...others].map((each) => connection.lookup.health(each)),
  ]);
  return markets.lookUp((catalog) => {
    // Bots read `balance.ETH.free` before they have any.
    const entries = new Map<string, Structure>(catalog.traded.map(({ symbol }) => [symbol, { free: "0", used: "0" }]));
    const holdings = totalHoldingsOf(held).map((each) => holdingViewOf(findTradedAsset(catalog, each.asset), each));
    const margin = health && healthViewOf(catalog, { owner: account.owner, subaccount: account.number }, health);
    if (margin !== undefined) entries.set(margin.asset, { free: margin.available, total: margin.equity });
    else for (const { symbol, free, reserved } of holdings) entries.set(symbol, { free, used: reserved });
    // X461: the margin of isolated contracts counts as used.
    for (const asset of new Set(isolated.flatMap((each) => each?.asset ?? []))) {
      const quote = findTradedAsset(catalog, asset);
      const total = [health, ...isolated].reduce((sum, each) => sum + (each?.asset === asset ? each.equity : 0), 0);
      entries.set(quote.symbol, { free: health?.asset === asset ? margin?.available : "0", total: formatGrains(quote, total) });
    }
    return exchange.safeBalance({ ...Object.fromEntries(entries), ...timeOf(exchange, held?.timeMs), info: margin ?? { holdings } });
  });
}

export async function accountsOfType(connection: Connection, type: unknown, params: Params): ReturnType<Connection["swapAccounts"]> {
  if (type !== "spot" && !SWAP_TYPES.includes(type)) throw new Refusal("BadRequest", `has the types "spot" and "swap", not ${show(type)}.`);
  return type === "spot" ? [await connection.account("spot", params)] : connection.swapAccounts(params);
}

export async function fetchPositions(connection: Connection, symbols?: readonly string[], params: Params = {}): Promise<Structure[]> {
  const wanted = symbols?.length ? await Promise.all(symbols.map((symbol) => connection.market(symbol))) : undefined;
  const accounts = await connection.swapAccounts(params);
  return (await Promise.all(accounts.map((account) => positionsOf(connection, account, wanted)))).flat();
}

async function positionsOf(connection: Connection, account: SubaccountId, wanted: readonly MarketInfo[] | undefined): Promise<Structure[]> {
  const health = await connection.lookup.health(account);
  if (health === undefined) return [];
  const id = { owner: account.owner, subaccount: account.number };
  const { positions, mode, equity } = await connection.markets.lookUp((catalog) => healthViewOf(catalog, id, health));
  if (positions.some(({ market }) => connection.listing.isNew(market))) await connection.readCatalog();
  const chosen = positions.filter(({ market }) => wanted?.some((each) => connection.listing.numbersOf(each).includes(market)) ?? true);
  if (chosen.length === 0) return [];
  const answer = orThrow(await connection.margin.module.contracts({}), { what: "The contracts could not be read" });
  const { contracts = [], timeMs } = answer.value ?? {};
  const { exchange } = connection;

  async function positionOf(info: PositionView): Promise<Structure> {
    const market = await connection.marketAt(info.market);
    const { currentInitialPpm = 0, maintenancePpm = 0 } = contracts.find((each) => each.market === info.market) ?? {};
    const { size = 0, mark = 0 } = health?.positions.find((each) => each.market === info.market) ?? {};
    const value = BigInt(Math.abs(size)) * BigInt(mark) * BigInt(market.tickValue);
    const share = (ppm: number): string => formatGrains(market.quote, (value * BigInt(ppm) + 999_999n) / 1_000_000n);
    const ratio = (decimal: string): string | undefined => (Number(equity) > 0 ? String(Number(decimal) / Number(equity)) : undefined);
    const decimals = {
      contracts: info.size,
      contractSize: "1",
      entryPrice: info.entryPrice,
      markPrice: info.mark,
      notional: info.value,
      unrealizedPnl: info.profit,
      liquidationPrice: info.liquidationPrice,
      collateral: equity,
      initialMargin: share(currentInitialPpm),
      maintenanceMargin: share(maintenancePpm),
      leverage: ratio(info.value),
      marginRatio: ratio(formatGrains(market.quote, health?.maintenance ?? 0)),
    };
    return exchange.safePosition({
      ...Object.fromEntries(Object.entries(decimals).map(([name, decimal]) => [name, exchange.parseNumber(decimal)])),
      symbol: connection.symbolOf(market),
      ...timeOf(exchange, timeMs),
      side: info.side,
      marginMode: market.isolatedFund === undefined ? mode : "isolated",
      hedged: false,
      initialMarginPercentage: rateOf(exchange, currentInitialPpm),
      maintenanceMarginPercentage: rateOf(exchange, maintenancePpm),
      percentage: undefined,
      info,
    });
  }
  return Promise.all(chosen.map(positionOf));
}

/** Without a position it has no side and 0 contracts. */
export async function fetchPosition(connection: Connection, symbol: string, params: Params = {}): Promise<Structure> {
  const { exchange } = connection;
  await perpetualIn(connection, symbol);
  const [position] = await fetchPositions(connection, [symbol], params);
  const none = { symbol: exchange.market(symbol).symbol, side: undefined, contracts: exchange.parseNumber("0"), info: {} };
  return position ?? exchange.safePosition(none);
}

/** The chain has no such setting: every account may use the contract's highest leverage. So this only checks that the bot's is allowed. */
export async function setLeverage(connection: Connection, leverage: number, symbol?: string): Promise<Structure> {
  const leverageMax = leverageMaxOf((await contractIn(connection, symbol)).stored);
  if (Number(leverage) > 0 && Number(leverage) <= leverageMax) return { leverageMax };
  throw new Refusal("BadRequest", `allows a leverage of up to ${leverageMax} in ${symbol}, not ${show(leverage)}.`);
}

/** The mode belongs to the margin account, and so to all its contracts. */
export async function setMarginMode(connection: Connection, marginMode: string, symbol?: string, params: Params = {}): Promise<Structure> {
  const mode = String(marginMode).toLowerCase();
  if (mode !== "cross" && mode !== "isolated")
    throw new Refusal("BadRequest", `has the modes "cross" and "isolated", not ${show(marginMode)}.`);
  if (connection.listing.markets.some((each) => each.isolatedFund !== undefined && connection.symbolOf(each) === symbol)) {
    if (mode === "isolated") return { mode };
    throw new Refusal("BadRequest", `lists ${symbol} as isolated, so it has no cross margin.`);
  }
  const account = await connection.account("swap", params);
  if ((await connection.lookup.health(account))?.mode === mode) return { mode };
  if (account.owner !== connection.client.account) throw new Refusal("PermissionDenied", "lets only the owner change the margin mode.");
  await setMode(connection.margin, { mode, subaccount: account.number, prove: connection.prove });
  return { mode };
}
