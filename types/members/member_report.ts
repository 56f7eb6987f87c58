/** Reports that a validator's node submits automatically: transaction kind 7, free, signed with its Ed25519 key. A report is evidence
 *  against another validator (E21), or says that the validator is back after downtime (E23). */

import { concatBytes } from "../bytes.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import type { ChainId } from "../ids.ts";
import { type Evidence, evidenceCodec } from "../votes/evidence.ts";
import { TAGS } from "../votes/signing.ts";
import { type ValidatorSet, validatorSetCodec } from "../votes/validator_set.ts";

/** Reports per block. Each may cost two BLS signature checks during execution. */
export const BLOCK_REPORTS_MAX = 4;

/** Evidence with the set of its epoch, of which the state keeps only the hash. */
export interface ViolationReport {
  readonly type: "accusation";
  readonly evidence: Evidence;
  readonly set: ValidatorSet;
}

/** `absentMs` identifies the absence, so that the report cannot be replayed for a later one. */
export type ReportContent = ViolationReport | { readonly type: "back"; readonly absentMs: number };

export interface Report {
  readonly chainId: ChainId;
  /** The reporter's Ed25519 public key. */
  readonly key: string;
  readonly content: ReportContent;
  /** Over `reportSigningBytes`. */
  readonly signature: Uint8Array;
}

const NOTHING = new Uint8Array(0);

export const reportCodec: Codec<Report> = defineCodec({
  name: "Report",
  version: 7,
  type: ssz.container(
    {
      chainId: ssz.bytes(32),
      key: ssz.bytes(32),
      signature: ssz.bytes(64),
      absentMs: ssz.uint64,
      evidence: ssz.byteList(evidenceCodec.bytesMax),
      set: ssz.byteList(validatorSetCodec.bytesMax),
    },
    "Report",
  ),
  bytesMax: 256 + evidenceCodec.bytesMax + validatorSetCodec.bytesMax,
  toSsz: ({ chainId, key, content, signature }: Report) => ({
    chainId: hashToBytes(chainId),
    key: hashToBytes(key),
    signature,
    ...(content.type === "back"
      ? { absentMs: content.absentMs, evidence: NOTHING, set: NOTHING }
      : { absentMs: 0, evidence: evidenceCodec.encode(content.evidence), set: validatorSetCodec.encode(content.set) }),
  }),
  fromSsz: ({ absentMs, signature, ...value }): Report | undefined => {
    const signed = { chainId: hashFromBytes<ChainId>(value.chainId), key: hashFromBytes<string>(value.key), signature };
    if (absentMs > 0)
      return value.evidence.length + value.set.length === 0 ? { ...signed, content: { type: "back", absentMs } } : undefined;
    const [evidence, set] = [evidenceCodec.decode(value.evidence), validatorSetCodec.decode(value.set)];
    return evidence.ok && set.ok ? { ...signed, content: { type: "accusation", evidence: evidence.value, set: set.value } } : undefined;
  },
});

/** The report with a signature of zeros. */
export function reportSigningBytes(report: Omit<Report, "signature">): Uint8Array {
  return concatBytes([TAGS.report, reportCodec.encode({ ...report, signature: new Uint8Array(64) })]);
}
