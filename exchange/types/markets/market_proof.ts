/** Merkle proofs about markets against a certified state root: of events at any height (X59), and of a subaccount's holdings and open
 *  orders. Codecs only; nodes make the proofs, and the client verifies them.
 *
 *  The state is a container of eight fields, of which the markets are the seventh and the list of heights the eighth. The markets are a
 *  container of eight more: subaccounts are the third, holdings the fourth and orders the fifth. Siblings run from the leaf up to the
 *  root and exclude a list's length, which is mixed in after the list's depth. */

import { type Codec, defineCodec, ssz } from "../../../types/codec.ts";
import { Height } from "../../../types/ids.ts";
import { CONTAINER_DEPTH, EVENTS_DEPTH, HISTORY_DEPTH, MARKET_EVENT_BYTES, SHARDS_DEPTH } from "../../../types/markets/root_limits.ts";

/** log2 of the most entries in each list. */
export const SUBACCOUNTS_DEPTH = 26;
export const HOLDINGS_DEPTH = 28;
export const ORDERS_DEPTH = 22;
/** Field positions in the container of the markets. */
export const MARKET_FIELDS = { assets: 0, markets: 1, subaccounts: 2, holdings: 3, orders: 4, shards: 7 } as const;
/** The siblings from a table of the hub to the state root, and from one of another shard (SH12). */
export const HUB_PATH = 2 * CONTAINER_DEPTH;
const SHARD_PATH = HUB_PATH + SHARDS_DEPTH + CONTAINER_DEPTH;
const arePaths = (one: readonly unknown[], other: readonly unknown[]): boolean =>
  one.length === other.length && [HUB_PATH, SHARD_PATH].includes(one.length);

const RECORD_BYTES = 128;
const HOLDINGS_MAX = 1_024;

export interface MarketEventProof {
  readonly height: Height;
  /** The event's zero-based index within its height. */
  readonly index: number;
  /** For `decodeMarketEvents`. */
  readonly event: Uint8Array;
  readonly eventCount: number;
  readonly eventSiblings: readonly Uint8Array[];
  /** The other half of the height's entry. */
  readonly receiptsRoot: Uint8Array;
  /** Entries of the list: one more than the height of the state. */
  readonly historyCount: number;
  readonly historySiblings: readonly Uint8Array[];
  readonly stateSiblings: readonly Uint8Array[];
}

export interface ProvenLeaf {
  readonly slot: number;
  /** 128 bytes. */
  readonly record: Uint8Array;
  readonly siblings: readonly Uint8Array[];
}

export interface SubaccountProof {
  readonly subaccount: ProvenLeaf;
  readonly subaccountCount: number;
  /** All holdings, in the order of their linked list. */
  readonly holdings: readonly ProvenLeaf[];
  readonly holdingCount: number;
  /** From the roots of the two tables. */
  readonly subaccountsSiblings: readonly Uint8Array[];
  readonly holdingsSiblings: readonly Uint8Array[];
}

/** An open order, and the subaccount that it names by its slot. */
export interface OrderProof extends Pick<SubaccountProof, "subaccount" | "subaccountCount" | "subaccountsSiblings"> {
  readonly order: ProvenLeaf;
  readonly orderCount: number;
  readonly ordersSiblings: readonly Uint8Array[];
}

const hashes = (countMax: number) => ssz.list(ssz.bytes(32), countMax);

export const marketEventProofCodec: Codec<MarketEventProof> = defineCodec({
  name: "MarketEventProof",
  version: 1,
  type: ssz.container(
    {
      height: ssz.uint64,
      index: ssz.uint32,
      event: ssz.bytes(MARKET_EVENT_BYTES),
      eventCount: ssz.uint32,
      eventSiblings: hashes(EVENTS_DEPTH),
      receiptsRoot: ssz.bytes(32),
      historyCount: ssz.uint64,
      historySiblings: hashes(HISTORY_DEPTH),
      stateSiblings: hashes(CONTAINER_DEPTH),
    },
    "MarketEventProof",
  ),
  bytesMax: 4_096,
  toSsz: (proof: MarketEventProof) => ({
    ...proof,
    eventSiblings: [...proof.eventSiblings],
    historySiblings: [...proof.historySiblings],
    stateSiblings: [...proof.stateSiblings],
  }),
  fromSsz(value) {
    const { index, eventCount, height, historyCount, eventSiblings, historySiblings, stateSiblings } = value;
    const lengths = [eventSiblings.length, historySiblings.length, stateSiblings.length];
    const isWhole = lengths.join() === [EVENTS_DEPTH, HISTORY_DEPTH, CONTAINER_DEPTH].join();
    return isWhole && index < eventCount && height < historyCount ? { ...value, height: Height.of(height) } : undefined;
  },
});

const leafType = (depth: number) =>
  ssz.container({ slot: ssz.uint32, record: ssz.bytes(RECORD_BYTES), siblings: hashes(depth) }, "ProvenLeaf");
const leafToSsz = (leaf: ProvenLeaf) => ({ ...leaf, siblings: [...leaf.siblings] });

export const subaccountProofCodec: Codec<SubaccountProof> = defineCodec({
  name: "SubaccountProof",
  version: 1,
  type: ssz.container(
    {
      subaccount: leafType(SUBACCOUNTS_DEPTH),
      subaccountCount: ssz.uint32,
      holdings: ssz.list(leafType(HOLDINGS_DEPTH), HOLDINGS_MAX),
      holdingCount: ssz.uint32,
      subaccountsSiblings: hashes(SHARD_PATH),
      holdingsSiblings: hashes(SHARD_PATH),
    },
    "SubaccountProof",
  ),
  bytesMax: 2 * 1024 * 1024,
  toSsz: (proof: SubaccountProof) => ({
    ...proof,
    subaccount: leafToSsz(proof.subaccount),
    holdings: proof.holdings.map(leafToSsz),
    subaccountsSiblings: [...proof.subaccountsSiblings],
    holdingsSiblings: [...proof.holdingsSiblings],
  }),
  fromSsz(value) {
    const { subaccount, holdings, subaccountsSiblings, holdingsSiblings } = value;
    const areWhole =
      subaccount.siblings.length === SUBACCOUNTS_DEPTH && holdings.every(({ siblings }) => siblings.length === HOLDINGS_DEPTH);
    return areWhole && arePaths(subaccountsSiblings, holdingsSiblings) ? value : undefined;
  },
});

export const orderProofCodec: Codec<OrderProof> = defineCodec({
  name: "OrderProof",
  version: 1,
  type: ssz.container(
    {
      subaccount: leafType(SUBACCOUNTS_DEPTH),
      subaccountCount: ssz.uint32,
      order: leafType(ORDERS_DEPTH),
      orderCount: ssz.uint32,
      subaccountsSiblings: hashes(SHARD_PATH),
      ordersSiblings: hashes(SHARD_PATH),
    },
    "OrderProof",
  ),
  bytesMax: 4_096,
  toSsz: (proof: OrderProof) => ({
    ...proof,
    subaccount: leafToSsz(proof.subaccount),
    order: leafToSsz(proof.order),
    subaccountsSiblings: [...proof.subaccountsSiblings],
    ordersSiblings: [...proof.ordersSiblings],
  }),
  fromSsz(value) {
    const { subaccount, order, subaccountsSiblings, ordersSiblings } = value;
    const areWhole = subaccount.siblings.length === SUBACCOUNTS_DEPTH && order.siblings.length === ORDERS_DEPTH;
    return areWhole && arePaths(subaccountsSiblings, ordersSiblings) ? value : undefined;
  },
});
