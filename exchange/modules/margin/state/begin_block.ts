/** What runs before the transactions of every block: new marks (X41), settlement (X29), and collateral calls (X52). */

import { CALL_WORK, POSITION_WORK } from "../limits.ts";
import { endTrigger } from "./bookings.ts";
import { checkStep } from "./clearing.ts";
import { emitCalled } from "./events.ts";
import { oldestOf } from "./exits.ts";
import { advanceSecond } from "./marks.ts";
import { holdersWorkOf, rankingWorkOf } from "./passes.ts";
import { type Contract, type Position, STATUS } from "./records.ts";
import type { Store } from "./store.ts";
import { moveToSuccessor, settleLots } from "./succession.ts";
import { equityOf, holdersOf, maintenanceOf } from "./valuation.ts";

export function beginBlock(store: Store): void {
  store.settledPrices.clear();
  advanceSecond(store);
  // X131: the other half is for calls and liquidations.
  let budget = closableOf(store.context.work.left / 2, store.limits.settledMax);
  for (const contract of store.contracts.filter(({ status, state }) => status === STATUS.settling && state.finalMark === 0)) {
    store.flush();
    // X92: a failure here must not take the marks of the other contracts back.
    store.context.attempt(() => {
      budget -= settle(store, contract, budget);
      return checkStep(store, "a settlement");
    });
    store.sync();
  }
  updateCalls(store);
  store.context.work.block.count(rankingWorkOf(store));
  store.flush();
}

/** X131: the positions that a hook can close with this work, at most `countMax`. */
export const closableOf = (work: number, countMax: number): number => Math.min(countMax, Math.ceil(work / POSITION_WORK));

/** X29: closes positions against the fund, whose own position is 0 once all others are. Returns how much of the budget it used. */
function settle(store: Store, contract: Contract, budget: number): number {
  const { market } = contract;
  const { mark } = contract.price;
  const fund = store.fundOf(contract);
  store.context.work.block.count(holdersWorkOf(contract));
  const used = (contract.state.successor === 0 ? closeHolders : moveToSuccessor)(store, contract, budget);
  if (contract.holders.size === 1 && contract.triggers.size === 0) {
    store.removePosition(fund.positionIn(contract) as Position);
    store.settledPrices.set(market, contract.price);
    store.removeContract(contract);
    store.context.oracles.boundJumps({ feed: contract.listing.feed, market }, undefined);
    store.context.markets.closeContract(market);
    store.context.emit.contractSettled({ market, mark });
  }
  store.context.work.charge(POSITION_WORK * used);
  return Math.min(budget, used);
}

function closeHolders(store: Store, contract: Contract, budget: number): number {
  const holders = store.accountsAt(holdersOf(contract, ({ account }) => !account.isFund).subarray(0, budget));
  for (const account of holders) settleLots(store, account, contract, (account.positionIn(contract) as Position).size);
  const triggers = holders.length < budget ? oldestOf([...contract.triggers], budget - holders.length) : [];
  for (const trigger of triggers) endTrigger(store, trigger, "settled");
  return holders.length + triggers.length;
}

/** Begins the collateral calls of accounts with h < 1.25, and ends those with h ≥ 1.5. A call only warns (X52). */
function updateCalls(store: Store): void {
  const { watch, limits } = store;
  watch.refresh();
  for (const account of store.accountsAt(watch.calls.slots(limits.callsMax))) {
    store.context.work.charge(CALL_WORK);
    store.editAccount(account);
    account.isCalled = !account.isCalled;
    if (account.isCalled) emitCalled(store, account, { equity: equityOf(account), maintenance: maintenanceOf(account) });
  }
}
