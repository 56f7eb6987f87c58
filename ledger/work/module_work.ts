/** `work` of a module's context (GW4, GW9), its counterpart for modules with a legacy placement, and the callbacks of a module with a
 *  cache (GW5). */

import type { VerifyEd25519 } from "../../types/backends.ts";
import { SIGNATURE_WORK } from "../../types/fees/work.ts";
import { costsIn } from "../../types/modules/costs.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { Changes } from "../../types/revisions.ts";
import type { Frame, Metering } from "../modules/frame.ts";
import type { UndoLog } from "../tables/undo_log.ts";
import type { BlockShare, LegacyWork, Work } from "./interface.ts";
import type { WorkMeter } from "./work_meter.ts";

export function workOf(api: ModuleApi, frame: Frame): Work {
  const { work: meter } = frame;
  const { hookWork } = costsIn(api);
  return {
    get left() {
      const { workLeft, access } = frame;
      return access === "read" ? workLeft : Math.min(workLeft, meter.left, meter.owner === api.id ? hookLeft() : workLeft);
    },
    get canStep() {
      return hookLeft() > 0;
    },
    charge(work) {
      if (meter.isOn) frame.charge(wholeOf(work));
    },
    chargeAfter(work) {
      if (meter.isOn) meter.add(wholeOf(work));
    },
    block: blockShareOf(api, meter),
  };

  function hookLeft(): number {
    return meter.hookWorkLeft(api.id, hookWork);
  }
}

export function legacyWorkOf(api: ModuleApi, { work: meter }: Frame): LegacyWork {
  const { hookWork } = costsIn(api);
  return {
    get canStep() {
      return meter.hookWorkLeft(api.id, hookWork) > 0;
    },
    charge(work) {
      if (!meter.isOn) return true;
      const owner = meter.claim(api.id);
      meter.add(wholeOf(work));
      meter.owner = owner;
      return !meter.isExceeded;
    },
    take: (work) => !meter.isOn || meter.take(wholeOf(work)),
    block: blockShareOf(api, meter),
  };
}

function blockShareOf({ id }: ModuleApi, meter: WorkMeter): BlockShare {
  const { budget } = meter;
  return {
    get left() {
      return budget.left;
    },
    take: (work) => budget.take(id, wholeOf(work)),
    takeIfFits: (work) => budget.takeIfFits(wholeOf(work)),
    count: (work) => meter.countForBlock(wholeOf(work)),
    release: (work) => meter.countForBlock(-wholeOf(work)),
  };
}

/** The bounds of a module's calls, and how they count: `metering` for operations and block hooks, `own` for the other hooks. */
export function meteringOf<Bounds extends Readonly<Record<"operation" | "beginBlock" | "endBlock", number>>>(
  api: ModuleApi,
  bounds: Bounds,
  { pricedWork }: Changes,
): { readonly work: Bounds; readonly metering?: Metering; readonly own?: Metering } {
  if (!pricedWork) return { work: bounds };
  const metering: Metering = { module: api.id, hasCache: hasCache(api), counts: "limited" };
  // GW9: the step that begins with the last unit of `hookWork` still has the hook's own bound.
  const { hookWork = 0 } = costsIn(api);
  const hooks = { beginBlock: bounds.beginBlock + hookWork, endBlock: bounds.endBlock + hookWork };
  return { work: { ...bounds, ...hooks, operation: Number.POSITIVE_INFINITY }, metering, own: { ...metering, counts: "own" } };
}

/** Wraps the verification of a signature, so that it counts as work (GW4). */
export const verifierOf =
  (verify: VerifyEd25519, work: Work, frame: Frame): VerifyEd25519 =>
  (publicKey, message, signature) => {
    work.charge(SIGNATURE_WORK);
    frame.signatureCount++;
    return verify(publicKey, message, signature);
  };

/** Builds a module's `attempt`, which runs a step in an undo scope of its own (MK19, GW9). */
export function attemptOf(
  api: ModuleApi,
  work: Work,
  { frame, undo, countStep }: { readonly frame: Frame; readonly undo: UndoLog; readonly countStep: (id: number) => void },
): (step: () => boolean, how?: { readonly cannotWait: boolean }) => boolean {
  let depth = 0;
  return (step, how) => {
    if (frame.access === "write" && depth === 0 && how?.cannotWait !== true && !work.canStep) return false;
    frame.spendToWrite(1);
    if (frame.access === "write") countStep(api.id);
    undo.open();
    depth++;
    const isKept = frame.attempt({ module: api.name, name: "attempt" }, step);
    depth--;
    if (isKept) undo.close();
    else undo.rollBack();
    // GW2: a step that has used up the allowance ends its operation too.
    if (!isKept) work.charge(0);
    return isKept;
  };
}

/** GW5: a module that needs one with a cache has a cache too. */
export const hasCache = (api: ModuleApi): boolean => costsIn(api).hasCache || api.needs.some(hasCache);

/** GW5: the same callbacks, during which nothing of MK7 counts, whichever module's call they are a part of. */
export function uncounted(callbacks: object, frame: Frame): object {
  const own = callbacks as Readonly<Record<string, unknown>>;
  const wrapped: Record<string, unknown> = {};
  for (const name of memberNamesOf(callbacks)) {
    const member = own[name];
    if (typeof member !== "function") {
      Object.defineProperty(wrapped, name, { get: () => own[name], enumerable: true });
      continue;
    }
    wrapped[name] = (...given: unknown[]): unknown => {
      const { isCached } = frame;
      frame.isCached = true;
      try {
        return member.apply(callbacks, given);
      } finally {
        frame.isCached = isCached;
      }
    };
  }
  return wrapped;
}

function memberNamesOf(object: object | null): ReadonlySet<string> {
  if (object === null || object === Object.prototype) return new Set();
  const own = Object.getOwnPropertyNames(object).filter((name) => name !== "constructor");
  return new Set([...own, ...memberNamesOf(Object.getPrototypeOf(object) as object | null)]);
}

function wholeOf(work: number): number {
  if (!Number.isFinite(work) || work < 0) throw new TypeError(`work must be a number from 0, not ${work}`);
  // No allowance is that large, and sums of such charges stay exact.
  return Math.min(Math.ceil(work), 2 ** 32);
}
