/** X293, X294: the honest positions that should be trading with the maker, and for how many blocks they have not. */

import { margin } from "../../api.ts";
import { eventsOf } from "../profit/chain.ts";
import { endsOf, failuresOf, fillsOf, matchingOf } from "./check.ts";
import type { Run, SentBlock } from "./run.ts";
import { PHASES } from "./steps.ts";
import type { Trader } from "./trader.ts";
import { type Contract, MARGIN_BUDGETS, sizeOf, sum } from "./venue.ts";

export interface Wait {
  readonly kind: "stop" | "liquidation" | "close";
  readonly trader: Trader;
  readonly market: number;
  /** When the wait began. */
  readonly lots: number;
  readonly blocksMax: number;
  /** The blocks whose matching has ended without it. */
  blocks: number;
  /** Whether a liquidation order was sent to this market. */
  isTried: boolean;
  /** What its blocks did instead. */
  failures: number;
  trades: number;
}

/** A smaller fill does not end a wait, or one lot in each block would. */
const PROGRESS_SHARE = 0.1;

export class Waits {
  readonly #run: Run;
  #waits = new Map<string, Wait>();

  constructor(run: Run) {
    this.#run = run;
  }

  get isEmpty(): boolean {
    return this.#waits.size === 0;
  }

  after(block: SentBlock): Iterable<Wait> {
    const { venue, traders } = this.#run;
    const waits = new Map<string, Wait>();
    for (const contract of venue.contracts) {
      const { market } = contract;
      const matching = matchingOf(venue, contract);
      for (const trader of traders) {
        const kind = this.#dueOf(trader, contract, block);
        // A close is for one matching. Without a price for it, that is the end of it.
        const close = trader.closes.get(market);
        if (close && kind !== "close" && !venue.ordersOf(trader.name).some(({ id }) => id === close.id)) trader.closes.delete(market);
        // The maker replaces a refused order only in the next second, so a wait outlasts the blocks between two auctions.
        if (kind === undefined && matching === "idle")
          for (const [key, wait] of this.#waits) if (wait.trader === trader && wait.market === market) waits.set(key, wait);
        if (kind === undefined) continue;
        const key = `${trader.name} ${market} ${kind}`;
        const lots = Math.abs(sizeOf(trader.health, market));
        const earlier = this.#waits.get(key);
        const wait = earlier && lots > (1 - PROGRESS_SHARE) * earlier.lots ? earlier : this.#begin({ kind, trader, market, lots });
        const owner = venue.chain.idOf(trader.name);
        wait.isTried ||= eventsOf(block, margin, "liquidating").some((event) => event.owner === owner && event.market === market);
        // X262: first firings and retries have half of the places each.
        const isShared = kind === "stop" && eventsOf(block, margin, "triggerRetried").length >= MARGIN_BUDGETS.firedMax / 2;
        if (matching === "matched") wait.blocks += isShared ? 0.5 : 1;
        wait.failures += failuresOf(block);
        wait.trades += fillsOf(block).length;
        waits.set(key, wait);
      }
    }
    this.#waits = waits;
    return waits.values();
  }

  #begin(wait: Pick<Wait, "kind" | "trader" | "market" | "lots">): Wait {
    const { venue, group } = this.#run;
    const healths = group.map(({ name, subaccount }) => venue.health(name, subaccount));
    const ahead = {
      stop: sum(healths, ({ triggers }) => triggers.length) / MARGIN_BUDGETS.firedMax,
      liquidation: healths.filter(({ equity, maintenance }) => equity < maintenance).length / (MARGIN_BUDGETS.forcedMax / 2),
      close: 0,
    };
    return { ...wait, blocksMax: 2 * PHASES.length + Math.ceil(ahead[wait.kind]), blocks: 0, isTried: false, failures: 0, trades: 0 };
  }

  /** What should take the maker's order, which still rests after the block, or which the block has refused. */
  #dueOf(trader: Trader, { market, mark, status, maintenancePpm, tickValue }: Contract, block: SentBlock): Wait["kind"] | undefined {
    const { health, exitSide } = trader;
    const size = sizeOf(health, market);
    const sign = exitSide === "sell" ? 1 : -1;
    if (size === 0) for (const asked of [trader.stops, trader.closes]) asked.delete(market);
    if (size === 0 || status !== "live") return undefined;
    const { venue } = this.#run;
    const slot = venue.slotOf("maker");
    const refused = endsOf(block).filter(({ subaccount, why }) => subaccount === slot && why === "money");
    const funded = [...venue.ordersOf("maker"), ...refused].find((order) => order.market === market && order.side !== exitSide);
    // Further from the mark, the trader's own margin or loss limit may refuse the fill.
    const distanceMax = Math.min((mark * maintenancePpm) / 2e6, health.equity / (Math.abs(size) * tickValue));
    if (funded === undefined || sign * (mark - funded.price) > distanceMax) return undefined;
    if (health.equity < health.maintenance) return "liquidation";
    const stop = trader.stops.get(market);
    if (stop !== undefined && sign * (stop.triggerPrice - mark) >= 0 && sign * (funded.price - stop.limit) >= 0) return "stop";
    const close = trader.closes.get(market);
    return close !== undefined && sign * (funded.price - close.price) >= 0 ? "close" : undefined;
  }
}
