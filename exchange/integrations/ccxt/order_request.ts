/** Reads the arguments of CCXT's `createOrder`, and order ids. A parameter that it does not know is refused, since ignoring it could send
 *  another order than the bot means. */

import { show } from "../../../client/modules/errors.ts";
import type { OrderMode } from "../../../types/markets/market_operation.ts";
import type { Side } from "../../../types/markets/terms.ts";
import { meantHint } from "../../../types/near.ts";
import { flagOf } from "../../modules/margin/client/context.ts";
import { chainIdOf, TRIGGER_ID_MAX } from "../orders/ids.ts";
import type { OrderName } from "../orders/sent_orders.ts";
import type { Terms } from "../orders/terms.ts";
import { Refusal } from "./errors.ts";
import type { Params } from "./library.ts";

export type Decimal = number | string;

export interface OrderArguments {
  readonly type: string;
  readonly side: string;
  readonly amount: Decimal | undefined;
  readonly price: Decimal | undefined;
  readonly params: Params;
}

export interface OrderRequest extends Pick<Terms, "side" | "isReduceOnly"> {
  readonly clientOrderId: string | undefined;
  readonly type: "limit" | "market";
  readonly mode: OrderMode;
  readonly amount: Decimal;
  /** Undefined for a market order. */
  readonly price: Decimal | undefined;
  readonly slippagePpm: number | undefined;
  readonly followsPosition: boolean | undefined;
  readonly trigger: { readonly kind: "stop" | "takeProfit"; readonly price: Decimal } | undefined;
}

export const TIME_IN_FORCE: Readonly<Record<OrderMode, string>> = {
  limit: "GTC",
  immediateOrCancel: "IOC",
  fillOrKill: "FOK",
  postOnly: "PO",
};
export const TRIGGER_PRICES = ["triggerPrice", "stopPrice", "stopLossPrice", "takeProfitPrice"];

const PARAMS = [
  ...TRIGGER_PRICES,
  "triggerDirection",
  "timeInForce",
  "postOnly",
  "reduceOnly",
  "followsPosition",
  "clientOrderId",
  "slippage",
  "subaccount",
];
export const TRIGGER_PREFIX = "trigger-";

export const isGiven = (value: unknown): boolean => value !== undefined && value !== null;

export function readOrder({ type: givenType, side: givenSide, amount, price, params: given }: OrderArguments): OrderRequest {
  const params = Object.fromEntries(Object.entries(given).filter(([, value]) => isGiven(value)));
  const unknown = Object.keys(params).find((key) => !PARAMS.includes(key));
  if (unknown !== undefined)
    throw new Refusal("NotSupported", `has no order parameter ${show(unknown)}${meantHint(unknown, PARAMS)}. It has ${PARAMS.join(", ")}.`);
  const [type, side] = [String(givenType).toLowerCase(), String(givenSide).toLowerCase()];
  if (type !== "limit" && type !== "market") throw invalid(`needs the type "limit" or "market", not ${show(givenType)}.`);
  if (side !== "buy" && side !== "sell") throw invalid(`needs the side "buy" or "sell", not ${show(givenSide)}.`);
  if (type === "limit" && !isGiven(price)) throw new Refusal("ArgumentsRequired", "needs a price for a limit order.");
  const trigger = triggerIn(params, side);
  const isClosing = "stopLossPrice" in params || "takeProfitPrice" in params;
  const slippage = params.slippage === undefined ? undefined : Number(positiveOf(params.slippage, "slippage"));
  if (slippage !== undefined && slippage >= 1) throw invalid("needs a fraction as `slippage`, such as 0.01 for 1%.");
  return {
    type,
    side,
    mode: modeIn(params, { canRest: type === "limit", isTrigger: trigger !== undefined }),
    amount: positiveOf(amount, "amount"),
    price: type === "limit" ? positiveOf(price, "price") : undefined,
    slippagePpm: slippage === undefined ? undefined : Math.round(slippage * 1_000_000),
    trigger,
    isReduceOnly: flagOf(params.reduceOnly as boolean | undefined, "reduceOnly") ?? isClosing,
    followsPosition: flagOf(params.followsPosition as boolean | undefined, "followsPosition"),
    clientOrderId: clientOrderIdIn(params),
  };
}

function modeIn(params: Params, { canRest, isTrigger }: Readonly<Record<"canRest" | "isTrigger", boolean>>): OrderMode {
  const isPostOnly = flagOf(params.postOnly as boolean | undefined, "postOnly") === true;
  const name = String(params.timeInForce ?? "GTC").toUpperCase();
  const named = (Object.keys(TIME_IN_FORCE) as OrderMode[]).find((mode) => TIME_IN_FORCE[mode] === name);
  if (named === undefined) throw invalid(`needs GTC, IOC, FOK or PO as \`timeInForce\`, not ${show(params.timeInForce)}.`);
  if (isPostOnly && named !== "limit" && named !== "postOnly") throw invalid(`cannot combine \`postOnly\` with ${name}.`);
  const mode = isPostOnly ? "postOnly" : named;
  if (mode === "postOnly" && (!canRest || isTrigger)) throw invalid("needs a limit order without a trigger price for `postOnly`.");
  if (mode === "fillOrKill" && isTrigger) throw invalid("cannot combine a trigger price with FOK.");
  return mode === "limit" && !canRest ? "immediateOrCancel" : mode;
}

/** The kind never follows from the present mark: a stop whose price has just been passed would become a take-profit order. */
function triggerIn(params: Params, side: Side): OrderRequest["trigger"] {
  const [name, ...more] = TRIGGER_PRICES.filter((key) => key in params);
  if (name === undefined) return undefined;
  if (more.some((key) => key !== "stopPrice" || params[key] !== params[name]))
    throw invalid(`takes only one of ${TRIGGER_PRICES.join(", ")}.`);
  const price = positiveOf(params[name], name);
  if (name === "stopLossPrice" || name === "takeProfitPrice") return { kind: name === "stopLossPrice" ? "stop" : "takeProfit", price };
  const ofStop = side === "buy" ? "ascending" : "descending";
  const { triggerDirection = ofStop } = params;
  if (triggerDirection !== "ascending" && triggerDirection !== "descending")
    throw invalid(`needs "ascending" or "descending" as \`triggerDirection\`, not ${show(triggerDirection)}.`);
  return { kind: triggerDirection === ofStop ? "stop" : "takeProfit", price };
}

function positiveOf(value: unknown, name: string): Decimal {
  const isDecimal = typeof value === "number" || (typeof value === "string" && /^\d*\.?\d+$/.test(value));
  if (isDecimal && Number(value) > 0 && Number.isFinite(Number(value))) return value;
  throw invalid(`needs a number above 0 as \`${name}\`, not ${show(value)}.`);
}

const invalid = (message: string): Refusal => new Refusal("InvalidOrder", message);

export const clientOrderIdIn = ({ clientOrderId }: Params): string | undefined =>
  isGiven(clientOrderId) && clientOrderId !== "" ? String(clientOrderId) : undefined;

export const idTextOf = ({ isTrigger, id }: Omit<OrderName, "account">): string => `${isTrigger ? TRIGGER_PREFIX : ""}${id}`;

/** What an `id`, or without one `params.clientOrderId`, may name. */
export function idsNamedBy(id: unknown, params: Params): readonly Omit<OrderName, "account">[] {
  const clientOrderId = clientOrderIdIn(params);
  if ((!isGiven(id) || id === "") && clientOrderId !== undefined)
    return [false, true].map((isTrigger) => ({ isTrigger, id: chainIdOf(clientOrderId, { isTrigger }) }));
  if (!isGiven(id) || id === "") throw new Refusal("ArgumentsRequired", "needs the id of an order, or `clientOrderId`.");
  const isTrigger = String(id).startsWith(TRIGGER_PREFIX);
  const digits = String(id).slice(isTrigger ? TRIGGER_PREFIX.length : 0);
  const isValid = /^\d+$/.test(digits) && Number(digits) < (isTrigger ? TRIGGER_ID_MAX : 2 ** 53);
  return isValid ? [{ isTrigger, id: Number(digits) }] : [];
}
