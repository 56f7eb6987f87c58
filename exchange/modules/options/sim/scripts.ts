/** CM6: one expiry of the second perpetual is listed and settled before its time, and another is listed with its ceiling. */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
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

export function* listWithCeiling(context: ScriptContext): Script {
  const perpetual = yield* waitFor((ledger) => contractOf(ledger, 2));
  const expiryMs = DAY_MS * Math.ceil(context.ledger().query("timeMs") / DAY_MS + 14);
  const series = { perpetual, expiryMs, batchMs: 0, hasFuture: true, kinds: "both", strikes: encodeStrikes([]) } as const;
  // Another script may switch the venue to segregated margin, so the attempts take turns with and without a ceiling.
  let attempts = 0;
  yield (now) => {
    const ceiling = attempts++ % 2 === 0 ? 0 : 3 * FIRST_MARK;
    return send(peopleOf(context)[1] as Actor, slotsOf(options, "listWithCeiling", { ...series, ceiling }))(now);
  };
}
