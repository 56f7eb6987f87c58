/** The model's triggers once they are placed: firing (X70, X236), persistence (X262, X263) and brackets (X264). */

import { SENT_ORDER_ID_FIRST } from "../../../../types/markets/markets.ts";
import { type BestPrice, type Clearing, ORDER_FLAGS, SEND_TO_REST, type SendOrder } from "../../../markets/state/service.ts";
import { divideUp, equityOf, isActive, lotValueOf, max, min, positionOf, reducibleOf } from "./amounts.ts";
import { endTrigger, moveCash, reportTrigger, resizeTrigger } from "./changes.ts";
import type { Account, Contract, Model, Trigger } from "./store.ts";

export interface Held {
  readonly account: Account;
  readonly contract: Contract;
  readonly trigger: Trigger;
}

export const orderIdOf = (sequence: number): number => SENT_ORDER_ID_FIRST + 2 ** 32 + sequence;

export function isReached({ kind, side, triggerPrice }: Pick<Trigger, "kind" | "side" | "triggerPrice">, { mark }: Contract): boolean {
  return (kind === "stop") === (side === "sell") ? mark <= triggerPrice : mark >= triggerPrice;
}

const heldBy = ({ store }: Model, accounts: readonly Account[]): Held[] =>
  accounts.flatMap((account) =>
    account.triggers.map((trigger) => ({ account, trigger, contract: store.contractOf(trigger.market) as Contract })),
  );
const byAge = (left: Held, right: Held): number => left.trigger.sequence - right.trigger.sequence;
const secondOf = ({ context }: Model): number => Math.floor(context.block.timeMs / 1_000) || 1;
export const coveredOf = ({ size, pendingSize }: Trigger): number => size - pendingSize;
export const positionLotsOf = ({ account, contract, trigger }: Held): number =>
  Number(reducibleOf(positionOf(account, contract), trigger.side === "buy" ? 1n : -1n));

export function entryLotsOf({ context }: Model, { slot }: Account, exit: Pick<Trigger, "market" | "side" | "entryId">): number {
  return Math.max(0, (exit.side === "sell" ? 1 : -1) * context.markets.openLotsOf(slot, exit.market, exit.entryId));
}

export function selectTriggers(model: Model, bestOf: BestPrice): readonly Held[] {
  const due = heldBy(model, model.store.accounts).filter((each) => isDue(model, bestOf, each));
  if (due.length > model.limits.firedMax) model.reach("X70 triggers wait");
  const { firedMax } = model.limits;
  due.sort(byAge).sort((left, right) => left.trigger.firedSecond - right.trigger.firedSecond);
  const firsts = due.filter(({ trigger }) => trigger.firedSecond === 0);
  const retries = due.slice(firsts.length).slice(0, Math.max(Math.floor(firedMax / 2), firedMax - firsts.length));
  const queued = [...firsts.slice(0, firedMax - retries.length), ...retries];
  if (!model.context.changes.placesForLargeStops) return queued;
  const waiting = due.filter((each) => !queued.includes(each) && closedUnitsOf(each) > 0);
  const largest = waiting.toSorted((left, right) => closedUnitsOf(right) - closedUnitsOf(left)).slice(0, model.limits.largeFiredMax);
  if (largest.length > 0) model.reach("X317 large stop passes");
  return [...queued, ...waiting.filter((each) => largest.includes(each))];
}

function closedUnitsOf(held: Held): number {
  const lots = Math.min(positionLotsOf(held), held.trigger.followsPosition ? Number.POSITIVE_INFINITY : coveredOf(held.trigger));
  return Number((BigInt(lots) * lotValueOf(held.contract)) / held.account.pool.unit);
}

function isDue(model: Model, bestOf: BestPrice, { account, contract, trigger }: Held): boolean {
  const { markets } = model.context;
  if (!isReached(trigger, contract) || !isActive(model, contract) || coveredOf(trigger) === 0) return false;
  if (trigger.firedSecond === 0) return true;
  if (trigger.firedSecond === secondOf(model)) return false;
  if (markets.openLotsOf(account.slot, trigger.market, orderIdOf(trigger.sequence)) !== 0) return false;
  const limit = sentLimitOf(model, { account, contract, trigger });
  if (trigger.side === "sell") return bestOf(trigger.market, false) >= limit;
  return (bestOf(trigger.market, true) || Number.POSITIVE_INFINITY) <= limit;
}

/** X580: within a quarter of the initial rate from the mark, or within 1 %. */
function sentLimitOf(model: Model, held: Held): number {
  const { contract, trigger } = held;
  const reduces = trigger.isReduceOnly || positionLotsOf(held) > 0;
  const isBounded = model.context.changes.triggersStayNearMark && !trigger.rests && (trigger.persists || !reduces);
  if (!isBounded || model.context.markets.isInAuction(trigger.market)) return trigger.limit;
  const width = (contract.mark * max(BigInt(contract.terms.initialPpm) / 4n, 10_000n)) / 1_000_000n || 1n;
  const [low, high] = [Number(contract.mark - width), Number(contract.mark + width)];
  return trigger.side === "sell" ? Math.max(trigger.limit, low) : Math.min(trigger.limit, high);
}

export function fire(model: Model, held: Held, { accept, send }: Pick<Clearing, "accept"> & { readonly send: SendOrder }): void {
  const { account, trigger } = held;
  if (!account.triggers.includes(trigger)) return;
  const { market, persists, rests: isStopLimit } = trigger;
  const limit = sentLimitOf(model, held);
  const wanted = trigger.followsPosition ? positionLotsOf(held) : coveredOf(trigger);
  const size = persists ? Math.min(wanted, positionLotsOf(held)) : wanted;
  if (size === 0) return resizeTrigger(model, account, trigger, { covered: 0, why: "positionClosed" });
  const isRetry = trigger.firedSecond > 0;
  if (isRetry) {
    model.reach("X262 fires again");
    const grains = min(divideUp(account.pool.unit, 10_000n), equityOf(account));
    moveCash(model, { from: account, to: held.contract.fund }, grains);
    model.context.emit.triggerRetried({ ...account.id, market, id: trigger.id, grains });
  }
  if (persists) model.store.set(trigger, { firedSecond: secondOf(model) });
  else endTrigger(model, account, trigger, "fired");
  if (persists && !isRetry) reportTrigger(model, account, trigger, "fired");
  const flags = (trigger.side === "sell" ? ORDER_FLAGS.sell : 0) | (trigger.isReduceOnly ? ORDER_FLAGS.reduceOnly : 0);
  const lots = isStopLimit ? accept(account.slot, market, flags, limit, size, 0) : 0;
  const rests = lots === size || (trigger.isReduceOnly && lots > 0);
  if (isStopLimit && !rests) model.reach("X236 stop-limit cannot rest");
  const sibling = trigger.siblingSequence > 0 ? 2 ** 32 + trigger.siblingSequence : undefined;
  send(account.slot, flags | (rests ? SEND_TO_REST : 0), limit, rests ? lots : size, 2 ** 32 + trigger.sequence, sibling);
}

/** One side of a fill. */
type Filled = Readonly<Record<"market" | "id" | "size", number>>;

export function beforeFill(model: Model, account: Account, { id, size }: Filled): void {
  for (const held of heldBy(model, [account])) {
    const { trigger } = held;
    const isOwn = id === orderIdOf(trigger.sequence);
    if (!isOwn && id !== orderIdOf(trigger.siblingSequence)) continue;
    model.reach(isOwn ? "X262 trades" : "X264 sibling trades");
    const left = trigger.followsPosition ? trigger.size : Math.max(0, coveredOf(trigger) - size);
    if (positionLotsOf(held) > size) resizeTrigger(model, account, trigger, { covered: left, why: isOwn ? "fired" : "cancelled" });
    else resizeTrigger(model, account, trigger, { covered: 0, why: isOwn ? "fired" : "positionClosed" });
  }
}

export function afterFill(model: Model, account: Account, { market, id, size }: Filled): void {
  for (const held of heldBy(model, [account])) {
    const { trigger } = held;
    if (trigger.pendingSize === 0 || trigger.market !== market || trigger.entryId !== id) continue;
    model.reach("X264 entry trades");
    const covered = Math.min(trigger.size, coveredOf(trigger) + Math.min(size, positionLotsOf(held)));
    const pending = Math.max(0, Math.min(trigger.size - covered, entryLotsOf(model, account, trigger) - size));
    resizeTrigger(model, account, trigger, { covered, pending, why: "cancelled" });
  }
}

export function endBlock(model: Model): void {
  const hasLostEntry = ({ account, trigger }: Held): boolean => trigger.pendingSize > 0 && entryLotsOf(model, account, trigger) === 0;
  const all = heldBy(model, model.store.accounts).filter(hasLostEntry);
  for (const { account, trigger } of all.sort(byAge).slice(0, model.limits.firedMax)) {
    model.reach("X264 entry ends");
    resizeTrigger(model, account, trigger, { covered: coveredOf(trigger), pending: 0, why: "cancelled" });
  }
}
