/** CM6: an owner names a second key, which then uses each of its rights. */

import { type Script, type ScriptContext, send } from "../../../../chaos/combined/script.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import { opening } from "../../margin/sim/workload.ts";
import { guards } from "../api.ts";
import { encodeDailyLimits } from "../wire/limits.ts";

const asset = SECOND_ASSET;

export function* useSecondKey({ actors: [owner, key] }: ScriptContext): Script {
  const id = { owner: owner.account, subaccount: 0 };
  const daily = encodeDailyLimits([{ asset, grains: 100 }]);
  const protect = slotsOf(guards, "protect", { secondKey: key.account, safeAccount: key.account, daily });
  yield send(owner, opening(0, 1_000), protect);
  yield send(owner, protect, slotsOf(guards, "strikeChange", id));
  yield send(key, slotsOf(guards, "pause", { ...id, reason: "stolen" }));
  yield send(key, slotsOf(guards, "lift", { ...id, asset, grains: 500 }));
  yield send(key, slotsOf(guards, "rescue", { ...id, asset, grains: 500 }));
  yield send(key, slotsOf(guards, "resume", id));
}
