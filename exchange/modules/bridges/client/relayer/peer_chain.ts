/** BR72: the peer's chain as its node shows it during one round of the watcher, and the search for a header that proves a fork. */

import "./codecs.ts";

import { certifiedBlockOf } from "../../../../../client/answers.ts";
import { type ChainTrust, findCertificateError } from "../../../../../client/certified_header.ts";
import { nodeLacks } from "../../../../../client/http.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import { orThrow } from "../../../../../client/modules/errors.ts";
import { fail } from "../../../../../client/modules/failures.ts";
import { type BlockHeader, blockHeaderCodec } from "../../../../../types/blocks/block.ts";
import type { BoundaryProof } from "../../../../../types/blocks/boundary.ts";
import { Height } from "../../../../../types/ids.ts";
import { certificateRoute } from "../../../../../types/rpc/chain.ts";
import { isFinalityKind } from "../../../../../types/votes/fast_finality.ts";
import { type Certificate, certificateCodec } from "../../../../../types/votes/vote.ts";
import { type FinalHeader, finalHeaderOf, isFork } from "../../crypto/finality.ts";
import type { Finality } from "../../wire/evidence.ts";
import { LINKED_HEADERS_MAX } from "../../wire/terms.ts";
import { boundaryOf } from "../end.ts";
import { closingOf } from "./relays.ts";

interface Certified {
  readonly header: BlockHeader;
  readonly certificate: Certificate;
}

/** Undefined: the node has no such block yet. */
type Shown = Certified | "pruned" | undefined;

interface Reading {
  readonly client: Client;
  /** BR71: whether a fast certificate will do. */
  readonly isFast: boolean;
  readonly signal: AbortSignal;
}

/** `trust` has the validators of the epoch that the witness must be of, and `sinceMs` is the time of the end's checkpoint. */
interface Wanted {
  readonly trust: ChainTrust;
  readonly sinceMs: number;
}

/** From the last block that is not later than the forged one. The outer two are for a block that is too far from a CC (BR49). */
const OFFSETS = [0, 1, -LINKED_HEADERS_MAX / 2, LINKED_HEADERS_MAX / 2];

export class PeerChain {
  readonly #reading: Reading;
  readonly #heights: { readonly oldestHeight: number; readonly finalHeight: number };
  readonly #blocks = new Map<number, Shown>();
  readonly #boundaries = new Map<number, BoundaryProof | undefined>();

  constructor(reading: Reading, heights: { readonly oldestHeight: number; readonly finalHeight: number }) {
    this.#reading = reading;
    this.#heights = heights;
  }

  /** Unverified. */
  async blockAt(height: number): Promise<Shown> {
    if (height > this.#heights.finalHeight) return undefined;
    if (height < Math.max(1, this.#heights.oldestHeight)) return "pruned";
    if (!this.#blocks.has(height)) this.#blocks.set(height, await certifiedAt(this.#reading, height));
    return this.#blocks.get(height);
  }

  /** A final header that cannot be on one chain with `forged`, and that counts in a fork. Its certificate is checked, so that no node makes
   *  the relayer pay for false evidence. */
  async witnessAgainst(forged: FinalHeader, { trust, sinceMs }: Wanted): Promise<Finality | undefined> {
    const counts = (header: BlockHeader): boolean =>
      header.epoch === forged.epoch && header.timeMs >= sinceMs && isFork(finalHeaderOf(header), forged);
    const boundary = await this.#boundaryOf(forged.epoch);
    if (boundary !== undefined && counts(boundary.closing)) return checked(closingOf(boundary, trust.validators.set), trust);
    for await (const height of this.#candidatesFor(forged)) {
      const block = await this.blockAt(height);
      const finality = typeof block === "object" && counts(block.header) ? await this.#link(block, trust) : undefined;
      if (finality !== undefined) return checked(finality, trust);
    }
    return undefined;
  }

  /** The block of the same height may be pruned, or older than the checkpoint. Times rise, so a higher block that is not later conflicts
   *  too, and so does a lower one that is not earlier. */
  async *#candidatesFor({ height, timeMs }: FinalHeader) {
    const { oldestHeight, finalHeight } = this.#heights;
    yield* [height, finalHeight];
    let [low, high] = [Math.max(0, oldestHeight - 1), finalHeight];
    while (low < high) {
      const middle = low + Math.ceil((high - low) / 2);
      const block = await this.blockAt(middle);
      if (block === "pruned" || (block !== undefined && block.header.timeMs <= timeMs)) low = middle;
      else high = middle - 1;
    }
    yield* OFFSETS.map((offset) => low + offset);
  }

  /** Links a block to the certificate that made it final. Undefined: that is too far, or has not come yet. */
  async #link(first: Certified, { validators: { set } }: ChainTrust): Promise<Finality | undefined> {
    const boundary = await this.#boundaryOf(set.epoch);
    const headers: BlockHeader[] = [];
    for (let at: Shown = first; typeof at === "object"; at = await this.blockAt(at.header.height + 1)) {
      const isClosing = boundary !== undefined && boundary.closing.height === at.header.height;
      const last = isClosing ? closingOf(boundary, set) : { headers: [at.header], certificate: at.certificate };
      headers.push(...last.headers);
      if (headers.length > LINKED_HEADERS_MAX) break;
      if (last.certificate.ballot.height <= (headers.at(-1) as BlockHeader).height) return { set, headers, certificate: last.certificate };
    }
    return undefined;
  }

  async #boundaryOf(epoch: number): Promise<BoundaryProof | undefined> {
    if (!this.#boundaries.has(epoch)) this.#boundaries.set(epoch, await boundaryOf(this.#reading.client, epoch, this.#reading.signal));
    return this.#boundaries.get(epoch);
  }
}

function checked(finality: Finality, trust: ChainTrust): Finality {
  const certified = finality.headers.at(-1) as BlockHeader;
  const error = findCertificateError(finality.certificate, certified, trust);
  return error === undefined ? finality : orThrow<never>(fail(error), { what: `The peer's block ${certified.height} is not proven` });
}

/** What the node shows, unverified. FF14: for a CC, the node may wait. */
export function certifiedAt({ client, isFast, signal }: Reading, height: number): Promise<Shown> {
  return client.read<Shown>(
    async (rpc) => {
      const question = { height: Height.of(height), ...(isFast ? { fast: 1 } : {}) };
      const answer = await rpc.call(certificateRoute, question, { read: certifiedBlockOf, signal });
      if (!answer.ok) {
        const code = answer.failure.type === "refused" ? answer.failure.code : undefined;
        if (code === "pruned") return { ok: true, value: code };
        return nodeLacks(answer) || code === "badRequest" ? { ok: true, value: undefined } : answer;
      }
      const [header, certificate] = [blockHeaderCodec.decode(answer.value.header), certificateCodec.decode(answer.value.certificate)];
      if (!header.ok || !certificate.ok || header.value.height !== height) return fail("malformedHeader");
      const { kind } = certificate.value.ballot;
      if (isFast ? !isFinalityKind(kind) : kind !== "commit") return fail("notCommit");
      return { ok: true, value: { header: header.value, certificate: certificate.value } };
    },
    { signal },
  );
}
