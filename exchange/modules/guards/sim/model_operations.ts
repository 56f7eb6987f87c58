/** The model of X69, X123 and X126. Unlike the module it applies a change of terms before the block in which it is due, and lists no
 *  pauses, so its ledger has other roots. */

import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { endTrigger, type MarginService, withdraw } from "../../margin/state/service.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { guards } from "../api.ts";
import { decodeDailyLimits, encodeDailyLimits } from "../wire/limits.ts";

export type Context = ModuleContext<typeof guards> & { readonly markets: MarketsService; readonly margin: MarginService };
export type Input<K extends keyof typeof guards.operations> = ValuesOf<(typeof guards.operations)[K]>;
export type Result = "ok" | keyof typeof guards.errors;

const DAY_MS = 86_400_000n;
export const ALL = { limit: 1_000 };
const isNobody = (account: string): boolean => /^0+$/.test(account);

type Keys = Pick<Input<"protect">, "secondKey" | "safeAccount">;

/** CS2: by owner, the keys that a change has replaced. They stay pinned until the owner's terms are written again. */
const replaced = new WeakMap<Context["tables"], Map<AccountId, Keys>>();
const replacedIn = (tables: Context["tables"]) =>
  replaced.get(tables) ?? (replaced.set(tables, new Map()).get(tables) as Map<AccountId, Keys>);

function releaseReplaced({ tables, undo }: Context, owner: AccountId): void {
  const keys = replacedIn(tables).get(owner);
  if (keys === undefined) return;
  replacedIn(tables).delete(owner);
  undo.saveAction({ undo: () => replacedIn(tables).set(owner, keys) }, 0, 0);
}

export function accountPin({ tables, bank, markets, changes }: Context): (account: AccountId, asset: number) => boolean {
  const stored = [...tables.protections.list(ALL).entries, ...tables.changes.list(ALL).entries].map(({ value }) => value);
  const all = [...stored, ...replacedIn(tables).values()];
  const monitors = changes.monitorsPinned ? tables.limits.list(ALL).entries.map(({ value }) => value.monitor) : [];
  return (account, asset) =>
    (monitors.includes(account) && !isNobody(account) && asset === bank.feeAsset) ||
    all.some(({ secondKey }) => secondKey === account && asset === bank.feeAsset) ||
    (all.some(({ safeAccount }) => safeAccount === account) && markets.asset(asset) !== undefined);
}

export function idOf({ markets }: Context, slot: number) {
  const { owner, number } = markets.subaccountAt(slot) as SubaccountId;
  return { owner, subaccount: number };
}

export function pauseNow(context: Context, slot: number, cause: ValuesOf<typeof guards.tables.pauses.value>): void {
  const tillMs = context.block.timeMs + 1_000 * context.parameters.pauseSeconds;
  context.markets.guarding.setPause(slot, tillMs);
  context.tables.ending.put({ slot }, {});
  context.emit.paused({ ...idOf(context, slot), ...cause, tillMs });
}

export function endTriggers({ margin: { store } }: Context, slot: number): void {
  store.sync();
  for (const trigger of store.accounts[slot]?.triggers.toSorted((left, right) => left.id - right.id) ?? [])
    if (!trigger.isReduceOnly) endTrigger(store, trigger, "cancelled");
  store.flush();
}

/** X549: a pause that a halt has interrupted begins again. */
function restartPauses({ markets, block, parameters, changes }: Context): void {
  if (!changes.stopsOutlastHalts || block.timeMs >= markets.resumesAtMs()) return;
  const tillMs = markets.resumesAtMs() + 1_000 * (parameters.pauseSeconds - 60);
  for (let slot = 1; slot < ALL.limit; slot++) {
    const before = markets.subaccountAt(slot) === undefined ? 0 : markets.pausedTillMsOf(slot);
    if (before > markets.deadlineTimeMs() && before < tillMs) markets.guarding.setPause(slot, tillMs);
  }
}

export function beginBlock(context: Context): void {
  const { tables, markets } = context;
  restartPauses(context);
  for (const { key } of tables.ending.list(ALL).entries) {
    markets.guarding.endPausedOrders(key.slot);
    endTriggers(context, key.slot);
    tables.ending.delete(key);
  }
  for (const { key, value } of tables.changes.list(ALL).entries.filter((each) => each.value.atMs <= markets.deadlineTimeMs())) {
    replacedIn(tables).set(key.owner, tables.protections.get(key) ?? value);
    if (isNobody(value.secondKey)) tables.protections.delete(key);
    else tables.protections.put(key, { ...value, left: value.daily, leftMs: value.atMs });
    tables.changes.delete(key);
  }
}

/** Refills an owner's limits, and lets `change` set what is left in one asset. Returns false, and changes nothing, if that is below 0. */
export function changeLeft(context: Context, owner: AccountId, asset: number, change: (left: bigint) => bigint): boolean {
  const { tables, block } = context;
  const terms = tables.protections.get({ owner });
  if (terms === undefined) return true;
  const left = new Map(decodeDailyLimits(terms.left)?.map((each) => [each.asset, BigInt(each.grains)]));
  for (const limit of decodeDailyLimits(terms.daily) ?? []) {
    const [had, daily] = [left.get(limit.asset) ?? 0n, BigInt(limit.grains)];
    const refilled = had + (daily * BigInt(block.timeMs - terms.leftMs)) / DAY_MS;
    if (had < daily) left.set(limit.asset, refilled < daily ? refilled : daily);
  }
  const changed = change(left.get(asset) ?? 0n);
  if (changed < 0n) return false;
  if (left.has(asset)) left.set(asset, changed);
  const encoded = encodeDailyLimits([...left].map(([each, grains]) => ({ asset: each, grains: Number(grains) })));
  releaseReplaced(context, owner);
  tables.protections.put({ owner }, { ...terms, left: encoded, leftMs: block.timeMs });
  return true;
}

const isSecondKey = ({ tables, sender }: Context, owner: AccountId): boolean => tables.protections.get({ owner })?.secondKey === sender.id;

/** The slot, if the sender may set its limits and resume it. */
export function controlled(context: Context, { owner, subaccount }: Input<"resume">): number | Result {
  const slot = context.markets.subaccountOf(owner, subaccount);
  if (slot === 0) return "subaccountNotFound";
  if (context.tables.protections.has({ owner })) return isSecondKey(context, owner) ? slot : "notSecondKey";
  return context.sender.id === owner ? slot : "notOwner";
}

export function setLimits(context: Context, input: Input<"setLimits">): Result {
  const slot = controlled(context, input);
  if (typeof slot === "string") return slot;
  context.tables.limits.put({ slot }, input);
  context.markets.guarding.interruptExposure(slot, context.block.timeMs);
  context.emit.limitsSet(input);
  return "ok";
}

export function pause(context: Context, { owner, subaccount, reason }: Input<"pause">): Result {
  const slot = context.markets.subaccountOf(owner, subaccount);
  if (slot === 0) return "subaccountNotFound";
  const { id } = context.sender;
  const why = id === owner ? "owner" : isSecondKey(context, owner) ? "secondKey" : "monitor";
  if (why === "monitor" && context.tables.limits.get({ slot })?.monitor !== id) return "mayNotPause";
  pauseNow(context, slot, { why, asset: 0, loss: 0, limit: 0, reason });
  return "ok";
}

export function protect(context: Context, terms: Input<"protect">): Result {
  const { tables, markets, sender, block, parameters, emit } = context;
  const owner = sender.id;
  const keys = [terms.secondKey, terms.safeAccount];
  const isEnd = keys.every(isNobody) && terms.daily.length === 0;
  if (!isEnd && (keys.some(isNobody) || keys.includes(owner))) return "badKeys";
  const limits = decodeDailyLimits(terms.daily);
  if (limits === undefined || limits.some(({ asset }) => markets.asset(asset) === undefined)) return "badLimits";
  const isChange = tables.protections.has({ owner });
  if (isEnd && !isChange) {
    // RW4: the module still has the rows of a protection that has ended.
    if (!context.changes.rowDeposits || !replacedIn(tables).has(owner)) return "notProtected";
    releaseReplaced(context, owner);
    return "ok";
  }
  const atMs = isChange ? block.timeMs + 1_000 * parameters.changeSeconds : block.timeMs;
  releaseReplaced(context, owner);
  if (isChange) tables.changes.put({ owner }, { ...terms, atMs });
  else tables.protections.put({ owner }, { ...terms, left: terms.daily, leftMs: atMs });
  emit.protectionSet({ owner, ...terms, atMs });
  return "ok";
}

export function strikeChange(context: Context, { owner }: Input<"strikeChange">): Result {
  if (context.sender.id !== owner && !isSecondKey(context, owner)) return "notSecondKey";
  const [change, terms] = [context.tables.changes.get({ owner }), context.tables.protections.get({ owner })];
  if (change === undefined) return "noChange";
  const keepsTerms = change.safeAccount === terms?.safeAccount && change.daily.join() === terms.daily.join();
  const isHandover = keepsTerms && change.secondKey === change.safeAccount && terms.secondKey !== terms.safeAccount;
  if (context.changes.exitsWithoutSecondKey && isHandover && context.sender.id !== owner) return "notOwner";
  context.tables.changes.delete({ owner });
  context.emit.changeStruck({ owner });
  return "ok";
}

export function lift(context: Context, { owner, asset, grains }: Input<"lift">): Result {
  if (!isSecondKey(context, owner)) return "notSecondKey";
  const limits = decodeDailyLimits(context.tables.protections.get({ owner })?.daily ?? new Uint8Array()) ?? [];
  if (limits.every((each) => each.asset !== asset)) return "assetNotLimited";
  if (grains >= 2 ** 52) return "badLimits";
  changeLeft(context, owner, asset, () => BigInt(grains));
  context.emit.lifted({ owner, asset, grains });
  return "ok";
}

export function rescue(context: Context, input: Input<"rescue">): Result {
  const { markets, margin, bank, tables } = context;
  const { owner, asset, grains } = input;
  if (context.changes.exitsWithoutSecondKey && context.sender.id === owner) {
    if (!tables.protections.has({ owner })) return "notProtected";
  } else if (!isSecondKey(context, owner)) return "notSecondKey";
  const slot = markets.subaccountOf(owner, input.subaccount);
  if (slot === 0) return "subaccountNotFound";
  const [to, admitted] = [tables.protections.get({ owner })?.safeAccount as AccountId, markets.asset(asset)];
  if (admitted === undefined || grains === 0) return "cannotRescue";
  markets.settleCancels(slot);
  const fromMargin = Math.max(0, grains - markets.free(slot, asset));
  markets.takeFree(slot, asset, grains - fromMargin);
  bank.pay({ to, asset, amount: BigInt(grains - fromMargin) * 10n ** BigInt(admitted.grainDigits) });
  margin.store.sync();
  const account = margin.store.accounts[slot];
  const canSpare = account?.pool.asset === asset && !account.isVault;
  if (fromMargin > 0 && (!canSpare || withdraw(margin.store, account, fromMargin, to) !== "ok")) return "cannotRescue";
  margin.store.flush();
  context.emit.rescued({ ...input, to });
  return "ok";
}
