/** Signs and sends the user's orders, in the dashboard's worker. The seed comes with each action and is not kept. */

import { isCause, resultText, spelledOut } from "../../../client/dashboard/explorer/reasons.ts";
import type { RpcFailure } from "../../../client/http.ts";
import { accountFromSeed } from "../../../client/keys.ts";
import { cancelOrder, deposit, openSubaccount, placeOrder, withdraw } from "../../../client/market_operations.ts";
import { linked } from "../../../client/operations.ts";
import type { Rpc } from "../../../client/rpc.ts";
import { createTrader, type TradeResult } from "../../../client/trader.ts";
import { tryFromHex } from "../../../types/bytes.ts";
import type { ChainId } from "../../../types/ids.ts";
import type { Act, Done } from "./tasks.ts";

/** By the name of a result code. */
export type Advice = Readonly<Record<string, string>>;

const HINTS: Advice = {
  freeTooLow: "Deposit more, or cancel an order.",
  subaccountExists: "The node was behind; send it again.",
  subaccountNotFound: "Deposit first.",
};

export async function perform(act: Act, { rpc, chainId }: { readonly rpc: Rpc; readonly chainId: ChainId }): Promise<Done> {
  const account = accountFromSeed(tryFromHex(act.seed) ?? new Uint8Array(0));
  if (account === undefined) return { isDone: false, text: "A seed has 64 hex digits." };
  const trader = createTrader({ rpc, chainId, account, checkpoint: "genesis" });
  switch (act.type) {
    case "identify":
      return { isDone: true, text: account.id };
    case "withdraw":
      return describe(await trader.send([withdraw({ asset: act.asset, grains: act.grains })]));
    case "deposit": {
      const moved = deposit({ asset: act.asset, grains: act.grains });
      const known = await rpc.subaccount({ owner: account.id, number: 0 });
      // A subaccount costs money, so none is opened for a deposit that fails.
      return describe(await trader.send(known.ok ? [moved] : linked([openSubaccount(), moved])));
    }
    case "place": {
      const done = describe(await trader.send([placeOrder(act.order)]));
      return done.isDone ? { ...done, orderId: act.order.id } : done;
    }
    case "cancel":
      return describe(await trader.send([cancelOrder({ market: act.market, id: act.id })]));
    default:
      return act satisfies never;
  }
}

const describeFailure = (failure: RpcFailure): string =>
  failure.type === "refused" ? `${failure.message}; ${failure.advice}` : "the node does not respond.";

/** A page's `own` advice comes before the node's, which is written for programs: the pages open a subaccount with its first deposit. */
export function describe(result: TradeResult, own: Advice = {}): Done {
  const failed = (text: string): Done => ({ isDone: false, text });
  if (result.type === "notSent") return failed(`Not sent: ${spelledOut(result.reason)}.`);
  if (result.type !== "executed" && typeof result.mayHappenUntil === "number")
    return failed(`No result yet. It may still be executed until block ${result.mayHappenUntil}.`);
  if (result.type === "failed") return failed(`Not accepted: ${describeFailure(result.failure)}`);
  if (result.type !== "executed") return failed(`Not executed: ${spelledOut(result.type)}.`);
  const { height, code, codeName, operationCodes, operationCodeNames } = result.status;
  if (code === 0) return { isDone: true, text: `Accepted in block ${height}.` };
  const operations = operationCodes.map((each, position) => ({ code: each, codeName: operationCodeNames[position] }));
  const advice = new Map(Object.entries({ ...HINTS, ...own })).get(operations.find(isCause)?.codeName ?? "") ?? result.status.advice;
  return failed(`${resultText({ code, codeName, operations })}. ${advice ?? ""}`.trimEnd());
}
