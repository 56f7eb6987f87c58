/** The automatic reporters and traders of a testnet's series, and the manager of its vault. */

import type { Client } from "../../../../../client/modules/client.ts";
import type { ModuleClient } from "../../../../../client/modules/interface.ts";
import { pause } from "../../../../../command/pause.ts";
import { lightPauseMs } from "../../../../../testnet/modules/light_pace.ts";
import type { Senders } from "../../../../../testnet/modules/senders.ts";
import { placeOrder, quoteLayer } from "../../../../client/market_operations.ts";
import { UNIT } from "../../../../testnet/market_parameters.ts";
import { untilPhase } from "../../../oracles/commands/reporting.ts";
import type { FeedsRun, RunningFeed } from "../../../oracles/sim/testnet/run.ts";
import { options } from "../../api.ts";
import type { Output } from "../../client/views.ts";
import { price } from "../../wire/black.ts";
import { encodeStrikes, encodeSurfaces, REPORT_SURFACES_MAX, VAULT_BATCH_MS_MIN } from "../../wire/series.ts";
import { volatilityPpmAt, yearsUntil } from "../../wire/surface.ts";
import { CARRY, QUOTE_UNITS, QUOTED_SERIES_MAX, VOLATILITIES } from "./parameters.ts";

export type Trader = Client & { readonly options: ModuleClient<typeof options> };
type Series = Output<"chain">["series"][number];

export interface Underlying {
  readonly perpetual: number;
  readonly tickValue: number;
  /** The true price now, in ticks. */
  ticks(): number;
}

export const VAULT_SUBACCOUNT = 1;
/** On either side of an option's price, as shares of that price and of the underlying. */
const SPREAD = { premium: 0.02, underlying: 0.0003 } as const;

const carryUntil = (expiryMs: number): number => 1 + CARRY * yearsUntil(expiryMs, Date.now());

/** In place of `sealstone feed report` (X106). They report every expiry, also those that a user lists. The liars double the volatilities. */
export async function runReporters(
  senders: Senders,
  reader: Trader,
  { feeds, reporters, lying, isLight }: FeedsRun & { readonly isLight: boolean | undefined },
): Promise<void> {
  const signal = AbortSignal.any([senders.signal]);
  let listed: Output<"expiries">["expiries"] = [];
  for (; !signal.aborted; await (isLight === true ? pause(lightPauseMs(0), signal) : untilPhase(signal))) {
    const wanted = new Map(listed.filter(({ expiryMs }) => expiryMs > Date.now()).map((each) => [`${each.feed} ${each.expiryMs}`, each]));
    const forwardOf = ({ price, decimals }: RunningFeed, expiryMs: number) => Math.ceil(price() * 10 ** decimals * carryUntil(expiryMs));
    for (const [index, client] of reporters.entries()) {
      const volatilities = VOLATILITIES.map((ppm) => (index < lying ? 2 * ppm : ppm));
      const surfaces = [...wanted.values()].flatMap(({ feed, expiryMs }) =>
        feeds.flatMap((each) => (each.feed === feed ? { feed, expiryMs, forward: forwardOf(each, expiryMs), volatilities } : [])),
      );
      const reports = Array.from({ length: Math.ceil(surfaces.length / REPORT_SURFACES_MAX) }, () =>
        client
          .use(options)
          .options.operations.report({ timeMs: Date.now(), surfaces: encodeSurfaces(surfaces.splice(0, REPORT_SURFACES_MAX)) }),
      );
      for (const report of reports) senders.own(senders.send(client, [report]));
    }
    const read = await reader.options.expiries({}, { signal });
    if (read.ok) listed = read.value?.expiries ?? [];
  }
}

/** The maker quotes the oldest series that trade continuously, and the taker trades one of them at random. */
export function startTraders(
  senders: Senders,
  { maker, taker }: Readonly<Record<"maker" | "taker", Trader>>,
  underlying: Underlying,
): void {
  let quoted: readonly Series[] = [];
  const readSeries = async (): Promise<void> => {
    const read = await maker.options.chain({ perpetual: underlying.perpetual, expiryMs: 0 }, { signal: senders.signal });
    if (read.ok) quoted = (read.value?.series ?? []).filter(({ batchMs }) => batchMs === 0).slice(0, QUOTED_SERIES_MAX);
  };
  senders.repeat(5_000, readSeries);
  senders.repeat(800, async () => {
    if (quoted.length === 0) await readSeries();
    const quotes = quoted.map((each) =>
      quoteLayer({ market: each.market, layer: 0, ...quoteOf(each, underlying), number: 1_000 * Date.now() }),
    );
    if (quotes.length > 0) await senders.send(maker, quotes);
  });
  senders.repeat(600, async () => {
    const series = quoted[Math.floor(Math.random() * quoted.length)];
    if (series === undefined) return;
    const { bid, ask } = quoteOf(series, underlying);
    const side: "buy" | "sell" = Math.random() < 0.5 ? "buy" : "sell";
    const order = { side, price: (side === "buy" ? ask : bid).price, size: Math.ceil(ask.size / 10), id: 1 };
    await senders.send(taker, [placeOrder({ ...order, market: series.market, mode: "immediateOrCancel" })]);
  });
}

function quoteOf({ kind, strike, expiryMs }: Series, { ticks, tickValue }: Underlying) {
  const position = { forward: ticks() * carryUntil(expiryMs), strike, years: yearsUntil(expiryMs, Date.now()) };
  const premium = kind === "future" ? 0 : price({ ...position, kind, volatility: volatilityPpmAt(VOLATILITIES, position) / 1e6 });
  const middle = kind === "future" ? position.forward : premium;
  const spread = SPREAD.premium * premium + SPREAD.underlying * ticks();
  const size = Math.ceil((QUOTE_UNITS * UNIT) / (ticks() * tickValue));
  return { bid: { price: Math.max(1, Math.floor(middle - spread)), size }, ask: { price: Math.ceil(middle + spread) + 1, size } };
}

export interface VaultRoles extends Readonly<Record<"venue" | "manager" | "buyer", Trader>> {
  readonly vault: number;
  readonly roundMs: number;
}

/** In each round the venue lists a put, the vault offers it in its auctions, and the buyer bids. The put is in the money, because one that
 *  expires within seconds is otherwise worth less than the least order. */
export function startVault(senders: Senders, { venue, manager, buyer, vault, roundMs }: VaultRoles, underlying: Underlying): void {
  const { perpetual, tickValue } = underlying;
  const { signal } = senders;
  let expiryMs = 0;
  senders.repeat(400, async () => {
    const read = await manager.options.vault({ vault, owner: manager.account ?? "" }, { signal });
    if (!read.ok || read.value === undefined || read.value.expiryMs > 0) return;
    const { timeMs, cash } = read.value;
    if (timeMs >= expiryMs) {
      const terms = { perpetual, expiryMs: 1_000 * Math.ceil((Date.now() + roundMs) / 1_000), batchMs: VAULT_BATCH_MS_MIN };
      const strikes = encodeStrikes([Math.round(1.15 * underlying.ticks())]);
      const listed = await senders.send(venue, [venue.options.operations.list({ ...terms, hasFuture: false, kinds: "puts", strikes })]);
      expiryMs = listed === undefined ? 0 : terms.expiryMs;
      return;
    }
    const chain = await manager.options.chain({ perpetual, expiryMs }, { signal });
    const { market = 0, strike = 1, mark = 0 } = (chain.ok ? chain.value?.series[0] : undefined) ?? {};
    const order = { market, size: Math.floor(cash / (strike * tickValue)), id: 1, mode: "immediateOrCancel" } as const;
    if (mark === 0 || order.size === 0) return;
    await Promise.all([
      senders.send(manager, [placeOrder({ ...order, subaccount: VAULT_SUBACCOUNT, side: "sell", price: mark })]),
      senders.send(buyer, [placeOrder({ ...order, id: 2, side: "buy", price: Math.ceil(mark + 0.05 * strike) })]),
    ]);
  });
}
