/** What the history needs of one block (X233). `createBlockNotes` runs on the path of execution and only reads what the next block would
 *  overwrite. The rest is derived when the block is written. */

import type { ActiveModule } from "../../../../ledger/modules/reader.ts";
import type { LedgerReader } from "../../../../node/modules/service.ts";
import type { AppendedBlock } from "../../../../storage/indexes/chain_database.ts";
import type { ExecutableBlock, ExecutionResult } from "../../../../types/application.ts";
import { fromHex } from "../../../../types/bytes.ts";
import type { Height } from "../../../../types/ids.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import { originOfOrderId } from "../../../types/markets/history_routes.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { roleOf } from "../../markets/node/account_history.ts";
import { eventsOfType } from "../../markets/node/event_scan.ts";
import { margin } from "../api.ts";
import { CONTRACTS_MAX } from "../wire/contracts.ts";
import { HOUR_MS, type MarginFill } from "../wire/history_routes.ts";
import type { Booking, BookingJournal } from "../wire/journal.ts";
import { placedTermsOf } from "../wire/trigger_events.ts";

/** A perpetual after a block. */
export interface ContractSample {
  readonly market: number;
  readonly mark: number;
  readonly tickValue: number;
  /** In 2^-32 scaled base units. */
  readonly fundingSum: bigint;
  readonly openInterest: number;
}

export interface MarginBlock extends AppendedBlock {
  readonly timeMs: number;
  /** No position can have existed before it. */
  readonly isFirst: boolean;
  readonly bookings: readonly Booking[];
  /** The subaccounts of the bookings, by slot. */
  readonly accounts: ReadonlyMap<number, SubaccountId & { readonly bytes: Uint8Array }>;
  /** Those that have changed. The first block of an hour and the first after a start have all. */
  readonly samples: readonly ContractSample[];
  /** The markets' events, if it has bookings, and the module's events about triggers. */
  readonly marketEvents: Uint8Array | undefined;
  readonly triggerEvents: readonly ModuleEvent[];
}

export interface BlockNotes {
  begin(height: Height): void;
  /** Undefined while the module is not active. */
  end(block: Pick<ExecutableBlock, "height" | "timeMs">, result: Pick<ExecutionResult, "events" | "moduleEvents">): MarginBlock | undefined;
}

const { triggerPlaced, triggerOptionsSet, triggerEnded, triggerUpdated } = margin.events;
const TRIGGER_EVENTS = [triggerPlaced.number, triggerOptionsSet.number, triggerEnded.number, triggerUpdated.number];

export const activeMarginOf = ({ modules }: Pick<LedgerReader, "modules">): ActiveModule | undefined =>
  modules.active.find(({ api }) => api.id === margin.id && api.name === margin.name);

export function createBlockNotes(ledger: Pick<LedgerReader, "service" | "modules">): BlockNotes {
  const journal = () => ledger.service(margin.name) as BookingJournal | undefined;
  const sampler = new Sampler();
  let isFirst = false;
  return {
    begin(height) {
      const module = activeMarginOf(ledger);
      // A successor chain has positions from before its first block.
      isFirst = module === undefined || (height === 1 && marksOf(module).every(({ value }) => value.mark === 0));
      journal()?.begin();
    },
    end({ height, timeMs }, { events, moduleEvents = [] }) {
      const module = activeMarginOf(ledger);
      if (module === undefined) return undefined;
      const bookings = journal()?.take() ?? [];
      const markets = ledger.service("markets") as MarketsReader;
      const accounts = new Map<number, SubaccountId & { readonly bytes: Uint8Array }>();
      for (const { slot } of bookings) {
        const name = accounts.has(slot) ? undefined : markets.subaccountAt(slot);
        if (name !== undefined) accounts.set(slot, { ...name, bytes: fromHex(name.owner) });
      }
      const triggerEvents = moduleEvents.filter((each) => each.module === margin.id && TRIGGER_EVENTS.includes(each.event));
      const marketEvents = bookings.length === 0 ? undefined : events?.bytes;
      const samples = sampler.read(module, timeMs, bookings);
      return { height, since: module.fromHeight, timeMs, isFirst, bookings, accounts, samples, marketEvents, triggerEvents };
    },
  };
}

const marksOf = ({ tables }: ActiveModule) => tables.marks?.list({ limit: CONTRACTS_MAX }).entries ?? [];

/** Marks and funding move in the first block of a second, and later only if they had to wait (X41). Open interest moves with bookings. */
class Sampler {
  readonly #last = new Map<number, ContractSample>();
  #timeMs = -1;
  #wasWaiting = false;

  read(module: ActiveModule, timeMs: number, bookings: readonly Booking[]): readonly ContractSample[] {
    const { marks, listings, clock } = module.tables;
    const isNew = (spanMs: number): boolean => Math.floor(timeMs / spanMs) !== Math.floor(this.#timeMs / spanMs);
    if (isNew(HOUR_MS)) this.#last.clear();
    const rows: readonly (readonly [number, Values | undefined])[] =
      isNew(1_000) || this.#wasWaiting
        ? marksOf(module).map(({ key, value }) => [key.market as number, value])
        : [...new Set(bookings.map(({ market }) => market))].map((market) => [market, marks?.get({ market })]);
    this.#timeMs = timeMs;
    this.#wasWaiting = clock?.get({})?.isWaiting === true;
    return rows.flatMap(([market, row]) => {
      if (row === undefined || row.mark === 0) return [];
      const last = this.#last.get(market);
      const now = { mark: row.mark as number, fundingSum: BigInt.asIntN(128, row.fundingSum as bigint), openInterest: row.longs as number };
      if (last?.mark === now.mark && last.fundingSum === now.fundingSum && last.openInterest === now.openInterest) return [];
      const sample = { market, tickValue: last?.tickValue ?? (listings?.get({ market })?.tickValue as number), ...now };
      this.#last.set(market, sample);
      return sample;
    });
  }
}

/** The bookings that changed a position. The fills of each side of a market are booked in the order of their events. */
export function* fillsOf({ bookings, accounts, marketEvents }: MarginBlock) {
  const queueOf = (market: number, side: "buy" | "sell"): number => (side === "buy" ? market : -market);
  const sides = eventsOfType(marketEvents ?? new Uint8Array(0), "fill").flatMap(({ event, index }) =>
    event.type !== "fill"
      ? []
      : (["buy", "sell"] as const).map((side) => {
          const { subaccount: slot, id } = side === "buy" ? event.buyer : event.seller;
          return { queue: queueOf(event.market, side), slot, id, role: roleOf(side, event.taker), event: index };
        }),
  );
  const queues = new Map([...Map.groupBy(sides, ({ queue }) => queue)].map(([queue, own]) => [queue, own.values()]));
  for (const [index, booking] of bookings.entries()) {
    const next =
      booking.kind === "trade" ? queues.get(queueOf(booking.market, booking.lots > 0 ? "buy" : "sell"))?.next().value : undefined;
    const { id = null, role = null, event = null } = next?.slot === booking.slot ? next : {};
    const origin = id === null ? "order" : originOfOrderId(id);
    const kind: MarginFill["kind"] = origin === "trigger" || origin === "liquidation" ? origin : booking.kind;
    const account = accounts.get(booking.slot);
    if (booking.lots !== 0 && account !== undefined) yield { index, account, booking, kind, id, role, event };
  }
}

type Terms = ReturnType<typeof placedTermsOf>;
type TriggerNote =
  | { readonly sequence: number; readonly terms: Terms & { readonly placedMs: number } }
  | { readonly sequence: number; readonly amended: Terms }
  | NonNullable<ReturnType<typeof triggerEnded.decode>>;

/** A placement has `terms`, an amendment has `amended`, and an end has neither. */
export function* triggerEventsOf({ triggerEvents, timeMs }: MarginBlock): Generator<TriggerNote> {
  for (const [index, { event, payload }] of triggerEvents.entries()) {
    const placed = event === triggerPlaced.number ? triggerPlaced.decode(payload, 0) : undefined;
    if (placed !== undefined) {
      const next = triggerEvents[index + 1];
      const options = next?.event === triggerOptionsSet.number ? triggerOptionsSet.decode(next.payload, 0) : undefined;
      yield { sequence: placed.sequence, terms: { placedMs: timeMs, ...placedTermsOf(placed, options) } };
    }
    const updated = event === triggerUpdated.number ? triggerUpdated.decode(payload, 0) : undefined;
    if (updated?.change === "amended") yield { sequence: updated.sequence, amended: placedTermsOf(updated, updated) };
    const ended = event === triggerEnded.number ? triggerEnded.decode(payload, 0) : undefined;
    if (ended !== undefined) yield ended;
  }
}
