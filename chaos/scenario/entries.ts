/** One entry of a file can stand for several faults (`bothWays`) or Byzantine roles (a list of strategies). This expands entries, and
 *  finds the entry of each fault and role again (EF1). No index is stored, so the shrinker and a soak may remove and move them. */

import { actionsOf, rolesOf } from "./fault_actions.ts";
import type { ReadByzantine, TimedFault } from "./fault_schema.ts";
import type { ByzantineRole, Fault } from "./manifest.ts";
import { namedActionOf, splitTargets } from "./targets.ts";

interface Frame {
  readonly validators: number;
  readonly faultsMs: number;
}

/** The second directions of `bothWays` come last, so that each fault keeps the index that it has in the file. */
export function faultsOfEntries(entries: readonly TimedFault[], frame: Frame): readonly Fault[] {
  const byEntry = entries.map((entry) => faultsOfEntry(entry, frame));
  return [...byEntry.flatMap((each) => each.slice(0, 1)), ...byEntry.flatMap((each) => each.slice(1))];
}

export const rolesOfEntry = (entry: ReadByzantine & { readonly optional?: boolean | undefined }): readonly ByzantineRole[] =>
  rolesOf(entry).map((role, at) => ({
    ...role,
    ...(entry.optional === true && { isOptional: true }),
    ...(at > 0 && { sharesEntry: true }),
  }));

/** For each fault, the index of its first direction. A second direction whose first was removed stands for itself. */
export function faultEntriesOf(faults: readonly Fault[]): readonly number[] {
  const entries = faults.map((_, index) => index);
  if (!faults.some(({ isReverse }) => isReverse)) return entries;
  const unpaired = Map.groupBy(
    entries.filter((index) => faults[index]?.isReverse === undefined),
    (index) => JSON.stringify(faults[index]),
  );
  return faults.map(({ isReverse, ...fault }, index) => (isReverse && unpaired.get(JSON.stringify(reversed(fault)))?.shift()) ?? index);
}

/** For each role, the index of its entry in `byzantine`. */
export function byzantineEntriesOf(roles: readonly ByzantineRole[]): readonly number[] {
  const sharedOf = (role?: ByzantineRole): string => JSON.stringify([role?.validator, role?.chance, role?.views, role?.isOptional]);
  let entry = -1;
  return roles.map((role, index) => (role.sharesEntry && sharedOf(role) === sharedOf(roles[index - 1]) ? entry : ++entry));
}

/** The fault as the trace has it. How the file listed it must not change the trace hash (SC8). */
export const bareFaultOf = ({ when, action, forMs, isPermanent }: Fault): Fault => ({
  when,
  action,
  ...(forMs !== undefined && { forMs }),
  ...(isPermanent && { isPermanent }),
});

function faultsOfEntry(entry: TimedFault, { validators, faultsMs }: Frame): readonly Fault[] {
  // `stop` and `restart` are the same action, which ends by itself unless it has a duration.
  const { when, fault, forMs = fault.type === "stop" ? faultsMs : undefined, repeat, optional } = entry;
  return actionsOf(fault, validators).map((action, at) => ({
    when,
    ...splitTargets(action),
    ...(forMs === "forever" ? { isPermanent: true } : forMs !== undefined && { forMs }),
    ...(repeat && { repeat }),
    ...(optional === true && { isOptional: true }),
    ...(at > 0 && { isReverse: true }),
  }));
}

function reversed(fault: Fault): Fault {
  const named = namedActionOf(fault);
  return "from" in named ? { ...fault, ...splitTargets({ ...named, from: named.to, to: named.from }) } : fault;
}
