/** How the model moves the marks: top-ups (X52), bankrupt accounts (X45) and deleveraging (X46). This is step 4 of EXACTLY.md. */

import {
  aboveFloorOf,
  abs,
  countedOf,
  descending,
  divideUp,
  equityOf,
  maintenanceOf,
  max,
  min,
  positionOf,
  positionValueOf,
  sum,
} from "./amounts.ts";
import { change, endOrders, endReducers, HELD_END, moveCash, passToFund, payIn, reportClosed } from "./changes.ts";
import { closeOutOf } from "./close_out.ts";
import { noteLoss } from "./profits.ts";
import type { Account, Contract, Model, Position, Prices, PricesOf } from "./store.ts";
import { setField } from "./version_1.ts";

export interface Move extends Prices {
  readonly fundingPpm: bigint;
}

/** X131: how many positions deleveraging has cut in this block. A fund's position that is left over counts too. */
interface Cuts {
  readonly max: number;
  count: number;
  /** X405: from the middle round on, the prices at which a holder's equity is tested. */
  spareAt?: PricesOf;
}

/** Returns false if the marks have to wait for the next block. */
export function moveMarks(model: Model, moves: ReadonlyMap<Contract, Move>): boolean {
  const { store, limits } = model;
  const dated = store.rules?.planMoves(moves);
  const next: PricesOf = (contract) => moves.get(contract) ?? dated?.moves.get(contract) ?? contract;
  const { boundedTrading } = model.context.changes;
  const isLow = (account: Account): boolean => account.topUpLimit > 0n && 4n * equityOf(account, next) < 5n * maintenanceOf(account, next);
  const low = inTurn(model, store.traders.filter(isLow), next);
  for (const account of boundedTrading ? low.slice(0, limits.topUpsMax) : low) topUp(model, account, next);
  let passed = 0;
  const cuts: Cuts = { max: boundedTrading ? limits.deleveragedMax : Number.POSITIVE_INFINITY, count: 0 };
  for (let round = 0; round < limits.roundsMax; round++) {
    const bankrupt = store.traders.filter((account) => equityOf(account, next) < 0n);
    for (const account of inTurn(model, bankrupt, next)) {
      if (boundedTrading && passed >= limits.bankruptMax) {
        model.reach("X131 bankruptcies go on");
        return false;
      }
      passed += Math.max(1, account.positions.length);
      if (boundedTrading) topUp(model, account, next);
      const kept = equityOf(account, next) < 0n ? passToFunds(model, account, next) : 0;
      passed -= Math.ceil((7 * kept) / 8);
    }
    if (round > 0) model.reach("X46 another round");
    if (model.context.changes.netBankruptcy && round >= limits.roundsMax / 2) cuts.spareAt = next;
    const closed = [...moves.keys()].filter(({ fund, floor }) => atRiskOf(fund).length > 0 && equityOf(fund, next) < floor);
    for (const contract of closed) deleverageFund(model, contract, next, cuts);
    if (cuts.count > cuts.max) return false;
    if (closed.length > 0) continue;
    for (const [contract, move] of moves) store.set(contract, move);
    dated?.commit();
    return true;
  }
  model.reach("X46 marks wait");
  return false;
}

/** X131: the lowest h first. */
function inTurn({ context }: Model, accounts: readonly Account[], next: PricesOf): readonly Account[] {
  if (!context.changes.boundedTrading) return accounts;
  const rankOf = (account: Account): bigint =>
    max(-(2n ** 20n), min(2n ** 20n, (1_024n * equityOf(account, next)) / max(1n, maintenanceOf(account, next))));
  return accounts.toSorted((left, right) => descending(rankOf(right), rankOf(left)));
}

export function topUp(model: Model, account: Account, next: PricesOf): void {
  const { markets, emit } = model.context;
  const { id, pool, topUpLimit, topUpSource } = account;
  const equity = equityOf(account, next);
  const maintenance = maintenanceOf(account, next);
  const source = markets.subaccountOf(id.owner, topUpSource);
  if (4n * equity >= 5n * maintenance || source === 0) return;
  const grains = min(2n * maintenance - equity, topUpLimit, BigInt(markets.free(source, pool.asset)), HELD_END - 1n - pool.held);
  if (grains <= 0n || !markets.takeFree(source, pool.asset, Number(grains))) return;
  payIn(model, account, grains);
  model.store.set(account, { topUpLimit: topUpLimit - grains });
  emit.toppedUp({ ...id, source: topUpSource, grains });
}

/** Returns how many positions the account keeps whole. */
function passToFunds(model: Model, account: Account, next: PricesOf): number {
  const { pool } = account;
  endOrders(model, account);
  noteLoss(model, account, 0n);
  model.store.set(pool, { bankrupt: pool.bankrupt + 1n, fundPaid: pool.fundPaid - equityOf(account, next) });
  const held = account.positions.filter(({ size }) => size !== 0n);
  const { closed, paid } = model.context.changes.netBankruptcy
    ? closeOutOf(model, account, next)
    : { closed: new Map(held.map((position) => [position, position.size])), paid: equityOf(account) };
  const losses = held.flatMap((position) => {
    const lots = closed.get(position) ?? 0n;
    return lots === 0n
      ? []
      : { contract: position.contract, lots, loss: (netLossOf(model, account, position, next) * lots) / position.size };
  });
  model.reach(losses.length > 1 ? "X45 several funds" : "X45 one fund");
  const total = sum(losses, ({ loss }) => loss);
  const partOf = ({ loss }: { readonly loss: bigint }): bigint => (paid * loss) / max(1n, total);
  const [greatest] = losses.toSorted((left, right) => descending(left.loss, right.loss));
  if (model.context.changes.growingDiscount)
    for (const { fund } of losses.map(({ contract }) => contract))
      setField(model, fund, "agedNotional", min(countedOf(model, fund.positions), fund.agedNotional));
  for (const each of losses) {
    if (each.contract.series !== undefined) model.reach("X99 series pass to the fund");
    const grains = partOf(each) + (each === greatest ? paid - sum(losses, partOf) : 0n);
    passToFund(model, account, each.contract, { why: "bankrupt", grains, lots: each.lots });
  }
  if (losses.length < held.length) model.reach("X400 a position stays");
  return held.length - losses.length;
}

const lossOf = (position: Position, next: PricesOf): bigint =>
  max(0n, positionValueOf(position) - positionValueOf(position, next(position.contract)));

/** X99: what is left of a loss once the gains in the same fund have offset it and the losses before it. */
function netLossOf({ context }: Model, { positions }: Account, position: Position, next: PricesOf): bigint {
  if (!context.changes.hedgesOffsetLosses) return lossOf(position, next);
  const related = positions.filter(({ contract }) => contract.fund === position.contract.fund);
  const whole = sum(related, (each) => positionValueOf(each) - positionValueOf(each, next(each.contract)));
  const later = sum(related.slice(related.indexOf(position) + 1), (each) => lossOf(each, next));
  return max(0n, min(lossOf(position, next), whole - later));
}

/** A settling perpetual can still move to its final mark (X275). */
const atRiskOf = ({ positions }: Account): readonly Position[] =>
  positions.filter(({ size, contract }) => size !== 0n && (contract.status !== "settling" || contract.series === undefined));

/** X99: what the fund has above its floor goes with its positions in proportion to their net losses. */
function deleverageFund(model: Model, perpetual: Contract, next: PricesOf, cuts: Cuts): void {
  const positions = atRiskOf(perpetual.fund);
  const spare = aboveFloorOf(perpetual);
  const losses = positions.map((position) => ({ position, net: netLossOf(model, perpetual.fund, position, next) }));
  const loss = sum(losses, ({ net }) => net);
  for (const { position, net } of losses) {
    const { contract, size } = position;
    const unhedged = net === 0n ? 0n : divideUp(abs(size) * net, lossOf(position, next));
    const lots = model.context.changes.hedgesOffsetLosses ? unhedged : abs(size);
    if (lots > 0n && cuts.count <= cuts.max)
      deleverage(model, contract, { size: size > 0n ? lots : -lots, spare: (spare * net) / loss, next: next(contract) }, cuts);
  }
}

function deleverage(
  model: Model,
  contract: Contract,
  { size, spare, next }: { size: bigint; spare: bigint; next: Prices },
  cuts: Cuts,
): void {
  const { fund, mark, pool } = contract;
  const direction = size > 0n ? 1n : -1n;
  const all = model.store.traders
    .map((account) => ({ account, lots: -direction * positionOf(account, contract).size }))
    .filter(({ lots }) => lots > 0n);
  const holders = model.context.changes.rankedDeleveraging
    ? cutByRank(model, all, { contract, next, lots: abs(size), count: cuts.max, spareAt: cuts.spareAt })
    : cutInProportion(model, all, abs(size));
  const closed = sum(holders, ({ lots }) => lots);
  cuts.count += holders.length + (closed < abs(size) ? 1 : 0);
  if (closed < abs(size)) model.reach("X131 deleveraging goes on");
  if (contract.series !== undefined) model.reach("X99 series deleveraged");
  if (spare >= abs(size)) model.reach("X46 fund pays");
  for (const holder of holders) {
    const { lots } = holder;
    if (lots === 0n) continue;
    const grains = (spare * lots) / abs(size);
    change(model, holder.account, contract, { lots: direction * lots, price: mark });
    endReducers(model, holder.account, contract, direction * lots);
    moveCash(model, { from: fund, to: holder.account }, grains);
    reportClosed(model, holder.account, contract, { lots: direction * lots, why: "deleveraged", grains });
    model.store.set(pool, { deleveraged: pool.deleveraged + 1n });
  }
  change(model, fund, contract, { lots: -direction * closed, price: mark });
}

interface Holder {
  readonly account: Account;
  readonly lots: bigint;
}

/** X163: returns the lots that each closes. */
function cutByRank(
  model: Model,
  all: readonly Holder[],
  given: { contract: Contract; next: Prices; lots: bigint; count: number; spareAt: PricesOf | undefined },
): Holder[] {
  const { contract, next, spareAt } = given;
  const deleveragingScoreOf = ({ account }: Holder): bigint => {
    const { size, cost } = positionOf(account, contract);
    const value = size * next.mark * contract.tickValue;
    const profit = max(0n, value - min(size > 0n ? cost : -cost, size * contract.mark * contract.tickValue));
    return min(2n ** 27n - 1n, (65_536n * profit) / max(1n, equityOf(account)));
  };
  const isLast = ({ account, lots }: Holder): boolean => {
    if (spareAt === undefined) return false;
    const position = positionOf(account, contract);
    const gain = max(0n, positionValueOf(position, next) - positionValueOf(position));
    return equityOf(account, spareAt) < (gain * min(lots, given.lots)) / lots;
  };
  const cut: Holder[] = [];
  for (const { account, lots } of all
    .toSorted(
      (left, right) => Number(isLast(left)) - Number(isLast(right)) || descending(deleveragingScoreOf(left), deleveragingScoreOf(right)),
    )
    .slice(0, given.count)) {
    const missing = given.lots - sum(cut, (each) => each.lots);
    if (missing > 0n) cut.push({ account, lots: min(lots, missing) });
  }
  if (cut.length < all.length) model.reach("X163 lower returns stay");
  return cut;
}

function cutInProportion(model: Model, all: readonly Holder[], closed: bigint): Holder[] {
  const total = sum(all, ({ lots }) => lots);
  const shareOf = ({ lots }: Holder): bigint => (lots * closed) / total;
  const odd = all.toSorted((left, right) => descending(left.lots, right.lots)).slice(0, Number(closed - sum(all, shareOf)));
  if (odd.length > 0) model.reach("X46 odd lots");
  return all.map((holder) => ({ ...holder, lots: shareOf(holder) + (odd.includes(holder) ? 1n : 0n) }));
}
