/** Checks a ledger after each block: its events keep the invariants of X64, and it equals a ledger that runs the model. */

import { query } from "../../../../chaos/modules/reading.ts";
import type { TestOracle, TestOracleContext } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import type { VenueState } from "../../../types/venue/venue.ts";
import { venue } from "../api.ts";
import { model } from "./model.ts";
import { createTermsCheck } from "./terms_invariants.ts";

type EventFields = Partial<Record<"announcement" | "threshold" | "module", number> & Record<"by", string>>;

export const venueStateOf = (ledger: Ledger) => query(ledger, venue, "status", {}) as VenueState | undefined;

export function createTestOracle({ ledger, openLedger }: TestOracleContext): TestOracle {
  const twin = openLedger(model);
  /** By announcement that waits: who has approved it, and when they reached the threshold. */
  const waiting = new Map<number, { readonly approvers: Set<string>; reachedMs: number }>();
  const findTermsError = createTermsCheck(ledger);
  let threshold = venueStateOf(ledger)?.threshold ?? 0;

  function findEventError({ event, payload, transaction }: ModuleEvent, { timeMs, delayMs }: VenueState): string | undefined {
    const layout = Object.values(venue.events)[event];
    const { announcement = 0, by = "", ...fields } = (layout?.decode(payload, 0) ?? {}) as EventFields;
    if (layout?.name === "announced") waiting.set(announcement, { approvers: new Set(), reachedMs: Number.POSITIVE_INFINITY });
    threshold = fields.threshold ?? threshold;
    if (announcement === 0) return undefined;
    const found = waiting.get(announcement);
    if (found === undefined) return `announcement ${announcement} is ${layout?.name} after its end (X64)`;
    if (layout?.name === "approved" && found.approvers.add(by).size === threshold) found.reachedMs = timeMs;
    if (layout?.name === "enacted" || layout?.name === "dropped") waiting.delete(announcement);
    // Only the guardian's reopening of a market runs within a transaction.
    const waitMs = transaction !== undefined && fields.module === 1 ? 0 : delayMs;
    const isEarly = layout?.name === "enacted" && timeMs < found.reachedMs + waitMs;
    return isEarly ? `announcement ${announcement} ran before the threshold and the delay (X64)` : undefined;
  }

  return {
    follow(block, result) {
      const state = venueStateOf(ledger);
      const events = (result.moduleEvents ?? []).filter(({ module }) => module === venue.id);
      for (const event of events) {
        const error = findEventError(event, state as VenueState);
        if (error !== undefined) return error;
      }
      if (waiting.size !== (state?.announcements.length ?? 0)) return "the venue's events do not add up to its announcements (X64)";
      twin.execute(block);
      return twin.root === ledger.root ? findTermsError(events) : "the root or the events differ from those of the venue's model";
    },
  };
}
