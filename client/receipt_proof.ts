/** X60: verifies a transaction's result without trusting the node. A final header commits to the state root, and a Merkle proof links the
 *  result to it. */

import "./codecs.ts";

import { hashPair, sha256 } from "../crypto/hashes.ts";
import type { BlockHeader } from "../types/blocks/block.ts";
import { bytesEqual, fromHex } from "../types/bytes.ts";
import type { Codec } from "../types/codec.ts";
import type { TransactionHash } from "../types/ids.ts";
import { STATE_FIELDS } from "../types/markets/root_limits.ts";
import { type ReceiptProof, receiptProofCodec } from "../types/transactions/receipt_proof.ts";
import type { CertifiedAccount } from "./answers.ts";
import { type CertificateError, type ChainTrust, verifyHeader } from "./certified_header.ts";

/** notCertified: the node sent no certificate. wrongRoot: the proof does not lead to the header's root. */
export type StateProofFlaw =
  "notCertified" | "malformedHeader" | "malformedCertificate" | CertificateError | "malformedProof" | "wrongRoot";

export type ProvenState<Value, Flaw = StateProofFlaw> =
  { readonly ok: true; readonly value: Value; readonly header: BlockHeader } | { readonly ok: false; readonly reason: Flaw };

export interface ProvenReceipt {
  readonly height: number;
  readonly code: number;
  readonly operationCodes: readonly number[];
}

/** Verifies a transaction's result, in any lane. `shown` is the response of `receiptProof`. A code for a used nonce does not rule out
 *  that the same transaction ran earlier. */
export function verifyReceipt(hash: TransactionHash, shown: CertifiedAccount | undefined, trust: ChainTrust): ProvenState<ProvenReceipt> {
  return verifyState(shown, { trust, codec: receiptProofCodec }, (proof, root) => {
    const { height, code, operationCodes } = proof;
    const outcome = sha256(Uint8Array.of(code & 0xff, code >>> 8, ...operationCodes));
    const receiptsRoot = withLength(climb(hashPair(fromHex(hash), outcome), proof.index, proof.receiptSiblings), proof.receiptCount);
    const isProven = isInHistory(hashPair(proof.eventsRoot, receiptsRoot), proof, root);
    return isProven ? { height, code, operationCodes: [...operationCodes] } : "wrongRoot";
  });
}

/** Verifies the header and decodes the proof. `read` checks the proof against the state root, and returns what it proves. */
export function verifyState<Proof, Value extends object, Flaw extends string = never>(
  shown: CertifiedAccount | undefined,
  { trust, codec }: { readonly trust: ChainTrust; readonly codec: Codec<Proof> },
  read: (proof: Proof, root: Uint8Array) => Value | NoInfer<Flaw> | StateProofFlaw,
): ProvenState<Value, Flaw | StateProofFlaw> {
  const refuse = (reason: Flaw | StateProofFlaw) => ({ ok: false, reason }) as const;
  if (shown === undefined) return refuse("notCertified");
  const header = verifyHeader(shown, trust);
  if (typeof header === "string") return refuse(header);
  const proof = codec.decode(shown.proof);
  if (!proof.ok) return refuse("malformedProof");
  const value = read(proof.value, fromHex(header.executedRoot));
  return typeof value === "string" ? refuse(value) : { ok: true, value, header };
}

/** Whether the state's list of heights has this entry. */
export function isInHistory(
  entry: Uint8Array,
  proof: Pick<ReceiptProof, "height" | "historyCount" | "historySiblings" | "stateSiblings">,
  root: Uint8Array,
): boolean {
  const history = withLength(climb(entry, proof.height, proof.historySiblings), proof.historyCount);
  return bytesEqual(climb(history, STATE_FIELDS.history, proof.stateSiblings), root);
}

/** Hashes a node up its Merkle path. `position` is its index within its level. */
export function climb(node: Uint8Array, position: number, siblings: readonly Uint8Array[]): Uint8Array {
  return siblings.reduce(
    (root, sibling, level) => (Math.floor(position / 2 ** level) % 2 === 1 ? hashPair(sibling, root) : hashPair(root, sibling)),
    node,
  );
}

export function withLength(root: Uint8Array, count: number): Uint8Array {
  const length = new Uint8Array(32);
  new DataView(length.buffer).setBigUint64(0, BigInt(count), true);
  return hashPair(root, length);
}
