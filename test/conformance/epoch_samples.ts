/** Sample values of what the change of validator sets brings: headers that end an epoch, proofs of that, sets with members, and what members ask for. */

import type { Block, BlockHeader, Proposal } from "../../types/blocks/block.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { toHex } from "../../types/bytes.ts";
import {
  type AccountId,
  type BlockHash,
  type ChainId,
  Epoch,
  Height,
  type StoreId,
  TimestampMs,
  type ValidatorSetHash,
  ZERO_HASH,
} from "../../types/ids.ts";
import type { Report } from "../../types/members/member_report.ts";
import type { KeyChange, MemberOperation, MemberRequest, SignedReadinessProof } from "../../types/members/member_request.ts";
import type { MemberTable } from "../../types/members/member_table.ts";
import { DEFAULT_MEMBERS_PARAMETERS, type Member } from "../../types/members/members.ts";
import type { Message } from "../../types/message.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { Attestation } from "../../types/transactions/attestation.ts";
import type { Evidence } from "../../types/votes/evidence.ts";
import type { HeldSignatures } from "../../types/votes/held_signatures.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import * as samples from "./samples.ts";

const hex = <T extends string>(from: number, length = 32): T => toHex<T>(samples.counting(length, from));

const nextSetHash = hex<ValidatorSetHash>(0x31);
export const closingHeader: BlockHeader = { ...samples.header, end: { nextSetHash, closingHash: ZERO_HASH } };
export const tailHeader: BlockHeader = { ...samples.header, end: { nextSetHash, closingHash: hex<BlockHash>(0x51) } };
export const endingHeaders = [closingHeader, tailHeader];

export const endingProposal: Proposal = {
  ...samples.proposal,
  header: { ...samples.proposal.header, end: { nextSetHash, closingHash: ZERO_HASH } },
};
export const endingBlock: Block = { ...samples.block, header: { ...samples.block.header, end: { nextSetHash, closingHash: ZERO_HASH } } };
export const endingEvidence: Evidence = {
  type: "doubleProposal",
  first: { header: samples.header, signature: samples.counting(64, 1) },
  second: { header: tailHeader, signature: samples.counting(64, 2) },
};

const store = hex<StoreId>(0x61, 16);
const member = hex<AccountId>(0x71);

export const activeSet: ValidatorSet = {
  epoch: Epoch.of(2),
  validators: samples.validatorSet.validators.map((validator) => ({ ...validator, seat: { member, store } })),
};

export const boundaries: readonly BoundaryProof[] = samples.certificates
  .slice(0, 1)
  .flatMap((certificate) => [undefined, tailHeader].map((tail) => ({ closing: closingHeader, nextSet: activeSet, certificate, tail })));

const keys = {
  blsPublicKey: samples.counting(48, 3),
  blsPossession: samples.counting(96, 4),
  ed25519PublicKey: hex<string>(5),
  sealingPublicKey: samples.counting(32, 6),
};
const change: KeyChange = { keys, store, proof: { bls: samples.counting(96, 7), ed25519: samples.counting(64, 8) } };

const operations: readonly MemberOperation[] = [
  { type: "register", address: "/ip4/10.0.0.5/tcp/4001", ...change },
  { type: "register", address: "", ...change },
  { type: "rotate", ...change },
  { type: "leave" },
  { type: "bond", amount: 2n ** 100n },
  { type: "unbond", amount: 7n },
  { type: "approve", member, isExpulsion: false },
  { type: "approve", member, isExpulsion: true },
  { type: "address", address: "/dns4/v5.example/tcp/4001" },
  { type: "owner", owner: hex<AccountId>(9) },
];

export const memberRequests: readonly MemberRequest[] = operations.map((operation, nonce) => ({
  chainId: hex<ChainId>(10),
  sender: hex<AccountId>(11),
  nonce,
  expiryHeight: Height.of(1_000),
  feeMax: 12n,
  operation,
}));

export const readinessProof: SignedReadinessProof = {
  answer: { chainId: hex<ChainId>(10), epoch: Epoch.of(2), nextSetHash, cutMs: 1_700_000_000_000, key: hex<string>(5) },
  signature: samples.counting(64, 13),
};

const votes = [{ member, timeMs: TimestampMs.of(1_700_000_000_000) }];
const active: Member = {
  sinceMs: 3,
  isAdmitted: true,
  bond: 4n,
  weight: 5,
  unbonding: 6n,
  payableMs: 7,
  convictedMs: 8,
  lostTurns: 2,
  lostHeight: 10,
  absentMs: 11,
  id: member,
  owner: hex<AccountId>(14),
  keys,
  store,
  address: "",
  isSeated: true,
  requestedMs: TimestampMs.of(1),
  leavingMs: TimestampMs.of(0),
  admitting: [],
  expelling: votes,
};
export const members: readonly Member[] = [
  active,
  {
    ...active,
    id: hex<AccountId>(0x72),
    address: "/ip4/10.0.0.5/tcp/4001",
    isSeated: false,
    leavingMs: TimestampMs.of(2),
    admitting: votes,
  },
];

export const memberTable: MemberTable = {
  members,
  sets: [{ hash: nextSetHash, firstView: 1, endMs: 2 }],
  convictions: [
    { member, blsPublicKey: keys.blsPublicKey, ed25519PublicKey: keys.ed25519PublicKey, epoch: 3, view: 4, height: 5, fine: 6n },
  ],
};

const reporter = { chainId: hex<ChainId>(10), key: hex<string>(5), signature: samples.counting(64, 13) };
export const reports: readonly Report[] = [
  { ...reporter, content: { type: "accusation", evidence: endingEvidence, set: activeSet } },
  { ...reporter, content: { type: "back", absentMs: 11 } },
];

export const attestation: Attestation = { epoch: Epoch.of(1), batchId: "a7".repeat(32) as Attestation["batchId"] };

export const heldOfEpoch: HeldSignatures = { ...samples.heldSignatures, epoch: Epoch.of(1) };

export const boundariesRequest: SyncRequest = { type: "boundaries", fromEpoch: Epoch.of(3) };
export const endingResponses: readonly SyncResponse[] = [
  { type: "boundaries", proofs: boundaries },
  { type: "headers", headers: [samples.header, closingHeader], certificate: undefined },
  ...samples.certificates
    .slice(1, 2)
    .map((certificate): SyncResponse => ({ type: "snapshot", headers: [closingHeader], certificate, manifest: [samples.counting(32, 1)] })),
];
export const boundaryMessages: readonly Message[] = boundaries.map((proof) => ({ type: "boundary", proof }));

const { epochRules2FromHeight: _, ...hashed } = DEFAULT_MEMBERS_PARAMETERS;
/** The default figures as far as a genesis format holds them (E41). */
export const HASHED_MEMBERS_PARAMETERS = hashed;
