/** Checks that a peer's header is final (BR3), and whether two final headers prove a fork (BR8). It knows no state. */

import { type Certifiers, checkCertificate } from "../../../../crypto/certificate.ts";
import { hashHeader, validatorSetContext } from "../../../../crypto/hashes.ts";
import { type BlockHeader, isClosing, isTail } from "../../../../types/blocks/block_header.ts";
import type { Evidence, Finality } from "../wire/evidence.ts";

/** What a fork is told by. */
export interface FinalHeader {
  readonly epoch: number;
  readonly height: number;
  readonly timeMs: number;
  readonly hash: string;
  readonly isClosing: boolean;
}

export function finalHeaderOf(header: BlockHeader): FinalHeader {
  return { epoch: header.epoch, height: header.height, timeMs: header.timeMs, hash: hashHeader(header), isClosing: isClosing(header) };
}

/** Whether a commit certificate over the last header makes the first final. E6: it never makes a tail block final. */
export function isLinked({ set, headers }: Finality): boolean {
  return headers.every((header, index) => {
    const before = headers[index - 1];
    if (header.epoch !== set.epoch) return false;
    if (before === undefined) return !isTail(header);
    const hash = hashHeader(before);
    return header.parentHash === hash || (isTail(header) && isClosing(before) && header.end?.closingHash === hash);
  });
}

/** Whether each certificate holds for the set that stands beside it. The caller decides whether it trusts those sets. */
export function areCertified({ chainId, finalities }: Evidence, bls: Certifiers["bls"]): boolean {
  return finalities.every(({ set, headers, certificate }) => {
    const validators = validatorSetContext(set);
    return checkCertificate(certificate, headers.at(-1) as BlockHeader, { chainId, validators, bls }) === undefined;
  });
}

/** Whether two final headers cannot be of one chain. Along a chain, times rise (R14), and an epoch ends with its closing block (E4). */
export function isFork(one: FinalHeader, other: FinalHeader): boolean {
  if (one.height === other.height) return one.hash !== other.hash;
  const [lower, higher] = one.height < other.height ? [one, other] : [other, one];
  return higher.timeMs <= lower.timeMs || higher.epoch < lower.epoch || (higher.epoch === lower.epoch && lower.isClosing);
}
