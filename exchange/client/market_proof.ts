/** Verifies market events and a subaccount's holdings without trusting the node: a final header commits to the state root, and a Merkle
 *  proof links them to it. The layout follows exchange/modules/markets/SPEC.md and is implemented here independently. */

import "./codecs.ts";

import type { CertifiedAccount } from "../../client/answers.ts";
import type { ChainTrust } from "../../client/certified_header.ts";
import { climb, isInHistory, type ProvenState, type StateProofFlaw, verifyState, withLength } from "../../client/receipt_proof.ts";
import { hashPair, sha256 } from "../../crypto/hashes.ts";
import { bytesEqual, fromHex } from "../../types/bytes.ts";
import { ORDER_OPTIONS } from "../../types/markets/market_operation.ts";
import { HUB, SHARDS_MAX, STATE_FIELDS } from "../../types/markets/root_limits.ts";
import type { SubaccountId } from "../../types/markets/terms.ts";
import { decodeMarketEvents, type FillParty, type MarketEvent } from "../types/markets/market_event.ts";
import {
  HUB_PATH,
  MARKET_FIELDS,
  marketEventProofCodec,
  type OrderProof,
  orderProofCodec,
  type ProvenLeaf,
  type SubaccountProof,
  subaccountProofCodec,
} from "../types/markets/market_proof.ts";
import type { OpenOrder, OrderFlags } from "../types/markets/markets.ts";
import type { Fill, TradeParty } from "./market_answers.ts";

/** wrongSubaccount: the proof is for another subaccount. incomplete: holdings are missing. otherEvent: the proven event differs from the
 *  reported one. */
export type MarketProofFlaw = StateProofFlaw | "wrongSubaccount" | "otherEvent" | "incomplete";

export type ProvenMarket<Value> = ProvenState<Value, MarketProofFlaw>;

export interface ProvenEvent {
  readonly height: number;
  readonly index: number;
  readonly event: MarketEvent;
}

export interface ProvenSlot {
  readonly slot: number;
  readonly fromHeight?: number;
}

export interface ProvenHolding {
  readonly asset: number;
  /** In scaled base units. */
  readonly free: number;
  readonly reserved: number;
}

/** Verifies the proof of a market event. `trust`: the chain id that you know, and the validators of the genesis that hashes to it. */
export function verifyMarketEvent(shown: CertifiedAccount | undefined, trust: ChainTrust): ProvenMarket<ProvenEvent> {
  return verifyState(shown, { trust, codec: marketEventProofCodec }, (proof, root) => {
    const { height, index, event, eventCount, receiptsRoot } = proof;
    const eventsRoot = withLength(climb(sha256(event), index, proof.eventSiblings), eventCount);
    if (!isInHistory(hashPair(eventsRoot, receiptsRoot), proof, root)) return "wrongRoot";
    const [decoded] = decodeMarketEvents(event) ?? [];
    return decoded === undefined ? "malformedProof" : { height, index, event: decoded };
  });
}

/** Verifies that a trade was certified as the node reported it. The proven event identifies subaccounts by slot, and `verifySlot` proves
 *  which slot is yours. `shown` is the response of `marketEvent`. */
export function verifyFill(fill: Fill, shown: CertifiedAccount | undefined, trust: ChainTrust): ProvenMarket<ProvenEvent> {
  const proven = verifyMarketEvent(shown, trust);
  if (!proven.ok) return proven;
  const { height, index, event } = proven.value;
  const isParty = (reported: TradeParty, party: FillParty): boolean =>
    reported.id === party.id && reported.fee === party.fee && reported.left === party.left;
  const isSame =
    event.type === "fill" &&
    height === fill.height &&
    index === fill.index &&
    (["market", "price", "size", "taker"] as const).every((name) => event[name] === fill[name]) &&
    isParty(fill.buyer, event.buyer) &&
    isParty(fill.seller, event.seller);
  return isSame ? proven : { ok: false, reason: "otherEvent" };
}

/** All that a subaccount holds in the markets, by asset. On a chain with shards it is what lies on `shard`, by default the hub. */
export function verifyHoldings(
  {
    owner,
    number,
    certified,
    shard = HUB,
  }: SubaccountId & { readonly shard?: number | undefined; readonly certified: CertifiedAccount | undefined },
  trust: ChainTrust,
): ProvenMarket<readonly ProvenHolding[]> {
  return verifyState<SubaccountProof, readonly ProvenHolding[], MarketProofFlaw>(
    certified,
    { trust, codec: subaccountProofCodec },
    (proof, root) => {
      const { holdings, holdingCount: count, holdingsSiblings: siblings } = proof;
      if (shardOf(proof) !== shard) return "wrongSubaccount";
      if (!holdings.every((leaf) => isInTable(leaf, { count, field: MARKET_FIELDS.holdings, siblings, shard }, root))) return "wrongRoot";
      const error = findSubaccountError({ owner, number }, proof, root);
      if (error !== undefined) return error;
      const { record, slot } = proof.subaccount;
      let next = uint32At(record, AT.holding);
      for (const leaf of holdings) {
        if (leaf.slot !== next || uint32At(leaf.record, 0) !== slot) return "incomplete";
        next = uint32At(leaf.record, AT.next);
      }
      if (next !== 0) return "incomplete";
      const shown = holdings.map(({ record: holding }) => ({
        asset: uint32At(holding, AT.asset),
        free: integerAt(holding, AT.free),
        reserved: integerAt(holding, AT.reserved),
      }));
      return shown.sort((left, right) => left.asset - right.asset);
    },
  );
}

/** The slot that identifies a subaccount in events since it was opened. Earlier, the slot may have belonged to another. `certified` is as
 *  for `verifyHoldings`. Give the `height` of an event, and the result is `wrongSubaccount` unless the slot was this subaccount's at that
 *  height (X78). Version 1 of the markets does not record the opening, so there `fromHeight` is missing and an earlier owner of the slot
 *  is not ruled out. */
export function verifySlot(
  { certified, height, ...id }: SubaccountId & { readonly certified: CertifiedAccount | undefined; readonly height?: number | undefined },
  trust: ChainTrust,
): ProvenMarket<ProvenSlot> {
  const proven = verifyState<SubaccountProof, ProvenSlot, MarketProofFlaw>(
    certified,
    { trust, codec: subaccountProofCodec },
    (proof, root) => {
      const { slot, record } = proof.subaccount;
      if (shardOf(proof) !== HUB) return "wrongSubaccount";
      const fromHeight = integerAt(record, AT.fromHeight);
      return findSubaccountError(id, proof, root) ?? (fromHeight === 0 ? { slot } : { slot, fromHeight });
    },
  );
  if (!proven.ok || height === undefined) return proven;
  // A proof from before the event does not rule out that the subaccount was closed in between.
  const isOwn = height >= (proven.value.fromHeight ?? 0) && height <= proven.header.executedHeight;
  return isOwn ? proven : { ok: false, reason: "wrongSubaccount" };
}

/** Verifies an order as it was in the book after the header's `executedHeight`. `shown` is the response of `orderProof`. */
export function verifyOpenOrder(
  name: SubaccountId & { readonly id: number },
  shown: CertifiedAccount | undefined,
  trust: ChainTrust,
): ProvenMarket<OpenOrder & OrderFlags> {
  return verifyState<OrderProof, OpenOrder & OrderFlags, MarketProofFlaw>(shown, { trust, codec: orderProofCodec }, (proof, root) => {
    const { order, orderCount: count, ordersSiblings: siblings } = proof;
    if (!isInTable(order, { count, field: MARKET_FIELDS.orders, siblings, shard: shardOf(proof) }, root)) return "wrongRoot";
    const error = findSubaccountError(name, proof, root);
    if (error !== undefined) return error;
    const { record } = order;
    if (uint32At(record, 0) !== proof.subaccount.slot) return "wrongSubaccount";
    if (integerAt(record, ORDER_AT.id) !== name.id || uint32At(record, AT.status) !== OPEN) return "otherEvent";
    const flags = uint32At(record, ORDER_AT.flags);
    return {
      market: uint32At(record, ORDER_AT.market),
      id: name.id,
      side: (flags & ORDER_OPTIONS.sell) === 0 ? "buy" : "sell",
      price: uint32At(record, ORDER_AT.price),
      size: uint32At(record, ORDER_AT.size),
      tillMs: integerAt(record, ORDER_AT.tillMs),
      place: integerAt(record, ORDER_AT.place),
      ...((flags & (ORDER_OPTIONS.postOnly | ORDER_FLAGS.quote)) === ORDER_OPTIONS.postOnly && { isPostOnly: true }),
      ...((flags & ORDER_FLAGS.reduceOnly) !== 0 && { isReduceOnly: true }),
    };
  });
}

function findSubaccountError(
  { owner, number }: SubaccountId,
  proof: SubaccountProof | OrderProof,
  root: Uint8Array,
): MarketProofFlaw | undefined {
  const { subaccount, subaccountCount: count, subaccountsSiblings: siblings } = proof;
  if (!isInTable(subaccount, { count, field: MARKET_FIELDS.subaccounts, siblings, shard: shardOf(proof) }, root)) return "wrongRoot";
  const { record } = subaccount;
  const isNamed = bytesEqual(record.subarray(0, 32), fromHex(owner)) && uint32At(record, AT.number) === number;
  return isNamed && uint32At(record, AT.status) === OPEN ? undefined : "wrongSubaccount";
}

/** SH12: a subaccount's record names its shard, and is then proven at that shard's position. */
const shardOf = ({ subaccount }: SubaccountProof | OrderProof): number => uint32At(subaccount.record, AT.shard);

/** The codecs have checked the number of siblings. A slot beyond the table would have the same Merkle path as a lower one. */
function isInTable(
  leaf: ProvenLeaf,
  {
    count,
    field,
    siblings,
    shard,
  }: { readonly shard: number; readonly count: number; readonly field: number; readonly siblings: readonly Uint8Array[] },
  root: Uint8Array,
): boolean {
  const table = withLength(climb(recordRoot(leaf.record), leaf.slot, leaf.siblings), count);
  if (shard >= SHARDS_MAX || (shard === HUB) !== (siblings.length === HUB_PATH)) return false;
  const container = shard === HUB ? STATE_FIELDS.markets : shard + SHARDS_MAX * (MARKET_FIELDS.shards + 8 * STATE_FIELDS.markets);
  return leaf.slot < count && bytesEqual(climb(table, field + 8 * container, siblings), root);
}

/** Byte offsets of the fields of a subaccount record, then of a holding record. */
const AT = { number: 32, holding: 36, fromHeight: 64, shard: 116, status: 124, asset: 4, next: 8, free: 32, reserved: 40 } as const;
const ORDER_AT = { id: 4, market: 12, flags: 32, price: 36, size: 40, tillMs: 48, place: 56 } as const;
const ORDER_FLAGS = { reduceOnly: 16, quote: 256 } as const;
const OPEN = 1;

function recordRoot(record: Uint8Array): Uint8Array {
  return hashPair(sha256(record.subarray(0, 64)), sha256(record.subarray(64, 128)));
}

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
const uint32At = (record: Uint8Array, at: number): number => viewOf(record).getUint32(at, true);
const integerAt = (record: Uint8Array, at: number): number => Number(viewOf(record).getBigUint64(at, true));
