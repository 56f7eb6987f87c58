/** Fuzz targets for what peers and users send: frames, every message codec, transactions and envelopes. */

import * as fc from "fast-check";
import { proofCodec } from "../../client/account_proof_codec.ts";
import { sha256 } from "../../crypto/hashes.ts";
import { parseReadinessProof } from "../../engine/replica/epochs/readiness_flow.ts";
import { accountProofCodec } from "../../ledger/proofs/account_proof.ts";
import { parseSealedTransaction } from "../../ledger/transactions/sealed_bytes.ts";
import { parseTransaction } from "../../ledger/transactions/transaction_bytes.ts";
import { parseMemberRequest, parseReport } from "../../modules/members/state/member_transactions.ts";
import { createFrameParser } from "../../p2p/links/frame_parser.ts";
import { addressRecordsCodec } from "../../p2p/peers/address_record.ts";
import * as wire from "../../p2p/wire.ts";
import type { ParseResult } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { decodeBundle, encodeBundle } from "../../types/blocks/bid.ts";
import { bytesEqual, concatBytes, toHex } from "../../types/bytes.ts";
import type { Codec } from "../../types/codec.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { reportCodec } from "../../types/members/member_report.ts";
import { signedMemberRequestCodec, signedReadinessProofCodec } from "../../types/members/member_request.ts";
import { encodeMessage } from "../../types/message.ts";
import { decodeContent, encodeContent, sealedEnvelopeCodec } from "../../types/sealing/envelope.ts";
import { decodeResponseInPlace, encodeResponseInPlace, syncResponseCodec } from "../../types/sync/sync.ts";
import { signedTransactionCodec } from "../../types/transactions/transaction.ts";
import { bundleContents } from "../conformance/bid_samples.ts";
import * as epochs from "../conformance/epoch_samples.ts";
import { GOLDEN_CODECS, GOLDEN_MESSAGES } from "../conformance/golden.ts";
import * as samples from "../conformance/samples.ts";
import * as sealed from "../conformance/sealed_samples.ts";
import { ALICE, CAROL, FEE_ASSET, LedgerFixture } from "../ledger/ledger_fixture.ts";
import { WIRE_TYPES, type WireType } from "../support/wire_types.ts";
import { binaryTarget, type Check, roundTrip, type Target } from "./target.ts";

export function wireTargets(): readonly Target[] {
  const { ledger } = new LedgerFixture({ revision: 0 });
  const proofs = [ALICE, CAROL].map((account) => ledger.query("accountProof", { account, asset: FEE_ASSET }).proof);
  const responses = samples.syncResponses.map((response) => syncResponseCodec.encode(response));
  const inPlace = roundTrip(acceptedBy(decodeResponseInPlace), (response) => concatBytes(encodeResponseInPlace(response)));
  return [
    ...WIRE_TYPES.map(targetOfType),
    ...linkTargets(),
    ...transactionTargets(),
    binaryTarget("wire/response-in-place", responses, inPlace),
    binaryTarget("wire/account-proof", proofs, codecCheck(accountProofCodec)),
    binaryTarget("wire/client-account-proof", proofs, codecCheck(proofCodec)),
  ];
}

export const codecCheck = <T>(codec: Pick<Codec<T>, "decode" | "encode">): Check => roundTrip(acceptedBy(codec.decode), codec.encode);

function acceptedBy<T>(decode: (bytes: Uint8Array) => { readonly ok: true; readonly value: T } | { readonly ok: false }) {
  return (bytes: Uint8Array): T | undefined => {
    const decoded = decode(bytes);
    return decoded.ok ? decoded.value : undefined;
  };
}

const MESSAGES = GOLDEN_MESSAGES.map(encodeMessage);
const GENERATED = await Promise.all(WIRE_TYPES.map((type) => fc.sample(type.samples, { seed: 1, numRuns: 3 })));

/** The golden vectors of a type, and a few generated values. */
function targetOfType(type: WireType, index: number): Target {
  const golden = GOLDEN_CODECS.filter(({ name }) => name === type.name).flatMap(({ cases }) => cases.map(({ bytes }) => bytes));
  const generated = GENERATED[index].map(({ bytes }) => bytes);
  const inputs = [...golden, ...MESSAGES.filter(() => golden.length === 0), ...generated].filter((bytes) => type.decode(bytes).ok);
  return binaryTarget(`wire/${type.name.replaceAll(" ", "")}`, inputs, roundTrip(acceptedBy(type.decode), type.encode));
}

function linkTargets(): readonly Target[] {
  const { epoch, view, height, parentHash } = samples.header;
  const status = { epoch, view, finalHeight: height, finalHash: parentHash, oldestHeight: height };
  const linkStatus = wire.linkStatusCodec.encode({ status, links: samples.counting(16, 1) });
  const random = { challenge: samples.counting(wire.CHALLENGE_BYTES, 1), session: samples.counting(wire.SESSION_BYTES, 2) };
  const hello = { ...samples.domain, ...random, validator: ValidatorIndex.of(3), builder: undefined };
  const handshakes = [
    wire.handshakeCodec.encode({ verdict: "accepted", hello, signature: samples.counting(64, 3) }),
    wire.handshakeCodec.encode({ verdict: "banned", hello: undefined, signature: undefined }),
  ];
  const address = wire.addressBytes("/ip4/203.0.113.7/tcp/4001");
  const controls = concatBytes([
    wire.controlFrame(wire.CONTROL_STATUS, linkStatus),
    wire.controlFrame(wire.CONTROL_PING, wire.tokenBytes(7)),
    wire.controlFrame(wire.CONTROL_DUPLICATE, address),
  ]);
  const streams = MESSAGES.filter(([type = 0]) => wire.frameBytesMax(type) !== undefined).map((body) =>
    concatBytes([controls, wire.lengthPrefixed(body)]),
  );
  const batch = wire.batchFrame(samples.transactionBatch.slice(0, 2));
  const record = { validator: ValidatorIndex.of(3), sequence: 7, addresses: ["/dns/a.example/tcp/1"], signature: samples.counting(64, 3) };
  return [
    binaryTarget("wire/address-records", [addressRecordsCodec.encode([record])], codecCheck(addressRecordsCodec)),
    binaryTarget("wire/link-status", [linkStatus], codecCheck(wire.linkStatusCodec)),
    binaryTarget("wire/handshake", handshakes, codecCheck(wire.handshakeCodec)),
    binaryTarget("wire/address", [address], roundTrip(wire.addressOf, wire.addressBytes)),
    binaryTarget("wire/frames", streams, streamCheck(wire.frameBytesMax)),
    binaryTarget("wire/batch-frames", [concatBytes([batch, batch])], streamCheck(wire.batchBytesMax)),
  ];
}

/** However the stream is cut into chunks, the frames are those that it begins with. */
function streamCheck(bytesMaxOf: (type: number) => number | undefined): Check {
  const parse = (bytes: Uint8Array, chunkBytes: number) => {
    const parser = createFrameParser(bytesMaxOf);
    const frames: Uint8Array[] = [];
    let isRefused = false;
    for (let at = 0; at < bytes.length && !isRefused; at += chunkBytes)
      isRefused = parser.push(bytes.subarray(at, at + chunkBytes), (body) => frames.push(wire.lengthPrefixed(body))) !== undefined;
    assert(parser.bufferedBytes <= bytes.length, "the parser holds no more than it was given");
    return concatBytes(frames);
  };
  return (bytes) => {
    const whole = parse(bytes, bytes.length);
    assert(bytesEqual(whole, bytes.subarray(0, whole.length)), "the frames are the start of the stream");
    assert(bytesEqual(parse(bytes, 3 + (bytes.length % 61)), whole), "the size of the chunks makes no difference");
    return whole.length === bytes.length;
  };
}

function transactionTargets(): readonly Target[] {
  const signature = samples.counting(64, 9);
  const requests = epochs.memberRequests.map((request) => signedMemberRequestCodec.encode({ request, signature }));
  const reports = epochs.reports.map((report) => reportCodec.encode({ ...report, chainId: samples.CHAIN_ID }));
  const readiness = signedReadinessProofCodec.encode(epochs.readinessProof);
  const envelopes = sealed.envelopes.slice(0, 1).map((envelope) => sealedEnvelopeCodec.encode(envelope));
  const parseReadiness = (bytes: Uint8Array): ParseResult => parseReadinessProof(bytes, epochs.readinessProof.answer.chainId);
  const parseOwnReport = (bytes: Uint8Array): ParseResult => parseReport(bytes, samples.CHAIN_ID);
  const checkEnvelope = parserCheck(parseSealedTransaction, sealedEnvelopeCodec);
  const open = signedTransactionCodec.encode(samples.signedTransaction);
  return [
    binaryTarget("transaction/open", [open], parserCheck(parseTransaction, signedTransactionCodec)),
    binaryTarget("transaction/envelope", envelopes.map(withSealedHash), checkEnvelope),
    binaryTarget("transaction/envelope-rehashed", envelopes, (bytes) => checkEnvelope(withSealedHash(bytes))),
    binaryTarget("transaction/content", [encodeContent(sealed.content)], roundTrip(decodeContent, encodeContent)),
    binaryTarget("transaction/bundle", bundleContents.map(encodeBundle), roundTrip(decodeBundle, encodeBundle)),
    binaryTarget("transaction/member-request", requests, parserCheck(parseMemberRequest, signedMemberRequestCodec)),
    binaryTarget("transaction/report", reports, parserCheck(parseOwnReport, reportCodec)),
    binaryTarget("transaction/readiness-proof", [readiness], parserCheck(parseReadiness, signedReadinessProofCodec)),
  ];
}

/** What a parser accepts is a canonical encoding of its codec. */
function parserCheck<T>(parse: (bytes: Uint8Array) => ParseResult, codec: Codec<T>): Check {
  return (bytes) => {
    if (!parse(bytes).ok) return false;
    const decoded = codec.decode(bytes);
    assert(decoded.ok && bytesEqual(codec.encode(decoded.value), bytes), "the codec agrees with the parser");
    return true;
  };
}

function withSealedHash(bytes: Uint8Array): Uint8Array {
  const decoded = sealedEnvelopeCodec.decode(bytes);
  return decoded.ok ? sealedEnvelopeCodec.encode({ ...decoded.value, sealedHash: toHex(sha256(decoded.value.sealed)) }) : bytes;
}
