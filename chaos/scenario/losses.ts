/** The nodes that faults take for good: by the loss of a store, or by `for: forever` (SC18). Nothing is expected of them at the end. */

import { storeLostBy } from "../faults/traits.ts";
import type { Fault, Scenario } from "./manifest.ts";
import { aimFault, candidatesOf } from "./targets.ts";

type Nodes = Pick<Scenario, "weights" | "builders" | "signers">;

/** The number of nodes: validators, builders, and the second nodes of validators with a signer. */
export const nodeCountOf = ({ weights, builders, signers }: Nodes): number =>
  weights.length + (builders?.length ?? 0) + (signers?.validators.length ?? 0);

/** The nodes that a fault with `for: forever` takes: its validator, all outside the heaviest group of a partition, or the lighter end of
 *  its links. None for any other fault, and none while its roles are open. */
export function takenForeverBy({ action, isPermanent, targets }: Fault, nodes: Nodes): readonly number[] {
  if (isPermanent === undefined || targets !== undefined || action.type === "message" || action.type === "custom") return [];
  if ("validator" in action) return [action.validator];
  const weightOf = (members: readonly number[]): number => members.reduce((sum, member) => sum + (nodes.weights[member] ?? 0), 0);
  if (action.type !== "partition") return weightOf(action.from) <= weightOf(action.to) ? action.from : action.to;
  const heaviest = action.groups.reduce((best, group) => (weightOf(group) > weightOf(best) ? group : best), []);
  return [...Array(nodeCountOf(nodes)).keys()].filter((node) => !heaviest.includes(node));
}

/** Validators that are not Byzantine, not lost permanently to a fault, and lack no module. Open roles take nobody. */
export function lastingHonest(scenario: Pick<Scenario, "weights" | "faults" | "byzantine" | "modules">): readonly number[] {
  const { weights, faults, byzantine, modules } = scenario;
  const gone = new Set([...byzantine, ...(modules?.lacking ?? [])].map(({ validator }) => validator));
  for (const fault of faults) for (const node of lostBy(fault, scenario)) gone.add(node);
  return [...weights.keys()].filter((index) => !gone.has(index));
}

/** The same if each role falls on the heaviest validators that are left. */
export function lastingAtWorst(scenario: Scenario): readonly number[] {
  const { weights } = scenario;
  const lasting = new Set(lastingHonest(scenario));
  const valueOfLoss = (validator: number): number => (lasting.has(validator) ? (weights[validator] as number) : 0);
  for (const fault of scenario.faults.filter(({ targets }) => targets !== undefined)) {
    const order = candidatesOf(scenario).toSorted((left, right) => valueOfLoss(right) - valueOfLoss(left));
    const aimed = aimFault(fault, scenario, { leader: order[0] as number, order });
    // The second direction takes the same validators as the first.
    if (fault.isReverse === undefined) for (const node of aimed.flatMap((each) => lostBy(each, scenario))) lasting.delete(node);
  }
  return [...lasting];
}

function lostBy(fault: Fault, nodes: Nodes): readonly number[] {
  const lost = fault.targets === undefined ? storeLostBy(fault.action) : undefined;
  return lost === undefined ? takenForeverBy(fault, nodes) : [lost];
}
