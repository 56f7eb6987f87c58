/** The model's operations on contracts and funds: listing, terms and settling (X29, X36, X90), gifts (X45) and the venue's fees (X91). */

import { parseContractList } from "../../wire/contracts.ts";
import { parseTiers, tierFieldsOf } from "../../wire/fee_tiers.ts";
import { addAccount } from "./account_operations.ts";
import { positionOf, sum } from "./amounts.ts";
import { addHeld, credit, HELD_END, putPosition, setState } from "./changes.ts";
import type { Account, Contract, Input, Model, Pool, Result, Terms } from "./store.ts";

/** Opens the contracts of a plan. Throws if one is refused. */
export function activate(model: Model): void {
  model.store.set(model.store, { version: model.context.api.version });
  const { contracts, margin: kind, ...fees } = model.context.parameters;
  if (kind === "segregated" && model.store.segregation === undefined) {
    if (!model.context.changes.segregatedMargin || model.store.traders.length > 0) throw new Error("it cannot begin segregated");
    model.store.set(model.store, { segregation: { lastDayMs: 0n } });
  }
  for (const { feed: symbol, asset, lot, tick, initialPpm, capUnits, isIsolated } of parseContractList(contracts)) {
    const feed = model.context.oracles.feedOf(symbol);
    if (isListed(model, { feed, asset })) continue;
    const size = digitsOf(lot);
    const step = digitsOf(tick);
    const shift = (model.context.oracles.feed(feed)?.decimals ?? 0) - step.decimals;
    const listing = { feed, asset, lot: Number(size.digits), sizeDecimals: size.decimals, tick: Number(scale(step.digits, shift)) };
    const result = list(model, { ...listing, initialPpm, capUnits, isIsolated, ...fees });
    if (result !== "ok") throw new Error(`${symbol}: ${result}`);
  }
  for (const tier of parseTiers(contracts)) {
    if (setTier(model, tierFieldsOf(tier)) !== "ok") throw new Error("a fee tier is refused");
  }
}

function digitsOf(text: string): { readonly digits: bigint; readonly decimals: number } {
  const [whole, fraction = ""] = text.split(".");
  const significant = fraction.replace(/0+$/, "");
  return { digits: BigInt(whole + significant), decimals: significant.length };
}

/** The value times a power of ten, or 0 unless that is a whole number. */
export function scale(value: bigint, exponent: number): bigint {
  const power = 10n ** BigInt(Math.abs(exponent));
  return exponent >= 0 ? value * power : value % power === 0n ? value / power : 0n;
}

const isListed = ({ store, context }: Model, { feed, asset }: { readonly feed: number; readonly asset: number }): boolean =>
  store.contracts.some(({ listing }) => context.oracles.numbersOf(feed).includes(listing.feed) && listing.asset === asset);

type Opening = Input<"openContract"> & Pick<Contract, "isIsolated">;

export const openContract = (model: Model, input: Opening): Result =>
  model.context.venue.isApproved() ? list(model, input) : "notApproved";

function list(model: Model, { feed, asset, lot, sizeDecimals, tick, isIsolated, ...terms }: Opening): Result {
  const { store, context } = model;
  if (isIsolated && !context.changes.segregatedMargin) return "revisionTooLow";
  const source = context.oracles.feed(feed);
  const quote = context.markets.asset(asset);
  if (source === undefined) return "feedNotFound";
  if (quote === undefined || quote.unit === 0 || sizeDecimals > 18) return "badListing";
  const tickValue = scale(
    BigInt(tick) * BigInt(lot),
    context.bank.open({ asset }).decimals - quote.grainDigits - source.decimals - sizeDecimals,
  );
  if (tickValue === 0n || tickValue >= 2n ** 40n) return "badListing";
  if (isListed(model, { feed, asset })) return "contractExists";
  const pool = store.pools.find((each) => each.asset === asset) ?? addPool(model, quote);
  const listing = { feed, asset, lot, sizeDecimals, tick };
  if (!areTermsValid(model, { listing, pool }, terms)) return "badTerms";
  return addContract(model, { listing, terms, tickValue, pool, isIsolated });
}

export function addContract(
  model: Model,
  { listing, terms, tickValue, pool, isIsolated }: Pick<Contract, "listing" | "terms" | "tickValue" | "pool" | "isIsolated">,
): Result {
  const { store, context, limits } = model;
  const { feed, asset, lot } = listing;
  if (store.contracts.length >= limits.contractsMax) return "noRoom";
  const market = context.markets.openContract({ quote: asset, lot, tickValue: Number(tickValue) });
  if (market < 0) return "noRoom";
  const fund = fundOf(model, Math.min(...context.oracles.numbersOf(feed)), pool);
  const amounts = { mark: 0n, fundingSum: 0n, fundingPpm: 0n, dust: 0n, longs: 0n, forcedLots: 0n, floor: (3n * fund.cash) / 4n };
  const times = { validMs: 0, graceUntilMs: 0, breakerUntilMs: 0 };
  const contract: Contract = { market, listing, terms, tickValue, pool, fund, isIsolated, status: "stale", ...amounts, ...times };
  store.set(store, { contracts: [...store.contracts, contract] });
  putPosition(model, fund, positionOf(fund, contract));
  context.oracles.boundJumps({ feed, market }, terms.initialPpm);
  context.emit.contractOpened({ market, ...listing, tickValue, ...terms });
  if (isIsolated) context.emit.contractIsolated({ market });
  return "ok";
}

function addPool({ store }: Model, quote: { readonly asset: number; readonly unit: number; readonly grainDigits: number }): Pool {
  const totals = { liquidated: 0n, takenOver: 0n, bankrupt: 0n, fundPaid: 0n, deleveraged: 0n };
  const sizes = { unit: BigInt(quote.unit), grain: 10n ** BigInt(quote.grainDigits) };
  const pool = { asset: quote.asset, ...sizes, held: 0n, fees: 0n, allowance: 0n, allowanceMs: 0n, ...totals };
  store.set(store, { pools: [...store.pools, pool] });
  return pool;
}

function fundOf(model: Model, feed: number, pool: Pool): Account {
  const { store, context } = model;
  const known = store.funds.find((each) => each.feed === feed && each.account.pool === pool);
  if (known !== undefined) {
    model.reach("X45 fund outlives its contract");
    return known.account;
  }
  const id = { owner: context.bank.account, subaccount: store.funds.length + 1 };
  const account = addAccount(model, { id, slot: context.markets.openOwnSubaccount(id.subaccount), pool, mode: "fund" });
  store.set(store, { funds: [...store.funds, { feed, account }] });
  return account;
}

function areTermsValid({ store, context }: Model, { listing, pool }: Pick<Contract, "listing" | "pool">, terms: Terms): boolean {
  const { initialPpm, capUnits, takerPpm, makerPpm, rebatePpm } = terms;
  const others = store.contracts.filter(
    (each) => each.pool === pool && !context.oracles.numbersOf(listing.feed).includes(each.listing.feed),
  );
  const caps = (BigInt(capUnits) + sum(others, (each) => BigInt(each.terms.capUnits))) * pool.unit;
  const isRateValid = initialPpm >= Math.max(10_000, context.oracles.feed(listing.feed)?.jumpPpm ?? 0) && initialPpm <= 500_000;
  const areFeesValid =
    4 * Math.max(takerPpm, makerPpm) <= Math.min(40_000, initialPpm) && rebatePpm <= takerPpm && (makerPpm === 0 || rebatePpm === 0);
  return isRateValid && areFeesValid && caps <= 2n ** 50n;
}

function putTerms({ store, context }: Model, contract: Contract, terms: Terms): Result {
  store.set(contract, { terms });
  context.oracles.boundJumps({ feed: contract.listing.feed, market: contract.market }, terms.initialPpm);
  context.emit.termsSet({ market: contract.market, ...terms });
  return "ok";
}

export function setTerms(model: Model, { market, ...terms }: Input<"setTerms">): Result {
  if (!model.context.venue.isApproved()) return "notApproved";
  const contract = model.store.contractOf(market);
  if (contract === undefined) return "contractNotFound";
  if (!areTermsValid(model, contract, terms)) return "badTerms";
  if (contract.state !== undefined && terms.capUnits !== contract.terms.capUnits) setState(model, contract, { rateCapUnits: 0 });
  return putTerms(model, contract, terms);
}

export const setFeeTier = (model: Model, tier: Input<"setFeeTier">): Result =>
  model.context.venue.isApproved() ? setTier(model, tier) : "notApproved";

function setTier({ store, context }: Model, tier: Input<"setFeeTier">): Result {
  const { fromUnits, takerPpm, makerPpm, rebatePpm } = tier;
  if (!context.changes.derivativeFeeTiers) return "revisionTooLow";
  const areFeesValid = Math.max(takerPpm, makerPpm) <= 10_000 && rebatePpm <= takerPpm && (makerPpm === 0 || rebatePpm === 0);
  if (fromUnits === 0 || !areFeesValid) return "badTerms";
  const tiers = [...store.tiers.filter((each) => each.fromUnits !== fromUnits), tier];
  if (tiers.length > 8) return "noRoom";
  store.set(store, { tiers: tiers.sort((left, right) => left.fromUnits - right.fromUnits) });
  context.emit.feeTierSet(tier);
  return "ok";
}

export function removeFeeTier({ store, context }: Model, { fromUnits }: Input<"removeFeeTier">): Result {
  if (!context.venue.isApproved()) return "notApproved";
  const tiers = store.tiers.filter((each) => each.fromUnits !== fromUnits);
  if (tiers.length === store.tiers.length) return "badTerms";
  store.set(store, { tiers });
  // The row of the settings outlives the last tier.
  if (store.version > 1) store.set(store, { frozenUntilMs: store.frozenUntilMs ?? 0 });
  context.emit.feeTierRemoved({ fromUnits });
  return "ok";
}

export function lowerCap(model: Model, { market, capUnits }: Input<"lowerCap">): Result {
  const { venue, api } = model.context;
  if (!venue.isApproved() && !venue.isGuardian()) return "notGuardian";
  const contract = model.store.contractOf(market);
  if (contract === undefined) return "contractNotFound";
  if (capUnits >= contract.terms.capUnits) return "badTerms";
  venue.overtake(({ module, operation, payload }) => {
    if (!venue.isGuardian() || module !== api.id || operation !== api.operations.setTerms.number) return false;
    const waiting = api.operations.setTerms.decode(payload, 0) as Input<"setTerms">;
    const isFuture = model.context.changes.loweredCapOutlastsTick && model.store.contractOf(waiting.market) === undefined;
    return (waiting.market === market || isFuture) && waiting.capUnits > capUnits;
  });
  if (model.context.changes.loweredCapKeepsRate && !contract.state?.rateCapUnits)
    setState(model, contract, { rateCapUnits: contract.terms.capUnits });
  return putTerms(model, contract, { ...contract.terms, capUnits });
}

export function giveToFund(model: Model, { market, grains }: Input<"giveToFund">): Result {
  const { store, context } = model;
  const contract = store.contractOf(market);
  if (contract === undefined) return "contractNotFound";
  const { pool, fund, floor } = contract;
  if (grains === 0n || pool.held + grains >= HELD_END) return "badAmount";
  context.bank.take({ asset: pool.asset, amount: grains * pool.grain });
  addHeld(model, pool, grains);
  credit(model, fund, grains);
  store.set(contract, { floor: floor + (3n * grains) / 4n });
  context.emit.fundGiven({ market, from: context.sender.id, grains });
  return "ok";
}

export function collectFees(model: Model, { asset }: Input<"collectFees">): Result {
  const { store, context } = model;
  const pool = store.pools.find((each) => each.asset === asset);
  if (pool === undefined) return "wrongAsset";
  const grains = pool.fees;
  if (grains === 0n) return "badAmount";
  addHeld(model, pool, -grains);
  store.set(pool, { fees: 0n });
  context.bank.pay({ to: context.markets.parameters.venue, asset, amount: grains * pool.grain });
  context.emit.feesCollected({ asset, grains });
  return "ok";
}
