/** Holds this validator's keys and signs what the replica requests, after the driver has made the record durable.
 *
 *  It is a second layer of slashing protection, independent of consensus and the store. Within one process it never signs two blocks in
 *  one view (R1, R2, R4), a commit vote and a timeout (R8), or a pair of FF11. An ordinary vote and a timeout in one view do not
 *  conflict: a restart resends both, in any order. It remembers only recent views, and refuses to sign for older ones. */

import { CommandFailure } from "../../command/failure.ts";
import type { BlsBackend } from "../../types/backends.ts";
import type { BlockHeader, Justification, Proposal, ProposalContents } from "../../types/blocks/block.ts";
import type { BlockHash, Epoch, ValidatorIndex, View } from "../../types/ids.ts";
import { proposalSigningBytes, type SigningDomain, voteSigningBytes } from "../../types/votes/signing.ts";
import type { SignedVote, VoteKind, VotePayload } from "../../types/votes/vote.ts";

export interface ProposalToSign extends Justification, ProposalContents {
  readonly header: BlockHeader;
  readonly blockHash: BlockHash;
}

export interface Signer {
  /** Throws CommandFailure "safety" when `ballot` contradicts what this process has signed, or after `stop`. */
  signVote(ballot: VotePayload): SignedVote;
  signProposal(proposal: ProposalToSign): Proposal;
  /** E8: from now on the signer signs only for this epoch, never for an earlier one. */
  enterEpoch(identity: SignerIdentity): void;
  /** Stops all signing. */
  stop(): void;
}

export interface SignerIdentity {
  readonly domain: SigningDomain;
  /** Our validator index; undefined if we are not active in this epoch. */
  readonly self: ValidatorIndex | undefined;
}

export interface SignerOptions extends SignerIdentity {
  readonly blsSecretKey: Uint8Array;
  readonly bls: BlsBackend;
  readonly signEd25519: (message: Uint8Array) => Uint8Array;
}

/** The number of views whose signatures are remembered. */
const VIEWS_MAX = 1_024;

/** What was signed in one view: by kind, the block (ZERO_HASH for a timeout) and the signature for repetitions. Of several
 *  keeps it has the last. */
type SignedInView = Map<VoteKind | "proposal", { readonly blockHash: BlockHash; readonly signature: Uint8Array }>;

export function createSigner(options: SignerOptions): Signer {
  const { bls } = options;
  let { domain, self } = options;
  /** Holds the current epoch only, because the next epoch reuses the views of tail blocks (E12). */
  const views = new Map<View, SignedInView>();
  let floor = -1;
  let isStopped = false;

  /** Our validator index in this epoch. */
  function indexIn(epoch: Epoch): ValidatorIndex {
    if (epoch !== domain.epoch)
      throw new CommandFailure("safety", `nothing is signed for epoch ${epoch} any more: this is epoch ${domain.epoch}`);
    if (self === undefined) throw new CommandFailure("safety", `this validator is not active in epoch ${epoch}`);
    return self;
  }

  /** Returns the earlier signature for the same bytes, or a new one. Refuses to equivocate. */
  function signOnce(request: {
    readonly kind: VoteKind | "proposal";
    readonly view: View;
    readonly blockHash: BlockHash;
    readonly sign: () => Uint8Array;
  }): Uint8Array {
    const { kind, view, blockHash } = request;
    if (isStopped) throw new CommandFailure("safety", `the signer is stopped; ${kind} of view ${view} was not signed`);
    if (view <= floor)
      throw new CommandFailure("safety", `${kind} of view ${view} is older than the ${VIEWS_MAX} views that the signer remembers`);
    const signed = views.get(view) ?? new Map();
    const conflict = conflictIn(signed, kind, blockHash);
    if (conflict !== undefined) {
      throw new CommandFailure(
        "safety",
        `refused to sign ${kind} of view ${view} for block ${blockHash}: this process already signed ${conflict}`,
      );
    }
    const earlier = signed.get(kind);
    if (earlier?.blockHash === blockHash) return earlier.signature;
    const signature = request.sign();
    signed.set(kind, { blockHash, signature });
    views.set(view, signed);
    forgetOldest();
    return signature;
  }

  function forgetOldest(): void {
    if (views.size <= VIEWS_MAX) return;
    let oldest = Number.POSITIVE_INFINITY;
    for (const view of views.keys()) oldest = Math.min(oldest, view);
    views.delete(oldest as View);
    floor = Math.max(floor, oldest);
  }

  return {
    signVote(ballot) {
      const { kind, view, blockHash } = ballot;
      const validator = indexIn(ballot.epoch);
      const sign = () => bls.sign(options.blsSecretKey, voteSigningBytes(domain, ballot));
      return { ballot, validator, signature: signOnce({ kind, view, blockHash, sign }) };
    },
    signProposal(proposal) {
      const { header, blockHash, transactionHashes, lists, bid, parentCertificate, timeoutCertificates } = proposal;
      const { view } = header;
      indexIn(header.epoch);
      const sign = () => options.signEd25519(proposalSigningBytes(domain, view, blockHash));
      const signature = signOnce({ kind: "proposal", view, blockHash, sign });
      return { header, parentCertificate, timeoutCertificates, transactionHashes, lists, bid, signature };
    },
    enterEpoch(identity) {
      if (identity.domain.epoch !== domain.epoch) {
        views.clear();
        floor = -1;
      }
      ({ domain, self } = identity);
    },
    stop() {
      isStopped = true;
    },
  };
}

const KINDS_OF_ONE_BLOCK: readonly (VoteKind | "proposal")[] = ["vote", "fastVote", "commit"];

const EXCLUDED_KINDS: Partial<Record<VoteKind | "proposal", readonly VoteKind[]>> = {
  vote: ["fastVote"],
  fastVote: ["vote", "timeout"],
  timeout: ["fastVote"],
  commit: ["keep"],
  keep: ["commit"],
};

/** Describes the earlier signature that forbids signing `kind` for `blockHash`; undefined if there is none. */
function conflictIn(signed: SignedInView, kind: VoteKind | "proposal", blockHash: BlockHash): string | undefined {
  const same = signed.get(kind);
  if (kind !== "keep" && same !== undefined && same.blockHash !== blockHash) return `${kind} for block ${same.blockHash}`;
  if (kind === "timeout" && signed.has("commit")) return "a commit vote of that view";
  if (kind === "commit" && signed.has("timeout")) return "a timeout of that view";
  const excluded = EXCLUDED_KINDS[kind]?.find((other) => signed.has(other));
  if (excluded !== undefined) return `${excluded} of that view`;
  for (const otherKind of KINDS_OF_ONE_BLOCK.includes(kind) ? KINDS_OF_ONE_BLOCK : []) {
    const other = signed.get(otherKind);
    if (other !== undefined && other.blockHash !== blockHash) return `${otherKind} for block ${other.blockHash}`;
  }
  return undefined;
}
