/** Reads a chain through a node without trusting it. Known beforehand is the chain id alone: genesis hashes to it and names the validators, and what
 *  they have not certified is refused, with the reason. A node that shows only old things is found out by the clock and by what was seen before. */

import "./codecs.ts";

import { bodyRootOf, hashTransaction } from "../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec } from "../types/block.ts";
import type { AccountId, ChainId, Height, TransactionHash } from "../types/ids.ts";
import { signedTransactionCodec, type TransactionPayload } from "../types/transaction.ts";
import { type AccountProofFlaw, verifyAccount } from "./account_proof.ts";
import type { CertifiedBlock } from "./answers.ts";
import type { CertificateFlaw, ChainTrust } from "./certified_header.ts";
import { createHeaderProver, type ProveHeader } from "./final_headers.ts";
import { validatorsOf } from "./genesis.ts";
import type { RpcFailure } from "./http.ts";
import { type ProvenReceipt, verifyReceipt } from "./market_proof.ts";
import type { Rpc } from "./rpc.ts";
import { type BoundaryFlaw, type Checkpoint, createValidatorSets, type ValidatorSets } from "./validator_sets.ts";

/** unanswered: no answer at all, see `failure`. otherChain: the genesis is that of another chain. stale: older than it may be, or than what was proven
 *  before. otherBody: the transactions are not those that the header names. notFinal: the node does not say that the transaction is final. inBundle: the
 *  node says that it ran in a builder's bundle, and no header names those by their hashes. */
export type LightFlaw = BoundaryFlaw | CertificateFlaw | AccountProofFlaw | "otherChain" | "stale" | "otherBody" | "notFinal" | "inBundle";

export type Proven<Value> =
  | { readonly ok: true; readonly value: Value; readonly header: BlockHeader }
  | { readonly ok: false; readonly reason: LightFlaw }
  | { readonly ok: false; readonly reason: "unanswered"; readonly failure: RpcFailure };

export interface ProvenOutcome {
  /** Of the final block that has the transaction. */
  readonly height: Height;
  /** As `verifyReceipt` tells them. Undefined: the node has no proof of them, as on chains whose state has no root over results (X59). */
  readonly codes: Omit<ProvenReceipt, "height"> | undefined;
}

export interface LightClientOptions {
  readonly rpc: Pick<Rpc, "genesis" | "status" | "certificate" | "blockTransactions" | "account" | "transaction"> &
    Partial<Pick<Rpc, "boundaries" | "receiptProof" | "transactionBytes">>;
  readonly chainId: ChainId;
  /** E25: where the validators have changed long ago, an epoch whose set you know from somebody whom you trust; earlier sets then prove nothing. "genesis": you
   *  believe all sets since. */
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
  /** The height of a certified header, as events of type "finality" bring them. Followed with these, a node is asked only about blocks that became final under a
   *  later one's certificate. */
  verify(block: CertifiedBlock): Promise<Proven<Height>>;
  /** The transactions of a final block, however old it is, in order and without those of a builder's bundle, which no header names by their hashes. */
  block(height: Height): Promise<Proven<readonly TransactionHash[]>>;
  /** Where a transaction stands in the chain. It may have failed there: see `receipt`. */
  place(hash: TransactionHash): Promise<Proven<{ readonly height: Height; readonly index: number }>>;
  /** That a transaction is final, and how it ended where that can be proven. "notCertified" for a few blocks after its own. */
  receipt(hash: TransactionHash): Promise<Proven<ProvenOutcome>>;
  /** What a final transaction says: sender, nonce, operations. Undefined: it is no open one, or the node does not show it. */
  content(hash: TransactionHash): Promise<Proven<TransactionPayload | undefined>>;
  /** The validators that certify an encoded header, in whichever epoch: for `verifyFill`, `verifyReceipt`, `verifyKeyProof` and the like. */
  trustOf(shown: { readonly header: Uint8Array } | undefined): Promise<{ readonly ok: true; readonly trust: ChainTrust } | Refusal>;
}

export const AGE_MS_MAX = 30_000;
/** Accounts are proven some blocks below the newest one; the age by the clock bounds the rest. */
const CERTIFIED_BLOCKS_MAX = 1_000;

export function createLightClient(options: LightClientOptions): LightClient {
  const { rpc, ageMsMax = AGE_MS_MAX, nowMs = () => Date.now() } = options;
  const chain = createChain({ ...options, nowMs });
  /** The highest block that was proven, and the highest of those that events brought: these lag behind answers. */
  const highest = { any: 0, event: 0 };

  /** `lowest` is of the moment of asking: answers to questions at the same time come in any order. */
  function fresh<Value>(value: Value, header: BlockHeader, lowest: number): Proven<Value> {
    if (nowMs() - header.timeMs > ageMsMax || header.height < lowest) return refuse("stale");
    highest.any = Math.max(highest.any, header.height);
    return { ok: true, value, header };
  }

  return {
    ...{ block: chain.block, trustOf: chain.trustOf },
    ...createTransactionProofs(rpc, chain),
    async head() {
      const lowest = highest.any;
      const status = await rpc.status();
      if (!status.ok) return unanswered(status);
      const header = await chain.headerAt(status.value.finalHeight);
      return "ok" in header ? header : fresh(header.height, header, lowest);
    },
    async balance(query) {
      const lowest = highest.any - CERTIFIED_BLOCKS_MAX;
      const began = await chain.learn();
      if ("ok" in began) return began;
      const shown = await rpc.account(query, { nonces: 0 });
      if (!shown.ok) return unanswered(shown);
      const known = await chain.trustOf(shown.value.certified);
      if (!known.ok) return known;
      const proven = verifyAccount({ ...query, certified: shown.value.certified }, known.trust);
      return proven.ok ? fresh(proven.available, proven.header, lowest) : proven;
    },
    async verify(block) {
      const lowest = highest.event;
      const known = await chain.learn();
      const header = "ok" in known ? known : await known.prove(block);
      if ("ok" in header) return header;
      const verdict = fresh(header.height, header, lowest);
      if (verdict.ok) highest.event = Math.max(highest.event, header.height);
      return verdict;
    },
  };
}

interface Chain extends Pick<LightClient, "block" | "trustOf"> {
  learn(): Promise<Learned | Refusal>;
  headerAt(height: Height): Promise<BlockHeader | Refusal>;
}

interface Learned {
  readonly sets: ValidatorSets;
  readonly prove: ProveHeader;
}

/** What does not depend on how new it is. */
function createChain({ rpc, chainId, checkpoint, bls, nowMs }: LightClientOptions & { readonly nowMs: () => number }): Chain {
  let learned: Learned | undefined;

  async function learn(): Promise<Learned | Refusal> {
    if (learned !== undefined) return learned;
    const answer = await rpc.genesis();
    if (!answer.ok) return unanswered(answer);
    if (answer.value.chainId !== chainId) return refuse("otherChain");
    const sets = createValidatorSets({
      ...{ genesis: { chainId, validators: validatorsOf(answer.value.genesis), bls }, checkpoint, nowMs },
      ask: async (from) => (await rpc.boundaries?.(from)) ?? { ok: true, value: [] },
    });
    learned ??= { sets, prove: createHeaderProver(rpc, sets) };
    return learned;
  }

  async function headerAt(height: Height): Promise<BlockHeader | Refusal> {
    const known = await learn();
    if ("ok" in known) return known;
    const answer = await rpc.certificate(height);
    return answer.ok ? known.prove(answer.value, height) : unanswered(answer);
  }

  return {
    ...{ learn, headerAt },
    async block(height) {
      const header = await headerAt(height);
      if ("ok" in header) return header;
      const hashes = await rpc.blockTransactions(height);
      if (!hashes.ok) return unanswered(hashes);
      return bodyRootOf(hashes.value) === header.bodyRoot ? { ok: true, value: hashes.value, header } : refuse("otherBody");
    },
    async trustOf(shown) {
      if (shown === undefined) return refuse("notCertified");
      const header = blockHeaderCodec.decode(shown.header);
      if (!header.ok) return refuse("malformedHeader");
      const known = await learn();
      return "ok" in known ? known : known.sets.of(header.value);
    },
  };
}

function createTransactionProofs(rpc: LightClientOptions["rpc"], chain: Chain): Pick<LightClient, "place" | "receipt" | "content"> {
  async function place(hash: TransactionHash): ReturnType<LightClient["place"]> {
    const status = await rpc.transaction(hash);
    if (!status.ok) return unanswered(status);
    if (status.value.type !== "executed") return refuse("notFinal");
    const { height, lane } = status.value;
    if (lane === "bundle") return refuse("inBundle");
    const proven = await chain.block(height);
    if (!proven.ok) return proven;
    const index = proven.value.indexOf(hash);
    return index >= 0 ? { ...proven, value: { height, index } } : refuse("otherBody");
  }

  return {
    place,
    async receipt(hash) {
      const shown = await rpc.receiptProof?.(hash);
      if (shown?.ok === true) {
        const known = await chain.trustOf(shown.value);
        const proven = known.ok ? verifyReceipt(hash, shown.value, known.trust) : known;
        if (!proven.ok) return proven as Refusal;
        const { height, ...codes } = proven.value;
        return { ...proven, value: { height: height as Height, codes } };
      }
      const code = shown?.failure.type === "refused" ? shown.failure.code : undefined;
      if (code === "busy") return refuse("notCertified");
      if (shown !== undefined && code !== "notFound") return unanswered(shown);
      const proven = await place(hash);
      return proven.ok ? { ...proven, value: { height: proven.value.height, codes: undefined } } : proven;
    },
    async content(hash) {
      const proven = await place(hash);
      if (!proven.ok) return proven;
      const shown = await rpc.transactionBytes?.(hash);
      if (shown?.ok === false) return unanswered(shown);
      if (shown === undefined || shown.value.length === 0) return { ...proven, value: undefined };
      if (hashTransaction(shown.value) !== hash) return refuse("otherBody");
      const decoded = signedTransactionCodec.decode(shown.value);
      return { ...proven, value: decoded.ok ? decoded.value.payload : undefined };
    },
  };
}

type Refusal = Extract<Proven<never>, { readonly ok: false }>;
const refuse = (reason: LightFlaw): Refusal => ({ ok: false, reason });
const unanswered = ({ failure }: { readonly failure: RpcFailure }): Refusal => ({ ok: false, reason: "unanswered", failure });
