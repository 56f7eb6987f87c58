/** Checks a ledger after each block. Codes, events and tallies equal those of a ledger that runs the model. A paused subaccount has no
 *  spot fill and no spot order from the next block on. Nobody is paused within its limit or by a stranger's transaction, and margin's money
 *  is conserved. */

import { activeOf } from "../../../../chaos/modules/reading.ts";
import type { TestOracle, TestOracleContext } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ExecutableBlock, ExecutionResult } from "../../../../types/application.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { SENT_ORDER_ID_FIRST } from "../../../types/markets/markets.ts";
import { bridges } from "../../bridges/api.ts";
import { findFailure, Holdings } from "../../margin/sim/invariants.ts";
import { marginOf, show } from "../../margin/sim/tables.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { programs } from "../../programs/api.ts";
import { guards } from "../api.ts";
import { guardEventsOf } from "./events.ts";
import { model } from "./model.ts";

export function createTestOracle({ ledger, openLedger, used }: TestOracleContext): TestOracle {
  const twin = openLedger(model);
  /** By "owner/number", the ends of the pauses that began in earlier blocks. */
  const pauses = new Map<string, number>();
  const findFraming = createFramingCheck(ledger);
  const hasOwnMargin = !used.includes("options") && !used.includes("lending");
  return {
    follow(block, result) {
      const expected = twin.execute(block);
      const events = guardEventsOf(result);
      for (const event of events) if (event.name === "resumed") pauses.delete(keyOf(event));
      const paused = [...pauses].flatMap(([key, tillMs]) => (tillMs > block.timeMs ? [key] : []));
      for (const event of events) if (event.name === "paused") pauses.set(keyOf(event), event.tillMs as number);
      for (const key of pauses.keys()) if (marketsOf(ledger)?.subaccount(idOf(key)) === undefined) pauses.delete(key);
      const unjust = events.find(({ why, loss, limit }) => why === "loss" && (loss as number) <= (limit as number));
      const module = hasOwnMargin ? marginOf(ledger) : undefined;
      return (
        findFailure(ledger, result) ??
        (unjust && `X68: ${show(unjust)} is within its limit`) ??
        findFraming(block, result) ??
        findPausedTrader(ledger, result, paused) ??
        (module && new Holdings().readAll(module).findError(ledger)) ??
        findDifference(outcomeOf(ledger, result), outcomeOf(twin, expected))
      );
    },
  };
}

const keyOf = ({ owner, subaccount }: Readonly<Record<string, unknown>>): string => `${owner}/${subaccount}`;

/** X130: a pause begins only in a block with a transaction of the owner or its agent, its second key, or its monitor. For a loss, an order
 *  that the subaccount has placed must also have taken, or have ended there. */
function createFramingCheck(ledger: Ledger): (block: ExecutableBlock, result: ExecutionResult) => string | undefined {
  const monitors = new Map<string, unknown>();
  const secondKeys = new Map<unknown, unknown[]>();
  return (block, result) => {
    for (const event of guardEventsOf(result)) {
      const key = keyOf(event);
      if (event.name === "limitsSet") monitors.set(key, event.monitor);
      if (event.name === "protectionSet") secondKeys.set(event.owner, [...(secondKeys.get(event.owner) ?? []), event.secondKey]);
      if (event.name !== "paused") continue;
      const senders = sendersOf(block, result);
      const served = (sender: AccountId) => marketsOf(ledger)?.agent(sender)?.serves;
      const agents = senders.filter((sender) => `${served(sender)?.owner}/${served(sender)?.number}` === key);
      const traders = hasTaken(ledger, result, key) ? [event.owner, ...agents] : [];
      const entitled = { loss: traders, owner: [event.owner], monitor: [monitors.get(key)], secondKey: secondKeys.get(event.owner) ?? [] };
      if (!senders.some((sender) => entitled[event.why as keyof typeof entitled].includes(sender)))
        return `X130: ${show(event)} began in no operation of the subaccount, its second key or its monitor`;
    }
    return undefined;
  };
}

/** MK30, MK38: programs and the remote accounts of a bridge send operations without a transaction of their own. */
function sendersOf({ transactions, bundle = [] }: ExecutableBlock, { moduleEvents = [] }: ExecutionResult): readonly AccountId[] {
  const ran = moduleEvents.flatMap(({ module, event, payload }) => {
    if (module === bridges.id && event === bridges.events.received.number) return bridges.events.received.decode(payload, 0)?.to ?? [];
    const layouts = module === programs.id ? [programs.events.created, programs.events.called, programs.events.timerRan] : [];
    return layouts.find(({ number }) => number === event)?.decode(payload, 0)?.program ?? [];
  });
  return [...[...transactions, ...bundle.flat()].map(({ sender }) => sender), ...ran] as AccountId[];
}

function hasTaken(ledger: Ledger, { events }: ExecutionResult, key: string): boolean {
  const slot = marketsOf(ledger)?.subaccount(idOf(key))?.slot;
  return (decodeMarketEvents(events?.bytes ?? new Uint8Array()) ?? [])
    .flatMap((event): readonly { readonly subaccount: number; readonly id: number }[] => {
      if (event.type === "fill")
        return [...(event.taker === "sell" ? [] : [event.buyer]), ...(event.taker === "buy" ? [] : [event.seller])];
      return event.type === "gone" && event.why === "paused" ? [event] : [];
    })
    .some(({ subaccount, id }) => subaccount === slot && id < SENT_ORDER_ID_FIRST);
}

function idOf(key: string) {
  const [owner, number] = key.split("/");
  return { owner: owner as AccountId, number: Number(number) };
}

function findPausedTrader(ledger: Ledger, { events }: ExecutionResult, paused: readonly string[]): string | undefined {
  const markets = marketsOf(ledger);
  const keyAt = (slot: number): string => `${markets?.subaccountAt(slot)?.owner}/${markets?.subaccountAt(slot)?.number}`;
  for (const event of decodeMarketEvents(events?.bytes ?? new Uint8Array()) ?? []) {
    const market = markets?.market(event.market);
    if (event.type !== "fill" || market?.base === market?.quote) continue;
    const key = [event.buyer, event.seller].map(({ subaccount }) => keyAt(subaccount)).find((each) => paused.includes(each));
    if (key !== undefined) return `X68: ${key} trades in a spot market while it is paused`;
  }
  const isSpot = (market: number): boolean => markets?.market(market)?.base !== markets?.market(market)?.quote;
  const open = paused.find((key) => markets?.openOrders(idOf(key)).some(({ market }) => isSpot(market)));
  return open && `X123: ${open} keeps a spot order while it is paused`;
}

function outcomeOf(ledger: Ledger, result: ExecutionResult): Readonly<Record<string, readonly unknown[]>> {
  const { tallies, trips, markouts, costs, cycles } = activeOf(ledger, guards)?.tables ?? {};
  return {
    receipt: result.receipts.map(({ code, operationCodes }) => [code, ...operationCodes]),
    "event of the guards": guardEventsOf(result),
    "module event": (result.moduleEvents ?? []).map(({ module, event, payload }) => [module, event, toHex(payload)]),
    "market event": decodeMarketEvents(result.events?.bytes ?? new Uint8Array()) ?? [],
    tally: tallies?.list({ limit: 1_000 }).entries ?? [],
    "row of round trips": trips?.list({ limit: 1_000 }).entries ?? [],
    markout: markouts?.list({ limit: 1_000 }).entries ?? [],
    "cost basis": costs?.list({ limit: 1_000 }).entries ?? [],
    "row of cycles": cycles?.list({ limit: 1_000 }).entries ?? [],
  };
}

function findDifference(got: ReturnType<typeof outcomeOf>, wanted: ReturnType<typeof outcomeOf>): string | undefined {
  for (const [name, own] of Object.entries(got)) {
    const other = wanted[name] ?? [];
    for (let at = 0; at < Math.max(own.length, other.length); at++)
      if (show(own[at]) !== show(other[at])) return `${name} ${at} is ${show(own[at])}; the guards' model has ${show(other[at])}`;
  }
  return undefined;
}
