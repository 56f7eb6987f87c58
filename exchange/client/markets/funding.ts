/** Decides where a spot order's money comes from: the subaccount, its other shards (SH24), or a deposit. */

import { formatAmount } from "../../../client/catalog.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import type { ModuleOperation } from "../../../client/modules/interface.ts";
import { HUB } from "../../../types/markets/root_limits.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import type { TradedAsset } from "../catalog.ts";
import { deposit, openSubaccount } from "../market_operations.ts";
import type { Pretrade } from "../pretrade.ts";
import { gatheringOf, shardHoldingsOf, transferOf } from "../shards/holdings.ts";
import type { MarketsContext } from "./context.ts";
import type { Hold, Unseen } from "./pending_orders.ts";

export interface Need {
  readonly owner: SubaccountId;
  readonly asset: TradedAsset;
  readonly grains: number;
  readonly shard: number;
  /** What may be done for it. X10: an agent never deposits. */
  readonly means: "none" | "transfers" | "deposit";
}

export interface Funding {
  readonly hold: Hold;
  /** SH24: money reaches another shard after that block's matching, so it needs a transaction before the order's. */
  readonly earlier: readonly (Operation | ModuleOperation)[];
  /** In the order's own transaction. */
  readonly before: readonly Operation[];
  /** CL47: how many more operations another order could have needed. */
  readonly spareSlots: number;
  /** In the smallest unit: the account's balance if it was read, and what the client's other orders will deposit of it. */
  readonly available: bigint | undefined;
  readonly promised: bigint;
}

/** CL21: counts the client's pending orders. One that the state may include already counts only if the account can afford that. */
export function planFunding({ owner, asset, grains, shard, means }: Need, state: Pretrade, unseen: Omit<Unseen, "opening">): Funding {
  const { funds, subaccount: held } = state;
  const available = funds && (funds.find((each) => each.asset === asset.asset)?.available ?? 0n);
  function beside(all: readonly Hold[]) {
    const holds = all.filter((each) => each.asset === asset.asset);
    const ofSubaccount = holds.filter(({ subaccount }) => subaccount === owner.number);
    const left = { holdings: [], shardHoldings: freeAfter(held, asset.asset, ofSubaccount) };
    const promised = holds.reduce((sum, { deposited }) => sum + deposited, 0);
    return { ...gatheringOf(owner, { held: left, to: shard, asset: asset.asset, grains }), promised: unitsOf(asset, promised) };
  }
  const [cautious, hopeful] = [beside(unseen.possible), beside(unseen.certain)];
  const canAfford = available === undefined || available > unitsOf(asset, cautious.missing) + cautious.promised;
  const gathering = cautious.missing === 0 || (means === "deposit" && canAfford) ? cautious : hopeful;
  const missing = means === "deposit" ? gathering.missing : 0;
  const isNew = held === undefined;
  const funding = missing > 0 ? depositOf({ subaccount: owner.number, asset, grains: missing, isNew }) : [];
  const earlier: Funding["earlier"][number][] = means === "none" || gathering.missing > missing ? [] : [...gathering.transfers];
  if (shard !== HUB && missing > 0)
    earlier.push(...funding, transferOf(owner, { from: HUB, to: shard, asset: asset.asset, grains: missing }));
  const before = shard === HUB ? funding : [];
  return {
    hold: { subaccount: owner.number, asset: asset.asset, shard, taken: grains - missing, deposited: missing, opens: isNew && missing > 0 },
    earlier,
    before,
    spareSlots: means === "deposit" ? (isNew ? 2 : 1) - before.length : 0,
    available,
    promised: hopeful.promised,
  };
}

/** An order takes from its own shard first, and then as `gatheringOf` does. */
function freeAfter(held: Pretrade["subaccount"], asset: number, holds: readonly Hold[]) {
  const holdings = shardHoldingsOf(held).flatMap((each) => (each.asset === asset ? { ...each } : []));
  for (const hold of holds) {
    let left = hold.taken;
    for (const holding of [...holdings.filter(({ shard }) => shard === hold.shard), ...holdings]) {
      const part = Math.min(left, holding.free);
      holding.free -= part;
      left -= part;
    }
  }
  return holdings;
}

export const unitsOf = ({ grainDigits }: TradedAsset, grains: number): bigint => BigInt(grains) * 10n ** BigInt(grainDigits);

/** The deposit, after the operation that opens the subaccount if it is new. */
export function depositOf(given: {
  readonly subaccount: number;
  readonly asset: TradedAsset;
  readonly grains: number;
  readonly isNew: boolean;
}): readonly Operation[] {
  const { subaccount, asset, grains, isNew } = given;
  return [...(isNew ? [openSubaccount({ subaccount })] : []), deposit({ subaccount, asset: asset.asset, grains })];
}

/** Throws ClientError "fundsTooLow" unless the account can deposit `needed`. Returns whether that takes cold money, which sending must
 *  revive (CS14). With a known balance, no request names the asset. */
export async function requireFunds(
  { client, account }: MarketsContext,
  asset: TradedAsset,
  given: { readonly needed: bigint } & Partial<Pick<Funding, "available" | "promised">>,
): Promise<boolean> {
  const { needed, available: known, promised = 0n } = given;
  // L7: an issuer may overdraw its account.
  if (asset.issuer === account || (known ?? 0n) - promised >= needed) return false;
  const asked = known === undefined ? asset.asset : (await client.chain()).genesis.parameters.feeAsset;
  const { available = 0n, lease } = await client.read((rpc) => rpc.account({ account, asset: asked }, { nonces: 0 }));
  const open = (known ?? available) - promised;
  if (open >= needed) return false;
  const cold = lease === undefined ? [] : (await client.cold({ asset: asset.asset })).amounts;
  const all = cold.reduce((sum, { units }) => sum + units, open);
  if (all >= needed) return true;
  const beside = promised > 0n ? " beside the deposits of its pending orders" : "";
  throw notSent(
    "fundsTooLow",
    `This needs a deposit of ${formatAmount(asset, needed)}, and the account has ${formatAmount(asset, all)}${beside}.`,
  );
}

/** With the name of the result code that the ledger would have returned. */
export const notSent = (reason: string, advice: string): ClientError => new ClientError(advice, { type: "notSent", reason, advice });
