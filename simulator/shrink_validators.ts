/** Removes one validator from a scenario and renumbers those above it. */

import type { Fault, FaultAction, Scenario, Trigger } from "../chaos/scenario/manifest.ts";

/** Drops the removed validator's faults and roles. Returns undefined for the only validator, and for a scenario whose membership changes,
 *  missing module versions, signers or `expectStateSync` name validators, or whose faults name roles. */
export function withoutValidator(scenario: Scenario, gone: number): Scenario | undefined {
  if (scenario.weights.length === 1 || scenario.members !== undefined || scenario.modules?.lacking[0] !== undefined) return undefined;
  if (scenario.expectStateSync !== undefined || scenario.signers !== undefined) return undefined;
  if (scenario.faults.some(({ targets }) => targets !== undefined)) return undefined;
  const isKept = (_: unknown, index: number): boolean => index !== gone;
  const { topology } = scenario;
  return {
    ...scenario,
    weights: scenario.weights.filter(isKept),
    topology: topology.type === "regions" ? { ...topology, regions: topology.regions.filter(isKept) } : topology,
    byzantine: scenario.byzantine.flatMap((byzantineValidator) =>
      byzantineValidator.validator === gone ? [] : [{ ...byzantineValidator, validator: moved(byzantineValidator.validator, gone) }],
    ),
    faults: scenario.faults.flatMap((fault) => withoutInFault(fault, gone)),
  };
}

const moved = (index: number, gone: number): number => (index > gone ? index - 1 : index);

const movedAll = (indices: readonly number[], gone: number): number[] =>
  indices.filter((index) => index !== gone).map((index) => moved(index, gone));

function withoutInFault(fault: Fault, gone: number): readonly Fault[] {
  const when = withoutInTrigger(fault.when, gone);
  const action = withoutInAction(fault.action, gone);
  return when === undefined || action === undefined ? [] : [{ ...fault, when, action }];
}

function withoutInTrigger(when: Trigger, gone: number): Trigger | undefined {
  if (!("validator" in when) || when.validator === undefined) return when;
  return when.validator === gone ? undefined : { ...when, validator: moved(when.validator, gone) };
}

function withoutInAction(action: FaultAction, gone: number): FaultAction | undefined {
  if (action.type === "custom") return action;
  if (action.type === "partition")
    return { ...action, groups: action.groups.map((group) => movedAll(group, gone)).filter(({ length }) => length > 0) };
  if (action.type === "message") {
    const { message } = action;
    if (message.from === gone || message.to === gone) return undefined;
    return { ...action, message: { ...message, from: moved(message.from, gone), to: moved(message.to, gone) } };
  }
  if ("validator" in action) return action.validator === gone ? undefined : { ...action, validator: moved(action.validator, gone) };
  const from = movedAll(action.from, gone);
  const to = movedAll(action.to, gone);
  return from.length === 0 || to.length === 0 ? undefined : { ...action, from, to };
}
