/** The operation that places a trigger, for the SDK, the site and the gateways alike. */

import { type Call, callForVersion } from "../earlier/wire.ts";
import { chosenOptionsOf, hasOptions, NO_TRIGGER_OPTIONS, type SomeTriggerOptions } from "../wire/trigger_options.ts";

export type TriggerPlacement = Call<"placeTrigger">["input"] & SomeTriggerOptions;

/** The trigger as a chain with this version of margin takes it. A reduce-only one persists by default, unless it rests (X262).
 *  Version 1 has only the option `rests`. */
export function triggerForVersion<Trigger extends SomeTriggerOptions & { readonly isReduceOnly: boolean }>(
  trigger: Trigger,
  version: number,
): Trigger {
  if (version > 1) return { ...trigger, persists: trigger.persists ?? (trigger.isReduceOnly && trigger.rests !== true) };
  return { ...trigger, ...NO_TRIGGER_OPTIONS, rests: trigger.rests === true };
}

/** `version` is that of margin on the chain. It matters only for a trigger that has options. */
export function triggerCallOf(trigger: TriggerPlacement, version: number): Call {
  const { subaccount, id, market, side, kind, isReduceOnly, triggerPrice, limit, size } = trigger;
  const input = { subaccount, id, market, side, kind, isReduceOnly, triggerPrice, limit, size };
  if (!hasOptions(trigger)) return { name: "placeTrigger", input };
  return callForVersion({ name: "placeTriggerOrder", input: { ...input, ...NO_TRIGGER_OPTIONS, ...chosenOptionsOf(trigger) } }, version);
}
