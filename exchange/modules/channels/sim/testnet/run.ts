/** Runs a provider and its clients over WebSockets with stores on disk. At the end all close, and their balances on the chain must have
 *  changed by exactly what they have paid and traded (CH10). */

import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Check } from "../../../../../chaos/verdict/verdict.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import { createCachedVerifier } from "../../../../../ledger/modules/certificates.ts";
import { loadBlsBackend } from "../../../../../node/machine/bls_backend.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { describeMoney, isHeld, moduleCheckOf } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, quantileOf } from "../../../../../testnet/modules/senders.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { systemClock } from "../../client/adapters.ts";
import { expectClientError } from "../../client/errors.ts";
import { type Channel, type ChannelsClient, channels } from "../../client/index.ts";
import { nativeSuite, startProvider } from "../../commands/services.ts";
import { addAmounts, type ChannelAmounts } from "../../crypto/channel_state.ts";
import { openChannelStore } from "../../node/file_store.ts";
import { closeStale, type StaleClose } from "./stale_close.ts";

export interface ChannelSettings {
  /** In each second, for all clients together. */
  readonly updates: number;
  readonly staleClose: boolean;
}

export interface ChannelsSummary {
  /** Payments and trades that both sides have synced. */
  readonly updates: number;
  readonly updatesPerSecond: number;
  readonly trades: number;
  /** The median from the request for a quote to the synced countersignature. */
  readonly tradeMs: number | null;
  /** Old states that a tower has overruled. */
  readonly overruled: number;
  /** After closing, the balances on the chain have changed by exactly what the newest states say. */
  readonly conserved: boolean;
}

interface Trader {
  readonly client: Client & { readonly channels: ChannelsClient };
  readonly channel: Channel;
  readonly before: ChannelAmounts;
  /** What it has paid. */
  net: ChannelAmounts;
  /** A signed update without a countersignature, which the provider may keep or drop. */
  unconfirmed: ChannelAmounts | undefined;
}

interface Tally {
  updates: number;
  trades: number;
  /** Of the first trades. */
  readonly tradeMs: number[];
}

/** Neither is the fee asset, so fees leave these balances alone. */
const ASSETS = [FEE_ASSET + 1, FEE_ASSET + 2] as const;
const DEPOSIT = ASSETS.map((asset) => ({ asset, units: 100_000_000n }));
const [PRICES, SAMPLES_MAX, CLOSE_MS_MAX, RETRY_MS] = [{ bid: "1.99", ask: "2.01" }, 100_000, 120_000, 200];

export async function startChannels({ updates, staleClose }: ChannelSettings, context: ModuleContext): Promise<ModuleRun> {
  const { suite } = await loadBlsBackend();
  // All clients run in this thread, and would each verify the same certificates.
  const senders = createSenders(context, { ...suite, ...createCachedVerifier(suite) });
  const [makerAccount, cheater, victim, tower, ...takers] = context.accounts as [
    FundedAccount,
    FundedAccount,
    FundedAccount,
    FundedAccount,
  ];
  const directory = mkdtempSync(join(context.files.directory, "channels-"));
  const maker = senders.clientOf(makerAccount);
  const makerBefore = await balancesOf(maker);
  const venue = await startVenue(maker, directory);
  const open = async (account: FundedAccount): Promise<Trader> => {
    const client = senders.clientOf(account).use(channels);
    const before = await balancesOf(client);
    const channel = await client.channels.open({ ...venue.connection, deposit: DEPOSIT });
    return { client, channel, before, net: [0n, 0n], unconfirmed: undefined };
  };
  const traders = await Promise.all((takers as FundedAccount[]).map(open)).catch(async (error: unknown) => {
    await venue.stop();
    throw new CommandFailure("liveness", `the channels cannot be opened: ${expectClientError(error).message}`);
  });
  const tally: Tally = { updates: 0, trades: 0, tradeMs: [] };
  const fromMs = Date.now();
  for (const trader of traders) senders.own(trade(trader, tally, { everyMs: (1_000 * traders.length) / updates, signal: senders.signal }));
  const ending = new AbortController();
  const parties = { cheater: senders.clientOf(cheater), victim, tower, asset: ASSETS[0], directory, signal: ending.signal };
  const stale = staleClose ? closeStale(parties, context).finally(() => ending.abort()) : Promise.resolve({ overruled: 0, errors: [] });
  // The dispute may outlast the workload, but not the testnet.
  const outlast = async (): Promise<void> => {
    while (staleClose && !ending.signal.aborted) await context.pause(RETRY_MS);
  };
  outlast().catch(() => ending.abort());
  context.say(`${traders.length} clients pay and trade ${updates} times a second in state channels`);
  let stopping: Promise<number> | undefined;
  const stop = async (): Promise<number> => {
    const durationMs = Date.now() - fromMs;
    await senders.stop().finally(() => venue.stop());
    return durationMs;
  };
  return {
    // The clients' openings and the provider's joinings.
    openTransactions: () => 2 * traders.length,
    async stop() {
      stopping ??= stop();
      await stopping;
    },
    async conclude() {
      const durationMs = await (stopping ?? stop());
      const again = await startVenue(maker, directory);
      const closed = await closeAll(traders, { maker, makerBefore, connection: again.connection }).finally(() => again.stop());
      const { overruled, errors, unfinished }: StaleClose = await stale;
      rmSync(directory, { recursive: true, force: true });
      const subject = { name: "channels.conserved", count: traders.length + overruled, unit: "closed channels" };
      const check = moduleCheckOf(subject, { error: closed.error ?? errors[0], unread: closed.unread ?? unfinished });
      return summarize(tally, { overruled, check }, durationMs);
    },
  };
}

/** The provider, and the one store that all its clients share. */
async function startVenue(client: Client, directory: string) {
  const [store, own] = [openChannelStore(join(directory, "clients.sqlite")), openChannelStore(join(directory, "provider.sqlite"))];
  const provider = await startProvider({ client, store: own, assets: ASSETS, anybody: true, deposit: DEPOSIT, prices: () => PRICES });
  const stop = (): Promise<void> =>
    provider.stop().finally(() => {
      for (const each of [store, own]) each.close();
    });
  return { connection: { provider: provider.url, store, suite: nativeSuite }, stop };
}

async function balancesOf(client: Client, minHeight?: number): Promise<ChannelAmounts> {
  const unitsOf = async (asset: number): Promise<bigint> => (await client.balance({ asset, ...(minHeight && { minHeight }) })).units;
  return [await unitsOf(ASSETS[0]), await unitsOf(ASSETS[1])];
}

/** Pays, buys, pays and sells in turns, until the signal aborts or the channel closes. */
async function trade(trader: Trader, tally: Tally, { everyMs, signal }: { readonly everyMs: number; readonly signal: AbortSignal }) {
  const { channel } = trader;
  const own = AbortSignal.any([signal]);
  const confirm = async (amounts: ChannelAmounts, confirming: Promise<unknown>): Promise<void> => {
    await confirming.catch((error: unknown) => {
      if (expectClientError(error).reason === "unconfirmed") trader.unconfirmed = amounts;
      throw error;
    });
    [trader.net, trader.unconfirmed] = [addAmounts(trader.net, amounts), undefined];
    tally.updates++;
  };
  const update = async (turn: number): Promise<void> => {
    if (trader.unconfirmed !== undefined) return confirm(trader.unconfirmed, channel.resume());
    if (turn % 2 === 0) return confirm([0n, 1n], channel.pay({ asset: ASSETS[1], units: 1n }));
    const [startMs, size] = [performance.now(), { asset: ASSETS[0], units: 100n }];
    const { give, receive, accept } = await channel.quote(turn % 4 === 1 ? { buy: size } : { sell: size });
    await confirm(turn % 4 === 1 ? [-receive.units, give.units] : [give.units, -receive.units], accept());
    if (tally.trades++ < SAMPLES_MAX) tally.tradeMs.push(performance.now() - startMs);
  };
  for (let [turn, dueMs] = [0, Date.now()]; !own.aborted; dueMs = Math.max(dueMs + everyMs, Date.now() - 1_000)) {
    const error = await update(turn++).catch(expectClientError);
    if (error?.reason === "channelClosing") return;
    const waitMs = error === undefined ? dueMs + everyMs - Date.now() : RETRY_MS;
    if (waitMs > 0) await systemClock.sleep(waitMs, own);
  }
}

/** Returns what is not conserved, and why a channel could not be closed or read. */
export async function closeAll(
  traders: readonly Trader[],
  given: { readonly maker: Client; readonly makerBefore: ChannelAmounts; readonly connection: Parameters<ChannelsClient["connect"]>[1] },
): Promise<Readonly<Record<"error" | "unread", string | undefined>>> {
  const { maker, makerBefore, connection } = given;
  const errors: string[] = [];
  const unread: string[] = [];
  let [paid, height] = [[0n, 0n] as ChannelAmounts, 0];
  const close = async ({ client, channel, before, net, unconfirmed }: Trader): Promise<void> => {
    await (await client.channels.connect(channel.number, connection)).close({ signal: AbortSignal.timeout(CLOSE_MS_MAX) });
    const minHeight = await client.read(async (rpc) => {
      const status = await rpc.status();
      return status.ok ? { ...status, value: status.value.executedHeight } : status;
    });
    const after = await balancesOf(client, minHeight);
    const lost = [before[0] - after[0], before[1] - after[1]] as const;
    [paid, height] = [addAmounts(paid, lost), Math.max(height, minHeight)];
    if (![net, addAmounts(net, unconfirmed ?? [0n, 0n])].some((each) => `${each}` === `${lost}`))
      errors.push(`the client of channel ${channel.number} has paid ${lost} in place of ${net}`);
  };
  await Promise.all(traders.map((trader) => close(trader).catch((error: unknown) => unread.push(expectClientError(error).message))));
  // Without all clients, the provider's gain is not known.
  if (unread.length + errors.length > 0) return { error: errors[0], unread: unread[0] };
  const [expected, found] = [addAmounts(makerBefore, paid), await balancesOf(maker, height)];
  const error = `${expected}` === `${found}` ? undefined : `the provider has ${found} in place of ${expected}`;
  return { error, unread: undefined };
}

function summarize(
  { updates, trades, tradeMs: samples }: Tally,
  { overruled, check }: { readonly overruled: number; readonly check: Check },
  durationMs: number,
): ModuleReport {
  const [median, updatesPerSecond] = [quantileOf(samples, 0.5), Math.round((1_000 * updates) / Math.max(1, durationMs))];
  const tradeMs = median === null ? null : Number(median.toFixed(1));
  const summary: ChannelsSummary = { updates, updatesPerSecond, trades, tradeMs, overruled, conserved: isHeld(check) };
  const counts = `${updates} updates (${updatesPerSecond} a second), of which ${trades} trades${tradeMs === null ? "" : ` in ${tradeMs} ms`}`;
  return { summary, text: `${counts}; ${overruled} old states overruled; ${describeMoney(check)}`, checks: [check] };
}
