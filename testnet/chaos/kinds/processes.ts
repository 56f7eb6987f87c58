/** Faults of whole processes: killed, restarted, paused, late. */

import { RESTART_AFTER_MS } from "../../../simulator/cluster/faults.ts";
import type { LiveCommand, ProcessAct } from "../../control/commands.ts";
import type { ActionOf, FaultKind } from "./kind.ts";
import { killedWith } from "./stores.ts";

const act = (name: ProcessAct, validator: number): readonly LiveCommand[] => [{ type: "process", act: name, validator }];

export const crashKind: FaultKind<ActionOf<"crash">> = {
  takesProcess: true,
  plan({ validator, unsynced }, { when }) {
    // Just before and just after a write, no write is in progress that could be lost.
    if (unsynced === "lost" && when.on !== "save")
      return "a process that is killed loses no writes, since the system has them; write unsynced: kept, or torn";
    return {
      begin: unsynced === "torn" ? killedWith(validator, { type: "torn" }) : act("kill", validator),
      end: act("restart", validator),
    };
  },
};

export const upgradeKind: FaultKind<ActionOf<"upgrade">> = {
  takesProcess: true,
  lastsMs: RESTART_AFTER_MS,
  plan: ({ validator }) => ({ begin: act("stop", validator), end: act("restart", validator) }),
};

export const pauseKind: FaultKind<ActionOf<"pause">> = {
  takesProcess: true,
  plan: ({ validator }) => ({ begin: act("pause", validator), end: act("resume", validator) }),
};

export const lateStartKind: FaultKind<ActionOf<"lateStart">> = {
  takesProcess: true,
  plan: ({ validator }) => ({ begin: [], end: act("restart", validator) }),
};
