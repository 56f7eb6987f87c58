/** The chain of a scenario: the validators' weights, and the parameters and accounts that its clients need. */

import type { DeclaredHooks } from "../../chaos/modules/declared.ts";
import { builderFileOf } from "../../chaos/scenario/builder_files.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { firstRevisionOf } from "../../chaos/scenario/revision.ts";
import { builderKeysOf, chainParametersOf, type GenesisHooks, validatorKeysOf, workloadGenesis } from "../../chaos/workload/genesis.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../crypto/ed25519_sodium.ts";
import type { GivenBuilder } from "../builders/builder_plans.ts";
import type { GivenChain } from "../network/network_files.ts";
import { CONSISTENCY_GENESIS } from "./consistency/accounts.ts";
import { firstWeightsOf } from "./present_set.ts";
import { CLIENTS_GENESIS } from "./recorded/accounts.ts";

export const ED25519 = { publicKeyOf: ed25519PublicKeyOf, sign: signEd25519 };

export function chainOf(scenario: Scenario, modules: readonly (GenesisHooks & DeclaredHooks)[]): GivenChain {
  const owned = workloadGenesis({ scenario, ed25519: ED25519, modules: [...modules, CONSISTENCY_GENESIS, CLIENTS_GENESIS] });
  const seeds = builderKeysOf(scenario);
  const builders = (scenario.builders ?? []).map((plan, index): GivenBuilder => {
    const { strategy } = plan;
    const file = builderFileOf(plan);
    const bidsUnheld = strategy === "unheldTails";
    return {
      seed: seeds[index] as Uint8Array,
      strategy: strategy === "aggressive" ? "aggressive" : "plain",
      bidsUnheld,
      ...(file && { file }),
    };
  });
  const members = scenario.members && { ...scenario.members, seeds: validatorKeysOf(scenario) };
  const declared = scenario.modules && { plan: owned.plan, seeds: validatorKeysOf(scenario) };
  return {
    weights: firstWeightsOf(scenario),
    parameters: chainParametersOf(scenario),
    ...owned,
    ...declared,
    builders,
    members,
    finality: scenario.finality,
    revision: firstRevisionOf(scenario, modules),
  };
}
