/** Stores that are lost, damaged or an old copy when their validator starts again. */

import { RESTART_AFTER_MS } from "../../../chaos/scenario/defaults.ts";
import type { LiveCommand, ProcessAct } from "../../control/commands.ts";
import type { StoreDamage } from "../../disk/damage.ts";
import type { ActionOf, FaultActs, FaultKind } from "./kind.ts";

const MOMENT = { takesProcess: true, lastsMs: RESTART_AFTER_MS } as const;

const act = (name: ProcessAct, validator: number): LiveCommand => ({ type: "process", act: name, validator });

/** Kills the validator and damages its store. */
const killedWith = (validator: number, damage: StoreDamage): readonly LiveCommand[] => [
  act("kill", validator),
  { type: "damage", validator, damage },
];

/** The validator must detect the damage and refuse to start. */
const refusal = (validator: number): readonly LiveCommand[] => [{ type: "process", act: "restart", validator, mustRefuse: true }];

const count: FaultActs["count"] = ({ storeChanges }) => ({ count: storeChanges, reason: "the store did not change" });

export const wipeKind: FaultKind<ActionOf<"wipe">> = {
  ...MOMENT,
  plan: ({ validator }) => ({ begin: [act("kill", validator), act("wipe", validator)], end: [act("restart", validator)], count }),
};

export const damageKind: FaultKind<ActionOf<"bitFlip" | "truncate">> = {
  ...MOMENT,
  plan: ({ type, validator }) => ({ begin: killedWith(validator, { type }), end: refusal(validator), count }),
};

export const rollbackKind: FaultKind<ActionOf<"rollback">> = {
  ...MOMENT,
  plan({ type, validator, saves, hidesCounter = false }) {
    // If the counter is rolled back with the store, the validator cannot detect that by itself, and must learn it from its peers.
    const end = hidesCounter ? [act("restart", validator)] : refusal(validator);
    return { begin: killedWith(validator, { type, saves, hidesCounter }), end, count };
  },
};
