/** Builds the key change with which an owner makes a simulated node its validator (E13). */

import type { AccountId, StoreId } from "../../types/ids.ts";
import { keyProofBytes, type MemberOperation } from "../../types/members/member_request.ts";
import type { Fixture } from "./fixture.ts";

/** Returns the node's keys, its store id or `otherStore`, and the proof that they belong to the owner. */
export function changeOf(
  fixture: Fixture,
  node: number,
  owner: AccountId,
  otherStore?: StoreId,
): Extract<MemberOperation, { readonly type: "rotate" }> {
  const blsSecretKey = fixture.blsSecretKeys[node] as Uint8Array;
  const ed25519PublicKey = fixture.storeKeys[node] as string;
  const store = otherStore ?? (ed25519PublicKey.slice(0, 32) as StoreId);
  const message = keyProofBytes({ chainId: fixture.chainId, owner, store });
  return {
    type: "rotate",
    keys: {
      blsPublicKey: fixture.bls.publicKeyOf(blsSecretKey),
      blsPossession: fixture.bls.provePossession(blsSecretKey),
      ed25519PublicKey,
      sealingPublicKey: fixture.suite.publicKeyOf(fixture.sealingSecretKeys[node] as Uint8Array),
    },
    store,
    proof: {
      bls: fixture.bls.sign(blsSecretKey, message),
      ed25519: fixture.ed25519.sign(fixture.ed25519SecretKeys[node] as Uint8Array, message),
    },
  };
}
