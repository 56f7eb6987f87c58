/** The hidden module in a node: its verifier, and metrics. The replica itself sends shares and amounts (MK42). */

import type { NodeModule } from "../../../../node/modules/interface.ts";
import type { NodeCore } from "../../../../node/rpc/core.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import { hidden } from "../api.ts";

type Status = InferShape<typeof hidden.queries.status.output>;

export const node: NodeModule = {
  proofVerifier: new URL("./verifier.ts", import.meta.url),
  addMetrics({ gauge, counter }, { core }) {
    gauge("hidden_openings_waiting", "Openings of hidden sums that wait for shares or amounts.", () => statusOf(core)?.waiting);
    counter("hidden_sums_opened", "Hidden sums that were opened since the module began.", () => statusOf(core)?.opened);
    gauge("hidden_verifying_budget_seconds", "Nominal time that is left for verifying proofs. Near 0, operations fail with busy.", () => {
      const status = statusOf(core);
      return status && status.bucketMs / 1_000;
    });
  },
};

/** Undefined where the module is not active. */
function statusOf({ declared }: NodeCore): Status | undefined {
  const result = declared?.active.find(({ api }) => api.id === hidden.id && api.name === hidden.name)?.query("status", {});
  return result?.ok === true ? (result.output as Status | undefined) : undefined;
}
