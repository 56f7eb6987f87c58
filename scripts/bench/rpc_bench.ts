/** What a node's RPC costs it: reads per second of one core, and what a thousand followers of one validator do to finality. */

import { Agent, get } from "node:http";
import { connect, type Socket } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { HISTOGRAM_BOUNDS_MS } from "../../node/rpc/readers/histogram.ts";
import { startTestnet, type Testnet } from "../entries/testnet.ts";

const CONNECTIONS = 32;
const READ_MS = 4_000;
const FOLLOWERS = 1_000;
const PHASE_MS = 8_000;
/** Phases with and without followers alternate, so that a busy moment of the machine affects both. */
const PHASES = 3;
const LOAD = 200;

export async function benchRpc(): Promise<object> {
  return { readsPerCore: await benchReads(), followers: await benchFollowers() };
}

async function benchReads(): Promise<Readonly<Record<string, number>>> {
  await using testnet = await startTestnet({ validators: 1, load: 2, receipts: false });
  const [url = ""] = testnet.urls;
  const [account] = testnet.accounts;
  await pause(1_000);
  const { transactions } = (await jsonAt(`${url}/v1/blocks/3`)) as { readonly transactions: readonly string[] };
  const paths = {
    account: `accounts/${account?.id}?asset=1`,
    block: "blocks/3",
    transaction: `transactions/${transactions[0] ?? "00".repeat(32)}`,
  };
  const ownBeforeMs = await cpuMsOf(url);
  await pause(READ_MS);
  const ownMs = (await cpuMsOf(url)) - ownBeforeMs;
  const figures: Record<string, number> = {};
  for (const [name, path] of Object.entries(paths)) {
    await readFor(`${url}/v1/${path}`, READ_MS / 2);
    const beforeMs = await cpuMsOf(url);
    const reads = await readFor(`${url}/v1/${path}`, READ_MS);
    figures[`${name}PerSecond`] = Math.round((1_000 * reads) / ((await cpuMsOf(url)) - beforeMs - ownMs));
  }
  return figures;
}

async function readFor(url: string, durationMs: number): Promise<number> {
  const agent = new Agent({ keepAlive: true, maxSockets: CONNECTIONS });
  const untilMs = performance.now() + durationMs;
  let reads = 0;
  const read = (): Promise<void> =>
    new Promise((resolve, reject) => {
      get(url, { agent }, (response) => response.resume().once("end", resolve)).once("error", reject);
    });
  const reader = async (): Promise<void> => {
    for (; performance.now() < untilMs; reads++) await read();
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, reader));
  agent.destroy();
  return reads;
}

async function benchFollowers(): Promise<Readonly<Record<string, number>>> {
  await using testnet = await startTestnet({ validators: 4, load: LOAD, receipts: false });
  await pause(PHASE_MS / 2);
  const counts = { alone: [] as number[], followed: [] as number[] };
  let bytes = 0;
  const behind: number[] = [];
  for (let phase = 0; phase < 2 * PHASES; phase++) {
    const isFollowed = phase % 2 === 1;
    const sockets = isFollowed ? await follow(testnet.urls[0] ?? "", (length) => (bytes += length)) : [];
    let reportedMs = 0;
    if (isFollowed) sockets.push(watchBlockTimes(testnet.urls[0] ?? "", (timeMs) => (reportedMs = timeMs)));
    const before = await finalityOf(testnet);
    await pause(PHASE_MS);
    const after = await finalityOf(testnet);
    for (const socket of sockets) socket.destroy();
    if (isFollowed) behind.push(Date.now() - reportedMs);
    const sums = counts[isFollowed ? "followed" : "alone"];
    for (const [bucket, count] of after.entries()) sums[bucket] = (sums[bucket] ?? 0) + count - (before[bucket] ?? 0);
  }
  const [aloneMs, followedMs] = [medianMs(counts.alone), medianMs(counts.followed)];
  return {
    finalityAloneMs: aloneMs,
    finalityFollowedMs: followedMs,
    ratio: followedMs / aloneMs,
    megabytesReported: bytes / 1e6,
    newestBlockAgeMs: Math.max(...behind),
  };
}

/** One more follower, which shows how late they all are served. */
function watchBlockTimes(url: string, onBlock: (timeMs: number) => void): Socket {
  const { hostname, port } = new URL(url);
  const socket = connect(Number(port), hostname).setEncoding("utf8");
  socket.write(`GET /v1/events HTTP/1.1\r\nhost: ${hostname}\r\n\r\n`);
  socket.on("data", (text: string) => {
    for (const [, timeMs] of text.matchAll(/"timeMs":(\d+),/g)) onBlock(Number(timeMs));
  });
  return socket.on("error", () => undefined);
}

/** The cheapest possible follower: it reads and discards. */
async function follow(url: string, onBytes: (length: number) => void): Promise<Socket[]> {
  const { hostname, port } = new URL(url);
  const sockets: Socket[] = [];
  const callback = (length: number): boolean => {
    onBytes(length);
    return true;
  };
  const onread = { buffer: new Uint8Array(128 * 1024), callback };
  for (let count = 0; count < FOLLOWERS; count++) {
    const socket = connect({ port: Number(port), host: hostname, onread });
    await new Promise<void>((resolve, reject) => socket.once("connect", resolve).once("error", reject));
    socket.write(`GET /v1/events HTTP/1.1\r\nhost: ${hostname}\r\n\r\n`);
    socket.on("error", () => undefined);
    sockets.push(socket);
  }
  return sockets;
}

interface Status {
  readonly cpuMs: number;
  readonly finality: { readonly histogram: { readonly counts: readonly number[] } };
}

export async function finalityOf({ urls }: Testnet): Promise<readonly number[]> {
  const all = await Promise.all(urls.map(async (url) => ((await jsonAt(`${url}/v1/status`)) as Status).finality.histogram.counts));
  return (all[0] ?? []).map((_, bucket) => all.reduce((sum, counts) => sum + (counts[bucket] ?? 0), 0));
}

/** Interpolates within the bucket, which is as wide as the difference that is being measured. */
export function medianMs(counts: readonly number[]): number {
  let left = counts.reduce((sum, count) => sum + count, 0) / 2;
  for (const [bucket, count] of counts.entries()) {
    const [low = 0, high = 0] = [HISTOGRAM_BOUNDS_MS[bucket - 1], HISTOGRAM_BOUNDS_MS[bucket]];
    if (count >= left) return low + ((high - low) * left) / count;
    left -= count;
  }
  return Number.NaN;
}

const cpuMsOf = async (url: string): Promise<number> => ((await jsonAt(`${url}/v1/status`)) as Status).cpuMs;
const jsonAt = async (url: string): Promise<unknown> => (await fetch(url)).json();
