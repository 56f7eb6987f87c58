/** Reads the terms of a trigger from its events, for the node's history and the gateways. */

import type { Values } from "../../../../types/modules/declaration.ts";
import { unpackLimit } from "../earlier/wire.ts";
import type { trigger } from "./query_outputs.ts";
import { chosenOptionsOf, type TriggerOptions } from "./trigger_options.ts";

/** `placed` is the event `triggerPlaced` of any version, and `options` the `triggerOptionsSet` that follows it, if one does. */
export function placedTermsOf(placed: Values<typeof trigger>, options: TriggerOptions | undefined) {
  const { kind, side, isReduceOnly, triggerPrice, size } = placed;
  const { limit, ...earlier } = unpackLimit(placed.limit);
  return { kind, side, isReduceOnly, triggerPrice, limit, ...chosenOptionsOf(options ?? earlier), size };
}
