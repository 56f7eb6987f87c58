/** Signs and sends the user's actions in the dashboard's worker. The seed comes with each action and is not kept. */

import type { Node } from "../../../client/dashboard/proof/worker.ts";
import type { Done } from "../../../client/dashboard/session.ts";
import { accountOfRecoveryKey, parseRecoveryKey } from "../../../client/keys.ts";
import { openSubaccount } from "../../../client/market_operations.ts";
import { linked } from "../../../client/operations.ts";
import { createTrader } from "../../../client/trader.ts";
import type { Layout, Values } from "../../../types/modules/declaration.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { margin } from "../../margin/api.ts";
import { describe } from "../../markets/panel/trading.ts";
import { lending } from "../api.ts";

/** An operation of lending, or margin's `deposit` and `withdraw`, which repay and borrow. */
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

export async function perform({ seed, name, fields }: LendingTask, { rpc, chainId }: Pick<Node, "rpc" | "chainId">): Promise<Done> {
  const account = accountOfRecoveryKey(parseRecoveryKey(seed));
  if (account === undefined) return { isDone: false, text: "A seed has 64 hex digits." };
  const api = name === "deposit" || name === "withdraw" ? margin : lending;
  const layout = (api.operations as Readonly<Record<string, Layout>>)[name] as Layout;
  const payload = new Uint8Array(layout.bytes);
  layout.encode(fields, payload, 0);
  const slots = encodeLongOperation({ module: api.id, operation: layout.number, payload });
  const subaccount = Number(fields.subaccount);
  const isNew = name === "post" && !(await rpc.subaccount({ owner: account.id, number: subaccount })).ok;
  const { send } = createTrader({ rpc, chainId, account, checkpoint: "genesis" });
  return describe(await send(isNew ? linked([openSubaccount({ subaccount }), ...slots]) : slots), LENDING_WORDS);
}
