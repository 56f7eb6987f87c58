/** `GET /v1/transactions/:hash/details`: the contents of a final transaction, and when this node saw it reach each stage. */

import type { TransactionHash } from "../../../types/ids.ts";
import { detailsRoute } from "../../../types/rpc/transactions.ts";
import type { NodeCore, TransactionStatus } from "../core.ts";
import { certifiedMs, finalMs } from "../diagnostics/view_times.ts";
import { votersOf } from "../diagnostics/why_height.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import type { ServedRoute } from "../http/serve.ts";
import { serveStored } from "../http/serve_stored.ts";
import { contentsOf } from "./history.ts";

export const detailsRoutes = (core: NodeCore): ServedRoute[] => [
  serveStored(core, detailsRoute, ({ hash }) => {
    const status = core.transaction(hash);
    const contents = status.status === "final" ? contentsOf(core, { location: status, account: undefined }) : undefined;
    if (status.status !== "final" || contents === undefined)
      return failureResponse(notFound("this transaction is not final here", "ask /v1/transactions/<hash> where it stands"));
    const encoded = core.blockAt(status.height)?.block.transactions[status.index] ?? null;
    return { ...contents, encoded, times: timesOf(core, hash, status) };
  }),
];

/** In milliseconds since 1970; null if this node did not see that stage, or no longer remembers. */
function timesOf(core: NodeCore, hash: TransactionHash, { height, blockHash, place }: Extract<TransactionStatus, { status: "final" }>) {
  const record = core.viewsOf(height)?.find(({ executed }) => executed !== undefined);
  const wallMs = (atMs: number | undefined): number | null =>
    atMs === undefined ? null : Math.round(10 * (Date.now() - performance.now() + atMs)) / 10;
  const validators = votersOf(core);
  const sealed = place.lane === "open" ? undefined : core.sealedTimesOf(hash, blockHash);
  return {
    accepted: wallMs(core.acceptedAtMs(hash)),
    listed: wallMs(sealed?.listedMs),
    proposed: wallMs(record?.proposal?.atMs),
    certified: wallMs(record && certifiedMs(record, validators)),
    final: wallMs(record && (finalMs(record, validators) ?? record.executed?.atMs)),
    opened: wallMs(sealed?.openedMs),
    executed: wallMs(record?.executed?.atMs),
  };
}
