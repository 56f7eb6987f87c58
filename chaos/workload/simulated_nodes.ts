/** What the workload of a module may know of the simulated validators. */

import { toHex } from "../../types/bytes.ts";
import type { Fixture } from "./fixture.ts";
import type { SimulatedNodes } from "./module_workload.ts";

export const simulatedNodesOf = (fixture: Fixture, applicationOf: SimulatedNodes["applicationOf"]): SimulatedNodes => ({
  genesis: { epoch: fixture.genesis.epoch, validators: fixture.genesis.validators },
  bls: fixture.bls,
  verifyEd25519: fixture.ed25519.verify,
  keys: fixture.blsSecretKeys.map((blsSecretKey, node) => ({
    blsSecretKey,
    ed25519PublicKey: toHex(fixture.ed25519.publicKeyOf(fixture.ed25519SecretKeys[node] as Uint8Array)),
  })),
  applicationOf,
});
