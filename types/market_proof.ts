/** What shows something of the markets to whoever has a certified state root: what happened at any height (X59), and what a subaccount holds. Codecs only;
 *  nodes make proofs, and the client verifies them.
 *
 *  The state is a container of eight fields, the markets the seventh and the list of heights the eighth. The markets are a container of eight more: subaccounts
 *  the third and holdings the fourth. Siblings go from a leaf up to the root, without the length of a list, which is mixed in after the list's depth. */

import { type Codec, defineCodec, ssz } from "./codec.ts";
import { Height } from "./ids.ts";
import { MARKET_EVENT_BYTES } from "./market_event.ts";

/** log2 of the most entries in each list. */
export const EVENTS_DEPTH = 24;
export const HISTORY_DEPTH = 40;
export const SUBACCOUNTS_DEPTH = 26;
export const HOLDINGS_DEPTH = 28;
/** Places in the two containers. */
export const STATE_FIELDS = { markets: 6, history: 7 } as const;
export const MARKET_FIELDS = { subaccounts: 2, holdings: 3 } as const;
export const CONTAINER_DEPTH = 3;

const RECORD_BYTES = 128;
const HOLDINGS_MAX = 1_024;

export interface MarketEventProof {
  readonly height: Height;
  /** Of its height, from 0. */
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
  /** All of them, in the order in which they name each other. */
  readonly holdings: readonly ProvenLeaf[];
  readonly holdingCount: number;
  /** From the roots of the two tables. */
  readonly subaccountsSiblings: readonly Uint8Array[];
  readonly holdingsSiblings: readonly Uint8Array[];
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
      subaccountsSiblings: hashes(2 * CONTAINER_DEPTH),
      holdingsSiblings: hashes(2 * CONTAINER_DEPTH),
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
    const isLedUp = subaccountsSiblings.length === 2 * CONTAINER_DEPTH && holdingsSiblings.length === 2 * CONTAINER_DEPTH;
    return areWhole && isLedUp ? value : undefined;
  },
});
