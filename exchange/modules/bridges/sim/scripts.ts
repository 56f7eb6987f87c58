/** CM6: the guardian confirms a route's limit, and pauses a second bridge, which leads nowhere. Neither changes what the model predicts. */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { guardianOf } from "../../venue/sim/people.ts";
import { asVenue } from "../../venue/sim/scripts.ts";
import { bridges } from "../api.ts";
import { BRIDGE, OWN_ASSET } from "./cast.ts";

const NOWHERE = "7".repeat(64);

export function* limitAndPause(context: ScriptContext): Script {
  const checkpoint = { peerChain: NOWHERE, checkpointEpoch: 0, checkpointSetHash: NOWHERE, checkpointMs: context.ledger().query("timeMs") };
  yield* asVenue(context, announcementOf(bridges, "open", { bridge: "spare", ...checkpoint }));
  yield send(guardianOf(context), slotsOf(bridges, "pause", { bridge: "spare" }));
  const route = yield* waitFor((ledger) => rowsOf(ledger, bridges, "routes").find(({ asset }) => asset === OWN_ASSET));
  const limit = { size: route.size as bigint, ratePerSecond: route.ratePerSecond as bigint };
  yield send(guardianOf(context), slotsOf(bridges, "limit", { bridge: BRIDGE, asset: OWN_ASSET, ...limit }));
}
