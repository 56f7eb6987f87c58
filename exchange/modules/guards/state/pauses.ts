/** X68, X123: how a pause begins and ends, and who sets a subaccount's limits. The markets keep its end, and enforce it. */

import type { Priority } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { endTrigger } from "../../margin/state/service.ts";
import { HALT_GRACE_MS, ORDER_END_WORK } from "../../markets/state/service.ts";
import { NOBODY } from "../wire/limits.ts";
import { addToTotal, type GuardsContext, type Input, idAt, type Outcome, ROW_WORK, ROWS_MAX, type Row } from "./context.ts";
import { Counts } from "./counts.ts";
import { forgetCycles } from "./cycles.ts";
import { protectionOf } from "./protection.ts";
import { keysOf, Tally } from "./tally.ts";

/** X123: what one block does for earlier pauses. */
const ENDED_ORDERS_MAX = 65_536;
const PAUSES_MAX = 1_000;
/** GW4: the work of ending a trigger. */
const TRIGGER_WORK = 16;

export const NO_LIMITS: Row<"limits"> = { lossUnits: 0, monitor: NOBODY };

export function setLimits(context: GuardsContext, { owner, subaccount, ...limits }: Input<"setLimits">): Outcome {
  const { markets, tables, emit } = context;
  const slot = markets.subaccountOf(owner, subaccount);
  const refusal = slot === 0 ? "subaccountNotFound" : whyNotInCharge(context, owner);
  if (refusal !== undefined) return refusal;
  removeLimits(context, slot);
  if (limits.lossUnits !== 0 || limits.monitor !== NOBODY) {
    if (tables.limits.count >= ROWS_MAX.limits) return "noRoom";
    tables.limits.put({ slot }, limits);
  }
  if (limits.monitor !== NOBODY) {
    tables.monitors.put({ monitor: limits.monitor, slot }, {});
    context.keyPins.countMonitor(limits.monitor, 1);
  }
  interruptExposure(context, slot);
  emit.limitsSet({ owner, subaccount, ...limits });
  return "ok";
}

/** X256: for whatever an owner could use to let its orders trade only at the moments when funding is read. */
export function interruptExposure({ markets, block, changes }: GuardsContext, slot: number): void {
  if (changes.exposedFunding) markets.guarding.interruptExposure(slot, block.timeMs);
}

export function pause(context: GuardsContext, input: Input<"pause">): Outcome {
  const found = findPausable(context, input);
  if (typeof found === "string") return found;
  startPause(context, found.slot, { why: found.why, asset: 0, loss: 0, limit: 0, reason: input.reason });
  return "ok";
}

/** X123: a renewal has priority only in the second half of a pause, or one subaccount could fill every block at the floors. */
export function pausePriorityOf(context: GuardsContext, input: Input<"pause">): Priority | undefined {
  const [{ markets, block, parameters }, found] = [context, findPausable(context, input)];
  if (typeof found === "string" || markets.pausedTillMsOf(found.slot) - block.timeMs > 500 * parameters.pauseSeconds) return undefined;
  return { key: `pause ${found.slot}` };
}

function findPausable(context: GuardsContext, { owner, subaccount }: Input<"pause">) {
  const { markets, tables, sender } = context;
  const slot = markets.subaccountOf(owner, subaccount);
  if (slot === 0) return "subaccountNotFound";
  const allowed = { owner, secondKey: protectionOf(context, owner)?.secondKey, monitor: tables.limits.get({ slot })?.monitor };
  const why = (["owner", "secondKey", "monitor"] as const).find((role) => allowed[role] === sender.id);
  return why === undefined ? "mayNotPause" : { slot, why };
}

export function resume(context: GuardsContext, { owner, subaccount }: Input<"resume">): Outcome {
  const { markets, emit } = context;
  const slot = markets.subaccountOf(owner, subaccount);
  const refusal = slot === 0 ? "subaccountNotFound" : whyNotInCharge(context, owner);
  if (refusal !== undefined) return refusal;
  if (markets.pausedTillMsOf(slot) <= markets.deadlineTimeMs()) return "notPaused";
  // An order from before the pause must not come back to life.
  if (context.tables.ending.has({ slot }) && markets.openOrderCount(slot) > 0) return "stillEnding";
  removePause(context, slot);
  markets.guarding.setPause(slot, 0);
  interruptExposure(context, slot);
  endOpeningTriggers(context, slot);
  for (const asset of keysOf(context.tables.tallies, slot)) {
    context.work.charge(ROW_WORK);
    const tally = new Tally().load(context, slot, asset);
    tally.counts = new Counts();
    tally.store(context);
  }
  forgetCycles(context, slot);
  emit.resumed({ owner, subaccount });
  addToTotal(context, "resumed");
  return "ok";
}

/** Its orders end in the next block. In a full table the pause holds all the same, and is not listed. */
export function startPause(context: GuardsContext, slot: number, cause: Row<"pauses">): void {
  const { markets, tables, block, parameters, emit } = context;
  const tillMs = block.timeMs + 1_000 * parameters.pauseSeconds;
  removePause(context, slot);
  markets.guarding.setPause(slot, tillMs);
  // RW6: a pause must not depend on anybody's funds, so its rows follow the subaccount.
  const rowsMax = context.changes.rowDeposits ? ROWS_MAX.pausedSubaccounts : ROWS_MAX.pauses;
  if (tables.pauses.count < rowsMax) tables.pauses.put({ tillMs, slot }, cause);
  if (tables.ending.count < rowsMax) tables.ending.put({ slot }, {});
  emit.paused({ ...idAt(context, slot), ...cause, tillMs });
  addToTotal(context, "paused");
}

export function advancePauses(context: GuardsContext): void {
  const { tables, markets, work } = context;
  restartPauses(context);
  let left = ENDED_ORDERS_MAX;
  for (const { key } of tables.ending.count === 0 ? [] : tables.ending.list({ limit: PAUSES_MAX }).entries) {
    if (left <= 0 || !work.canStep) break;
    const count = markets.openOrderCount(key.slot);
    left -= count;
    work.charge(2 * ROW_WORK + ORDER_END_WORK * count);
    markets.guarding.endPausedOrders(key.slot);
    endOpeningTriggers(context, key.slot);
    tables.ending.delete(key);
  }
  for (let removed = 0; removed < PAUSES_MAX && tables.pauses.count > 0; removed++) {
    const [first] = tables.pauses.list({ limit: 1 }).entries;
    if (first === undefined || first.key.tillMs > markets.deadlineTimeMs()) break;
    work.charge(ROW_WORK);
    tables.pauses.delete(first.key);
  }
}

/** X123: the next subaccount in this slot inherits nothing. */
export function forgetSubaccount(context: GuardsContext, slot: number): void {
  removePause(context, slot);
  removeLimits(context, slot);
  const { tallies, trips } = context.tables;
  const charge = (): void => context.work.charge(ROW_WORK);
  for (const asset of keysOf(tallies, slot, charge)) tallies.delete({ slot, asset });
  for (const market of keysOf(trips, slot, charge)) trips.delete({ slot, market });
  forgetCycles(context, slot);
}

/** X549: a pause that a halt has interrupted begins again. Deadline time stands still for a minute, so many blocks share this work. */
function restartPauses({ tables: { pauses }, markets, block, parameters, changes, work }: GuardsContext): void {
  if (!changes.stopsOutlastHalts || block.timeMs >= markets.resumesAtMs()) return;
  const tillMs = markets.resumesAtMs() - HALT_GRACE_MS + 1_000 * parameters.pauseSeconds;
  const from = { tillMs: markets.deadlineTimeMs() + 1, slot: 0 };
  for (const { key, value } of pauses.list({ from, limit: PAUSES_MAX }).entries) {
    if (key.tillMs >= tillMs || !work.canStep) return;
    work.charge(2 * ROW_WORK);
    pauses.delete(key);
    pauses.put({ tillMs, slot: key.slot }, value);
    markets.guarding.setPause(key.slot, tillMs);
  }
}

/** X123: the stops that protect a position stay. The order of ending is that of their ids. */
function endOpeningTriggers({ margin: { store }, work }: GuardsContext, slot: number): void {
  store.sync();
  const opening = store.accounts[slot]?.triggers.filter(({ isReduceOnly }) => !isReduceOnly) ?? [];
  work.charge(TRIGGER_WORK * opening.length);
  for (const trigger of opening.sort((left, right) => left.id - right.id)) endTrigger(store, trigger, "cancelled");
  store.flush();
}

/** X69: a second key takes the owner's place. */
function whyNotInCharge(context: GuardsContext, owner: AccountId): Outcome | undefined {
  const secondKey = protectionOf(context, owner)?.secondKey;
  if (context.sender.id === (secondKey ?? owner)) return undefined;
  return secondKey === undefined ? "notOwner" : "notSecondKey";
}

function removePause({ markets, tables }: GuardsContext, slot: number): void {
  tables.pauses.delete({ tillMs: markets.pausedTillMsOf(slot), slot });
  tables.ending.delete({ slot });
}

function removeLimits({ tables, keyPins }: GuardsContext, slot: number): void {
  const monitor = tables.limits.get({ slot })?.monitor;
  if (monitor === undefined) return;
  tables.limits.delete({ slot });
  if (tables.monitors.delete({ monitor, slot })) keyPins.countMonitor(monitor, -1);
}
