/** The routes of a builder's node: searchers submit bundles, follow them, and read the builder's state. */

import type { Context } from "hono";
import * as z from "zod";
import type { BundleRefusalCode } from "../../../engine/builder/bundle.ts";
import { tryFromHex } from "../../../types/bytes.ts";
import { Height } from "../../../types/ids.ts";
import { BUNDLE_TRANSACTIONS_MAX, TRANSACTION_BYTES_MAX } from "../../../types/limits.ts";
import { builderRoute, bundleRoute, submitBundleRoute } from "../../../types/rpc/bundles.ts";
import type { ResponseOf } from "../../../types/rpc/route.ts";
import type { BuilderCore } from "../../builder/interface.ts";
import { describeStanding } from "../../builder/standing.ts";
import { describeIssues } from "../../config/json_file.ts";
import { readJson } from "../../config/json_text.ts";
import { amountBelow } from "../../config/whole_number.ts";
import type { BundleRequest } from "../../ingress/bundle_ingress.ts";
import type { NodeCore } from "../core.ts";
import { bodyOf } from "../http/body.ts";
import { badRequest, failureResponse, notFound, refused } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { describeBundleStatus } from "./bundle_json.ts";
import { transactionFromValue } from "./transaction_json.ts";

/** The largest bundle that can be sealed is smaller than this in hex. */
const BODY_BYTES_MAX = 1024 * 1024;
const HINT =
  'the shape is {"transactions":["01ab…" or {"payload","signature"}],"fromHeight":1200,"toHeight":1260,"tip":"50"}; hex is lower case without 0x, and tip is a decimal string';
/** Refusals of an invalid field. They give 400, since the same request is wrong at any time. */
const FIELD_FAULTS: ReadonlySet<string> = new Set<BundleRefusalCode>(["tipOutOfRange", "rangeEmpty", "tooFar"]);

const height = z.int({ error: "must be a height" }).min(1, { error: "must be a height, from 1 on" }).max(Number.MAX_SAFE_INTEGER);
export const bundleSchema = z.strictObject({
  transactions: z
    .array(z.unknown(), { error: "must be a list of transactions" })
    .min(1, { error: "must hold at least one transaction" })
    .max(BUNDLE_TRANSACTIONS_MAX, { error: `must hold at most ${BUNDLE_TRANSACTIONS_MAX} transactions` }),
  fromHeight: height,
  toHeight: height,
  tip: amountBelow(128),
});

export function builderRoutes({ builder, describeCode }: NodeCore): ServedRoute[] {
  if (builder === undefined) return [];
  return [
    serve(submitBundleRoute, async (_, context) => {
      const request = await readBundle(context);
      if (request instanceof Response) return request;
      const result = await builder.submitBundle(request);
      if (result.ok) return { id: result.id, status: "accepted" } as const;
      const where = result.position === undefined ? "the bundle" : `transactions[${result.position}]`;
      const failure = refused(result.refusal);
      const status = FIELD_FAULTS.has(failure.code) ? 400 : failure.status;
      return failureResponse({ ...failure, status, message: `${where} was refused: ${failure.code}` });
    }),

    serve(bundleRoute, ({ id }) => {
      const status = builder.bundle(id);
      if (status !== undefined) return describeBundleStatus(id, status, describeCode);
      const advice = "it was never taken here, or its end is forgotten; look for its transactions";
      return failureResponse(notFound("this builder knows no such bundle", advice));
    }),

    serve(builderRoute, () => describeBuilder(builder)),
  ];
}

async function readBundle(context: Context): Promise<BundleRequest | Response> {
  const body = await bodyOf(context, BODY_BYTES_MAX);
  if (body instanceof Response) return body;
  const json = readJson(new TextDecoder().decode(body));
  if (!json.ok) return failureResponse(badRequest(`the body is not JSON: ${json.message}`, HINT));
  const parsed = bundleSchema.safeParse(json.value);
  if (!parsed.success) return failureResponse(badRequest(`the bundle has mistakes:\n${describeIssues(parsed.error).join("\n")}`, HINT));
  const { fromHeight, toHeight, tip } = parsed.data;
  const transactions: Uint8Array[] = [];
  for (const [position, item] of parsed.data.transactions.entries()) {
    const read = typeof item === "string" ? fromHexText(item) : transactionFromValue(item);
    if (!read.ok) return failureResponse(badRequest(`transactions[${position}]: ${read.message}`, HINT));
    transactions.push(read.bytes);
  }
  return { transactions, from: Height.of(fromHeight), to: Height.of(toHeight), tip };
}

function fromHexText(text: string): ReturnType<typeof transactionFromValue> {
  const bytes = text.length > 2 * TRANSACTION_BYTES_MAX ? undefined : tryFromHex(text);
  return bytes === undefined
    ? { ok: false, message: "is not the hex, lower case and without 0x, of one encoded transaction" }
    : { ok: true, bytes };
}

function describeBuilder({ account, registered, standing, status, lastBid, links }: BuilderCore): ResponseOf<typeof builderRoute> {
  const { type, ...details } = standing;
  const { strategy, bids, resent, won, lost, failed, paid, bundles, open, lastFailure } = status;
  return {
    account,
    reason: { type, message: describeStanding(standing), ...details },
    registered: registered === undefined ? null : { ...registered, endpoint: registered.endpoint ?? null },
    strategy,
    links,
    bids,
    resent,
    open,
    wins: won,
    losses: lost,
    // The message may show the file's code and paths, so only the log has it.
    lastFailure: lastFailure && { height: lastFailure.height, kind: lastFailure.kind, count: lastFailure.count },
    failed,
    paid,
    bundles,
    lastBid:
      lastBid === undefined
        ? null
        : {
            height: lastBid.bid.height,
            sequence: lastBid.bid.sequence,
            value: lastBid.bid.value,
            leader: lastBid.leader,
            tailCount: lastBid.bid.tailCount,
            bundleBytes: lastBid.bid.bundle.length,
          },
  };
}
