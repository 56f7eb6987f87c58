/** SH3: a shard behind an interface of bytes. The same code runs on the ledger's thread and on a worker, so roots cannot differ. */

import { rootOfModuleField } from "../../../../../ledger/proofs/state_root.ts";
import { HashBatch } from "../../../../../ledger/tables/hash_batch.ts";
import type { PairHasher } from "../../../../../ledger/tables/pair_hasher.ts";
import { RECORD_BYTES } from "../../../../../ledger/tables/record_layout.ts";
import { PAGE_RECORDS } from "../../../../../ledger/tables/record_table.ts";
import { listTable } from "../../../../../ledger/tables/table_listing.ts";
import { UndoLog } from "../../../../../ledger/tables/undo_log.ts";
import { assert } from "../../../../../types/assert.ts";
import { bytesEqual, concatBytes } from "../../../../../types/bytes.ts";
import { marketParametersCodec } from "../../../../../types/genesis.ts";
import type { ShardServer } from "../../../../../types/markets/shard_port.ts";
import { orderProofCodec, subaccountProofCodec } from "../../../../types/markets/market_proof.ts";
import type { MarketsReader } from "../../../../types/markets/markets.ts";
import { type FrozenRecords, freezeRecords } from "../frozen_markets.ts";
import { MARKET_ASSET, SUBACCOUNT } from "../market_layout.ts";
import { createMarketsReader } from "../market_reader.ts";
import { MarketsState } from "../markets_state.ts";
import { endsOrder } from "../priority_cancels.ts";
import { type Closed, decodeMessage, encodeMessage, type Image, type Opening, type ShardCalls, wordsOf } from "./messages.ts";
import { ShardBooks } from "./shard_books.ts";

/** A node needs the newest certified view and those after it. The shard cannot know when the hub drops one. */
const FROZEN_VIEWS_MAX = 16;

export interface ShardServerOptions {
  readonly hasher: PairHasher;
  /** L13: 32 secret bytes. They need not be the ledger's. */
  readonly indexSeed: Uint8Array;
}

/** A new, empty shard. Its first request tells it which one it is. */
export function createShardServer(options: ShardServerOptions): ShardServer {
  let shard: Shard | undefined;
  return (bytes) => {
    const { call, ...request } = decodeMessage<{ readonly call: keyof ShardCalls }>(bytes);
    if (shard === undefined) {
      shard = new Shard(request as Opening, options);
      return undefined;
    }
    const reply: object | undefined = shard[call](request as never);
    return reply && encodeMessage(reply);
  };
}

type Request<Name extends keyof ShardCalls> = Parameters<ShardCalls[Name]>[0];
type Reply<Name extends keyof ShardCalls> = ReturnType<ShardCalls[Name]>;

class Shard implements ShardCalls {
  readonly #number: number;
  readonly #batch: HashBatch;
  readonly #create: () => MarketsState;
  readonly #views = new Map<number, FrozenRecords>();
  /** RV2: as of the last block that the hub has sent. */
  readonly #chain = { revision: 0 };
  #books: ShardBooks;
  #reader: MarketsReader;

  constructor({ shard, parameters, limits }: Opening, { hasher, indexSeed: seed }: ShardServerOptions) {
    const decoded = marketParametersCodec.decode(parameters);
    assert(decoded.ok, "the hub passes on the parameters of its markets");
    this.#number = shard;
    this.#batch = new HashBatch(hasher);
    this.#create = () =>
      new MarketsState({ parameters: decoded.value, limits, batch: this.#batch, undo: new UndoLog(), seed, chain: this.#chain });
    const state = this.#create();
    state.openVenue();
    state.subaccounts.set(state.venueSubaccount, SUBACCOUNT.hubSlot, state.venueSubaccount);
    state.subaccounts.set(state.venueSubaccount, SUBACCOUNT.shard, shard);
    this.#books = new ShardBooks(state, shard);
    this.#reader = createMarketsReader(state, state.book);
  }

  run(queue: Request<"run">): undefined {
    this.#chain.revision = queue.revision;
    this.#books.run(queue);
  }

  match(request: Request<"match">): Reply<"match"> {
    this.#chain.revision = request.revision;
    return this.#books.match(request);
  }

  release(request: Request<"release">): Reply<"release"> {
    return this.#books.release(request);
  }

  adopt(request: Request<"adopt">): Reply<"adopt"> {
    return this.#books.adopt(request);
  }

  close(exchange: Request<"close">): Closed {
    this.#books.close(exchange);
    const { assets } = this.#books.state;
    const held = Array.from(
      { length: exchange.isChecked ? assets.count : 0 },
      (_, index) => [assets.get(index + 1, MARKET_ASSET.asset), assets.getInteger(index + 1, MARKET_ASSET.held)] as const,
    );
    return { ...this.describe(), held };
  }

  describe(): Closed {
    const { state } = this.#books;
    return { root: this.#rootOf(state), orders: state.orders.records.count, holdings: state.holdings.records.count, held: [] };
  }

  read({ name, query }: Request<"read">): Reply<"read"> {
    return { value: this.#reader[name](query as never) };
  }

  countOrders(): Reply<"countOrders"> {
    const { markets, book } = this.#books.state;
    return { orders: Array.from({ length: markets.count + 1 }, (_, market) => book.countOf(market, false) + book.countOf(market, true)) };
  }

  changedLevels(): Reply<"changedLevels"> {
    const rows: number[] = [];
    this.#reader.forEachChangedLevel((market, isSell, { price, size, orders }) => rows.push(market, isSell ? 1 : 0, price, size, orders));
    return { rows };
  }

  wouldCancel({ subaccount: onHub, slot, scansMax }: Request<"wouldCancel">): Reply<"wouldCancel"> {
    const subaccount = this.#books.slotOf(onHub);
    return { isSo: subaccount !== 0 && endsOrder(this.#books.state, { words: wordsOf(slot), at: 0, subaccount, scansMax }) };
  }

  freeze({ view, above }: Request<"freeze">): undefined {
    const siblings = Array.from({ length: above.length / 32 }, (_, level) => new Uint8Array(above.subarray(32 * level, 32 * level + 32)));
    this.#views.delete(view - FROZEN_VIEWS_MAX);
    this.#views.set(view, freezeRecords(this.#books.state, { above: siblings, shardsRoot: undefined, hashPair: this.#hashPair }));
  }

  prove({ view, id, ...subaccount }: Request<"prove">): Reply<"prove"> {
    const frozen = this.#views.get(view);
    const ofOrder = id === undefined ? undefined : frozen?.proveOrder({ ...subaccount, id });
    if (ofOrder !== undefined) return { proof: orderProofCodec.encode(ofOrder) };
    const ofSubaccount = id === undefined ? frozen?.proveSubaccount(subaccount) : undefined;
    return ofSubaccount === undefined ? {} : { proof: subaccountProofCodec.encode(ofSubaccount) };
  }

  snapshot(): Reply<"snapshot"> {
    const { tables, meta } = this.#books.state;
    const pages = new Uint8Array(tables.reduce((sum, { count }) => sum + count * RECORD_BYTES, 0));
    let at = 0;
    for (const table of tables) {
      for (let slot = 0; slot < table.count; slot += PAGE_RECORDS) {
        const length = Math.min(PAGE_RECORDS, table.count - slot) * RECORD_BYTES;
        pages.set(new Uint8Array(table.words(slot).buffer, 0, length), at);
        at += length;
      }
    }
    const pageRoots = concatBytes(tables.flatMap((table) => listTable(table).pageRoots));
    return { meta: meta.bytes, counts: tables.map(({ count }) => count), pages, pageRoots };
  }

  load({ root, ...image }: Request<"load">): Reply<"load"> {
    const state = this.#create();
    fill(state, image);
    if (!bytesEqual(this.#rootOf(state), root) || !state.rebuild()) return { isSound: false };
    this.#books = new ShardBooks(state, this.#number);
    this.#reader = createMarketsReader(state, state.book);
    return { isSound: true };
  }

  rebaseHeights({ lastHeight }: Request<"rebaseHeights">): undefined {
    const { state } = this.#books;
    state.rebaseHeights(lastHeight);
    const image = this.snapshot();
    // The queue of `cancelAfter` heights is built when a state is loaded.
    const { isSound } = this.load({ ...image, root: this.#rootOf(state) });
    assert(isSound, "E16: a shard loads its own state");
  }

  readonly #hashPair = (left: Uint8Array, right: Uint8Array): Uint8Array => this.#batch.hashPair(left, right);

  #rootOf({ tables, meta }: MarketsState): Uint8Array {
    const roots = tables.map((table) => table.root());
    return rootOfModuleField(roots, meta.bytes, this.#hashPair);
  }
}

function fill({ tables, meta }: MarketsState, image: Image): void {
  meta.words.set(wordsOf(image.meta));
  let at = 0;
  for (const [index, table] of tables.entries()) {
    const count = image.counts[index] as number;
    const end = at + count * RECORD_BYTES;
    const pages: Uint8Array[] = [];
    for (; at < end; at = Math.min(end, at + PAGE_RECORDS * RECORD_BYTES))
      pages.push(image.pages.subarray(at, Math.min(end, at + PAGE_RECORDS * RECORD_BYTES)));
    table.load(pages, count);
  }
}
