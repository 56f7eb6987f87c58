/** Lists the series of a testnet, starts their reporters, traders and vault, and sums up what became of them. */

import { CommandFailure } from "../../../../../command/failure.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, eventsSince, readValue, type Senders } from "../../../../../testnet/modules/senders.ts";
import { operatorOf } from "../../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { assert } from "../../../../../types/assert.ts";
import { openSubaccount } from "../../../../client/market_operations.ts";
import { UNIT } from "../../../../testnet/market_parameters.ts";
import { margin } from "../../../margin/api.ts";
import { oracles } from "../../../oracles/api.ts";
import type { FeedsRun } from "../../../oracles/sim/testnet/run.ts";
import { options } from "../../api.ts";
import { encodeStrikes } from "../../wire/series.ts";
import { DEPOSIT_UNITS, listingsOf, ROUND_MS, type SeriesSettings, VAULT_UNITS } from "./parameters.ts";
import { runReporters, startTraders, startVault, type Trader, VAULT_SUBACCOUNT } from "./traders.ts";

export interface OptionsSummary {
  /** Series that have a mark at the end. */
  readonly marked: number;
  /** Series that were settled during the run. */
  readonly expired: number;
  /** How often the puts that a vault had sold were settled. */
  readonly vaultRounds: number;
  /** Series in which somebody has a position at the end. */
  readonly held: number;
}

const FIRST_MARK_MS_MAX = 30_000;
const POLL_MS = 200;

export async function startSeries(settings: SeriesSettings, context: ModuleContext): Promise<ModuleRun> {
  const feeds = context.earlier.get(oracles.name) as FeedsRun | undefined;
  const [feed] = feeds?.feeds ?? [];
  assert(feeds !== undefined && feed !== undefined, "--options also plans a perpetual and its feed");
  const senders = createSenders(context);
  const clients = [operatorOf(context.files), ...context.accounts].map((account) => senders.clientOf(account).use(margin).use(options));
  const [venue, maker, taker, manager] = clients;
  assert(venue !== undefined && maker !== undefined && taker !== undefined && manager !== undefined, "the plan asks for these accounts");
  const contract = readValue(await venue.margin.contracts({}))?.contracts.find(
    (each) => each.feed === feed.feed && each.asset === FEE_ASSET,
  );
  assert(contract !== undefined, "the perpetuals have been opened");
  const { market: perpetual, tickValue, tick, mark } = contract;
  const fromMs = Date.now();
  const deposit = venue.margin.operations.deposit({ subaccount: 0, asset: FEE_ASSET, grains: DEPOSIT_UNITS * UNIT });
  await Promise.all([
    ...[maker, taker, manager].map((trader) => senders.require(trader, [openSubaccount(), deposit], ["subaccountExists"])),
    listSeries(senders, venue, { perpetual, listings: listingsOf(settings, { mark, timeMs: fromMs }) }),
  ]);
  const vault = await openVault(senders, manager, perpetual);
  const underlying = { perpetual, tickValue, ticks: () => (feed.price() * 10 ** feed.decimals) / tick };
  senders.own(runReporters(senders, venue, { ...feeds, isLight: context.isLight }));
  startTraders(senders, { maker, taker }, underlying);
  const roundMs = ROUND_MS[context.isMeasured && context.isLight !== true ? "measured" : "other"];
  startVault(senders, { venue, manager, buyer: taker, vault, roundMs }, underlying);
  try {
    await untilQuoted(venue, context);
  } catch (error) {
    await senders.stop();
    throw error;
  }
  context.say(`${settings.series} options and futures are listed; a maker, a taker and vault ${vault} trade`);
  return { openTransactions: () => senders.executed, stop: () => senders.stop(), conclude: () => conclude(venue, fromMs) };
}

/** A resumed network keeps the expiries that it has. */
async function listSeries(
  senders: Senders,
  venue: Trader,
  { perpetual, listings }: { readonly perpetual: number; readonly listings: ReturnType<typeof listingsOf> },
): Promise<void> {
  const listed = readValue(await venue.options.expiries({}))?.expiries ?? [];
  for (const { expiryMs, hasFuture, strikes } of listings) {
    if (listed.some((each) => each.perpetual === perpetual && each.expiryMs === expiryMs)) continue;
    const terms = { perpetual, expiryMs, hasFuture, batchMs: 0, kinds: "both", strikes: encodeStrikes(strikes) } as const;
    await senders.require(venue, [venue.options.operations.list(terms)], ["seriesExists"]);
  }
}

async function openVault(senders: Senders, manager: Trader, perpetual: number): Promise<number> {
  const subaccount = VAULT_SUBACCOUNT;
  const opening = manager.options.operations.openVault({ subaccount, from: 0, perpetual, tenorDays: 1, grains: VAULT_UNITS * UNIT });
  await senders.require(manager, [openSubaccount({ subaccount }), opening], ["subaccountExists", "subaccountInUse"]);
  return readValue(await manager.options.portfolio({ owner: manager.account ?? "", subaccount }))?.vault ?? 0;
}

async function untilQuoted(reader: Trader, { nowMs, pause }: ModuleContext): Promise<void> {
  const isQuoted = async () => readValue(await reader.options.chain({ perpetual: 0, expiryMs: 0 }))?.series.some(({ ask }) => ask > 0);
  for (const untilMs = nowMs() + FIRST_MARK_MS_MAX; (await isQuoted()) !== true; await pause(POLL_MS))
    if (nowMs() > untilMs) throw new CommandFailure("liveness", `the options have no quotes after ${FIRST_MARK_MS_MAX / 1_000} s`);
}

async function conclude(reader: Trader, fromMs: number): Promise<ModuleReport> {
  const series = readValue(await reader.options.chain({ perpetual: 0, expiryMs: 0 }))?.series ?? [];
  const summary: OptionsSummary = {
    marked: series.filter(({ mark }) => mark > 0).length,
    expired: (await eventsSince(reader.options.events.seriesSettled, fromMs)).length,
    vaultRounds: (await eventsSince(reader.options.events.roundEnded, fromMs)).length,
    held: series.filter(({ openInterest }) => openInterest > 0).length,
  };
  return {
    summary,
    text: `${summary.marked} series marked, ${summary.held} held, ${summary.expired} expired, ${summary.vaultRounds} vault rounds`,
  };
}
