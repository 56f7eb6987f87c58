/** `GET /v1/accounts/:id`: an account with its proof, and what modules know of it. */

import { isConsortium } from "../../../crypto/planned_consortium.ts";
import { accountRoute } from "../../../types/rpc/chain.ts";
import { withFields } from "../../modules/added_fields.ts";
import { type HostedModule, viewOf } from "../../modules/interface.ts";
import { whenReady } from "../../threads/ask.ts";
import type { NodeCore } from "../core.ts";
import { absent, failureResponse } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";

const NO_ACCOUNTS = absent("ledger", "this chain's application has no accounts", "ask a chain that runs the ledger");

export function serveAccount(core: NodeCore, modules: readonly HostedModule[]): ServedRoute {
  const adding = modules.flatMap((hosted) => (hosted.node.account ? { part: hosted.node.account, view: viewOf(hosted, core) } : []));
  const route = withFields(
    accountRoute,
    adding.map(({ part }) => part.fields),
  );
  // OG1: the clients of a consortium name no asset.
  const defaultAsset = isConsortium(core.genesis) ? core.genesis.parameters.feeAsset : 0;
  return serve(route, ({ id, asset: given, stale, fast, pendingNonce, pendingIndex }) => {
    const asset = given || defaultAsset;
    return whenReady(core.account({ account: id, asset, pendingNonce, pendingIndex }, { fast, stale }), (response) => {
      if (response === undefined) return failureResponse(NO_ACCOUNTS);
      // The fields of modules follow these in the response.
      const first = { account: id, asset, record: response.record, nonces: response.nonces };
      return Object.assign(first, ...adding.map(({ part, view }) => part.read(view, id)), response);
    });
  });
}
