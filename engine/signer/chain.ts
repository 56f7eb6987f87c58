/** RS4: the signer follows the chain by proofs that it verifies itself. A node's word moves nothing. */

import { type CertificateContext, isCertificateValid, isFinalityProven } from "../../consensus/certificate_check.ts";
import { nextSetOf } from "../../crypto/boundary.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { bytesEqual } from "../../types/bytes.ts";
import { type StoreId, ValidatorIndex, View } from "../../types/ids.ts";
import { ANY_STORE } from "../../types/members/members.ts";
import { type ChainProof, SIGNER_VIEWS_KEPT } from "../../types/signer/messages.ts";
import { provesFinality } from "../../types/votes/fast_finality.ts";
import { domainOf } from "../../types/votes/signing.ts";
import { memberBindingOf, type ValidatorSetContext } from "../../types/votes/validator_set.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import type { OwnPublicKeys, SignerOptions, SignerPosition } from "./interface.ts";

type Verifier = Pick<SignerOptions, "chainId" | "bls" | "own">;

/** Undefined if the proof is invalid, or shows nothing new. */
export function positionAfter(position: SignerPosition, shown: ChainProof, { chainId, bls, own }: Verifier): SignerPosition | undefined {
  const { validators } = position;
  const context = { domain: domainOf(chainId, validators), validators, bls };
  return shown.type === "certificate"
    ? afterCertificate(position, shown.certificate, context)
    : afterBoundary(position, shown.proof, { context, own });
}

/** E24: our index in the present epoch. Undefined unless the set has both our keys, and lets this record sign for them. */
export function ownIndexOf({ validators, store }: SignerPosition, own: OwnPublicKeys): ValidatorIndex | undefined {
  const entry = entryOf(validators, own);
  return entry?.store === ANY_STORE || entry?.store === store ? entry.index : undefined;
}

/** The index of our keys in a set, and the store that the set names for them. */
export function entryOf(
  { set }: ValidatorSetContext,
  own: OwnPublicKeys,
): { readonly index: ValidatorIndex; readonly store: StoreId } | undefined {
  const index = set.validators.findIndex(
    ({ ed25519PublicKey, blsPublicKey }) => ed25519PublicKey === own.ed25519PublicKey && bytesEqual(blsPublicKey, own.blsPublicKey),
  );
  const validator = set.validators[index];
  return validator && { index: ValidatorIndex.of(index), store: memberBindingOf(validator).store };
}

/** What the grant carries (RS10). */
export function proofsOf({ boundary, finalCertificate, anchorCertificate }: SignerPosition): readonly ChainProof[] {
  const isAnchorHigher = (anchorCertificate?.ballot.view ?? 0) > (finalCertificate?.ballot.view ?? 0);
  const certificates = [finalCertificate, isAnchorHigher ? anchorCertificate : undefined];
  return [
    ...(boundary === undefined ? [] : [{ type: "boundary", proof: boundary } as const]),
    ...certificates.flatMap((certificate) => (certificate === undefined ? [] : [{ type: "certificate", certificate } as const])),
  ];
}

function afterCertificate(position: SignerPosition, certificate: Certificate, context: CertificateContext): SignerPosition | undefined {
  const { view } = certificate.ballot;
  const isHigher = view > position.anchor;
  const isFinal = provesFinality(certificate, position.validators) && view > (position.finalCertificate?.ballot.view ?? position.floor);
  if (!(isHigher || isFinal) || !isCertificateValid(certificate, context)) return undefined;
  return {
    ...position,
    ...(isHigher && { anchor: view, anchorCertificate: certificate }),
    ...(isFinal && { floor: View.of(Math.max(position.floor, view - SIGNER_VIEWS_KEPT)), finalCertificate: certificate }),
  };
}

function afterBoundary(
  position: SignerPosition,
  proof: BoundaryProof,
  { context, own }: { readonly context: CertificateContext; readonly own: OwnPublicKeys },
): SignerPosition | undefined {
  if (proof.closing.epoch !== context.domain.epoch) return undefined;
  const validators = nextSetOf(proof);
  if (validators === undefined || !isFinalityProven(proof.certificate, context)) return undefined;
  const namesRecord = (set: ValidatorSetContext): boolean => entryOf(set, own)?.store === position.store;
  // RS6: no other store can sign in such an epoch, and no older signature counts in it.
  const isNewlyNamed = namesRecord(validators) && !namesRecord(position.validators);
  return {
    ...position,
    validators,
    boundary: proof,
    floor: proof.closing.view,
    anchor: proof.closing.view,
    anchorCertificate: undefined,
    finalCertificate: undefined,
    stop: isNewlyNamed ? undefined : position.stop,
  };
}
