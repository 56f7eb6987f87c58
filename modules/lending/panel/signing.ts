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

const HINTS = { subaccountNotFound: "Post collateral first.", noMarginAccount: "Post collateral first." };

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
  return describe(await send(isNew ? linked([openSubaccount({ subaccount }), ...slots]) : slots), HINTS);
}
