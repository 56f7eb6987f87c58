/** The model's work after the transactions of a block: backstops (X44), forced orders (X43, X45) and triggers (X70). */

import { type BestPrice, type Clearing, ORDER_FLAGS, type SendOrder } from "../../../markets/state/service.ts";
import * as amounts from "./amounts.ts";
import {
  abs,
  activePositionsOf,
  descending,
  divideUp,
  equityOf,
  forcedLotsOf,
  freeMarginOf,
  isBelowMaintenance,
  lotNotionalOf,
  MILLION,
  max,
  min,
  positionOf,
} from "./amounts.ts";
import { sideOf } from "./changes.ts";
import { topUp } from "./losses.ts";
import { orderRules } from "./orders.ts";
import { contractsOf, holdsCovered, lineNameOf, offeredContractsOf } from "./products.ts";
import type { Account, Contract, Model, Position } from "./store.ts";
import { fundDiscountOf, isOpenToTakeover, type Parties, saleableOf, type Taken, takeFromFund, takeOver } from "./takeovers.ts";
import { fire, type Held, selectTriggers } from "./triggers.ts";
import { setField } from "./version_1.ts";

interface Queued {
  readonly account: Account;
  readonly contract: Contract;
}

export const strengthOf = (model: Model, account: Account, offer = account.offer): bigint =>
  amounts.mayHold(model, account, 1) && !holdsCovered(model, account) ? min(offer, freeMarginOf(account)) : 0n;

export function liquidationRules(model: Model): Pick<Clearing, "beforeTrading" | "forcedOrders" | "triggeredOrders"> {
  let forced: readonly Queued[] = [];
  let fired: readonly Held[] = [];
  return {
    beforeTrading(best) {
      forced = selectForLiquidation(model, best);
      fired = selectTriggers(model, best);
    },
    forcedOrders(market, send) {
      model.store.begunLots.clear();
      for (const queued of forced) if (queued.contract.market === market) sendLiquidationOrder(model, queued, send);
    },
    triggeredOrders(market, send) {
      const { accept } = orderRules(model);
      for (const held of fired) if (held.trigger.market === market) fire(model, held, { accept, send });
    },
  };
}

/** Returns the funds, and then the accounts, that the backstops have left for the book. */
function selectForLiquidation(model: Model, bestOf: BestPrice): readonly Queued[] {
  const { store, limits } = model;
  const { changes } = model.context;
  const second = Math.floor(model.context.block.timeMs / 1_000);
  const lines = linesOf(model);
  const queue: Queued[] = [];
  for (const contract of store.contracts) {
    const { fund } = contract;
    const forSale = fund.positions.filter((each) => each.size !== 0n && amounts.canFundTrade(model, each.contract));
    const isSelected = fund.selectedSecond !== second && forSale.length > 0;
    const value = amounts.countedOf(model, fund.positions);
    if (changes.growingDiscount)
      setField(model, fund, "agedNotional", min(value, fund.agedNotional + (isSelected ? divideUp(value, 5n) : 0n)));
    if (!isSelected) continue;
    setField(model, fund, "selectedSecond", second);
    for (const { contract: held } of forSale) {
      askInTurn(model, lines.get(lineNameOf(fund, [held])) ?? [], {
        hasSeries: held.series !== undefined,
        isNeeded: () => saleableOf(model, held) > 0n,
        ask: (each) =>
          changes.partialBackstops && fitting(model, each, [positionOf(fund, held)]).length === 0 ? 0n : buyFromFund(model, each, held),
      });
      queue.push({ account: fund, contract: held });
    }
  }
  const due = store.traders
    .filter((account) => account.selectedSecond !== second && isBelowMaintenance(account) && activePositionsOf(model, account).length > 0)
    .map((account) => ({ account, rank: (1_024n * equityOf(account)) / amounts.maintenanceOf(account) }))
    .sort((left, right) => descending(right.rank, left.rank));
  if (due.length > limits.forcedMax) model.reach("X43 accounts wait");
  const waiting = due.map(({ account }) => account);

  const large = waiting.filter(isLarge).sort((left, right) => left.selectedSecond - right.selectedSecond);
  const small = waiting.filter((account) => !isLarge(account));
  if (changes.everyAccountLiquidates && small.length > limits.forcedMax) {
    const waitOf = ({ selectedSecond }: Account): number => Math.min(3_600, second - selectedSecond);
    small.push(...small.splice(Math.floor(limits.forcedMax / 2)).sort((left, right) => waitOf(right) - waitOf(left)));
  }
  const groups = changes.liquidationTurns ? [large, small] : [waiting];
  const unitsOf = (account: Account): bigint => min(2n ** 26n, amounts.maintenanceOf(account) / account.pool.unit);
  const byMargin = changes.everyAccountLiquidates ? small.slice(limits.forcedMax) : [];
  byMargin.sort((left, right) => descending(unitsOf(left), unitsOf(right)) || left.slot - right.slot);
  for (const account of [...groups.flatMap((group) => group.slice(0, limits.forcedMax)), ...byMargin.slice(0, limits.largeForcedMax)]) {
    const hasSeries = amounts.rulesOf(account) !== undefined;
    const isOverdue = changes.overdueTakeovers && hasSeries && account.selectedSecond + 30 >= second;
    const triesAll = changes.everyPositionLiquidates && account.selectedSecond + 30 >= second;
    setField(model, account, "selectedSecond", second);
    if (model.context.changes.boundedTrading) topUp(model, account, (contract) => contract);
    const isNeeded = (): boolean => isOpenToTakeover(model, account, isOverdue);
    const whole = { hasSeries, ask: (taker: Account) => takeShare(model, { taker, target: account }, activePositionsOf(model, account)) };
    askInTurn(model, lines.get(lineNameOf(account, contractsOf(model, account))) ?? [], {
      isNeeded,
      ...(changes.partialBackstops ? inParts(model, { target: account, isOverdue }) : whole),
    });
    const [largest, ...others] = activePositionsOf(model, account)
      .map((position) => ({ contract: position.contract, margin: forcedMarginOf(account, position) }))
      .filter(({ margin }) => margin > 0n)
      .sort((left, right) => descending(left.margin, right.margin));
    if (hasSeries && isBelowMaintenance(account)) model.reach(largest ? "X98 forced order of a portfolio" : "X98 no forced order helps");
    if (largest !== undefined && isBelowMaintenance(account)) queue.push({ account, contract: largest.contract });
    for (const { contract } of triesAll && isBelowMaintenance(account) ? others : []) {
      if (hasMarket(bestOf, positionOf(account, contract))) queue.push({ account, contract });
    }
  }
  return queue;
}

const isLarge = (account: Account): boolean => amounts.rulesOf(account) !== undefined || account.positions.length >= 16;

/** X153. A backstop that takes 0 stays in the line. */
function inParts(model: Model, { target, isOverdue = false }: Omit<Parties, "taker">): Omit<Asking, "isNeeded"> {
  let relieving: readonly Contract[] | undefined;
  const ask = (taker: Account): Taken => {
    let positions = activePositionsOf(model, target);
    if (amounts.rulesOf(target) !== undefined && amounts.rulesOf(taker) === undefined) {
      relieving ??= positions.filter((each) => !each.contract.series && forcedMarginOf(target, each) > 0n).map(({ contract }) => contract);
      positions = positions.filter(({ contract }) => relieving?.includes(contract));
    }
    positions = fitting(model, taker, positions);
    if (positions.length === 0 || taker === target) return 0n;
    const taken = takeShare(model, { taker, target, isOverdue }, positions);
    return typeof taken === "string" && isLarge(target) ? 0n : taken;
  };
  return { hasSeries: false, ask };
}

function fitting(model: Model, taker: Account, positions: readonly Position[]): readonly Position[] {
  const places = taker.mode === "isolated" ? 1 : model.limits.accountPositionsMax;
  const held = new Set(taker.positions.map(({ contract }) => contract));
  for (const position of positions.toSorted((left, right) =>
    descending(amounts.countedOf(model, [left]), amounts.countedOf(model, [right])),
  )) {
    const isSmall = amounts.countedOf(model, [position]) < 1_000n * taker.pool.unit;
    if (held.size < (isSmall ? places / 2 : places)) held.add(position.contract);
  }
  return positions.filter(({ contract }) => held.has(contract));
}

/** By what X43 chooses: the position's margin, or (X98) what its forced order would take off a portfolio's. */
function forcedMarginOf(account: Account, { contract, size }: Position): bigint {
  if (amounts.rulesOf(account) === undefined) return amounts.maintenanceOfLots(contract, size);
  const after = amounts.withLots(account, contract, (size > 0n ? -1n : 1n) * forcedLotsOf(contract, size));
  return amounts.isOption(contract) ? 0n : amounts.maintenanceOf(account) - amounts.maintenanceOf(after);
}

/** X271: whether the other side of the book has a price within the discount. */
function hasMarket(bestOf: BestPrice, { contract, size }: Position): boolean {
  const best = BigInt(bestOf(contract.market, size < 0n));
  const discount = amounts.discountOf(contract);
  return best > 0n && (size > 0n ? best >= contract.mark - discount : best <= contract.mark + discount);
}

function linesOf(model: Model): ReadonlyMap<string, Account[]> {
  const backstops = model.store.accounts.filter(({ offer }) => offer > 0n);
  const groups = Map.groupBy(backstops, (account) => lineNameOf(account, offeredContractsOf(model, account)));
  return new Map(Array.from(groups, ([name, own]) => [name, lineOf(model, own)]));
}

function lineOf(model: Model, backstops: readonly Account[]): Account[] {
  const { limits, context } = model;
  const offers = backstops
    .map((account) => ({ account, strength: strengthOf(model, account) }))
    .filter(({ strength }) => strength > 0n)
    .sort((left, right) => descending(left.strength, right.strength));
  if (offers.length > limits.backstopsMax) model.reach("X44 only the strongest");
  const line = offers.slice(0, limits.backstopsMax).map(({ account }) => account);
  const first = context.block.height % line.length;
  return [...line.slice(first), ...line.slice(0, first)];
}

interface Asking {
  readonly hasSeries: boolean;
  isNeeded(): boolean;
  ask(backstop: Account): Taken;
}

function askInTurn(model: Model, line: Account[], { hasSeries, isNeeded, ask }: Asking): void {
  for (let turns = line.length; turns > 0 && isNeeded(); turns--) {
    const backstop = line.shift() as Account;
    const isPassedOver = hasSeries && amounts.rulesOf(backstop) === undefined;
    if (isPassedOver) model.reach("X98 backstop without series");
    const taken = isPassedOver ? 0n : ask(backstop);
    if (typeof taken === "string") {
      model.reach("X44 backstop takes nothing");
      continue;
    }
    model.store.set(backstop, { offer: backstop.offer - taken });
    line.push(backstop);
  }
}

function buyFromFund(model: Model, backstop: Account, contract: Contract): Taken {
  const value = lotNotionalOf(contract);
  const rate = contract.series === undefined ? amounts.initialRateOf(contract) : MILLION;
  const counted = amounts.countedOf(model, [{ contract, size: positionOf(contract.fund, contract).size > 0n ? 1n : -1n }]);
  const lots = min(backstop.offer / counted, (freeMarginOf(backstop) * MILLION) / (rate * value));
  const taken = takeFromFund(model, backstop, contract, lots);
  if (typeof taken === "bigint") model.reach("X45 backstop buys from the fund");
  return taken;
}

function takeShare(model: Model, parties: Parties, positions: readonly Position[]): Taken {
  const { taker, target } = parties;
  const need = amounts.initialOf(
    amounts.withoutOrders(amounts.rulesOf(target) && amounts.rulesOf(taker) ? target : { ...target, positions }),
  );
  const value = amounts.notionalOf(positions);
  const maintenance = amounts.maintenanceOf(target);
  const restoring = max(
    (3n * MILLION * (maintenance - equityOf(target))) / maintenance + 20_000n,
    (2_000n * target.pool.unit * MILLION) / value,
  );
  const share = min(
    MILLION,
    (taker.offer * MILLION) / amounts.countedOf(model, positions),
    (freeMarginOf(taker) * MILLION) / need,
    parties.isOverdue ? restoring : MILLION,
  );
  let taken = takeOver(model, parties, share, positions);
  for (const divisor of model.context.changes.partialBackstops ? [2n, 4n, 8n] : []) {
    if (taken === "marginTooLow" || taken === "notOpenToTakeover") taken = takeOver(model, parties, share / divisor, positions);
  }
  if (typeof taken === "bigint") model.reach("X44 backstop takes over");
  return taken;
}

function sendLiquidationOrder(model: Model, { account, contract }: Queued, send: SendOrder): void {
  const { size } = positionOf(account, contract);
  const isFund = account.mode === "fund";
  if (size === 0n || !(isFund || isBelowMaintenance(account))) return;
  const lots = forcedLotsOf(contract, size);
  const affordable = (isFund ? amounts.aboveFloorOf(contract) : equityOf(account)) / (abs(size) * contract.tickValue);
  const distance = min(isFund ? fundDiscountOf(model, contract) : amounts.discountOf(contract), affordable);
  if (affordable < amounts.discountOf(contract)) model.reach("X43 equity narrows the limit");
  if (lots < abs(size)) model.reach("X43 closes a part");
  const limit = Number(size > 0n ? contract.mark - distance : contract.mark + distance);
  model.context.emit.liquidating({ ...account.id, side: sideOf(-size), market: contract.market, size: lots, limit });
  send(account.slot, ORDER_FLAGS.reduceOnly | (size > 0n ? ORDER_FLAGS.sell : 0), limit, Number(lots), contract.market);
}
