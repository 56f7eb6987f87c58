/** Stores that are lost, damaged or an old copy when their validator starts again. A scenario kills and restarts the validator, and on a
 *  running testnet the user does. */

import { usageFailure } from "../../../command/failure.ts";
import type { LiveCommand } from "../../control/commands.ts";
import type { StoreDamage } from "../../disk/damage.ts";
import type { FaultActs, FaultKind } from "./kind.ts";
import { act } from "./processes.ts";

/** Kills the validator and damages its store. */
const killedWith = (validator: number, damage: StoreDamage): readonly LiveCommand[] => [
  act("kill", validator),
  { type: "damage", validator, damage },
];

/** The validator must detect the damage and refuse to start. */
const refusal = (validator: number): readonly LiveCommand[] => [{ type: "process", act: "restart", validator, mustRefuse: true }];

const count: FaultActs["count"] = ({ storeChanges }) => ({ count: storeChanges, reason: "the store did not change" });

export const wipeKind: FaultKind<"wipe"> = {
  live: ({ validator }) => act("wipe", validator),
  plan: ({ validator }) => ({ begin: [act("kill", validator), act("wipe", validator)], end: [act("restart", validator)], count }),
};

export const damageKind: FaultKind<"bitFlip" | "truncate"> = {
  live: ({ type, validator }) => ({ type: "damage", validator, damage: { type } }),
  plan: ({ type, validator }) => ({ begin: killedWith(validator, { type }), end: refusal(validator), count }),
};

export const rollbackKind: FaultKind<"rollback"> = {
  live({ type, validator, saves, hidesCounter }) {
    if (saves !== undefined) return { type: "damage", validator, damage: { type, saves, hidesCounter: hidesCounter === true } };
    if (hidesCounter !== undefined) throw usageFailure("hidesCounter: needs saves");
    // Without `saves`, the backup is restored.
    return act(type, validator);
  },
  plan({ type, validator, saves, hidesCounter = false }) {
    // If the counter is rolled back with the store, the validator cannot detect that by itself, and must learn it from its peers.
    const end = hidesCounter ? [act("restart", validator)] : refusal(validator);
    return { begin: killedWith(validator, { type, saves, hidesCounter }), end, count };
  },
};
