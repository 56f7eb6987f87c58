/** Reads a chain through a node without trusting it. Known beforehand is the chain id alone: genesis hashes to it and names the validators, and what
 *  they have not certified is refused, with the reason. A node that shows only old things is found out by the clock and by what was seen before. */

import "./codecs.ts";

import { bodyRootOf, hashHeader } from "../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec } from "../types/block.ts";
import { type AccountId, type ChainId, Height, type TransactionHash } from "../types/ids.ts";
import { certificateCodec } from "../types/vote.ts";
import { type AccountProofFlaw, verifyAccount } from "./account_proof.ts";
import type { CertifiedBlock } from "./answers.ts";
import { type CertificateFlaw, type ChainTrust, flawOfCertificate } from "./certified_header.ts";
import { validatorsOf } from "./genesis.ts";
import type { RpcFailure } from "./http.ts";
import type { Rpc } from "./rpc.ts";
import { type BoundaryFlaw, type Checkpoint, createValidatorSets, type ValidatorSets } from "./validator_sets.ts";

/** unanswered: no answer at all, see `failure`. otherChain: the genesis is that of another chain. stale: older than it may be, or than what was proven
 *  before. otherBody: the transactions are not those that the header names. notFinal: the node does not say that the transaction is final. */
export type LightFlaw = BoundaryFlaw | CertificateFlaw | AccountProofFlaw | "otherChain" | "stale" | "otherBody" | "notFinal";

export type Proven<Value> =
  | { readonly ok: true; readonly value: Value; readonly header: BlockHeader }
  | { readonly ok: false; readonly reason: LightFlaw }
  | { readonly ok: false; readonly reason: "unanswered"; readonly failure: RpcFailure };

export interface LightClientOptions {
  readonly rpc: Pick<Rpc, "genesis" | "status" | "certificate" | "blockTransactions" | "account" | "transaction"> &
    Partial<Pick<Rpc, "boundaries">>;
  readonly chainId: ChainId;
  /** E25: where the validators have changed long ago, an epoch whose set you know from somebody whom you trust; "genesis": you believe all sets since. */
  readonly checkpoint?: Checkpoint | "genesis" | undefined;
  /** How old the newest block may be, by our clock; 30 s when left out. An idle chain has a block each second. */
  readonly ageMsMax?: number;
  readonly nowMs?: () => number;
  /** Left out: BLS on @noble/curves, which runs everywhere. */
  readonly bls?: ChainTrust["bls"];
}

export interface LightClient {
  /** The newest final block. */
  head(): Promise<Proven<Height>>;
  /** What an account can spend; undefined: it is not open. A few blocks old, see the header's `executedHeight`. */
  balance(query: { readonly account: AccountId; readonly asset: number }): Promise<Proven<bigint | undefined>>;
  /** The height of a certified header, as events of type "finality" bring them: followed with these, a chain needs no more questions. */
  verify(block: CertifiedBlock): Promise<Proven<Height>>;
  /** The transactions of a final block, however old it is, in order and without those of a builder's bundle, which no header names by their hashes. */
  block(height: Height): Promise<Proven<readonly TransactionHash[]>>;
  /** Where a transaction stands in the chain, but for one of a builder's bundle, which no header names by its hash. Its result is the word of the node; the balance shows it a few blocks later. */
  place(hash: TransactionHash): Promise<Proven<{ readonly height: Height; readonly index: number }>>;
  /** The validators that certify an encoded header, in whichever epoch: for `verifyFill`, `verifyReceipt`, `verifyKeyProof` and the like. */
  trustOf(shown: { readonly header: Uint8Array } | undefined): Promise<{ readonly ok: true; readonly trust: ChainTrust } | Refusal>;
}

const AGE_MS_MAX = 30_000;
/** Each costs a question. A node that has caught up may have its next certificate further on: ask another one. */
const DESCENDANTS_MAX = 256;

export function createLightClient(options: LightClientOptions): LightClient {
  const { rpc, chainId, ageMsMax = AGE_MS_MAX, nowMs = () => Date.now() } = options;
  let sets: ValidatorSets | undefined;
  let newest: BlockHeader | undefined;

  async function learnSets(): Promise<ValidatorSets | Refusal> {
    if (sets !== undefined) return sets;
    const answer = await rpc.genesis();
    if (!answer.ok) return unanswered(answer);
    if (answer.value.chainId !== chainId) return refuse("otherChain");
    sets = createValidatorSets({
      genesis: { chainId, validators: validatorsOf(answer.value.genesis), bls: options.bls },
      ...{ checkpoint: options.checkpoint, nowMs },
      ask: async (from) => (await rpc.boundaries?.(from)) ?? { ok: true, value: [] },
    });
    return sets;
  }

  /** The validators that certify this header. */
  async function trustFor(header: BlockHeader): Promise<ChainTrust | Refusal> {
    const known = await learnSets();
    if ("ok" in known) return known;
    const answer = await known.of(header);
    if (answer.ok) return answer.trust;
    return answer.reason === "unanswered" ? unanswered(answer) : refuse(answer.reason);
  }

  /** A block that became final under a later one's certificate is proven by the headers that lead from it to that one. */
  async function headerAt(height: Height): Promise<BlockHeader | Refusal> {
    let first: BlockHeader | undefined;
    let parent: BlockHeader | undefined;
    for (let at = height; ; at = Height.next(at)) {
      const answer = await rpc.certificate(at);
      if (!answer.ok) return unanswered(answer);
      const header = blockHeaderCodec.decode(answer.value.header);
      if (!header.ok) return refuse("malformedHeader");
      if (header.value.height !== at || (parent !== undefined && header.value.parentHash !== hashHeader(parent)))
        return refuse("otherBlock");
      parent = header.value;
      first ??= parent;
      const certificate = certificateCodec.decode(answer.value.certificate);
      if (!certificate.ok) return refuse("malformedCertificate");
      if (certificate.value.ballot.height > height + DESCENDANTS_MAX) return refuse("notCertified");
      if (certificate.value.ballot.height > at) continue;
      const certified = await headerOf(answer.value);
      return "ok" in certified ? certified : first;
    }
  }

  async function headerOf(block: CertifiedBlock): Promise<BlockHeader | Refusal> {
    const header = blockHeaderCodec.decode(block.header);
    const certificate = certificateCodec.decode(block.certificate);
    if (!header.ok) return refuse("malformedHeader");
    if (!certificate.ok) return refuse("malformedCertificate");
    const known = await trustFor(header.value);
    if ("ok" in known) return known;
    const flaw = flawOfCertificate(certificate.value, header.value, known);
    return flaw === undefined ? header.value : refuse(flaw);
  }

  /** Several nodes may answer in turns, so what was newest yesterday is no excuse for today. */
  function isStale(header: BlockHeader, toleratedBlocks: number): boolean {
    if (nowMs() - header.timeMs > ageMsMax) return true;
    if (newest !== undefined && header.height + toleratedBlocks < newest.height) return true;
    if (newest === undefined || header.height > newest.height) newest = header;
    return false;
  }

  async function block(height: Height): Promise<Proven<readonly TransactionHash[]>> {
    const header = await headerAt(height);
    if ("ok" in header) return header;
    const hashes = await rpc.blockTransactions(height);
    if (!hashes.ok) return unanswered(hashes);
    return bodyRootOf(hashes.value) === header.bodyRoot ? { ok: true, value: hashes.value, header } : refuse("otherBody");
  }

  async function trustOf(shown: { readonly header: Uint8Array } | undefined): ReturnType<LightClient["trustOf"]> {
    if (shown === undefined) return refuse("notCertified");
    const header = blockHeaderCodec.decode(shown.header);
    const trust = header.ok ? await trustFor(header.value) : refuse("malformedHeader");
    return "ok" in trust ? trust : { ok: true, trust };
  }

  return {
    block,
    trustOf,
    async head() {
      const status = await rpc.status();
      if (!status.ok) return unanswered(status);
      const header = await headerAt(status.value.finalHeight);
      if ("ok" in header) return header;
      return isStale(header, 0) ? refuse("stale") : { ok: true, value: header.height, header };
    },
    async balance(query) {
      const began = await learnSets();
      if ("ok" in began) return began;
      const shown = await rpc.account(query);
      if (!shown.ok) return unanswered(shown);
      const known = await trustOf(shown.value.certified);
      if (!known.ok) return known;
      const proven = verifyAccount({ ...query, certified: shown.value.certified }, known.trust);
      if (!proven.ok) return refuse(proven.reason);
      return isStale(proven.header, CERTIFIED_BLOCKS_MAX) ? refuse("stale") : { ok: true, value: proven.available, header: proven.header };
    },
    async verify(block) {
      const header = await headerOf(block);
      if ("ok" in header) return header;
      return isStale(header, 0) ? refuse("stale") : { ok: true, value: header.height, header };
    },
    async place(hash) {
      const status = await rpc.transaction(hash);
      if (!status.ok) return unanswered(status);
      if (status.value.type !== "executed") return refuse("notFinal");
      const { height } = status.value;
      const proven = await block(height);
      if (!proven.ok) return proven;
      const index = proven.value.indexOf(hash);
      return index >= 0 ? { ok: true, value: { height, index }, header: proven.header } : refuse("otherBody");
    },
  };
}

/** Accounts are proven some blocks below the newest one; the age by the clock bounds the rest. */
const CERTIFIED_BLOCKS_MAX = 1_000;

type Refusal = Extract<Proven<never>, { readonly ok: false }>;
const refuse = (reason: LightFlaw): Refusal => ({ ok: false, reason });
const unanswered = ({ failure }: { readonly failure: RpcFailure }): Refusal => ({
  ok: false,
  reason: "unanswered",
  failure,
});
