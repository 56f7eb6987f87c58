/** CL75: the route by which a validator that its caller trusts makes a read linearizable. */

import type { Height } from "../ids.ts";
import { t } from "../schema/index.ts";
import { defineRoute } from "./route.ts";
import { height } from "./values.ts";

/** A height, or why there is none. noQuorum: too few validators have named heights that the node has executed. notOffered: the node is
 *  no active validator, or the chain's revision is below 5. */
export type BarrierOutcome = Height | "noQuorum" | "notOffered";

/** EN6: a program asks its embedded node for a barrier under this name, which no module can have. */
export const OWN_BARRIER = "/barrier";

export const barrierRoute = defineRoute({
  method: "GET",
  path: "/v1/barrier",
  summary: "An executed height that includes every block that was final when the request began; it is this node's word",
  response: t.object({ height }),
  errors: {
    notOffered: "the node is no active validator, or the chain's revision is below 5",
    noQuorum: "within 2 s and four round trips between the validators, too few validators have named heights that the node has executed",
  },
});
