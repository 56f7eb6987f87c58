/** CM6: an expiry of the second perpetual is listed, and settled before its time. */

import { type Script, type ScriptContext, send, waitFor } from "../../../simulator/combined/script.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import type { Actor } from "../../../simulator/workload/genesis.ts";
import { contractOf } from "../../margin/sim/scripts.ts";
import { FIRST_MARK } from "../../margin/sim/workload.ts";
import { guardianOf, peopleOf } from "../../venue/sim/people.ts";
import { options } from "../api.ts";
import { encodeStrikes } from "../wire/series.ts";

const DAY_MS = 86_400_000;

export function* settleEarly(context: ScriptContext): Script {
  const perpetual = yield* waitFor((ledger) => contractOf(ledger, 2));
  const expiry = { perpetual, expiryMs: DAY_MS * Math.ceil(context.ledger().query("timeMs") / DAY_MS + 7) };
  const series = { batchMs: 0, hasFuture: false, kinds: "calls", strikes: encodeStrikes([FIRST_MARK]) } as const;
  yield send(peopleOf(context)[2] as Actor, slotsOf(options, "list", { ...expiry, ...series }));
  yield send(guardianOf(context), slotsOf(options, "settleExpiry", expiry));
}
