/** The model's basic changes: of a position with its funding (X30, X32), of cash, and of the money that the module holds (X55). */

import type { ValuesOf } from "../../../../../ledger/modules/interface.ts";
import { GONE_REASONS } from "../../../../types/markets/market_event.ts";
import { ALL_MARKETS } from "../../../../types/markets/markets.ts";
import type { margin } from "../../api.ts";
import { type ContractState, NO_CONTRACT_STATE } from "../../wire/contract_state.ts";
import { abs, findPosition, max, min, owedOf, positionOf, SUM_SCALE } from "./amounts.ts";
import { noteGivenUp } from "./products.ts";
import type { Account, Contract, Model, Pool, Position, Trigger } from "./store.ts";

type Why<Name extends "positionClosed" | "triggerEnded"> = ValuesOf<(typeof margin.events)[Name]>["why"];

export const HELD_END = 2n ** 51n;
const COST_MAX = 2n ** 52n;
const REFILL_MS = 8n * 3_600_000n;

export const sideOf = (lots: bigint): "buy" | "sell" => (lots > 0n ? "buy" : "sell");

export function credit({ store }: Model, account: Account, grains: bigint): void {
  store.set(account, { cash: account.cash + grains });
}

export function setState({ store }: Model, contract: Contract, fields: Partial<ContractState>): void {
  if (store.version > 1) store.set(contract, { state: { ...NO_CONTRACT_STATE, ...contract.state, ...fields } });
}

export function moveCash(model: Model, { from, to }: { readonly from: Account; readonly to: Account }, grains: bigint): void {
  credit(model, from, -grains);
  credit(model, to, grains);
}

/** Replaces a position of the account, and removes it once it is empty. */
export function putPosition(model: Model, account: Account, position: Position): void {
  const { contract, size, buys, sells, reducers } = position;
  const isKept = (account.mode === "fund" && contract.series === undefined) || size !== 0n || buys !== 0n || sells !== 0n || reducers !== 0;
  const positions = [...account.positions.filter((each) => each.contract !== contract), ...(isKept ? [position] : [])];
  if (positions.length < account.positions.length) noteGivenUp(model, account, contract);
  model.store.set(account, { positions: positions.sort((left, right) => left.contract.market - right.contract.market) });
}

/** Buys so many lots, or sells them if the number is negative. */
export function change(model: Model, account: Account, contract: Contract, { lots, price }: Change): void {
  const position = positionOf(account, contract);
  const before = position.size;
  const after = position.size + lots;
  const owed = owedOf(position, contract);
  const dust = contract.dust + SUM_SCALE * owed - before * (contract.fundingSum - position.fundingSum);
  if (dust >= SUM_SCALE) model.reach("X32 dust makes a grain");
  if (owed !== 0n) model.reach(owed > 0n ? "X32 funding paid" : "X32 funding received");
  credit(model, contract.fund, dust / SUM_SCALE);
  model.store.set(contract, { dust: dust % SUM_SCALE, longs: contract.longs + max(0n, after) - max(0n, before) });
  const lotPrice = price * contract.tickValue;
  credit(model, account, -owed - lots * lotPrice);
  const isFlipped = before * after < 0n;
  if (isFlipped) model.reach("X30 change of sides");
  const reduced = (): bigint => position.cost - (position.cost * abs(lots)) / abs(before);
  const cost = isFlipped ? abs(after) * lotPrice : before * lots < 0n ? reduced() : min(COST_MAX, position.cost + abs(lots) * lotPrice);
  putPosition(model, account, {
    ...position,
    size: after,
    cost,
    fundingSum: contract.fundingSum,
    fundingPaid: max(-COST_MAX, min(COST_MAX, position.fundingPaid + owed)),
  });
  if (before === 0n || before * after > 0n) return;
  for (const trigger of account.triggers) {
    if (trigger.isReduceOnly && trigger.market === contract.market)
      resizeTrigger(model, account, trigger, { covered: 0, why: "positionClosed" });
  }
}

interface Change {
  readonly lots: bigint;
  readonly price: bigint;
}

/** Reports lots that left a position without an order. `lots` are those of the closing trade. */
export function reportClosed({ context }: Model, { id }: Account, { market, mark }: Contract, closing: Closing): void {
  const { lots, why, grains = 0n } = closing;
  context.emit.positionClosed({ ...id, side: sideOf(lots), why, market, size: Number(abs(lots)), price: Number(mark), grains });
}

interface Closing {
  readonly lots: bigint;
  readonly why: Why<"positionClosed">;
  readonly grains?: bigint;
}

/** Passes `lots` of a position, or all of it, to its fund at the mark. */
export function passToFund(model: Model, account: Account, contract: Contract, closing: Omit<Closing, "lots"> & { lots?: bigint }): void {
  const lots = closing.lots ?? findPosition(account, contract)?.size ?? 0n;
  change(model, account, contract, { lots: -lots, price: contract.mark });
  change(model, contract.fund, contract, { lots, price: contract.mark });
  moveCash(model, { from: account, to: contract.fund }, closing.grains ?? 0n);
  reportClosed(model, account, contract, { ...closing, lots: -lots });
}

type Update = Pick<ValuesOf<typeof margin.events.triggerUpdated>, "change" | "why">;

/** X341: the kernel drops the event on earlier versions. */
export function reportTrigger(
  { context }: Model,
  { id }: Account,
  trigger: Trigger,
  change: Update["change"],
  why: Update["why"] = "none",
): void {
  context.emit.triggerUpdated({
    ...id,
    ...trigger,
    change,
    why,
    hasFired: trigger.firedSecond > 0,
    marketIndex: context.markets.eventCount,
  });
}

export function endTrigger(model: Model, account: Account, trigger: Trigger, why: Why<"triggerEnded">): void {
  const { store, context } = model;
  store.set(account, { triggers: account.triggers.filter((each) => each !== trigger) });
  context.emit.triggerEnded({ ...account.id, why, id: trigger.id, market: trigger.market, sequence: trigger.sequence });
  reportTrigger(model, account, trigger, "ended", why);
}

/** X264: a trigger's size is the lots that it covers and those that wait for its entry. */
export function resizeTrigger(model: Model, account: Account, trigger: Trigger, resized: Resized): void {
  const { covered, pending = trigger.pendingSize, why } = resized;
  if (covered + pending === 0) return endTrigger(model, account, trigger, why);
  if (covered + pending === trigger.size && pending === trigger.pendingSize) return;
  model.store.set(trigger, { size: covered + pending, pendingSize: pending });
  reportTrigger(model, account, trigger, "resized");
}

interface Resized {
  readonly covered: number;
  readonly pending?: number;
  readonly why: Why<"triggerEnded">;
}

/** X260: whether the change by `lots` that was just made ends reduce-only orders. */
export function endsReducers(model: Model, account: Account, contract: Contract, lots: bigint): boolean {
  const { size, reducers } = positionOf(account, contract);
  const isSamePosition = size > 0n ? size > lots : size < 0n && size < lots;
  if (!model.context.changes.reduceOnlyEnds || isSamePosition) return false;
  if (reducers === 0) return model.context.markets.isInAuction(contract.market) && model.context.markets.openOrderCount(account.slot) > 0;
  model.reach("X260 orders end with their position");
  return true;
}

export function endReducers(model: Model, account: Account, contract: Contract, lots: bigint): void {
  if (endsReducers(model, account, contract, lots)) model.context.markets.endReduceOnly(account.slot, contract.market, lots < 0n);
}

export function endOrders({ context }: Model, { slot }: Account, options?: { readonly sparesClosing: boolean }): void {
  context.markets.endOrders(slot, ALL_MARKETS, GONE_REASONS.money, options);
}

/** X55: the allowance at this time. */
export function allowanceOf({ held, allowance, allowanceMs }: Pool, timeMs: number): bigint {
  const capacity = held / 10n;
  return min(capacity, allowance + (capacity * min(BigInt(timeMs) - allowanceMs, REFILL_MS)) / REFILL_MS);
}

export function addHeld({ store, context }: Model, pool: Pool, grains: bigint): void {
  const { timeMs } = context.block;
  if (!context.changes.profitWaits) store.set(pool, { allowance: allowanceOf(pool, timeMs), allowanceMs: BigInt(timeMs) });
  store.set(pool, { held: pool.held + grains });
}

export function payIn(model: Model, account: Account, grains: bigint): void {
  addHeld(model, account.pool, grains);
  model.store.set(account, { cash: account.cash + grains, paidIn: account.paidIn + grains });
}
