/** The messages between a node and its remote signer (engine/signer/SPEC.md).
 *
 *  One connection's `show`, `stop`, `release`, votes and proposals are handled in order, and votes and proposals are answered in order.
 *  Other requests may overtake them or fall behind, but a list never overtakes a `show`. Reports and their answers overtake blocks. */

import type { BlockHeader } from "../blocks/block_header.ts";
import type { BoundaryProof } from "../blocks/boundary.ts";
import type { BlockHash, Epoch, Height, StoreId, ValidatorSetHash, View } from "../ids.ts";
import type { Report } from "../members/member_report.ts";
import type { ReadinessProof } from "../members/member_request.ts";
import type { UnsignedInclusionList } from "../sealing/inclusion_list.ts";
import type { KeygenMessage } from "../sealing/keygen.ts";
import type { SafetyRecord } from "../votes/safety_record.ts";
import type { SigningStop } from "../votes/signing_stop.ts";
import type { Certificate, VotePayload } from "../votes/vote.ts";

/** RS4: the signer signs up to so many views above the highest certificate that it has verified. */
export const SIGNER_VIEWS_AHEAD = 64;
/** RS16: with `requireProofs`, it records nothing new above this many. */
export const SIGNER_UNPROVEN_VIEWS = 4;
/** RS4: its floor is so many views below the highest CC or FC. */
export const SIGNER_VIEWS_KEPT = 256;
/** RS4: the holder shows its newest CC or FC at this interval. */
export const SIGNER_SHOW_VIEWS = 16;
/** Views with a record. Only a chain that certifies so many views without finalizing any gets there. */
export const SIGNER_RECORDS_MAX = 2 ** 18;
/** RS20: the signer keeps a block until it is so many views below the highest CC or FC, since a standby in step may lack so many. */
export const SIGNER_BLOCK_VIEWS_KEPT = 64;
/** RS20: above either bound, its oldest block goes. */
export const SIGNER_BLOCK_BYTES_KEPT = 256 * 2 ** 20;
export const SIGNER_BLOCKS_MAX = 4_096;
/** RS12: a node reports at this interval. */
export const SIGNER_REPORT_MS = 250;
/** RS12: the default of `leaseMs`. */
export const SIGNER_LEASE_MS = 1_500;
/** RS12: the lease of a signer that has only one node. */
export const SIGNER_SOLE_LEASE_MS = 10_000;

/** Recorded. `admittedBy`: the certificate by which the node entered that view, if it has one. `block`: RS19, the encoded block
 *  of a prepare, fast or keep vote. */
export type BallotRequest =
  | { readonly kind: "vote"; readonly ballot: VotePayload; readonly admittedBy: Certificate | undefined; readonly block?: Uint8Array }
  | { readonly kind: "proposal"; readonly header: BlockHeader; readonly admittedBy: Certificate | undefined };

export type MessageRequest =
  | { readonly kind: "list"; readonly list: UnsignedInclusionList }
  /** `session`: `validatorSetHash` of the DKG's own domain; its epoch is the message's. */
  | { readonly kind: "keygen"; readonly session: ValidatorSetHash; readonly message: KeygenMessage }
  /** MK42: the encoded payload of a free transaction that the validator owes. */
  | { readonly kind: "free"; readonly payload: Uint8Array }
  | { readonly kind: "readiness"; readonly proof: ReadinessProof }
  | { readonly kind: "report"; readonly report: Omit<Report, "signature"> };

/** The signer fills in the genesis epoch and set, and its own genesis index or account. */
export type LinkRequest =
  | {
      readonly kind: "handshake";
      readonly form: "validator" | "account";
      readonly signer: Uint8Array;
      readonly verifier: Uint8Array;
      readonly challenge: Uint8Array;
      readonly session: Uint8Array;
    }
  | { readonly kind: "addresses"; readonly sequence: number; readonly addresses: readonly string[] };

export type SignRequest =
  | BallotRequest
  | MessageRequest
  | LinkRequest
  /** `encodeAnnouncement`'s bytes. */
  | { readonly kind: "blob"; readonly announcement: Uint8Array };

export const isBallotRequest = (request: SignRequest): request is BallotRequest => request.kind === "vote" || request.kind === "proposal";

export const SIGN_REFUSALS = [
  "noLease",
  "stopped",
  "conflict",
  "wrongEpoch",
  "notInSet",
  "belowFloor",
  "beyondWindow",
  "malformed",
  "busy",
] as const;
export type SignRefusal = (typeof SIGN_REFUSALS)[number];
export type SignResult = { readonly ok: true; readonly signature: Uint8Array } | { readonly ok: false; readonly refusal: SignRefusal };

export type ChainProof =
  { readonly type: "certificate"; readonly certificate: Certificate } | { readonly type: "boundary"; readonly proof: BoundaryProof };

/** RS19: a block, as the vote that carried it names it. */
export type BlockName = Omit<VotePayload, "kind">;

export interface Grant {
  readonly lease: number;
  readonly store: StoreId;
  readonly epoch: Epoch;
  readonly floor: View;
  /** RS6: nothing is signed in earlier epochs, or up to this view in any. It includes the margin. */
  readonly resumedAbove: { readonly epoch: Epoch; readonly view: View } | undefined;
  readonly stop: SigningStop | undefined;
  /** Ascending. Their `admittedBy` is not verified. */
  readonly records: readonly SafetyRecord[];
  /** The last boundary proof, the highest CC or FC, and the anchor's certificate, where they exist. */
  readonly proofs: readonly ChainProof[];
  /** RS19: the blocks that the signer holds, oldest first. */
  readonly blocks: readonly BlockName[];
}

export interface NodeReport {
  readonly epoch: Epoch;
  readonly finalHeight: Height;
  readonly hasQuorum: boolean;
  /** False with a fault of RS13, and while the node is too far behind to take a lease. */
  readonly canWork: boolean;
}

export interface SignerStatus {
  readonly store: StoreId;
  readonly epoch: Epoch;
  readonly stop: SigningStop | undefined;
  /** Names from the signer's configuration. */
  readonly you: string;
  readonly holder: string | undefined;
  readonly nodeCount: number;
  /** RS11: the node gives up after four fifths of this. */
  readonly leaseMs: number;
}

export const HANDOVER_OUTCOMES = ["done", "notHolder", "noStandby", "standbyBehind", "timedOut"] as const;
export type HandoverOutcome = (typeof HANDOVER_OUTCOMES)[number];

export type ToSigner =
  | { readonly type: "report"; readonly id: number; readonly report: NodeReport }
  | { readonly type: "sign"; readonly id: number; readonly lease: number; readonly request: SignRequest }
  | { readonly type: "show"; readonly proof: ChainProof }
  | { readonly type: "stop"; readonly lease: number; readonly stop: SigningStop }
  | { readonly type: "release"; readonly lease: number }
  | { readonly type: "fetch"; readonly lease: number; readonly blockHash: BlockHash }
  /** As a connection's first message: a command's connection, which replaces none. */
  | { readonly type: "handover" };

export type FromSigner =
  | { readonly type: "status"; readonly id: number; readonly status: SignerStatus }
  | { readonly type: "signed"; readonly id: number; readonly result: SignResult }
  | { readonly type: "granted"; readonly grant: Grant }
  /** Without a block if the signer has dropped it meanwhile. */
  | { readonly type: "fetched"; readonly lease: number; readonly blockHash: BlockHash; readonly block?: Uint8Array }
  | { readonly type: "revoked"; readonly lease: number }
  | { readonly type: "releaseAsked"; readonly lease: number }
  | { readonly type: "handedOver"; readonly outcome: HandoverOutcome };
