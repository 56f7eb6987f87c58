/** Signs and sends a trader's actions through the SDK's client, in the worker. The key comes with each action, and is not kept beyond it. */

import { signerOf } from "../../../../client/dashboard/proof/signer_of.ts";
import { type Client, createClient } from "../../../../client/modules/client.ts";
import { inputError, orThrow } from "../../../../client/modules/errors.ts";
import { ownOpening } from "../../../../client/modules/own_opening.ts";
import { encodeOperations } from "../../../../client/modules/transactions.ts";
import { moduleVersion } from "../../../../client/modules/versions.ts";
import type { Signer } from "../../../../client/signer.ts";
import { hedgeOf } from "../../../../crypto/sealing/hedge.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { doneOf, type Nodes, plainDoneOf } from "../../../client/dashboard/customers/signed_task.ts";
import { cancelAllOrders, cancelOrder, deposit, openSubaccount, withdraw } from "../../../client/market_operations.ts";
import { nearProven } from "../../../client/market_preview.ts";
import { MarketsContext } from "../../../client/markets/context.ts";
import { featuresOf } from "../../../client/markets/features.ts";
import { provenMarks } from "../../../client/markets/proven_marks.ts";
import { isReduction } from "../../../client/markets/reduction.ts";
import { readMarkets } from "../../../client/terms.ts";
import { margin } from "../api.ts";
import { FOR_AMENDING, FOR_PLACING, unusedExitsOf } from "../client/earlier_chains.ts";
import { exitsOf } from "../client/exits.ts";
import { type Placed, placedOfOrder, placedOfTrigger, storedTriggerOf } from "../client/order_terms.ts";
import { PendingEntries } from "../client/pending_entries.ts";
import { cancelTriggerOf, type Operations, type Plan, planChange, planPlacement, type Rules, sealingOf } from "../client/planner.ts";
import { requireAsset } from "../client/proven_asset.ts";
import { provenPlaced, provenTrigger } from "../client/proven_terms.ts";
import type { Act, Sent, SignedTask, Step } from "./tasks.ts";

interface Sender {
  readonly context: MarketsContext;
  readonly owner: AccountId;
  readonly subaccount: number;
}

interface Connection {
  readonly client: Client;
  /** Those of the actions that are under way. */
  readonly signers: Set<Signer>;
  /** C5: resolves when the client has its secret. */
  readonly hedged: Promise<void>;
}

const MARGIN_WORDS = { freeTooLow: "Your equity does not cover the margin of this order. Move more to Perpetuals, or trade less." };
const FAR_TEXT = "The price that is shown is far from the proven one. Try again, or use a limit order.";
const MOVE_WORDS = { freeTooLow: "Less than that is available in Spot. Move less, or cancel open orders." };

/** A key keeps its client, which knows the working node, the sealing key and the block of the last action. */
const connections = new WeakMap<Nodes, Map<string, Connection>>();

const entriesOf = new WeakMap<Client, PendingEntries>();

export const identify = (seed: string): AccountId | undefined => signerOf({ type: "seed", seed })?.id;

export async function perform(task: SignedTask, nodes: Nodes): Promise<Sent> {
  const signer = signerOf(task.key);
  if (signer === undefined) return { isDone: false, text: "A seed has 64 hex digits." };
  const { client, signers, hedged } = connectionOf(nodes, signer);
  signers.add(signer);
  try {
    await hedged;
    return await performWith(client, task);
  } finally {
    signers.delete(signer);
  }
}

/** `client` signs with the key of the task. */
export function performWith(client: Client, { key, subaccount, act }: SignedTask): Promise<Sent> {
  const context = new MarketsContext(client);
  const sender = { context, owner: key.type === "agent" ? key.owner : context.account, subaccount };
  return act.type === "move"
    ? plainDoneOf(move(sender, act), MOVE_WORDS)
    : doneOf(tradeInTurn(sender, act.groups), subaccount === 0 ? {} : MARGIN_WORDS);
}

function connectionOf(nodes: Nodes, first: Signer): Connection {
  const { id, signingKey } = first;
  const byKey = connections.get(nodes) ?? new Map<string, Connection>();
  const known = byKey.get(`${id} ${signingKey}`);
  if (known !== undefined) return known;
  const signers = new Set<Signer>();
  const sign: Signer["sign"] = (message) => {
    const [signer] = signers;
    assert(signer !== undefined, "the client signs only during an action");
    return signer.sign(message);
  };
  // C5: an agent's key cannot be read, so the secret is half of a signature that nobody else sees.
  let secret: Uint8Array;
  const hedged = Promise.resolve(first.sign(new TextEncoder().encode("sls/hedge-secret/1"))).then((signature) => {
    secret = new Uint8Array(signature).subarray(32);
  });
  const hedge: Signer["hedge"] = (input) => hedgeOf(secret)(input);
  const { urls, chainId, checkpoint } = nodes;
  const connection = {
    client: createClient({ url: urls, chainId, checkpoint, account: { id, signingKey, sign, hedge } }),
    signers,
    hedged,
  };
  connections.set(nodes, byKey.set(`${id} ${signingKey}`, connection));
  return connection;
}

/** OM16: a trigger that is new or grows waits for the orders of earlier actions, unless it is encrypted with one of its own. */
async function tradeInTurn(sender: Sender, groups: readonly (readonly Step[])[]): Promise<Sent> {
  const { client } = sender.context;
  const entries = entriesOf.get(client) ?? new PendingEntries();
  entriesOf.set(client, entries);
  const steps = groups.flat();
  const changes = steps.flatMap((step) => (step.type === "amend" ? step.change : []));
  if (steps.some(({ type }) => type === "place") || changes.some(({ next }) => next.trigger === undefined))
    return entries.add(trade(sender, groups));
  if (steps.some(({ type }) => type === "placeTrigger") || changes.some(({ old, next }) => next.size > old.size)) await entries.ended();
  return trade(sender, groups);
}

async function trade(sender: Sender, groups: readonly (readonly Step[])[]): Promise<Sent> {
  const { context, owner, subaccount } = sender;
  const rules = await rulesFor(context, groups.flat());
  const proven = await Promise.all(groups.map((steps) => Promise.all(steps.map((step) => provenStepOf(sender, step)))));
  const planned = proven.map((steps) => steps.map((step) => planOf(step, subaccount, rules)));
  const slots = planned.flatMap((group) => linkedSlotsOf(group.flatMap(({ operations }) => operations)));
  const plans = planned.flat().filter((each): each is Plan => "after" in each);
  const placed = plans.flatMap(({ after, isInPlace }) => (isInPlace ? [] : after));
  const urgent = plans.length === 0 && planned.flat().length === 1;
  const { height } = await context.send(slots, { atomic: false, prove: false, sealed: sealingOf(placed), urgent });
  if (plans.length === 0) return { isDone: true, text: "Cancelled." };
  const order = placed.find(({ trigger }) => trigger === undefined);
  if (order === undefined) return { isDone: true, text: "Saved. It is listed under Open orders." };
  const { market, id, price } = order;
  const sent = { isDone: true, text: "The order was sent.", order: { market, subaccount, id, price } };
  const triggers = plans.flatMap(({ after, exits }) => (after.trigger === undefined ? exits : storedTriggerOf(after)));
  const cancels = unusedExitsOf(order, triggers).map((trigger): Step[] => [{ type: "cancelTrigger", trigger }]);
  if (cancels.length === 0) return sent;
  // An entry that ends without a fill would leave its take-profit and stop-loss behind, to close some later position.
  const entry = await readMarkets(context.client, (rpc) => rpc.order({ owner, number: subaccount, id, from: height })).catch(
    () => undefined,
  );
  if (entry === undefined)
    return { ...sent, text: "The order was sent, but its result is unknown. If it was not filled, cancel its take-profit and stop-loss." };
  if (entry.status !== "gone" || entry.filledSize > 0 || (await doneOf(trade(sender, cancels))).isDone) return sent;
  return { isDone: false, text: "The order was not filled, but its take-profit and stop-loss remain. Cancel them under Open orders." };
}

/** CL60: a change signs terms that the trader has not entered, and so do the exits that it resizes. */
async function provenStepOf({ context: { client }, owner, subaccount }: Sender, step: Step): Promise<Step> {
  if (step.type === "place" && step.reference !== undefined && client.provesTerms) {
    // CL61: the form may have derived the size from this price too, so a tighter limit would not be enough.
    const { order, reference } = step;
    if (nearProven(order.side, reference, (await provenMarks(client)).prices.get(order.market)) !== reference) throw inputError(FAR_TEXT);
  }
  if (step.type !== "amend" || !client.provesTerms) return step;
  const { account, change } = step;
  const proving = { client, module: client.use(margin).margin };
  const keptOf = ({ market, side, price, mode, isReduceOnly, tillMs, trigger, persists, followsPosition, entryId }: Placed): string =>
    [market, side, price, mode, isReduceOnly, tillMs, trigger?.kind, trigger?.price, persists, followsPosition, entryId].join();
  if (keptOf(await provenPlaced(proving, owner, { ...change.old, subaccount })) !== keptOf(change.old))
    throw inputError("The order is no longer as it was shown. Look at it again.");
  const exits = change.old.trigger === undefined && change.next.size !== change.old.size ? exitsOf(change.old, account.triggers) : [];
  const triggers = account.triggers.map(async (each) =>
    exits.includes(each) ? provenTrigger(proving, { owner, subaccount }, each) : each,
  );
  return { ...step, account: { ...account, triggers: await Promise.all(triggers) } };
}

/** A rule is read only if a step depends on it. A failed read fails the action, since a guess could place a weaker stop. */
async function rulesFor(context: MarketsContext, steps: readonly Step[]): Promise<Rules> {
  const mayShrink = steps.some((step) => step.type === "amend" && isReduction(step.change.old, step.change.next));
  const hasTriggers = steps.some(
    (step) =>
      step.type === "placeTrigger" || (step.type === "amend" && (step.change.old.trigger ?? step.account.triggers[0]) !== undefined),
  );
  const [features, marginVersion] = await Promise.all([
    mayShrink ? featuresOf(context) : undefined,
    hasTriggers ? moduleVersion(context.client, margin, steps.some(({ type }) => type === "amend") ? FOR_AMENDING : FOR_PLACING) : 1,
  ]);
  return { shrinking: features?.shrinking === true, marginVersion };
}

function planOf(step: Step, subaccount: number, rules: Rules): Plan | Pick<Plan, "operations"> {
  switch (step.type) {
    case "place":
      return planPlacement(placedOfOrder(step.order, subaccount), rules);
    case "placeTrigger":
      return planPlacement(placedOfTrigger(step.trigger, subaccount), rules);
    case "amend": {
      const { account, change, newId } = step;
      const own = { ...change, old: { ...change.old, subaccount }, next: { ...change.next, subaccount } };
      return planChange(account, own, rules, { resizesExits: true, newId: newId === undefined ? undefined : () => newId });
    }
    case "cancel":
      return { operations: [cancelOrder({ ...step.order, subaccount })] };
    case "cancelAll":
      return { operations: [cancelAllOrders({ subaccount })] };
    case "cancelTrigger":
      return { operations: [cancelTriggerOf({ ...step.trigger, subaccount })] };
    default:
      return step satisfies never;
  }
}

/** One operation stays as it is, so that the client knows its module and its gas. */
const linkedSlotsOf = (operations: Operations): Operations =>
  operations.length === 1
    ? operations
    : orThrow(encodeOperations(operations, { isAtomic: true }), { what: "It was not sent", type: "notSent" }).slots;

/** Money between the subaccounts passes through the main account. All is linked, so nothing is opened or paid for a move that fails. */
async function move({ context, owner, subaccount }: Sender, { from, to, asset, grains }: Act & { type: "move" }): Promise<Sent> {
  const operations: Operations[number][] = [];
  if (from !== "main") {
    if (from !== "spot") await requireAsset(context.client, { owner, subaccount }, asset);
    operations.push(...(await ownOpening(context.client, { asset })));
    operations.push(from === "spot" ? withdraw({ asset, grains }) : { api: margin, name: "withdraw", input: { subaccount, grains } });
  }
  if (to !== "main") {
    const number = to === "spot" ? 0 : subaccount;
    if ((await context.subaccount({ owner, number })) === undefined) operations.push(openSubaccount({ subaccount: number }));
    operations.push(to === "spot" ? deposit({ asset, grains }) : { api: margin, name: "deposit", input: { subaccount, asset, grains } });
  }
  await context.send(operations, { prove: false });
  return { isDone: true, text: "Done." };
}
