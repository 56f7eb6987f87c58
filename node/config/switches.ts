/** The two configuration keys that activate a module on a chain that began without it (X8, E38). Other modules are activated by upgrade plans, so
 *  no key is ever added. */

import { usageFailure } from "../../command/failure.ts";
import type { Activation, Switches } from "../../ledger/modules/legacy.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { NodeConfig } from "./config.ts";

export const switchesOf = ({ members, markets }: NodeConfig): Switches => ({ members, markets });

/** The genesis as if the chain had always had the module. Use it to look parameters up, never to hash or to build a state. Throws CommandFailure "usage"
 *  if genesis has the module already. */
export function withSwitch(genesis: Genesis, name: string, activation: Activation | undefined): Genesis {
  if (activation === undefined) return genesis;
  if (genesis[name as keyof Genesis] !== undefined)
    throw usageFailure(`configuration: this chain has had ${name} since its genesis; remove "${name}"`);
  return { ...genesis, [name]: activation.parameters };
}

export const withMembers = (genesis: Genesis, activation: Activation | undefined): Genesis => withSwitch(genesis, "members", activation);
