/** SH11: queries and proofs about all shards, between blocks. Each goes to the shard that has its answer. */

import type { KernelState } from "../../../../../ledger/modules/kernel_state.ts";
import { siblingsOfPartition } from "../../../../../ledger/proofs/state_root.ts";
import { concatBytes } from "../../../../../types/bytes.ts";
import type { Codec } from "../../../../../types/codec.ts";
import { HUB } from "../../../../../types/markets/root_limits.ts";
import type { SubaccountId } from "../../../../../types/markets/terms.ts";
import { orderProofCodec, subaccountProofCodec } from "../../../../types/markets/market_proof.ts";
import type { MarketsReader, Sharding } from "../../../../types/markets/markets.ts";
import { type FrozenMarkets, freezeMarkets } from "../frozen_markets.ts";
import { MARKET, MARKET_ASSET } from "../market_layout.ts";
import type { MarketsState } from "../markets_state.ts";
import type { Hub } from "./hub.ts";
import type { ReadName } from "./messages.ts";
import type { ShardLink, ShardSet } from "./shard_set.ts";

interface Parts {
  readonly state: MarketsState;
  readonly hub: Hub;
}

const linksOf = ({ links }: ShardSet, bits: number): readonly ShardLink[] => links.filter(({ shard }) => ((bits >>> shard) & 1) === 1);

function read<Name extends ReadName>(
  link: ShardLink,
  name: Name,
  query: Parameters<MarketsReader[Name]>[0],
): ReturnType<MarketsReader[Name]> {
  return link.call("read", { name, query }).value as ReturnType<MarketsReader[Name]>;
}

/** `own` reads the hub. A subaccount's `holdings` stay those of the hub, which its proof covers and a withdrawal can use. */
export function createHubReader(own: MarketsReader, sharding: Sharding, { state, hub }: Parts): MarketsReader {
  const { set, queues } = hub;
  const { shardOf } = sharding;
  const fundedLinksOf = (id: SubaccountId) => linksOf(set, state.shardCount > 1 ? queues.fundedOf(own.subaccount(id)?.slot ?? 0) : 0);
  return {
    ...own,
    get version() {
      return own.version;
    },
    get parameters() {
      return own.parameters;
    },
    get sharding() {
      return state.shardCount > 1 ? sharding : undefined;
    },
    assets: () =>
      own.assets().map((asset, index) => ({ ...asset, held: asset.held + state.assets.getInteger(index + 1, MARKET_ASSET.away) })),
    conditions: (query) =>
      shardOf(query.market) === HUB ? own.conditions(query) : read(set.linkOf(shardOf(query.market)), "conditions", query),
    book: (query) => (shardOf(query.market) === HUB ? own.book(query) : read(set.linkOf(shardOf(query.market)), "book", query)),
    forEachChangedLevel(visit) {
      // A market that has moved has empty levels on its source, so its target comes last.
      const { movedTo } = hub.exchange;
      const shards = Array.from({ length: state.shardCount }, (_, shard) => shard);
      for (const shard of shards.sort((left, right) => Number(left === movedTo) - Number(right === movedTo))) {
        if (shard === HUB) own.forEachChangedLevel(visit);
        const rows = shard === HUB ? [] : set.linkOf(shard).call("changedLevels", {}).rows;
        for (let at = 0; at < rows.length; at += 5) {
          const [market, side, price, size, orders] = rows.slice(at, at + 5) as [number, number, number, number, number];
          visit(market, side === 1, { price, size, orders });
        }
      }
    },
    subaccount(id) {
      const found = own.subaccount(id);
      const elsewhere = fundedLinksOf(id).reduce((sum, link) => sum + (read(link, "subaccount", id)?.openOrders ?? 0), 0);
      return found && { ...found, openOrders: found.openOrders + elsewhere };
    },
    openOrders: (query) =>
      [...own.openOrders(query), ...fundedLinksOf(query).flatMap((link) => read(link, "openOrders", query))].sort(
        (left, right) => left.id - right.id,
      ),
  };
}

export function createSharding(own: MarketsReader, { state, hub }: Parts): Sharding {
  const shardOf = (market: number): number => (market > 0 && market <= state.markets.count ? state.markets.get(market, MARKET.away) : HUB);
  const knowing = (slot: number) => linksOf(hub.set, hub.queues.joinedOf(slot) | hub.queues.fundedOf(slot));
  return {
    get count() {
      return state.shardCount;
    },
    shardOf,
    holdingsOf: (id) => [
      ...(own.subaccount(id)?.holdings ?? []).map((holding) => ({ shard: HUB, ...holding })),
      ...knowing(own.subaccount(id)?.slot ?? 0).flatMap((link) =>
        (read(link, "subaccount", id)?.holdings ?? []).map((holding) => ({ shard: link.shard, ...holding })),
      ),
    ],
    orderCounts() {
      const counts = hub.set.links.map((link) => link.call("countOrders", {}).orders);
      const onHub = (market: number): number => state.book.countOf(market, false) + state.book.countOf(market, true);
      return own.markets().map(({ market }) => counts[shardOf(market) - 1]?.[market] ?? onHub(market));
    },
    lastLoad: () => hub.lastLoad,
  };
}

/** `view` counts the calls for this set. */
export function freezeWithShards(
  ledger: KernelState,
  { state, set, view }: { readonly state: MarketsState; readonly set: ShardSet; readonly view: number },
): FrozenMarkets {
  const roots = set.roots();
  const { aboveShards, ...own } = freezeMarkets(ledger, state, roots);
  const links = [...set.links];
  for (const link of links)
    link.post("freeze", { view, above: concatBytes([...siblingsOfPartition(roots, link.shard, ledger.hashPair), ...aboveShards]) });
  function prove<Proof>(
    link: ShardLink | undefined,
    codec: Codec<Proof>,
    name: SubaccountId & { readonly id?: number },
  ): Proof | undefined {
    const { proof } = link?.call("prove", { ...name, view }) ?? {};
    const decoded = proof && codec.decode(proof);
    return decoded?.ok === true ? decoded.value : undefined;
  }
  // After a restore the shards of this state are gone.
  const live = (): readonly ShardLink[] => (set.isClosed ? [] : links);
  return {
    ...own,
    count: links.reduce((sum, { closed }) => sum + closed.orders + closed.holdings, own.count),
    proveSubaccount: ({ owner, number }, shard = HUB) =>
      shard === HUB ? own.proveSubaccount({ owner, number }) : prove(live()[shard - 1], subaccountProofCodec, { owner, number }),
    proveOrder: ({ owner, number, id }) =>
      live().reduce((found, link) => found ?? prove(link, orderProofCodec, { owner, number, id }), own.proveOrder({ owner, number, id })),
  };
}
