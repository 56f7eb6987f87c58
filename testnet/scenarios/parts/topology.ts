/** The delays between validators of a scenario. The relay applies those of regions (TN46). Others are faults of links that last for the
 *  whole run. */

import type { Scenario, Topology } from "../../../chaos/scenario/manifest.ts";
import type { FaultCommand } from "../../control/commands.ts";
import type { LinkFault } from "../../faults/port.ts";
import { oneWayMsOf, type RegionsTopology } from "../../options/regions.ts";
import type { ScenarioPart } from "./part.ts";

export const topologyPart: ScenarioPart = {
  obstacles: () => [],
  chaos(scenario) {
    const distances = relayedOf(scenario);
    return distances === undefined ? {} : { distances };
  },
  setup: (scenario) => (relayedOf(scenario) === undefined ? topologyCommandsOf(scenario.topology, scenario.weights.length) : []),
};

/** Members dial the addresses that the chain records, which do not lead through the relay. */
const relayedOf = ({ topology, members }: Scenario): RegionsTopology | undefined =>
  topology.type === "regions" && members === undefined ? topology : undefined;

export function topologyCommandsOf(topology: Topology, count: number): readonly FaultCommand[] {
  const all = Array.from({ length: count }, (_, index) => index);
  const link = (from: readonly number[], to: readonly number[], extraDelayMs: readonly [number, number]): LinkFault => {
    return { type: "link", from, to, kinds: [], loss: 0, duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs };
  };
  const command = (name: string, actions: readonly LinkFault[]): FaultCommand => {
    return { type: "fault", slot: `topology ${name}`, label: `distance ${name}`, actions };
  };
  if (topology.type === "uniform") return [command("of all", [link(all, all, topology.delayMs)])];
  const { jitter } = topology;
  return all.map((from) => {
    const actions = all.flatMap((to) => {
      const oneWayMs = oneWayMsOf(topology, { from, to });
      return from === to ? [] : [link([from], [to], [microseconds(oneWayMs), microseconds(oneWayMs * (1 + jitter))])];
    });
    return command(`from ${from}`, actions);
  });
}

/** Scenario times are in whole microseconds. */
const microseconds = (ms: number): number => Math.round(ms * 1_000) / 1_000;
