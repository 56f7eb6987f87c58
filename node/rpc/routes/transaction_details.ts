/** `GET /v1/transactions/:hash/details`: the contents of a final transaction, and when this node saw it reach each stage. */

import type { TransactionHash } from "../../../types/ids.ts";
import { detailsRoute } from "../../../types/rpc/transactions.ts";
import { ask } from "../../threads/ask.ts";
import type { NodeCore, TransactionStatus } from "../core.ts";
import { certifiedMs, knownFinalMs, type Validators } from "../diagnostics/view_times.ts";
import { votersOf } from "../diagnostics/why_height.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import type { ServedRoute } from "../http/serve.ts";
import { prefetcherOf } from "../http/serve_polled.ts";
import { serveStored } from "../http/serve_stored.ts";
import { contentsOf } from "./history.ts";

export function detailsRoutes(core: NodeCore): ServedRoute[] {
  const prefetched = prefetcherOf(core);
  return [
    serveStored(core, detailsRoute, async ({ hash }) => {
      const status = await ask(core, "transaction", hash);
      const stored = status.status === "final" ? await ask(core, "blockAt", status.height) : undefined;
      const contents = status.status === "final" ? contentsOf(core, stored, { location: status, account: undefined }) : undefined;
      if (status.status !== "final" || contents === undefined)
        return failureResponse(notFound("this transaction is not final here", "ask /v1/transactions/<hash> where it stands"));
      const encoded = stored?.block.transactions[status.index] ?? null;
      return { ...contents, encoded, times: await timesOf(core, hash, status, await prefetched(() => votersOf(core))) };
    }),
  ];
}

/** In milliseconds since 1970; null if this node did not see that stage, or no longer remembers. */
async function timesOf(
  core: NodeCore,
  hash: TransactionHash,
  { height, blockHash, place }: Extract<TransactionStatus, { status: "final" }>,
  validators: Validators,
) {
  const record = (await ask(core, "viewsOf", height))?.find(({ executed }) => executed !== undefined);
  const wallMs = (atMs: number | undefined): number | null =>
    atMs === undefined ? null : Math.round(10 * (Date.now() - performance.now() + atMs)) / 10;
  const sealed = place.lane === "open" ? undefined : await ask(core, "sealedTimesOf", hash, blockHash);
  return {
    accepted: wallMs(await ask(core, "acceptedAtMs", hash)),
    listed: wallMs(sealed?.listedMs),
    proposed: wallMs(record?.proposal?.atMs),
    certified: wallMs(record && certifiedMs(record, validators)),
    final: wallMs(record && knownFinalMs(record, validators)),
    opened: wallMs(sealed?.openedMs),
    executed: wallMs(record?.executed?.atMs),
  };
}
