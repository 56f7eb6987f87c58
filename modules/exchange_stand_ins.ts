/** NM2: what a node serves in place of the exchange's node parts until it loads them. A client can then tell a module that the chain
 *  lacks from a route that the node lacks. Routes below `/v1/modules/NAME` need no entry. */

import { receiptsNode } from "../node/history/receipts/part.ts";
import type { NodeModule } from "../node/modules/interface.ts";
import { MARKETS_SWITCH } from "../node/modules/markets_switch.ts";
import { absent, moduleInactive, notFound } from "../node/rpc/http/errors.ts";

const OF_ACCOUNTS = ["orders", "trades", "fills", "agent", "agents", "subaccounts/*"].map((path) => `/v1/accounts/:id/${path}`);

export const STAND_INS = {
  markets: {
    ...(receiptsNode as NodeModule),
    ...MARKETS_SWITCH,
    inactive: {
      paths: ["/v1/markets/*", "/v1/marks/proof", "/v1/tickers", "/v1/pretrade", ...OF_ACCOUNTS],
      failure: absent("markets", "this chain has no markets", "ask a chain that has some"),
    },
  },
  venue: {
    inactive: {
      paths: ["/v1/venue"],
      failure: notFound("this chain's venue is one account", 'an upgrade plan with the module "venue" gives it keys and a delay'),
    },
  },
  margin: { inactive: { paths: ["/v1/margin/*"], failure: notFound("this chain has no perpetuals", "see /v1/modules") } },
  bridges: { inactive: { paths: ["/v1/bridges/*"], failure: moduleInactive("bridges") } },
  blobs: {
    // The network takes its protocols when it starts.
    exchange: { protocol: "/sealstone/blobs/1", bytesMax: 3_672_073 },
    inactive: {
      paths: ["/v1/modules/blobs/pieces", "/v1/modules/blobs/sample"],
      failure: notFound("this chain has no blobs", "see /v1/modules"),
    },
  },
  shards: {
    inactive: {
      paths: ["/v1/shards"],
      failure: absent("shards", "this chain has no shards", 'an upgrade plan with the module "shards" starts them'),
    },
  },
  rollups: { inactive: { paths: ["/v1/modules/rollups/batches"], failure: notFound("this chain has no rollups", "see /v1/modules") } },
} satisfies Record<string, NodeModule>;
