/** OL3, OL8: a block's events by the owners of their orders, for order links. New blocks come from the execution's result, and older ones
 *  from the recorded history. A slot may change its owner, so the owners of a new block are noted right after its execution. */

import type { OrderEventSource } from "../../../../node/modules/interface.ts";
import type { OrderEvents } from "../../../../node/orders/interface.ts";
import { fromHex } from "../../../../types/bytes.ts";
import { type AccountId, Height, type TimestampMs } from "../../../../types/ids.ts";
import { MARKET_EVENT_BYTES } from "../../../../types/markets/root_limits.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { PARTY } from "../../../../types/rpc/order_link.ts";
import { EVENT, MARKET_EVENT_TYPES } from "../../../types/markets/market_event.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { slotsIn } from "./event_scan.ts";
import type { MarketsKeeper } from "./keeper.ts";

type History = Pick<MarketsKeeper, "first" | "namedBlockAt">;

interface Block {
  readonly height: Height;
  readonly timeMs: TimestampMs;
  readonly events: Uint8Array;
}

/** The newest block stays, whatever its size. */
const RECENT_LIMITS = { heightsMax: 4_096, bytesMax: 2 ** 24 };
/** What a name takes in memory, about. */
const NAME_BYTES = 256;
/** Beside a history, blocks are noted for so many heights after a link last asked. */
const UNASKED_HEIGHTS_MAX = 64;

export class OwnerEvents implements OrderEventSource {
  readonly #history: () => History | undefined;
  readonly #limits: typeof RECENT_LIMITS;
  /** Without a gap, the oldest first. */
  readonly #recent = new Map<Height, NamedBlock>();
  #recentBytes = 0;
  #next = Height.of(1);
  #unaskedCount = UNASKED_HEIGHTS_MAX;
  #lastRead: NamedBlock | undefined;

  constructor(history: () => History | undefined, limits = RECENT_LIMITS) {
    this.#history = history;
    this.#limits = limits;
  }

  get first(): Height {
    const [recent = this.#next] = this.#recent.keys();
    return Height.of(Math.min(recent, this.#history()?.first ?? recent));
  }

  /** Call it after each executed block. */
  note(block: Block, reader: Pick<MarketsReader, "subaccountAt">): void {
    const isWanted = this.#unaskedCount++ < UNASKED_HEIGHTS_MAX || this.#history() === undefined;
    if (!isWanted || block.height !== this.#next) {
      this.#recent.clear();
      this.#recentBytes = 0;
    }
    this.#next = Height.next(block.height);
    if (!isWanted) return;
    const named = new NamedBlock(block, (slot) => reader.subaccountAt(slot));
    this.#recent.set(block.height, named);
    this.#recentBytes += named.size;
    for (const [height, { size }] of this.#recent) {
      if (height === block.height || (this.#recent.size <= this.#limits.heightsMax && this.#recentBytes <= this.#limits.bytesMax)) return;
      this.#recent.delete(height);
      this.#recentBytes -= size;
    }
  }

  at(height: Height): OrderEvents | undefined {
    this.#unaskedCount = 0;
    const known = this.#recent.get(height) ?? (this.#lastRead?.height === height ? this.#lastRead : undefined);
    const history = this.#history();
    if (known !== undefined || history === undefined) return known;
    const block = history.namedBlockAt(height);
    this.#lastRead = block && new NamedBlock(block, (slot) => block.names.get(slot));
    return this.#lastRead;
  }
}

const NONE: readonly number[] = [];

class NamedBlock implements OrderEvents {
  readonly height: Height;
  readonly timeMs: TimestampMs;
  readonly bytes: Uint8Array;
  readonly size: number;
  readonly #view: DataView;
  readonly #names = new Map<number, SubaccountId | undefined>();
  readonly #parties = new Map<number, Uint8Array>();
  #byOwner: Map<AccountId, number[]> | undefined;

  constructor({ height, timeMs, events }: Block, nameOf: (slot: number) => SubaccountId | undefined) {
    this.height = height;
    this.timeMs = timeMs;
    this.bytes = events;
    this.#view = new DataView(events.buffer, events.byteOffset, events.length);
    for (const slot of slotsIn(events)) this.#names.set(slot, nameOf(slot));
    this.size = events.length + NAME_BYTES * this.#names.size;
  }

  indicesOf(account: AccountId): readonly number[] {
    this.#byOwner ??= this.#group();
    return this.#byOwner.get(account) ?? NONE;
  }

  partiesAt(index: number): readonly Uint8Array[] {
    return this.#slotsAt(index).map((slot) => this.#parties.get(slot) ?? this.#encodeParty(slot));
  }

  #encodeParty(slot: number): Uint8Array {
    const party = new Uint8Array(PARTY.bytes);
    const name = this.#names.get(slot);
    if (name !== undefined) party.set(fromHex(name.owner), PARTY.owner);
    for (let byte = 0; byte < 4; byte++) party[PARTY.number + byte] = (name?.number ?? 0) >>> (8 * byte);
    this.#parties.set(slot, party);
    return party;
  }

  #slotsAt(index: number): readonly number[] {
    const at = MARKET_EVENT_BYTES * index;
    const slotAt = (word: number): number => this.#view.getUint32(at + 4 * word, true);
    if (this.bytes[at] === MARKET_EVENT_TYPES.market) return NONE;
    return this.bytes[at] === MARKET_EVENT_TYPES.fill ? [slotAt(EVENT.buyer), slotAt(EVENT.seller)] : [slotAt(EVENT.subaccount)];
  }

  #group(): Map<AccountId, number[]> {
    const byOwner = new Map<AccountId, number[]>();
    for (let index = 0; index < this.bytes.length / MARKET_EVENT_BYTES; index++) {
      for (const slot of this.#slotsAt(index)) {
        const owner = this.#names.get(slot)?.owner;
        const indices = owner && byOwner.get(owner);
        if (owner !== undefined && indices === undefined) byOwner.set(owner, [index]);
        // A trade between two subaccounts of one owner is one event.
        else if (indices !== undefined && indices.at(-1) !== index) indices.push(index);
      }
    }
    return byOwner;
  }
}
