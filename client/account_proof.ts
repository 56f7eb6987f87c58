/** What an account holds, proven by the validators instead of told by one node: a final header names the root of the state at some height, and the
 *  account's record leads up to it. SHA-256 and one BLS check. The layout of records and tree is that of L9 and L10 (ledger/SPEC.md), read here by
 *  itself. */

import "./codecs.ts";

import { sha256 } from "../crypto/hashes.ts";
import type { BlockHeader } from "../types/blocks/block.ts";
import { bytesEqual, compareBytes, concatBytes, fromHex } from "../types/bytes.ts";
import type { AccountId } from "../types/ids.ts";
import { type Leaf, type Proof, proofCodec, TREE_DEPTH } from "./account_proof_codec.ts";
import type { CertifiedAccount } from "./answers.ts";
import { type CertificateError, type ChainTrust, verifyHeader } from "./certified_header.ts";

/** notCertified: the node shows no certificate, as in the first seconds after its start. wrongRoot: the record does not lead to the header's root.
 *  wrongKey, notAdjacent: it is another account's, or proves no absence. */
export type AccountProofFlaw =
  | "notCertified"
  | "malformedHeader"
  | "malformedCertificate"
  | CertificateError
  | "malformedProof"
  | "wrongRoot"
  | "wrongKey"
  | "notAdjacent";

export type ProvenAccount =
  | {
      readonly ok: true;
      /** What the account can spend after `header.executedHeight`; undefined: it was not open. Below zero when an issuer overdrew it. */
      readonly available: bigint | undefined;
      /** Its time says how fresh this is: payments of later blocks, and of the last few before it, are not in it. */
      readonly header: BlockHeader;
    }
  | { readonly ok: false; readonly reason: AccountProofFlaw };

/** Bytes of a record at which its fields begin. */
const AT = { asset: 32, next: 40, debitsPending: 64, debitsPosted: 80, creditsPosted: 112 } as const;

/** `trust`: the chain id that you know, and the validators of the genesis that hashes to it. */
export function verifyAccount(
  { account, asset, certified }: { readonly account: AccountId; readonly asset: number; readonly certified?: CertifiedAccount | undefined },
  trust: ChainTrust,
): ProvenAccount {
  const refuse = (reason: AccountProofFlaw): ProvenAccount => ({ ok: false, reason });
  if (certified === undefined) return refuse("notCertified");
  const header = verifyHeader(certified, trust);
  if (typeof header === "string") return refuse(header);
  const proof = proofCodec.decode(certified.proof);
  if (!proof.ok) return refuse("malformedProof");
  const root = fromHex(header.executedRoot);
  if (!proof.value.records.every((leaf) => bytesEqual(rootFrom(leaf, proof.value), root))) return refuse("wrongRoot");
  const found = findAccount(proof.value.records, concatKey(account, asset));
  return typeof found === "string" ? refuse(found) : { ok: true, available: found.available, header };
}

/** Presence is one record; absence the greatest smaller key, whose link leads to a greater one, shown too, or to the end. */
function findAccount(
  [first, second]: readonly Leaf[],
  key: Uint8Array,
): { readonly available: bigint | undefined } | "malformedProof" | "wrongKey" | "notAdjacent" {
  if (first === undefined || isClosed(first) || (second !== undefined && isClosed(second))) return "notAdjacent";
  const order = compareToKey(first, key);
  if (order > 0) return "wrongKey";
  if (order === 0) return second === undefined ? { available: availableIn(first.record) } : "malformedProof";
  if (uint32At(first.record, AT.next) !== (second?.slot ?? 0)) return "notAdjacent";
  return second === undefined || compareToKey(second, key) > 0 ? { available: undefined } : "notAdjacent";
}

/** The record that a closed account left names itself as the next one, and stands for no key. */
const isClosed = ({ slot, record }: Leaf): boolean => slot !== 0 && uint32At(record, AT.next) === slot;

/** Keys in order: the bytes of the account id, then the number of the asset. Slot 0 is the head, before all keys. */
function compareToKey({ slot, record }: Leaf, key: Uint8Array): number {
  return slot === 0 ? -1 : compareBytes(concatBytes([record.subarray(0, 32), bigEndian(uint32At(record, AT.asset))]), key);
}

const concatKey = (account: AccountId, asset: number): Uint8Array => concatBytes([fromHex(account), bigEndian(asset)]);

function availableIn(record: Uint8Array): bigint {
  return uint128At(record, AT.creditsPosted) - uint128At(record, AT.debitsPosted) - uint128At(record, AT.debitsPending);
}

/** From a record up to the root of the state: the smallest full tree, the list's limit, its length, the other tables. */
function rootFrom({ slot, record, siblings }: Leaf, { count, stateSiblings }: Proof): Uint8Array {
  const part = (at: number): Uint8Array => hashPair(record.subarray(at, at + 32), record.subarray(at + 32, at + 64));
  let root = hashPair(part(0), part(64));
  for (const [level, sibling] of siblings.entries()) root = (slot >>> level) & 1 ? hashPair(sibling, root) : hashPair(root, sibling);
  let empty: Uint8Array = new Uint8Array(32);
  for (let level = 0; level < TREE_DEPTH; level++) {
    if (level >= siblings.length) root = hashPair(root, empty);
    empty = hashPair(empty, empty);
  }
  const length = new Uint8Array(32);
  new DataView(length.buffer).setUint32(0, count, true);
  return stateSiblings.reduce(hashPair, hashPair(root, length));
}

const hashPair = (left: Uint8Array, right: Uint8Array): Uint8Array => sha256(concatBytes([left, right]));

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
const uint32At = (record: Uint8Array, at: number): number => viewOf(record).getUint32(at, true);
const uint128At = (record: Uint8Array, at: number): bigint =>
  viewOf(record).getBigUint64(at, true) + (viewOf(record).getBigUint64(at + 8, true) << 64n);

function bigEndian(value: number): Uint8Array {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, value);
  return bytes;
}
