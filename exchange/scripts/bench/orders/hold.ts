/** CL34: holds a rate of orders while a validator is killed and restarted. It checks that memory stays flat, that the indexes keep up,
 *  and that each key is told of each of its fills once. */

import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import type { Client } from "../../../../client/modules/client.ts";
import { MARKET_EVENTS } from "../../../client/events.ts";
import { nextOrder } from "./clients.ts";
import { evaluateHold, type Fills, type HoldReport, type Sample } from "./hold_verdict.ts";
import { runLoad } from "./load.ts";
import { healthOf, type Key, MARKET, type Venue } from "./venue.ts";

export interface HoldPlan {
  readonly perSecond: number;
  readonly seconds: number;
}

const KILLED = 1;
const DOWN_MS_MAX = 10_000;
const SAMPLES = 100;
const SAMPLE_MS_MIN = 500;
/** How long the last fills may take to arrive. */
const DELIVERY_MS = 60_000;

export async function hold(venue: Venue, { perSecond, seconds }: HoldPlan, say: (line: string) => void): Promise<HoldReport> {
  const { sdk, chainId, keys, urls } = venue;
  const ending = new AbortController();
  const signal = AbortSignal.any([venue.signal, ending.signal]);
  const status = await venue.rpcOf(0).status();
  if (!status.ok) throw new Error("validator 0 does not answer");
  const bots = await Promise.all(
    keys.map(async (key) => {
      const client = sdk.createClient({
        url: [...urls.slice(key.node), ...urls.slice(0, key.node)],
        chainId,
        account: key.account,
        joinOrders: false,
      });
      const fills: Fills = { lots: 0, tradedLots: 0, repeated: 0 };
      return { key, client, fills, firstGrains: await baseGrainsOf(venue, key) };
    }),
  );
  const samples: Sample[] = [];
  const [startMs, ms] = [performance.now(), 1_000 * seconds];

  async function sample(): Promise<void> {
    for (; performance.now() < startMs + ms; await pause(Math.max(SAMPLE_MS_MIN, ms / SAMPLES), undefined, { signal })) {
      const part = (performance.now() - startMs) / ms;
      samples.push({ part, clientBytes: process.memoryUsage.rss(), nodes: await Promise.all(urls.map((_, at) => healthOf(venue, at))) });
    }
  }

  async function interrupt(): Promise<void> {
    await pause(ms / 4, undefined, { signal });
    await venue.kill(KILLED);
    say(`  killed validator ${KILLED}`);
    await pause(Math.min(DOWN_MS_MAX, ms / 20), undefined, { signal });
    await venue.restart(KILLED);
    say(`  restarted validator ${KILLED}`);
  }

  const from = status.value.executedHeight + 1;
  for (const bot of bots) countFills(bot, { from, signal }).catch((error) => ending.abort(error));
  const senders = bots.map(
    ({ key, client }) =>
      async () =>
        void (await client.send(nextOrder(venue, key), { sealed: false, prove: false })),
  );
  try {
    const [load] = await Promise.all([
      runLoad(senders, { arrivals: { type: "random", perSecond }, seconds, signal }),
      sample(),
      interrupt(),
    ]);
    for (const endMs = performance.now() + DELIVERY_MS; ;) {
      await pause(1_000, undefined, { signal });
      for (const { key, fills, firstGrains } of bots)
        fills.tradedLots = Math.abs((await baseGrainsOf(venue, key)) - firstGrains) / MARKET.lot;
      if (bots.every(({ fills }) => fills.lots === fills.tradedLots) || performance.now() > endMs) break;
    }
    return evaluateHold({ perSecond, load, samples, fills: bots.map(({ fills }) => fills) });
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    ending.abort();
  }
}

async function countFills(
  { key, client, fills }: { readonly key: Key; readonly client: Client; readonly fills: Fills },
  how: { readonly from: number; readonly signal: AbortSignal },
): Promise<void> {
  let last = { height: 0, index: 0 };
  for await (const event of client.watch({ ...how, account: key.account.id, types: ["fill"] }, MARKET_EVENTS)) {
    if (event.type !== "fill") continue;
    if (event.height < last.height || (event.height === last.height && event.index <= last.index)) fills.repeated++;
    fills.lots += event.size;
    last = event;
  }
}

/** A key trades on one side and pays its fees in the quote asset, so the change of this amount is the sum of its fills. */
async function baseGrainsOf(venue: Venue, { account }: Key): Promise<number> {
  const answer = await venue.rpcOf(0).subaccount({ owner: account.id, number: 0 });
  const holding = answer.ok ? answer.value.holdings.find(({ asset }) => asset === MARKET.base) : undefined;
  if (holding === undefined) throw new Error("validator 0 does not show a key's holdings");
  return holding.free + holding.reserved;
}
