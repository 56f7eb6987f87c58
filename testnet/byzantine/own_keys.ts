/** Signs anything with a validator's own keys, without the signer's double-sign protection. */

import type { ByzantineContext } from "../../chaos/byzantine/strategy.ts";
import { signEd25519 } from "../../crypto/ed25519_sodium.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import type { ValidatorKeys } from "../../crypto/key_file.ts";
import type { BlsBackend } from "../../types/backends.ts";
import { proposalSigningBytes, voteSigningBytes } from "../../types/votes/signing.ts";
import type { Standpoint } from "./standpoint.ts";

export type OwnKeys = Pick<ByzantineContext, "signVote" | "signProposal">;

/** Signs with the epoch and validator index that `standpoint` has at the time. */
export function ownKeysOf(
  { keys, bls }: { readonly keys: ValidatorKeys; readonly bls: BlsBackend },
  standpoint: Pick<Standpoint, "domain" | "self">,
): OwnKeys {
  return {
    signVote: (ballot) => ({
      ballot,
      validator: standpoint.self,
      signature: bls.sign(keys.blsSecretKey, voteSigningBytes(standpoint.domain, ballot)),
    }),
    signProposal(unsigned) {
      const { header } = unsigned;
      return {
        ...unsigned,
        signature: signEd25519(keys.ed25519Seed, proposalSigningBytes(standpoint.domain, header.view, hashHeader(header))),
      };
    },
  };
}
