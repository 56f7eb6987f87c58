/** CM6: the venue adds, changes and removes feeds, and the guardian holds one for a moment. */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { guardianOf } from "../../venue/sim/people.ts";
import { asVenue } from "../../venue/sim/scripts.ts";
import { oracles } from "../api.ts";
import { JUMP_PPM_DEFAULT } from "../wire/feeds.ts";
import { parametersOf } from "./reporters.ts";

export const SCRIPTED_FEED = "SOL/USD";

export function scripts(context: ScriptContext): readonly Script[] {
  const feed = { symbol: SCRIPTED_FEED, decimals: 2, jumpPpm: JUMP_PPM_DEFAULT, reporters: parametersOf(context).reporters };
  return [asVenue(context, announcementOf(oracles, "setFeed", feed)), hold(context)];
}

function* hold(context: ScriptContext): Script {
  const { feed } = yield* waitFor((ledger) => rowsOf(ledger, oracles, "farJumps")[0]);
  yield send(guardianOf(context), slotsOf(oracles, "holdFeed", { feed, seconds: 2 }));
  yield* waitFor((ledger) => rowsOf(ledger, oracles, "terms").some(({ symbol }) => symbol === SCRIPTED_FEED));
  yield* asVenue(context, announcementOf(oracles, "setDecimals", { symbol: SCRIPTED_FEED, decimals: 3 }));
  const unused = { symbol: "TIN/USD", decimals: 2, jumpPpm: JUMP_PPM_DEFAULT, reporters: parametersOf(context).reporters };
  yield* asVenue(context, announcementOf(oracles, "setFeed", unused));
  yield* asVenue(context, announcementOf(oracles, "removeFeed", { symbol: unused.symbol }));
}
