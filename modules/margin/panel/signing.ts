/** Proves positions, and signs and sends the user's actions, in the dashboard's worker. The seed comes with each action and is not kept. */

import type { Verdict } from "../../../client/dashboard/proof/questions.ts";
import type { Node } from "../../../client/dashboard/proof/worker.ts";
import { accountFromSeed } from "../../../client/keys.ts";
import { cancelOrder, openSubaccount, placeOrder } from "../../../client/market_operations.ts";
import { verifyTableProof } from "../../../client/modules/table_proof.ts";
import { linked } from "../../../client/operations.ts";
import { createTrader } from "../../../client/trader.ts";
import { fromHex } from "../../../types/bytes.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { tableRoutesOf } from "../../../types/rpc/module_routes.ts";
import type { Done } from "../../markets/panel/tasks.ts";
import { describe } from "../../markets/panel/trading.ts";
import { margin } from "../api.ts";
import type { MarginTask, PositionQuestion } from "./tasks.ts";

const HINTS = {
  freeTooLow: "Equity does not cover the initial margin. Deposit more, or trade less.",
  subaccountNotFound: "Deposit margin first.",
};

export async function provePosition({ type: _, ...key }: PositionQuestion, { call, light }: Node): Promise<Verdict<number>> {
  const table = margin.tables.positions;
  const shown = await call(tableRoutesOf(margin, table).prove, { ...key, fast: 1 });
  if (!shown.ok) return { ok: false, reason: shown.failure.type === "refused" ? "notCertified" : "unanswered" };
  const certified = await light.verifyStateRoot(shown.value);
  if (!certified.ok) return certified;
  const verdict = verifyTableProof({ api: margin, table, key, root: certified.value, proof: shown.value.proof ?? new Uint8Array(0) });
  if (verdict.ok) return { ...certified, value: Number(verdict.value?.long ?? 0) - Number(verdict.value?.short ?? 0) };
  return { ok: false, reason: verdict.reason === "malformed" || verdict.reason === "wrongDeclaration" ? "malformedProof" : verdict.reason };
}

export async function perform({ seed, subaccount, act }: MarginTask, { rpc, chainId }: Pick<Node, "rpc" | "chainId">): Promise<Done> {
  const account = accountFromSeed(fromHex(seed));
  if (account === undefined) return { isDone: false, text: "A seed has 64 hex digits." };
  const { send } = createTrader({ rpc, chainId, account, checkpoint: "genesis" });
  if (act.type === "cancel") return describe(await send([cancelOrder({ subaccount, market: act.market, id: act.id })]), HINTS);
  if (act.type === "place") {
    const done = describe(await send([placeOrder({ ...act.order, subaccount })]), HINTS);
    return done.isDone ? { ...done, orderId: act.order.id } : done;
  }
  const isNew = act.type === "deposit" && !(await rpc.subaccount({ owner: account.id, number: subaccount })).ok;
  const layout = margin.operations[act.type];
  const payload = new Uint8Array(layout.bytes);
  layout.encode({ ...act.fields, subaccount } as never, payload, 0);
  const slots = encodeLongOperation({ module: margin.id, operation: layout.number, payload });
  return describe(await send(isNew ? linked([openSubaccount({ subaccount }), ...slots]) : slots), HINTS);
}
