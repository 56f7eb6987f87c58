/** What simulated owners do in a pool. They trade close to their limits, half of them never renew, and all cheat now and then. */

import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { Layout } from "../../../../types/modules/declaration.ts";
import { encodePayload } from "../../../../types/modules/layout.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import type { HiddenInput } from "../api.ts";
import { hidden } from "../api.ts";
import { changeOf, POINT_BYTES } from "../wire/lists.ts";
import { AUCTION_PRICES, edgesOf, type Factors, isNearEdge, PERCENT, takeoverPriceOf } from "../wire/terms.ts";
import { decodeNote, encodeNote, type Note } from "./notes.ts";
import { Owner, type Person, type Tools } from "./owner.ts";
import type { PoolView } from "./views.ts";

type Name = keyof typeof hidden.operations;
export type Action = { [K in Name]: readonly [name: K, input: HiddenInput<K>] }[Name];

/** The first is rich and takes positions over. */
export const OWNERS = 6;
const CHEAT_CHANCE = 0.12;
const NO_CHANGE: Factors = { size: 0n, cash: 0n };

export function slotsOfAction([name, input]: Action): readonly Operation[] {
  const layout: Layout = hidden.operations[name];
  return encodeLongOperation({ module: hidden.id, operation: layout.number, payload: encodePayload(layout, input) });
}

export class Crowd {
  readonly #tools: Tools;
  readonly #stream: Stream;
  readonly #people: readonly Person[];

  constructor(tools: Tools, stream: Stream, people: readonly Person[]) {
    this.#tools = tools;
    this.#stream = stream;
    this.#people = people;
  }

  /** The next operation of the person with this index, if it has one. */
  actionOf(index: number, pool: PoolView): Action | undefined {
    const owner = this.#ownerAt(index, pool);
    const isCheating = this.#stream.chance(index === 0 && pool.kind === "margin" ? 3 * CHEAT_CHANCE : CHEAT_CHANCE);
    if (!pool.isLive) return this.#leave(owner);
    if (pool.kind === "auction") return this.#inAuction(owner, isCheating);
    const isPoor = owner.held.cash.amount + owner.held.size.amount * BigInt(pool.value) < pool.lotValue;
    if (owner.member === undefined || (isPoor && owner.member.band === null)) {
      return ["deposit", owner.deposit("cash", pool.lotValue * (index === 0 ? 2_000 : this.#stream.between(2, 9)))];
    }
    return isCheating ? this.#cheatInMargin(owner, index) : this.#inMargin(owner, index);
  }

  #ownerAt(index: number, pool: PoolView): Owner {
    return new Owner(this.#tools, this.#people[index] as Person, pool);
  }

  #leave(owner: Owner): Action | undefined {
    if (owner.member === undefined) return undefined;
    const asset = (["size", "cash"] as const).find((each) => owner.held[each].amount > 0n);
    // HO37: a debtor that has lost more than it had tries too.
    if (owner.held.cash.amount < 0n) return markedFalse(["withdraw", owner.withdraw("cash", 1)]);
    return asset === undefined ? ["close", owner.close()] : ["withdraw", owner.withdraw(asset, Number(owner.held[asset].amount))];
  }

  #inAuction(owner: Owner, isCheating: boolean): Action | undefined {
    const stream = this.#stream;
    const { pool, held, member } = owner;
    const costs = pool.auction?.buyCosts;
    if (costs === undefined) return undefined;
    const [size, cash, cost] = [Number(held.size.amount), Number(held.cash.amount), Math.max(...costs)];
    if (member?.status === "locked") {
      if (!isCheating) return undefined;
      return stream.chance(0.5) ? ["withdraw", owner.withdraw("cash", cash)] : ["deposit", owner.deposit("cash", 1)];
    }
    if (cash < 4 * cost) return ["deposit", owner.deposit("cash", stream.between(40, 90) * cost)];
    if (size < 4 * pool.lot) return ["deposit", owner.deposit("size", stream.between(40, 90) * pool.lot)];
    if (pool.auction?.isClosed === true || (pool.hasIndex && pool.timeMs >= (pool.auction?.closesAtMs ?? 0)))
      return stream.chance(0.3) ? ["withdraw", owner.withdraw("size", stream.between(1, pool.lot))] : undefined;
    const name = pool.hasIndex ? "orderAtMid" : "order";
    const lots = new Array<number>(2 * costs.length).fill(0);
    const [buy, sell] = pool.hasIndex ? [0, 1] : [stream.between(2, AUCTION_PRICES - 1), AUCTION_PRICES + stream.between(0, 5)];
    lots[buy] = stream.chance(0.6) ? stream.between(1, Math.min(60, Math.floor(cash / cost))) : 0;
    lots[sell] = stream.chance(0.6) ? stream.between(1, Math.min(60, Math.floor(size / pool.lot))) : 0;
    if (!isCheating) return [name, owner.order(lots)];
    const cheats = [
      (): Action => [name, owner.order(lots.with(buy, Math.floor(cash / (costs[buy] as number)) + 1))],
      (): Action => [name, owner.order(lots.with(sell, Math.floor(size / pool.lot) + 1))],
      (): Action => [name, owner.order(lots.with(0, -1))],
      (): Action => [name, owner.order(lots, replacePoint)],
      (): Action => ["withdraw", owner.withdraw("cash", cash + 1)],
      (): Action => withOldProof(owner, this.#tools, (each) => ["withdraw", each.withdraw("cash", 1)]),
    ];
    return markedFalse(stream.pick(cheats)());
  }

  #inMargin(owner: Owner, index: number): Action | undefined {
    const stream = this.#stream;
    const { pool, member } = owner;
    const band = member?.band ?? null;
    if (band !== null && (member?.status !== "free" || isNearEdge(band, pool, PERCENT.renewal))) {
      if (index % 2 === 1) return undefined;
      const rate = [50, 20, 10].find((each) => covers(owner, NO_CHANGE, each));
      return rate === undefined ? ["deposit", owner.deposit("cash", 3 * pool.lotValue)] : ["renew", owner.renew(rate)];
    }
    const positions = pool.members.flatMap(({ owner: id, lots, band: its }) => {
      if (lots === null || its === null) return [];
      const price = takeoverPriceOf(lots, its, pool) + (stream.chance(0.5) ? Math.sign(lots) * Math.floor(pool.lotValue / 200) : 0);
      return [{ owner: id, lots, price }];
    });
    // Few buy at an edge that the mark has left far behind.
    const isWorth = Math.abs(pool.value - pool.lotValue) < pool.lotValue / 8 || stream.chance(0.1);
    if (positions.length > 0 && isWorth && covers(owner, changeOf(positions), 20)) return ["take", owner.take(positions, 20)];
    const grains = stream.between(1, pool.lotValue);
    if (stream.chance(0.15) && covers(owner, { size: 0n, cash: -BigInt(grains) }, 10)) return ["withdraw", owner.withdraw("cash", grains)];
    const first = this.#ownerAt((index + stream.between(1, OWNERS - 1)) % OWNERS, pool);
    const [rate, sign] = [stream.pick([10, 10, 20, 50]), stream.pick([1, -1])];
    const lots = [64, 32, 16, 8, 4, 1]
      .map((each) => sign * each)
      .find((each) => covers(first, bought(pool, each), rate) && covers(owner, bought(pool, -each), rate));
    return lots === undefined || stream.chance(0.5) ? undefined : ["deal", owner.deal(first, { lots, rate })];
  }

  #cheatInMargin(owner: Owner, index: number): Action | undefined {
    const { pool } = owner;
    const rich = this.#ownerAt(0, pool);
    const sign = this.#stream.pick([1, -1]);
    const lots = [1, 8, 32, 64, 128, 256].map((each) => sign * each).find((each) => !covers(owner, bought(pool, -each), 10));
    const opened = pool.members.find((member) => member.lots !== null);
    if (index === 0 && opened?.band && opened.lots !== null) {
      const price = takeoverPriceOf(opened.lots, opened.band, pool) - Math.sign(opened.lots) * Math.floor(pool.lotValue / 100);
      return ["take", owner.take([{ owner: opened.owner, lots: opened.lots, price }], 20)];
    }
    if (index === 0 || lots === undefined) return undefined;
    const cheats = [
      (): Action => ["deal", owner.deal(rich, { lots, rate: 10 })],
      (): Action => ["deal", owner.deal(rich, { lots: sign, rate: 10 }, replacePoint)],
      (): Action => withOldProof(owner, this.#tools, (each) => ["renew", each.renew(10)]),
    ];
    return markedFalse(this.#stream.pick(cheats)());
  }
}

const bought = ({ value }: PoolView, lots: number): Factors => ({ size: BigInt(lots), cash: -BigInt(lots) * BigInt(value) });

function covers(owner: Owner, change: Factors, rate: number): boolean {
  const { low, high } = edgesOf(owner.bandAt(rate));
  const [size, cash] = [owner.held.size.amount + change.size, owner.held.cash.amount + change.cash];
  return [low, high].every((edge) => cash + size * BigInt(edge) >= 0n);
}

/** Puts a point whose logarithm the owner did not prove in place of the first U, as one would to have a sealed part opened. */
function replacePoint(ciphertexts: Uint8Array): void {
  ciphertexts.copyWithin(POINT_BYTES, 0, POINT_BYTES);
}

/** An operation for the account's version, with a proof that was made for the one before. */
function withOldProof(owner: Owner, tools: Tools, make: (owner: Owner) => Action): Action {
  const members = owner.pool.members.map((member) => ({ ...member, version: member.version - 1 }));
  const [name, input] = make(new Owner(tools, owner.person, { ...owner.pool, members }));
  return [name, { ...input, version: owner.member?.version ?? 0 }] as Action;
}

function markedFalse([name, input]: Action): Action {
  const note = decodeNote((input as HiddenInput<"deposit">).note) as Note;
  return [name, { ...input, note: encodeNote({ ...note, isFalse: true }) }] as Action;
}
