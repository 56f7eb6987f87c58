/** Puts the gateway together: the store, the order manager with an agent for each subaccount, and the listener. */

import { EventEmitter, setMaxListeners } from "node:events";
import { pause } from "../../../client/events.ts";
import type { Client } from "../../../client/modules/client.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import { messageOf, systemCodeOf, usageFailure } from "../../../command/failure.ts";
import { addressOf } from "../../../crypto/secp256k1.ts";
import { findTradedAsset } from "../../client/catalog.ts";
import { MarketsContext } from "../../client/markets/context.ts";
import type { FeeReserve } from "../orders/fee_reserve.ts";
import { Lookup } from "../orders/lookup.ts";
import { OrderManager } from "../orders/manager.ts";
import { isLive, type Update } from "../orders/order.ts";
import { SentOrders } from "../orders/sent_orders.ts";
import { connectVenue } from "../orders/venue.ts";
import { type Account, chainOf } from "./chain.ts";
import { AGES_MS, type Context, contextUnder, orLate } from "./context.ts";
import { createExchange } from "./exchange.ts";
import { respondToInfo } from "./info.ts";
import { Leverages } from "./leverage.ts";
import { listen } from "./listener.ts";
import { Listing } from "./listing.ts";
import { MarketFeed } from "./market_feed.ts";
import { endOldVersion } from "./order_versions.ts";
import { type ShownOrder, shownOf, statusViewsOf } from "./order_views.ts";
import { type ApiVersion, LIMITS, Refused } from "./requests.ts";
import type { Api } from "./socket.ts";
import { type Data, openStore, type Store } from "./store.ts";
import { streamOf } from "./streams.ts";

export interface GatewayOptions extends Account {
  readonly directory: string;
  readonly port: number;
  /** The agents' clients. */
  readonly clients: Readonly<Record<"spot" | "perp", Client>>;
  readonly reserves?: readonly FeeReserve[];
  /** The number of the asset that is shown as USDC. */
  readonly quote: number;
  /** Of the bot's key. */
  readonly publicKey: Uint8Array;
  readonly waitMs: number;
  readonly log: (line: string) => void;
}

export interface Gateway {
  readonly port: number;
  readonly listing: Listing;
  /** Rejects if the gateway cannot go on, as when its disk is full. */
  readonly failed: Promise<never>;
  /** Returns the number of orders that are open or pending. They stay on the chain. */
  stop(): number;
}

interface Lifetime {
  readonly signal: AbortSignal;
  readonly fail: (error: unknown) => void;
}

/** HG8: CCXT gives up after 10 s. */
export const WAIT_MS = 8_000;
/** How long the chain's events may wait for the next order's sync (OM8). */
const EVENTS_WAIT_MS = 250;

/** Throws CommandFailure, ClientError, or the system's error if the port is taken. */
export async function startGateway(options: GatewayOptions): Promise<Gateway> {
  const { directory, owner, subaccounts, quote, publicKey, clients } = options;
  const { chainId } = await clients.perp.chain();
  const identity = { chain: chainId, owner, subaccounts: `${subaccounts.spot} ${subaccounts.perp}`, quote: String(quote) };
  const store = openStore(directory, identity);
  const stopping = new AbortController();
  setMaxListeners(0, stopping.signal);
  const { promise: failed, reject: fail } = Promise.withResolvers<never>();
  const close = (): void => {
    stopping.abort();
    store.close();
  };
  try {
    const lifetime = { signal: stopping.signal, fail };
    const context = await Promise.race([openContext(options, store, lifetime), failed]);
    refreshTerms(context).catch((error) => stopping.signal.aborted || fail(error));
    const listener = await listen(apiOf(context, { ...lifetime, publicKey, log: options.log }), options.port);
    const stop = (): number => {
      listener.close();
      commitLast(store, options.log);
      close();
      return context.manager.orders.live.size;
    };
    return { port: listener.port, listing: context.listing, failed, stop };
  } catch (error) {
    close();
    throw error;
  }
}

/** OM8: without this commit, the next start would need the blocks since, which the node may have pruned by then. */
function commitLast(store: Store, log: GatewayOptions["log"]): void {
  try {
    store.commit();
  } catch (error) {
    log(`the last events are not stored, and the next start reads them again: ${messageOf(error)}`);
  }
}

async function openContext(options: GatewayOptions, store: Store, { signal, fail }: Lifetime): Promise<Context> {
  const { clients, owner, subaccounts, waitMs, log } = options;
  const [spot, perp] = await Promise.all([connectAgent(options, "spot"), connectAgent(options, "perp")]);
  const client = clients.perp;
  const listing = new Listing(store, await new MarketsContext(client).lookUp((catalog) => findTradedAsset(catalog, options.quote)));
  const chain = chainOf(client, { owner, subaccounts, listing, store });
  for (const market of (await chain.catalog.within(0)).markets) {
    const why = market.series === undefined ? listing.whyLeftOut(market) : undefined;
    if (why !== undefined) log(`${market.symbol} is left out: ${why}`);
  }
  const events: Context["events"] = new EventEmitter();
  events.setMaxListeners(0);
  let updates: ShownOrder[] = [];
  const onUpdate = (update: Update<Data>): void => {
    const { type, order } = update;
    const ended = endOldVersion(store, update);
    if (type === "fill") {
      chain.health.forget();
      events.emit("fill");
    }
    // As on Hyperliquid, a partial fill changes no status.
    const isSame = type === "refused" ? order.state !== "rejected" : (type === "restated" || type === "fill") && order.state === "open";
    if (!isSame) updates.push(...shownOf(order), ...ended);
  };
  const onCommitted = (): void => {
    // The chain accepts a post-only order before it finds that it would take.
    const views = statusViewsOf(listing, updates);
    const rejected = new Set(views.filter(({ status }) => status.endsWith("Rejected")).map(({ order }) => order.oid));
    const shown = updates.filter((order) => !isLive(order) || !rejected.has(order.id));
    updates = [];
    events.emit("orders", shown);
  };
  const venueOf = (subaccount: number) => (subaccount === subaccounts.spot ? spot : perp);
  const manager = new OrderManager<Data>({
    store,
    venue: perp,
    venueOf,
    reserves: options.reserves,
    liveMax: LIMITS.liveOrders,
    onUpdate,
    onCommitted,
    eventsWaitMs: EVENTS_WAIT_MS,
    fail,
    log,
    signal,
  });
  await manager.start();
  // Clients must not see orders as open that have ended while the gateway was down.
  const caughtUp = manager.reach(await perp.height()).then(() => true);
  if (!(await orLate(caughtUp, waitMs, false))) log("still reading the blocks since the last run");
  await caughtUp;
  const leverages = new Leverages(store, listing);
  const lookup = new Lookup({ client, sent: new SentOrders(), settleMs: 0 });
  const address = addressOf(options.publicKey);
  const account = { owner, subaccounts, address };
  return { ...account, version: 1, client, chain, store, listing, leverages, manager, lookup, venueOf, events, waitMs, signal };
}

/** HG5, HG6: keeps the markets, equity and marks recent, so that an order after a pause need not wait for a read. */
async function refreshTerms({ chain, leverages, signal }: Context): Promise<void> {
  const everyMs = AGES_MS.terms / 2;
  while (!signal.aborted) {
    // An order that finds no result reads again, and reports the failure.
    const margin = leverages.isChosen ? [chain.health.within(everyMs / 2), chain.contracts.within(everyMs / 2)] : [];
    await Promise.allSettled([chain.catalog.within(AGES_MS.terms), ...margin]);
    await pause(everyMs, signal);
  }
}

/** HG17: a key that is no agent would trade for itself. */
async function connectAgent({ clients, owner, subaccounts }: GatewayOptions, kind: "spot" | "perp") {
  const venue = await connectVenue(clients[kind]);
  const served = await venue.served();
  if (served?.owner === owner && served.number === subaccounts[kind]) return venue;
  throw usageFailure(
    `the gateway's key is no agent for subaccount ${subaccounts[kind]} of ${owner}; run "sealstone hyperliquid setup" again`,
  );
}

/** HG5: responses leave out a market that the listing lacks, so one is made again if a new tick has moved a trigger there. */
async function withMovedTriggers({ manager, listing, chain }: Context, respond: () => unknown): Promise<unknown> {
  const response = await respond();
  if ([...manager.orders.triggers].every(({ placement }) => !placement || listing.ofMarket(placement.market))) return response;
  await chain.catalog.within(0);
  return respond();
}

function apiOf(context: Context, { fail, signal, publicKey, log }: Lifetime & Pick<GatewayOptions, "publicKey" | "log">): Api {
  const handlers = {
    action: createExchange(context, publicKey),
    info: (json: unknown, version: ApiVersion) => withMovedTriggers(context, () => respondToInfo(contextUnder(context, version), json)),
  };
  const free: Record<keyof typeof handlers, number> = { action: LIMITS.actions, info: LIMITS.reads };
  const feed = new MarketFeed(context.client);
  return {
    log,
    streamOf(subscription, version) {
      const stream = streamOf(contextUnder(context, version), subscription);
      return (send, signal) => stream({ feed, send, signal });
    },
    async respond(kind, json, version) {
      if (free[kind] <= 0) return { status: 429, body: "Too many requests are under way. This one was not carried out." };
      free[kind]--;
      try {
        return { status: 200, body: await handlers[kind](json, version) };
      } catch (error) {
        if (error instanceof Refused) return { status: 422, body: error.message };
        if (error instanceof ClientError) return { status: 503, body: `The Sealstone node has failed: ${error.message}` };
        if (systemCodeOf(error) === "ERR_SQLITE_ERROR") fail(error);
        else if (!signal.aborted) log(`a request has failed: ${error instanceof Error ? error.stack : error}`);
        return { status: 500, body: "The gateway has failed; see its log. Ask for the status of your orders before you send them again." };
      } finally {
        free[kind]++;
      }
    },
  };
}
