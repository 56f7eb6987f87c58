/** Moves positions and triggers to a contract's successor after a change of tick (X274). Both marks stand still at the same price, and
 *  the fund is the other side in both markets. So no equity changes, and each market nets to zero after every account. */

import { PRICE_MAX } from "../limits.ts";
import { lotFactorOf } from "../wire/tick_change.ts";
import { hasOptions } from "../wire/trigger_options.ts";
import { changePosition, endTrigger } from "./bookings.ts";
import { emitClosed, emitTriggerUpdated } from "./events.ts";
import type { Account, Contract, Position, Trigger } from "./records.ts";
import type { Store } from "./store.ts";
import { emitTaken } from "./takeovers.ts";
import { firesOnFall } from "./valuation.ts";

interface Succession {
  readonly from: Contract;
  readonly to: Contract;
  /** The old lots in a new one. */
  readonly factor: number;
}

/** An account counts as so many closed positions, and each of its triggers as two. */
const ACCOUNT_STEPS = 3;

/** Moves whole accounts, by slot, until they have used the budget. Returns what they used. */
export function moveToSuccessor(store: Store, from: Contract, budget: number): number {
  const holders = [...from.holders].filter(({ account }) => !account.isFund);
  // An order that waits to end keeps its position, and the account may have no room for a second one.
  if (holders.some(({ hasOrders }) => hasOrders)) return 0;
  const to = store.contract(from.state.successor) as Contract;
  const succession = { from, to, factor: lotFactorOf({ from: from.listing, to: to.listing }) };
  const slots = new Set([...holders.map(({ account }) => account.slot), ...Array.from(from.triggers, ({ slot }) => slot)]);
  let used = 0;
  for (const slot of Uint32Array.from(slots).sort()) {
    if (used >= budget) break;
    const account = store.accounts[slot] as Account;
    const oddLots = (account.positionIn(from)?.size ?? 0) % succession.factor;
    if (oddLots !== 0) settleLots(store, account, from, oddLots);
    // The triggers go first, or they would end with the position.
    const triggers = account.triggers.filter(({ market }) => market === from.market);
    for (const trigger of triggers) moveTrigger(store, trigger, succession);
    const position = account.positionIn(from);
    if (position !== undefined) movePosition(store, position, succession);
    used += ACCOUNT_STEPS + 2 * triggers.length;
  }
  return used;
}

/** Closes so many lots of a position against the fund, at the mark (X29). */
export function settleLots(store: Store, account: Account, contract: Contract, lots: number): void {
  const { mark } = contract.price;
  changePosition(store, account, contract, -lots, mark);
  changePosition(store, store.fundOf(contract), contract, lots, mark);
  emitClosed(store, account, { why: "settled", market: contract.market, lots: -lots, price: mark, grains: 0 });
}

function movePosition(store: Store, position: Position, { from, to, factor }: Succession): void {
  const { account, size, cost } = position;
  const lots = size / factor;
  const { mark } = to.price;
  settleLots(store, account, from, size);
  store.journal.leaveUnrealised(account);
  changePosition(store, account, to, lots, mark);
  changePosition(store, store.fundOf(to), to, -lots, mark);
  emitTaken(store, { taker: account, contract: to, lots, price: mark });
  const moved = store.openPosition(account, to);
  moved.cost = cost;
  moved.fundingPaid = position.fundingPaid;
}

/** Rounding never makes a trigger fire earlier or trade at a worse price, and never leaves a position less protected. */
function moveTrigger(store: Store, trigger: Trigger, succession: Succession): void {
  const account = store.accounts[trigger.slot] as Account;
  // The entry for which a part waited has ended with the old book.
  const size = (trigger.isReduceOnly ? Math.ceil : Math.floor)((trigger.size - trigger.pendingSize) / succession.factor);
  if (size === 0) return endTrigger(store, trigger, "settled");
  const triggerPrice = convert(trigger.triggerPrice, succession, firesOnFall(trigger) ? "down" : "up");
  const limit = convert(trigger.limit, succession, trigger.side === "buy" ? "down" : "up");
  store.removeTrigger(account, trigger);
  const moved = store.addTrigger(account, { ...trigger, market: succession.to.market, triggerPrice, limit, size, pendingSize: 0 });
  const event = { ...store.keyOf(account), ...moved };
  store.context.emit.triggerPlaced(event);
  if (hasOptions(event)) store.context.emit.triggerOptionsSet(event);
  emitTriggerUpdated(store, moved, "moved");
}

function convert(price: number, { from, to, factor }: Succession, rounding: "down" | "up"): number {
  const value = BigInt(price) * BigInt(factor) * BigInt(from.listing.tickValue);
  const tick = BigInt(to.listing.tickValue);
  return Math.max(1, Math.min(PRICE_MAX - 1, Number((rounding === "up" ? value + tick - 1n : value) / tick)));
}
