/** The parts of a node's `/v1/status` that the page shows. */

import { type durations, statusRoute } from "../../../types/rpc/status.ts";
import { type Infer, select } from "../../../types/schema/index.ts";
import type { JsonObject } from "../../json.ts";

const status = select(statusRoute.response, [
  "chainId",
  "name",
  "validator?",
  "runtime",
  "version",
  "finalHeight",
  "whyNotFinal?",
  "hasStoppedSigning?",
  "hasDiverged?",
  "leaders?",
  "equivocations?",
  "modules?",
  "applicationModule?",
  "signer?",
  { "voting?": ["validators"] },
  "pool",
  "fastFromHeight?",
  "finality",
  "memoryBytes",
  "cpuMs",
  "uptimeMs",
  "markets?",
  { peers: ["validator?", "isLinked?", "roundTripMs?", { "status?": ["finalHeight"] }] },
  { "sealing?": ["phase", "detail", "pool", "opening", { unopened: ["positionCount"] }] },
  { "builders?": ["links", "bidsReceived", "blocksByBuilders", "blocksBySelf", "paid", { "lastBlock?": ["height", "builder?", "paid"] }] },
]);

export type NodeStatus = NonNullable<ReturnType<typeof nodeStatusOf>>;
/** Counts by bucket, since the node's start. */
export type Durations = Infer<typeof durations>;

export function nodeStatusOf(json: unknown) {
  const response = status.read(json);
  if (response === undefined) return undefined;
  const { finalHeight, markets, hasStoppedSigning, hasDiverged, sealing } = response;
  // The sealed transactions of final blocks that wait to be decrypted.
  const ordered = sealing?.unopened.reduce((sum, { positionCount }) => sum + positionCount, 0) ?? 0;
  return {
    ...response,
    /** The whole response, for the panels of modules. */
    json: json as JsonObject,
    hasMarkets: markets !== undefined && finalHeight >= markets.fromHeight,
    /** A consortium has a fee asset too, but without any supply. */
    hasMoney: response.modules?.includes("consortium") !== true || response.applicationModule === "consortium",
    hasStopped: hasStoppedSigning === true || hasDiverged === true,
    sealing: sealing && { ...sealing, isLive: sealing.phase === "live", ordered },
  };
}

/** A quantile of what several nodes measured between two of their responses. Undefined without samples. */
export function quantileMs(
  spans: readonly { readonly from: Durations | undefined; readonly to: Durations }[],
  share: number,
): number | undefined {
  const bounds = spans.find(({ to }) => to.histogram.boundsMs.length > 0)?.to.histogram.boundsMs ?? [];
  const counts = bounds.map((_, bucket) =>
    spans.reduce((sum, { from, to }) => sum + Math.max(0, (to.histogram.counts[bucket] ?? 0) - (from?.histogram.counts[bucket] ?? 0)), 0),
  );
  const total = counts.reduce((sum, count) => sum + count, 0);
  let seen = 0;
  for (const [bucket, count] of counts.entries()) {
    seen += count;
    if (total > 0 && seen >= Math.max(1, Math.ceil(share * total))) return bounds[bucket];
  }
  return undefined;
}
