/** The light client: reads a chain through an untrusted node. It trusts only the chain id, which is the hash of the genesis that names
 *  the validators. It rejects, with a reason, whatever they have not certified. It detects stale data by the clock and by what it has
 *  verified before. */

import "./codecs.ts";

import { bodyRootOf, hashTransaction } from "../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec, PLAIN_BLOCK } from "../types/blocks/block.ts";
import type { AccountId, ChainId, Epoch, Height, StateRoot, TransactionHash } from "../types/ids.ts";
import { NOT_FINAL_MESSAGE } from "../types/rpc/transactions.ts";
import type { SealingKey } from "../types/sealing/sealing.ts";
import { signedTransactionCodec, type TransactionPayload } from "../types/transactions/transaction.ts";
import { certificateCodec } from "../types/votes/vote.ts";
import { type AccountProofFlaw, verifyAccount } from "./account_proof.ts";
import type { CertifiedBlock, KeyProof } from "./answers.ts";
import { type CertificateError, type ChainTrust, verifyHeader } from "./certified_header.ts";
import { type ChainKnowledge, createChainKnowledge, isBehind, noteProven } from "./chain_knowledge.ts";
import { createHeaderProver, type ProveHeader } from "./final_headers.ts";
import { validatorsOf } from "./genesis.ts";
import { nodeLacks, type RpcFailure } from "./http.ts";
import { type KeyProofFlaw, verifyKeyProof } from "./key_proof.ts";
import { type ProvenReceipt, verifyReceipt } from "./receipt_proof.ts";
import type { Rpc } from "./rpc.ts";
import { rememberingBls } from "./runtime_bls.ts";
import {
  type BoundaryError,
  type Checkpoint,
  createValidatorSets,
  type ValidatorSets,
  type ValidatorSetsOptions,
} from "./validator_sets.ts";

/** unanswered: no response, see `failure`. otherChain: the genesis is another chain's. stale: too old, or older than what was proven
 *  before. behind: no certified state includes `minHeight` yet.
 *  otherBody: the transactions do not match the header. notFinal: the node does not report the transaction as final. inBundle:
 *  the node reports that it ran in a builder's bundle, whose transaction hashes no header commits to. */
export type LightFlaw =
  BoundaryError | CertificateError | AccountProofFlaw | "otherChain" | "stale" | "behind" | "otherBody" | "notFinal" | "inBundle";

export type Proven<Value> =
  | { readonly ok: true; readonly value: Value; readonly header: BlockHeader }
  | { readonly ok: false; readonly reason: LightFlaw }
  | { readonly ok: false; readonly reason: "unanswered"; readonly failure: RpcFailure };

/** replacedKey: a later header names another key. */
export type ProvenKey = Proven<SealingKey> | { readonly ok: false; readonly reason: KeyProofFlaw | "replacedKey" };

export interface ProvenOutcome {
  /** The height of the final block that contains the transaction. */
  readonly height: Height;
  /** The result codes, as `verifyReceipt` returns them. Undefined if the node has no proof, as on chains whose state has no root over
   *  results (X59). */
  readonly codes: Omit<ProvenReceipt, "height"> | undefined;
}

export interface LightClientOptions {
  readonly rpc: Pick<Rpc, "genesis" | "status" | "certificate" | "blockTransactions" | "account" | "transaction"> &
    Partial<Pick<Rpc, "boundaries" | "receiptProof" | "transactionBytes" | "call">>;
  readonly chainId: ChainId;
  /** CL9: a chain with members that is older than ten days needs a validator set from a trusted source. Certificates of earlier sets then
   *  prove nothing. "genesis" trusts all sets since genesis, forever. */
  readonly checkpoint?: Checkpoint | "genesis" | undefined;
  /** The maximum age of the newest block, by the local clock. Defaults to 30 s; an idle chain makes a block each second. */
  readonly ageMsMax?: number;
  readonly nowMs?: (() => number) | undefined;
  /** Defaults to blst where it loads, and otherwise to @noble/curves (CL29). */
  readonly bls?: ChainTrust["bls"];
}

export interface BalanceQuery {
  readonly account: AccountId;
  readonly asset: number;
  readonly minHeight?: number | undefined;
  readonly waitMs?: number | undefined;
}

export interface LightClient {
  /** The newest final block. */
  head(): Promise<Proven<Height>>;
  /** An account's spendable balance, or undefined if it is not open. It is a few blocks old; see the header's `executedHeight`. With
   *  `minHeight` it waits for a state that includes that block, and returns "behind" if there is none after `waitMs`, 30 s by default. */
  balance(query: BalanceQuery): Promise<Proven<bigint | undefined>>;
  /** Verifies a certified header from a "finality" event and returns its height. The node is queried only for blocks that were finalized
   *  by a descendant's certificate. */
  verify(block: CertifiedBlock): Promise<Proven<Height>>;
  /** The transaction hashes of a final block of any age, in order. Those of a builder's bundle are left out, since no header commits to
   *  them. */
  block(height: Height): Promise<Proven<readonly TransactionHash[]>>;
  /** The position of a transaction in the chain. It may have failed there; see `receipt`. */
  place(hash: TransactionHash): Promise<Proven<{ readonly height: Height; readonly index: number }>>;
  /** Proves that a transaction is final, and its result if the chain commits to results. Returns "notCertified" for a few blocks after
   *  inclusion, unless the node has the proof within `waitMs`. */
  receipt(hash: TransactionHash, options?: Parameters<Rpc["receiptProof"]>[1]): Promise<Proven<ProvenOutcome>>;
  /** The sender, nonce and operations of a final transaction. Undefined if it is not an open transaction or the node does not return it. */
  content(hash: TransactionHash): Promise<Proven<TransactionPayload | undefined>>;
  /** CL1: verifies the sealing key from `rpc.sealing`. The node's newest header must not name another key. Where trust expires (CL9),
   *  that header must be at most five minutes old. */
  sealingKey(proof: KeyProof): Promise<ProvenKey>;
  /** The validator set that certifies an encoded header of any epoch, for `verifyFill`, `verifyReceipt` and the like. Use it for this
   *  header only. */
  trustOf(
    shown: { readonly header: Uint8Array; readonly certificate?: Uint8Array } | undefined,
  ): Promise<{ readonly ok: true; readonly trust: ChainTrust } | Refusal>;
}

/** The light client of one node among several. */
export interface NodeLightClient extends LightClient {
  /** As `balance`, for a response that the caller has fetched. */
  verifyBalance(shown: Parameters<typeof verifyAccount>[0]): Promise<Proven<bigint | undefined>>;
  /** The header of a response that the caller has fetched, if it is certified and as recent as that of a balance must be. The caller checks its own
   *  proof against `executedRoot`. */
  verifyStateRoot(shown: CertifiedBlock): Promise<Proven<StateRoot>>;
  /** Proves the header of a final block of any age. */
  header(height: Height): Promise<Proven<Height>>;
  /** The validator set of an epoch, also of one that has ended. Those before the client's checkpoint are refused. */
  validatorsAt(epoch: Epoch): ReturnType<LightClient["trustOf"]>;
}

export const AGE_MS_MAX = 30_000;
/** Accounts are proven some blocks below the newest one; the age by the clock bounds the rest. */
const CERTIFIED_BLOCKS_MAX = 1_000;
/** Generous, so that a somewhat wrong clock does not stop its user from trading. */
const KEY_AGE_MS_MAX = 300_000;
/** A node's newest block may have been finalized by the certificate of a block that it does not serve yet. */
const HEAD_RETRIES = { countMax: 10, pauseMs: 100 } as const;
const MIN_HEIGHT_WAIT = { waitMs: 30_000, pauseMs: 250 } as const;

/** Creates a light client, which verifies what an untrusted node returns. */
export function createLightClient(options: LightClientOptions): LightClient {
  return createNodeLightClient(options, createChainKnowledge());
}

/** All that share `knowledge` must have the same chain id, checkpoint and clock. */
export function createNodeLightClient(options: LightClientOptions, knowledge: ChainKnowledge): NodeLightClient {
  const { rpc, ageMsMax = AGE_MS_MAX, nowMs = () => Date.now() } = options;
  const chain = createChain({ ...options, nowMs }, knowledge);
  /** Headers from events are tracked separately, because they lag behind responses. */
  const events = createChainKnowledge();

  /** `bound` is taken when the request is sent, since concurrent responses arrive in any order. */
  function fresh<Value>(value: Value, header: BlockHeader, bound: Parameters<typeof isBehind>[1]): Proven<Value> {
    if (nowMs() - header.timeMs > ageMsMax || isBehind(header, bound)) return refuse("stale");
    noteProven(knowledge, header);
    return { ok: true, value, header };
  }

  async function verifyBalance(shown: Parameters<typeof verifyAccount>[0], newest = knowledge.newest): Promise<Proven<bigint | undefined>> {
    const known = await chain.trustOf(shown.certified);
    if (!known.ok) return known;
    const proven = verifyAccount(shown, known.trust);
    return proven.ok ? fresh(proven.available, proven.header, { newest, blocks: CERTIFIED_BLOCKS_MAX }) : proven;
  }

  return {
    block: chain.block,
    header: chain.header,
    trustOf: chain.trustOf,
    ...createTransactionProofs(rpc, chain),
    verifyBalance,
    async validatorsAt(epoch) {
      const known = await chain.learn();
      return "ok" in known ? known : known.sets.at(epoch);
    },
    async verifyStateRoot(shown) {
      const { newest } = knowledge;
      const known = await chain.trustOf(shown);
      if (!known.ok) return known;
      const header = verifyHeader(shown, known.trust);
      return typeof header === "string" ? refuse(header) : fresh(header.executedRoot, header, { newest, blocks: CERTIFIED_BLOCKS_MAX });
    },
    sealingKey: (proof) => proveKey(proof, { chain, knowledge, nowMs }),
    async head() {
      const { newest } = knowledge;
      const header = await chain.headHeader();
      return "ok" in header ? header : fresh(header.height, header, { newest, blocks: 0 });
    },
    balance: ({ account, asset, ...wanted }) =>
      awaitHeight(wanted, async () => {
        const { newest } = knowledge;
        const began = await chain.learn();
        if ("ok" in began) return began;
        const shown = await rpc.account({ account, asset }, { nonces: 0 });
        return shown.ok ? verifyBalance({ account, asset, certified: shown.value.certified }, newest) : unanswered(shown);
      }),
    async verify(block) {
      const { newest } = events;
      const known = await chain.learn();
      const header = "ok" in known ? known : await known.prove(block);
      if ("ok" in header) return header;
      const verdict = fresh(header.height, header, { newest, blocks: 0 });
      if (verdict.ok) noteProven(events, header);
      return verdict;
    },
  };
}

/** The proof of a key is as old as its epoch, and stays valid when the key is replaced. Only the validators of today can certify a recent header. */
async function proveKey(
  proof: KeyProof,
  { chain, knowledge, nowMs }: { readonly chain: Chain; readonly knowledge: ChainKnowledge; readonly nowMs: () => number },
): Promise<ProvenKey> {
  const isRecent = (): boolean => knowledge.newest !== undefined && nowMs() - knowledge.newest.timeMs <= KEY_AGE_MS_MAX;
  const followed = await chain.trustOf(proof);
  if (!followed.ok) return followed;
  if (!isRecent()) {
    // Done on every chain, since any chain may switch to members later. A caller's own `rpc` may be unable to return certificates.
    const head = await awaitHead(() => chain.headHeader()).catch(() => refuse("notCertified"));
    if (!("ok" in head)) noteProven(knowledge, head);
    // Where trust does not expire, neither a wrong clock nor a missing header stops trading.
    if (knowledge.sets?.canExpire() === true) {
      if ("ok" in head) return head;
      if (!isRecent()) return refuse("stale");
    }
  }
  // That header may have shown that the epoch of the proof has ended.
  const known = await chain.trustOf(proof);
  const proven = known.ok ? verifyKeyProof(proof, known.trust) : known;
  if (!proven.ok) return proven;
  noteProven(knowledge, proven.header);
  // E3: around the end of an epoch, headers name no key.
  const named = knowledge.newest?.keyId;
  if (named !== proven.key.keyId && named !== PLAIN_BLOCK.keyId) return { ok: false, reason: "replacedKey" };
  return { ok: true, value: proven.key, header: proven.header };
}

/** CL15: asks again until the proven state includes `minHeight`. */
async function awaitHeight<Value>(
  { minHeight, waitMs = MIN_HEIGHT_WAIT.waitMs }: Pick<BalanceQuery, "minHeight" | "waitMs">,
  ask: () => Promise<Proven<Value>>,
): Promise<Proven<Value>> {
  const endMs = performance.now() + waitMs;
  for (;;) {
    const proven = await ask();
    if (minHeight === undefined || (proven.ok ? proven.header.executedHeight >= minHeight : proven.reason !== "notCertified"))
      return proven;
    if (performance.now() >= endMs) return refuse("behind");
    await new Promise((resolve) => setTimeout(resolve, MIN_HEIGHT_WAIT.pauseMs));
  }
}

/** Asks again while the certificate of the newest block is not shown yet. */
export async function awaitHead<Head extends BlockHeader | Proven<unknown>>(ask: () => Promise<Head>): Promise<Head> {
  for (let count = 1; ; count++) {
    const head = await ask();
    const reported: BlockHeader | Proven<unknown> = head;
    if (!("reason" in reported) || reported.reason !== "notCertified" || count === HEAD_RETRIES.countMax) return head;
    await new Promise((resolve) => setTimeout(resolve, HEAD_RETRIES.pauseMs));
  }
}

interface Chain extends Pick<NodeLightClient, "block" | "header" | "trustOf"> {
  learn(): Promise<Learned | Refusal>;
  /** The verified header of the node's newest block. */
  headHeader(): Promise<BlockHeader | Refusal>;
}

interface Learned {
  readonly sets: ValidatorSets;
  readonly prove: ProveHeader;
}

/** The verification that does not depend on freshness. */
function createChain(options: LightClientOptions & { readonly nowMs: () => number }, knowledge: ChainKnowledge): Chain {
  const { rpc, chainId, checkpoint, bls, nowMs } = options;
  const ask: ValidatorSetsOptions["ask"] = async (from) => (await rpc.boundaries?.(from)) ?? { ok: true, value: [] };
  let learned: Learned | undefined;

  async function learn(): Promise<Learned | Refusal> {
    if (learned !== undefined) return learned;
    if (knowledge.sets === undefined) {
      const answer = await rpc.genesis();
      if (!answer.ok) return unanswered(answer);
      if (answer.value.chainId !== chainId) return refuse("otherChain");
      const { genesis } = answer.value;
      const trust = { chainId, validators: validatorsOf(genesis), bls };
      const membersSinceMs = genesis.members === undefined ? undefined : genesis.timeMs;
      knowledge.sets ??= createValidatorSets({ genesis: trust, membersSinceMs, checkpoint, nowMs, ask });
    }
    const sets = knowledge.sets.through(ask);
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
    learn,
    async headHeader() {
      const status = await rpc.status();
      return status.ok ? asAwaited(await headerAt(status.value.finalHeight)) : unanswered(status);
    },
    async header(height) {
      const header = await headerAt(height);
      return "ok" in header ? header : { ok: true, value: height, header };
    },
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
      const certificate = shown.certificate && certificateCodec.decode(shown.certificate);
      return "ok" in known ? known : known.sets.of(header.value, certificate?.ok === true ? certificate.value : undefined);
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
    const proven = asAwaited(await chain.block(height));
    if (!proven.ok) return proven;
    const index = proven.value.indexOf(hash);
    return index >= 0 ? { ...proven, value: { height, index } } : refuse("otherBody");
  }

  return {
    place,
    async receipt(hash, options = {}) {
      const shown = await rpc.receiptProof?.(hash, options);
      if (shown?.ok === true) {
        const known = await chain.trustOf(shown.value);
        const proven = known.ok ? verifyReceipt(hash, shown.value, { ...known.trust, bls: rememberingBls(known.trust.bls) }) : known;
        if (!proven.ok) return proven as Refusal;
        const { height, ...codes } = proven.value;
        return { ...proven, value: { height: height as Height, codes } };
      }
      const { code, message } = shown?.failure.type === "refused" ? shown.failure : { code: undefined, message: undefined };
      if (code === "busy") return refuse("notCertified");
      if (shown !== undefined && !nodeLacks(shown)) return unanswered(shown);
      const proven = await place(hash);
      // CL35: the node that was asked for the proof lags behind the one that has answered now.
      if (proven.ok && message === NOT_FINAL_MESSAGE) return refuse("notCertified");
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

/** CL35: for a block that has just been reported as final. A node that lacks it is behind, since a pruned block has another code. */
function asAwaited<Result extends object>(result: Result | Refusal): Result | Refusal {
  const { failure } = result as { readonly failure?: RpcFailure };
  return nodeLacks({ ok: false, failure }) ? refuse("notCertified") : result;
}

type Refusal = Extract<Proven<never>, { readonly ok: false }>;
const refuse = (reason: LightFlaw): Refusal => ({ ok: false, reason });
const unanswered = ({ failure }: { readonly failure: RpcFailure }): Refusal => ({ ok: false, reason: "unanswered", failure });
