/** A Byzantine validator's bounded memory of the chain: headers by hash, and certificates by kind and view. Strategies use it to build
 *  blocks that are valid except for the one rule that they break. */

import { bodyRootOf, hashHeader } from "../../crypto/hashes.ts";
import type { BlockHeader, Proposal } from "../../types/blocks/block.ts";
import { type BlockHash, Height, TimestampMs, type ValidatorIndex } from "../../types/ids.ts";
import type { Certificate, VoteKind } from "../../types/votes/vote.ts";
import type { WireMessage } from "../trace/events.ts";
import { isCertifying } from "../trace/vote_kinds.ts";
import type { ActLedger } from "./act_ledger.ts";
import { createFifoMap } from "./memory.ts";
import type { ByzantineContext, UnsignedProposal } from "./strategy.ts";
import { payloadsFor } from "./vote_payloads.ts";

export interface ChainMemory {
  /** Records the content of an incoming or outgoing message. */
  note(message: WireMessage): void;
  header(blockHash: BlockHash): BlockHeader | undefined;
  /** The first header seen for a view. */
  headerOf(view: number): BlockHeader | undefined;
  /** The first one seen. "vote" stands for whatever certifies a parent: a QC of either kind, or a KC. */
  certificate(kind: VoteKind, view: number): Certificate | undefined;
  /** TCs of all views between the two, ascending; undefined where one is missing. */
  timeoutsBetween(views: { readonly after: number; readonly before: number }): readonly Certificate[] | undefined;
}

const HEADERS_MAX = 256;
const CERTIFICATES_MAX = 512;

export function createChainMemory(): ChainMemory {
  const headers = createFifoMap<BlockHash, BlockHeader>(HEADERS_MAX);
  const views = createFifoMap<number, BlockHeader>(HEADERS_MAX);
  const certificates = createFifoMap<string, Certificate>(CERTIFICATES_MAX);

  function noteCertificate(certificate: Certificate): void {
    certificates.ensure(nameOf(certificate.ballot.kind, certificate.ballot.view), () => certificate);
  }

  function noteProposal({ header, parentCertificate, timeoutCertificates }: Proposal): void {
    headers.put(hashHeader(header), header);
    views.ensure(header.view, () => header);
    if (parentCertificate !== undefined) noteCertificate(parentCertificate);
    for (const certificate of timeoutCertificates) noteCertificate(certificate);
  }

  return {
    note(message) {
      if (message.type === "certificate") noteCertificate(message.certificate);
      else if (message.type === "proposal") noteProposal(message.proposal);
    },
    header: (blockHash) => headers.get(blockHash),
    headerOf: (view) => views.get(view),
    certificate: (kind, view) => certificates.get(nameOf(kind, view)),
    timeoutsBetween({ after, before }) {
      const found: Certificate[] = [];
      for (let view = after + 1; view < before; view++) {
        const certificate = certificates.get(nameOf("timeout", view));
        if (certificate === undefined) return undefined;
        found.push(certificate);
      }
      return found;
    },
  };
}

const nameOf = (kind: VoteKind, view: number): string => `${isCertifying(kind) ? "vote" : kind}/${view}`;

/** Moves `header` onto another parent, from which its height, time and executed height follow. It keeps its executed height if the new
 *  parent allows that, and otherwise takes the parent's. */
export function overParent(header: BlockHeader, parent: BlockHeader): BlockHeader {
  const isClaimable = header.executedHeight >= parent.executedHeight && header.executedHeight <= parent.height;
  const { executedHeight, executedRoot } = isClaimable ? header : parent;
  return {
    ...header,
    height: Height.next(parent.height),
    parentHash: hashHeader(parent),
    parentView: parent.view,
    timeMs: TimestampMs.of(Math.max(header.timeMs, parent.timeMs + 1)),
    executedHeight,
    executedRoot,
  };
}

/** An empty block on `parent`, which would be valid if it were `proposer`'s turn. */
export function emptyBlockOver(
  parent: BlockHeader,
  { view, proposer }: { readonly view: BlockHeader["view"]; readonly proposer: ValidatorIndex },
): BlockHeader {
  const empty = { ...parent, view, proposer, bodyRoot: bodyRootOf([]), transactionCount: 0, bodyBytes: 0 };
  return overParent(empty, parent);
}

/** Sends every vote payload that supports a block to all `recipients` at once, without the replica's knowledge. */
export function support(
  { header }: Pick<UnsignedProposal, "header">,
  {
    acts,
    recipients,
    context,
  }: { readonly acts: ActLedger; readonly recipients: readonly ValidatorIndex[]; readonly context: ByzantineContext },
): void {
  for (const payload of payloadsFor(header, context)) {
    acts.noteOwn(payload);
    const vote = context.signVote(payload);
    for (const to of recipients) context.send(to, { type: "vote", vote }, 0);
  }
}
