/** X501 as an outcome: within the waiting limit, no announcement ends or changes a contract whose traders have had no live price since a
 *  gap. It reads block times, events and queries, and calls no rule. */

import { query, rowsOf, sourcedEventsOf } from "../../../../chaos/modules/reading.ts";
import type { TestOracle, TestOracleContext } from "../../../../chaos/workload/module_model.ts";
import type { Announced } from "../../../types/venue/announcement.ts";
import { venue } from "../../venue/api.ts";
import { margin } from "../api.ts";

/** An announcement that names a contract with a mark, after a block. */
interface Pending {
  readonly market: number;
  readonly dueMs: number;
  readonly isLive: boolean;
}

const OPERATIONS = ["setTerms", "setTick", "settleContract", "repayFromFund"] as const;
const [GAP_MS, MINUTE_MS, HOUR_MS] = [30_000, 60_000, 3_600_000];

export function createAnnouncementInvariant({ ledger, options }: TestOracleContext): TestOracle {
  const haltMs = Math.max(GAP_MS, 2 * options.genesis.parameters.heartbeatMs);
  let [lastMs, resumesAtMs] = [Number.POSITIVE_INFINITY, 0];
  let pending = new Map<number, Pending>();

  function readPending(): Map<number, Pending> {
    const found = new Map<number, Pending>();
    for (const row of rowsOf(ledger, venue, "announcements")) {
      const market = marketOf(row);
      const contract =
        market === undefined ? undefined : query(ledger, margin, "contracts", {})?.contracts.find((each) => each.market === market);
      if (contract !== undefined && contract.mark > 0 && contract.status !== "settling")
        found.set(row.announcement, { market: contract.market, dueMs: row.dueMs, isLive: contract.status === "live" });
    }
    return found;
  }

  return {
    follow({ height, timeMs }, { moduleEvents }) {
      const [before, gapMs] = [pending, timeMs - lastMs];
      [pending, lastMs] = [readPending(), timeMs];
      if (!ledger.query("changesAt", height).announcementsWaitForPrices) return undefined;
      if (gapMs >= haltMs) resumesAtMs = timeMs - (timeMs % 1_000) + MINUTE_MS;
      // Only the first of a block meets the contract as the last block has left it.
      const first = sourcedEventsOf(venue, moduleEvents).find(({ name }) => name === "enacted");
      const enacted = first?.name === "enacted" ? before.get(first.announcement) : undefined;
      if (enacted === undefined || (enacted.isLive && gapMs < GAP_MS)) return undefined;
      const limitMs = Math.max(enacted.dueMs, resumesAtMs) + Math.min(HOUR_MS, query(ledger, venue, "status", {})?.delayMs ?? 0);
      if (timeMs >= limitMs) return undefined;
      return `X501: an announcement ran on market ${enacted.market} without a live price, ${limitMs - timeMs} ms before the waiting limit`;
    },
  };
}

function marketOf({ module, operation, payload }: Announced): number | undefined {
  const name = OPERATIONS.find((each) => module === margin.id && margin.operations[each].number === operation);
  return name === undefined ? undefined : margin.operations[name].decode(payload, 0)?.market;
}
