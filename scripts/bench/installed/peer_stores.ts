/** Starts the other systems of the part `peers` on loopback, each with the fewest nodes that tolerate one failure. */

import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { connect, type IncomingHttpHeaders } from "node:http2";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { choosePortRange } from "../../docs/sandbox.ts";
import { callJson, FIRST_KEY, type Server, type Store, type StoreClient, startServer, VALUE, whenReady } from "./store.ts";
import type { Folder } from "./workspace.ts";

export interface Peer {
  readonly name: string;
  /** The program that is looked for on PATH, and the argument with which it prints its version. */
  readonly version: readonly [program: string, argument: string];
  /** What it promises, and how it is tuned. */
  readonly about: string;
  readonly start: (stack: AsyncDisposableStack, folder: Folder, signal: AbortSignal) => Promise<Store>;
}

export const PEERS: readonly Peer[] = [
  {
    name: "etcd",
    version: ["etcd", "--version"],
    about: "three nodes tolerate one crash, and no lie; writes are synced and reads linearizable; the client asks the leader",
    start: startEtcd,
  },
  {
    name: "rqlite",
    version: ["rqlited", "-version"],
    about: "three nodes tolerate one crash, and no lie; writes are synced, and queued ones awaited; the client asks the leader",
    start: startRqlite,
  },
  {
    name: "CometBFT",
    version: ["cometbft", "version"],
    about: "four nodes tolerate one that lies; kvstore takes unsigned writes, and has no linearizable read; no pause between blocks",
    start: startCometBft,
  },
];

const base64Of = (text: string): string => Buffer.from(text).toString("base64");
const COMMIT_DEADLINE_MS = 120_000;

/** For each node an address for clients, and one for the other nodes. */
async function addressesOf(length: number) {
  const port = await choosePortRange();
  return Array.from({ length }, (_, at) => ({ id: `node${at}`, api: `127.0.0.1:${port + at}`, peer: `127.0.0.1:${port + length + at}` }));
}

async function afterFirstWrite(servers: readonly Server[], clients: Store["clients"], start: { ms: number; signal: AbortSignal }) {
  await whenReady(servers, start.signal, () => clients[0].write(FIRST_KEY, VALUE));
  const nodePids = servers.map(({ pid }) => pid);
  return { firstWriteMs: performance.now() - start.ms, nodePids, allPids: nodePids, clients };
}

/** Its defaults are meant for a local network. */
async function startEtcd(stack: AsyncDisposableStack, folder: Folder, signal: AbortSignal): Promise<Store> {
  const nodes = await addressesOf(3);
  const ms = performance.now();
  const cluster = nodes.map(({ id, peer }) => `${id}=http://${peer}`).join();
  const servers = nodes.map(({ id, api, peer }) => {
    const urls = [`--listen-client-urls=http://${api}`, `--advertise-client-urls=http://${api}`];
    const peerUrls = [`--listen-peer-urls=http://${peer}`, `--initial-advertise-peer-urls=http://${peer}`];
    const line = ["etcd", `--name=${id}`, `--initial-cluster=${cluster}`, "--logger=zap", "--log-level=error", ...urls, ...peerUrls];
    return startServer(stack, folder, line);
  });
  async function ifLeader({ api }: { readonly api: string }): Promise<string> {
    type Status = { leader?: string; header: { member_id: string } };
    const { leader, header } = await callJson<Status>("POST", `http://${api}/v3/maintenance/status`, {});
    if (leader !== header.member_id) throw new Error("no leader");
    return `http://${api}`;
  }
  const url = await whenReady(servers, signal, () => Promise.any(nodes.map(ifLeader)));
  const http: StoreClient = {
    name: "HTTP",
    write: (key, value) => callJson("POST", `${url}/v3/kv/put`, { key: base64Of(key), value: base64Of(value) }),
    async read(key) {
      const { kvs } = await callJson<{ kvs?: { value: string }[] }>("POST", `${url}/v3/kv/range`, { key: base64Of(key) });
      return Buffer.from(kvs?.[0]?.value ?? "", "base64").toString();
    },
  };
  return afterFirstWrite(servers, [http, etcdGrpc(stack, url)], { ms, signal });
}

function etcdGrpc(stack: AsyncDisposableStack, url: string): StoreClient {
  // Each call fails with the session.
  const session = connect(url).on("error", () => undefined);
  stack.defer(() => session.destroy());
  /** The texts are the protobuf fields 1, 2, …, and each is shorter than 128 bytes, so its length takes one byte. */
  async function call(method: string, texts: readonly string[]): Promise<Buffer> {
    const message = Buffer.concat(texts.flatMap((text, at) => [Buffer.of(8 * (at + 1) + 2, text.length), Buffer.from(text)]));
    const headers = { ":method": "POST", ":path": `/etcdserverpb.KV/${method}`, "content-type": "application/grpc", te: "trailers" };
    const stream = session.request(headers, { signal: AbortSignal.timeout(COMMIT_DEADLINE_MS) });
    let status: IncomingHttpHeaders = {};
    for (const event of ["response", "trailers"]) stream.once(event, (received) => (status = received));
    const body = await buffer(stream.end(Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message])));
    if (status["grpc-status"] !== "0") throw new Error(`${method}: ${status["grpc-message"]}`);
    return body;
  }
  return {
    name: "gRPC",
    write: (key, value) => call("Put", [key, value]),
    // The response ends with the value, and the count's two bytes.
    read: async (key) => (await call("Range", [key])).subarray(-2 - VALUE.length, -2).toString(),
  };
}

/** Its manual advises queued writes for speed. With `wait`, their response comes after the commit too. */
async function startRqlite(stack: AsyncDisposableStack, folder: Folder, signal: AbortSignal): Promise<Store> {
  const nodes = await addressesOf(3);
  const ms = performance.now();
  const cluster = ["-bootstrap-expect", "3", "-join", nodes.map(({ peer }) => peer).join()];
  const servers = nodes.map(({ id, api, peer }) =>
    startServer(stack, folder, ["rqlited", "-node-id", id, "-http-addr", api, "-raft-addr", peer, ...cluster, id]),
  );
  async function ifLeader({ api }: { readonly api: string }): Promise<string> {
    const { store } = await callJson<{ store: { raft: { state: string } } }>("GET", `http://${api}/status`);
    if (store.raft.state !== "Leader") throw new Error("no leader");
    return `http://${api}`;
  }
  const url = await whenReady(servers, signal, () => Promise.any(nodes.map(ifLeader)));
  async function sql(path: string, ...statement: string[]): Promise<string | null> {
    type Response = { error?: string; results?: { error?: string; values?: string[][] }[] };
    const { error, results: [result] = [] } = await callJson<Response>("POST", `${url}/db/${path}`, [statement]);
    if ((error ?? result?.error) !== undefined) throw new Error(error ?? result?.error);
    return result?.values?.[0]?.[0] ?? null;
  }
  await whenReady(servers, signal, () => sql("execute", "CREATE TABLE IF NOT EXISTS kv (key TEXT PRIMARY KEY, value TEXT)"));
  const clientOf = (name: string, path: string): StoreClient => ({
    name,
    write: (key, value) => sql(path, "REPLACE INTO kv VALUES (?, ?)", key, value),
    read: (key) => sql("query?level=linearizable", "SELECT value FROM kv WHERE key = ?", key),
  });
  return afterFirstWrite(servers, [clientOf("plain", "execute"), clientOf("queued", "execute?queue&wait")], { ms, signal });
}

/** By default it pauses for a second after each block, and for 100 ms in its gossip. It also rechecks and indexes every transaction, which
 *  this store does not need. */
const COMETBFT_SETTINGS = {
  log_level: '"error"',
  timeout_commit: '"0s"',
  skip_timeout_commit: "true",
  create_empty_blocks: "false",
  peer_gossip_sleep_duration: '"10ms"',
  flush_throttle_timeout: '"10ms"',
  send_rate: "51200000",
  recv_rate: "51200000",
  recheck: "false",
  indexer: '"null"',
  max_open_connections: "0",
  pex: "false",
};

async function startCometBft(stack: AsyncDisposableStack, folder: Folder, signal: AbortSignal): Promise<Store> {
  const nodes = await addressesOf(4);
  const ms = performance.now();
  await folder.run("cometbft", ["testnet", "--v", "4", "--o", ".", "--home", ".", "--populate-persistent-peers=false"]);
  const idOf = async (home: string) => (await folder.run("cometbft", ["show-node-id", "--home", home])).at(-1);
  const peers = await Promise.all(nodes.map(async ({ id, peer }) => `${await idOf(id)}@${peer}`));
  const servers = nodes.map(({ id, api, peer }, at) => {
    const path = join(folder.path, id, "config", "config.toml");
    const settings = new Map(Object.entries(COMETBFT_SETTINGS));
    const tuned = (line: string, key: string): string => (settings.has(key) ? `${key} = ${settings.get(key)}` : line);
    writeFileSync(path, readFileSync(path, "utf8").replace(/^(\w+) = .*$/gm, tuned));
    const others = peers.toSpliced(at, 1).join();
    const addresses = [`--rpc.laddr=tcp://${api}`, `--p2p.laddr=tcp://${peer}`, `--p2p.persistent_peers=${others}`];
    return startServer(stack, folder, ["cometbft", "start", "--home", id, "--proxy_app=persistent_kvstore", ...addresses]);
  });
  const client = await whenReady(servers, signal, () => cometBftClient(stack, nodes[0]?.api ?? ""));
  return afterFirstWrite(servers, [client], { ms, signal });
}

/** Its manual advises against `broadcast_tx_commit`. So a write is sent with `broadcast_tx_sync`, and one subscription reports all blocks. */
async function cometBftClient(stack: AsyncDisposableStack, address: string): Promise<StoreClient> {
  const rpc = (method: string, params: object) => ({ jsonrpc: "2.0", id: 1, method, params });
  await callJson("POST", `http://${address}`, rpc("health", {}));
  const socket = new WebSocket(`ws://${address}/websocket`);
  stack.defer(() => socket.close());
  await once(socket, "open", { signal: AbortSignal.timeout(COMMIT_DEADLINE_MS) });
  socket.send(JSON.stringify(rpc("subscribe", { query: "tm.event='NewBlock'" })));
  await once(socket, "message", { signal: AbortSignal.timeout(COMMIT_DEADLINE_MS) });
  const committed = new EventTarget();
  socket.addEventListener("message", ({ data }) => {
    for (const tx of JSON.parse(data).result?.data?.value.block.data.txs ?? []) committed.dispatchEvent(new Event(tx));
  });
  async function send(tx: string): Promise<void> {
    const response = await callJson<{ result?: { code: number } }>("POST", `http://${address}`, rpc("broadcast_tx_sync", { tx }));
    if (response.result?.code !== 0) throw new Error(`CometBFT refuses a write: ${JSON.stringify(response)}`);
  }
  return {
    name: "HTTP",
    write(key, value) {
      const tx = base64Of(`${key}=${value}`);
      return Promise.all([once(committed, tx, { signal: AbortSignal.timeout(COMMIT_DEADLINE_MS) }), send(tx)]);
    },
  };
}
