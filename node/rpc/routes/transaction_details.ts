/** `GET /v1/transactions/:hash/details`: what a final transaction says, and when it was where, as far as this node saw it. */

import type { Hono } from "hono";
import * as z from "zod";
import { toHex } from "../../../types/bytes.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import type { NodeCore, TransactionStatus } from "../core.ts";
import { quorumMs, votersOf } from "../diagnostics/why_height.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import { hashText, readParameters } from "../http/parameters.ts";
import { transactionJson } from "./history.ts";

export const detailsParameters = { path: z.object({ hash: hashText<TransactionHash>("the hash is not 64 lower-case hex digits") }) };

export function addDetailsRoute(app: Hono, core: NodeCore): void {
  app.get("/v1/transactions/:hash/details", (context) => {
    const asked = readParameters(context, detailsParameters, "send the hash that submit returned");
    if (asked instanceof Response) return asked;
    const { hash } = asked;
    const status = core.transaction(hash);
    const details = status.status === "final" ? transactionJson(core, { place: status, account: undefined }) : undefined;
    if (status.status !== "final" || details === undefined)
      return failureResponse(notFound("this transaction is not final here", "ask /v1/transactions/<hash> where it stands"));
    const bytes = core.blockAt(status.height)?.block.transactions[status.index];
    return context.json({ ...details, encoded: bytes === undefined ? null : toHex(bytes), times: timesOf(core, hash, status) });
  });
}

/** In milliseconds since 1970; null where this node was not there, or has forgotten it. */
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
    certified: wallMs(record && quorumMs(record, "vote", validators)),
    final: wallMs(record && (quorumMs(record, "commit", validators) ?? record.executed?.atMs)),
    opened: wallMs(sealed?.openedMs),
    executed: wallMs(record?.executed?.atMs),
  };
}
