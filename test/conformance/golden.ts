/** Builds the contents of the golden files from samples.ts. `golden.test.ts` compares them with what is stored;
 *  `regenerate.ts` stores them. Bytes are written as hex, bigints as decimal text, absent values as null. */

import { createBlstBackend } from "../../crypto/bls_blst.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../crypto/ed25519_sodium.ts";
import {
  bidHashOf,
  bodyRootOf,
  chainIdOf,
  genesisBlockHash,
  hashHeader,
  hashTransaction,
  listsRootOf,
  sha256,
  validatorSetContext,
} from "../../crypto/hashes.ts";
import { publicKeysOf, sealKeyFile } from "../../crypto/key_file.ts";
import { evidenceCodec as bridgeEvidenceCodec } from "../../exchange/modules/bridges/wire/evidence.ts";
import { marketEventProofCodec, orderProofCodec, subaccountProofCodec } from "../../exchange/types/markets/market_proof.ts";
import { bidCodec, bidSigningBytes, bundleContentCodec, bundleLabelOf, encodeBundle, offeredBidCodec } from "../../types/blocks/bid.ts";
import { blockCodec, blockHeaderCodec, proposalCodec } from "../../types/blocks/block.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { headerRequestCodec } from "../../types/blocks/header_request.ts";
import { asciiBytes, toHex } from "../../types/bytes.ts";
import type { Codec } from "../../types/codec.ts";
import { HashColumn } from "../../types/collections/hash_column.ts";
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
import { Height, type TransactionHash } from "../../types/ids.ts";
import { reportCodec } from "../../types/members/member_report.ts";
import { memberRequestCodec, signedMemberRequestCodec, signedReadinessProofCodec } from "../../types/members/member_request.ts";
import { memberTableCodec } from "../../types/members/member_table.ts";
import { membersCodec } from "../../types/members/members.ts";
import { encodeMessage, type Message, transactionBatchCodec } from "../../types/message.ts";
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
import { envelopeSigningBytes, feeClassOf, labelOf, sealedContentCodec, sealedEnvelopeCodec } from "../../types/sealing/envelope.ts";
import { type InclusionList, inclusionListCodec, inclusionListsCodec, listSigningBytes } from "../../types/sealing/inclusion_list.ts";
import {
  handoverMessageCodec,
  type KeygenMessage,
  keygenMessageCodec,
  keygenSigningBytes,
  signedKeygenMessageCodec,
} from "../../types/sealing/keygen.ts";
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
import { proposalSigningBytes, TAGS, transactionSigningBytes, voteSigningBytes } from "../../types/votes/signing.ts";
import { validatorSetCodec } from "../../types/votes/validator_set.ts";
import { certificateCodec, signedVoteCodec } from "../../types/votes/vote.ts";
import * as building from "./bid_samples.ts";
import * as opening from "./decryption_samples.ts";
import * as epochs from "./epoch_samples.ts";
import * as fast from "./fast_samples.ts";
import { handoverMessage, keygenMessages } from "./keygen_samples.ts";
import * as modules from "./module_samples.ts";
import { modulesGolden } from "./modules_golden.ts";
import * as samples from "./samples.ts";
import * as sealed from "./sealed_samples.ts";

export type Json = string | number | boolean | null | readonly Json[] | { readonly [name: string]: Json };

/** One codec with all its sample values. */
export interface GoldenCodec {
  readonly name: string;
  readonly version: number;
  readonly cases: readonly { readonly value: unknown; readonly bytes: Uint8Array }[];
  decode(bytes: Uint8Array): { readonly ok: boolean; readonly value?: unknown };
}

function codecCases<T>(codec: Codec<T>, values: readonly T[]): GoldenCodec {
  const { name, version, decode } = codec;
  return { name, version, decode, cases: values.map((value) => ({ value, bytes: codec.encode(value) })) };
}

const BARRIER = { epoch: epochs.attestation.epoch, id: 2 ** 40 + 1 };

export const GOLDEN_CODECS: readonly GoldenCodec[] = [
  codecCases(blockHeaderCodec, [samples.header, samples.largestHeader, ...epochs.endingHeaders]),
  codecCases(proposalCodec, [samples.proposal, ...building.builtProposals, epochs.endingProposal]),
  codecCases(blockCodec, [samples.block, samples.firstBlock, ...building.builtBlocks, epochs.endingBlock]),
  codecCases(bidCodec, building.bids),
  codecCases(offeredBidCodec, building.offeredBids),
  codecCases(bundleContentCodec, building.bundleContents),
  codecCases(signedVoteCodec, [...samples.signedVotes, ...fast.votes]),
  codecCases(certificateCodec, [...samples.certificates, ...fast.aggregates]),
  codecCases(evidenceCodec, [...samples.evidence, epochs.endingEvidence]),
  codecCases(validatorSetCodec, [samples.validatorSet, epochs.activeSet]),
  codecCases(firstGenesisCodec, [samples.genesis]),
  codecCases(laterGenesisCodec, [samples.laterGenesis]),
  codecCases(membersGenesisCodec, [
    { ...samples.laterGenesis, members: epochs.HASHED_MEMBERS_PARAMETERS },
    { ...samples.laterGenesis, members: { ...epochs.HASHED_MEMBERS_PARAMETERS, bondMin: 5n } },
  ]),
  codecCases(
    successorGenesisCodec,
    [samples.genesis, samples.marketsGenesis].map((genesis) => ({ ...genesis, origin: samples.origin })),
  ),
  codecCases(marketsGenesisCodec, [samples.marketsGenesis, { ...samples.genesis, markets: samples.marketParameters }]),
  codecCases(marketParametersCodec, [samples.marketParameters]),
  codecCases(marketEventProofCodec, [samples.marketEventProof]),
  codecCases(subaccountProofCodec, [samples.subaccountProof]),
  codecCases(receiptProofCodec, [samples.receiptProof]),
  codecCases(orderProofCodec, [samples.orderProof]),
  codecCases(safetyRecordCodec, [...samples.safetyRecords, fast.record]),
  codecCases(noFcProofCodec, fast.beatenProofs),
  codecCases(transactionPayloadCodec, [samples.payload]),
  codecCases(signedTransactionCodec, [samples.signedTransaction]),
  codecCases(transactionBatchCodec, [samples.transactionBatch]),
  codecCases(batchCodec, [samples.transactionBatch.slice(0, 1), samples.transactionBatch.slice(0, 2)]),
  codecCases(syncRequestCodec, [...samples.syncRequests, epochs.boundariesRequest]),
  codecCases(syncResponseCodec, [...samples.syncResponses, ...epochs.endingResponses]),
  codecCases(sealedEnvelopeCodec, sealed.envelopes),
  codecCases(sealedContentCodec, [sealed.content]),
  codecCases(inclusionListCodec, sealed.lists),
  codecCases(inclusionListsCodec, [[], sealed.lists]),
  codecCases(handoverMessageCodec, [handoverMessage]),
  codecCases(keygenMessageCodec, keygenMessages),
  codecCases(
    signedKeygenMessageCodec,
    keygenMessages.map((message, index) => ({ message, signature: samples.counting(64, 0x80 + index) })),
  ),
  codecCases(sharesMessageCodec, [opening.sharesMessage]),
  codecCases(seedsMessageCodec, [opening.seedsMessage]),
  codecCases(decryptionsCodec, [[], opening.laneOpenings]),
  codecCases(storedSharesCodec, [opening.storedShares]),
  codecCases(decryptionRequestCodec, [opening.openingRequest]),
  codecCases(proofRequestCodec, opening.proofRequests),
  codecCases(proofsMessageCodec, [opening.proofsMessage]),
  codecCases(heldSignaturesCodec, [samples.heldSignatures, epochs.heldOfEpoch]),
  codecCases(attestationCodec, [epochs.attestation]),
  codecCases(headerRequestCodec, [{ height: Height.of(7) }]),
  codecCases(barrierRequestCodec, [BARRIER]),
  codecCases(barrierResponseCodec, [{ ...BARRIER, height: Height.of(7) }]),
  codecCases(boundaryCodec, epochs.boundaries),
  codecCases(memberTableCodec, [epochs.memberTable]),
  codecCases(reportCodec, epochs.reports),
  codecCases(membersCodec, [[], epochs.members]),
  codecCases(memberRequestCodec, epochs.memberRequests),
  codecCases(
    signedMemberRequestCodec,
    epochs.memberRequests.map((request, index) => ({ request, signature: samples.counting(64, 0x90 + index) })),
  ),
  codecCases(signedReadinessProofCodec, [epochs.readinessProof]),
  codecCases(upgradePlanCodec, modules.plans),
  codecCases(signedPlanCodec, modules.signedPlans),
  codecCases(tableProofCodec, [modules.tableProof]),
  codecCases(bridgeEvidenceCodec, [modules.bridgeEvidence]),
  codecCases(
    plannedGenesisCodec,
    [samples.genesis, { ...samples.genesis, origin: samples.origin }].map((genesis) => ({ ...genesis, plan: modules.genesisPlan })),
  ),
  codecCases(listedGenesisCodec, [{ ...samples.genesis, listings: samples.listings }]),
];

export const GOLDEN_MESSAGES: readonly Message[] = [
  ...samples.messages,
  ...building.offeredBids.map((offered) => ({ type: "bid", ...offered }) as const),
  opening.sharesMessage,
  opening.seedsMessage,
  opening.openingRequest,
  ...opening.proofRequests,
  opening.proofsMessage,
  { type: "signaturesRequest" },
  { type: "signatures", held: samples.heldSignatures },
  ...epochs.boundaryMessages,
  { type: "attestation", ...epochs.attestation },
  { type: "headerRequest", height: Height.of(7) },
  { type: "barrierRequest", ...BARRIER },
  { type: "barrierResponse", ...BARRIER, height: Height.of(7) },
];

/** File name to content. */
export function goldenFiles(): ReadonlyMap<string, Json> {
  return new Map<string, Json>([
    ["codecs.json", GOLDEN_CODECS.map(({ name, version, cases }) => ({ name, version, cases: cases.map(toJson) }))],
    ["frames.json", GOLDEN_MESSAGES.map((message) => toJson({ type: message.type, bytes: encodeMessage(message) }))],
    ["signing.json", toJson(signing())],
    ["hashes.json", toJson(hashes())],
    ["signatures.json", toJson(signatures())],
    ["key_file.json", toJson(keyFile())],
    ["modules.json", toJson(modulesGolden())],
  ]);
}

function signing() {
  const { domain } = samples;
  return {
    tags: TAGS,
    domain,
    ballots: [samples.votePayload, samples.commitPayload, samples.timeout, ...fast.ballots].map((ballot) => ({
      ballot,
      bytes: voteSigningBytes(domain, ballot),
    })),
    proposal: {
      view: samples.header.view,
      blockHash: hashHeader(samples.header),
      bytes: proposalSigningBytes(domain, samples.header.view, hashHeader(samples.header)),
    },
    transaction: transactionSigningBytes(transactionPayloadCodec.encode(samples.payload)),
    envelopes: sealed.envelopes.map((envelope) => ({
      label: labelOf(envelope),
      bytes: envelopeSigningBytes(envelope),
      feeClass: feeClassOf(envelope),
    })),
    list: listSigningBytes(domain, sealed.lists[0] as InclusionList),
    bids: building.bids.map((bid) => ({ bytes: bidSigningBytes(domain, bid), label: bundleLabelOf(domain.chainId, bid) })),
    bundles: building.bundleContents.map((content) => ({ content, message: encodeBundle(content) })),
    keygen: keygenSigningBytes(domain, keygenMessages[1] as KeygenMessage),
  };
}

function hashes() {
  const leaves = Array.from({ length: 9 }, (_, index) => hashTransaction(Uint8Array.of(index)));
  const bodies = [0, 1, 2, 3, 4, 5, 8, 9].map((count) => ({ count, root: bodyRootOf(leaves.slice(0, count)) }));
  return {
    sha256: [0, 1, 55, 56, 63, 64, 65, 119, 200].map((length) => ({ length, digest: sha256(samples.counting(length, 0)) })),
    headers: [samples.header, samples.largestHeader].map(hashHeader),
    transaction: hashTransaction(signedTransactionCodec.encode(samples.signedTransaction)),
    leaves: leaves as readonly TransactionHash[],
    bodies,
    lists: [[], sealed.lists].map(listsRootOf),
    bids: building.bids.map(bidHashOf),
    validatorSet: validatorSetContext(samples.validatorSet).hash,
    chainId: chainIdOf(samples.genesis),
    genesisBlock: genesisBlockHash(chainIdOf(samples.genesis)),
  };
}

function signatures() {
  const bls = createBlstBackend();
  const message = asciiBytes("golden");
  const members = [0, 1, 2].map((index) => {
    const seed = samples.counting(32, 16 * index);
    const secretKey = bls.deriveSecretKey(seed);
    const signature = bls.sign(secretKey, message);
    return { seed, secretKey, publicKey: bls.publicKeyOf(secretKey), signature, possession: bls.provePossession(secretKey) };
  });
  const ed25519Seed = samples.counting(32, 0x33);
  return {
    message,
    bls: members,
    aggregate: bls.aggregate(members.map(({ signature }) => signature)),
    ed25519: { seed: ed25519Seed, publicKey: ed25519PublicKeyOf(ed25519Seed), signature: signEd25519(ed25519Seed, message) },
  };
}

export const KEY_FILE_PASSPHRASE = "golden passphrase";

function keyFile() {
  const keys = {
    blsSecretKey: createBlstBackend().deriveSecretKey(samples.counting(32, 1)),
    ed25519Seed: samples.counting(32, 2),
    nodeSeed: samples.counting(32, 3),
  };
  const text = sealKeyFile({
    keys,
    publicKeys: publicKeysOf(keys, { bls: createBlstBackend(), ed25519PublicKeyOf }),
    passphrase: KEY_FILE_PASSPHRASE,
    salt: samples.counting(32, 4),
    nonce: samples.counting(24, 5),
    cost: 10,
  });
  return { passphrase: KEY_FILE_PASSPHRASE, keys, text };
}

/** Plain JSON of our values. */
export function toJson(value: unknown): Json {
  if (value === undefined || value === null) return null;
  if (value instanceof Uint8Array) return toHex(value);
  if (typeof value === "bigint") return value.toString();
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") return value;
  if (Array.isArray(value) || value instanceof HashColumn) return value.map(toJson);
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, toJson(inner)]));
}
