/** Signs and sends the user's actions in the dashboard's worker. The seed comes with each action and is not kept. */

import type { Done } from "../../../../client/dashboard/session.ts";
import { accountOfRecoveryKey, parseRecoveryKey } from "../../../../client/keys.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { clientOf, type Nodes, plainDoneOf } from "../../../client/dashboard/customers/signed_task.ts";
import { openSubaccount } from "../../../client/market_operations.ts";
import { MarketsContext } from "../../../client/markets/context.ts";
import { margin } from "../../margin/api.ts";
import { requireAsset } from "../../margin/client/proven_asset.ts";
import { lending } from "../api.ts";
import { provenShares } from "../client/proven_shares.ts";
import { sharesFor } from "../client/views.ts";

/** An operation of lending, or margin's `deposit` and `withdraw`, which repay and borrow. A redemption names `grains`, and
 *  gets its shares from proofs (CL62). */
export interface LendingAct {
  readonly name: "supply" | "redeem" | "post" | "release" | "deposit" | "withdraw";
  readonly fields: Values;
}

export interface LendingTask extends LendingAct {
  readonly type: "lending";
  readonly seed: string;
}

export const LENDING_WORDS = {
  "subaccountNotFound noMarginAccount": "You have no collateral yet. Post collateral first.",
  "collateralNotFound poolNotFound": "This asset is not listed for lending. Choose another.",
  badAmount: "That amount is not possible. Enter no more than you have, and at least 10 to supply or redeem.",
  marginTooLow: "Your debt and positions need that as margin. Enter less, or repay first.",
  allowanceUsedUp: "That much cannot leave yet. Enter less, repay what you have borrowed, or wait.",
  tooManyAssets: "You have as many kinds of collateral as an account may. Release one.",
  collateralTooSmall: "Your collateral must be worth at least 1,000. Post more, or release all of it.",
  capReached: "The venue takes no more of this collateral. Post less, or another asset.",
  poolInsolvent: "The pool has lost its money. Wait until the venue has covered the loss.",
  tooManyRedemptions: "You have too many redemptions waiting. Wait until one is paid.",
};

export async function perform({ seed, ...act }: LendingTask, nodes: Nodes): Promise<Done> {
  if (accountOfRecoveryKey(parseRecoveryKey(seed)) === undefined) return { isDone: false, text: "A seed has 64 hex digits." };
  return await plainDoneOf(send(new MarketsContext(clientOf(nodes, { type: "seed", seed }, { orderLinks: true })), act), LENDING_WORDS);
}

async function send(context: MarketsContext, { name, fields }: LendingAct): Promise<Done> {
  const api = name === "deposit" || name === "withdraw" ? margin : lending;
  const subaccount = Number(fields.subaccount);
  const isNew = name === "post" && (await context.subaccount(context.own({ subaccount }))) === undefined;
  const lender = { owner: context.account, asset: Number(fields.asset) };
  if (name === "withdraw") await requireAsset(context.client, { owner: lender.owner, subaccount }, lender.asset);
  const input =
    name === "redeem"
      ? { asset: lender.asset, shares: sharesFor(await provenShares(context.client, lender), Number(fields.grains)) }
      : fields;
  await context.send([...(isNew ? [openSubaccount({ subaccount })] : []), { api, name, input }], { prove: false });
  return { isDone: true, text: "Done." };
}
