/** The client of `import "sealstone"`: the cluster's, whose `read` and `watch` also know the routes and events of the markets. The
 *  exchange's own code takes any client, and calls `readMarkets` or passes `MARKET_EVENTS`. */

import { type Client as ClusterClient, type ClientExtension as ClusterExtension, createClientWith } from "../../client/modules/client.ts";
import type { ModuleClient, ReadOptions } from "../../client/modules/interface.ts";
import type { ClientOptions, Session } from "../../client/modules/session.ts";
import type { WatchedEvent as ClusterEvent, WatchOptions as ClusterWatchOptions } from "../../client/modules/watch.ts";
import type { AccountId } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { MARKET_EVENTS, type MarketStreamEvent } from "./events.ts";
import { type MarketsRequest, readMarkets } from "./terms.ts";

export type WatchedEvent = ClusterEvent | MarketStreamEvent;
export type WatchOptions = ClusterWatchOptions<MarketStreamEvent>;

/** The methods throw `ClientError`. The client holds no connection or timer between calls, so it needs no closing. */
export interface Client extends ClusterClient {
  /** Yields events in order and without gaps, until the loop is left or `signal` aborts. They are one node's word. */
  readonly watch: ((options?: WatchOptions) => AsyncGenerator<WatchedEvent, void, undefined>) & ClusterClient["watch"];
  /** Makes any request with failover, at a node that has executed this client's last transaction. The response is that node's word,
   *  except for the terms in `rpc.catalog()`, which are proven (CL60). */
  read<Value>(request: MarketsRequest<Value>, options?: ReadOptions): Promise<Value>;
  /** Returns this client with one more member, which has the name of the module or extension. */
  use<A extends ModuleApi>(api: A): this & { readonly [K in A["name"]]: ModuleClient<A> };
  use<Name extends string, Members>(extension: ClientExtension<Name, Members>): this & { readonly [K in Name]: Members };
}

/** Methods that are written by hand on top of the client, for `use`. */
export interface ClientExtension<Name extends string = string, Members = unknown> extends ClusterExtension<Name, Members> {
  /** `session` is for the SDK's own extensions, and may change in any release. */
  extend(client: Client, session: Session): Members;
}

/** Creates the client that pays, reads and watches a chain. Makes no request until a method is called. Throws ClientError "badInput" for an
 *  invalid option. */
export function createClient(
  options: ClientOptions & { readonly account: NonNullable<ClientOptions["account"]> },
): Client & { readonly account: AccountId };
export function createClient(options?: ClientOptions): Client;
export function createClient(options: ClientOptions = {}): Client {
  return createClientWith(options, (methods) => ({
    ...methods,
    read: (request, how) => readMarkets(methods, request, how),
    watch: ((filter?: WatchOptions, ofModules = MARKET_EVENTS) => methods.watch(filter, ofModules)) as Client["watch"],
  })) as Client;
}
