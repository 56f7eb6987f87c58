/** CM6: the terms of the listed collateral change, and a debtor without debt takes its own back. */

import { type Script, type ScriptContext, send } from "../../../../chaos/combined/script.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { opening } from "../../margin/sim/workload.ts";
import { guardianOf } from "../../venue/sim/people.ts";
import { asVenue } from "../../venue/sim/scripts.ts";
import { lending } from "../api.ts";

const market = 1;

export const scripts = (context: ScriptContext): readonly Script[] => [changeTerms(context), postAndRelease(context)];

function* changeTerms(context: ScriptContext): Script {
  yield* asVenue(context, announcementOf(lending, "setCollateral", { market, feed: 1, haircutPpm: 120_000, capUnits: 2_000_000 }));
  yield send(guardianOf(context), slotsOf(lending, "lowerCap", { market, capUnits: 1_000_000 }));
}

function* postAndRelease({ actors: [owner] }: ScriptContext): Script {
  const collateral = { subaccount: 0, market, lots: 20 };
  yield send(owner, opening(0, 1_000));
  yield send(owner, slotsOf(lending, "post", collateral));
  yield send(owner, slotsOf(lending, "release", collateral));
}
