/** CL29: seals with libsodium. */

import { createSealer } from "../crypto/sealing/ciphertext.ts";
import { createSodiumGroup, type SodiumModule } from "../crypto/sealing/sodium_group.ts";
import type { SealingBackend } from "../types/sealing/sealing.ts";
import { inBackground, loadPackage } from "./runtime_packages.ts";

type Sealer = Pick<SealingBackend, "suite" | "seal" | "isPublicKey">;

/** Undefined until libsodium is loaded, and wherever it does not load. */
export const sodiumSealer: () => Sealer | undefined = /* @__PURE__ */ inBackground(loadSodiumSealer);

export async function loadSodiumSealer(): Promise<Sealer> {
  const { default: sodium } = await loadPackage<{ readonly default: SodiumModule & { readonly ready: Promise<void> } }>(
    "libsodium-wrappers-sumo",
  );
  await sodium.ready;
  return createSealer(createSodiumGroup(sodium));
}
