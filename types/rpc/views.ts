/** Routes that show consensus views as one node saw them: who proposed, and when each vote and timeout arrived. */

import type { Height } from "../ids.ts";
import { VALIDATORS_MAX } from "../limits.ts";
import { t } from "../schema/index.ts";
import { defineRoute, parameter } from "./route.ts";
import { count, HEIGHT_MAX, height, LIST_MAX, validator } from "./values.ts";

const LATEST_MAX = 512;
const RANGE = `from must be a view and count from 1 to ${LATEST_MAX}`;

const arrivals = t.record(t.number, VALIDATORS_MAX).describe("by validator index");
const view = {
  view: count,
  startMs: t.number,
  proposal: t.nullable(t.object({ leader: validator, height, atMs: t.number })),
  votesMs: arrivals.describe("by validator index, fast votes included"),
  commitVotesMs: arrivals,
  timeoutsMs: arrivals,
  certifiedMs: t.nullable(t.number).describe("when it had the votes of a quorum"),
  finalMs: t.nullable(t.number).describe("when it had the commit votes of a quorum, or a fast certificate"),
  keepsMs: t.optional(arrivals).describe("the first keep of each validator; only in a view with a fast block"),
  keptMs: t.optional(t.number).describe("when it had a kept certificate"),
  fastFinalMs: t.optional(t.number).describe("when it had a fast certificate"),
  executed: t
    .nullable(t.object({ atMs: t.number, transactionCount: count, sealedCount: count, isBuilt: t.bool.describe("by a builder") }))
    .describe("null: its block is not final, or not executed here"),
};

export const viewsRoute = defineRoute({
  method: "GET",
  path: "/v1/views",
  summary: "Why a height was slow, or is not final. Times count from the start of the height",
  parameters: {
    height: parameter(t.integer<Height>(1, HEIGHT_MAX).describe("defaults to the first height that is not final"), {
      isOptional: true,
      error: "height must be a whole number from 1 on",
    }),
  },
  advice: "for example ?height=12",
  response: t
    .object({
      height,
      startTimeMs: t.nullable(t.number).describe("ms since 1970"),
      tookMs: t.nullable(t.number).describe("until the height was final; null: it is not"),
      why: t.list(t.string, LIST_MAX).describe("a message for each view"),
      views: t.list(t.object(view), LIST_MAX),
    })
    .named("Views"),
  errors: { notFound: "the node did not see that height become final or has forgotten it, or the chain has not reached it" },
});

export const latestViewsRoute = defineRoute({
  method: "GET",
  path: "/v1/views/latest",
  summary: "The latest views, ascending. The times of each count from its own start",
  parameters: {
    from: parameter(t.integer(0, HEIGHT_MAX).describe("the lowest view"), { default: 0, error: RANGE }),
    count: parameter(t.integer(1, LATEST_MAX).describe("how many views to return at most"), { default: 128, error: RANGE }),
  },
  advice: "for example ?from=120&count=50; leave both out for the latest 128 views",
  response: t
    .object({
      timeMs: t.number.describe("of this response, in ms since 1970"),
      finalHeight: height.describe("the highest final block that is executed"),
      quietMs: t.nullable(t.number).describe("since this node last executed a block; null: it has not since its start"),
      whyNotFinal: t.nullable(t.string).describe("what finality waits for; null: nothing waits"),
      weights: t.list(count, VALIDATORS_MAX).describe("of the validators"),
      views: t.list(t.object({ ...view, startTimeMs: t.number.describe("ms since 1970"), why: t.string }), LATEST_MAX),
    })
    .named("LatestViews"),
});
