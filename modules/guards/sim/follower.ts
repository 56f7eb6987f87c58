/** Checks a ledger after each block. Codes, events and tallies equal those of a ledger that runs the model. A paused subaccount has no
 *  spot fill and no spot order from the next block on. Nobody is paused within its limit, and margin's money is conserved. */

import type { Ledger } from "../../../ledger/ledger.ts";
import type { Follower, FollowerContext } from "../../../simulator/workload/module_model.ts";
import type { ExecutionResult } from "../../../types/application.ts";
import { toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { findFailure, Holdings } from "../../margin/sim/invariants.ts";
import { marginOf, show } from "../../margin/sim/tables.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { guards } from "../api.ts";
import { guardEventsOf } from "./events.ts";
import { model } from "./model.ts";

export function createFollower({ ledger, openLedger, used }: FollowerContext): Follower {
  const twin = openLedger(model);
  /** By "owner/number", the ends of the pauses that began in earlier blocks. */
  const pauses = new Map<string, number>();
  const hasOwnMargin = !used.includes("options") && !used.includes("lending");
  return {
    follow(block, result) {
      const expected = twin.execute(block);
      const events = guardEventsOf(result);
      const keyOf = ({ owner, subaccount }: Readonly<Record<string, unknown>>): string => `${owner}/${subaccount}`;
      for (const event of events) if (event.name === "resumed") pauses.delete(keyOf(event));
      const paused = [...pauses].flatMap(([key, tillMs]) => (tillMs > block.timeMs ? [key] : []));
      for (const event of events) if (event.name === "paused") pauses.set(keyOf(event), event.tillMs as number);
      for (const key of pauses.keys()) if (marketsOf(ledger)?.subaccount(idOf(key)) === undefined) pauses.delete(key);
      const unjust = events.find(({ why, loss, limit }) => why === "loss" && (loss as number) <= (limit as number));
      const module = hasOwnMargin ? marginOf(ledger) : undefined;
      return (
        findFailure(ledger, result) ??
        (unjust && `X68: ${show(unjust)} is within its limit`) ??
        findPausedTrader(ledger, result, paused) ??
        (module && new Holdings().readAll(module).findError(ledger)) ??
        findDifference(outcomeOf(ledger, result), outcomeOf(twin, expected))
      );
    },
  };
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
  const tallies = ledger.modules.active.find(({ api }) => api.id === guards.id)?.tables.tallies;
  return {
    receipt: result.receipts.map(({ code, operationCodes }) => [code, ...operationCodes]),
    "event of the guards": guardEventsOf(result),
    "module event": (result.moduleEvents ?? []).map(({ module, event, payload }) => [module, event, toHex(payload)]),
    "market event": decodeMarketEvents(result.events?.bytes ?? new Uint8Array()) ?? [],
    tally: tallies?.list({ limit: 1_000 }).entries ?? [],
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
