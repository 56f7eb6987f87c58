/** The model as a module that a ledger can run beside margin's model, and the rules that that one asks for (X93, X96). */

import { decoded, type Handlers, implement, type ModuleState } from "../../../../../ledger/modules/interface.ts";
import { MARKET_CODES } from "../../../../../types/markets/codes.ts";
import {
  equityOf,
  isCovered,
  lotNotionalOf,
  max,
  min,
  roomOf,
  rulesOf,
  sharersOf,
  sum,
  weightOf,
} from "../../../margin/sim/model/amounts.ts";
import { isInterrupted } from "../../../margin/sim/model/announcements.ts";
import type { Account, Contract, SeriesRules } from "../../../margin/sim/model/store.ts";
import { options } from "../../api.ts";
import type { OptionsLimits } from "../../limits.ts";
import * as cover from "./cover.ts";
import { displace } from "./displacement.ts";
import { list, report, settleExpiry } from "./listing.ts";
import { endSecond, planMoves, settleDue } from "./marks.ts";
import * as portfolio from "./portfolio.ts";
import { type Context, hasCeiling, type Input, isPortfolio, type Model, OwnStore, type Result, termsOf } from "./store.ts";
import { joinVault, leaveVault, openVault, vaultAllowsFill, vaultCovers, vaultRefusalOf } from "./vaults.ts";

type Name = keyof typeof options.operations;

const OPERATIONS: { readonly [N in Name]: (model: Model, input: Input<N>) => Result } = {
  list,
  report,
  settleExpiry,
  openVault,
  joinVault,
  leaveVault,
  listWithCeiling: list,
};

const UNBOUNDED = 2 ** 30;

export class OptionsModel {
  readonly state: ModuleState;
  /** How often it took each branch, and gave each result of an operation. */
  readonly reached = new Map<string, number>();
  /** Undefined until the module is active. */
  model: Model | undefined;

  constructor(limits: OptionsLimits) {
    const reach = (name: string): void => void this.reached.set(name, (this.reached.get(name) ?? 0) + 1);
    this.state = implement(options, (context: Context) => {
      // UP6: every plan creates the module anew, and the series keep their rules.
      const model: Model = Object.assign(this.model ?? { own: new OwnStore(), limits, reach }, { context, margin: context.margin });
      this.model = model;
      // X501: an announced settlement waits for its perpetual.
      context.venue.addWaitCondition(({ module, operation, payload }) => {
        const layout = options.operations.settleExpiry;
        const isSettlement = module === options.id && operation === layout.number;
        return isSettlement && isInterrupted(context.margin, layout.decode(payload, 0)?.perpetual ?? 0);
      });
      const handlerOf = <N extends Name>(name: N) =>
        decoded(context, name, (input) => {
          const result = OPERATIONS[name](model, input as Input<N>);
          if (name === "list" || name === "listWithCeiling") shareOpenInterest(model);
          reach(`${name}: ${result}`);
          return result;
        });
      const handlers = (Object.keys(OPERATIONS) as Name[]).map((name) => [name, handlerOf(name)]);
      const unanswered = (): undefined => undefined;
      return {
        operations: Object.fromEntries(handlers) as Handlers<typeof options>["operations"],
        queries: { expiries: unanswered, chain: unanswered, portfolio: unanswered, vaults: unanswered, vault: unanswered },
        work: { operation: UNBOUNDED, beginBlock: UNBOUNDED },
        activate: () => context.margin.store.set(context.margin.store, { rules: rulesFor(model) }),
        beginBlock: () => settleDue(model),
      };
    });
  }
}

/** Makes series count in the open interest of their perpetual (X152). */
function shareOpenInterest(model: Model): void {
  const { store } = model.margin;
  for (const perpetual of store.contracts) {
    const all = (): Contract[] => [
      perpetual,
      ...store.series.filter((series) => termsOf(series).perpetual === perpetual && !hasCeiling(series)),
    ];
    store.set(perpetual, { sharers: () => (model.context.changes.oneOpenInterest ? all() : undefined) });
  }
}

function rulesFor(model: Model): SeriesRules {
  return {
    maintenanceOf: (account, pricesOf) => (account.isVault || isCovered(account) ? 0n : portfolio.maintenanceOf(model, account, pricesOf)),
    initialOf(account, longsOf) {
      if (account.isVault) return 0n;
      return isCovered(account) ? cover.lockedOf(model, account) : portfolio.initialOf(model, account, longsOf);
    },
    coverOf: cover.coverOf,
    coverStands: (after, fill) => cover.stands(model, after, fill),
    isAlone: (account, contract) => !hasCeiling(contract) && portfolio.isOutsidePortfolio(account, contract),
    findPortfolioError: (account) => findPortfolioError(model, account),
    refusalOf(account, series, order) {
      if (series.mark === 0n || series.status === "settling") return MARKET_CODES.marketClosed;
      if (series.pool !== account.pool) return MARKET_CODES.freeTooLow;
      const reason = hasCeiling(series) ? undefined : findPortfolioError(model, account);
      if (reason !== undefined) return MARKET_CODES[reason === "noRoom" ? "noRoom" : "freeTooLow"];
      return account.isVault ? vaultRefusalOf(model, account, series, order) : 0;
    },
    covers(account, position, order) {
      if (account.isVault) return vaultCovers(model, account, position, order.lots);
      return (hasCeiling(position.contract) ? cover : portfolio).covers(model, account, position, order);
    },
    vaultStands: (account, series, fill) => vaultAllowsFill(model, account, series, fill),
    capLotsOf: (series) => capLotsOf(model, series),
    planMoves: (perpetuals) => planMoves(model, perpetuals),
    endSecond() {
      endSecond(model);
      displace(model);
    },
  };
}

function findPortfolioError(model: Model, account: Account): "noRoom" | "marginTooLow" | undefined {
  if (rulesOf(account) !== undefined) return undefined;
  const isFull = model.margin.store.traders.filter(isPortfolio).length >= model.limits.portfoliosMax;
  if (!isFull && equityOf(account) >= 1_000n * account.pool.unit) return undefined;
  model.reach(isFull ? "X96 no place" : "X96 too little to begin");
  return isFull ? "noRoom" : "marginTooLow";
}

function capLotsOf({ margin }: Model, series: Contract): bigint {
  if (margin.store.segregation !== undefined && !hasCeiling(series)) return series.longs;
  const usedBy = (isMeant: (other: Contract) => boolean): bigint =>
    sum(margin.store.series.filter(isMeant), (other) => other.longs * lotNotionalOf(other));
  const ofPerpetual =
    BigInt(series.terms.capUnits) * series.pool.unit - usedBy((other) => termsOf(other).perpetual === termsOf(series).perpetual);
  const own = sharersOf(series) === undefined ? ofPerpetual / lotNotionalOf(series) : roomOf(series) / weightOf(series);
  const ofAsset = (2n ** 48n - usedBy(({ pool }) => pool === series.pool)) / lotNotionalOf(series);
  return min(2n ** 32n - 1n, series.longs + max(0n, hasCeiling(series) ? ofAsset : min(own, ofAsset)));
}
