/** What the order manager needs of a chain, and how the SDK provides it. */

import { envelopeOf } from "../../../client/follow.ts";
import type { Client } from "../../../client/modules/client.ts";
import { orThrow } from "../../../client/modules/errors.ts";
import { moduleVersion } from "../../../client/modules/versions.ts";
import { noteSigned } from "../../../client/nonces.ts";
import { atTurnEnd } from "../../../client/submissions.ts";
import { assert } from "../../../types/assert.ts";
import { MARKET_CODE_DESCRIPTIONS, MARKET_CODES, type MarketCodeName } from "../../../types/markets/codes.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { modulesRoute } from "../../../types/rpc/module_routes.ts";
import type { Infer } from "../../../types/schema/index.ts";
import type { MarketInfo } from "../../client/catalog.ts";
import type { BookAnswer } from "../../client/market_answers.ts";
import { listedLate, MarketsContext, orUndefined } from "../../client/markets/context.ts";
import { featuresOf } from "../../client/markets/features.ts";
import { provenPrice } from "../../client/markets/proven_marks.ts";
import { readMarkets } from "../../client/terms.ts";
import { margin } from "../../modules/margin/api.ts";
import { MarginContext } from "../../modules/margin/client/context.ts";
import { type EndedTrigger, marginFillsRoute, triggerHistoryRoute } from "../../modules/margin/wire/history_routes.ts";
import { agentsRoute, HISTORY_PAGE_MAX } from "../../types/markets/history_routes.ts";
import type { TriggerChange } from "../../types/markets/trigger_change.ts";
import type { Rules, Terms } from "./terms.ts";

/** The methods throw ClientError. */
export interface Venue extends Pick<Client, "send" | "resume" | "watch" | "provesTerms"> {
  readonly chainId: string;
  /** The account that signs, and the one whose orders these are. They differ for an agent. */
  readonly signer: string;
  readonly owner: string;
  /** The last executed block. */
  height(): Promise<number>;
  /** The time of that block. */
  timeMs(): Promise<number>;
  rules(): Promise<Rules>;
  /** CL47: for an encrypted order it fails if only a second read of the catalog finds the market. */
  market(name: string | number, how?: { readonly isSealed: boolean }): Promise<MarketInfo>;
  /** CL61: for a market order. */
  provenPrice(market: MarketInfo): ReturnType<typeof provenPrice>;
  /** CL47: no request names the market. */
  bestPrices(market: number): Promise<Pick<BookAnswer, "bids" | "asks" | "mark">>;
  /** X10: undefined unless the signer is an agent now. */
  served(): Promise<SubaccountId | undefined>;
  /** Unlike `rules`, it asks a node. The version holds after the block `height`, and is 0 without perpetuals. */
  marginVersion(): Promise<Readonly<Record<"version" | "height", number>>>;
  /** A subaccount's orders after the block `height`, which is at least `minHeight`. */
  restingOrders(subaccount: number, minHeight: number): Promise<{ readonly height: number; readonly orders: readonly RestingOrder[] }>;
  /** The same for its triggers that wait. A persistent one has the id of its orders. */
  waitingTriggers(subaccount: number, minHeight: number): Promise<{ readonly height: number; readonly triggers: readonly TriggerState[] }>;
  /** Its triggers that have fired or ended above a height, the newest first. The list is complete up to `toHeight`. */
  endedTriggers(subaccount: number, aboveHeight: number): Promise<{ readonly ends: readonly EndedTrigger[]; readonly toHeight: number }>;
  /** The last changes of a position up to a time, the newest first. */
  marginFills(query: Readonly<Record<"subaccount" | "market" | "toMs", number>>): Promise<FillsPage>;
}

/** A trigger as an event or the state has it. `size` is what is open. */
export interface TriggerState extends Pick<TriggerChange, "subaccount" | "id" | "market" | "triggerPrice" | "limit" | "size"> {
  readonly rests?: boolean | undefined;
  readonly persists?: boolean | undefined;
  readonly followsPosition?: boolean | undefined;
  readonly hasFired?: boolean | undefined;
  readonly orderId?: number | undefined;
}

export type RestingOrder = Readonly<Record<"id" | "market" | "price" | "size", number>> & { readonly side: Terms["side"] };
export type FillsPage = Infer<typeof marginFillsRoute.response>;

const codes = Object.fromEntries(
  Object.entries(MARKET_CODES).map(([name, code]) => [name, { code, ...MARKET_CODE_DESCRIPTIONS[name as MarketCodeName] }]),
);

/** A chain never loses a rule, but an upgrade can add one. */
const MISSING_RULES_MS = 60_000;

/** A function that remembers the chain's rules. */
export function rulesOf(context: MarketsContext): () => Promise<Rules> {
  let known: { readonly rules: Rules; readonly untilMs: number } | undefined;
  return async () => {
    if (known !== undefined && performance.now() < known.untilMs) return known.rules;
    const [{ restingTriggers, timer, shrinking }, marginVersion] = await Promise.all([
      featuresOf(context),
      moduleVersion(context.client, margin),
    ]);
    const keptMs = restingTriggers && timer && shrinking ? Number.POSITIVE_INFINITY : MISSING_RULES_MS;
    known = { rules: { restingTriggers, timer, shrinking, marginVersion }, untilMs: performance.now() + keptMs };
    return known.rules;
  };
}

export async function connectVenue(client: Client): Promise<Venue> {
  const [context, { module }] = [new MarketsContext(client), new MarginContext(client)];
  const { account } = context;
  const served = oncePerTurn(async () => (await readMarkets(client, async (rpc) => orUndefined(await rpc.agent(account))))?.serves);
  const [{ chainId }, serving] = await Promise.all([client.chain(), served(), context.readCatalog()]);
  const owner = serving?.owner ?? account;
  return {
    chainId,
    signer: account,
    owner,
    served,
    height: async () => (await client.read((rpc) => rpc.status())).executedHeight,
    // This is the shortest response with the time.
    timeMs: async () => (await client.read((rpc) => rpc.call(agentsRoute, { id: account }))).timeMs,
    rules: rulesOf(context),
    async market(name, how) {
      const listed = how?.isSealed === true ? (await context.currentCatalog()).markets : undefined;
      const found = await context.market(name);
      if (listed?.some(({ market, symbol }) => market === found.market && symbol === found.symbol) === false) throw listedLate(found);
      return found;
    },
    provenPrice: (market) => provenPrice(client, market, {}),
    bestPrices: (market) => context.bestPrices(market),
    async marginVersion() {
      const { height, modules } = await client.read((rpc) => rpc.call(modulesRoute, {}));
      return { height, version: modules.find(({ id, name }) => id === margin.id && name === margin.name)?.version ?? 0 };
    },
    async restingOrders(number, minHeight) {
      const held = await readMarkets(client, async (rpc) => orUndefined(await rpc.subaccount({ owner, number })), { minHeight });
      // The response for a missing subaccount has no height, so a later one stands in.
      return held ?? { height: (await client.read((rpc) => rpc.status(), { minHeight })).executedHeight, orders: [] };
    },
    async waitingTriggers(subaccount, minHeight) {
      const { height, value } = orThrow(await module.health({ owner, subaccount }, { minHeight }), {
        what: "The triggers could not be read",
      });
      return { height, triggers: value?.triggers.map((trigger) => ({ ...trigger, subaccount })) ?? [] };
    },
    async endedTriggers(subaccount, aboveHeight) {
      const ends: EndedTrigger[] = [];
      const read = (before?: string) =>
        client.read((rpc) => rpc.call(triggerHistoryRoute, { id: owner, subaccount, before, count: before ? HISTORY_PAGE_MAX : 16 }));
      const first = await read();
      for (let page = first; ; page = await read(page.next)) {
        ends.push(...page.triggers.filter(({ height }) => height > aboveHeight));
        if (page.next === null || page.triggers.some(({ height }) => height <= aboveHeight)) return { ends, toHeight: first.toHeight };
      }
    },
    marginFills: (query) => client.read((rpc) => rpc.call(marginFillsRoute, { ...query, id: owner, count: HISTORY_PAGE_MAX })),
    provesTerms: client.provesTerms,
    watch: client.watch,
    send: (operations, options = {}) => context.send(operations, options),
    resume(transaction, options) {
      const envelope = envelopeOf(transaction instanceof Uint8Array ? transaction : transaction.bytes);
      assert(envelope !== undefined, "the gateway signed these bytes");
      // After a restart, a new transaction must not take the nonce of this one.
      noteSigned(account, envelope.nonce);
      // The client names the codes of the markets from `codes`, which it has only for what it sent itself.
      // A `part` is stored with all bytes that have one.
      const named = { ...options, codes, join: false } as const;
      return client.resume(transaction, named);
    },
  };
}

/** OM17: orders that arrive together share the read. */
function oncePerTurn<Value>(read: () => Promise<Value>): () => Promise<Value> {
  let reading: Promise<Value> | undefined;
  return () => {
    if (reading === undefined)
      atTurnEnd(() => {
        reading = undefined;
      });
    reading ??= read();
    return reading;
  };
}
