/** The client of `startNode`. It can do all that the client of `import "sealstone"` can, but loads the routes and events of the markets only
 *  when a program asks for one. */

import { createClientWith } from "../../client/modules/client.ts";
import type { ClientOptions, OwnNode } from "../../client/modules/session.ts";
import type { Rpc } from "../../client/rpc.ts";
import type { Client, WatchOptions } from "../../exchange/client/client.ts";
import type { MarketRpc } from "../../exchange/client/market_rpc.ts";

const CLUSTER_EVENT_TYPES = ["block", "receipt", "finality"];

export function createNodeClient(options: ClientOptions, ownNode?: OwnNode): Client {
  const adapt: Parameters<typeof createClientWith>[1] = (methods) => {
    async function* watch(filter?: WatchOptions) {
      const isOfCluster = (filter?.types ?? []).every((type) => CLUSTER_EVENT_TYPES.includes(type));
      yield* methods.watch(filter, isOfCluster ? undefined : (await import("../../exchange/client/events.ts")).MARKET_EVENTS);
    }
    return {
      ...methods,
      read: (request, how) => methods.read((rpc, ...rest) => request({ ...lazyMarketsOf(rpc), ...rpc }, ...rest), how),
      watch: watch as Client["watch"],
    };
  };
  return createClientWith(options, adapt, ownNode) as Client;
}

/** The program's own node is trusted, so its catalog needs no proof (EN5). */
function lazyMarketsOf(rpc: Rpc): Record<keyof MarketRpc, unknown> {
  const lazy =
    (name: keyof MarketRpc) =>
    async (...given: unknown[]): Promise<unknown> =>
      Reflect.apply((await import("../../exchange/client/market_rpc.ts")).withMarkets(rpc)[name], undefined, given);
  return {
    catalog: lazy("catalog"),
    markets: lazy("markets"),
    book: lazy("book"),
    ticker: lazy("ticker"),
    candles: lazy("candles"),
    subaccount: lazy("subaccount"),
    agent: lazy("agent"),
    order: lazy("order"),
    fills: lazy("fills"),
    latestFills: lazy("latestFills"),
    marketEvent: lazy("marketEvent"),
    orderProof: lazy("orderProof"),
  };
}
