/** X69, X126: an owner's daily limits, second key and safe account. A change that is due holds without a write, so no block has to look
 *  for it. */

import { bytesEqual } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { withdraw } from "../../margin/state/service.ts";
import { DAY_MS, type DailyLimit, decodeDailyLimits, encodeDailyLimits, NOBODY } from "../wire/limits.ts";
import { addToTotal, type GuardsContext, type Input, idAt, type Outcome, ROWS_MAX, type Row } from "./context.ts";

type Protection = Row<"protections">;

/** GW4: counting a withdrawal against the daily limits. A transaction without more gas has four. */
const OUTFLOW_WORK = 24;

/** The terms that hold now; undefined if there are none. */
export function protectionOf({ tables, markets }: GuardsContext, owner: AccountId): Protection | undefined {
  const change = tables.changes.get({ owner });
  if (change === undefined || change.atMs > markets.deadlineTimeMs()) return tables.protections.get({ owner });
  return change.secondKey === NOBODY ? undefined : { ...change, left: change.daily, leftMs: change.atMs };
}

/** Each limit with what is left of it now. */
export function allowancesOf({ daily, left, leftMs }: Protection, nowMs: number): readonly (DailyLimit & { readonly left: number })[] {
  const before = decodeDailyLimits(left) ?? [];
  const passedMs = BigInt(Math.min(DAY_MS, Math.max(0, nowMs - leftMs)));
  return (decodeDailyLimits(daily) ?? []).map(({ asset, grains }, index) => {
    const had = before[index]?.grains ?? 0;
    const refilled = had + Number((BigInt(grains) * passedMs) / BigInt(DAY_MS));
    return { asset, grains, left: Math.max(had, Math.min(grains, refilled)) };
  });
}

export function countOutflow(
  context: GuardsContext,
  { slot, asset, grains, isForced }: { readonly slot: number; readonly asset: number; readonly grains: number; readonly isForced: boolean },
): boolean {
  if (context.tables.protections.count === 0 || context.isCollecting) return true;
  const { owner } = idAt(context, slot);
  const terms = protectionOf(context, owner);
  if (terms === undefined) return true;
  context.work.charge(OUTFLOW_WORK);
  const left = allowancesOf(terms, context.block.timeMs).find((each) => each.asset === asset)?.left ?? 0;
  if (grains > left && !isForced) return false;
  setLeft(context, owner, terms, { asset, grains: Math.max(0, left - grains) });
  return true;
}

/** MK79: a thief would otherwise keep false money behind a limit of 0. */
export function withoutLimits<Result>(context: GuardsContext, run: () => Result): Result {
  context.isCollecting = true;
  try {
    return run();
  } finally {
    context.isCollecting = false;
  }
}

export function protect(context: GuardsContext, terms: Input<"protect">): Outcome {
  const { tables, markets, sender, block, parameters, emit } = context;
  const owner = sender.id;
  const { secondKey, safeAccount, daily } = terms;
  const isEnd = secondKey === NOBODY && safeAccount === NOBODY && daily.length === 0;
  if (!isEnd && [secondKey, safeAccount].some((key) => key === NOBODY || key === owner)) return "badKeys";
  // AK19: nobody sends as the id of another account's key, and nothing can be paid to it.
  if ([secondKey, safeAccount].some((key) => context.bank.accountOf(key) !== key)) return "badKeys";
  if (decodeDailyLimits(daily)?.every(({ asset }) => markets.asset(asset) !== undefined) !== true) return "badLimits";
  const present = protectionOf(context, owner);
  if (present === undefined && isEnd) return removeEnded(context, owner);
  if (!tables.protections.has({ owner }) && tables.protections.count >= ROWS_MAX.protections) return "noRoom";
  const atMs = block.timeMs + (present === undefined ? 0 : 1_000 * parameters.changeSeconds);
  store(context, owner, present ?? { ...terms, left: daily, leftMs: atMs });
  if (present !== undefined) setChange(context, owner, { ...terms, atMs });
  emit.protectionSet({ owner, ...terms, atMs });
  return "ok";
}

/** RW4: a protection ends without a write, so its row and deposit stay until the owner ends it again. */
function removeEnded(context: GuardsContext, owner: AccountId): Outcome {
  const { tables, changes, keyPins } = context;
  if (!changes.rowDeposits || !tables.protections.has({ owner })) return "notProtected";
  setChange(context, owner, undefined);
  keyPins.beforeWrite("protections", owner, undefined);
  tables.protections.delete({ owner });
  return "ok";
}

export function strikeChange(context: GuardsContext, { owner }: Input<"strikeChange">): Outcome {
  const error = findStrikeError(context, owner);
  if (error !== undefined) return error;
  setChange(context, owner, undefined);
  context.emit.changeStruck({ owner });
  return "ok";
}

/** The owner can take its own change back, too. */
export function findStrikeError(context: GuardsContext, owner: AccountId): Outcome | undefined {
  const { tables, sender, markets } = context;
  const terms = protectionOf(context, owner);
  if (sender.id !== owner && sender.id !== terms?.secondKey) return "notSecondKey";
  const change = tables.changes.get({ owner });
  if (change === undefined || change.atMs <= markets.deadlineTimeMs()) return "noChange";
  return sender.id !== owner && context.changes.exitsWithoutSecondKey && isHandover(change, terms) ? "notOwner" : undefined;
}

/** X541: a change that only makes the safe account the second key. It can happen once, since new terms refill the daily limits. */
const isHandover = ({ secondKey, safeAccount, daily }: Row<"changes">, terms: Protection | undefined): boolean =>
  secondKey === terms?.safeAccount && secondKey !== terms.secondKey && safeAccount === terms.safeAccount && bytesEqual(daily, terms.daily);

export function lift(context: GuardsContext, { owner, asset, grains }: Input<"lift">): Outcome {
  const terms = protectionOf(context, owner);
  if (terms?.secondKey !== context.sender.id) return "notSecondKey";
  if (!decodeDailyLimits(terms.daily)?.some((each) => each.asset === asset)) return "assetNotLimited";
  if (grains >= 2 ** 52) return "badLimits";
  setLeft(context, owner, terms, { asset, grains });
  context.emit.lifted({ owner, asset, grains });
  return "ok";
}

/** Takes free money first, and the rest from margin. */
export function rescue(context: GuardsContext, { owner, subaccount, asset, grains }: Input<"rescue">): Outcome {
  const { markets, margin, bank, sender, emit } = context;
  const terms = protectionOf(context, owner);
  // X541: the money goes to the safe account whoever asks.
  const isOwner = sender.id === owner && context.changes.exitsWithoutSecondKey;
  if (terms === undefined) return isOwner ? "notProtected" : "notSecondKey";
  if (!isOwner && terms.secondKey !== sender.id) return "notSecondKey";
  const slot = markets.subaccountOf(owner, subaccount);
  if (slot === 0) return "subaccountNotFound";
  const to = terms.safeAccount;
  const digits = markets.asset(asset)?.grainDigits;
  markets.settleCancels(slot);
  const free = Math.min(grains, markets.free(slot, asset));
  if (digits === undefined || grains === 0 || !markets.takeFree(slot, asset, free)) return "cannotRescue";
  bank.pay({ to, asset, amount: BigInt(free) * 10n ** BigInt(digits) });
  if (grains > free) {
    margin.store.sync();
    const account = margin.store.accounts[slot];
    if (account?.pool.asset !== asset || account.isVault || withdraw(margin.store, account, grains - free, to) !== "ok")
      return "cannotRescue";
    if (!margin.store.isBalanced(margin.store.contracts)) throw new Error("MC1: rescue failed a check");
  }
  emit.rescued({ owner, subaccount, asset, grains, to });
  addToTotal(context, "rescues");
  return "ok";
}

function setLeft(context: GuardsContext, owner: AccountId, terms: Protection, changed: DailyLimit): void {
  const { timeMs } = context.block;
  const left = allowancesOf(terms, timeMs).map(({ asset, left: grains }) => (asset === changed.asset ? changed : { asset, grains }));
  store(context, owner, { ...terms, left: encodeDailyLimits(left), leftMs: timeMs });
}

/** `terms` already has a change that is due. */
function store(context: GuardsContext, owner: AccountId, terms: Protection): void {
  const { tables, markets, keyPins } = context;
  keyPins.beforeWrite("protections", owner, terms);
  tables.protections.put({ owner }, terms);
  if ((tables.changes.get({ owner })?.atMs ?? Number.POSITIVE_INFINITY) <= markets.deadlineTimeMs()) setChange(context, owner, undefined);
}

function setChange({ tables, keyPins }: GuardsContext, owner: AccountId, change: Row<"changes"> | undefined): void {
  keyPins.beforeWrite("changes", owner, change);
  if (change === undefined) tables.changes.delete({ owner });
  else tables.changes.put({ owner }, change);
}
