/** What can be done to a validator, by how it stands. */

import t from "tap";
import { requireState } from "../../../testnet/control/allowed_acts.ts";

t.test("requireState: what does not go now, refused with what does", async (t) => {
  const killed = { name: "validator 3", state: "killed" } as const;
  t.doesNotThrow(() => requireState("restart", killed));
  t.doesNotThrow(() => requireState("twin", { ...killed, state: "up" }));
  const instead = "validator 3 is killed: it accepts restart or backup or wipe or rollback or damage";
  for (const act of ["pause", "twin"] as const) t.throws(() => requireState(act, killed), { code: "usage", message: instead });
  t.throws(() => requireState("kill", { ...killed, state: "starting" }), { message: "validator 3 is starting: wait until it is up" });
});
