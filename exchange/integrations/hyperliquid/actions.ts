/** The signed requests of `/exchange`. Each schema lists its fields in the order in which Hyperliquid hashes them, and refuses others,
 *  because an option that is ignored would change an order's meaning. */

import { z } from "zod";
import { address, cloid, entryOf, LIMITS, parse, Refused, whole } from "./requests.ts";

const decimal = z.string().regex(/^\d{1,20}(\.\d{1,20})?$/, "expected a decimal in a string");
const text = z.string().max(128);
const batchOf = <Item extends z.ZodType>(item: Item) => z.array(item).min(1).max(LIMITS.batch);
const actionOf = <const Type extends string, Shape extends z.ZodRawShape>(type: Type, shape: Shape) =>
  z.strictObject({ type: z.literal(type), ...shape });

const limit = z.strictObject({ tif: z.enum(["Alo", "Ioc", "Gtc", "FrontendMarket"]) });
const trigger = z.strictObject({ isMarket: z.boolean(), triggerPx: decimal, tpsl: z.enum(["tp", "sl"]) });
const order = z.strictObject({
  a: whole,
  b: z.boolean(),
  p: decimal,
  s: decimal,
  r: z.boolean(),
  t: z.union([z.strictObject({ limit }), z.strictObject({ trigger })], "expected a limit with Alo, Ioc or Gtc, or a trigger"),
  c: cloid.nullish(),
});
const change = { oid: z.union([whole, cloid]), order };
/** Asks for a faster cancel. All cancels take the chain's urgent path. */
const f = z.boolean().nullish();

const ACTIONS = {
  order: actionOf("order", {
    orders: batchOf(order),
    grouping: z.enum(["na", "normalTpsl", "positionTpsl"], "expected na, normalTpsl or positionTpsl; priority fees are not supported"),
    builder: z.strictObject({ b: address, f: whole }).nullish(),
  }),
  cancel: actionOf("cancel", { cancels: batchOf(z.strictObject({ a: whole, o: whole })), f }),
  cancelByCloid: actionOf("cancelByCloid", { cancels: batchOf(z.strictObject({ asset: whole, cloid })), f }),
  modify: actionOf("modify", change),
  batchModify: actionOf("batchModify", { modifies: batchOf(z.strictObject(change)) }),
  updateLeverage: actionOf("updateLeverage", { asset: whole, isCross: z.boolean(), leverage: whole }),
  scheduleCancel: actionOf("scheduleCancel", { time: whole.nullish() }),
  setReferrer: actionOf("setReferrer", { code: text }),
  approveBuilderFee: actionOf("approveBuilderFee", {
    hyperliquidChain: text,
    signatureChainId: z.string().regex(/^0x[\da-f]{1,16}$/i),
    maxFeeRate: text,
    builder: address,
    nonce: whole,
  }),
};

export type WireOrder = z.output<typeof order>;
export type Action = z.output<(typeof ACTIONS)[keyof typeof ACTIONS]>;
export type ActionOf<Type> = Extract<Action, { readonly type: Type }>;

const scalar = z
  .string()
  .regex(/^0x[\da-f]{1,64}$/i, "expected 0x and up to 64 hex digits")
  .transform(BigInt);
const envelope = z.object({
  action: z.unknown(),
  nonce: whole,
  signature: z.object({ r: scalar, s: scalar }),
  vaultAddress: z.null("vaults and subaccounts are not supported").optional(),
  expiresAfter: whole.nullish(),
});

export type SignedAction = z.output<typeof envelope> & { readonly action: Action };

const MOVES_MONEY = /^(withdraw3|usdSend|spotSend|sendAsset|cDeposit|cWithdraw|tokenDelegate|createVault|\w{1,32}Transfer)$/;
export const NO_ISOLATED_MARGIN = "Isolated margin is not supported by this Sealstone gateway. Use cross margin.";

/** HG10. Throws Refused. */
export function parseAction(json: unknown): SignedAction {
  const request = parse(envelope, json, "request");
  const { type } = Object(request.action) as { readonly type?: unknown };
  if (typeof type === "string" && MOVES_MONEY.test(type))
    throw new Refused(`The action ${type} is not supported: this Sealstone gateway has only agents' keys, which cannot move money.`);
  if (type === "updateIsolatedMargin") throw new Refused(`The action ${type} is refused. ${NO_ISOLATED_MARGIN}`);
  const schema = entryOf<z.ZodType<Action>>(ACTIONS, request.action, "action");
  return { ...request, action: parse(schema, request.action, `action ${type}`) };
}
