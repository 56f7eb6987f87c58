/** FF6: the route by which a validator shows why it kept another block than that of its fast vote. */

import type { Epoch, View } from "../ids.ts";
import { t } from "../schema/index.ts";
import { defineRoute } from "./route.ts";
import { blockHash, HEIGHT_MAX, height, validators } from "./values.ts";

/** Above the size of a proof with a vote of every validator. */
const PROOF_BYTES_MAX = 32 * 1024;

export const beatenRoute = defineRoute({
  method: "GET",
  path: "/v1/beaten/:epoch/:view",
  summary: "This validator's proof that the block of its fast vote in a view was beaten",
  parameters: {
    epoch: t.integer<Epoch>(0, HEIGHT_MAX).describe("the epoch of the view"),
    view: t.integer<View>(1, HEIGHT_MAX).describe("the view of the fast vote"),
  },
  advice: "for example /v1/beaten/0/1200",
  response: t.object({
    height,
    blockHash: blockHash.describe("of the beaten block"),
    against: validators.describe("who timed out, cast a fast vote for another block, or proposed two"),
    proof: t.hex(PROOF_BYTES_MAX).describe("their signatures, in the BeatenProof encoding"),
  }),
  errors: { notFound: "the node has no such proof" },
});
