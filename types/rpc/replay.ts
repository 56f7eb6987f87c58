/** The route from which an indexer gets the blocks that it executes. */

import type { Height } from "../ids.ts";
import { t } from "../schema/index.ts";
import { defineRoute, parameter } from "./route.ts";
import { HEIGHT_MAX, PRUNED } from "./values.ts";

/** A response ends with the block that reaches one of these. */
export const REPLAY_PAGE = { blocks: 256, bytes: 2 ** 19 } as const;

export const replayRoute = defineRoute({
  method: "GET",
  path: "/v1/replay",
  summary: "Consecutive executed blocks in binary, with their decryption results and state roots, for `sealstone index`",
  parameters: {
    from: parameter(t.integer<Height>(1, HEIGHT_MAX).describe("the first height"), {
      default: 1 as Height,
      error: "from must be a height from 1 on",
    }),
  },
  advice: "for example ?from=1",
  contentType: "application/octet-stream",
  response: t.string,
  errors: { pruned: PRUNED },
});
