/** Payments and trades in state channels, over WebSockets on loopback and with both sides' stores on disk. Clients and provider share this
 *  thread. The times are by the clock, since they include syncs. Run: node exchange/modules/channels/bench/channels_bench.ts */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { generateSeed } from "../../../../client/keys.ts";
import type { ModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { useNativeBytes } from "../../../../node/machine/native_bytes.ts";
import { assert } from "../../../../types/assert.ts";
import { toHex } from "../../../../types/bytes.ts";
import { systemClock } from "../client/adapters.ts";
import { ClientSide } from "../client/client_side.ts";
import type { ChannelPorts, ChannelStore } from "../client/ports.ts";
import { createProvider } from "../client/provider.ts";
import { type Held, recordsOf } from "../client/records.ts";
import { askProvider } from "../client/requests.ts";
import { createSocketLink } from "../client/socket_link.ts";
import { nativeSuite as suite } from "../commands/services.ts";
import { openChannelStore } from "../node/file_store.ts";
import { listen } from "../node/listener.ts";
import { chainAs, openLedger, TERMS } from "../sim/ledger_chain.ts";

export interface ChannelsBenchReport {
  /** One synced write of a store. An update has three, one after another. */
  readonly syncMs: number;
  /** In one channel, from the request for a quote to the synced countersignature. */
  readonly tradeMs: number;
  readonly tradeMsP99: number;
  readonly updatesPerSecond: number;
  /** In 16 channels at once. */
  readonly parallelUpdatesPerSecond: number;
  /** CPU time of both sides together. */
  readonly tradeUs: number;
  readonly updateUs: number;
}

const [CHANNELS, ROUNDS, DEPOSIT] = [16, 1_000, 50_000n];

export async function benchChannels(): Promise<ChannelsBenchReport> {
  useNativeBytes();
  const directory = mkdtempSync(join(tmpdir(), "sealstone-channels-"));
  const [store, own] = [openChannelStore(join(directory, "clients")), openChannelStore(join(directory, "provider"))];
  const ledger = openLedger();
  const terms = { assets: [TERMS.asset0, TERMS.asset1], towers: [], join: () => [DEPOSIT, 0n] as const, quote: () => 2n } as const;
  const provider = await createProvider({ ...portsOf(ledger, "provider", own), ...terms });
  const handle = (request: unknown): Promise<unknown> => provider.handle(request);
  const listener = await listen({ host: "127.0.0.1", port: 0, connectionsMax: CHANNELS, handle, onFailure: reportError });
  try {
    const clients: ClientSide[] = [];
    while (clients.length < CHANNELS) clients.push(await open(portsOf(ledger, "client", store), listener.url, clients.length + 1));
    return await measure(clients, store);
  } finally {
    await listener.close();
    for (const each of [store, own]) each.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

const reportError = (error: unknown): void => void process.stderr.write(`${String(error)}\n`);

const portsOf = (ledger: ModuleChain, name: string, store: ChannelStore): ChannelPorts => ({
  store,
  suite,
  clock: systemClock,
  chain: chainAs(ledger, name, () => Date.now()),
});

async function open(ports: ChannelPorts, url: string, channel: number): Promise<ClientSide> {
  const [provider, seed] = [createSocketLink(url), generateSeed()];
  const terms = await askProvider(provider, { type: "terms" }, 10_000);
  assert(terms?.type === "terms", "the provider listens");
  const keys = { clientKey: toHex(suite.publicKeyOf(seed)), providerKey: terms.key };
  await ports.chain.send([{ name: "channelOpen", input: { provider: terms.account, ...keys, ...TERMS, amount0: 0n, amount1: DEPOSIT } }]);
  const held: Held<"client"> = { format: 1, height: 0, seed: toHex(seed), provider: url, towers: [], firm: null, pending: null };
  await (await recordsOf(ports, "client").read(channel)).replace(held);
  const client = new ClientSide({ ...ports, channel, held, provider, towers: [] });
  await client.join();
  return client;
}

async function measure(clients: readonly ClientSide[], store: ChannelStore): Promise<ChannelsBenchReport> {
  const first = clients[0] as ClientSide;
  const trade = async (): Promise<unknown> => first.accept(await first.quote({ asset: 0, amount: -1n }));
  await timesOf(ROUNDS / 2, trade);
  const syncs = await timesOf(ROUNDS / 4, (round) => store.swap(`probe/${round}`, { previous: undefined, next: "" }));
  const beforeTrades = process.cpuUsage();
  const trades = await timesOf(ROUNDS, trade);
  const traded = process.cpuUsage(beforeTrades);
  const payments = await timesOf(ROUNDS, () => first.pay([0n, 1n]));
  const [fromMs, usage, each] = [performance.now(), process.cpuUsage(), ROUNDS / 4];
  await Promise.all(clients.map((client) => timesOf(each, () => client.pay([0n, 1n]))));
  const [parallelMs, { user, system }] = [performance.now() - fromMs, process.cpuUsage(usage)];
  const quantileOf = (times: readonly number[], share: number): number => times[Math.floor(share * times.length)] as number;
  return {
    syncMs: quantileOf(syncs, 0.5),
    tradeMs: quantileOf(trades, 0.5),
    tradeMsP99: quantileOf(trades, 0.99),
    updatesPerSecond: (1_000 * ROUNDS) / payments.reduce((sum, ms) => sum + ms),
    parallelUpdatesPerSecond: (1_000 * each * clients.length) / parallelMs,
    tradeUs: (traded.user + traded.system) / ROUNDS,
    updateUs: (user + system) / (each * clients.length),
  };
}

/** In ascending order. */
async function timesOf(rounds: number, act: (round: number) => Promise<unknown>): Promise<readonly number[]> {
  const times: number[] = [];
  while (times.length < rounds) {
    const fromMs = performance.now();
    await act(times.length);
    times.push(performance.now() - fromMs);
  }
  return times.sort((left, right) => left - right);
}

if (import.meta.main) process.stdout.write(`${JSON.stringify(await benchChannels(), undefined, 2)}\n`);
