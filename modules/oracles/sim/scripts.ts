/** CM6: the venue adds a feed, for which nobody reports. */

import type { Script, ScriptContext } from "../../../simulator/combined/script.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { asVenue } from "../../venue/sim/scripts.ts";
import { oracles } from "../api.ts";
import { JUMP_PPM_DEFAULT } from "../wire/feeds.ts";
import { parametersOf } from "./reporters.ts";

export const SCRIPTED_FEED = "SOL/USD";

export function scripts(context: ScriptContext): readonly Script[] {
  const feed = { symbol: SCRIPTED_FEED, decimals: 2, jumpPpm: JUMP_PPM_DEFAULT, reporters: parametersOf(context).reporters };
  return [asVenue(context, announcementOf(oracles, "setFeed", feed))];
}
