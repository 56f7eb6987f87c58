/** SH5: announces the move of a market, and waits for its outcome. */

import { pause } from "../../../client/events.ts";
import { checkKeys, orThrow } from "../../../client/modules/errors.ts";
import type { ModuleClient, OperationOptions, Receipt } from "../../../client/modules/interface.ts";
import type { Height } from "../../../types/ids.ts";
import { SHARDS_MAX } from "../../../types/markets/root_limits.ts";
import type { shards as api } from "../../types/shards/shards.ts";
import { type MarketName, type MarketsContext, SEND_KEYS, wholeNumberOf } from "../markets/context.ts";

export type RawShards = ModuleClient<typeof api>;

export interface MoveRequest extends OperationOptions {
  readonly market: MarketName;
  readonly to: number;
}

export interface AnnouncedMove {
  readonly symbol: string;
  readonly receipt: Receipt;
  /** Waits until the market has moved, or the move was dropped. The outcome is one node's word. */
  outcome(options?: { readonly signal?: AbortSignal | undefined }): Promise<MoveOutcome>;
}

export type MoveOutcome = { readonly height: Height; readonly from: number; readonly to: number } & (
  | { readonly isMoved: true; readonly orders: number; readonly ended: number }
  | { readonly isMoved: false; readonly reason: string }
);

export const READ = { what: "The shards could not be read" } as const;
const POLL_MS = 100;

export async function move(context: MarketsContext, raw: RawShards, request: MoveRequest): Promise<AnnouncedMove> {
  checkKeys(request, ["market", "to", ...SEND_KEYS], 'move({ market: "ETH/USD", to: 1 })');
  const { market: name, to, ...how } = request;
  const { market, symbol } = await context.market(name);
  const receipt = await context.send([raw.operations.move({ market, to: wholeNumberOf(to, "to", SHARDS_MAX) })], how);
  return { symbol, receipt, outcome: ({ signal } = {}) => outcomeOf(raw, { market, fromHeight: receipt.height, signal }) };
}

/** The first move of the market that ends at or above `fromHeight`. It is found while fewer than 100 later ones have followed. */
async function outcomeOf(
  raw: RawShards,
  { market, fromHeight, signal }: { readonly market: number; readonly fromHeight: number; readonly signal: AbortSignal | undefined },
): Promise<MoveOutcome> {
  const filter = { where: { market }, count: 100 };
  for (; ; await pause(POLL_MS, signal)) {
    const [moved, dropped] = await Promise.all([raw.events.moved(filter, { signal }), raw.events.moveDropped(filter, { signal })]);
    const [first] = [...orThrow(moved, READ).value.events, ...orThrow(dropped, READ).value.events]
      .filter(({ height }) => height >= fromHeight)
      .sort((left, right) => left.height - right.height);
    if (first === undefined) continue;
    const { height, fields } = first;
    const route = { height, from: fields.from, to: fields.to };
    return "reason" in fields
      ? { ...route, isMoved: false, reason: fields.reason }
      : { ...route, isMoved: true, orders: fields.orders, ended: fields.ended };
  }
}
