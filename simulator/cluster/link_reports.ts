/** E2: notifies a simulated node of its direct validator links, as node/network/linked_validators.ts does. */

import type { Host } from "./host.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

/** Does nothing on a chain without members. A node without keys has no direct links. */
export function reportLinks({ fixture, linked }: Host, nodes: readonly SimulatedValidator[], node: number): void {
  if (fixture.scenario.members === undefined) return;
  const keys = linked(node).flatMap((other) => (nodes[other]?.isSigning === true ? [fixture.storeKeys[other] as string] : []));
  nodes[node]?.input({ type: "validatorLinks", keys });
}
