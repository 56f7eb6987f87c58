/** X310: what any client can see of an executed block. */

import { type ExecutedBlock, operationsOf } from "../../../../../chaos/combined/operations.ts";
import { type OutputOf, query } from "../../../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../../../ledger/ledger.ts";
import { decodeMarketOperation, type MarketOperation } from "../../../../../types/markets/market_operation.ts";
import { decodeMarketEvents, type FillEvent, type MarketEvent } from "../../../../types/markets/market_event.ts";
import type { MarketConditions, MarketsReader } from "../../../../types/markets/markets.ts";
import type { MarketLimits } from "../../../markets/limits.ts";
import { marketsOf, state } from "../../../markets/state/index.ts";
import { margin } from "../../api.ts";
import type { MarginLimits } from "../../limits.ts";
import type { Id } from "../invariants.ts";
import { eventsOf, type MarginEvent } from "../tables.ts";
import { Book } from "./book.ts";

export type Health = OutputOf<typeof margin, "health">;
export type Contract = OutputOf<typeof margin, "contracts">["contracts"][number];

export interface Setting {
  readonly limits: MarginLimits;
  readonly marketLimits: MarketLimits;
  /** Whether no block can run out of work, which no event shows. */
  readonly hasSpareWork: boolean;
  /** Counts a case that a check has examined. */
  reach(name: string): void;
}

/** Yields a description of each violation in a block. */
export type OutcomeCheck = (observed: Observed) => Iterable<string>;

export interface Perpetual {
  readonly contract: Contract;
  readonly conditions: MarketConditions;
  /** One dollar in scaled base units. */
  readonly unit: number;
  readonly book: Book;
}

/** A perpetual after the block, and how it got there. */
export interface Step extends Perpetual {
  readonly before: Perpetual;
  readonly events: readonly MarketEvent[];
}

export interface SentOperation {
  readonly operation: MarketOperation;
  /** The slot of the subaccount that it acts for. */
  readonly subaccount: number;
  readonly result: string;
}

const MARKET_OPERATIONS = [{ state, legacyOperations: { names: [], nameOfSlot: () => "operation" } }];

export const isActive = ({ status, isHalted }: Contract): boolean => status === "live" && !isHalted;

export class Observed {
  readonly ledger: Ledger;
  readonly markets: MarketsReader;
  readonly timeMs: number;
  readonly second: number;
  /** Of all markets. */
  readonly events: readonly MarketEvent[];
  readonly fills: readonly FillEvent[];
  readonly marginEvents: readonly MarginEvent[];
  readonly operations: readonly SentOperation[];
  readonly perpetuals = new Map<number, Perpetual>();
  /** Without the perpetuals that are seen for the first time. */
  readonly steps: Step[] = [];

  /** `allSlots` gives the subaccounts that may have orders in a perpetual which is not among the `earlier` ones. */
  constructor(executed: ExecutedBlock, earlier: ReadonlyMap<number, Perpetual>, allSlots: () => readonly number[]) {
    const { ledger, block, result } = executed;
    this.ledger = ledger;
    this.markets = marketsOf(ledger) as MarketsReader;
    this.timeMs = block.timeMs;
    this.second = Math.floor(block.timeMs / 1_000);
    this.events = decodeMarketEvents(result.events?.bytes ?? new Uint8Array()) ?? [];
    this.fills = this.events.filter((event) => event.type === "fill");
    this.marginEvents = eventsOf(result);
    this.operations = this.#operationsOf(executed);
    const assets = this.markets.assets();
    for (const contract of query(ledger, margin, "contracts", {})?.contracts ?? []) {
      const { market } = contract;
      const before = earlier.get(market);
      const events = this.events.filter((event) => event.market === market);
      const known = before && [...before.book.orders, ...events.filter((event) => event.type === "rested")];
      const isUnchanged = before !== undefined && events.length === 0 && before.conditions.auction === undefined;
      const perpetual = {
        contract,
        conditions: this.markets.conditions({ market, timeMs: block.timeMs }) as MarketConditions,
        unit: assets.find(({ asset }) => asset === contract.asset)?.unit ?? 0,
        book: isUnchanged ? before.book : this.#bookOf(market, known?.map(({ subaccount }) => subaccount) ?? allSlots()),
      };
      this.perpetuals.set(market, perpetual);
      if (before !== undefined) this.steps.push({ ...perpetual, before, events });
    }
  }

  slotOf({ owner, subaccount }: Id): number {
    return this.markets.subaccount({ owner, number: subaccount })?.slot ?? 0;
  }

  /** Undefined for a fund, and for an account with collateral, options or a hedge that lowers its margin. */
  plainHealthOf(slot: number): Health | undefined {
    const id = this.markets.subaccountAt(slot);
    const health = id && query(this.ledger, margin, "health", { owner: id.owner, subaccount: id.number });
    if (health === undefined || health.mode === "fund") return undefined;
    let equity = health.cash;
    let maintenance = 0;
    for (const { market, size, fundingOwed } of health.positions) {
      const contract = this.perpetuals.get(market)?.contract;
      if (contract === undefined) return undefined;
      const value = size * contract.mark * contract.tickValue;
      equity += value - fundingOwed;
      maintenance += Math.floor((Math.abs(value) * contract.maintenancePpm) / 1e6);
    }
    return equity === health.equity && maintenance <= health.maintenance ? health : undefined;
  }

  #bookOf(market: number, slots: readonly number[]): Book {
    const orders = [...new Set(slots)].flatMap((subaccount) => {
      const id = this.markets.subaccountAt(subaccount);
      return id === undefined ? [] : this.markets.openOrders({ ...id, market }).map((order) => Object.assign(order, { subaccount }));
    });
    return new Book(orders);
  }

  /** Orders and cancels. */
  #operationsOf(executed: ExecutedBlock): SentOperation[] {
    const slots = new Map<string, number>();
    return operationsOf(executed, MARKET_OPERATIONS).flatMap(({ sender, slots: [first], result }) => {
      const operation = first && decodeMarketOperation(first);
      if (operation?.type !== "place" && operation?.type !== "cancel" && operation?.type !== "cancelAll") return [];
      const { subaccount } = operation;
      const key = `${sender}/${subaccount}`;
      if (!slots.has(key)) {
        const served = this.markets.agent(sender)?.serves;
        slots.set(key, this.slotOf({ owner: served?.owner ?? sender, subaccount }));
      }
      return { operation, result, subaccount: slots.get(key) as number };
    });
  }
}
