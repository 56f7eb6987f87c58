/** The engine's half of a builder's node: what the packing beside the ledger needs of replica, network and keys (TH7). */

import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import type { Network } from "../../p2p/interface.ts";
import type { SignatureWorkers } from "../ingress/signature_workers.ts";
import type { Machine } from "../machine/machine.ts";
import type { BuilderAccess } from "./interface.ts";

/** Undefined if the node is not a builder. */
export function builderAccessOf(
  { identity, domain, replica }: Machine,
  { network, workers }: { readonly network: Network; readonly workers: Pick<SignatureWorkers, "verify"> },
): BuilderAccess | undefined {
  const { builder: account, keys, sealing } = identity;
  if (account === undefined || keys === undefined) return undefined;
  return {
    account,
    domain,
    replica,
    network,
    suite: sealing?.suite,
    sign: createEd25519Signer(keys.ed25519Seed),
    verify: (checks) =>
      new Promise((resolve) => {
        if (!workers.verify(checks, resolve)) resolve(undefined);
      }),
  };
}
