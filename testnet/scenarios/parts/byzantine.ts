/** Byzantine validators: they misbehave from the start to the end. */

import type { ByzantineRole, Scenario } from "../../../chaos/scenario/manifest.ts";
import { typedName } from "../../byzantine/names.ts";
import type { FaultCommand } from "../../control/commands.ts";
import { obstacleIf, type ScenarioPart } from "./part.ts";

/** These strategies cheat in the distributed key generation, which real validators begin before they can receive a command. */
const TOO_LATE: readonly ByzantineRole["strategy"][] = ["keygenCheating", "absentCheating"];

export const byzantinePart: ScenarioPart = {
  obstacles: ({ byzantine }) =>
    byzantine.flatMap(({ strategy }, index) =>
      TOO_LATE.includes(strategy)
        ? [`byzantine[${index}].strategy: ${strategy} cheats while the sealing key is made, before it can begin`]
        : obstacleIf(
            strategy === "uncheckedBatches",
            `byzantine[${index}].strategy: ${strategy} acts on requests, which only the simulator shows it`,
          ),
    ),
  setup: ({ byzantine }) => [...rolesByValidator(byzantine)].map(([validator, roles]) => commandOf(validator, roles)),
};

function rolesByValidator(byzantine: Scenario["byzantine"]): ReadonlyMap<number, readonly ByzantineRole[]> {
  return Map.groupBy(byzantine, ({ validator }) => validator);
}

function commandOf(validator: number, roles: readonly ByzantineRole[]): FaultCommand {
  const slot = `byzantine ${validator}`;
  const label = `${slot} ${roles.map(({ strategy }) => typedName(strategy)).join(",")}`;
  return { type: "fault", slot, label, actions: roles.map((role) => ({ type: "byzantine", ...role })) };
}
