/** What the traffic of a module may know of the simulated validators. */

import { toHex } from "../../types/bytes.ts";
import type { World } from "../cluster/world.ts";
import type { SimulatedNodes } from "./module_traffic.ts";

export const simulatedNodesOf = (world: World, applicationOf: SimulatedNodes["applicationOf"]): SimulatedNodes => ({
  genesis: { epoch: world.genesis.epoch, validators: world.genesis.validators },
  bls: world.bls,
  verifyEd25519: world.ed25519.verify,
  keys: world.blsSecretKeys.map((blsSecretKey, node) => ({
    blsSecretKey,
    ed25519PublicKey: toHex(world.ed25519.publicKeyOf(world.ed25519SecretKeys[node] as Uint8Array)),
  })),
  applicationOf,
});
