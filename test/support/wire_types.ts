/** Every wire type with its arbitrary, in one table, so that no test of encodings forgets one. */

import * as fc from "fast-check";
import { evidenceCodec as bridgeEvidenceCodec } from "../../exchange/modules/bridges/wire/evidence.ts";
import { bridgeEvidences } from "../../exchange/test/support/bridge_arbitraries.ts";
import * as markets from "../../exchange/test/support/market_arbitraries.ts";
import { marketEventProofCodec, orderProofCodec, subaccountProofCodec } from "../../exchange/types/markets/market_proof.ts";
import { bidCodec, bundleContentCodec, offeredBidCodec } from "../../types/blocks/bid.ts";
import { blockCodec, blockHeaderCodec, proposalCodec } from "../../types/blocks/block.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { headerRequestCodec } from "../../types/blocks/header_request.ts";
import type { Codec, DecodeFailure } from "../../types/codec.ts";
import {
  firstGenesisCodec,
  laterGenesisCodec,
  listedGenesisCodec,
  marketParametersCodec,
  marketsGenesisCodec,
  membersGenesisCodec,
  plannedGenesisCodec,
  successorGenesisCodec,
} from "../../types/genesis.ts";
import type { BatchId } from "../../types/ids.ts";
import { FRAME_BYTES_MAX } from "../../types/limits.ts";
import { reportCodec } from "../../types/members/member_report.ts";
import { memberRequestCodec, signedMemberRequestCodec, signedReadinessProofCodec } from "../../types/members/member_request.ts";
import { memberTableCodec } from "../../types/members/member_table.ts";
import { membersCodec } from "../../types/members/members.ts";
import { decodeMessage, encodeMessage, type Message, transactionBatchCodec } from "../../types/message.ts";
import { tableProofCodec } from "../../types/modules/table_proof.ts";
import { signedPlanCodec, upgradePlanCodec } from "../../types/modules/upgrade_plan.ts";
import {
  decryptionRequestCodec,
  decryptionsCodec,
  proofRequestCodec,
  proofsMessageCodec,
  seedsMessageCodec,
  sharesMessageCodec,
  storedSharesCodec,
} from "../../types/sealing/decryption_message.ts";
import { sealedContentCodec, sealedEnvelopeCodec } from "../../types/sealing/envelope.ts";
import { inclusionListCodec, inclusionListsCodec } from "../../types/sealing/inclusion_list.ts";
import { handoverMessageCodec, keygenMessageCodec, signedKeygenMessageCodec } from "../../types/sealing/keygen.ts";
import { syncResponseCodec } from "../../types/sync/sync.ts";
import { syncRequestCodec } from "../../types/sync/sync_request.ts";
import { attestationCodec } from "../../types/transactions/attestation.ts";
import { batchCodec } from "../../types/transactions/batch.ts";
import { receiptProofCodec } from "../../types/transactions/receipt_proof.ts";
import { signedTransactionCodec, transactionPayloadCodec } from "../../types/transactions/transaction.ts";
import { barrierRequestCodec, barrierResponseCodec } from "../../types/votes/barrier.ts";
import { evidenceCodec } from "../../types/votes/evidence.ts";
import { heldSignaturesCodec } from "../../types/votes/held_signatures.ts";
import { noFcProofCodec } from "../../types/votes/no_fc_proof.ts";
import { safetyRecordCodec } from "../../types/votes/safety_record.ts";
import { validatorSetCodec } from "../../types/votes/validator_set.ts";
import { certificateCodec, signedVoteCodec } from "../../types/votes/vote.ts";
import * as epochs from "../conformance/epoch_samples.ts";
import { HASHED_MEMBERS_PARAMETERS } from "../conformance/epoch_samples.ts";
import { handoverMessage } from "../conformance/keygen_samples.ts";
import * as modules from "../conformance/module_samples.ts";
import { listings, origin } from "../conformance/samples.ts";
import * as arbitraries from "./arbitraries.ts";
import * as opening from "./decryption_arbitraries.ts";
import { keygenMessages, signedKeygenMessages } from "./keygen_arbitraries.ts";
import * as sealed from "./sealed_arbitraries.ts";

export type AnyDecoded =
  { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly reason: DecodeFailure | "unknownType" };

export interface Encoded {
  readonly value: unknown;
  readonly bytes: Uint8Array;
}

export interface WireType {
  readonly name: string;
  readonly bytesMax: number;
  /** All encodings have one length. */
  readonly isFixedSize: boolean;
  /** Of a second form that it reads. */
  readonly laterVersion?: number | undefined;
  readonly samples: fc.Arbitrary<Encoded>;
  /** `value` comes from `samples` or `decode`. */
  encode(value: unknown): Uint8Array;
  decode(bytes: Uint8Array): AnyDecoded;
}

function wireType<T>(codec: Codec<T>, values: fc.Arbitrary<T>, isFixedSize = false): WireType {
  return {
    name: codec.name,
    bytesMax: codec.bytesMax,
    laterVersion: codec.laterVersion,
    isFixedSize,
    samples: values.map((value) => ({ value, bytes: codec.encode(value) })),
    encode: (value) => codec.encode(value as T),
    decode: codec.decode,
  };
}

const frame: WireType = {
  name: "Message frame",
  bytesMax: FRAME_BYTES_MAX,
  isFixedSize: false,
  samples: fc.oneof(arbitraries.messages, opening.openingMessages).map((value) => ({ value, bytes: encodeMessage(value) })),
  encode: (value) => encodeMessage(value as Message),
  decode(bytes) {
    const decoded = decodeMessage(bytes);
    return decoded.ok ? { ok: true, value: decoded.message } : decoded;
  },
};

export const CODECS: readonly WireType[] = [
  wireType(blockHeaderCodec, arbitraries.blockHeaders, true),
  wireType(proposalCodec, arbitraries.proposals),
  wireType(blockCodec, arbitraries.blocks),
  wireType(bidCodec, arbitraries.bids),
  wireType(offeredBidCodec, arbitraries.offeredBids),
  wireType(bundleContentCodec, arbitraries.bundleContents),
  wireType(signedVoteCodec, arbitraries.signedVotes, true),
  wireType(certificateCodec, arbitraries.certificates, true),
  wireType(evidenceCodec, arbitraries.evidences),
  wireType(validatorSetCodec, arbitraries.validatorSets),
  wireType(firstGenesisCodec, arbitraries.firstGenesisFiles),
  wireType(laterGenesisCodec, arbitraries.laterGenesisFiles),
  wireType(
    membersGenesisCodec,
    arbitraries.laterGenesisFiles.map((genesis) => ({ ...genesis, members: HASHED_MEMBERS_PARAMETERS })),
  ),
  wireType(
    successorGenesisCodec,
    arbitraries.marketsGenesisFiles.map((genesis) => ({ ...genesis, origin })),
  ),
  wireType(marketsGenesisCodec, arbitraries.marketsGenesisFiles),
  wireType(marketParametersCodec, arbitraries.marketParameters),
  wireType(marketEventProofCodec, markets.marketEventProofs),
  wireType(subaccountProofCodec, markets.subaccountProofs),
  wireType(receiptProofCodec, markets.receiptProofs),
  wireType(orderProofCodec, markets.orderProofs),
  wireType(safetyRecordCodec, arbitraries.safetyRecords),
  wireType(noFcProofCodec, arbitraries.beatenProofs),
  wireType(transactionPayloadCodec, arbitraries.transactionPayloads),
  wireType(signedTransactionCodec, arbitraries.signedTransactions),
  wireType(transactionBatchCodec, arbitraries.transactionBatches),
  wireType(batchCodec, arbitraries.batches),
  wireType(syncRequestCodec, arbitraries.syncRequests),
  wireType(syncResponseCodec, arbitraries.syncResponses),
  wireType(sealedEnvelopeCodec, sealed.envelopes),
  wireType(sealedContentCodec, sealed.contents),
  wireType(inclusionListCodec, sealed.inclusionLists),
  wireType(inclusionListsCodec, sealed.listsOfOneView),
  wireType(
    handoverMessageCodec,
    signedKeygenMessages.map((signed) => ({ ...signed, author: handoverMessage.author })),
  ),
  wireType(keygenMessageCodec, keygenMessages),
  wireType(signedKeygenMessageCodec, signedKeygenMessages),
  wireType(sharesMessageCodec, opening.sharesMessages),
  wireType(seedsMessageCodec, opening.seedsMessages),
  wireType(decryptionsCodec, opening.laneOpenings),
  wireType(storedSharesCodec, opening.storedShares),
  wireType(decryptionRequestCodec, opening.openingRequests),
  wireType(proofRequestCodec, opening.proofRequests),
  wireType(proofsMessageCodec, opening.proofsMessages),
  wireType(heldSignaturesCodec, arbitraries.heldSignatures),
  wireType(attestationCodec, fc.record({ epoch: arbitraries.epochs, batchId: arbitraries.hashes<BatchId>() }, { noNullPrototype: true })),
  wireType(headerRequestCodec, fc.record({ height: arbitraries.heights }, { noNullPrototype: true })),
  wireType(barrierRequestCodec, fc.record({ epoch: arbitraries.epochs, id: fc.maxSafeNat() }, { noNullPrototype: true })),
  wireType(
    barrierResponseCodec,
    fc.record({ epoch: arbitraries.epochs, id: fc.maxSafeNat(), height: arbitraries.heights }, { noNullPrototype: true }),
  ),
  wireType(boundaryCodec, fc.constantFrom(...epochs.boundaries)),
  wireType(memberTableCodec, fc.constant(epochs.memberTable)),
  wireType(reportCodec, fc.constantFrom(...epochs.reports)),
  wireType(membersCodec, fc.constantFrom([], epochs.members)),
  wireType(memberRequestCodec, fc.constantFrom(...epochs.memberRequests)),
  wireType(
    signedMemberRequestCodec,
    fc.constantFrom(...epochs.memberRequests).map((request) => ({ request, signature: epochs.readinessProof.signature })),
  ),
  wireType(signedReadinessProofCodec, fc.constant(epochs.readinessProof)),
  wireType(upgradePlanCodec, fc.constantFrom(...modules.plans)),
  wireType(signedPlanCodec, fc.constantFrom(...modules.signedPlans)),
  wireType(tableProofCodec, fc.constant(modules.tableProof)),
  wireType(bridgeEvidenceCodec, bridgeEvidences),
  wireType(
    plannedGenesisCodec,
    arbitraries.marketsGenesisFiles.map((genesis) => ({ ...genesis, plan: modules.genesisPlan })),
  ),
  wireType(
    listedGenesisCodec,
    arbitraries.marketsGenesisFiles.map((genesis) => ({ ...genesis, listings })),
  ),
];

export const WIRE_TYPES: readonly WireType[] = [...CODECS, frame];
