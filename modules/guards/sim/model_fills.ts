/** The model of X68, X121, X122, X124 and X125, in BigInt. It reads and writes a row at every fill, and finds front-runs in a list of all
 *  takers. */

import { equityOf } from "../../margin/state/service.ts";
import type { FillListener, FillSide, PendingFill } from "../../markets/state/service.ts";
import { ORDER_FLAGS, VERDICT } from "../../markets/state/service.ts";
import { type Context, idOf, pauseNow } from "./model_operations.ts";

const [DRAIN_MS, DAY_MS, MAX] = [600_000n, 86_400_000, 2n ** 51n];
const FIELDS = [
  "lost",
  "gained",
  "gross",
  "countMs",
  "day",
  "peer",
  "lead",
  "bought",
  "sold",
  "washTillMs",
  "washPeer",
  "frontRuns",
] as const;

type Row = Record<(typeof FIELDS)[number], bigint>;

const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);
const min = (a: bigint, b: bigint): bigint => (a < b ? a : b);
const abs = (a: bigint): bigint => max(a, -a);
const clamp = (a: bigint): bigint => max(-MAX, min(MAX, a));

/** Brings a row to the block's time, lets `change` work on it, and stores it. */
export function withRow<T>({ tables, block }: Context, key: { slot: number; asset: number }, change: (row: Row) => T): T {
  const stored = tables.tallies.get(key);
  const row = Object.fromEntries(FIELDS.map((name) => [name, BigInt(stored?.[name] ?? 0)])) as Row;
  const [now, day] = [BigInt(block.timeMs), BigInt(Math.floor(block.timeMs / DAY_MS))];
  for (const name of ["lost", "gained", "gross"] as const) row[name] = (row[name] * max(0n, DRAIN_MS - (now - row.countMs))) / DRAIN_MS;
  if (row.day !== day) for (const name of ["peer", "lead", "bought", "sold", "frontRuns"] as const) row[name] = 0n;
  Object.assign(row, { countMs: now, day });
  const result = change(row);
  tables.tallies.put(key, Object.fromEntries(FIELDS.map((name) => [name, Number(row[name])])) as NonNullable<typeof stored>);
  return result;
}

interface Counts {
  readonly net: bigint;
  readonly gross: bigint;
}

/** What the model knows of a subaccount within one step. */
interface Seen {
  limit?: bigint;
  passed?: bigint;
  trial?: Counts & { readonly number: number };
}

export class ModelFills implements Pick<FillListener, "beforeFill" | "endStep"> {
  readonly #context: Context;
  #seen = new Map<number, Seen>();
  #takes: { readonly slot: number; readonly lots: bigint; readonly price: bigint; readonly isOpen: boolean }[] = [];
  #terms = { market: 0, asset: 0, unit: 0n, tickValue: 0n };

  constructor(context: Context) {
    this.#context = context;
  }

  beginStep(): void {
    this.#seen = new Map();
    this.#takes = [];
  }

  beforeFill(fill: PendingFill): number {
    this.#terms = { market: fill.market, asset: fill.asset, unit: BigInt(fill.unit), tickValue: BigInt(fill.tickValue) };
    const sides = [fill.buyer, fill.seller];
    for (const { subaccount } of sides) {
      this.#seen.set(subaccount, this.#seen.get(subaccount) ?? {});
      this.#row(subaccount, () => undefined);
    }
    const passed = new Map<FillSide, bigint | undefined>();
    for (const side of fill.taker === 2 ? sides.toReversed() : sides) {
      passed.set(side, this.#passed(fill, side));
      if ((passed.get(side) === undefined && !this.#isPaused(side.subaccount)) || fill.isFirm || this.#stands(fill, side)) continue;
      if (fill.trial === 0 || side === sides[fill.taker - 1]) this.#pause(side.subaccount, passed.get(side));
      return side === fill.buyer ? VERDICT.refuseBuyer : VERDICT.refuseSeller;
    }
    for (const side of sides) {
      const { net, gross } = this.#after(fill, side);
      if (fill.trial !== 0) (this.#seen.get(side.subaccount) as Seen).trial = { net, gross, number: fill.trial };
      else {
        this.#row(side.subaccount, (row) => Object.assign(row, { lost: max(0n, net), gained: max(0n, -net), gross }));
        this.#pause(side.subaccount, passed.get(side));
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

  endStep(): void {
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
    }
  }

  #row<T>(slot: number, change: (row: Row) => T): T {
    return withRow(this.#context, { slot, asset: this.#terms.asset }, change);
  }

  #isPaused(slot: number): boolean {
    return this.#seen.get(slot)?.passed !== undefined || this.#context.markets.pausedTillMsOf(slot) > this.#context.block.timeMs;
  }

  #pause(slot: number, passed: bigint | undefined): void {
    if (passed !== undefined && !this.#isPaused(slot)) (this.#seen.get(slot) as Seen).passed = passed;
  }

  /** The counts of a side after the fill, and whether it adds to the gross one. */
  #after(fill: PendingFill, side: FillSide): Counts & { readonly adds: boolean } {
    const { trial } = this.#seen.get(side.subaccount) as Seen;
    const stored = this.#row(side.subaccount, ({ lost, gained, gross }) => ({ net: lost - gained, gross }));
    const before = trial?.number === fill.trial ? trial : stored;
    const worse = (price: number, than: number): bigint => BigInt(side === fill.buyer ? price - than : than - price);
    const lossAgainst = (reference: number): bigint =>
      reference === 0 ? 0n : clamp(worse(fill.price, reference) * BigInt(fill.size) * this.#terms.tickValue) + BigInt(side.fee);
    const net = worse(side.limit, side.reference) > 0n ? lossAgainst(side.reference) : min(0n, lossAgainst(side.reference));
    const gross = worse(side.limit, side.bookReference) > 0n ? max(0n, lossAgainst(side.bookReference)) : 0n;
    return { net: clamp(before.net + net), gross: clamp(before.gross + gross), adds: gross > 0n };
  }

  /** The count after the fill, if that is above the limit. */
  #passed(fill: PendingFill, side: FillSide): bigint | undefined {
    const { tables, margin, markets, parameters } = this.#context;
    const { subaccount: slot } = side;
    const { net, gross, adds } = this.#after(fill, side);
    const loss = min(net, gross);
    const own = BigInt(tables.limits.get({ slot })?.lossUnits ?? 0) * this.#terms.unit;
    const least = own || BigInt(parameters.lossUnitsMin) * this.#terms.unit;
    if (!adds || loss <= least) return undefined;
    const account = margin.store.accounts[slot];
    const worth = BigInt(fill.isContract && account ? equityOf(account) : markets.guarding.spotWorthOf(slot, fill.asset));
    const lost = this.#row(slot, (row) => min(row.lost - row.gained, row.gross));
    const seen = this.#seen.get(slot) as Seen;
    seen.limit ??= clamp(own || max(least, (worth + lost) / 10n));
    return loss > seen.limit ? loss : undefined;
  }

  #stands(fill: PendingFill, side: FillSide): boolean {
    const { store } = this.#context.margin;
    const contract = fill.isContract ? store.cleared(fill.market) : undefined;
    if (contract === undefined) return false;
    const sign = side === fill.buyer ? 1 : -1;
    const held = store.accounts[side.subaccount]?.positionIn(contract)?.size ?? 0;
    const { mark } = contract.price;
    const isNear = BigInt(sign * (fill.price - mark)) * 2_000_000n <= BigInt(mark) * BigInt(contract.maintenancePpm);
    return (side.flags & ORDER_FLAGS.forced) !== 0 || (-sign * held >= fill.size && isNear);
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
    if (least === 0n || lead < least || 100n * min(one.net, other.net) >= 2n * lead) return false;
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
