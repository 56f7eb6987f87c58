/** The node part that all declared modules share: their routes, and the history of their events. The node hosts it like a module's own part. */

import { createBudget } from "../../../p2p/rate_limiter.ts";
import { MODULE_EVENTS_FILE, MODULE_EVENTS_REWINDING } from "../../../storage/module_events.ts";
import { openKeeper } from "../../history/keeper.ts";
import { EVENTS_KEEPER } from "../../history/module_events.ts";
import { activeSince } from "../../history/recording.ts";
import type { NodeModule } from "../../modules/interface.ts";
import type { ServiceContext } from "../../modules/service.ts";
import type { ModulesCore } from "./core.ts";
import { openDroppedPlan } from "./dropped_plan.ts";
import { createReplies } from "./replies.ts";
import { moduleRoutes } from "./routes.ts";
import { ROUTES_WITHOUT_LEDGER } from "./upgrades.ts";

/** Anybody can ask a query, so its failures are logged at most this often. */
const QUERY_LOG_MS = 10_000;
/** NM6, in milliseconds of the main thread. */
const QUERY_TIME = { perSecond: 250, burst: 1_000 };
/** What an event takes in memory beside its payload. */
const EVENT_BYTES = 256;

export const kernelNode: NodeModule<ModulesCore> = {
  databases: [MODULE_EVENTS_FILE],
  recorded: { isDue: ({ modules }) => modules.some(({ legacy }) => legacy === undefined), rewinding: MODULE_EVENTS_REWINDING },
  start,
  routes: ({ service }) => (service === undefined ? ROUTES_WITHOUT_LEDGER : moduleRoutes(service)),
};

function start(context: ServiceContext): ModulesCore {
  const { chainId, ledger, certified, loadModules, catalog, dataDirectory, keepsHistory, log, own } = context;
  const events = keepsHistory ? openKeeper(EVENTS_KEEPER, chainId, context) : undefined;
  const droppedPlan = openDroppedPlan({ chainId, dataDirectory, log });
  const replies = createReplies(context);
  let quietUntilMs = 0;
  return {
    chainId,
    ledger,
    certified,
    noteProofAwaited: context.noteProofAwaited,
    loadModules,
    catalog,
    isValidator: own !== undefined,
    droppedPlan,
    replies,
    events: events?.ask,
    queryTime: createBudget({ ...QUERY_TIME, nowMs: performance.now() }),
    onQueryFailure(failure) {
      if (performance.now() < quietUntilMs) return;
      quietUntilMs = performance.now() + QUERY_LOG_MS;
      log.warn(failure, "a query of a module failed");
    },
    onExecuted({ height, timeMs }, { moduleEvents = [], moduleFailures }) {
      if (moduleFailures !== undefined) droppedPlan.note(height, moduleFailures);
      const recorded = replies.note(height, moduleEvents);
      const since = activeSince(ledger.modules.active.filter(({ api }) => api.legacy === undefined));
      if (events === undefined || since === undefined) return;
      const bare = recorded.map(({ attachment: _, ...event }) => event);
      events.tell(bare.reduce((sum, { payload }) => sum + EVENT_BYTES + payload.length, 0)).note({ height, since, timeMs, events: bare });
    },
    beforeSnapshot: () => events?.call.sync(),
    get gaps() {
      return events?.gaps ?? [];
    },
    get bytes() {
      return events?.bytes ?? 0;
    },
    stop: () => events?.call.stop(),
  };
}
