/** A channel's amounts and its record, as users write and read them. */

import { type AmountInput, type AmountView, amountViewOf, parseAmount } from "../../../../client/modules/amounts.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { inputError, show, unlessUnserved } from "../../../../client/modules/errors.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { channels as api, type ChannelRecord } from "../api.ts";
import type { ChannelAmounts } from "../crypto/channel_state.ts";

export type ChannelAssets = Pick<ChannelRecord, "asset0" | "asset1">;

/** What each party has of the channel's assets. */
export interface ChannelShares {
  readonly client: readonly AmountView[];
  readonly provider: readonly AmountView[];
}

/** What the chain knows of a channel. */
export interface ChannelView {
  readonly channel: number;
  readonly client: AccountId;
  readonly provider: AccountId;
  readonly phase: "offered" | "open" | "closing" | "settled";
  readonly periodMs: number;
  /** The highest version that was sent to the chain. */
  readonly version: number;
  /** The deposits. Of a settled channel: what is left to collect. */
  readonly held: ChannelShares;
}

/** How a channel was settled, as one node reports it. */
export interface ChannelOutcome extends ChannelShares {
  readonly version: number;
}

export function numberOf(channel: number): number {
  if (Number.isSafeInteger(channel) && channel >= 1) return channel;
  throw inputError(`A channel is named by its number, from 1, not ${show(channel)}.`);
}

/** An amount, and the index of its asset. */
export async function parseLeg(client: Client, assets: ChannelAssets, given: AmountInput, name: string) {
  const { asset, units, symbol } = await parseAmount(client, given, name);
  if (asset === assets.asset0 || asset === assets.asset1) return { at: asset === assets.asset0 ? 0 : 1, units } as const;
  const names = await Promise.all([...new Set([assets.asset0, assets.asset1])].map(async (each) => (await client.asset(each)).symbol));
  throw inputError(`The channel is in ${names.join(" and ")}, not in ${symbol}.`);
}

export async function parseAmounts(
  client: Client,
  assets: ChannelAssets,
  given: AmountInput | readonly AmountInput[],
  name: string,
): Promise<ChannelAmounts> {
  const sums: [bigint, bigint] = [0n, 0n];
  for (const each of [given].flat()) {
    const { at, units } = await parseLeg(client, assets, each, name);
    sums[at] += units;
  }
  return sums;
}

export async function sharesOf(
  client: Client,
  record: ChannelAssets & Pick<ChannelRecord, "client0" | "client1" | "provider0" | "provider1">,
): Promise<ChannelShares> {
  const { asset0, asset1 } = record;
  const viewsOf = (first: bigint, second: bigint): Promise<AmountView[]> =>
    Promise.all(
      asset0 === asset1
        ? [amountViewOf(client, asset0, first + second)]
        : [amountViewOf(client, asset0, first), amountViewOf(client, asset1, second)],
    );
  return { client: await viewsOf(record.client0, record.client1), provider: await viewsOf(record.provider0, record.provider1) };
}

export async function viewOf(client: Client, channel: number, record: ChannelRecord): Promise<ChannelView> {
  const { provider, phase, periodMs, version } = record;
  return { channel, client: record.client, provider, phase, periodMs, version, held: await sharesOf(client, record) };
}

/** Undefined if no node has the event. Throws ClientError if none could be asked. */
export async function outcomeOf(client: Client, channel: number, minHeight: number): Promise<ChannelOutcome | undefined> {
  const page = await client.use(api).channels.events.settled({ where: { channel }, count: 1 }, { minHeight });
  const fields = unlessUnserved(page, `Channel ${channel} is not open, and its outcome could not be read`)?.value.events[0]?.fields;
  return fields && { version: fields.version, ...(await sharesOf(client, fields)) };
}
