/** Sends operations that are given in ticks, lots and scaled base units, and prints their result codes. A failed operation is a result, not
 *  an error. */

import { MAY_BE_PUBLIC } from "../../../../client/exposure.ts";
import {
  type AccountId,
  type Answer,
  createTrader,
  type MarketInfo,
  type SubaccountAnswer,
  type TradeResult,
  type Trader,
} from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { clientOf, orFail, sent } from "../../../../command/sdk/client.ts";
import type { Ending } from "../../../../command/sdk/commands.ts";
import { answered, type NodeChoice } from "../../../../command/sdk/node_option.ts";
import { exitCodeOfStatus, poll } from "../../../../command/sdk/outcome.ts";
import { readSigner } from "../../../../command/sdk/testnet_account.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { orUndefined } from "../../../client/markets/context.ts";
import { orderViewOf } from "../../../client/markets/views.ts";
import { readMarkets } from "../../../client/terms.ts";
import { marketRpcOf } from "../../../command/sdk/catalog.ts";
import { catalogToShow, print } from "../../../command/sdk/trading.ts";
import type { Trading } from "./options.ts";
import * as raw from "./raw_text.ts";
import { describeOutcome } from "./text.ts";

interface Sending {
  readonly by: (trader: Trader, account: AccountId) => Promise<TradeResult>;
  /** A new order, whose outcome is printed too. */
  readonly order?: { readonly id: number; readonly market: number };
}

const NOT_FOUND_POLLING = { countMax: 40, pauseMs: 50 };

export async function sendRaw(options: Trading, ending: Ending, { by, order }: Sending): Promise<void> {
  const account = await readSigner(options);
  const rpc = marketRpcOf(options);
  const { chainId, genesis } = answered(await rpc.genesis(), options);
  const { feeAsset: asset } = genesis.parameters;
  const { nonces, lease } = answered(await rpc.account({ account: account.id, asset }, { nonces: 0 }), options);
  // CS14: orders go on resting while their owner is cold.
  const revived = lease === "closed" ? await sent(clientOf(options, account).revive({ asset, prove: false })) : [];
  // The trader would try until its transaction expires, since the account may still be opened.
  if (nonces === undefined && revived.length === 0)
    throw usageFailure(`not sent: account ${account.id} is not open in asset ${asset}, in which fees are paid; check the seed, or fund it`);
  // Read before sending, so that a failure here cannot hide a result.
  const market = order && (await catalogToShow(options))?.markets.find((each) => each.market === order.market);
  const result = await by(createTrader({ rpc, chainId, account, checkpoint: "genesis" }), account.id);
  if (result.type !== "executed") throw raw.failureOfTrade(result, options.node);
  const { height, code, codeName, operationCodeNames } = result.status;
  ending.exitCode = exitCodeOfStatus({ code });
  const own = { owner: account.id, number: options.subaccount };
  // The order is placed, so a read that fails only leaves its outcome unknown.
  const agent = order && code === 0 ? orUndefined(await rpc.agent(account.id)) : undefined;
  const name = order && agent && { ...((agent.ok && agent.value?.serves) || own), id: order.id };
  // Until the node has indexed this block, it may return an earlier order with the same id.
  const isOfThisBlock = (status: { readonly height: number }): boolean => status.height >= height;
  const outcome = name && agent?.ok ? await found(() => rpc.order(name), isOfThisBlock) : undefined;
  const described =
    name && outcome && (market ? describeOutcome(market, orderViewOf(market, name.id, outcome)) : raw.describeOutcome(name.id, outcome));
  const became = name === undefined ? "" : `; ${described ?? `order ${name.id} was accepted`}`;
  const advice = operationCodeNames.flatMap((each) => (each === "ok" || each === "linkedOperationFailed" ? [] : `\n${raw.adviceOn(each)}`));
  const minimum = order && operationCodeNames.includes("orderTooSmall") ? await describeMinimum(market ?? order.market, options) : "";
  const warning = result.mayBePublic && operationCodeNames.length === 0 ? `\n${MAY_BE_PUBLIC}` : "";
  const reported = { height, code, codeName, operationCodeNames, ...(order === undefined ? {} : { id: order.id, order: outcome ?? null }) };
  print(
    options,
    reported,
    `${operationCodeNames.join(", ") || codeName} at height ${height}${became}${advice.join("")}${minimum}${warning}`,
  );
}

/** The node indexes an order a moment after its block, and can prove a trade a few blocks later. */
export async function found<Value>(ask: () => Promise<Answer<Value>>, isMeant = (_: Value): boolean => true): Promise<Value | undefined> {
  const isDone = (answer: Answer<Value>): boolean => answer.ok && isMeant(answer.value);
  const answer = await poll(ask, { isDone, ...NOT_FOUND_POLLING });
  return answer.ok && isDone(answer) ? answer.value : undefined;
}

/** X10: the subaccount that an agent trades for. Undefined if the account is not an agent. */
export async function servedBy(account: AccountId, options: NodeChoice): Promise<SubaccountId | undefined> {
  return answered(orUndefined(await marketRpcOf(options).agent(account)), options)?.serves;
}

/** The market of an open order of `own`, or of the subaccount that its owner serves, in a state that includes `minHeight`. */
export async function marketOfOrder(
  own: SubaccountId,
  { id, minHeight }: { readonly id: number; readonly minHeight: number },
  options: Trading,
): Promise<number | undefined> {
  const client = clientOf(options);
  const agent = await orFail(readMarkets(client, async (rpc) => orUndefined(await rpc.agent(own.owner)), { minHeight }));
  const held = await orFail(readMarkets(client, async (rpc) => orUndefined(await rpc.subaccount(agent?.serves ?? own)), { minHeight }));
  return held?.orders.find((order) => order.id === id)?.market;
}

/** Undefined if it is not open. */
export async function findSubaccount(id: SubaccountId, options: NodeChoice): Promise<SubaccountAnswer | undefined> {
  return answered(orUndefined(await marketRpcOf(options).subaccount(id)), options);
}

async function describeMinimum(market: MarketInfo | number, options: NodeChoice): Promise<string> {
  if (typeof market !== "number")
    return ` In ${market.symbol} the minimum is ${market.minimum} ${market.quote.symbol}, and --size counts lots of ${market.lotSize} ${market.base.symbol}.`;
  const listed = await marketRpcOf(options).markets();
  const terms = listed.ok ? listed.value.markets.find((each) => each.market === market) : undefined;
  return terms === undefined ? "" : ` ${raw.leastOrderIn(terms)}`;
}
