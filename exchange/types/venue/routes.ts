/** The RPC route that shows the venue's signers and announcements for people. */

import { defineRoute } from "../../../types/rpc/route.ts";
import { height } from "../../../types/rpc/values.ts";
import { t } from "../../../types/schema/index.ts";

const announcement = t.object({
  announcement: t.u32,
  operation: t.string.describe('such as "margin.setTerms"'),
  terms: t.record(t.string, 64).describe("its arguments in symbols and decimals"),
  approvedBy: t.list(t.account, 9),
  isApproved: t.bool.describe("it has reached the threshold"),
  dueMs: t.u64.describe("the block time at which it runs, or expires if it is not approved"),
});

export const venueRoute = defineRoute({
  method: "GET",
  path: "/v1/venue",
  summary: "The venue's keys, and the operations that it has announced",
  response: t
    .object({
      height,
      timeMs: t.u64.describe("the time of that block"),
      keys: t.list(t.account, 9),
      threshold: t.u8,
      guardian: t.account,
      delayMs: t.u32,
      announcements: t.list(announcement, 1_024),
    })
    .named("Venue"),
  errors: { notFound: "the module `venue` is not active" },
});
