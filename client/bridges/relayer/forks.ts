/** BR8, BR49: compares each header that an end has accepted with its peer's chain, and freezes the end if they conflict. */

import "./codecs.ts";

import { hashHeader } from "../../../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec } from "../../../types/blocks/block.ts";
import { bridges as api, type BridgeRecord } from "../../../types/bridges/bridges.ts";
import { evidenceBytesOf, evidenceCodec, type Finality } from "../../../types/bridges/evidence.ts";
import { EVIDENCE_BYTES_MAX, LINKED_HEADERS_MAX } from "../../../types/bridges/terms.ts";
import { Height, type TransactionHash } from "../../../types/ids.ts";
import { decodeLongOperation } from "../../../types/modules/long_operation.ts";
import { certificateRoute } from "../../../types/rpc/chain.ts";
import { signedTransactionCodec } from "../../../types/transactions/transaction.ts";
import { type Certificate, certificateCodec } from "../../../types/votes/vote.ts";
import { certifiedBlockOf } from "../../answers.ts";
import { findCertificateError } from "../../certified_header.ts";
import { ClientError, orThrow } from "../../modules/errors.ts";
import { fail } from "../../modules/failures.ts";
import { boundaryOf, READ, refusal, validatorsAt } from "../end.ts";
import { type Direction, RELAYING } from "./events.ts";
import { closingOf } from "./relays.ts";

interface Accepted extends Pick<BlockHeader, "timeMs"> {
  readonly epoch: number;
  readonly height: number;
  readonly hash: string;
  /** Undefined: only the end's record names the header. */
  readonly transaction: TransactionHash | undefined;
}

interface Certified {
  readonly header: BlockHeader;
  readonly certificate: Certificate;
}

/** Returns true if all that the end has accepted is on the peer's chain, as far as that can still be told. */
export type CheckHeaders = (end: BridgeRecord, options: { readonly sinceMs: number }) => Promise<boolean>;

/** Most rounds find a few events, and each has a header and a certificate. */
const PAGE_COUNTS = { first: 10, later: 100 } as const;

export function createHeaderCheck(direction: Direction): CheckHeaders {
  /** The events of the target's blocks up to this one are done with. */
  let checkedHeight = 0;
  return async (end, { sinceMs }) => {
    const { height, headerEpoch: epoch, headerMs, headerHash: hash } = end;
    let isClear = true;
    let newest: number | undefined;
    for await (const page of acceptedSince(direction, { height: checkedHeight, timeMs: Math.max(sinceMs, end.checkpointMs) })) {
      newest ??= page.height;
      for (const accepted of page.headers) {
        const verdict = await check(direction, accepted);
        if (verdict === "frozen") return false;
        isClear &&= verdict === "clear";
      }
    }
    // A node without history has no events, and the highest header may be older than they are.
    const highest = { height, epoch, hash, timeMs: headerMs as Accepted["timeMs"], transaction: undefined };
    if (isClear && newest !== undefined) checkedHeight = newest;
    return (height === 0 || (await check(direction, highest)) === "clear") && isClear;
  };
}

/** Newest first. */
async function* acceptedSince({ target, signal }: Direction, since: { readonly height: number; readonly timeMs: number }) {
  let before: string | undefined;
  do {
    const count = before === undefined ? PAGE_COUNTS.first : PAGE_COUNTS.later;
    const read = await target.raw.events.accepted({ where: { bridge: target.bridge }, before, count }, { minHeight: 0, signal });
    if (!read.ok && read.reason === "unanswered" && read.failure.type === "refused" && read.failure.code === "notFound") return;
    const { value, height } = orThrow(read, READ);
    const events = value.events.filter((event) => event.height > since.height && event.timeMs >= since.timeMs);
    const headers = events.flatMap(({ transaction, fields }): Accepted[] => {
      const header = blockHeaderCodec.decode(fields.header);
      return header.ok ? [{ ...header.value, hash: fields.headerHash, transaction }] : [];
    });
    yield { height, headers };
    before = events.length < count ? undefined : value.next;
  } while (before !== undefined);
}

/** undecided: the peer has not reached the header's height or its time yet, or cannot prove its own block yet. */
async function check(direction: Direction, accepted: Accepted): Promise<"clear" | "undecided" | "frozen"> {
  const { source, target, signal, knownHeaders, report } = direction;
  if (knownHeaders.has(accepted.hash)) return "clear";
  const own = await certifiedAt(direction, accepted.height);
  if (own === "pruned" || (own !== undefined && hashHeader(own.header) === accepted.hash)) {
    knownHeaders.set(accepted.hash, true);
    return "clear";
  }
  const witness = await witnessAgainst(direction, accepted, own);
  if (witness === undefined) return "undecided";
  const { chainId } = await source.client.chain();
  const both = { chainId, finalities: [witness, ...(await finalitiesOf(direction, accepted))] };
  // One header is enough against the highest accepted one, or against a closing block.
  const evidence = evidenceCodec.encode(evidenceBytesOf(both) <= EVIDENCE_BYTES_MAX ? both : { chainId, finalities: [witness] });
  const { height } = await target.client.send([target.raw.operations.fork({ bridge: target.bridge, evidence })], { ...RELAYING, signal });
  report({ type: "fork", height, peerHeight: accepted.height });
  return "frozen";
}

/** A final header of the peer's chain that cannot be on one chain with the accepted one. `own` is the peer's at that height. */
async function witnessAgainst(direction: Direction, accepted: Accepted, own: Certified | undefined): Promise<Finality | undefined> {
  const { source, signal } = direction;
  const boundary = await boundaryOf(source.client, accepted.epoch, signal);
  if (boundary !== undefined && boundary.closing.height <= accepted.height) {
    const trust = await validatorsAt(source.client, accepted.epoch, signal);
    return hashHeader(boundary.closing) === accepted.hash ? undefined : trust && closingOf(boundary, trust.validators.set);
  }
  if (own !== undefined) return finalityOf(direction, own);
  const { finalHeight } = await source.client.read((rpc) => rpc.status({ signal }), { signal });
  const head = finalHeight < accepted.height ? await certifiedAt(direction, finalHeight) : undefined;
  return typeof head === "object" && head.header.timeMs >= accepted.timeMs ? finalityOf(direction, head) : undefined;
}

/** Links a block to the certificate that made it final, and checks that, so that no node makes the relayer pay for false evidence. */
async function finalityOf(direction: Direction, first: Certified): Promise<Finality | undefined> {
  const { source, signal } = direction;
  const trust = await validatorsAt(source.client, first.header.epoch, signal);
  const boundary = await boundaryOf(source.client, first.header.epoch, signal);
  const headers: BlockHeader[] = [];
  for (let at: Awaited<ReturnType<typeof certifiedAt>> = first; typeof at === "object" && trust !== undefined; ) {
    const { header } = at;
    const isClosing = boundary !== undefined && boundary.closing.height === header.height;
    const last = isClosing ? closingOf(boundary, trust.validators.set) : { headers: [header], certificate: at.certificate };
    headers.push(...last.headers);
    const certified = headers.at(-1) as BlockHeader;
    if (headers.length > LINKED_HEADERS_MAX) break;
    if (last.certificate.ballot.height <= certified.height) {
      const error = findCertificateError(last.certificate, certified, trust);
      if (error !== undefined) return orThrow<never>(fail(error), { what: `The peer's block ${header.height} is not proven` });
      return { set: trust.validators.set, headers, certificate: last.certificate };
    }
    at = await certifiedAt(direction, header.height + 1);
  }
  if (headers.length <= LINKED_HEADERS_MAX) return undefined;
  const advice = "Its node has no certificate near that block, so it cannot prove the fork. Use a node that was running then.";
  throw refusal("forkUnproven", `This end has accepted a header that conflicts with the peer's block ${first.header.height}. ${advice}`);
}

/** What the node shows, unverified. Undefined: it has no such block yet. FF14: evidence needs a CC, for which the node may wait. */
function certifiedAt({ source, signal }: Direction, height: number): Promise<Certified | "pruned" | undefined> {
  return source.client.read<Certified | "pruned" | undefined>(
    async (rpc) => {
      const answer = await rpc.call(certificateRoute, { height: Height.of(height) }, { read: certifiedBlockOf, signal });
      if (!answer.ok) {
        const code = answer.failure.type === "refused" ? answer.failure.code : undefined;
        if (code === "pruned") return { ok: true, value: code };
        return code === "notFound" || code === "badRequest" ? { ok: true, value: undefined } : answer;
      }
      const [header, certificate] = [blockHeaderCodec.decode(answer.value.header), certificateCodec.decode(answer.value.certificate)];
      if (!header.ok || !certificate.ok || header.value.height !== height) return fail("malformedHeader");
      if (certificate.value.ballot.kind !== "commit") return fail("notCommit");
      return { ok: true, value: { header: header.value, certificate: certificate.value } };
    },
    { signal },
  );
}

/** The evidence with which the header was accepted. Its event lacks the descendants that may link it to its certificate. */
async function finalitiesOf({ target, signal }: Direction, { transaction }: Accepted): Promise<readonly Finality[]> {
  if (transaction === undefined) return [];
  const bytes = await target.client
    .read((rpc) => rpc.transactionBytes(transaction, { signal }), { signal })
    .catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      return new Uint8Array(0);
    });
  const signed = signedTransactionCodec.decode(bytes);
  const payload = signed.ok ? decodeLongOperation(signed.value.payload.operations)?.payload : undefined;
  const input = payload && api.operations.relay.decode(payload, 0);
  const evidence = input && evidenceCodec.decode(input.evidence);
  return evidence?.ok === true ? evidence.value.finalities.slice(0, 1) : [];
}
