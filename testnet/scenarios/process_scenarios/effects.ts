/** TV8 The effects of a script's faults. Those of the network and of a disk are counted where they happen (CF1). */

import { dirname } from "node:path";
import { CONNECTION_FAULTS } from "../../../chaos/faults/traits.ts";
import type { Counted, FaultEffects } from "../../../chaos/verdict/verdict.ts";
import type { LiveCommand } from "../../control/commands.ts";
import type { LiveTestnet } from "../../control/live_testnet.ts";
import { ofLinks } from "../../faults/in_force.ts";
import { sumIn } from "../counts.ts";

export interface ScriptEffects {
  add(fault: string, effects: Counted): void;
  /** Call it when the testnet has performed the command. */
  addCommand(fault: string, command: LiveCommand): void;
  /** One entry for each label and unit, so that one kind of effect cannot hide the lack of another. */
  count(): Promise<readonly FaultEffects[]>;
}

type Testnet = Pick<LiveTestnet, "inForce" | "countConnections" | "files">;

interface Source {
  readonly unit: string;
  /** Replaces an earlier source with this key. The relay knows only the last command of a label. */
  readonly key?: string;
  read(): number | Promise<number>;
}

export function createScriptEffects(testnet: Testnet): ScriptEffects {
  const sources = new Map<string | number, Source & { readonly fault: string }>();
  function add(fault: string, source: Source | undefined): void {
    if (source !== undefined) sources.set(source.key ?? sources.size, { ...source, fault });
  }
  return {
    add: (fault, { count, unit }) => add(fault, { unit, read: () => count }),
    addCommand: (fault, command) => add(fault, sourceOf(testnet, command)),
    async count() {
      const faults = new Map<string, FaultEffects>();
      for (const { fault, unit, read } of sources.values()) {
        const key = `${fault}: ${unit}`;
        const known = faults.get(key) ?? { path: `script[${faults.size}]`, fault, count: 0, unit, isOptional: false };
        faults.set(key, { ...known, count: known.count + (await read()) });
      }
      return [...faults.values()];
    },
  };
}

/** Undefined for a command that only ends such faults. */
function sourceOf(testnet: Testnet, command: LiveCommand): Source | undefined {
  if (command.type === "heal") return undefined;
  if (command.type === "connections") return command.act === "thaw" ? undefined : inRelay(testnet, command);
  if (command.type === "named") {
    const act = CONNECTION_FAULTS.find((each) => each === command.words[0]);
    if (act !== undefined) return inRelay(testnet, { act, label: command.words.join(" ") });
  }
  if (command.type !== "fault") return { unit: "commands done", read: () => 1 };
  if (command.actions.length === 0) return undefined;
  const active = testnet.inForce.filter(({ slot }) => slot === command.slot);
  const ids = active.map(({ id }) => id);
  const directories = testnet.files.validators.map(({ configPath }) => dirname(configPath));
  return { unit: ofLinks(active).length > 0 ? "messages affected" : "effects in validators", read: () => sumIn(directories, ids) };
}

function inRelay({ countConnections }: Testnet, { act, label }: { readonly act: string; readonly label: string }): Source {
  if (act === "freeze") return { unit: "connections whose data was held", key: label, read: () => countConnections(label) };
  const broken = countConnections(label);
  return { unit: "connections broken", read: () => broken };
}
