/** Connects the check of CF10 to the validators of a scenario. */

import { faultOf } from "../../chaos/faults/index.ts";
import { isProcessOutage, storeLostBy } from "../../chaos/faults/traits.ts";
import type { FaultAction } from "../../chaos/scenario/manifest.ts";
import type { Check } from "../../chaos/verdict/verdict.ts";
import type { LiveTestnet } from "../control/live_testnet.ts";
import { createRpcClient } from "../monitor/rpc_client.ts";
import type { Ask, Json } from "./history_samples.ts";
import type { ProcessPlan } from "./plan.ts";
import { watchServedHistory } from "./served_history.ts";

export interface AttachedHistory {
  /** Call it when the validators have caught up. Empty if the check does not apply. */
  checks(): Promise<readonly Check[]>;
  stop(): void;
}

const REQUEST_MS = 10_000;
const INDEX_WAIT_MS = 10_000;

/** Whether the validator starts again from its own store after this fault. */
const restartsFromStore = (action: FaultAction): boolean =>
  faultOf(action).process === "mayExit" || (faultOf(action).process === "down" && isProcessOutage(action));

export function attachHistory(testnet: Pick<LiveTestnet, "serving">, { scenario, chaos }: ProcessPlan): AttachedHistory {
  const actions = scenario.faults.map(({ action }) => action);
  if (scenario.expect === "break" || !actions.some(restartsFromStore)) return { checks: async () => [], stop: () => undefined };
  const rpc = createRpcClient();
  const left = [...actions.flatMap((action) => storeLostBy(action) ?? []), ...scenario.byzantine.map(({ validator }) => validator)];
  const askOf =
    (validator: number): Ask =>
    async (path) => {
      const target = testnet.serving.find((each) => each.validator === validator);
      const response = target && rpc.get(target.rpc, path, REQUEST_MS);
      // It may be down because of a fault, or be cut off within a response.
      return response?.then(({ status, text }) => ({ status, json: JSON.parse(text) as Json })).catch(() => undefined);
    };
  const history = watchServedHistory({
    validators: () => [...scenario.weights.keys()].filter((each) => !left.includes(each) && chaos.exempt?.includes(each) !== true),
    askOf,
    isRequired: actions.some((action) => faultOf(action).name === "powerCut"),
  });
  return {
    checks: async () => [await history.check(INDEX_WAIT_MS)],
    stop() {
      history.stop();
      rpc.close();
    },
  };
}
