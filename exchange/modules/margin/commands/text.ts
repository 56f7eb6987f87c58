/** The output of the margin commands. */

import type {
  AccountAtRisk,
  ContractView,
  HealthView,
  MarketInfo,
  OpenOrderView,
  PositionPreview,
  PositionView,
  RiskView,
  TriggerView,
} from "../../../../client/index.ts";
import { formatDuration } from "../../../../command/duration.ts";
import { formatTable } from "../../../../command/result.ts";
import type { ProfitTermsView, WithdrawalsView } from "../client/profits.ts";
import type { BackstopView, MarginNotice, ProvenPosition } from "../client/reads.ts";
import { bandNameOf, HEALTH_WORDS, TRIGGER_WORDS } from "../client/views.ts";

const NONE = "-";
const NO_CONTRACTS = "No perpetual is listed. The venue lists one with: sealstone perp contract open BTC/USD --tick 0.5 --lot 0.001";

export const timeOf = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+Z$/, "Z");

/** The columns from `numbersFrom` on are aligned to the right. */
export function table(heads: readonly string[], rows: readonly (readonly (string | number | undefined)[])[], numbersFrom: number): string {
  const right = heads.map((_, column) => column).slice(numbersFrom);
  return formatTable([heads, ...rows.map((row) => row.map((cell) => String(cell ?? NONE)))], { right });
}

const statusOf = ({ status, untilMs }: ContractView): string => (untilMs === undefined ? status : `${status} until ${timeOf(untilMs)}`);

export function describeContracts(contracts: readonly ContractView[]): string {
  if (contracts.length === 0) return NO_CONTRACTS;
  const heads = ["contract", "in", "status", "mark", "funding/8h", "initial", "maintenance", "tick", "lot", "taker", "maker"];
  const rows = contracts.map((each) => {
    const { symbol, quote, mark, fundingRate, currentInitialRate, maintenanceRate, tick, lot, takerFee, makerFee } = each;
    return [symbol, quote, statusOf(each), mark, fundingRate, currentInitialRate, maintenanceRate, tick, lot, takerFee, makerFee];
  });
  const coarse = contracts.filter(({ isTickTooCoarse }) => isTickTooCoarse);
  const notes = coarse.map(({ symbol }) => `The tick of ${symbol} is too coarse for its margin rate, so positions can only shrink.`);
  const isolated = contracts.flatMap(({ symbol, isIsolated }) =>
    isIsolated ? `${symbol} is isolated, and has a margin account of its own: sealstone perp deposit 1000 --for ${symbol}` : [],
  );
  return [table(heads, rows, 3), ...isolated, ...notes].join("\n");
}

export function describePositions(positions: readonly PositionView[]): string {
  if (positions.length === 0) return "no positions";
  const rows = positions.map(({ symbol, side, size, entryPrice, mark, liquidationPrice, profit, fundingPaid }) => {
    return [symbol, side, size, entryPrice, mark, liquidationPrice, profit, fundingPaid];
  });
  return table(["contract", "side", "size", "entry", "mark", "liquidation", "profit", "funding paid"], rows, 2);
}

export function describeProven({ symbol, side, size, entryPrice, height, timeMs }: ProvenPosition): string {
  const position = side === "none" ? "no position" : `${side} ${size} from ${entryPrice}`;
  return `${symbol}: ${position}, proven at height ${height}, ${timeOf(timeMs)}`;
}

export function describeTrigger(trigger: TriggerView): string {
  const { id, kind, side, size, symbol, triggerPrice, limit, reduceOnly, rests, followsPosition } = trigger;
  const terms = `when the mark reaches ${triggerPrice}, limit ${limit}${rests === true ? ", rests" : ""}${reduceOnly ? ", reduce-only" : ""}`;
  return `${TRIGGER_WORDS[kind]} ${id}: ${side} ${size} ${symbol} ${terms}${followsPosition === true ? ", follows the position" : ""}`;
}

export function describePreview({ base, quote }: MarketInfo, preview: PositionPreview): string {
  const { size, price, value, sizeMax, isCovered, fee, position, initialMargin, leverage, liquidationPrice } = preview;
  return formatTable([
    ["Value", `${value} ${quote.symbol} for ${size} ${base.symbol} at the limit of ${price}`],
    ["Largest order", `${sizeMax} ${base.symbol}${isCovered ? "" : ", so this one is too large"}`],
    ["Fee", `${fee} ${quote.symbol}`],
    ["Position afterwards", `${position} ${base.symbol}`],
    ["Initial margin", `${initialMargin} ${quote.symbol}`],
    ["Leverage", leverage ?? NONE],
    ["Liquidation price", liquidationPrice ?? NONE],
  ]);
}

export function describeHealth(health: HealthView, orders: readonly OpenOrderView[]): string {
  const { asset, topUp, backstop } = health;
  const amounts = [
    ["equity", health.equity],
    ["initial margin", health.initialMargin],
    ["maintenance margin", health.maintenanceMargin],
    ["available", health.available],
    ["withdrawable", health.withdrawable],
  ];
  const facts = [
    ...amounts.map(([name = "", amount]) => [name, `${amount} ${asset}`]),
    ["health", health.health === undefined ? NONE : `${health.health} (liquidation begins below 1)`],
    ["leverage", health.leverage ?? NONE],
    ...(health.products === undefined ? [] : [["venue's margin", "segregated"]]),
    ...(topUp === undefined ? [] : [["top-up", `up to ${topUp.limit} ${asset} from subaccount ${topUp.source}`]]),
    ...(backstop === undefined ? [] : [["backstop", `takes up to ${backstop} ${asset}`]]),
  ];
  const open = orders.map(({ id, layer, side, size, symbol, price }) => {
    return `${layer === undefined ? `order ${id}` : `quote ${layer}`}: ${side} ${size} ${symbol} at ${price}`;
  });
  return [
    `Subaccount ${health.subaccount}, ${health.mode} margin: ${HEALTH_WORDS[health.status]}\n${formatTable(facts)}`,
    describePositions(health.positions),
    [...open, ...health.triggers.map(describeTrigger)].join("\n") || "no orders",
  ].join("\n\n");
}

const CLOSED = {
  takeover: "taken over",
  bankrupt: "passed to the insurance fund",
  deleveraged: "deleveraged",
  settled: "settled",
} as const;

function noticeText(notice: MarginNotice): string {
  if (notice.type === "called") return `collateral call: equity ${notice.equity}, maintenance margin ${notice.maintenanceMargin}`;
  if (notice.type === "toppedUp") return `topped up with ${notice.amount} from subaccount ${notice.source}`;
  const { type, side, size, symbol, price } = notice;
  if (type === "liquidating") return `liquidation: an order to ${side} ${size} ${symbol}, limit ${price}`;
  return `${CLOSED[type]}: ${side === "buy" ? "bought" : "sold"} ${size} ${symbol} at ${price}`;
}

export function describeNotices(notices: readonly (MarginNotice & { readonly subaccount?: number })[]): string {
  const lines = notices.map((each) => {
    const where = each.subaccount === undefined ? "" : ` (subaccount ${each.subaccount})`;
    return `${each.height}  ${timeOf(each.timeMs)}  ${noticeText(each)}${where}`;
  });
  return lines.join("\n") || "no calls and no liquidations";
}

export function describeAccounts(accounts: readonly AccountAtRisk[]): string {
  const rows = accounts.map((each) => [
    each.owner,
    each.subaccount,
    each.distance,
    each.health,
    each.equity,
    `${each.value} ${each.asset}`,
  ]);
  return table(["account", "subaccount", "distance", "health", "equity", "positions"], rows, 1);
}

export function describeBackstops(backstops: readonly BackstopView[]): string {
  if (backstops.length === 0) return "no backstops";
  const rows = backstops.map(({ owner, subaccount, cap, strength, asset }) => [
    owner,
    subaccount,
    `${cap} ${asset}`,
    `${strength} ${asset}`,
  ]);
  return table(["account", "subaccount", "cap", "strength"], rows, 1);
}

/** A row of a table. Undefined on a chain of revision 0. */
function describeProfitTerms({ waitSeconds, frozenUntilMs }: ProfitTermsView): string[] | undefined {
  if (waitSeconds === undefined) return undefined;
  const frozen = frozenUntilMs === undefined ? "" : `, and is frozen until ${timeOf(frozenUntilMs)}`;
  return ["profit waits", `${formatDuration(1_000 * waitSeconds)} to ${formatDuration(2_000 * waitSeconds)}${frozen}`];
}

export function describeRisk(risk: RiskView, terms: ProfitTermsView): string {
  const { asset, contracts, bands, accounts, totals, held, fees, allowance } = risk;
  const rows = contracts.map((each) => {
    const { symbol, openInterest, openInterestValue, cap, fund } = each;
    return [symbol, statusOf(each), openInterest, openInterestValue, cap, fund.equity, fund.floor, fund.size];
  });
  const counts = bands.map((band, at) => [bandNameOf(bands, at), band.accounts, band.value]);
  const facts = [
    ["liquidation fills", `${totals.liquidated}`],
    ["takeovers", `${totals.takenOver}`],
    ["bankruptcies", `${totals.bankrupt}, which cost the funds ${totals.fundPaid} ${asset}`],
    ["deleveraged positions", `${totals.deleveraged}`],
    ["margin held", `${held} ${asset}`],
    describeProfitTerms(terms) ?? ["withdrawal allowance", `${allowance} ${asset}`],
    ["uncollected fees", `${fees} ${asset}`],
  ];
  return [
    table(["contract", "status", "open interest", `in ${asset}`, "cap", "fund", "floor", "fund's position"], rows, 2),
    table(["distance to liquidation", "accounts", `positions in ${asset}`], counts, 1),
    ...(accounts.length === 0 ? [] : [describeAccounts(accounts)]),
    formatTable(facts),
  ].join("\n\n");
}

export function describeWithdrawals({ asset, withdrawable, releases, ...terms }: WithdrawalsView): string {
  const later = releases.map(({ amount, atMs }) => [`from ${timeOf(atMs)}`, `${amount} ${asset} more`]);
  const rule = describeProfitTerms(terms) ?? ["profit", "shares an allowance that refills in eight hours"];
  return formatTable([["now", `${withdrawable} ${asset}`], ...later, rule]);
}
