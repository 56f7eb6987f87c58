/** Serves `GET /v1/assets`. A chain without this module has the route too, and its assets have no symbols. */

import type { NodeModule } from "../../node/modules/interface.ts";
import { absent, failureResponse } from "../../node/rpc/http/errors.ts";
import { serve } from "../../node/rpc/http/serve.ts";
import { assetsRoute } from "../../types/assets/routes.ts";
import { symbols } from "./api.ts";

const NO_ASSETS = absent("ledger", "this chain's application has no assets", "ask a chain that runs the ledger");

export const node: NodeModule = {
  routes: ({ core }) => [
    serve(assetsRoute, ({ from, count }) => {
      const page = core.assets({ from, count: count + 1 });
      if (page === undefined) return failureResponse(NO_ASSETS);
      const named = core.declared?.active.find(({ api }) => api.id === symbols.id && api.name === symbols.name)?.tables.assets;
      const symbolOf = (asset: number) => (named?.get({ asset })?.symbol as string | undefined) ?? null;
      return {
        height: core.replica.executedHeight,
        feeAsset: core.genesis.parameters.feeAsset,
        assets: page.slice(0, count).map(({ asset, decimals, issuer }) => ({ asset, symbol: symbolOf(asset), decimals, issuer })),
        next: page[count]?.asset ?? null,
      };
    }),
  ],
};
