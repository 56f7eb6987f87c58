/** The options of a trigger, whose fields stand in query_outputs.ts. An option is off if it is false or 0. */

import type { Values } from "../../../../types/modules/declaration.ts";
import type { triggerOptions, triggerProgress } from "./query_outputs.ts";

export type TriggerOptions = Values<typeof triggerOptions>;
export type TriggerProgress = Values<typeof triggerProgress>;
export type SomeTriggerOptions = { readonly [Name in keyof TriggerOptions]?: TriggerOptions[Name] | undefined };

export const NO_TRIGGER_OPTIONS: TriggerOptions = { rests: false, persists: false, followsPosition: false, isExit: false, entryId: 0 };
export const NO_TRIGGER_PROGRESS: TriggerProgress = { firedSecond: 0, pendingSize: 0, siblingSequence: 0 };

const NAMES = Object.keys(NO_TRIGGER_OPTIONS) as readonly (keyof TriggerOptions)[];

export const hasOptions = (trigger: SomeTriggerOptions): boolean => NAMES.some((name) => trigger[name]);

/** Only the options that are on, as queries and histories show them. */
export const chosenOptionsOf = (trigger: SomeTriggerOptions): Partial<TriggerOptions> =>
  Object.fromEntries(NAMES.filter((name) => trigger[name]).map((name) => [name, trigger[name]]));

/** X340: the lots of an amended exit that wait for its entry, of which `entryLots` are open. Covered lots are the last to go. */
export function amendedPendingOf(
  old: { readonly size: number; readonly pendingSize: number },
  { size, coveredMin }: { readonly size: number; readonly coveredMin: number },
  entryLots: number,
): number {
  const covered = Math.max(old.size - old.pendingSize, coveredMin);
  return Math.min(Math.max(0, size - covered), Math.max(old.pendingSize, entryLots));
}
