/** A validator on the store of a release, and a builder beside it. They are no quorum, so the chain stands still. */

import { join } from "node:path";
import type { Test } from "tap";
import { LISTED_MODULES } from "../../modules/list.ts";
import type { Network, PeerAddresses } from "../../p2p/interface.ts";
import { createNetwork } from "../../p2p/network.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import { addToJson, jsonOf, type LocalNode, startLocal, until } from "../support/local_nodes.ts";
import { unpack } from "./archive.ts";
import type { Listing } from "./comparison.ts";

export interface Answer {
  readonly status: number;
  readonly type: string | undefined;
  readonly body: unknown;
}

const LAST_HEIGHT = 171;
/** Where the builder waits for its execution. It holds one frozen state, and the next block does not yet replace that. So it freezes the state
 *  two blocks before the one that the last header names, and not the one between. */
const STOPS = [LAST_HEIGHT - 2, LAST_HEIGHT];

const untilExecuted = (node: LocalNode, height: number): Promise<void> =>
  until(`block ${height} is executed`, async () => (await jsonOf<{ executedHeight: number }>(node, "status")).executedHeight >= height);

/** The node dials `addresses` only: the chain holds the address of a validator, and that port may be anybody's today. */
function start(
  t: Test,
  file: string,
  addresses: readonly string[],
  { limit = async (request: SyncRequest) => request, modules = LISTED_MODULES } = {},
): Promise<LocalNode> {
  const peers = addresses.length === 0 ? [] : [{ validator: 0, addresses }];
  addToJson(file, { listen: ["/ip4/127.0.0.1/tcp/0"], peers, rpc: { port: 0 } });
  const ours = (all: readonly PeerAddresses[]) => all.filter((peer) => peer.addresses.some((each) => addresses.includes(each)));
  return startLocal(t, file, {
    modules,
    async openNetwork(options) {
      const network = await createNetwork({ ...options, peers: ours(options.peers) });
      const [renumber, request] = [network.renumber.bind(network), network.request.bind(network)];
      return Object.assign(network, {
        renumber: (all) => renumber(ours(all)),
        request: async (peer, asked, how) => request(peer, await limit(asked), how),
      } satisfies Partial<Network>);
    },
  });
}

/** A node that dials nobody, once it has executed its store up to `height`. */
export async function startAlone(t: Test, file: string, height: number, modules = LISTED_MODULES): Promise<LocalNode> {
  const node = await start(t, file, [], { modules });
  await untilExecuted(node, height);
  return node;
}

/** For release 9268fa6b. `directory` holds the key files and indexes already. */
export async function startValidator(t: Test, directory: string): Promise<LocalNode> {
  unpack("members_9268fa6b.tar.br", directory);
  return startAlone(t, join(directory, "v0", "config.json"), LAST_HEIGHT);
}

/** A node serves certified proofs only of a state that it held before a later header named it. So the builder gets the last block by itself,
 *  and then proves the state of the block before the last. */
export async function startBuilder(t: Test, directory: string, validator: LocalNode): Promise<LocalNode> {
  const file = join(directory, "b0", "config.json");
  // Without it, a new node refuses this chain from ten days after its change of the validator set.
  addToJson(file, { checkpoint: "genesis" });
  const starting: Promise<LocalNode> = start(t, file, validator.addresses, {
    limit: async (request) => {
      if (request.type !== "blocks") return request;
      const { fromHeight } = request;
      if (STOPS.includes(fromHeight)) await untilExecuted(await starting, fromHeight - 1);
      const end = STOPS.find((stop) => stop > fromHeight) ?? fromHeight + 1;
      return { ...request, hashes: request.hashes.slice(0, end - fromHeight) };
    },
  });
  await untilExecuted(await starting, LAST_HEIGHT);
  return starting;
}

/** `request` is "GET /path", or "POST /path JSON". Of an event stream, the first `eventCount` events are read. */
export async function ask({ rpcUrl }: LocalNode, request: string, eventCount: number): Promise<Answer> {
  const [method = "", path, body] = request.split(" ");
  const sent = body === undefined ? {} : { body, headers: { "content-type": "application/json" } };
  const response = await fetch(`${rpcUrl}${path}`, { method, ...sent, signal: AbortSignal.timeout(60_000) });
  const type = response.headers.get("content-type")?.split(";")[0];
  const read =
    type === "text/event-stream" ? eventsOf(response, eventCount) : type === "application/json" ? response.json() : response.text();
  return { status: response.status, type, body: await read };
}

async function eventsOf(response: Response, count: number): Promise<object[]> {
  const events: object[] = [];
  let rest = "";
  for await (const text of (response.body as ReadableStream).pipeThrough(new TextDecoderStream())) {
    const parts = (rest + text).split("\n\n");
    rest = parts.pop() ?? "";
    for (const part of parts) {
      const { data, id, event } = Object.fromEntries([...part.matchAll(/^(\w+): ?(.*)$/gm)].map(([, name, value]) => [name, value]));
      if (data !== undefined) events.push({ id, event, data: JSON.parse(data) });
    }
    if (events.length >= count) break;
  }
  return events.slice(0, count);
}

/** Sealstone's own metrics, each with its type and the labels that its samples have. */
export async function listMetrics(nodes: readonly LocalNode[]): Promise<Listing> {
  const scrape = async ({ rpcUrl }: LocalNode): Promise<string> => (await fetch(`${rpcUrl}/metrics`)).text();
  // A scrape waits at most a second for the scan of the data directory, and has no samples of the disk until that has ended.
  for (const node of nodes) await until("the disk is measured", async () => /^sealstone_disk_size_bytes /m.test(await scrape(node)));
  const text = (await Promise.all(nodes.map(scrape))).join("\n");
  const labelsOf = (name: string): string[] =>
    [...text.matchAll(new RegExp(`^${name}(?:_bucket)?\\{.*\\}`, "gm"))].flatMap(([sample]) => sample.match(/\w+=(?=")/g) ?? []);
  const types = [...text.matchAll(/^# TYPE (sealstone_\w+) (\w+)$/gm)];
  return Object.fromEntries(types.map(([, name = "", type = ""]) => [name, [type, ...new Set(labelsOf(name))]]));
}
