/** CL60: of a module's parameters, only those in the genesis are proven. */

import type { Genesis } from "../../types/genesis.ts";

interface WithParameters<Parameters> {
  readonly id: number;
  readonly parameters: { readonly bytes: number; decode(bytes: Uint8Array, at: number): Parameters | undefined };
}

/** Undefined if the genesis lacks the module, or has its parameters in another layout. */
export function plannedParametersOf<Parameters>({ plan }: Pick<Genesis, "plan">, api: WithParameters<Parameters>): Parameters | undefined {
  const bytes = plan?.modules.find(({ id }) => id === api.id)?.parameters;
  return bytes?.length === api.parameters.bytes ? api.parameters.decode(bytes, 0) : undefined;
}
