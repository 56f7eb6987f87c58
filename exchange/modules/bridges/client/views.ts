/** One end of a bridge for people, in symbols and decimals. All of it is one node's word. */

import { describeUnits } from "../../../../client/modules/assets.ts";
import { orThrow } from "../../../../client/modules/errors.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import type { bridges } from "../api.ts";
import { type End, READ, refusal } from "./end.ts";

/** A bridge's record, with its name and its state. */
export type BridgeSummary = InferShape<typeof bridges.queries.status.output>["bridges"][number];

/** Amounts are texts such as "12.5 USD". */
export interface BridgeRouteView extends Readonly<Record<"held" | "leaving" | "claimed" | "limit" | "available" | "minimum", string>> {
  readonly asset: number;
  readonly symbol: string;
  /** True: `held` is the escrow. False: it is the vouchers in circulation. */
  readonly isHome: boolean;
}

export interface BridgeClaimView {
  readonly claim: number;
  readonly to: string;
  readonly amount: string;
  readonly isRefund: boolean;
  /** 0: anybody may have it paid. The time does not run while the chain stands still. */
  readonly dueInMs: number;
  /** Also false while its route's limit is 0. */
  readonly isDue: boolean;
}

export interface BridgeView extends BridgeSummary {
  readonly routes: readonly BridgeRouteView[];
  /** The first 350 open claims. */
  readonly claims: readonly BridgeClaimView[];
}

export async function viewOf({ bridge, client, raw }: End): Promise<BridgeView> {
  const status = orThrow(await raw.status({}), READ).value;
  const summary = status?.bridges.find((each) => each.bridge === bridge);
  if (status === undefined || summary === undefined)
    throw refusal(
      "bridgeNotFound",
      `The chain has no bridge "${bridge}". It has: ${status?.bridges.map((each) => each.bridge).join(", ") || "none"}.`,
    );
  const stored = orThrow(await raw.routesOf({ bridge }), READ).value?.routes ?? [];
  const assets = new Map(
    await Promise.all(stored.map(async ({ asset, decimals }) => [asset, { ...(await client.asset(asset)), decimals }] as const)),
  );
  const textOf = (asset: number, units: bigint): string =>
    describeUnits(units, assets.get(asset) ?? { asset, symbol: `asset ${asset}`, decimals: undefined });
  const routes = stored.map(({ asset, isHome, ...route }) => ({
    asset,
    isHome,
    symbol: assets.get(asset)?.symbol ?? "",
    held: textOf(asset, route.held),
    leaving: textOf(asset, route.leaving),
    claimed: textOf(asset, route.claimed),
    limit: textOf(asset, route.size),
    available: textOf(asset, route.level),
    minimum: textOf(asset, route.amountMin),
  }));
  const open = orThrow(await raw.claimsOf({ bridge, from: 0 }), READ).value?.claims ?? [];
  const claims = open.map(({ claim, to, asset, amount, isRefund, isDue, dueMs }) => {
    return { claim, to, amount: textOf(asset, amount), isRefund, isDue, dueInMs: Math.max(0, dueMs - status.disputeMs) };
  });
  return { ...summary, routes, claims };
}
