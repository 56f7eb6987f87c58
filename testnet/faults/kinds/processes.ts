/** Faults of whole processes: killed, restarted, paused, late. */

import { RESTART_AFTER_MS } from "../../../chaos/scenario/defaults.ts";
import type { LiveCommand, ProcessAct } from "../../control/commands.ts";
import type { ActionOf, FaultActs, FaultKind } from "./kind.ts";

const act = (name: ProcessAct, validator: number): readonly LiveCommand[] => [{ type: "process", act: name, validator }];

const count: FaultActs["count"] = ({ outages }) => ({ count: outages, reason: "its process went on responding" });

export const crashKind: FaultKind<ActionOf<"crash">> = {
  takesProcess: true,
  // `lost` is a plain kill: the process loses what it has buffered, and the operating system keeps what it was given.
  plan: ({ validator, unsynced }) => ({
    begin: [{ type: "process", act: "kill", validator, ...(unsynced === "torn" && { isTorn: true }) }],
    end: act("restart", validator),
    count,
  }),
};

export const upgradeKind: FaultKind<ActionOf<"upgrade">> = {
  takesProcess: true,
  lastsMs: RESTART_AFTER_MS,
  plan: ({ validator }) => ({ begin: act("stop", validator), end: act("restart", validator), count }),
};

export const pauseKind: FaultKind<ActionOf<"pause">> = {
  takesProcess: true,
  plan: ({ validator }) => ({ begin: act("pause", validator), end: act("resume", validator), count }),
};

export const lateStartKind: FaultKind<ActionOf<"lateStart">> = {
  takesProcess: true,
  plan: ({ validator }) => ({ begin: [], end: act("restart", validator), count }),
};
