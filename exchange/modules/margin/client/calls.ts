/** The operation that places a trigger, for the SDK, the site and the gateways alike. */

import { type Call, callForVersion } from "../earlier/wire.ts";
import { chosenOptionsOf, hasOptions, NO_TRIGGER_OPTIONS, type SomeTriggerOptions } from "../wire/trigger_options.ts";

export type TriggerPlacement = Call<"placeTrigger">["input"] & SomeTriggerOptions;

/** `version` is that of margin on the chain. It matters only for a trigger that has options. */
export function triggerCallOf(trigger: TriggerPlacement, version: number): Call {
  const { subaccount, id, market, side, kind, isReduceOnly, triggerPrice, limit, size } = trigger;
  const input = { subaccount, id, market, side, kind, isReduceOnly, triggerPrice, limit, size };
  if (!hasOptions(trigger)) return { name: "placeTrigger", input };
  return callForVersion({ name: "placeTriggerOrder", input: { ...input, ...NO_TRIGGER_OPTIONS, ...chosenOptionsOf(trigger) } }, version);
}
