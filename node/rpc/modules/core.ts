/** What the routes of declared modules need of the node. */

import type { Budget } from "../../../p2p/rate_limiter.ts";
import type { Asked } from "../../history/keeper.ts";
import type { ModuleEventHistory } from "../../history/module_events.ts";
import type { ModuleService, ServiceContext } from "../../modules/service.ts";
import type { DroppedPlan } from "./dropped_plan.ts";
import type { Replies } from "./replies.ts";

export interface ModulesCore extends ModuleService, Pick<ServiceContext, "chainId" | "ledger" | "certified" | "loadModules" | "catalog"> {
  readonly isValidator: boolean;
  readonly droppedPlan: DroppedPlan;
  /** Undefined on a node that keeps no history. */
  readonly events: Asked<ModuleEventHistory> | undefined;
  readonly replies: Replies;
  /** NM6: the milliseconds that queries may still take. */
  readonly queryTime: Budget;
  readonly noteProofAwaited?: ServiceContext["noteProofAwaited"];
  /** Called when a module's query throws. The client sees only "queryFailed". */
  readonly onQueryFailure: (failure: { readonly query: string; readonly message: string }) => void;
}
