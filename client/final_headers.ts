/** Proves headers final through an untrusted node. A block either has its own commit certificate or was finalized by a descendant's:
 *  after a failed view, when a node caught up, or at the end of an epoch. In that case the chain of headers up to that descendant proves
 *  it. */

import "./codecs.ts";

import { hashHeader } from "../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec, isClosing } from "../types/blocks/block.ts";
import { type BlockHash, Height } from "../types/ids.ts";
import { type Certificate, certificateCodec } from "../types/votes/vote.ts";
import type { CertifiedBlock } from "./answers.ts";
import { findCertificateError } from "./certified_header.ts";
import { nodeLacks, type RpcFailure } from "./http.ts";
import type { Rpc } from "./rpc.ts";
import type { BoundaryError, ValidatorSets } from "./validator_sets.ts";

export type HeaderRefusal =
  | { readonly ok: false; readonly reason: BoundaryError | "malformedHeader" | "malformedCertificate" | "notCertified" }
  | { readonly ok: false; readonly reason: "unanswered"; readonly failure: RpcFailure };

/** Each descendant costs a request. On a node that has caught up, the next certificate may be further away; ask another node then. */
const DESCENDANTS_MAX = 256;

/** `height` is the requested height, if there was one. */
export type ProveHeader = (shown: CertifiedBlock, height?: Height) => Promise<BlockHeader | HeaderRefusal>;

export function createHeaderProver(rpc: Pick<Rpc, "certificate">, sets: ValidatorSets): ProveHeader {
  /** The blocks on the last path that led to a certificate. A caller that follows the chain asks for them next. */
  let proven: ReadonlySet<BlockHash> = new Set();

  async function isCertified({ header, certificate }: Decoded): Promise<true | HeaderRefusal> {
    const known = await sets.of(header, certificate);
    if (!known.ok) return known;
    const error = findCertificateError(certificate, header, known.trust);
    return error === undefined ? true : { ok: false, reason: error };
  }

  async function childOf(parent: BlockHeader): Promise<Decoded | HeaderRefusal> {
    const height = Height.next(parent.height);
    const answer = await rpc.certificate(height);
    if (!answer.ok) {
      // A node serves final blocks one by one, as it executes them.
      return nodeLacks(answer) ? { ok: false, reason: "notCertified" } : { ok: false, reason: "unanswered", failure: answer.failure };
    }
    const child = decode(answer.value, height);
    return "ok" in child || child.header.parentHash === hashHeader(parent) ? child : { ok: false, reason: "otherBlock" };
  }

  return async (shown, height) => {
    const first = decode(shown, height);
    if ("ok" in first) return first;
    const way = new Set<BlockHash>();
    for (let at: Decoded | HeaderRefusal = first; ; at = await childOf(at.header)) {
      if ("ok" in at) return at;
      const { header, certificate } = at;
      const isOwn = certificate.ballot.height <= header.height;
      if (!isOwn && proven.has(hashHeader(header))) return first.header;
      if (certificate.ballot.height > first.header.height + DESCENDANTS_MAX) return { ok: false, reason: "notCertified" };
      way.add(hashHeader(header));
      const verdict = isOwn ? await isCertified(at) : isClosing(header) && (await sets.hasEndedWith(header));
      if (verdict === false) continue;
      if (verdict !== true) return verdict;
      if (way.size > 1) proven = way;
      return first.header;
    }
  };
}

interface Decoded {
  readonly header: BlockHeader;
  readonly certificate: Certificate;
}

function decode(shown: CertifiedBlock, height: Height | undefined): Decoded | HeaderRefusal {
  const [header, certificate] = [blockHeaderCodec.decode(shown.header), certificateCodec.decode(shown.certificate)];
  if (!header.ok) return { ok: false, reason: "malformedHeader" };
  if (height !== undefined && header.value.height !== height) return { ok: false, reason: "otherBlock" };
  return certificate.ok ? { header: header.value, certificate: certificate.value } : { ok: false, reason: "malformedCertificate" };
}
