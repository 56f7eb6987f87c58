/** Invariants of the sealing key across validator set changes. Written from the rules, without the product's code. */

import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { toHex } from "../../types/bytes.ts";
import type { Stage } from "./scenario.ts";

export function checkSealing(stage: Stage, { isKeyReplaced = false }: { readonly isKeyReplaced?: boolean }): void {
  const { onEvent, expect } = stage;
  const keys = new Set<string>();
  const sealedHeights = new Set<number>();
  const proofs: BoundaryProof[] = [];
  let isShareMissing = false;
  onEvent((event) => {
    if (event.type === "keyLive") keys.add(`${event.key.keyId} ${toHex(event.key.publicKey)}`);
    for (const { header } of event.type === "finalized" ? event.blocks : []) {
      if (header.sealedCount + header.bundleCount > 0) sealedHeights.add(header.height);
    }
    const proof = event.type === "saved" ? event.durable.boundaries?.at(-1) : undefined;
    if (event.type !== "saved" || proof === undefined) return;
    proofs.push(proof);
    isShareMissing ||= sitsWithoutShare(stage, event.validator, proof);
  });
  expect("E3: a closing block names an executed height above which nothing of its epoch is sealed.", () =>
    proofs.every(({ closing }) => ![...sealedHeights].some((height) => height > closing.executedHeight && height <= closing.height)),
  );
  expect("E18: every active validator has the share that the key names for it.", () => !isShareMissing);
  if (isKeyReplaced) expect("E19: one fresh key takes the place of the first.", () => keys.size === 2);
  else expect("E17: the public key and its id stay.", () => keys.size === 1);
}

function sitsWithoutShare({ cluster: { nodes, fixture } }: Stage, node: number, { nextSet }: BoundaryProof): boolean {
  const validatorIndex = nextSet.validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === fixture.storeKeys[node]);
  if (validatorIndex < 0) return false;
  const keygen = nodes[node]?.keygen;
  const [share, shareKey] = [keygen?.secretShare, keygen?.live?.key.shareKeys[validatorIndex]];
  return share === undefined || shareKey === undefined || toHex(fixture.suite.publicKeyOf(share)) !== toHex(shareKey);
}
