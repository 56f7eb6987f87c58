/** A subaccount's money on all shards, and the transfers that bring it where an order or a withdrawal needs it (SH24). */

import type { Input, ModuleOperation } from "../../../client/modules/interface.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { shards as api, HUB } from "../../types/shards/shards.ts";
import type { SubaccountAnswer } from "../market_answers.ts";

/** Amounts are scaled base units. */
export interface ShardHolding {
  readonly shard: number;
  readonly asset: number;
  readonly free: number;
  readonly reserved: number;
}

type Held = Pick<SubaccountAnswer, "holdings" | "shardHoldings"> | undefined;

export const shardHoldingsOf = (held: Held): readonly ShardHolding[] => [
  ...(held?.holdings ?? []).map((each) => ({ ...each, shard: HUB })),
  ...(held?.shardHoldings ?? []),
];

/** By asset, summed over the shards. */
export function totalHoldingsOf(held: Held): readonly Omit<ShardHolding, "shard">[] {
  const totals = new Map<number, Omit<ShardHolding, "shard">>();
  for (const { asset, free, reserved } of shardHoldingsOf(held)) {
    const before = totals.get(asset) ?? { free: 0, reserved: 0 };
    totals.set(asset, { asset, free: before.free + free, reserved: before.reserved + reserved });
  }
  return [...totals.values()].sort((left, right) => left.asset - right.asset);
}

export const transferOf = (
  { number }: Pick<SubaccountId, "number">,
  terms: Omit<Input<typeof api.operations.transfer.fields>, "subaccount" | "toSubaccount"> & { readonly toSubaccount?: number },
): ModuleOperation => ({ api, name: "transfer", input: { subaccount: number, toSubaccount: number, ...terms } });

/** The transfers after which `grains` are free on shard `to`, from the hub first. `missing` is what all shards together lack. On a chain
 *  without shards there are no transfers. */
export function gatheringOf(
  owner: SubaccountId,
  { held, to, asset, grains }: { readonly held: Held } & Readonly<Record<"to" | "asset" | "grains", number>>,
): { readonly transfers: readonly ModuleOperation[]; readonly missing: number } {
  const holdings = shardHoldingsOf(held).filter((each) => each.asset === asset);
  const transfers: ModuleOperation[] = [];
  let missing = Math.max(0, grains - (holdings.find(({ shard }) => shard === to)?.free ?? 0));
  for (const { shard: from, free } of holdings) {
    const part = from === to ? 0 : Math.min(free, missing);
    if (part > 0) transfers.push(transferOf(owner, { from, to, asset, grains: part }));
    missing -= part;
  }
  return { transfers, missing };
}
