/** A few final blocks behind the `fetch` that clients use, as a node shows them: real certificates and proofs, no network. Tests change the
 *  responses to lie. */

import type { Fetch } from "../../client/http.ts";
import { type Account, accountFromSeed } from "../../client/keys.ts";
import { signOpen } from "../../client/open.ts";
import { transfer } from "../../client/operations.ts";
import { bodyRootOf, chainIdOf, hashHeader, sha256 } from "../../crypto/hashes.ts";
import { createLedger } from "../../ledger/ledger.ts";
import { genesisToJson } from "../../node/config/genesis_file.ts";
import { type BlockHeader, blockHeaderCodec } from "../../types/blocks/block.ts";
import { concatBytes, fromHex, toHex } from "../../types/bytes.ts";
import { Height, type StateRoot, TimestampMs, View } from "../../types/ids.ts";
import { CONTAINER_DEPTH, HISTORY_DEPTH, RECEIPTS_DEPTH, STATE_FIELDS } from "../../types/markets/root_limits.ts";
import { receiptProofCodec } from "../../types/transactions/receipt_proof.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { STATES } from "../support/modules.ts";
import { certify, FEE_ASSET, genesisWith, header } from "./fake_node.ts";

export type Json = Readonly<Record<string, unknown>>;

export const NOW_MS = 1_000_000;
export const payer = accountFromSeed(new Uint8Array(32).fill(9)) as Account;
export const genesis = genesisWith([payer.id]);
export const chainId = chainIdOf(genesis);
const ledger = createLedger({ genesis, modules: STATES, chainId });
const operations = [transfer({ to: payer.id, asset: FEE_ASSET, amount: 77n })];
const signed = signOpen({ account: payer, chainId, nonce: 5, expiryHeight: Height.of(99), feeMax: 9n, operations });
if (!signed.ok) throw new Error("it can be signed");
/** In the first block. */
export const PAYMENT = signed.transaction;

export function childOf(parent: BlockHeader, change: Partial<BlockHeader> = {}): BlockHeader {
  const place = { height: Height.next(parent.height), view: View.next(parent.view), parentView: parent.view };
  return { ...parent, ...place, parentHash: hashHeader(parent), end: undefined, ...change };
}

export const FIRST = header({ timeMs: TimestampMs.of(NOW_MS - 1_000), executedRoot: ledger.root, bodyRoot: bodyRootOf([PAYMENT.hash]) });

const certificates = new Map<string, Uint8Array>();

/** `over`: the block under whose certificate it became final. */
export function certified(shown: BlockHeader, over = shown): { readonly header: Uint8Array; readonly certificate: Uint8Array } {
  const certificate = certificates.get(hashHeader(over)) ?? certificateCodec.encode(certify(genesis, over, { signers: [0, 1, 2] }));
  certificates.set(hashHeader(over), certificate);
  return { header: blockHeaderCodec.encode(shown), certificate };
}

const hexOf = ({ header: named, certificate }: ReturnType<typeof certified>) => ({ header: toHex(named), certificate: toHex(certificate) });

/** What a chain with a root over results answers: the payment's receipt, alone in a state of zeros. `set`: who certifies that state, if not the first one. */
export function receiptProof(code: number, set?: ValidatorSetContext): Json {
  const zeros = (count: number) => Array.from({ length: count }, () => new Uint8Array(32));
  const pair = (left: Uint8Array, right: Uint8Array) => sha256(concatBytes([left, right]));
  const climb = (node: Uint8Array, position: number, depth: number) =>
    zeros(depth).reduce<Uint8Array>((at, zero, level) => (Math.floor(position / 2 ** level) % 2 ? pair(zero, at) : pair(at, zero)), node);
  const listOf = (root: Uint8Array, count: number) => pair(root, Uint8Array.of(count, ...new Uint8Array(31)));
  const receipts = listOf(climb(pair(fromHex(PAYMENT.hash), sha256(Uint8Array.of(code, 0, code))), 0, RECEIPTS_DEPTH), 1);
  const history = listOf(climb(pair(new Uint8Array(32), receipts), FIRST.height, HISTORY_DEPTH), FIRST.height + 1);
  const proof = receiptProofCodec.encode({
    height: FIRST.height,
    index: 0,
    code,
    operationCodes: Uint8Array.of(code),
    receiptCount: 1,
    historyCount: FIRST.height + 1,
    receiptSiblings: zeros(RECEIPTS_DEPTH),
    historySiblings: zeros(HISTORY_DEPTH),
    stateSiblings: zeros(CONTAINER_DEPTH),
    eventsRoot: new Uint8Array(32),
  });
  const executedRoot = toHex<StateRoot>(climb(history, STATE_FIELDS.history, CONTAINER_DEPTH));
  const named = childOf(FIRST, { executedRoot, epoch: set?.set.epoch ?? FIRST.epoch });
  const certificate = set && certificateCodec.encode(certify(genesis, named, { signers: [0, 1, 2], set }));
  return { proof: toHex(proof), ...hexOf(certificate ? { header: blockHeaderCodec.encode(named), certificate } : certified(named)) };
}

export interface ShownChain {
  /** From `FIRST` on. */
  readonly headers?: readonly BlockHeader[];
  /** The one certificate under which all of them became final; left out: each has its own. */
  readonly over?: BlockHeader;
  /** What is said instead of the truth; undefined: the truth. `path` stands behind `/v1/`. */
  readonly say?: (path: string, truth: Json | undefined, signal: AbortSignal) => Json | Response | undefined | Promise<Json | undefined>;
}

export const refusal = (status: number, code: string, more: Json = {}): Response => Response.json({ error: { code }, ...more }, { status });

export function showChain({ headers = [FIRST], over, say }: ShownChain = {}): Fetch {
  function truthAt(path: string): Json | undefined {
    const [kind, name, part] = path.split("/");
    const finalHeight = headers.at(-1)?.height;
    const block = headers.find(({ height }) => String(height) === name);
    if (kind === "genesis") return { chainId, genesis: genesisToJson(genesis) };
    if (kind === "status") return { chainId, finalHeight, executedHeight: finalHeight };
    if (kind === "blocks") return block && { transactions: [PAYMENT.hash] };
    if (kind === "certificates") {
      const shown = block && hexOf(certified(block, over));
      return shown && { encodedHeader: shown.header, certificate: { hex: shown.certificate } };
    }
    if (kind === "accounts") {
      const query = { account: payer.id, asset: FEE_ASSET };
      return {
        ...query,
        nonces: { base: 0, used: [] },
        proof: toHex(ledger.query("accountProof", query).proof),
        ...hexOf(certified(FIRST)),
      };
    }
    if (kind !== "transactions" || part === "proof") return undefined;
    if (name === undefined) return { hash: PAYMENT.hash, status: "accepted" };
    const place = { height: FIRST.height, index: 0, lane: "open", position: 0, builder: null, paid: "0" };
    return { status: "final", ...place, code: 0, operationCodes: [0], encoded: toHex(PAYMENT.bytes) };
  }

  return async (url, { signal }) => {
    const path = new URL(url).pathname.slice("/v1/".length);
    const truth = truthAt(path);
    const reported = (await say?.(path, truth, signal)) ?? truth ?? refusal(404, "notFound");
    return reported instanceof Response ? reported : Response.json(reported);
  };
}
