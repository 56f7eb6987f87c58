/** The automatic traders of a testnet's perpetuals. `sealstone maker` quotes around the index.
 *  Speculators stay at the highest leverage and are liquidated by its jumps, and a backstop and a bot take their accounts over. */

import type { Client } from "../../../../../client/modules/client.ts";
import type { ModuleClient } from "../../../../../client/modules/interface.ts";
import type { Senders } from "../../../../../testnet/modules/senders.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import type { Operation } from "../../../../../types/transactions/transaction.ts";
import { placeOrder, quoteLayer } from "../../../../client/market_operations.ts";
import { UNIT } from "../../../../testnet/market_parameters.ts";
import type { margin } from "../../api.ts";
import { connectMaker } from "../../commands/maker/maker.ts";
import { makerSettingsOf, termsOf } from "../../commands/maker/settings.ts";
import { WHOLE_SHARE_PPM } from "../../wire/contracts.ts";
import { ACTS_KEPT_MAX, type Act } from "./delays.ts";
import { BACKSTOP_UNITS, QUOTE_UNITS, RICH_DEPOSIT_UNITS, STAKE_UNITS, TAKE_UNITS } from "./parameters.ts";

export type Trader = Client & { readonly margin: ModuleClient<typeof margin> };

export interface Perp {
  readonly market: number;
  readonly feed: number;
  readonly tickValue: number;
  /** The true price now, in ticks. */
  ticks(): number;
}

/** `causedMs` is when the bot first saw the account open to takeover. */
export type Takeover = Act & { readonly sentMs: number };

const LAYER_SPREADS = [0.0003, 0.002, 0.008] as const;
const SLIPPAGE = 0.003;

export const lotsOf = (perp: Perp, grains: number): number => Math.trunc(grains / (perp.ticks() * perp.tickValue));

/** Buys a positive number of lots, and sells a negative one. */
export function takeOrder(perp: Perp, lots: number): Operation {
  const price = Math.max(1, Math.round(perp.ticks() * (1 + Math.sign(lots) * SLIPPAGE)));
  const { market } = perp;
  return placeOrder({ market, side: lots > 0 ? "buy" : "sell", price, size: Math.abs(lots), id: market, mode: "immediateOrCancel" });
}

export function quotesOf(perp: Perp, units: number): readonly Operation[] {
  const ticks = perp.ticks();
  const size = Math.max(1, lotsOf(perp, units * UNIT));
  return LAYER_SPREADS.map((spread, layer) => {
    const bid = { price: Math.max(1, Math.floor(ticks * (1 - spread))), size };
    const ask = { price: Math.max(2, Math.ceil(ticks * (1 + spread))), size };
    return quoteLayer({ market: perp.market, layer, bid, ask, number: 1_000 * Date.now() });
  });
}

/** It makes no offer as a backstop, or nothing would be left for the book and for users' bots. */
export async function startVenueMaker(senders: Senders, client: Trader, perps: readonly Perp[]): Promise<void> {
  const symbol = "USD";
  const settings = makerSettingsOf({
    capital: `${RICH_DEPOSIT_UNITS * perps.length} ${symbol}`,
    size: QUOTE_UNITS,
    spread: "0.03%",
    // A busy machine must not empty the book.
    priceAgeMax: "30s",
    cancelAfter: "60s",
    backstop: "0%",
    subaccount: 0,
  });
  const maker = await connectMaker({
    client,
    asset: FEE_ASSET,
    termsIn: ({ grain }) => termsOf(settings, { symbol, grain }),
    send: (operations) => senders.send(client, operations),
  });
  await maker.round(senders.signal);
  senders.repeat(400, () => maker.round(senders.signal));
}

export function startTaker(senders: Senders, taker: Trader, perps: readonly Perp[]): void {
  const draw = (perp: Perp): number => (Math.random() < 0.5 ? 1 : -1) * (1 + lotsOf(perp, Math.random() * TAKE_UNITS * UNIT));
  senders.repeat(300, () =>
    senders.send(
      taker,
      perps.map((perp) => takeOrder(perp, draw(perp))),
    ),
  );
}

/** It adds to its position whenever its equity allows that, and pays in a new stake once the position is gone. */
export function startSpeculator(
  senders: Senders,
  trader: Trader,
  { perp, leverage }: { readonly perp: Perp; readonly leverage: number },
): void {
  senders.repeat(700, async () => {
    const read = await trader.margin.health({ owner: trader.account ?? "", subaccount: 0 }, { signal: senders.signal });
    if (!read.ok || read.value === undefined) return;
    const { equity, positions } = read.value;
    const { size = 0, mark = perp.ticks() } = positions[0] ?? {};
    // While the mark lags behind a jump, its equity is not what it seems.
    if (Math.abs(mark / perp.ticks() - 1) > SLIPPAGE) return;
    const grains = size === 0 ? Math.max(0, STAKE_UNITS * UNIT - equity) : 0;
    const lots = lotsOf(perp, (equity + grains) * leverage) - size;
    if (lots * leverage <= 0 || Math.abs(lots) < Math.abs(size) / 20) return;
    const deposits = grains === 0 ? [] : [trader.margin.operations.deposit({ subaccount: 0, asset: FEE_ASSET, grains })];
    await senders.send(trader, [...deposits, takeOrder(perp, lots)]);
  });
}

export function startBackstop(senders: Senders, backstop: Trader): void {
  senders.repeat(4_000, () =>
    senders.send(backstop, [backstop.margin.operations.setBackstop({ subaccount: 0, grains: BACKSTOP_UNITS * UNIT })]),
  );
}

/** Takes over only the accounts in `feedOf`, and leaves those of users to their own bots. Returns a list that grows with its successes. */
export function startTakeoverBot(senders: Senders, bot: Trader, feedOf: ReadonlyMap<string, number>): readonly Takeover[] {
  const done: Takeover[] = [];
  const firstSeenMs = new Map<string, number>();
  const underWay = new Set<string>();

  async function takeOver(owner: string): Promise<void> {
    const sentMs = Date.now();
    const causedMs = firstSeenMs.get(owner) ?? sentMs;
    firstSeenMs.set(owner, causedMs);
    underWay.add(owner);
    const receipt = await senders.send(bot, [
      bot.margin.operations.takeOver({ subaccount: 0, target: 0, owner, sharePpm: WHOLE_SHARE_PPM }),
    ]);
    underWay.delete(owner);
    if (receipt?.results[0] === "ok" && done.length < ACTS_KEPT_MAX)
      done.push({ feed: feedOf.get(owner), causedMs, sentMs, doneMs: Date.now() });
  }

  senders.repeat(100, async () => {
    const read = await bot.margin.takeovers({ count: 100 }, { signal: senders.signal });
    if (!read.ok) return;
    const owners: readonly string[] = (read.value?.accounts ?? []).map(({ owner }) => owner).filter((owner) => feedOf.has(owner));
    for (const owner of firstSeenMs.keys()) if (!owners.includes(owner)) firstSeenMs.delete(owner);
    for (const owner of owners) if (!underWay.has(owner)) senders.own(takeOver(owner));
  });
  return done;
}
