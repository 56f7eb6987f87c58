/** Invariants of the sealing key across validator set changes. Written from the rules, without the product's code. */

import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { toHex } from "../../types/bytes.ts";
import type { Stage } from "./scenario.ts";

export function checkSealing(stage: Stage, { isKeyReplaced = false }: { readonly isKeyReplaced?: boolean }): void {
  const { onFact, expect } = stage;
  const keys = new Set<string>();
  const sealedHeights = new Set<number>();
  const proofs: BoundaryProof[] = [];
  let isShareMissing = false;
  onFact((fact) => {
    if (fact.type === "keyLive") keys.add(`${fact.key.keyId} ${toHex(fact.key.publicKey)}`);
    for (const { header } of fact.type === "finalized" ? fact.blocks : []) {
      if (header.sealedCount + header.bundleCount > 0) sealedHeights.add(header.height);
    }
    const proof = fact.type === "saved" ? fact.durable.boundaries?.at(-1) : undefined;
    if (fact.type !== "saved" || proof === undefined) return;
    proofs.push(proof);
    isShareMissing ||= sitsWithoutShare(stage, fact.validator, proof);
  });
  expect("E3: a closing block names an executed height above which nothing of its epoch is sealed.", () =>
    proofs.every(({ closing }) => ![...sealedHeights].some((height) => height > closing.executedHeight && height <= closing.height)),
  );
  expect("E18: every active validator has the share that the key names for it.", () => !isShareMissing);
  if (isKeyReplaced) expect("E19: one fresh key takes the place of the first.", () => keys.size === 2);
  else expect("E17: the public key and its id stay.", () => keys.size === 1);
}

function sitsWithoutShare({ cluster: { nodes, world } }: Stage, node: number, { nextSet }: BoundaryProof): boolean {
  const validatorIndex = nextSet.validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === world.storeKeys[node]);
  if (validatorIndex < 0) return false;
  const keygen = nodes[node]?.keygen;
  const [share, shareKey] = [keygen?.secretShare, keygen?.live?.key.shareKeys[validatorIndex]];
  return share === undefined || shareKey === undefined || toHex(world.suite.publicKeyOf(share)) !== toHex(shareKey);
}
