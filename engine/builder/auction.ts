/** The proposer's store of builders' bids, and its choice among them. It checks no signature, seal or state. The caller does that, and
 *  calls `refusalOf` first to avoid wasted work. No bid is hashed before its signature was verified.
 *  B9 Of a builder's bids for one block the highest sequence counts; with equal sequences the first stays. The highest worth wins, then
 *  the smaller tie-break value. The proposer decides a bid's worth (credit.ts). A value of 0 never wins: with a higher sequence it
 *  cancels an earlier bid.
 *  Bounded in heights above the certified one, in parents and attempts per builder and height, and in total bids and bytes. When full, it
 *  first evicts bids on a parent that the proposer does not hold, then bids for later heights, then bids worth less. So a bid that is not
 *  usable yet never evicts one that is usable next. On a tie the stored bid stays. */

import { bidHashOf, sha256 } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { type Bid, type OfferedBid, promiseOf } from "../../types/blocks/bid.ts";
import { bytesEqual, concatBytes, toHex } from "../../types/bytes.ts";
import { hashToBytes } from "../../types/codec.ts";
import type { AccountId, BlockHash, Height, View } from "../../types/ids.ts";

export interface AuctionLimits {
  /** Bids are kept for this many heights above the highest certified one. */
  readonly heightsMax: number;
  /** Builders tracked per height. */
  readonly buildersMax: number;
  /** Parents tracked per builder and height. */
  readonly parentsMax: number;
  /** Bids checked per builder and height, on any parent. */
  readonly triesMax: number;
  readonly bidsMax: number;
  /** Total size of the stored bids, as `bytesInMemory` counts it. */
  readonly bytesMax: number;
}

/** 4,096 builders have records in the ledger. Whoever leads one of the next three views builds at one of the next three heights. With these bounds an
 *  auction takes at most 32 MiB and 24,576 sequences, and one builder has at most 6 of the 64 bids. */
export const AUCTION_LIMITS: AuctionLimits = {
  heightsMax: 3,
  buildersMax: 4_096,
  parentsMax: 2,
  triesMax: 8,
  bidsMax: 64,
  bytesMax: 32 * 1024 * 1024,
};

/** `stale`: not above the certified height. `tooFar`: beyond the window. `duplicate`: this exact bid is known. `equalSequence`: another
 *  bid with this sequence came first. `superseded`: a higher sequence is known. `tooManyTries`: the builder has used up its checks at
 *  this height. `tooManyBuilders`: the height has reached its limit of builders. `full`: the bid cannot evict enough stored bids. */
export type AuctionRefusal =
  "stale" | "tooFar" | "duplicate" | "equalSequence" | "superseded" | "tooManyTries" | "tooManyBuilders" | "full";

export type OfferResult = "kept" | AuctionRefusal;

export interface BestRequest {
  readonly height: Height;
  readonly parentHash: BlockHash;
  /** The view of the proposal that is due. */
  readonly view: View;
  /** Is the whole unencrypted part held, the builder active, the value covered and the bundle's key live? Called from the best bid down
   *  until one passes. */
  readonly isUsable: (offered: OfferedBid) => boolean;
}

/** Does the proposer hold the bid's parent block, at the height below? Assumed true if omitted. */
export type IsParentHeld = (bid: Pick<Bid, "height" | "parentHash">) => boolean;

export interface Auction {
  /** Returns why the bid is not worth verifying, if so. Changes nothing and hashes nothing. */
  refusalOf(offered: OfferedBid, isParentHeld?: IsParentHeld): AuctionRefusal | undefined;
  /** Counts an attempt against the builder. The signature must be verified first, or anyone could use up a builder's attempts. Called
   *  before the remaining expensive checks, once for each bid that passed `refusalOf`. */
  noteTry(bid: Bid): void;
  /** Stores a bid that passed its checks. The limit on attempts is not checked again. */
  offer(offered: OfferedBid, isParentHeld?: IsParentHeld): OfferResult;
  /** B9: the first usable bid by worth. */
  best(request: BestRequest): OfferedBid | undefined;
  /** Drops bids at or below `height`, which is now certified or final. The height never decreases. */
  advance(final: { readonly height: Height }): void;
  readonly count: number;
  readonly bytes: number;
}

const BID_BYTES_IN_MEMORY = 1_024;
const HASH_BYTES_IN_MEMORY = 96;

/** The memory that a stored bid takes: its bundle, its unencrypted part's column of hashes with its index, and overhead. */
export const bytesInMemory = ({ bid, tailHashes }: OfferedBid): number =>
  BID_BYTES_IN_MEMORY + bid.bundle.length + tailHashes.length * HASH_BYTES_IN_MEMORY;

/** The payment that a proposer expects from a bid, in the smallest unit of the fee asset. It may change as blocks become final. */
export type WorthOf = (bid: Bid) => bigint;

export function createAuction(limits: AuctionLimits = AUCTION_LIMITS, worthOf: WorthOf = promiseOf): Auction {
  for (const [name, limit] of Object.entries(limits)) assert(limit > 0, `limit ${name} of the auction is above zero`);
  return new BoundedAuction(limits, worthOf);
}

/** A builder's bids on one parent: the highest sequence seen, its signature (to recognize duplicates), and the bid itself unless it was
 *  evicted. */
interface Slot {
  readonly sequence: number;
  readonly signature: Uint8Array;
  readonly kept: Kept | undefined;
}

interface Kept {
  readonly offered: OfferedBid;
  /** The tie-break value; the smaller one wins (B9). */
  readonly lot: string;
}

interface BuilderRecord {
  tries: number;
  readonly slots: Map<BlockHash, Slot>;
}

/** Where a stored bid is filed. */
interface BidPosition {
  readonly record: BuilderRecord;
  readonly offered: OfferedBid;
}

const ALL_HELD: IsParentHeld = () => true;

class BoundedAuction implements Auction {
  readonly #limits: AuctionLimits;
  readonly #worthOf: WorthOf;
  readonly #heights = new Map<Height, Map<AccountId, BuilderRecord>>();
  #floor = 0;
  #count = 0;
  #bytes = 0;

  constructor(limits: AuctionLimits, worthOf: WorthOf) {
    this.#limits = limits;
    this.#worthOf = worthOf;
  }

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#bytes;
  }

  refusalOf(offered: OfferedBid, isParentHeld = ALL_HELD): AuctionRefusal | undefined {
    const { bid } = offered;
    const record = this.#heights.get(bid.height)?.get(bid.builder);
    const refusal = this.#refusalOfSlot(bid, record);
    if (refusal !== undefined) return refusal;
    const hasTries = record === undefined || record.tries < this.#limits.triesMax;
    return hasTries ? this.#refusalOfRoom(offered, { record, isParentHeld }) : "tooManyTries";
  }

  noteTry(bid: Bid): void {
    if (this.#isWithinWindow(bid.height) && !this.#isCrowdedFor(bid)) this.#recordOf(bid).tries++;
  }

  offer(offered: OfferedBid, isParentHeld = ALL_HELD): OfferResult {
    const { bid } = offered;
    const refusal = this.#refusalOfSlot(bid, this.#heights.get(bid.height)?.get(bid.builder));
    if (refusal !== undefined) return refusal;
    const record = this.#recordOf(bid);
    const isRoomy = this.#refusalOfRoom(offered, { record, isParentHeld }) === undefined;
    this.#forget(record, bid.parentHash);
    this.#makeParentRoom(record);
    // A bid cancels its predecessor even if there is no space to store it.
    const { sequence, signature } = bid;
    record.slots.set(bid.parentHash, { sequence, signature, kept: isRoomy ? { offered, lot: lotOf(bid) } : undefined });
    if (!isRoomy) return "full";
    this.#count++;
    this.#bytes += bytesInMemory(offered);
    this.#evictBelow(offered, isParentHeld);
    return "kept";
  }

  best({ height, parentHash, view, isUsable }: BestRequest): OfferedBid | undefined {
    const candidates: Kept[] = [];
    for (const { slots } of this.#heights.get(height)?.values() ?? []) {
      const kept = slots.get(parentHash)?.kept;
      if (kept === undefined) continue;
      const { value, expiryView } = kept.offered.bid;
      if (value >= 1n && expiryView >= view) candidates.push(kept);
    }
    return candidates.sort((left, right) => this.#compareKept(left, right)).find(({ offered }) => isUsable(offered))?.offered;
  }

  advance({ height }: { readonly height: Height }): void {
    if (height <= this.#floor) return;
    this.#floor = height;
    for (const [each, builders] of this.#heights) {
      if (each > height) continue;
      for (const record of builders.values()) for (const parentHash of [...record.slots.keys()]) this.#forget(record, parentHash);
      this.#heights.delete(each);
    }
  }

  #isWithinWindow(height: Height): boolean {
    return height > this.#floor && height <= this.#floor + this.#limits.heightsMax;
  }

  #isCrowdedFor({ height, builder }: Bid): boolean {
    const builders = this.#heights.get(height);
    return builders !== undefined && builders.size >= this.#limits.buildersMax && !builders.has(builder);
  }

  #refusalOfSlot(bid: Bid, record: BuilderRecord | undefined): AuctionRefusal | undefined {
    if (!this.#isWithinWindow(bid.height)) return bid.height <= this.#floor ? "stale" : "tooFar";
    if (record === undefined) return this.#isCrowdedFor(bid) ? "tooManyBuilders" : undefined;
    const slot = record.slots.get(bid.parentHash);
    if (slot === undefined) {
      const isFull = record.slots.size >= this.#limits.parentsMax;
      return isFull && [...record.slots.values()].every(({ sequence }) => sequence >= bid.sequence) ? "superseded" : undefined;
    }
    if (slot.sequence !== bid.sequence) return slot.sequence > bid.sequence ? "superseded" : undefined;
    return bytesEqual(slot.signature, bid.signature) ? "duplicate" : "equalSequence";
  }

  #recordOf({ height, builder }: Bid): BuilderRecord {
    const builders = this.#heights.get(height) ?? new Map<AccountId, BuilderRecord>();
    this.#heights.set(height, builders);
    const record = builders.get(builder) ?? { tries: 0, slots: new Map() };
    builders.set(builder, record);
    return record;
  }

  /** Would the bid fit after removing this builder's earlier bid and all weaker ones? */
  #refusalOfRoom(
    offered: OfferedBid,
    { record, isParentHeld }: { readonly record: BuilderRecord | undefined; readonly isParentHeld: IsParentHeld },
  ): "full" | undefined {
    const own = record?.slots.get(offered.bid.parentHash)?.kept?.offered;
    let count = this.#count + 1 - (own === undefined ? 0 : 1);
    let bytes = this.#bytes + bytesInMemory(offered) - (own === undefined ? 0 : bytesInMemory(own));
    if (this.#isWithin(count, bytes)) return undefined;
    for (const { offered: other } of this.#positions()) {
      if (other === own || this.#compareClaims(offered.bid, other.bid, isParentHeld) >= 0) continue;
      count--;
      bytes -= bytesInMemory(other);
    }
    return this.#isWithin(count, bytes) ? undefined : "full";
  }

  #isWithin(count: number, bytes: number): boolean {
    return count <= this.#limits.bidsMax && bytes <= this.#limits.bytesMax;
  }

  /** Evicts the weakest bids until the limits hold. Only bids weaker than the new one ever need to go. */
  #evictBelow(newcomer: OfferedBid, isParentHeld: IsParentHeld): void {
    if (this.#isWithin(this.#count, this.#bytes)) return;
    const worstFirst = this.#positions().sort((left, right) => this.#compareClaims(right.offered.bid, left.offered.bid, isParentHeld));
    for (const { record, offered } of worstFirst) {
      if (this.#isWithin(this.#count, this.#bytes)) return;
      assert(this.#compareClaims(newcomer.bid, offered.bid, isParentHeld) < 0, "a full auction gives way to a better bid only");
      const slot = record.slots.get(offered.bid.parentHash);
      assert(slot !== undefined, "a kept bid has a slot");
      record.slots.set(offered.bid.parentHash, { ...slot, kept: undefined });
      this.#count--;
      this.#bytes -= bytesInMemory(offered);
    }
  }

  #makeParentRoom(record: BuilderRecord): void {
    if (record.slots.size < this.#limits.parentsMax) return;
    const [oldest] = [...record.slots].sort(([, left], [, right]) => left.sequence - right.sequence);
    if (oldest !== undefined) this.#forget(record, oldest[0]);
  }

  #forget(record: BuilderRecord, parentHash: BlockHash): void {
    const kept = record.slots.get(parentHash)?.kept;
    record.slots.delete(parentHash);
    if (kept === undefined) return;
    this.#count--;
    this.#bytes -= bytesInMemory(kept.offered);
  }

  #positions(): BidPosition[] {
    const positions: BidPosition[] = [];
    for (const builders of this.#heights.values()) {
      for (const record of builders.values()) {
        for (const { kept } of record.slots.values()) if (kept !== undefined) positions.push({ record, offered: kept.offered });
      }
    }
    return positions;
  }

  /** Sorts the better bid first (B9). */
  #compareKept(left: Kept, right: Kept): number {
    const [one, other] = [left.offered.bid, right.offered.bid];
    const byWorth = compareAmounts(this.#worthOf(one), this.#worthOf(other));
    return byWorth || (left.lot < right.lot ? -1 : left.lot > right.lot ? 1 : 0);
  }

  /** Orders bids for eviction. Strongest is one whose parent is held, then one for a nearer height, then one worth more. Bids can tie. */
  #compareClaims(left: Bid, right: Bid, isParentHeld: IsParentHeld): number {
    const [isLeftHeld, isRightHeld] = [isParentHeld(left), isParentHeld(right)];
    if (isLeftHeld !== isRightHeld) return isLeftHeld ? -1 : 1;
    return left.height - right.height || compareAmounts(this.#worthOf(left), this.#worthOf(right));
  }
}

/** The tie-break value. Shares that are not fully credited are worth the same whatever they promise, so the builder's account and the
 *  parent decide, which a builder cannot grind. For a bid with only a fixed value, the bid's hash decides. */
function lotOf(bid: Bid): string {
  return bid.share === undefined ? bidHashOf(bid) : toHex(sha256(concatBytes([hashToBytes(bid.parentHash), hashToBytes(bid.builder)])));
}

/** The higher one first. */
function compareAmounts(left: bigint, right: bigint): number {
  return left === right ? 0 : left > right ? -1 : 1;
}
