/** Faults of whole processes: killed, restarted, paused, late. */

import type { FaultAction } from "../../../chaos/faults/index.ts";
import type { LiveCommand, ProcessAct } from "../../control/commands.ts";
import type { FaultActs, FaultKind, FaultPlan } from "./kind.ts";

export const act = (name: ProcessAct, validator: number): LiveCommand => ({ type: "process", act: name, validator });

const count: FaultActs["count"] = ({ outages }) => ({ count: outages, reason: "its process went on responding" });

/** `lost` is a plain kill: the process loses what it has buffered, and the operating system keeps what it was given. */
const kill = ({ validator, unsynced }: Omit<FaultAction<"kill">, "type">): LiveCommand => ({
  type: "process",
  act: "kill",
  validator,
  ...(unsynced === "torn" && { isTorn: true }),
});

export const killKind: FaultKind<"kill"> = {
  live: kill,
  plan: (action) => ({ begin: [kill(action)], end: [act("restart", action.validator)], count }),
};

export const shutdownKind: FaultKind<"stop" | "restart"> = {
  live: ({ type, validator }) => act(type, validator),
  plan: ({ validator }) => ({ begin: [act("stop", validator)], end: [act("restart", validator)], count }),
};

export const pauseKind: FaultKind<"pause"> = {
  live: ({ validator }) => act("pause", validator),
  plan: ({ validator }) => ({ begin: [act("pause", validator)], end: [act("resume", validator)], count }),
};

export const planLateStart: FaultPlan<"lateStart"> = ({ validator }) => ({ begin: [], end: [act("restart", validator)], count });
