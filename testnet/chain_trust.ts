/** Which validators may certify a header of a testnet's chain. In a kept network they need not be those of genesis any more. */

import { createLightClient, type LightClient, type LightClientOptions } from "../client/light_client.ts";
import { chainIdOf } from "../crypto/hashes.ts";
import { loadBlsSuite } from "../node/machine/bls_suite.ts";
import type { Genesis } from "../types/genesis.ts";

export type TrustOf = LightClient["trustOf"];

/** Follows the changes of the set from genesis, however old they are: every key of this chain is the testnet's own. */
export async function createTrustOf(rpc: LightClientOptions["rpc"], genesis: Genesis): Promise<TrustOf> {
  const { suite: bls } = await loadBlsSuite();
  return createLightClient({ rpc, chainId: chainIdOf(genesis), checkpoint: "genesis", bls }).trustOf;
}
