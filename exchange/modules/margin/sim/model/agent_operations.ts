/** The model's operations that an agent may send too (X10): triggers (X70), takeovers (X44) and purchases from a fund (X45). */

import { MARKET_CODES } from "../../../../../types/markets/codes.ts";
import { AGENT_RIGHTS } from "../../../../../types/markets/market_operation.ts";
import { ALL_MARKETS, ORDER_ID_MAX } from "../../../../types/markets/markets.ts";
import { hasOptions } from "../../wire/trigger_options.ts";
import { canFundTrade, equityOf, lotValueOf, MILLION, maintenanceOf, max } from "./amounts.ts";
import { endTrigger, reportTrigger } from "./changes.ts";
import { isOtherProduct } from "./products.ts";
import type { Account, Contract, Input, Model, Result, Trigger } from "./store.ts";
import * as takeovers from "./takeovers.ts";
import { coveredOf, entryLotsOf, isReached, orderIdOf, positionLotsOf } from "./triggers.ts";
import { packedTriggerOf } from "./version_1.ts";

type Refusal = Exclude<Result, "ok">;
type Scope = { readonly subaccount: number; readonly market: number };

function servedBy({ store, context }: Model, { subaccount, market }: Scope, right: "cancel" | "trade"): Account | Refusal {
  const slot = context.markets.authorize(context.sender.words, subaccount, market, AGENT_RIGHTS[right]);
  if (slot < 0) return slot === -MARKET_CODES.noRight ? "noRight" : "subaccountNotFound";
  const account = store.accountAt(slot);
  return account?.isVault ? "noRight" : (account ?? "noMarginAccount");
}

function inContract(
  model: Model,
  { subaccount, market, contract }: Scope & { readonly contract: Contract | undefined },
  act: (account: Account, contract: Contract) => Result,
): Result {
  const account = servedBy(model, { subaccount, market }, "trade");
  if (typeof account === "string") return account;
  if (account.id.owner !== model.context.sender.id) model.reach("X70 by an agent");
  if (contract === undefined) return "contractNotFound";
  return contract.pool === account.pool ? act(account, contract) : "wrongAsset";
}

export function placeTrigger(model: Model, input: Input<"placeTriggerOrder">): Result {
  const { store, context, limits } = model;
  const { subaccount: _subaccount, ...terms } = input;
  return inContract(model, { ...input, contract: store.contractOf(input.market) }, (account, contract) => {
    const { triggers, pool } = account;
    const { isExit, entryId } = terms;
    const refusal = refusalOfTerms(model, account, contract, terms);
    if (refusal !== undefined) return refusal;
    if (isOtherProduct(model, account, contract)) return "otherProduct";
    if (isReached(terms, contract)) return "triggerReached";
    if (triggers.some(({ id }) => id === terms.id)) return "triggerExists";
    const [sibling, third] = isExit ? exitsOf(account, terms.market, entryId) : [];
    if (third !== undefined || (sibling !== undefined && (sibling.kind === terms.kind || sibling.side !== terms.side)))
      return "triggerExists";
    if (triggers.length >= limits.accountTriggersMax) return "tooManyTriggers";
    const isFull = store.accounts.flatMap((each) => each.triggers).length >= limits.triggersMax;
    const uncovered = isFull ? store.traders.find(isUncovered) : undefined;
    if (isFull && uncovered === undefined) return "noRoom";
    if (equityOf(account) < 10n * pool.unit * BigInt(triggers.length + 1)) return "marginTooLow";
    if (uncovered !== undefined) displace(model, uncovered);
    const sequence = store.sequence + 1;
    store.set(store, { sequence });
    if (sibling !== undefined) store.set(sibling, { siblingSequence: sequence });
    const pendingSize = isExit ? Math.min(terms.size, entryLotsOf(model, account, terms)) : 0;
    const placed = { ...terms, sequence, pendingSize, firedSecond: 0, siblingSequence: sibling?.sequence ?? 0 };
    store.set(account, { triggers: [...triggers, placed].sort((left, right) => left.id - right.id) });
    context.emit.triggerPlaced({ ...account.id, ...terms, sequence, ...(store.version === 1 && packedTriggerOf(terms)) });
    if (hasOptions(terms)) context.emit.triggerOptionsSet({ ...account.id, ...terms, sequence });
    reportTrigger(model, account, placed, "placed");
    return "ok";
  });
}

function refusalOfTerms(
  model: Model,
  account: Account,
  contract: Contract,
  terms: Omit<Input<"placeTriggerOrder">, "subaccount">,
): Refusal | undefined {
  const { context } = model;
  const { pool } = account;
  if (contract.mark === 0n || contract.status === "settling") return "contractNotActive";
  if (terms.rests && !context.changes.restingTriggers) return "badTrigger";
  const { persists, followsPosition, isExit, entryId } = terms;
  if ((persists || followsPosition || isExit) && !terms.isReduceOnly) return "badTrigger";
  if ((persists && terms.rests) || (isExit && followsPosition) || entryId >= (isExit ? ORDER_ID_MAX : 1)) return "badTrigger";
  const hasPrices = [terms.triggerPrice, terms.limit].every((price) => price >= 1 && price < 2 ** 30);
  const least = terms.isReduceOnly ? 0n : BigInt(context.markets.parameters.orderUnitsMin) * pool.unit;
  if (!hasPrices || terms.size === 0 || BigInt(terms.size) * lotValueOf(contract) < least) return "badTrigger";
  const most = terms.isReduceOnly ? 0n : BigInt(context.markets.orderUnitsMaxOf(account.slot)) * pool.unit;
  if (most > 0n && BigInt(terms.size) * BigInt(terms.triggerPrice) * contract.tickValue > most) {
    model.reach("X70 above the owner's limit");
    return "badTrigger";
  }
  return undefined;
}

export function amendTrigger(model: Model, input: Input<"amendTrigger">): Result {
  const account = servedBy(model, input, "trade");
  if (typeof account === "string") return account;
  const trigger = account.triggers.find(({ id, market }) => id === input.id && market === input.market);
  if (trigger === undefined) return "triggerNotFound";
  const contract = model.store.contractOf(trigger.market) as Contract;
  const held = positionLotsOf({ account, contract, trigger });
  const open = trigger.followsPosition && held > 0 ? held : trigger.size;
  if (![0, open].includes(input.openSize)) return "openSizeDiffers";
  const { triggerPrice, limit, rests, persists, followsPosition } = input;
  const size = input.size === 0 ? open : input.size;
  const awaited = trigger.isExit ? Math.max(trigger.pendingSize, entryLotsOf(model, account, trigger)) : 0;
  const covered = Math.min(size, Math.max(coveredOf(trigger), input.coveredMin, size - awaited));
  const terms = { triggerPrice, limit, rests, persists, followsPosition, size, pendingSize: size - covered };
  const refusal = refusalOfTerms(model, account, contract, { ...trigger, ...terms });
  if (refusal !== undefined) return refusal;
  if (trigger.firedSecond > 0 && !persists) return "badTrigger";
  const isMoved = triggerPrice !== trigger.triggerPrice;
  if ((isMoved || !trigger.isReduceOnly) && isReached({ ...trigger, triggerPrice }, contract)) return "triggerReached";
  if (trigger.pendingSize > 0) model.reach("X340 waiting exit is amended");
  if (trigger.firedSecond > 0) model.reach("X340 fired trigger is amended");
  const closesLess = !followsPosition && covered < held && (trigger.followsPosition || covered < coveredOf(trigger));
  if (isMoved || limit !== trigger.limit || closesLess)
    model.context.markets.cancelOrder(account.slot, trigger.market, orderIdOf(trigger.sequence));
  model.store.set(trigger, { ...terms, isUnmigrated: false });
  reportTrigger(model, account, trigger, "amended");
  return "ok";
}

const exitsOf = ({ triggers }: Account, market: number, entryId: number): readonly Trigger[] =>
  triggers.filter((each) => each.isExit && each.market === market && each.entryId === entryId);

export function moveExits(model: Model, input: Input<"moveExits">): Result {
  const account = servedBy(model, input, "trade");
  if (typeof account === "string") return account;
  if (input.newEntryId >= ORDER_ID_MAX) return "badTrigger";
  const moved = exitsOf(account, input.market, input.entryId);
  if (moved.length > 0 && exitsOf(account, input.market, input.newEntryId).some((each) => !moved.includes(each))) return "triggerExists";
  for (const exit of moved) {
    model.store.set(exit, { entryId: input.newEntryId });
    reportTrigger(model, account, exit, "relinked");
  }
  return "ok";
}

const isUncovered = (account: Account): boolean =>
  max(equityOf(account), 2n * maintenanceOf(account)) < 10n * account.pool.unit * BigInt(account.triggers.length);

function displace(model: Model, account: Account): void {
  const isOfPosition = ({ market, side }: Trigger): boolean =>
    account.positions.some(({ contract, size }) => contract.market === market && (side === "sell" ? size > 0n : size < 0n));
  const others = account.triggers.filter((each) => each.kind !== "stop" || !each.isReduceOnly || !isOfPosition(each));
  const newest = (others.length > 0 ? others : account.triggers).reduce((left, right) => (left.sequence > right.sequence ? left : right));
  model.reach("X70 trigger displaced");
  endTrigger(model, account, newest, "displaced");
}

export function cancelTrigger(model: Model, input: Input<"cancelTrigger">): Result {
  const account = servedBy(model, input, "cancel");
  if (typeof account === "string") return account;
  const trigger = account.triggers.find(({ id, market }) => id === input.id && market === input.market);
  if (trigger === undefined) return "triggerNotFound";
  endTrigger(model, account, trigger, "cancelled");
  model.context.markets.cancelOrder(account.slot, trigger.market, orderIdOf(trigger.sequence));
  return "ok";
}

export function cancelTriggers(model: Model, input: Input<"cancelTriggers">): Result {
  const account = servedBy(model, input, "cancel");
  if (typeof account === "string") return account;
  const named = account.triggers.filter(
    ({ id, market }) => input.fromId <= id && id <= input.toId && [ALL_MARKETS, market].includes(input.market),
  );
  for (const { id, market } of named) cancelTrigger(model, { subaccount: input.subaccount, market, id });
  return named.length > 0 ? "ok" : "triggerNotFound";
}

const resultOf = (taken: takeovers.Taken): Result => (typeof taken === "string" ? taken : "ok");

export function takeOver(model: Model, input: Input<"takeOver">): Result {
  const taker = servedBy(model, { subaccount: input.subaccount, market: ALL_MARKETS }, "trade");
  if (typeof taker === "string") return taker;
  model.context.markets.settleCancels(taker.slot);
  if (input.sharePpm < 1 || input.sharePpm > MILLION) return "badShare";
  const target = model.store.accounts.find(({ id }) => id.owner === input.owner && id.subaccount === input.target);
  if (target === undefined || target.mode === "fund") return "notOpenToTakeover";
  return resultOf(takeovers.takeOver(model, { taker, target }, BigInt(input.sharePpm)));
}

export function takeFromFund(model: Model, input: Input<"takeFromFund">): Result {
  const served = servedBy(model, input, "trade");
  if (typeof served !== "string") model.context.markets.settleCancels(served.slot);
  return inContract(model, { ...input, contract: model.store.clearedOf(input.market) }, (taker, contract) => {
    return canFundTrade(model, contract)
      ? resultOf(takeovers.takeFromFund(model, taker, contract, BigInt(input.size)))
      : "contractNotActive";
  });
}
