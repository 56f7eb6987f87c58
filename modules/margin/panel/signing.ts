/** Signs and sends a trader's actions, in the worker. The key comes with each action, and is not kept beyond it. */

import { signerOf } from "../../../client/dashboard/proof/signer_of.ts";
import type { Node } from "../../../client/dashboard/proof/worker.ts";
import { isNotFound } from "../../../client/http.ts";
import { cancelAllOrders, cancelOrder, deposit, openSubaccount, placeOrder, withdraw } from "../../../client/market_operations.ts";
import { linked, openAccount } from "../../../client/operations.ts";
import type { Rpc } from "../../../client/rpc.ts";
import { createTrader, type Trader } from "../../../client/trader.ts";
import type { AccountId } from "../../../types/ids.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { changesOf, LATEST_REVISION } from "../../../types/revisions.ts";
import { modulesRoute } from "../../../types/rpc/module_routes.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { describe } from "../../markets/panel/trading.ts";
import { margin } from "../api.ts";
import { triggerCallOf, triggerForVersion } from "../client/calls.ts";
import type { Act, Sent, SignedTask, Step } from "./tasks.ts";

interface Sender {
  readonly rpc: Rpc;
  readonly trader: Trader;
  readonly owner: AccountId;
  readonly subaccount: number;
}

const MARGIN_WORDS = { freeTooLow: "Your equity does not cover the margin of this order. Move more to Perpetuals, or trade less." };

/** Actions that overlap share one trader, or they could choose the same nonce. */
const busy = new Map<AccountId, { readonly trader: Trader; users: number }>();

export const identify = (seed: string): AccountId | undefined => signerOf({ type: "seed", seed })?.id;

export async function perform({ key, subaccount, act }: SignedTask, node: Pick<Node, "rpc" | "chainId" | "checkpoint">): Promise<Sent> {
  const { rpc, chainId, checkpoint } = node;
  const account = signerOf(key);
  if (account === undefined) return { isDone: false, text: "A seed has 64 hex digits." };
  const shared = busy.get(account.id) ?? { trader: createTrader({ rpc, chainId, account, checkpoint }), users: 0 };
  busy.set(account.id, shared);
  shared.users++;
  try {
    const sender = { rpc, trader: shared.trader, owner: key.type === "agent" ? key.owner : account.id, subaccount };
    return await (act.type === "trade" ? trade(sender, await supportedBy(rpc, act.groups)) : move(sender, act));
  } finally {
    if (--shared.users === 0) busy.delete(account.id);
  }
}

/** X238: on a chain that cannot reduce an order, it is replaced. */
export async function supportedBy(rpc: Rpc, groups: readonly (readonly Step[])[]): Promise<readonly (readonly Step[])[]> {
  if (!groups.flat().some(({ type }) => type === "reduce")) return groups;
  const [status, catalog] = await Promise.all([rpc.status(), rpc.catalog()]);
  const revision = status.ok && catalog.ok && (catalog.value.version ?? 1) > 1 ? (status.value.revision ?? 0) : 0;
  if (changesOf(Math.min(revision, LATEST_REVISION)).reductionsKeepPriority) return groups;
  const replacing = (step: Step): readonly Step[] =>
    step.type === "reduce"
      ? [
          { type: "cancel", order: step.old },
          { type: "place", order: step.order },
        ]
      : [step];
  return groups.map((steps) => steps.flatMap(replacing));
}

export async function trade(sender: Sender, groups: readonly (readonly Step[])[]): Promise<Sent> {
  const { rpc, trader, owner, subaccount } = sender;
  const version = await versionFor(rpc, groups.flat());
  if (version === undefined) return { isDone: false, text: "The venue did not respond, so nothing was sent. Try again." };
  const result = await trader.send(groups.flatMap((steps) => linked(steps.flatMap((step) => operationsOf(step, { subaccount, version })))));
  const done = describe(result, subaccount === 0 ? {} : MARGIN_WORDS);
  const steps = groups.flat();
  if (done.isDone && steps.every(({ type }) => type.startsWith("cancel"))) return { ...done, text: "Cancelled." };
  const order = steps.find((step) => step.type === "place")?.order;
  if (done.isDone && order === undefined) return { ...done, text: "Saved. It is listed under Open orders." };
  if (!done.isDone || order === undefined || result.type !== "executed") return done;
  const sent = { ...done, text: "The order was sent.", order: { market: order.market, subaccount, id: order.id, price: order.price } };
  // A larger trigger also protects what the order had filled before it was amended. The chain ends the exits that it knows (X264).
  const bracket = steps.flatMap((step) =>
    step.type === "placeTrigger" && step.trigger.size === order.size && !triggerForVersion(step.trigger, version).isExit
      ? [[{ ...step, type: "cancelTrigger" } as const]]
      : [],
  );
  if (bracket.length === 0) return sent;
  // An entry that ends without a fill would leave its take-profit and stop-loss behind, to close some later position.
  const entry = await rpc.order({ owner, number: subaccount, id: order.id, from: result.status.height });
  if (!entry.ok || entry.value.status !== "gone" || entry.value.filledSize > 0) return sent;
  if ((await trade(sender, bracket)).isDone) return sent;
  return { isDone: false, text: "The order was not filled, but its take-profit and stop-loss remain. Cancel them under Open orders." };
}

/** The version of margin, if a step depends on it. Undefined if the node does not say, since a guess could place a weaker stop. */
async function versionFor(rpc: Rpc, steps: readonly Step[]): Promise<number | undefined> {
  if (!steps.some((step) => step.type === "placeTrigger")) return 1;
  const list = await rpc.call(modulesRoute, {}, {});
  return list.ok ? (list.value.modules.find(({ id }) => id === margin.id)?.version ?? 1) : undefined;
}

function operationsOf(step: Step, { subaccount, version }: Readonly<Record<"subaccount" | "version", number>>): readonly Operation[] {
  switch (step.type) {
    case "place":
      return [placeOrder({ ...step.order, subaccount })];
    case "cancel":
      return [cancelOrder({ ...step.order, subaccount })];
    case "reduce":
      return [cancelOrder({ ...step.old, subaccount, keptSize: step.order.size })];
    case "cancelAll":
      return [cancelAllOrders({ subaccount })];
    case "placeTrigger": {
      const { name, input } = triggerCallOf({ ...triggerForVersion(step.trigger, version), subaccount }, version);
      return marginOperation(name, input);
    }
    case "cancelTrigger":
      return marginOperation(step.type, { ...step.trigger, subaccount });
    default:
      return step satisfies never;
  }
}

/** Money between the subaccounts passes through the main account. All is linked, so nothing is opened or paid for a move that fails. */
async function move({ rpc, trader, owner, subaccount }: Sender, { from, to, asset, grains }: Act & { type: "move" }): Promise<Sent> {
  const operations: Operation[] = [];
  if (from !== "main") {
    const [own, genesis] = await Promise.all([rpc.account({ account: owner, asset }, { nonces: 0 }), rpc.genesis()]);
    // CS14: a cold fee account is revived before the transaction runs, so opening it would fail.
    const isClosed = own.ok && own.value.available === undefined && genesis.ok && asset !== genesis.value.genesis.parameters.feeAsset;
    if (isClosed) operations.push(openAccount({ account: owner, asset }));
    operations.push(...(from === "spot" ? [withdraw({ asset, grains })] : marginOperation("withdraw", { subaccount, grains })));
  }
  if (to !== "main") {
    const number = to === "spot" ? 0 : subaccount;
    if (isNotFound(await rpc.subaccount({ owner, number }))) operations.push(openSubaccount({ subaccount: number }));
    operations.push(...(to === "spot" ? [deposit({ asset, grains })] : marginOperation("deposit", { subaccount, asset, grains })));
  }
  return describe(await trader.send(linked(operations)), {
    freeTooLow: "Less than that is available in Spot. Move less, or cancel open orders.",
  });
}

function marginOperation(name: keyof typeof margin.operations, fields: object): readonly Operation[] {
  const layout = margin.operations[name];
  const payload = new Uint8Array(layout.bytes);
  layout.encode(fields as never, payload, 0);
  return encodeLongOperation({ module: margin.id, operation: layout.number, payload });
}
