/** Verifies an account's balance without trusting the node: a final header commits to a state root, and a Merkle proof links the
 *  account's record to it. This costs SHA-256 and one BLS check. The layout of records and tree follows L9 and L10 (ledger/SPEC.md) and
 *  is implemented here independently. */

import "./codecs.ts";

import { hashPair } from "../crypto/hashes.ts";
import type { BlockHeader } from "../types/blocks/block.ts";
import { bytesEqual, compareBytes, concatBytes, fromHex } from "../types/bytes.ts";
import type { AccountId, StateRoot } from "../types/ids.ts";
import { type Leaf, type Proof, proofCodec, TREE_DEPTH } from "./account_proof_codec.ts";
import type { CertifiedAccount } from "./answers.ts";
import { type CertificateError, type ChainTrust, verifyHeader } from "./certified_header.ts";

/** notCertified: the node sent no certificate, as in the first seconds after its start. wrongRoot: the proof does not lead to the
 *  header's root. wrongKey: the record is another account's. notAdjacent: the records do not prove absence. */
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
      /** The spendable balance after `header.executedHeight`. Undefined if the account was not open, and negative for an issuer that has
       *  issued. */
      readonly available: bigint | undefined;
      /** Its time shows how fresh the balance is. Payments in later blocks, and in the last few before it, are not included. */
      readonly header: BlockHeader;
    }
  | { readonly ok: false; readonly reason: AccountProofFlaw };

/** Byte offsets of a record's fields. */
const AT = { asset: 32, next: 40, debitsPending: 64, debitsPosted: 80, creditsPosted: 112 } as const;

const PENDING_AT = { nonce: 32, index: 40, state: 44 } as const;
const PENDING_STATE_OPEN = 1;

/** L9: the positions of the tables in the state root. */
const FIELDS = { accounts: 0, pendings: 2 } as const;

/** Whether the proof shows that this pending transfer was not posted, voided or expired in the state with this root. */
export function provesOpenPending(
  { payer, nonce, index }: { readonly payer: AccountId; readonly nonce: number; readonly index: number },
  { root, proof }: { readonly root: StateRoot; readonly proof: Uint8Array },
): boolean {
  const decoded = proofCodec.decode(proof);
  const [leaf] = decoded.ok ? decoded.value.records : [];
  if (!decoded.ok || leaf === undefined || !bytesEqual(rootFrom(leaf, decoded.value, FIELDS.pendings), fromHex(root))) return false;
  const { record } = leaf;
  return (
    bytesEqual(record.subarray(0, 32), fromHex(payer)) &&
    viewOf(record).getBigUint64(PENDING_AT.nonce, true) === BigInt(nonce) &&
    uint32At(record, PENDING_AT.index) === index &&
    uint32At(record, PENDING_AT.state) === PENDING_STATE_OPEN
  );
}

/** Verifies an account's proof. `trust`: the chain id that you know, and the validators of the genesis that hashes to it. */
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
  if (!proof.value.records.every((leaf) => bytesEqual(rootFrom(leaf, proof.value, FIELDS.accounts), root))) return refuse("wrongRoot");
  const found = findAccount(proof.value.records, concatKey(account, asset));
  return typeof found === "string" ? refuse(found) : { ok: true, available: found.available, header };
}

/** One record proves presence. Absence is proven by the greatest smaller key, whose link leads to the end or to a greater key that is
 *  included too. */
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

/** The record of a closed account links to itself and represents no key. */
const isClosed = ({ slot, record }: Leaf): boolean => slot !== 0 && uint32At(record, AT.next) === slot;

/** Keys sort by account id, then by asset. Slot 0 is the head, which sorts before all keys. */
function compareToKey({ slot, record }: Leaf, key: Uint8Array): number {
  return slot === 0 ? -1 : compareBytes(concatBytes([record.subarray(0, 32), bigEndian(uint32At(record, AT.asset))]), key);
}

const concatKey = (account: AccountId, asset: number): Uint8Array => concatBytes([fromHex(account), bigEndian(asset)]);

/** The posted totals in a proof that `verifyAccount` has accepted for an open account. */
export function postedTotalsIn({ proof }: CertifiedAccount): { readonly debits: bigint; readonly credits: bigint } | undefined {
  const decoded = proofCodec.decode(proof);
  const record = decoded.ok ? decoded.value.records[0]?.record : undefined;
  return record && { debits: uint128At(record, AT.debitsPosted), credits: uint128At(record, AT.creditsPosted) };
}

function availableIn(record: Uint8Array): bigint {
  return uint128At(record, AT.creditsPosted) - uint128At(record, AT.debitsPosted) - uint128At(record, AT.debitsPending);
}

/** Hashes a record up to the state root: through the smallest full tree, the padding to the list's limit, the length, and the other
 *  tables. */
function rootFrom({ slot, record, siblings }: Leaf, { count, stateSiblings }: Proof, field: number): Uint8Array {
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
  return stateSiblings.reduce(
    (node, sibling, level) => ((field >>> level) & 1 ? hashPair(sibling, node) : hashPair(node, sibling)),
    hashPair(root, length),
  );
}

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
const uint32At = (record: Uint8Array, at: number): number => viewOf(record).getUint32(at, true);
const uint128At = (record: Uint8Array, at: number): bigint =>
  viewOf(record).getBigUint64(at, true) + (viewOf(record).getBigUint64(at + 8, true) << 64n);

function bigEndian(value: number): Uint8Array {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, value);
  return bytes;
}
