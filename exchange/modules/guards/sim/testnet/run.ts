/** Funds the guards' traders of a testnet, starts them, and sums up who was paused. */

import { ClientError } from "../../../../../client/modules/errors.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, eventsSince, readValue } from "../../../../../testnet/modules/senders.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { assert } from "../../../../../types/assert.ts";
import { openSubaccount } from "../../../../client/market_operations.ts";
import { readMarkets } from "../../../../client/terms.ts";
import { UNIT } from "../../../../testnet/market_parameters.ts";
import { margin } from "../../../margin/api.ts";
import { guards } from "../../api.ts";
import { BOT_UNITS, idOf, startRunaway, startWashers, type Trader, type Venue, WASHER_UNITS } from "./traders.ts";

export interface GuardSettings {
  readonly runaway: number;
  readonly wash: number;
}

export interface GuardsSummary {
  readonly paused: number;
  readonly resumed: number;
  /** Pauses of anybody but the runaway bots. */
  readonly falsePauses: number;
  /** The greatest share of its equity that a bot had lost when it learned of its pause; null if none did. */
  readonly lossShare: number | null;
  /** The pairs of `--wash` that were found. */
  readonly washPairs: number;
}

export async function startGuards({ runaway, wash }: GuardSettings, context: ModuleContext): Promise<ModuleRun> {
  const senders = createSenders(context);
  const all = context.accounts.map((account): Trader => senders.clientOf(account).use(margin).use(guards));
  const [reader] = all;
  assert(reader !== undefined, "the plan asks for an account");
  const [bots, washers] = [all.slice(0, runaway), all.slice(runaway)];
  await Promise.all(
    all.map((trader) => {
      const grains = (bots.includes(trader) ? BOT_UNITS : WASHER_UNITS) * UNIT;
      const deposit = trader.margin.operations.deposit({ subaccount: 0, asset: FEE_ASSET, grains });
      return senders.require(trader, [openSubaccount(), deposit], ["subaccountExists"]);
    }),
  );
  const contract = readValue(await reader.margin.contracts({}))?.contracts.find(({ asset }) => asset === FEE_ASSET);
  assert(contract !== undefined, "--runaway and --wash also plan a perpetual");
  const { market, tickValue } = contract;
  const venue: Venue = { senders, market, tickValue, top: () => topOf(reader, market) };
  const fromMs = readValue(await reader.guards.overview({}))?.timeMs ?? 0;
  const lossShares: number[] = [];
  for (const bot of bots) {
    const equity = readValue(await bot.margin.health(idOf(bot)))?.equity ?? 0;
    startRunaway(venue, bot, { equity, onPause: (share) => void lossShares.push(share) });
  }
  startWashers(
    venue,
    Array.from({ length: wash }, (_, pair) => washers.slice(2 * pair, 2 * pair + 2) as [Trader, Trader]),
  );
  context.say(`${runaway} bots run away, and ${wash} pairs wash trade`);
  return {
    openTransactions: () => senders.executed,
    stop: () => senders.stop(),
    conclude: () => conclude(reader, { bots, washers, lossShares, fromMs }),
  };
}

async function topOf(reader: Trader, market: number): ReturnType<Venue["top"]> {
  try {
    const { bids: [bid] = [], asks: [ask] = [] } = await readMarkets(reader, (rpc) => rpc.book({ market, depth: 1 }));
    return bid && ask && { bid: bid.price, ask: ask.price };
  } catch (error) {
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}

interface Traded {
  readonly bots: readonly Trader[];
  readonly washers: readonly Trader[];
  readonly lossShares: readonly number[];
  readonly fromMs: number;
}

async function conclude({ guards: { events } }: Trader, { bots, washers, lossShares, fromMs }: Traded): Promise<ModuleReport> {
  const isAmong = (traders: readonly Trader[], owner: string): boolean => traders.some(({ account }) => account === owner);
  const [pauses, pairs] = [await eventsSince(events.paused, fromMs), await eventsSince(events.washTraded, fromMs)];
  const summary: GuardsSummary = {
    paused: pauses.length,
    resumed: (await eventsSince(events.resumed, fromMs)).length,
    falsePauses: pauses.filter(({ fields }) => !isAmong(bots, fields.owner)).length,
    lossShare: lossShares.length === 0 ? null : Number(Math.max(...lossShares).toFixed(4)),
    washPairs: pairs.filter(({ fields }) => isAmong(washers, fields.owner) && isAmong(washers, fields.peer)).length,
  };
  const { paused, resumed, falsePauses, lossShare, washPairs } = summary;
  const lost = lossShare === null ? "" : ` after losing at most ${(100 * lossShare).toFixed(1)} %`;
  const found = washers.length === 0 ? "" : `; ${washPairs} of ${washers.length / 2} wash-trading pairs found`;
  return { summary, text: `${paused} paused${lost}, ${resumed} resumed, ${falsePauses} false pauses${found}` };
}
