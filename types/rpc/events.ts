/** The event stream: its route, and the events that every chain has. */

import type { Height } from "../ids.ts";
import { t } from "../schema/index.ts";
import { blockSummary } from "./chain.ts";
import { defineRoute, type Parameter, parameter } from "./route.ts";
import {
  accountParameter,
  blockHash,
  count,
  encodedCertificate,
  encodedHeader,
  fast,
  HEIGHT_MAX,
  height,
  PRUNED,
  result,
  transactionHash,
} from "./values.ts";

/** `types`: the event types that the node has. `filters`: further parameters, for the events of modules. */
export function eventsRouteOf<const Filters extends Readonly<Record<string, Parameter<unknown>>>>(
  types: readonly string[],
  filters: Filters,
) {
  const type = `(${types.join("|")})`;
  return defineRoute({
    method: "GET",
    path: "/v1/events",
    summary: "What becomes final, as server-sent events. Over a WebSocket each message is a list of events",
    parameters: {
      from: parameter(t.integer<Height>(1, HEIGHT_MAX).describe("the first height; defaults to the next block"), {
        isOptional: true,
        error: "from must be a height from 1 on",
      }),
      types: parameter(t.matching(new RegExp(`^${type}(,${type})*$`)).describe(`a comma-separated list of: ${types.join(", ")}`), {
        default: "block,receipt",
        error: `types must be some of ${types.join(", ")}`,
      }),
      account: parameter(accountParameter("account must be 64 lower-case hex digits").describe("only events that involve this account"), {
        isOptional: true,
      }),
      ...filters,
      fast,
    },
    advice: "for example ?from=1&types=block; leave out from to begin with the next block",
    contentType: "text/event-stream",
    response: t.string,
    otherResponses: { 101: { description: "the WebSocket is open" } },
    errors: { pruned: PRUNED, notFound: "the node has no history of the events that were asked for" },
  });
}

/** The stream gives `type` as the name of the event, and the other fields as its data. */
export const chainEvent = t.union(
  "type",
  t.object({ type: t.literal("block"), ...blockSummary.shape }),
  t.object({
    type: t.literal("receipt"),
    height,
    blockHash,
    index: count.describe("position in the block"),
    sender: t.nullable(t.account),
    hash: transactionHash,
    code: result.code,
    operationCodes: result.operationCodes,
    codeName: result.codeName,
    isPaid: t.optional(t.bool).describe("if the transaction has transfers to the stream's `account`: whether all of them have succeeded"),
  }),
  t.object({ type: t.literal("finality"), height, blockHash, header: encodedHeader, certificate: encodedCertificate }),
);
