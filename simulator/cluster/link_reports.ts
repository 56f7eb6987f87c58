/** E2: notifies a simulated node of its direct validator links, as node/network/linked_validators.ts does. */

import { validatorOfNode } from "../../chaos/scenario/signer_plan.ts";
import type { Host } from "./host.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

/** Does nothing on a chain without members. A node without keys has no direct links. */
export function reportLinks({ fixture, linked, linkOf }: Host, nodes: readonly SimulatedValidator[], node: number): void {
  if (fixture.scenario.members === undefined) return;
  const validators = linked(node).flatMap((other) => (nodes[other]?.isSigning === true ? (linkOf(other) ?? []) : []));
  const isStandby = linkOf(node) === undefined && validatorOfNode(fixture.scenario, node) !== undefined;
  const keys = isStandby ? [] : validators.map((validator) => fixture.storeKeys[validator] as string);
  nodes[node]?.input({ type: "validatorLinks", keys });
}
