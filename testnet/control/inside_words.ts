/** Parses the commands for faults inside one validator's process: `byzantine 3 equivocating_leader`, `clock 2 ahead 5s`, `disk 1 full`. */

import { CommandFailure } from "../../node/command/failure.ts";
import { HONEST, strategiesOf, typedName } from "../byzantine/names.ts";
import type { StoreDamage } from "../disk/damage.ts";
import type { InsideFault } from "../faults/in_force.ts";
import { millisecondsOf } from "./amounts.ts";
import type { FaultCommand } from "./commands.ts";

/** The syntax of each command, for help and error messages. */
export const INSIDE_USAGE = {
  byzantine: "byzantine 3 equivocating_leader (several: vote_withholding,sync_lies; none: honest)",
  clock: "clock 2 ahead 5s (or: behind 5s; right)",
  disk: "disk 1 full (or: slow 200ms; well)",
} as const;
export type InsideWord = keyof typeof INSIDE_USAGE;

/** `words` are those after the validator. A command without actions ends the fault. Throws CommandFailure "usage". */
export function insideCommand(name: InsideWord, validator: number, words: readonly string[]): FaultCommand {
  const { text = words.join(" "), actions } = READ[name](validator, words);
  return { type: "fault", slot: `${name} ${validator}`, label: `${name} ${validator} ${text}`, actions };
}

interface Meant {
  /** Defaults to the typed text. */
  readonly text?: string;
  readonly actions: readonly InsideFault[];
}

const READ: Readonly<Record<InsideWord, (validator: number, words: readonly string[]) => Meant>> = {
  byzantine(validator, words) {
    const strategies = strategiesOf(words.join(","));
    const actions = strategies.map((strategy) => ({ type: "byzantine", validator, strategy, chance: 1 }) as const);
    return { text: strategies.map(typedName).join(",") || HONEST, actions };
  },
  clock(validator, [way = "", amount, ...more]) {
    const sign = { ahead: 1, behind: -1, right: 0 }[way];
    if (sign === undefined || more.length > 0 || (amount === undefined) !== (sign === 0)) throw usage("clock");
    const offsetMs = amount === undefined ? 0 : Math.round(sign * millisecondsOf(amount, INSIDE_USAGE.clock));
    return { actions: offsetMs === 0 ? [] : [{ type: "clockSkew", validator, offsetMs }] };
  },
  disk(validator, [how = "", amount, ...more]) {
    if (!["full", "slow", "well"].includes(how) || more.length > 0 || (amount === undefined) !== (how !== "slow")) throw usage("disk");
    if (how === "full") return { actions: [{ type: "diskFull", validator }] };
    const syncMs = amount === undefined ? 0 : millisecondsOf(amount, INSIDE_USAGE.disk);
    return { actions: syncMs === 0 ? [] : [{ type: "slowDisk", validator, syncMs: [syncMs, syncMs] }] };
  },
};

export const DAMAGE_USAGE = "damage 2 torn (or: bit_flip, truncated, old_copy)";

/** The number of saves that an old copy lacks. */
const SAVES_LOST = 200;
const DAMAGES: Readonly<Record<string, StoreDamage>> = {
  torn: { type: "torn" },
  bit_flip: { type: "bitFlip" },
  truncated: { type: "truncate" },
  old_copy: { type: "rollback", saves: SAVES_LOST, hidesCounter: false },
};

/** Throws CommandFailure "usage". */
export function damageOf(word: string): StoreDamage {
  const damage = Object.hasOwn(DAMAGES, word) ? DAMAGES[word] : undefined;
  if (damage !== undefined) return damage;
  throw new CommandFailure("usage", `${JSON.stringify(word)} is no damage: ${DAMAGE_USAGE}`);
}

const usage = (name: InsideWord): CommandFailure => new CommandFailure("usage", `${name} is typed like this: ${INSIDE_USAGE[name]}`);
