/** Connects the check of CF10 to the validators of a scenario. */

import { isPowerCut } from "../../chaos/scenario/kernel_faults.ts";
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
/** The faults after which a validator starts again from its own store, and those that take that store. */
const OUTAGES: readonly FaultAction["type"][] = ["crash", "upgrade", "diskFull"];
const STORE_LOSSES: readonly FaultAction["type"][] = ["wipe", "bitFlip", "truncate", "rollback"];

export function attachHistory(testnet: Pick<LiveTestnet, "serving">, { scenario, chaos }: ProcessPlan): AttachedHistory {
  const actions = scenario.faults.map(({ action }) => action);
  if (scenario.expect === "break" || !actions.some(({ type }) => OUTAGES.includes(type)))
    return { checks: async () => [], stop: () => undefined };
  const rpc = createRpcClient();
  const left = [
    ...actions.flatMap((action) => (STORE_LOSSES.includes(action.type) && "validator" in action ? action.validator : [])),
    ...scenario.byzantine.map(({ validator }) => validator),
  ];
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
    isRequired: actions.some(isPowerCut),
  });
  return {
    checks: async () => [await history.check(INDEX_WAIT_MS)],
    stop() {
      history.stop();
      rpc.close();
    },
  };
}
