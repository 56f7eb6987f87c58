/** X237: the dead man's switch by block time. */

import { checkKeys, inputError } from "../../../client/modules/errors.ts";
import type { OperationOptions, ProvableReceipt } from "../../../client/modules/interface.ts";
import { cancelAfter as cancelAfterOperation } from "../market_operations.ts";
import { URGENT } from "./cancel.ts";
import { type MarketsContext, type OfSubaccount, SEND_KEYS, wholeNumberOf } from "./context.ts";
import { requireFeature } from "./features.ts";

/** Give `afterMs` or `timeMs`. Without both, or with 0, the switch is turned off. */
export interface CancelAfterRequest extends OfSubaccount, OperationOptions {
  /** From now, by this machine's clock. */
  readonly afterMs?: number | undefined;
  /** A block time, in ms since 1970. */
  readonly timeMs?: number | undefined;
}

/** `timeMs` is the block time at which the orders end. Undefined: the switch is off. */
export type CancelAfterResult = { readonly timeMs: number | undefined; readonly receipt: ProvableReceipt };

/** The contexts whose chain has the rule, so that a renewal reads less. A chain never loses a rule. */
const checked = new WeakSet<MarketsContext>();

export async function cancelAfter(context: MarketsContext, request: CancelAfterRequest = {}): Promise<CancelAfterResult> {
  checkKeys(request, ["afterMs", "timeMs", "subaccount", ...SEND_KEYS], "cancelAfter({ afterMs: 30_000 })");
  const { afterMs, timeMs: given, subaccount: _, ...how } = request;
  if (afterMs !== undefined && given !== undefined) throw inputError("Give `afterMs` or `timeMs`, not both.");
  // A value that is undefined by mistake must not turn the switch off.
  if (afterMs === undefined && given === undefined && ("afterMs" in request || "timeMs" in request))
    throw inputError("`afterMs` or `timeMs` is undefined. Give 0 to turn the switch off.");
  const delayMs = wholeNumberOf(afterMs ?? 0, "afterMs", 2 ** 48);
  const isOff = delayMs + wholeNumberOf(given ?? 0, "timeMs", 2 ** 48) === 0;
  if (!isOff && !checked.has(context)) {
    await requireFeature(context, "timer", "A dead man's switch by time");
    checked.add(context);
  }
  const { number: subaccount } = await context.tradedFor(request, URGENT);
  const timeMs = isOff ? undefined : (given ?? Date.now() + delayMs);
  return { timeMs, receipt: await context.send([cancelAfterOperation({ subaccount, timeMs })], how) };
}
