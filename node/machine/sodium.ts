/** Loads libsodium's WebAssembly once per process, for the sealing suite (crypto/sealing/sodium_group.ts). The same on Node and Deno. */

import type { SodiumModule } from "../../crypto/sealing/sodium_group.ts";

/** Resolves when the instance can be called. Importing the package creates it, which a chain without an encrypted mempool is spared. */
export async function loadSodium(): Promise<SodiumModule> {
  const { default: sodium } = await import("libsodium-wrappers-sumo");
  await sodium.ready;
  return sodium;
}
