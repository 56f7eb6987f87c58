/** The classes of faults that drivers, checks and reports ask for. Each follows from the declarations, so no list can miss a fault. */

import { FAULTS, type FaultAction, type FaultNameIn, faultOf } from "./index.ts";

type OfValidator = Extract<FaultAction, { readonly validator: number }>;

/** How long the validator of a `brief` fault is down before its operator tries to start it. */
export const RESTART_AFTER_MS = 200;

const DEFAULT_DURATIONS_MS = { instant: 0, brief: RESTART_AFTER_MS, lasting: undefined } as const;

/** How long a fault without `for` lasts. Undefined: until the heal. */
export const defaultDurationMsOf = (action: FaultAction): number | undefined => DEFAULT_DURATIONS_MS[faultOf(action).duration];

export const isInstant = (action: FaultAction): boolean => faultOf(action).duration === "instant";

export const endsByItself = (action: FaultAction): boolean => faultOf(action).duration !== "lasting";

/** The validator whose process is down until the fault ends, if any. */
export const keptDownBy = (action: FaultAction): number | undefined =>
  faultOf(action).process === "down" ? (action as OfValidator).validator : undefined;

/** The validator whose process is down or paused until the fault ends, so that no other fault can act on it meanwhile. */
export const heldBy = (action: FaultAction): number | undefined =>
  faultOf(action).process === "paused" ? (action as OfValidator).validator : keptDownBy(action);

/** Whether the fault does nothing but kill, stop or pause a running process. */
export const isProcessOutage = (action: FaultAction): boolean => heldBy(action) !== undefined && faultOf(action).isPrepared !== true;

/** The validator that never signs again after this fault, if any. */
export const storeLostBy = (action: FaultAction): number | undefined =>
  faultOf(action).store === undefined ? undefined : (action as OfValidator).validator;

export const CONNECTION_FAULTS = FAULTS.filter(({ layer }) => layer === "connections").map(
  ({ name }) => name,
) as readonly FaultNameIn<"connections">[];

export const isConnectionFault = (action: FaultAction): boolean => faultOf(action).layer === "connections";
