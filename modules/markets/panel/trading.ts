/** Signs and sends the user's orders, in the dashboard's worker. The seed comes with each action and is not kept. */

import type { RpcFailure } from "../../../client/http.ts";
import { accountFromSeed } from "../../../client/keys.ts";
import { cancelOrder, deposit, openSubaccount, placeOrder, withdraw } from "../../../client/market_operations.ts";
import { linked } from "../../../client/operations.ts";
import type { Rpc } from "../../../client/rpc.ts";
import { createTrader, type TradeResult } from "../../../client/trader.ts";
import { tryFromHex } from "../../../types/bytes.ts";
import type { ChainId } from "../../../types/ids.ts";
import type { Act, Done } from "./tasks.ts";

/** Result codes that do not name the cause of a failure. */
const FINE: ReadonlySet<string> = new Set(["ok", "linkedOperationFailed"]);

const ADVICE: Readonly<Record<string, string>> = {
  freeTooLow: "too little is free for this; deposit more, or cancel an order",
  fundsTooLow: "the account has less than this",
  accountNotOpen: "the account is not open in this asset",
  orderTooSmall: "the order is worth less than the least one",
  orderNotFound: "the order has ended already",
  subaccountExists: "the node did not know your subaccount yet; deposit again",
  subaccountNotFound: "deposit first",
};

export async function perform(act: Act, { rpc, chainId }: { readonly rpc: Rpc; readonly chainId: ChainId }): Promise<Done> {
  const account = accountFromSeed(tryFromHex(act.seed) ?? new Uint8Array(0));
  if (account === undefined) return { isDone: false, text: "a seed has 64 hex digits" };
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
      const { price, ...order } = act.order;
      return describe(await (price === undefined ? trader.take(order) : trader.send([placeOrder({ ...order, price })])));
    }
    case "cancel":
      return describe(await trader.send([cancelOrder({ market: act.market, id: act.id })]));
    default:
      return act satisfies never;
  }
}

const describeFailure = (failure: RpcFailure): string =>
  failure.type === "refused" ? `${failure.message}; ${failure.advice}` : failure.type;

function describe(result: TradeResult): Done {
  if (result.type === "notSent") return { isDone: false, text: `not sent: ${result.reason}` };
  if (result.type !== "executed" && typeof result.mayHappenUntil === "number")
    return { isDone: false, text: `no result yet: it may still happen until block ${result.mayHappenUntil}` };
  if (result.type === "failed") return { isDone: false, text: `not taken: ${describeFailure(result.failure)}` };
  if (result.type !== "executed") return { isDone: false, text: `not executed: ${result.type}` };
  const { height, codeName, operationCodeNames } = result.status;
  const wrong = (operationCodeNames.length === 0 ? [codeName] : operationCodeNames).find((name) => !FINE.has(name));
  return wrong === undefined
    ? { isDone: true, text: `in block ${height}`, height }
    : { isDone: false, text: `refused: ${ADVICE[wrong] ?? wrong}`, height };
}
