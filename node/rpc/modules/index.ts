/** The node part that all declared modules share: their routes, and the history of their events. The node hosts it like a module's own part. */

import { join } from "node:path";
import { createBudget } from "../../../p2p/rate_limiter.ts";
import { MODULE_EVENTS_FILE, ModuleEvents } from "../../../storage/module_events.ts";
import { createModuleEventRecorder } from "../../history/module_events.ts";
import type { NodeModule } from "../../modules/interface.ts";
import type { ServiceContext } from "../../modules/service.ts";
import type { ModulesCore } from "./core.ts";
import { openDroppedPlan } from "./dropped_plan.ts";
import { moduleRoutes } from "./routes.ts";
import { ROUTES_WITHOUT_LEDGER } from "./upgrades.ts";

/** Anybody can ask a query, so its failures are logged at most this often. */
const QUERY_LOG_MS = 10_000;
/** NM6, in milliseconds of the main thread. */
const QUERY_TIME = { perSecond: 250, burst: 1_000 };

export const kernelNode: NodeModule<ModulesCore> = {
  databases: [MODULE_EVENTS_FILE],
  start,
  routes: ({ service }) => (service === undefined ? ROUTES_WITHOUT_LEDGER : moduleRoutes(service)),
};

function start({ chainId, ledger, certified, loadModules, dataDirectory, keepsHistory, store, log, own }: ServiceContext): ModulesCore {
  const open = (): ModuleEvents => ModuleEvents.open({ file: join(dataDirectory, MODULE_EVENTS_FILE), chainId });
  const { known } = ledger.modules;
  const events = keepsHistory ? createModuleEventRecorder({ open, known, oldestHeight: () => store.oldestHeight, log }) : undefined;
  const droppedPlan = openDroppedPlan({ chainId, dataDirectory, log });
  let quietUntilMs = 0;
  return {
    chainId,
    ledger,
    certified,
    loadModules,
    isValidator: own !== undefined,
    droppedPlan,
    events,
    queryTime: createBudget({ ...QUERY_TIME, nowMs: performance.now() }),
    onQueryFailure(failure) {
      if (performance.now() < quietUntilMs) return;
      quietUntilMs = performance.now() + QUERY_LOG_MS;
      log.warn(failure, "a query of a module failed");
    },
    onExecuted({ height, timeMs }, { moduleEvents = [], moduleFailures }) {
      if (moduleFailures !== undefined) droppedPlan.note(height, moduleFailures);
      if (ledger.modules.active.some(({ api }) => api.legacy === undefined)) events?.note({ height, timeMs, events: moduleEvents });
    },
    beforeSnapshot: () => events?.flush(),
    get bytes() {
      return events?.bytes ?? 0;
    },
    stop: () => events?.stop(),
  };
}
