/** Routes that only a builder's node serves: searchers submit bundles and follow them. Amounts are in the fee asset. */

import type { BundleId } from "../ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../limits.ts";
import { t } from "../schema/index.ts";
import { builderRecord } from "./chain.ts";
import { defineRoute, parameter } from "./route.ts";
import { blockHash, component, count, extensible, height, transactionHash, validator } from "./values.ts";

const NO_BUILDER = { notFound: "the node is not a builder's" };
const id = t.id<BundleId>();
const message = t.string;

export const submitBundleRoute = defineRoute({
  method: "POST",
  path: "/v1/bundles",
  summary: "Submit a bundle to this builder. A refused one gives the code of its refusal",
  body: { "application/json": component("BundleRequest") },
  status: 202,
  response: t.object({ id, status: t.literal("accepted") }),
  errors: { ...NO_BUILDER, tooLarge: "the body exceeds its limit" },
});

export const transactionFailure = t.object({
  position: count.describe("of the failed transaction in the bundle"),
  code: count,
  codeName: t.string,
  operations: t
    .list(t.object({ index: count, code: count, codeName: t.string }), TRANSACTION_OPERATIONS_MAX)
    .describe("the first failed operation of each result code"),
});

export const conflictingBundle = t.union(
  "type",
  t.object({ type: t.literal("bundle"), id }),
  t.object({ type: t.literal("transaction"), hash: transactionHash }),
);

/** Why a bundle is not, or not yet, in a block. */
export const notIncludedReason = t.union(
  "type",
  t.object({ type: t.literal("expired", "noRoom", "cannotSeal", "unfit", "evicted"), message }),
  t.object({ type: t.literal("simulationFailed"), message, ...transactionFailure.shape }),
  t.object({ type: t.literal("executionFailed"), message, height, ...transactionFailure.shape }),
  t.object({ type: t.literal("tipNotPaid"), message, declared: t.u128, measured: t.signedAmount }),
  t.object({ type: t.literal("noBid"), message, gain: t.signedAmount }),
  t.object({ type: t.literal("lostAuction", "unopened"), message, height }),
  t.object({ type: t.literal("conflict"), message, with: conflictingBundle }),
  t.object({ type: t.literal("orderedApart"), message, height, transaction: transactionHash }),
);

const reason = extensible(notIncludedReason);

export const bundleRoute = defineRoute({
  method: "GET",
  path: "/v1/bundles/:id",
  summary: "The status of a bundle",
  parameters: { id: parameter(id.describe("the id that the submission returned"), { error: "the id is not 64 lower-case hex digits" }) },
  advice: "send the id that submitting returned",
  response: t
    .union(
      "status",
      t.object({ id, status: t.literal("pending"), last: t.optional(reason).describe("what kept it out of the last block") }),
      t.object({ id, status: t.literal("offered"), height, sequence: count.describe("of the bid"), value: t.u128.describe("of the bid") }),
      t.object({ id, status: t.literal("included"), height, blockHash, group: count.describe("position in the block's bundle") }),
      t.object({ id, status: t.literal("notIncluded"), reason }),
    )
    .named("BundleStatus"),
  errors: { notFound: "the builder never accepted the bundle, or no longer remembers it" },
});

const standing = t.object({
  type: t.string.describe("active, catchingUp, notRegistered, unbonding, bondTooLow, boxed, noFeeRecipient or notLinked"),
  message,
  unbondingHeight: t.optional(height),
  withdrawableAt: t.optional(height).describe("the first height that may return the bond"),
  bond: t.optional(t.u128),
  bondMin: t.optional(t.u128),
  until: t.optional(height).describe("the builder is suspended up to this height"),
  feeRecipient: t.optional(t.account),
});

export const builderRoute = defineRoute({
  method: "GET",
  path: "/v1/builder",
  summary: "This builder and its totals since its start",
  response: t
    .object({
      account: t.account,
      reason: extensible(standing).describe("why it builds, or does not"),
      registered: t.nullable(t.object({ ...builderRecord, isActive: t.bool.describe("whether it may build the next blocks") })),
      strategy: t.string,
      links: count.describe("validators that take its bids"),
      bids: count,
      resent: count.describe("bids that were sent again to another leader"),
      open: count.describe("bids for blocks that are not final"),
      wins: count,
      losses: count,
      failed: count.describe("bundles that could not be decrypted"),
      paid: t.u128.describe("for its final blocks"),
      bundles: t.object({ count, bytes: count }).describe("that wait"),
      lastBid: t.nullable(t.object({ height, sequence: count, value: t.u128, leader: validator, tailCount: count, bundleBytes: count })),
      lastFailure: t
        .optional(t.object({ height, kind: t.string, count: count.describe("failures since the start") }))
        .describe("of the builder's own file: `threw`, `invalidBlock`, `timedOut` or `crashed`. The builder's log says why"),
    })
    .named("Builder"),
  errors: NO_BUILDER,
});
