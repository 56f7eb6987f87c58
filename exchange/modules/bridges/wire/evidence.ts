/** The argument `evidence` of the operations `relay`, `advance` and `fork`. exchange/modules/bridges/crypto/ builds and checks it. */

import { type BlockHeader, blockHeaderCodec } from "../../../../types/blocks/block_header.ts";
import { bytesEqual } from "../../../../types/bytes.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../../../../types/codec.ts";
import type { ChainId } from "../../../../types/ids.ts";
import { tableProofCodec } from "../../../../types/modules/table_proof.ts";
import { isFastKind } from "../../../../types/votes/fast_finality.ts";
import { type ValidatorSet, validatorSetCodec } from "../../../../types/votes/validator_set.ts";
import { type Certificate, certificateFromSsz, certificateToSsz, certificateType, type VoteKind } from "../../../../types/votes/vote.ts";
import { PACKET_BYTES_MAX } from "./packet.ts";
import { EVIDENCE_BYTES_MAX, EVIDENCE_BYTES_MIN, LINKED_HEADERS_MAX, OUTBOX_RECORDS, RELAY_PACKETS_MAX } from "./terms.ts";

/** BR3: shows that the first of `headers` is final. Each later one is a child of the one before, or a tail block that names it as its
 *  closing block. `certificate` is the commit certificate of the last. */
export interface Finality {
  readonly set: ValidatorSet;
  readonly headers: readonly BlockHeader[];
  readonly certificate: Certificate;
}

/** BR4: what a relay shows of the peer's state. */
export interface RelayProofs {
  /** The table proof (MK17) of the peer's entry in `bridges`. */
  readonly record: Uint8Array;
  /** The peer's results from its `acknowledged` up to its `received`. */
  readonly results: Uint8Array;
  /** The number of the first of `packets`, and the head of the peer's packets before it. */
  readonly first: number;
  readonly previous: string;
  readonly packets: readonly Uint8Array[];
  /** The table proof of the entry in `outbox` that follows `packets`. Empty if there are none, or if they reach the peer's `sent`. */
  readonly next: Uint8Array;
}

export interface Evidence {
  /** The peer's. */
  readonly chainId: ChainId;
  /** One, or two in a `fork`. In an `advance` its first header is the closing block. */
  readonly finalities: readonly Finality[];
  /** Only in a `relay`. */
  readonly proofs?: RelayProofs | undefined;
}

const finalityType = ssz.container(
  {
    /** Empty in a second finality with the set of the first. */
    set: ssz.byteList(validatorSetCodec.bytesMax),
    headers: ssz.list(ssz.byteList(blockHeaderCodec.bytesMax), LINKED_HEADERS_MAX),
    certificate: certificateType,
  },
  "Finality",
);

const proofsType = ssz.container(
  {
    record: ssz.byteList(tableProofCodec.bytesMax),
    results: ssz.byteList(OUTBOX_RECORDS),
    first: ssz.uint64,
    previous: ssz.bytes(32),
    packets: ssz.list(ssz.byteList(PACKET_BYTES_MAX), RELAY_PACKETS_MAX),
    next: ssz.byteList(tableProofCodec.bytesMax),
  },
  "RelayProofs",
);

const evidenceType = ssz.container(
  {
    chainId: ssz.bytes(32),
    finalities: ssz.list(finalityType, 2),
    proofs: ssz.list(proofsType, 1),
    padding: ssz.byteList(EVIDENCE_BYTES_MIN),
  },
  "BridgeEvidence",
);

const paddingFor = (sszBytes: number): Uint8Array => new Uint8Array(Math.max(0, EVIDENCE_BYTES_MIN - 1 - sszBytes));

/** The size of the encoding before it is padded. An operation takes EVIDENCE_BYTES_MAX at most. */
export const evidenceBytesOf = (evidence: Evidence): number => 1 + evidenceType.value_serializedSize(unpadded(evidence));

/** `encode` asserts that `evidenceBytesOf` is within the bound. FF14: it decodes no FC or KC, since earlier releases cannot, and an
 *  operation must have one result in all. */
export const evidenceCodec: Codec<Evidence> = codecWithout(isFastKind);

/** BR71: the same format with fast certificates. */
export const forkEvidenceCodec: Codec<Evidence> = codecWithout((kind) => kind === "keep");

function codecWithout(isRefused: (kind: VoteKind) => boolean): Codec<Evidence> {
  return defineCodec({
    name: "BridgeEvidence",
    version: 1,
    type: evidenceType,
    bytesMax: EVIDENCE_BYTES_MAX,
    toSsz(evidence: Evidence) {
      const value = unpadded(evidence);
      return { ...value, padding: paddingFor(evidenceType.value_serializedSize(value)) };
    },
    fromSsz(value): Evidence | undefined {
      const finalities: Finality[] = [];
      for (const shown of value.finalities) {
        const decoded = validatorSetCodec.decode(shown.set);
        const set = decoded.ok ? decoded.value : shown.set.length === 0 ? finalities[0]?.set : undefined;
        const headers = shown.headers.map((bytes) => blockHeaderCodec.decode(bytes)).flatMap((header) => (header.ok ? [header.value] : []));
        const certificate = certificateFromSsz(shown.certificate);
        if (set === undefined || certificate === undefined || headers.length === 0 || headers.length < shown.headers.length)
          return undefined;
        if (isRefused(certificate.ballot.kind)) return undefined;
        if (decoded.ok && set.epoch === finalities[0]?.set.epoch) return undefined;
        finalities.push({ set, headers, certificate });
      }
      const padding = paddingFor(evidenceType.value_serializedSize(value) - value.padding.length);
      if (finalities.length === 0 || !bytesEqual(value.padding, padding)) return undefined;
      const [proofs] = value.proofs;
      return {
        chainId: hashFromBytes<ChainId>(value.chainId),
        finalities,
        proofs: proofs && { ...proofs, previous: hashFromBytes(proofs.previous) },
      };
    },
  });
}

function unpadded({ chainId, finalities, proofs }: Evidence) {
  return {
    chainId: hashToBytes(chainId),
    finalities: finalities.map(({ set, headers, certificate }, index) => ({
      set: index > 0 && set.epoch === finalities[0]?.set.epoch ? new Uint8Array(0) : validatorSetCodec.encode(set),
      headers: headers.map((header) => blockHeaderCodec.encode(header)),
      certificate: certificateToSsz(certificate),
    })),
    proofs: proofs === undefined ? [] : [{ ...proofs, previous: hashToBytes(proofs.previous), packets: [...proofs.packets] }],
    padding: new Uint8Array(0),
  };
}
