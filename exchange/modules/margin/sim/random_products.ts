/** Random switches to segregated margin (X425) and listings of isolated contracts (X423). */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { margin } from "../api.ts";
import { DEFAULT_CONTRACT_FEES } from "../wire/contracts.ts";
import { GUARDIAN, type Sending, VENUE } from "./chain.ts";

const DAY_MS = 86_400_000;

export function randomProductChange(stream: Stream, timeMs: number): Sending {
  const lastDayMs = timeMs + stream.pick([0, 1, 5_000, 5_000, 731 * DAY_MS, 731 * DAY_MS + 1]);
  const listing = { feed: stream.between(1, 4), asset: stream.between(1, 2), lot: 1, sizeDecimals: 1, tick: 1 };
  const terms = { initialPpm: 133_333, capUnits: 200_000, ...DEFAULT_CONTRACT_FEES };
  const operations = stream.chance(0.5)
    ? slotsOf(margin, "segregateMargin", { lastDayMs })
    : slotsOf(margin, "openIsolatedContract", { ...listing, ...terms });
  return { sender: stream.chance(0.1) ? GUARDIAN : VENUE, operations };
}
