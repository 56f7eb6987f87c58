/** The hub's connections to the other shards, and their part of the state root and of snapshots (SH3, SH12). */

import type { PartitionImage, Partitions } from "../../../../../ledger/modules/partitions.ts";
import { RECORD_BYTES } from "../../../../../ledger/tables/record_layout.ts";
import { PAGE_RECORDS } from "../../../../../ledger/tables/record_table.ts";
import { assert } from "../../../../../types/assert.ts";
import { concatBytes } from "../../../../../types/bytes.ts";
import { marketParametersCodec } from "../../../../../types/genesis.ts";
import type { ShardPort, ShardServer, ShardThreads } from "../../../../../types/markets/shard_port.ts";
import { bytesOfChunk } from "../../../../../types/sync/chunk.ts";
import { type MarketLimits, shardLimitsOf } from "../../limits.ts";
import type { MarketsState } from "../markets_state.ts";
import { type Closed, decodeMessage, encodeMessage, type Opening, type ShardCalls } from "./messages.ts";
import { createShardServer, type ShardServerOptions } from "./server.ts";

type Request<Name extends keyof ShardCalls> = Parameters<ShardCalls[Name]>[0];
type Reply<Name extends keyof ShardCalls> = ReturnType<ShardCalls[Name]>;

/** The hub's end of one shard. */
export class ShardLink {
  readonly shard: number;
  readonly #port: ShardPort;
  #closed: Closed | undefined;
  /** Whether the reply to a `close` has not been taken. It is taken as late as possible, because the shard hashes meanwhile. */
  #isClosing = false;

  constructor(port: ShardPort, opening: Opening) {
    this.shard = opening.shard;
    this.#port = port;
    port.post(encodeMessage(opening));
  }

  /** The shard after the last block. */
  get closed(): Closed {
    if (this.#isClosing) this.#closed = this.take<"close">();
    this.#isClosing = false;
    this.#closed ??= this.call("describe", {});
    return this.#closed;
  }

  post<Name extends keyof ShardCalls>(call: Name, request: Request<Name>): void {
    this.#port.post(encodeMessage({ call, ...request }));
    if (call === "close") this.#isClosing = true;
    if (call === "load" || call === "rebaseHeights") this.#closed = undefined;
  }

  take<Name extends keyof ShardCalls>(): Reply<Name> {
    return decodeMessage(this.#port.take());
  }

  call<Name extends keyof ShardCalls>(call: Name, request: Request<Name>): Reply<Name> {
    assert(!this.#isClosing, "a shard is asked only when its last reply has been taken");
    this.post(call, request);
    return this.take();
  }

  close(): void {
    this.#port.close();
  }
}

export class ShardSet implements Partitions {
  /** SH1: those of every shard but the hub. */
  readonly limits: MarketLimits;
  isClosed = false;
  readonly #state: MarketsState;
  readonly #options: ShardServerOptions & { readonly threads: ShardThreads | undefined };
  readonly #links: ShardLink[] = [];

  constructor(state: MarketsState, options: ShardServerOptions & { readonly threads: ShardThreads | undefined }) {
    this.limits = shardLimitsOf(state.limits);
    this.#state = state;
    this.#options = options;
  }

  /** From shard 1 on. Shards that a plan has added start here, because a plan that is dropped must start none. */
  get links(): readonly ShardLink[] {
    const links = this.#links;
    while (links.length + 1 < this.#state.shardCount) {
      const shard = links.length + 1;
      const port = this.#options.threads?.open(shard) ?? inlinePort(createShardServer(this.#options));
      links.push(new ShardLink(port, { shard, parameters: marketParametersCodec.encode(this.#state.parameters), limits: this.limits }));
    }
    return links;
  }

  linkOf(shard: number): ShardLink {
    return this.links[shard - 1] as ShardLink;
  }

  roots(): readonly Uint8Array[] {
    return this.links.map(({ closed }) => closed.root);
  }

  snapshot(): readonly PartitionImage[] {
    for (const link of this.links) link.post("snapshot", {});
    return this.links.map((link) => {
      const { meta, counts, pages, pageRoots } = link.take<"snapshot">();
      const chunks: Uint8Array[] = [];
      let at = 0;
      const tables = counts.map((count) => ({
        count,
        pageRoots: Array.from({ length: Math.ceil(count / PAGE_RECORDS) }, (_, page) => {
          const end = at + Math.min(PAGE_RECORDS, count - page * PAGE_RECORDS) * RECORD_BYTES;
          const index = chunks.push(pages.subarray(at, end)) - 1;
          at = end;
          return pageRoots.subarray(32 * index, 32 * index + 32);
        }),
      }));
      return { meta, tables, chunks };
    });
  }

  load(images: readonly (PartitionImage & { readonly root: Uint8Array })[]): boolean {
    const { links } = this;
    if (images.length !== links.length) return false;
    for (const [index, { meta, tables, chunks, root }] of images.entries()) {
      const counts = tables.map(({ count }) => count);
      links[index]?.post("load", { meta, counts, pages: concatBytes(chunks.map(bytesOfChunk)), root });
    }
    return links.map((link) => link.take<"load">()).every(({ isSound }) => isSound);
  }

  close(): void {
    this.isClosed = true;
    for (const link of this.#links) link.close();
  }
}

function inlinePort(server: ShardServer): ShardPort {
  const replies: Uint8Array[] = [];
  return {
    post(request) {
      const reply = server(request);
      if (reply !== undefined) replies.push(reply);
    },
    take() {
      const reply = replies.shift();
      assert(reply !== undefined, "the hub waits only for a reply that it has asked for");
      return reply;
    },
    close() {
      replies.length = 0;
    },
  };
}
