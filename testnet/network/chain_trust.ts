/** Finds the validator set that certifies a header of a testnet's chain. In a resumed network it may differ from that of genesis. */

import { createLightClient, type LightClient, type LightClientOptions } from "../../client/light_client.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import type { Genesis } from "../../types/genesis.ts";

export type TrustOf = LightClient["trustOf"];

/** Follows all set changes from genesis without a trusting period, because the testnet owns every key of its chain. */
export async function createTrustOf(rpc: LightClientOptions["rpc"], genesis: Genesis): Promise<TrustOf> {
  const { suite: bls } = await loadBlsBackend();
  return createLightClient({ rpc, chainId: chainIdOf(genesis), checkpoint: "genesis", bls }).trustOf;
}
