/** SH3 to SH5: the end of a block on the hub. All shards match at once. The hub then merges their results in the order of the shards,
 *  whichever finished first, and runs the exchange step, so that no money and no market is in transit between blocks. */

import { readInteger, writeInteger } from "../../../../../ledger/bank/amounts.ts";
import { RECORD_WORDS } from "../../../../../ledger/tables/record_layout.ts";
import { BEFORE_WORDS, recordOffset } from "../../../../../ledger/tables/record_table.ts";
import type { RoutedFailure } from "../../../../../ledger/transactions/routing.ts";
import { assert } from "../../../../../types/assert.ts";
import { HUB } from "../../../../../types/markets/root_limits.ts";
import type { MarketBlock } from "../market_block.ts";
import { MARKET, MARKET_ASSET, MARKETS_META, MIRRORED_WORDS, STATUS, SUBACCOUNT } from "../market_layout.ts";
import type { MarketsState } from "../markets_state.ts";
import type { HubPins, Move, MoveOutcome, Mover } from "../service.ts";
import { type Counts, type Credit, FAILURE, type Handover, type Matched, type Rows, wordsOf } from "./messages.ts";
import { addFree, adoptMarket, assetTermsOf, releaseMarket, type Side } from "./moving.ts";
import type { ShardQueues } from "./queues.ts";
import type { ShardLink, ShardSet } from "./shard_set.ts";
import type { ShardWork } from "./shard_work.ts";

const MOVER = "mover";

/** The words of a subaccount whose change the shards that know it must be notified of. */
const TERMS = [
  SUBACCOUNT.cancelAfter,
  SUBACCOUNT.cancelAfter + 1,
  SUBACCOUNT.orderUnitsMax,
  SUBACCOUNT.orderUnitsMax + 1,
  SUBACCOUNT.shards,
];

export class Exchange {
  /** Of the last block: what follows the hub's own events, what the shards have refused, and the shard that a market has moved to. */
  events: Uint8Array[] = [];
  failures: RoutedFailure[] = [];
  movedTo: number | undefined;
  readonly #side: Side;
  readonly #state: MarketsState;
  readonly #set: ShardSet;
  readonly #queues: ShardQueues;
  readonly #work: ShardWork;

  constructor(parts: {
    readonly state: MarketsState;
    readonly block: MarketBlock;
    readonly set: ShardSet;
    readonly queues: ShardQueues;
    readonly work: ShardWork;
  }) {
    const { state, block } = parts;
    this.#side = { state, block, slotOf: (slot) => slot, hubSlotOf: (slot) => slot };
    this.#state = state;
    this.#set = parts.set;
    this.#queues = parts.queues;
    this.#work = parts.work;
  }

  /** Takes the place of `MarketBlock.finish`. All queues have been posted. */
  finishBlock(): void {
    const { block } = this.#side;
    const { links } = this.#set;
    const mover = this.#state.clearings.declared?.calleeOf<Mover>(MOVER);
    // X145: a move that is due may still wait for a block that has its work.
    const move = mover?.run(() => mover.callbacks.dueMove());
    const isQuiet = move === undefined && this.#queues.transfers.length === 0;
    this.#startMatching();
    // Then a shard can hash its tables without waiting for the others.
    if (isQuiet) for (const link of links) this.#close(link, { credits: [], isChecked: false });
    block.match();
    this.events = [];
    this.failures = [];
    this.movedTo = undefined;
    const matched = links.map((link) => this.#merge(link, link.take<"match">()));
    if (move !== undefined) {
      const outcome = this.#move(move, matched);
      mover?.run(() => mover.callbacks.afterMove(outcome));
    }
    if (!isQuiet)
      this.#credit([...this.#queues.transfers.filter(({ from }) => from === HUB), ...matched.flatMap(({ credits }) => credits)]);
    this.#queues.clearTransfers();
    block.close();
    if (!isQuiet) this.#checkHeld();
  }

  #startMatching(): void {
    const { subaccounts, meta } = this.#state;
    const { links } = this.#set;
    const closed = links.map((): number[] => []);
    for (const slot of this.#changedMembers()) {
      const isClosed = subaccounts.get(slot, SUBACCOUNT.status) !== STATUS.open;
      for (const { shard } of links) {
        if (((this.#queues.joinedOf(slot) >>> shard) & 1) === 0) continue;
        if (isClosed) closed[shard - 1]?.push(slot);
        else this.#queues.sendTerms(shard, slot);
      }
    }
    const feeSubaccount = meta.get(MARKETS_META.feeSubaccount);
    if (feeSubaccount !== 0) for (const { shard } of links) this.#queues.join(shard, feeSubaccount);
    const { height, timeMs } = this.#side.block.context;
    const { revision } = this.#state;
    // SH9: every shard goes on from the chain's highest sequence number, so a higher one is never from an earlier block.
    const sequenceNumber = readInteger(meta.words, MARKETS_META.sequenceNumber);
    const common = {
      height,
      timeMs,
      revision,
      feeSubaccount,
      feeLevels: this.#state.fees.changed,
      sequenceNumber,
      work: this.#work.ending,
      lastMs: this.#work.lastMs,
      isAfterHalt: this.#side.state.isAfterHalt,
    };
    const matching = this.#work.reserveMatching();
    for (const link of links) {
      const own = { matchingWork: matching[link.shard] as number, closed: closed[link.shard - 1] as number[] };
      link.post("match", { ...common, ...own, members: this.#membersOf(link) });
    }
  }

  /** Ascending, and by what has really changed: a dry run leaves records dirty on some nodes only. */
  #changedMembers(): Uint32Array {
    const { subaccounts } = this.#state;
    const { dirty, before, count } = subaccounts.table;
    const isChanged = (slot: number, index: number): boolean => {
      if (slot >= count || this.#queues.joinedOf(slot) === 0) return false;
      const then = (index + 1) * BEFORE_WORDS - RECORD_WORDS;
      return (
        subaccounts.get(slot, SUBACCOUNT.status) !== STATUS.open ||
        TERMS.some((word) => before?.[then + word] !== subaccounts.get(slot, word))
      );
    };
    return dirty.items.subarray(0, dirty.count).filter(isChanged).sort();
  }

  #merge({ shard }: ShardLink, matched: Matched): Matched {
    const { markets, meta, halts } = this.#state;
    this.events.push(matched.events);
    this.#work.settle(matched.workLeft);
    const words = wordsOf(matched.failures);
    for (let at = 0; at < words.length; at += FAILURE.words) {
      const run = words[at + FAILURE.run] as number;
      const position = words[at + FAILURE.position] as number;
      const failedAt = words[at + FAILURE.failedAt] as number;
      const code = words[at + FAILURE.code] as number;
      this.failures.push({ position, first: run & 0xffff, end: run >>> 16, failedAt, code });
    }
    for (const [market = 0, ...shown] of matched.markets)
      for (const [index, word] of MIRRORED_WORDS.entries())
        if (markets.get(market, word) !== shown[index]) markets.set(market, word, shown[index] as number);
    for (const subaccount of matched.emptied) this.#queues.setFunded(shard, subaccount, { isFunded: false });
    if (matched.holdsFees) this.#queues.setFunded(shard, this.#state.feeSubaccount, { isFunded: true });
    halts.push(...matched.halts);
    writeInteger(
      meta.words,
      MARKETS_META.sequenceNumber,
      Math.max(matched.sequenceNumber, readInteger(meta.words, MARKETS_META.sequenceNumber)),
    );
    return matched;
  }

  /** Moves a market with its orders and their reserves to another shard, or returns why it stays (SH5). */
  #move({ market, to, ordersMax }: Move, matched: readonly Matched[]): MoveOutcome {
    const { markets, book, orders, holdings } = this.#state;
    const from = markets.get(market, MARKET.away);
    const count =
      from === HUB
        ? book.countOf(market, false) + book.countOf(market, true)
        : (this.#set.linkOf(from).call("countOrders", {}).orders[market] as number);
    if (count > ordersMax) return { isMoved: false, reason: "tooManyOrders" };
    const used: Counts = to === HUB ? { orders: orders.records.count, holdings: holdings.records.count } : (matched[to - 1] as Matched);
    const { ordersCrowded, holdingsMax } = to === HUB ? this.#state.limits : this.#set.limits;
    // Each order may be its owner's first there, and the venue needs a holding for its fees.
    if (used.orders + count > ordersCrowded || used.holdings + 2 * count + 1 > holdingsMax) return { isMoved: false, reason: "noRoom" };
    const handover = this.#release(market, from);
    const { events, ended } = to === HUB ? adoptMarket(this.#side, handover) : this.#adopt(handover, this.#set.linkOf(to));
    this.events.push(events);
    markets.set(market, MARKET.away, to);
    const direction = Number(from === HUB) - Number(to === HUB);
    addAway(this.#state, markets.get(market, MARKET.base), direction * handover.baseGrains);
    addAway(this.#state, markets.get(market, MARKET.quote), direction * handover.quoteGrains);
    this.movedTo = to;
    return { isMoved: true, orders: handover.orders.length / (4 * RECORD_WORDS) - ended, ended };
  }

  #release(market: number, from: number): Handover {
    const { events, emptied, ...handover } =
      from === HUB
        ? { ...releaseMarket(this.#side, market, this.#pinnedOwners()), emptied: [] }
        : this.#set.linkOf(from).call("release", { market });
    this.events.push(events);
    for (const subaccount of emptied) this.#queues.setFunded(from, subaccount, { isFunded: false });
    return handover;
  }

  /** SH15: returns the test of a subaccount. It asks once for each. */
  #pinnedOwners(): ((subaccount: number) => boolean) | undefined {
    const { subaccounts, clearings, changes } = this.#state;
    const pins = clearings.declared?.calleesOf<HubPins>("hubPins").filter(({ callbacks }) => callbacks.isOwnerPinned !== undefined) ?? [];
    if (!changes.keylessFundsReturn || pins.length === 0) return undefined;
    const known = new Map<number, boolean>();
    return (slot) => {
      const words = subaccounts.table.words(slot);
      const at = recordOffset(slot) + SUBACCOUNT.owner;
      const isPinned = known.get(slot) ?? pins.some((callee) => callee.ask((callbacks) => callbacks.isOwnerPinned?.(words, at) === true));
      known.set(slot, isPinned);
      return isPinned;
    };
  }

  #adopt(handover: Handover, link: ShardLink): ReturnType<typeof adoptMarket> {
    for (const { subaccount } of handover.owners) this.#fund(link.shard, subaccount);
    return link.call("adopt", { ...handover, members: this.#membersOf(link) });
  }

  /** SH4: in the order of the sources, and of each one's queue. */
  #credit(credits: readonly Credit[]): void {
    const byShard = Map.groupBy(credits, ({ to }) => to);
    for (const link of this.#set.links) {
      const own = byShard.get(link.shard) ?? [];
      for (const { subaccount } of own) this.#fund(link.shard, subaccount);
      this.#close(link, { credits: own, isChecked: true });
    }
    for (const credit of byShard.get(HUB) ?? []) {
      addFree(this.#state, credit.subaccount, credit);
      addAway(this.#state, credit.asset, -credit.grains);
    }
  }

  #fund(shard: number, subaccount: number): void {
    this.#queues.join(shard, subaccount);
    this.#queues.setFunded(shard, subaccount, { isFunded: true });
  }

  #close(link: ShardLink, { credits, isChecked }: { readonly credits: readonly Credit[]; readonly isChecked: boolean }): void {
    const assets = [...new Set(credits.map(({ asset }) => asset))].map((asset) => assetTermsOf(this.#state, asset));
    link.post("close", { members: this.#membersOf(link), assets, credits, isChecked });
  }

  #membersOf({ shard }: ShardLink): Uint8Array {
    return (this.#queues.members[shard] as Rows).take();
  }

  /** SH10. Each shard checks that its holdings add up to its own totals (MC1). */
  #checkHeld(): void {
    const { assets } = this.#state;
    const sums = new Map<number, number>();
    for (const { closed } of this.#set.links) for (const [asset, grains] of closed.held) sums.set(asset, (sums.get(asset) ?? 0) + grains);
    for (let slot = 1; slot <= assets.count; slot++) {
      const held = sums.get(assets.get(slot, MARKET_ASSET.asset)) ?? 0;
      assert(held === assets.getInteger(slot, MARKET_ASSET.away), "SH10: the shards hold what has left the hub");
    }
  }
}

/** Changes the hub's count of what all other shards hold of an asset. */
export function addAway({ assets }: MarketsState, asset: number, grains: number): void {
  const slot = assets.find(Uint32Array.of(asset));
  assets.setInteger(slot, MARKET_ASSET.away, assets.getInteger(slot, MARKET_ASSET.away) + grains);
}
