/** TN53 Remembers which injection is in force in each slot, frozen link and process, so that the handle of a fault ends only its own. */

import type { LiveCommand, ProcessAct } from "./commands.ts";

export interface Injections {
  /** Runs `act`, which performs the command. Unless that throws, the command replaces the injection that had its target. */
  track<Result>(command: LiveCommand, injection: symbol | undefined, act: () => Promise<Result>): Promise<Result>;
  /** False once another command has ended or replaced it. */
  isCurrent(injection: symbol): boolean;
}

const STATE_CHANGES: readonly ProcessAct[] = ["stop", "kill", "pause", "resume", "restart"];

export function createInjections(): Injections {
  const byTarget = new Map<string | undefined, symbol>();
  function set(target: string | undefined, injection: symbol | undefined): void {
    if (injection === undefined || target === undefined) byTarget.delete(target);
    else byTarget.set(target, injection);
  }
  return {
    async track(command, injection, act) {
      const target = targetOf(command);
      const before = byTarget.get(target);
      set(target, injection);
      try {
        return await act();
      } catch (error) {
        if (byTarget.get(target) === injection) set(target, before);
        throw error;
      }
    },
    isCurrent: (injection) => [...byTarget.values()].includes(injection),
  };
}

function targetOf(command: LiveCommand): string | undefined {
  if (command.type === "fault") return `slot ${command.slot}`;
  if (command.type === "connections") return `connections ${command.label}`;
  return command.type === "process" && STATE_CHANGES.includes(command.act) ? `process ${command.validator}` : undefined;
}
