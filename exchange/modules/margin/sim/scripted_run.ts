/** Margin's clients in a scripted scenario: the reporters, and the script of `margin_scripted_halt` (X501). */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { query } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { startReporters } from "../../oracles/sim/reporters.ts";
import { venue } from "../../venue/api.ts";
import { guardianOf } from "../../venue/sim/people.ts";
import { isDueInHalt, startScript } from "../../venue/sim/scripted_run.ts";
import { asVenue } from "../../venue/sim/scripts.ts";
import { margin } from "../api.ts";
import { FIRST_MARK, opening } from "./workload.ts";

/** Both feeds follow the scenario's `prices` from the start of the run. */
export function startScripted(context: WorkloadContext): ModuleWorkload {
  const path = context.scenario.modules?.prices ?? [1];
  const reporters = startReporters(context, (atUs) => {
    const factor = (path[Math.min(Math.floor(atUs / 1_000_000), path.length - 1)] as number) / (path[0] as number);
    return [1, 2].map((feed) => ({ feed, price: 100 * Math.round(FIRST_MARK * factor) }));
  });
  return isDueInHalt(context) ? { ...reporters, ...startScript(context, tradeAndSettle) } : reporters;
}

/** Only a contract with open interest has a grace period after a short halt (X42). */
function* tradeAndSettle(context: ScriptContext): Script {
  const [long, short] = context.actors;
  const { market } = yield* waitFor((ledger) => query(ledger, margin, "contracts", {})?.contracts.find(({ status }) => status === "live"));
  const order = { type: "place", subaccount: 0, market, mode: "limit", price: FIRST_MARK, size: 100, tillMs: 0, id: 1 } as const;
  yield send(short, opening(0, 10_000), encodeMarketOperation({ ...order, side: "sell" }));
  yield send(long, opening(0, 10_000), encodeMarketOperation({ ...order, side: "buy" }));
  yield send(guardianOf(context), slotsOf(venue, "halt", { market }));
  yield* asVenue(context, announcementOf(margin, "settleContract", { market }));
}
