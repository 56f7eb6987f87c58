/** Builds the key change with which an owner makes a simulated node its validator (E13). */

import type { AccountId, StoreId } from "../../types/ids.ts";
import { keyProofBytes, type MemberOperation } from "../../types/members/member_request.ts";
import type { World } from "../cluster/world.ts";

/** Returns the node's keys, its store id or `otherStore`, and the proof that they belong to the owner. */
export function changeOf(
  world: World,
  node: number,
  owner: AccountId,
  otherStore?: StoreId,
): Extract<MemberOperation, { readonly type: "rotate" }> {
  const blsSecretKey = world.blsSecretKeys[node] as Uint8Array;
  const ed25519PublicKey = world.storeKeys[node] as string;
  const store = otherStore ?? (ed25519PublicKey.slice(0, 32) as StoreId);
  const message = keyProofBytes({ chainId: world.chainId, owner, store });
  return {
    type: "rotate",
    keys: {
      blsPublicKey: world.bls.publicKeyOf(blsSecretKey),
      blsPossession: world.bls.provePossession(blsSecretKey),
      ed25519PublicKey,
      sealingPublicKey: world.suite.publicKeyOf(world.sealingSecretKeys[node] as Uint8Array),
    },
    store,
    proof: {
      bls: world.bls.sign(blsSecretKey, message),
      ed25519: world.ed25519.sign(world.ed25519SecretKeys[node] as Uint8Array, message),
    },
  };
}
