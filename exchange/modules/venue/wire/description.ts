/** Shows an announcement as the operation that it approves, in symbols and decimals. */

import { formatPercent, formatSteps, formatUnits, type Step, stepOfDecimals, trimZeros } from "../../../../types/assets/units.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { Admission, FeeLevel } from "../../../../types/markets/parameters.ts";
import type { ModuleApi, Values } from "../../../../types/modules/declaration.ts";
import { decodeFeeLevels } from "../../../types/markets/fee_levels.ts";
import { grainOf } from "../../../types/markets/listing.ts";
import { expiryNameOf } from "../../../types/markets/series_symbols.ts";
import { type Announced, decodeKeys, isVenueSlot, type VenueOperation, venueOperationOf } from "../../../types/venue/announcement.ts";
import { type Call, meaningOf } from "../../margin/earlier/wire.ts";
import { decodePayments, type Payment } from "../../margin/wire/repayments.ts";

interface Named {
  readonly symbol: string;
  readonly decimals: number;
}

/** What a chain calls its things. Each lookup returns undefined for one that it does not have. */
export interface ChainNames {
  readonly apis: readonly ModuleApi[];
  /** The assets that the markets have, and then those whose admission is announced. */
  readonly admissions: readonly Admission[];
  readonly orderUnitsMin: number;
  asset(asset: number): Named | undefined;
  market(market: number): string | undefined;
  pair?(market: number): Readonly<Record<"base" | "quote", { readonly asset: number }>> | undefined;
  feed(feed: number): Named | undefined;
}

export interface Description {
  /** Such as "margin.setTerms". */
  readonly operation: string;
  /** Every argument as a name and a text, such as ["initial", "20%"]. */
  readonly terms: Readonly<Record<string, string>>;
}

/** The operations whose only argument is a number of seconds, and the name under which it is shown. */
const DURATION_NAMES: Readonly<Record<string, string>> = { "margin.setProfitWait": "profitWait", "margin.freezeProfits": "profitFreeze" };

export function describeAnnouncement(announced: Announced, names: ChainNames): Description {
  const onMarkets = venueOperationOf(announced);
  if (onMarkets !== undefined) return { operation: `markets.${onMarkets.type}`, terms: termsOnMarkets(onMarkets, names) };
  const api = isVenueSlot(announced) ? undefined : names.apis.find(({ id }) => id === announced.module);
  const layout = Object.values(api?.operations ?? {})[announced.operation];
  const values = layout?.bytes === announced.payload.length ? layout.decode(announced.payload, 0) : undefined;
  if (values === undefined)
    return { operation: `module ${announced.module}, operation ${announced.operation}`, terms: { payload: toHex(announced.payload) } };
  const sent = { name: layout?.name, input: values };
  const { name, input } = api?.name === "margin" ? meaningOf(sent as Call) : sent;
  return describeCall(`${api?.name}.${name}`, input, names);
}

function describeCall(operation: string, values: Values, names: ChainNames): Description {
  const duration = DURATION_NAMES[operation];
  if (duration !== undefined) return { operation, terms: { [duration]: `${values.seconds} s` } };
  const payments = operation === "margin.repayFromFund" ? decodePayments(values.payments as Uint8Array) : undefined;
  if (payments !== undefined) return { operation, terms: repaymentTermsOf(values, payments, names) };
  const tiers = operation === "venue.setSpotFees" ? decodeFeeLevels(values.tiers as Uint8Array) : undefined;
  if (tiers !== undefined) return { operation, terms: Object.fromEntries(tiers.map(tierTermOf)) };
  const pair = operation === "venue.setSpotTick" ? names.pair?.(values.market as number) : undefined;
  if (pair !== undefined) {
    const steps = values as Readonly<Record<"market" | "lot" | "tickValue", number>>;
    return { operation, terms: termsOnMarkets({ type: "marketOpen", ...steps, base: pair.base.asset, quote: pair.quote.asset }, names) };
  }
  const terms = Object.keys(values).flatMap((field) =>
    field === "sizeDecimals" || field === "priceDecimals" ? [] : [termOf(field, values, names)],
  );
  return { operation, terms: Object.fromEntries(terms) };
}

const tierTermOf = ({ fromUnits, takerPpm, makerPpm }: FeeLevel, at: number): readonly [string, string] => [
  `tier${at + 1}`,
  `from ${fromUnits}: taker ${formatPercent(takerPpm)}, maker ${formatPercent(makerPpm)}`,
];

/** X283: the keys and the guardian must see who gets what. */
function repaymentTermsOf({ market, asset }: Values, payments: readonly Payment[], names: ChainNames): Description["terms"] {
  const named = names.asset(asset as number);
  const admitted = names.admissions.find((each) => each.asset === asset);
  const money = (grains: bigint): string =>
    named && admitted ? `${stepsText(grains, grainOf({ ...named, ...admitted }))} ${named.symbol}` : `${grains} grains of asset ${asset}`;
  const lines = payments.map(({ owner, subaccount, grains }, at) => [
    `payment${at + 1}`,
    `${money(BigInt(grains))} to ${owner}/${subaccount}`,
  ]);
  const total = money(payments.reduce((sum, { grains }) => sum + BigInt(grains), 0n));
  return { market: marketText(market as number, names), total, ...Object.fromEntries(lines) };
}

/** The admissions among these announcements, which later ones may rely on. */
export const announcedAdmissionsOf = (announcements: readonly Announced[]): readonly Admission[] =>
  announcements.map(venueOperationOf).flatMap((operation) => (operation?.type === "assetAdmit" ? [operation] : []));

function termsOnMarkets(operation: VenueOperation, names: ChainNames): Description["terms"] {
  if (operation.type === "marketSet") {
    const { market, state, batchMs = 0, auctionAtMs = 0 } = operation;
    const auctions = {
      ...(batchMs === 0 ? {} : { auctions: `every ${batchMs} ms` }),
      ...(auctionAtMs === 0 ? {} : { auctionAt: `${auctionAtMs} ms since 1970` }),
    };
    return { market: marketText(market, names), state, ...auctions };
  }
  if (operation.type === "assetAdmit") {
    const { symbol = `${operation.asset}`, decimals = 0 } = names.asset(operation.asset) ?? {};
    const grain = grainOf({ decimals, grainDigits: operation.grainDigits });
    return {
      asset: symbol,
      step: stepsText(1n, grain),
      minimum: stepsText(BigInt(operation.unit) * BigInt(names.orderUnitsMin), grain),
    };
  }
  const [base, quote] = [operation.base, operation.quote].map((asset) => {
    const [named, admitted] = [names.asset(asset), names.admissions.find((each) => each.asset === asset)];
    return named && admitted && { symbol: named.symbol, ...grainOf({ ...named, ...admitted }) };
  });
  const number = operation.market === 0 ? {} : { number: `${operation.market}` };
  const { lot, tickValue } = operation;
  if (base === undefined || quote === undefined || lot === 0)
    return { market: `${operation.base}/${operation.quote}`, lot: `${lot} grains`, tickValue: `${tickValue} grains`, ...number };
  const tick = { numerator: quote.numerator * base.denominator, denominator: quote.denominator * base.numerator * BigInt(lot) };
  return {
    market: `${base.symbol}/${quote.symbol}`,
    tick: stepsText(BigInt(tickValue), tick),
    lot: stepsText(BigInt(lot), base),
    ...number,
  };
}

/** Goes by the names that the declarations of this release give their fields. Any other field is shown as it is. */
function termOf(field: string, values: Values, names: ChainNames): readonly [string, string] {
  const value = values[field];
  if (value instanceof Uint8Array) {
    const isAccounts = (field === "keys" || field === "reporters") && value.length % 32 === 0;
    return [field, isAccounts ? decodeKeys(value).join(" ") : toHex(value)];
  }
  if (typeof value !== "number") return [field, String(value)];
  const { feed, sizeDecimals, priceDecimals } = values;
  if ((field === "tick" || field === "price") && typeof priceDecimals === "number") return [field, formatUnits(value, priceDecimals)];
  const prices = typeof feed === "number" ? names.feed(feed) : undefined;
  if (field.endsWith("Ppm")) return [field.slice(0, -3), formatPercent(value)];
  if (field === "lastDayMs") return ["lastDay", `${expiryNameOf(value)} UTC`];
  if (field === "market") return [field, marketText(value, names)];
  if (field === "asset") return [field, names.asset(value)?.symbol ?? `${value}`];
  if (field === "feed" && prices !== undefined) return [field, prices.symbol];
  if (field === "tick" && prices !== undefined) return [field, stepsText(BigInt(value), stepOfDecimals(prices.decimals))];
  return [field, field === "lot" && typeof sizeDecimals === "number" ? formatUnits(value, sizeDecimals) : `${value}`];
}

const stepsText = (count: bigint, step: Step): string => trimZeros(formatSteps(count, step));

const marketText = (market: number, names: ChainNames): string => names.market(market) ?? `${market}`;
