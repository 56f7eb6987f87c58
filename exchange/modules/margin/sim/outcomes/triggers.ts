/** X343: the events of triggers give their whole state, in order with the fills, and no amendment loses cover. */

import { rowsOf } from "../../../../../chaos/modules/reading.ts";
import { TRIGGERED_ORDER_ID_FIRST } from "../../../../types/markets/history_routes.ts";
import { margin } from "../../api.ts";
import { unpackLimit } from "../../earlier/wire.ts";
import { marginOf, readRow } from "../tables.ts";
import type { Observed, OutcomeCheck, Setting } from "./observed.ts";

const TERMS = ["id", "market", "triggerPrice", "limit", "size", "pendingSize", "entryId"] as const;
type Terms = Readonly<Record<(typeof TERMS)[number], number>> & { readonly hasFired: boolean };

const textOf = (terms: Terms | undefined): string => (terms === undefined ? "nothing" : JSON.stringify(terms, [...TERMS, "hasFired"]));
const coveredOf = ({ size, pendingSize }: Terms): number => size - pendingSize;

export function reportedTriggers({ reach }: Setting): OutcomeCheck {
  let stored: ReadonlyMap<number, Terms> | undefined;
  return function* (observed) {
    const reported = stored && new Map(stored);
    stored = storedTriggersOf(observed);
    if (reported === undefined || (marginOf(observed.ledger)?.api.version ?? 0) < 3) return;
    for (const event of observed.marginEvents) {
      if (event.name !== "triggerUpdated") continue;
      const { sequence, change } = event;
      const old = reported.get(sequence);
      reach(`X343 ${change}`);
      if ((old === undefined) !== (change === "placed")) yield `trigger ${sequence} is ${change} after ${textOf(old)}`;
      if (old !== undefined && change === "amended" && coveredOf(event) < Math.min(event.size, coveredOf(old)))
        yield `an amendment cuts the cover of trigger ${sequence} from ${coveredOf(old)} to ${coveredOf(event)} of ${event.size} lots`;
      if (change === "ended") reported.delete(sequence);
      else reported.set(sequence, event);
    }
    for (const sequence of new Set([...stored.keys(), ...reported.keys()])) {
      const [byEvents, byTables] = [reported, stored].map((triggers) => textOf(triggers.get(sequence)));
      if (byEvents !== byTables) yield `the events of trigger ${sequence} give ${byEvents}, and the tables ${byTables}`;
    }
  };
}

export function triggersAmongFills(): OutcomeCheck {
  return function* ({ marginEvents, events }) {
    for (const event of marginEvents) {
      if (event.name !== "triggerUpdated" || (event.change !== "fired" && event.why !== "fired")) continue;
      const id = TRIGGERED_ORDER_ID_FIRST + event.sequence;
      const own = events.flatMap((each, at) => (each.type === "fill" && (each.buyer.id === id || each.seller.id === id) ? at : []));
      const isFilled = event.change === "ended" && event.persists;
      if (isFilled ? own.at(-1) !== event.marketIndex - 1 : own.some((at) => at < event.marketIndex))
        yield `trigger ${event.sequence} is ${event.change} before event ${event.marketIndex}, and its fills are events ${own.join(", ")}`;
    }
  };
}

/** By sequence number. */
function storedTriggersOf({ ledger }: Observed): ReadonlyMap<number, Terms> {
  const module = marginOf(ledger);
  return new Map(
    rowsOf(ledger, margin, "triggers").map((row) => {
      const { owner, subaccount, id } = row;
      const {
        firedSecond = 0,
        pendingSize = 0,
        entryId = 0,
      } = (module && readRow(module, "triggerOptions", { owner, subaccount, id })) ?? {};
      return [row.sequence, { ...row, ...unpackLimit(row.limit), pendingSize, entryId, hasFired: firedSecond > 0 }];
    }),
  );
}
