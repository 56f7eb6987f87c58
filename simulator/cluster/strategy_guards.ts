/** EF5 Ends a simulated run whose user's strategy throws, hangs, reads the host's clock or randomness, or leaves work for later. */

import { createHook } from "node:async_hooks";
import { type FileParts, StrategyError } from "../../chaos/byzantine/strategy_files.ts";
import { type HostReadListener, withHostReads } from "../../chaos/modules/host_reads.ts";
import { WATCHDOG } from "../../chaos/modules/watchdog.ts";
import { isStrategyFile } from "../../chaos/scenario/strategies.ts";
import type { Host } from "./host.ts";

export function filePartsOf({ scheduler, fixture }: Host): FileParts {
  // Asking for the observer switches the watchdog on, which costs time.
  const hasFile = fixture.scenario.byzantine.some(({ strategy }) => isStrategyFile(strategy));
  const observe = hasFile ? WATCHDOG.observer((detail) => new StrategyError(detail)) : undefined;
  const observeFile: FileParts["observeFile"] = observe && ((what, act) => observe({ what }, () => withHostReads(refuseHostRead, act)));
  return {
    // A throw from within the hook would only halt the Byzantine validator, and the run would pass.
    onError: (error) =>
      scheduler.after(0, () => {
        throw error;
      }),
    // A run never yields, so it is over by now.
    onLateUse(error) {
      throw error;
    },
    observeFile,
    observeHook: observeFile && ((what, act) => observeFile(what, () => refuseLaterWork(act))),
  };
}

const refuseHostRead: HostReadListener = ({ call }) => {
  throw new Error(`it calls ${call}, so a run would not repeat. Use random and view of a hook's context`);
};

/** By the type of the runtime's resource. */
const LATER_WORK = new Map([
  ["Timeout", "a timer"],
  ["Immediate", "a timer"],
  ["Microtask", "a microtask"],
  ["PROMISE", "a promise"],
]);

let started: string | undefined;
let isListening = false;

const listener = createHook({
  init(_, type) {
    started ??= LATER_WORK.get(type);
  },
});

/** Such work would run only after the verdict, which would then be that of another attack. */
function refuseLaterWork(act: () => void): void {
  if (!isListening) {
    isListening = true;
    listener.enable();
    // The listener slows every promise down, so it ends with the run.
    queueMicrotask(() => {
      isListening = false;
      listener.disable();
    });
  }
  started = undefined;
  act();
  if (started !== undefined) throw new TypeError(`it started ${started}, but hooks are synchronous; delay and send take a time`);
}
