/** The model of X68, X121, X122, X124, X125, X127, X130, X540 and X548, in BigInt. It reads and writes its rows at every fill, and finds
 *  front-runs in a list of all takers. */

import { equityOf } from "../../margin/state/service.ts";
import type { FillListener, FillSide, PendingFill } from "../../markets/state/service.ts";
import { ORDER_FLAGS, VERDICT } from "../../markets/state/service.ts";
import { countCycles, cycleLossOf, recentCostOf, type SpotTrade } from "./model_cycles.ts";
import { type Context, idOf, pauseNow } from "./model_operations.ts";
import { abs, clamp, DAY_MS, DRAIN_MS, MAX, max, min, type Row, withRow } from "./model_tallies.ts";

interface Counts {
  readonly net: bigint;
  readonly gross: bigint;
  readonly trips: bigint;
  readonly own: bigint;
  /** What its spot sales have brought in this step. */
  readonly proceeds: bigint;
  /** Long and short. A contract has none. */
  readonly legs: readonly Leg[];
}

interface Leg {
  readonly lots: bigint;
  readonly value: bigint;
  readonly loss: bigint;
}

const lossOf = ({ gross, trips }: Counts): bigint => max(trips, gross - trips / 4n);
const bothWays = ([long, short]: readonly Leg[]): bigint => min(long?.loss ?? 0n, short?.loss ?? 0n);

/** What the model knows of a subaccount within one step. */
interface Seen {
  limit?: bigint;
  money?: bigint;
  passed?: bigint;
  trial?: Counts & { readonly number: number };
}

export class ModelFills implements Pick<FillListener, "beforeFill" | "beforeAuction" | "endStep"> {
  readonly #context: Context;
  #seen = new Map<number, Seen>();
  #takes: { readonly slot: number; readonly lots: bigint; readonly price: bigint; readonly isOpen: boolean }[] = [];
  #trades: SpotTrade[] = [];
  #asked: (() => void)[] = [];
  #lastFill: PendingFill | undefined;
  #terms = { market: 0, asset: 0, unit: 0n, tickValue: 0n };

  constructor(context: Context) {
    this.#context = context;
  }

  beginStep(): void {
    this.#seen = new Map();
    this.#takes = [];
    this.#trades = [];
    this.#asked = [];
  }

  beforeFill(fill: PendingFill): number {
    const sides = [fill.buyer, fill.seller];
    for (const side of sides) this.#meet(fill, side);
    const pausing = new Map<FillSide, bigint | undefined>();
    for (const side of fill.taker === 2 ? sides.toReversed() : sides) {
      const { isAllowed, own } = this.#weigh(fill, side);
      pausing.set(side, own);
      if (isAllowed) continue;
      this.#pause(side.subaccount, own);
      fill.isPaused = this.#isPaused(side.subaccount);
      return side === fill.buyer ? VERDICT.refuseBuyer : VERDICT.refuseSeller;
    }
    for (const side of sides) {
      if (side === fill.seller && side.subaccount === fill.buyer.subaccount) this.#weigh(fill, side);
      const after = this.#after(fill, side);
      if (fill.trial !== 0) (this.#seen.get(side.subaccount) as Seen).trial = { ...after, number: fill.trial };
      else {
        this.#store(side.subaccount, after);
        this.#queueMarkout(fill, side);
        this.#noteTrade(fill, side);
        this.#pause(side.subaccount, pausing.get(side));
      }
    }
    if (fill.trial !== 0) return VERDICT.fill;
    const taker = sides[fill.taker - 1];
    if (taker !== undefined && (taker.flags & (ORDER_FLAGS.forced | ORDER_FLAGS.triggered)) === 0) {
      const lots = BigInt(taker === fill.buyer ? fill.size : -fill.size);
      this.#takes.push({ slot: taker.subaccount, lots, price: BigInt(fill.price), isOpen: fill.isOpenTaker });
    }
    return this.#wash(fill) ? VERDICT.unrewarded : VERDICT.fill;
  }

  beforeAuction(order: PendingFill, isSell: boolean): boolean {
    const side = isSell ? order.seller : order.buyer;
    const asked = [{ ...order }, { ...side }] as const;
    this.#asked.push(() => this.#meet(...asked));
    // X162: a question outside a market's step, which has no `endStep`, leaves no trace.
    let isAllowed = false;
    this.#context.attempt(
      () => {
        this.#meet(order, side);
        isAllowed = this.#weigh(order, side).isAllowed;
        return false;
      },
      { cannotWait: true },
    );
    return isAllowed;
  }

  endStep(): void {
    for (const meet of this.#asked) meet();
    const context = this.#context;
    const { markets, parameters, block } = context;
    const { market, asset, unit } = this.#terms;
    for (const [slot, { passed, limit }] of this.#seen) {
      const gain = this.#frontRunGain(slot);
      if (gain > 0n && gain >= BigInt(markets.parameters.orderUnitsMin) * unit) {
        const count = Number(this.#row(slot, (row) => ++row.frontRuns));
        if (count > 2 && parameters.sealedSeconds > 0)
          markets.guarding.setSealedOnly(slot, block.timeMs + 1_000 * parameters.sealedSeconds);
        const sealedTillMs = count > 2 ? markets.guarding.sealedTillMsOf(slot) : 0;
        context.emit.frontRan({ ...idOf(context, slot), market, gain: Number(gain), count, sealedTillMs });
      }
      if (passed !== undefined) pauseNow(context, slot, { why: "loss", asset, loss: Number(passed), limit: Number(limit), reason: "" });
      if (this.#hasUsedHalf(slot)) markets.guarding.interruptExposure(slot, block.timeMs);
      const trades = this.#trades.filter((each) => each.slot === slot);
      countCycles(context, market, trades);
    }
  }

  /** Whether its count in a contract is above half of its limit (X256). */
  #hasUsedHalf(slot: number): boolean {
    const fill = this.#lastFill;
    if (fill?.isContract !== true) return false;
    const doubled = 2n * lossOf(this.#stored(fill, slot));
    return doubled > this.#limitFor(fill, slot, doubled);
  }

  /** 0 where the references of an order count. */
  #markOf({ isContract, market }: PendingFill): number {
    return isContract && this.#context.changes.everyFillCounts ? (this.#context.margin.store.cleared(market)?.price.mark ?? 0) : 0;
  }

  #queueMarkout(fill: PendingFill, side: FillSide): void {
    const { tables, block, api } = this.#context;
    const key = { second: Math.floor(block.timeMs / 1_000), slot: side.subaccount, market: fill.market, mark: this.#markOf(fill) };
    if (key.mark === 0 || api.version === 1 || (side.flags & ORDER_FLAGS.forced) !== 0) return;
    const { bought = 0, sold = 0 } = tables.markouts.get(key) ?? {};
    const lots = bought - sold + (side === fill.buyer ? fill.size : -fill.size);
    tables.markouts.delete(key);
    if (lots !== 0) tables.markouts.put(key, lots > 0 ? { bought: lots, sold: 0 } : { bought: 0, sold: -lots });
  }

  #noteTrade(fill: PendingFill, side: FillSide): void {
    if (fill.isContract || (side.flags & ORDER_FLAGS.forced) !== 0) return;
    const [isBuy, lots, fee] = [side === fill.buyer, BigInt(fill.size), max(0n, BigInt(side.fee))];
    const money = lots * BigInt(fill.price) * this.#terms.tickValue + (isBuy ? fee : -fee);
    this.#trades.push({ slot: side.subaccount, isBuy, lots, money });
  }

  #row<T>(slot: number, change: (row: Row) => T): T {
    return withRow(this.#context, { slot, asset: this.#terms.asset }, change);
  }

  #isPaused(slot: number): boolean {
    return (
      this.#seen.get(slot)?.passed !== undefined || this.#context.markets.pausedTillMsOf(slot) > this.#context.markets.deadlineTimeMs()
    );
  }

  #pause(slot: number, passed: bigint | undefined): void {
    if (passed !== undefined && !this.#isPaused(slot)) (this.#seen.get(slot) as Seen).passed = passed;
  }

  /** Brings the rows of a side to the block's time. */
  #meet(fill: PendingFill, { subaccount: slot }: FillSide): void {
    this.#terms = { market: fill.market, asset: fill.asset, unit: BigInt(fill.unit), tickValue: BigInt(fill.tickValue) };
    this.#lastFill = fill;
    const { changes, markets } = this.#context;
    const isAtCost = changes.spotLimitsAtCost && !fill.isContract;
    if (!this.#seen.has(slot)) this.#seen.set(slot, isAtCost ? { money: BigInt(markets.guarding.holdingOf(slot, fill.asset)) } : {});
    this.#store(slot, this.#stored(fill, slot));
  }

  #stored({ isContract, market }: PendingFill, slot: number): Counts {
    const { tables, block } = this.#context;
    const row = tables.trips.get({ slot, market });
    const passedMs = min(DRAIN_MS, BigInt(block.timeMs - (row?.countMs ?? 0)));
    const legs = (isContract ? [] : (["long", "short"] as const)).map((name): Leg => {
      const read = (field: "Lots" | "Value" | "Loss"): bigint => BigInt(row?.[`${name}${field}`] ?? 0);
      const lots = read("Lots") - (read("Lots") * passedMs) / DRAIN_MS;
      return { lots, value: (read("Value") * lots) / max(1n, read("Lots")), loss: (read("Loss") * (DRAIN_MS - passedMs)) / DRAIN_MS };
    });
    const proceeds = this.#trades.reduce((sum, each) => sum + (each.slot === slot && !each.isBuy ? each.money : 0n), 0n);
    return this.#row(slot, ({ lost, gained, gross, trips, own }) => ({ net: lost - gained, gross, trips, own, proceeds, legs }));
  }

  #store(slot: number, { net, gross, trips, own, legs: [long, short] }: Counts): void {
    const { tables, block } = this.#context;
    this.#row(slot, (row) => Object.assign(row, { lost: max(0n, net), gained: max(0n, -net), gross, trips, own }));
    if (long === undefined || short === undefined) return;
    const longs = { longLots: Number(long.lots), longValue: Number(long.value), longLoss: Number(long.loss) };
    const shorts = { shortLots: Number(short.lots), shortValue: Number(short.value), shortLoss: Number(short.loss) };
    tables.trips.put({ slot, market: this.#terms.market }, { ...longs, ...shorts, countMs: block.timeMs });
  }

  #before(fill: PendingFill, slot: number): Counts {
    const { trial } = this.#seen.get(slot) as Seen;
    return trial?.number === fill.trial ? trial : this.#stored(fill, slot);
  }

  #after(fill: PendingFill, side: FillSide): Counts {
    const before = this.#before(fill, side.subaccount);
    if ((side.flags & ORDER_FLAGS.forced) !== 0) return before;
    const [isBuy, size, mark] = [side === fill.buyer, BigInt(fill.size), this.#markOf(fill)];
    const fee = BigInt(this.#context.changes.everyFillCounts && side.fee < 0 ? 0 : side.fee);
    const worse = (price: number | bigint, than: number | bigint): bigint => (isBuy ? 1n : -1n) * (BigInt(price) - BigInt(than));
    const worthOf = (lots: bigint): bigint => clamp(lots * BigInt(fill.price) * this.#terms.tickValue);
    const lossAgainst = (reference: number): bigint =>
      reference === 0 ? 0n : clamp(worse(fill.price, reference) * size * this.#terms.tickValue) + fee;
    let realised = 0n;
    const legs = before.legs.map(({ lots, value, loss }, index): Leg => {
      if (isBuy === (index === 0))
        return { lots: clamp(lots + size), value: clamp(value + worthOf(size)), loss: max(0n, clamp(loss + fee)) };
      const reversed = min(lots, size);
      const share = (value * reversed) / max(1n, lots);
      realised = worse(worthOf(reversed), share);
      return { lots: lots - reversed, value: value - share, loss: max(0n, clamp(loss + realised + fee)) };
    });
    const crossed = clamp(this.#ticksCrossed(fill, side) * size * this.#terms.tickValue);
    const trips = clamp(max(0n, clamp(before.trips + bothWays(legs) - bothWays(before.legs))) + crossed);
    const counted = min(worse(side.limit, side.reference) > 0n ? 2n * MAX : 0n, lossAgainst(side.reference));
    const net = clamp(before.net + (mark === 0 ? counted : lossAgainst(mark)));
    const beyondBook = worse(side.limit, side.bookReference) > 0n ? lossAgainst(side.bookReference) : 0n;
    const gross = min(mark === 0 ? before.gross + max(0n, max(beyondBook, realised)) : MAX, max(0n, net));
    const [was, is] = fill.isContract ? [before.gross, gross] : [before.trips, trips];
    const isOwn = [isBuy ? 1 : 2, 3].includes(fill.taker) && (side.flags & ORDER_FLAGS.triggered) === 0;
    const proceeds = clamp(before.proceeds + (isBuy ? 0n : worthOf(size) - fee));
    return { net, gross, trips, own: min(is, isOwn ? max(0n, before.own + is - was) : before.own), proceeds, legs };
  }

  #ticksCrossed({ isContract, taker, buyer, price, previousBid, previousAsk }: PendingFill, side: FillSide): bigint {
    if (!this.#context.changes.crossingMakersCount || isContract || taker !== (side === buyer ? 2 : 1)) return 0n;
    return max(0n, BigInt(side === buyer ? price - (previousAsk || price) : previousBid - price));
  }

  /** `own` is the own count after the fill, if that starts a pause. */
  #weigh(fill: PendingFill, side: FillSide): { readonly isAllowed: boolean; readonly own: bigint | undefined } {
    const { subaccount: slot } = side;
    const after = this.#after(fill, side);
    const addsCycles = !fill.isContract && (side === fill.buyer || this.#ticksCrossed(fill, side) > 0n);
    const loss = max(lossOf(after), addsCycles ? after.trips + cycleLossOf(this.#context, { slot, asset: fill.asset }) : 0n);
    const { money } = this.#seen.get(slot) as Seen;
    const saleLimit = money === undefined || this.#context.tables.limits.get({ slot })?.lossUnits ? 0n : (money + after.proceeds) / 10n;
    const limit = loss <= saleLimit ? saleLimit : max(saleLimit, this.#limitFor(fill, slot, loss));
    const isAllowed = (loss <= limit && !this.#isPaused(slot)) || fill.isFirm || this.#stands(fill, side);
    return { isAllowed, own: after.own > max(limit, this.#before(fill, slot).own) ? after.own : undefined };
  }

  /** The least limit, as long as that is enough for `loss`. */
  #limitFor(fill: PendingFill, slot: number, loss: bigint): bigint {
    const { tables, margin, markets, parameters } = this.#context;
    const own = BigInt(tables.limits.get({ slot })?.lossUnits ?? 0) * this.#terms.unit;
    const least = own || BigInt(parameters.lossUnitsMin) * this.#terms.unit;
    if (loss <= least) return least;
    const [account, counts] = [margin.store.accounts[slot], this.#stored(fill, slot)];
    const seen = this.#seen.get(slot) as Seen;
    if (seen.money !== undefined)
      seen.limit ??= clamp(own || max(least, (seen.money + recentCostOf(this.#context, { slot, asset: fill.asset })) / 10n));
    const worth = BigInt(fill.isContract && account ? equityOf(account) : markets.guarding.spotWorthOf(slot, fill.asset));
    seen.limit ??= clamp(own || max(least, (worth + (fill.isContract && counts.net < 0n ? counts.net : lossOf(counts))) / 10n));
    return seen.limit;
  }

  #stands(fill: PendingFill, side: FillSide): boolean {
    const { store } = this.#context.margin;
    const contract = fill.isContract ? store.cleared(fill.market) : undefined;
    const isForced = (side.flags & ORDER_FLAGS.forced) !== 0;
    if (contract === undefined) return isForced;
    const sign = side === fill.buyer ? 1 : -1;
    const held = store.accounts[side.subaccount]?.positionIn(contract)?.size ?? 0;
    const { mark } = contract.price;
    const isNear = BigInt(sign * (fill.price - mark)) * 2_000_000n <= BigInt(mark) * BigInt(contract.maintenancePpm);
    return isForced || (-sign * held >= fill.size && isNear);
  }

  #wash({ buyer: { subaccount: buyer }, seller: { subaccount: seller }, price, size }: PendingFill): boolean {
    if (buyer === seller) return false;
    const context = this.#context;
    const value = clamp(BigInt(price) * BigInt(size) * this.#terms.tickValue);
    const count = (slot: number, other: number, bought: bigint) =>
      this.#row(slot, (row) => {
        const isPeer = row.peer === BigInt(other);
        let net = row.bought - row.sold + (isPeer ? bought : 0n);
        row.lead = clamp(row.lead + (isPeer ? value : -value));
        if (row.lead < 0n) [row.peer, row.lead, net] = [BigInt(other), -row.lead, bought];
        Object.assign(row, { bought: max(0n, clamp(net)), sold: max(0n, -clamp(net)) });
        const isPair = row.washPeer === BigInt(other) && row.washTillMs > context.block.timeMs;
        return { lead: row.peer === BigInt(other) ? row.lead : 0n, net: abs(clamp(net)), isPair };
      });
    const [one, other] = [count(buyer, seller, value), count(seller, buyer, -value)];
    if (one.isPair && other.isPair) return true;
    const [lead, least] = [min(one.lead, other.lead), BigInt(context.parameters.washUnits) * this.#terms.unit];
    if (least === 0n || lead < least || 100n * max(one.net, other.net) >= 2n * lead) return false;
    const tillMs = context.block.timeMs + DAY_MS;
    this.#row(buyer, (row) => Object.assign(row, { washPeer: BigInt(seller), washTillMs: BigInt(tillMs) }));
    this.#row(seller, (row) => Object.assign(row, { washPeer: BigInt(buyer), washTillMs: BigInt(tillMs) }));
    const { owner: peer, subaccount: peerSubaccount } = idOf(context, seller);
    context.emit.washTraded({ ...idOf(context, buyer), peer, peerSubaccount, asset: this.#terms.asset, value: Number(lead), tillMs });
    return false;
  }

  #frontRunGain(slot: number): bigint {
    let [held, firstAt, gain] = [0n, 0, 0n];
    for (const [at, { lots, price, slot: taker }] of this.#takes.entries()) {
      if (taker !== slot) continue;
      if (held === 0n) firstAt = at;
      if (held * lots >= 0n) {
        held += lots;
        continue;
      }
      const closed = held > 0n ? min(held, -lots) : max(held, -lots);
      const hasVictim = this.#takes.slice(firstAt, at).some((each) => each.slot !== slot && each.isOpen && each.lots * held > 0n);
      if (hasVictim) gain = clamp(gain + clamp(closed * (price - (this.#takes[firstAt]?.price ?? 0n)) * this.#terms.tickValue));
      held -= closed;
    }
    return gain;
  }
}
