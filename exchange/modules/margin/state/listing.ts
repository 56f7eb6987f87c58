/** The venue's operations on contracts (X29, X64), gifts to a fund (X45), and the contracts that a plan lists. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import { parseDecimal, parseSteps, stepOfDecimals } from "../../../../types/assets/units.ts";
import type { margin } from "../api.ts";
import { CAPS_MAX, FUNDS_MAX, HELD_MAX, LOT_VALUE_MAX } from "../limits.ts";
import { hasSegregation } from "../versions.ts";
import * as bounds from "../wire/contracts.ts";
import { addCash, amountOf, changeHeld } from "./bookings.ts";
import type { Outcome } from "./context.ts";
import { floorOf } from "./marks.ts";
import type { Pool } from "./pool.ts";
import { type Account, type Contract, MODE } from "./records.ts";
import type { Store } from "./store.ts";
import { rateCapUnitsOf } from "./valuation.ts";

type Opening = ValuesOf<typeof margin.operations.openContract> & { readonly isIsolated?: boolean | undefined };
type Terms = Omit<ValuesOf<typeof margin.operations.setTerms>, "market">;

/** Opens the contracts of the plan's parameters that do not exist yet. Throws, which drops the plan, if one cannot be opened. */
export function openListed(store: Store): void {
  const { parameters, oracles, api } = store.context;
  const { contracts, takerPpm, makerPpm, rebatePpm } = parameters;
  const fees = { takerPpm, makerPpm, rebatePpm };
  for (const { feed: symbol, asset, lot, tick, initialPpm, capUnits, isIsolated } of bounds.parseContractList(contracts)) {
    if (isIsolated && !hasSegregation(api.version))
      throw new Error(`margin cannot isolate ${symbol} before version 3; raise it in the same plan`);
    const feed = oracles.feedOf(symbol);
    const decimals = oracles.feed(feed)?.decimals;
    if (decimals === undefined) throw new Error(`margin: no feed has the symbol ${symbol}; list it in the parameters of the oracles`);
    const size = parseDecimal(lot.includes(".") ? lot.replace(/0+$/, "") : lot, "a lot");
    const steps = { lot: Number(size.numerator), tick: Number(parseSteps(tick, stepOfDecimals(decimals), `the tick of ${symbol}`)) };
    const outcome = openContract(store, {
      feed,
      asset,
      ...steps,
      sizeDecimals: `${size.denominator}`.length - 1,
      initialPpm,
      capUnits,
      isIsolated,
      ...fees,
    });
    if (outcome === "contractExists" && isIsolated && !findContract(store, { feed, asset })?.isIsolated)
      throw new Error(`margin cannot isolate ${symbol}, which is listed already; settle it, and then list it again`);
    if (outcome === "ok" || outcome === "contractExists") continue;
    throw new Error(`margin cannot list ${symbol} in asset ${asset} (${outcome}): ${store.context.api.errors[outcome].advice}`);
  }
}

export function openContract(store: Store, opening: Opening): Outcome {
  const { oracles, changes } = store.context;
  if (opening.isIsolated && !changes.segregatedMargin) return "revisionTooLow";
  if (oracles.feed(opening.feed) === undefined) return "feedNotFound";
  const tickValue = tickValueOf(store, opening);
  if (tickValue === undefined) return "badListing";
  if (findContract(store, opening) !== undefined) return "contractExists";
  if (!areTermsValid(store, opening)) return "badTerms";
  return addContract(store, opening, tickValue) === undefined ? "noRoom" : "ok";
}

function findContract({ context, contracts }: Store, { feed, asset }: Pick<Opening, "feed" | "asset">): Contract | undefined {
  const feeds = context.oracles.numbersOf(feed);
  return contracts.find(({ listing }) => feeds.includes(listing.feed) && listing.asset === asset);
}

/** Opens the market of a valid listing. Undefined if the chain has no room for it. */
export function addContract(store: Store, opening: Opening, tickValue: number): Contract | undefined {
  const { markets, oracles, tables, emit } = store.context;
  const { feed, asset, lot } = opening;
  // X276: a fund stays under the first number of its feed.
  const [firstFeed = feed] = oracles.numbersOf(feed);
  const fund = tables.funds.get({ feed: firstFeed, asset })?.subaccount ?? tables.funds.count + 1;
  if (store.contracts.length >= store.limits.contractsMax || fund > FUNDS_MAX) return undefined;
  const market = markets.openContract({ quote: asset, lot, tickValue });
  const account = market < 0 ? undefined : openFund(store, store.openPool(asset), { feed: firstFeed, subaccount: fund });
  if (account === undefined) return undefined;
  if (opening.isIsolated) markets.marginTerms.isolate(market);
  const contract = store.putListing(market, { ...opening, tickValue, fund });
  oracles.boundJumps({ feed, market }, opening.initialPpm);
  store.openPosition(account, contract);
  store.editContract(contract);
  contract.floor = floorOf(account.cash);
  emit.contractOpened({ ...opening, market, tickValue });
  if (opening.isIsolated) emit.contractIsolated({ market });
  return contract;
}

export function setTerms(store: Store, contract: Contract, terms: Terms): Outcome {
  const { market, listing } = contract;
  const changed = { ...listing, ...terms };
  if (!areTermsValid(store, changed)) return "badTerms";
  store.context.oracles.boundJumps({ feed: listing.feed, market }, terms.initialPpm);
  // X273: a change of fees repeats the lowered cap, and must not raise the rate.
  if (terms.capUnits !== listing.capUnits) store.changeState(contract, { rateCapUnits: 0 });
  return putTerms(store, market, changed);
}

export function lowerCap(store: Store, contract: Contract, capUnits: number): Outcome {
  const { market, listing } = contract;
  if (capUnits >= listing.capUnits) return "badTerms";
  const { venue, api, changes } = store.context;
  const layout = api.operations.setTerms;
  // X64: terms that wait carry a cap too. A change of tick can move this contract to a market that has no contract yet.
  const mayBeOwn = (named: number): boolean => named === market || (changes.loweredCapOutlastsTick && store.contract(named) === undefined);
  if (venue.isGuardian()) {
    venue.overtake(({ module, operation, payload }) => {
      const terms = module === api.id && operation === layout.number ? layout.decode(payload, 0) : undefined;
      return terms !== undefined && mayBeOwn(terms.market) && terms.capUnits > capUnits;
    });
  }
  if (changes.loweredCapKeepsRate) store.changeState(contract, { rateCapUnits: rateCapUnitsOf(contract) });
  return putTerms(store, market, { ...listing, capUnits });
}

export function giveToFund(store: Store, contract: Contract, grains: number): Outcome {
  const { bank, emit, sender } = store.context;
  const { pool, market } = contract;
  if (!isDepositValid(pool, grains)) return "badAmount";
  bank.take(amountOf(pool, grains));
  changeHeld(store, pool, grains);
  addCash(store, store.fundOf(contract), grains);
  store.editContract(contract);
  contract.floor += floorOf(grains);
  emit.fundGiven({ market, from: sender.id, grains });
  return "ok";
}

/** Pays the venue its part of the fees (X91), less what a lending pool's loss holds back (X114). */
export function collectFees(store: Store, asset: number): Outcome {
  const { bank, emit, markets } = store.context;
  const pool = store.pools.get(asset);
  if (pool === undefined) return "wrongAsset";
  const grains = pool.fees - (store.collateral?.shortfallOf(asset) ?? 0);
  if (grains <= 0 || grains > pool.held) return "badAmount";
  bank.pay({ to: markets.parameters.venue, ...amountOf(pool, grains) });
  changeHeld(store, pool, -grains);
  pool.fees -= grains;
  emit.feesCollected({ asset, grains });
  return "ok";
}

/** A deposit must keep the pool's total within the range of exact sums (X90). */
export const isDepositValid = (pool: Pool, grains: number): boolean =>
  grains > 0 && pool.held + grains < HELD_MAX && amountOf(pool, grains).amount >> 128n === 0n;

function putTerms(store: Store, market: number, listing: Contract["listing"]): Outcome {
  store.putListing(market, listing);
  store.context.emit.termsSet({ ...listing, market });
  return "ok";
}

/** The scaled base units that one lot is worth at one tick. Undefined unless they are a whole number in range. */
export function tickValueOf({ context }: Store, { feed, asset, lot, tick, sizeDecimals }: Opening): number | undefined {
  const quote = context.markets.asset(asset);
  if (quote === undefined || quote.unit === 0 || sizeDecimals > bounds.SIZE_DECIMALS_MAX) return undefined;
  if (!(lot < 2 ** 48 && tick < 2 ** 48)) return undefined;
  const amount = BigInt(tick) * BigInt(lot) * 10n ** BigInt(context.bank.open({ asset }).decimals);
  const divisor = 10n ** BigInt(quote.grainDigits + (context.oracles.feed(feed)?.decimals ?? 0) + sizeDecimals);
  const tickValue = Number(amount / divisor);
  return amount % divisor === 0n && tickValue >= 1 && tickValue < LOT_VALUE_MAX ? tickValue : undefined;
}

function areTermsValid({ context, contracts }: Store, terms: Terms & Pick<Opening, "feed" | "asset">): boolean {
  const { feed, asset, initialPpm, takerPpm, makerPpm, rebatePpm } = terms;
  const ppmMin = Math.max(bounds.INITIAL_PPM_MIN, context.oracles.feed(feed)?.jumpPpm ?? 0);
  if (initialPpm < ppmMin || initialPpm > bounds.INITIAL_PPM_MAX) return false;
  // An account that trades with itself in an auction pays both fees, and X35 looks at each side alone.
  if (
    Math.max(takerPpm, makerPpm) > Math.min(bounds.FEE_PPM_MAX, initialPpm / 4) ||
    rebatePpm > takerPpm ||
    (makerPpm > 0 && rebatePpm > 0)
  )
    return false;
  const feeds = context.oracles.numbersOf(feed);
  const others = contracts.filter(({ listing }) => listing.asset === asset && !feeds.includes(listing.feed));
  const capUnits = others.reduce((sum, { listing }) => sum + listing.capUnits, terms.capUnits);
  return capUnits * (context.markets.asset(asset)?.unit ?? 0) <= CAPS_MAX;
}

/** X45: the fund's account, which an earlier contract may have left. Undefined if the markets have no room for it. */
export function openFund(
  store: Store,
  pool: Pool,
  { feed, subaccount }: { readonly feed: number; readonly subaccount: number },
): Account | undefined {
  const { markets, tables, bank } = store.context;
  if (tables.funds.has({ feed, asset: pool.asset })) return store.accounts[markets.subaccountOf(bank.account, subaccount)];
  const slot = markets.openOwnSubaccount(subaccount);
  if (slot <= 0) return undefined;
  tables.funds.put({ feed, asset: pool.asset }, { subaccount });
  return store.addAccount({ owner: bank.account, subaccount }, { slot, pool, mode: MODE.fund });
}
