/** `client.cold` and `client.revive`: an id's cold money with its proofs, and its return to the owner's accounts. */

import type { AccountId } from "../../types/ids.ts";
import type { ProvenLeaf } from "../../types/rent/leaf.ts";
import { rent } from "../../types/rent/rent.ts";
import { type Asset, describeUnits, type ResolveAsset } from "../modules/assets.ts";
import { checkKeys, inputError, orThrow, receiptOrThrow } from "../modules/errors.ts";
import type { OperationOptions, ReadOptions } from "../modules/interface.ts";
import { chainOf, readRpc } from "../modules/reads.ts";
import type { Transactions } from "../modules/send.ts";
import { accountOf, type Session } from "../modules/session.ts";
import { formatUnits } from "../units.ts";
import { findCold, NO_POSITION, positionOf, proveLeaves } from "./cold.ts";
import { isRevived, revivalOf } from "./waking.ts";

export interface ColdOptions extends ReadOptions {
  /** Default: the client's own account. */
  readonly account?: string | undefined;
  /** A symbol or a number. Default: all assets. */
  readonly asset?: string | number | undefined;
}

/** What one evicted account held. */
export interface ColdAmount extends Asset {
  readonly account: AccountId;
  /** A decimal in whole units. Undefined if `decimals` is. */
  readonly amount: string | undefined;
  readonly units: bigint;
  readonly text: string;
  /** Enough to revive it, for as long as the chain lives. */
  readonly leaf: ProvenLeaf;
}

export interface ColdHoldings {
  /** Proven to be unspent, the largest first. */
  readonly amounts: readonly ColdAmount[];
  /** How many nodes were heard. Only one honest node among them makes the list complete. */
  readonly nodes: number;
}

export interface ReviveOptions extends Omit<ColdOptions, "minHeight">, Pick<OperationOptions, "prove" | "feeCap"> {
  /** Leaves that were saved, in place of `account`. No node needs to have them. */
  readonly leaves?: readonly ProvenLeaf[] | undefined;
}

interface Context {
  readonly session: Session;
  readonly transactions: Transactions;
  readonly resolveAsset: ResolveAsset;
}

const LEAVES_PER_TRANSACTION = 32;
const WHAT = { what: "Cold storage could not be read" } as const;

export async function cold(context: Context, options: ColdOptions = {}): Promise<ColdHoldings> {
  checkKeys(options, ["account", "asset", "minHeight", "signal"], 'cold({ account, asset: "USD" })');
  const { leaves, nodes } = orThrow(await findCold(context.session, accountOf(context.session, options.account), options), WHAT);
  return { amounts: await describe(context, await inAsset(context, leaves, options.asset)), nodes };
}

/** Returns what this call has revived. */
export async function revive(context: Context, options: ReviveOptions = {}): Promise<readonly ColdAmount[]> {
  checkKeys(options, ["account", "asset", "leaves", "prove", "feeCap", "signal"], 'revive({ account, asset: "USD" })');
  const { session, transactions } = context;
  const { account, asset, leaves: saved, ...how } = options;
  const { signal } = how;
  const sender = accountOf(session, undefined);
  if (saved !== undefined && account !== undefined) throw inputError("Give `leaves` or `account`, not both.");
  const found = orThrow(
    await findCold(session, accountOf(session, account), { signal, from: saved === undefined ? 0 : NO_POSITION }),
    WHAT,
  );
  const leaves = await inAsset(context, saved === undefined ? found.leaves : await unspentOf(session, saved, { signal }), asset);
  const { feeAsset } = (await chainOf(session)).genesis.parameters;
  const own = leaves.find((leaf) => leaf.account === sender && leaf.asset === feeAsset);
  // L24: a deposit that another leaf gives back is lost while its depositor's fee account is cold.
  const others = leaves
    .filter((leaf) => leaf !== own)
    .sort((left, right) => Number(right.asset === feeAsset) - Number(left.asset === feeAsset));
  const batches = own === undefined ? [] : [[own]];
  while (others.length > 0) batches.push(others.splice(0, LEAVES_PER_TRANSACTION));
  const revived: ProvenLeaf[] = [];
  for (const batch of batches) {
    const terms = { ...how, sealed: false, atomic: false };
    const operations = batch.map(revivalOf);
    const result = await (batch[0] === own
      ? transactions.sendAsIs(operations, { ...terms, nextNonce: found.nextNonce })
      : transactions.send(operations, terms));
    if (!isRevived(result)) receiptOrThrow(result, { subject: "The revival", resume: transactions.resume });
    if (result.type === "executed") revived.push(...batch.filter((_, index) => result.results[index] === "ok"));
    // The next transaction is drafted with a node that must know the account.
    await readRpc(session, (rpc) => rpc.status({ signal }), { signal });
  }
  return describe(context, revived);
}

async function unspentOf(session: Session, saved: readonly ProvenLeaf[], options: ReadOptions): Promise<readonly ProvenLeaf[]> {
  const error = Array.isArray(saved) ? saved.map(rent.operations.revive.check).find((each) => each !== undefined) : "expected a list";
  if (error !== undefined) throw inputError(`\`leaves\`: ${error}`);
  const proven = await proveLeaves(session, [...new Map(saved.map((leaf) => [positionOf(leaf), leaf])).values()], options);
  if (!proven.ok && proven.reason === "wrongRoot")
    throw inputError("A leaf does not match its proof. It was changed, or is another chain's.");
  return orThrow(proven, WHAT).leaves.toSorted((left, right) => Number(right.amount - left.amount));
}

async function inAsset(
  { resolveAsset }: Context,
  leaves: readonly ProvenLeaf[],
  name: ColdOptions["asset"],
): Promise<readonly ProvenLeaf[]> {
  const asset = name === undefined ? undefined : (await resolveAsset(name)).asset;
  return leaves.filter((leaf) => leaf.asset === (asset ?? leaf.asset));
}

function describe({ resolveAsset }: Context, leaves: readonly ProvenLeaf[]): Promise<readonly ColdAmount[]> {
  return Promise.all(
    leaves.map(async (leaf) => {
      const { account, amount: units } = leaf;
      const asset = await resolveAsset(leaf.asset);
      const amount = asset.decimals === undefined ? undefined : formatUnits(units, asset.decimals);
      return { account, ...asset, amount, units, text: describeUnits(units, asset), leaf };
    }),
  );
}
