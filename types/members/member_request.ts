/** Member requests (E13): transaction kind 5, signed by the owner, with fee and nonce like any other. Also the readiness proof of a
 *  validator that is about to become active (E2): kind 6, free, signed with its validator key. The kind is the codec's version. */

import { concatBytes, fromHex } from "../bytes.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import { type AccountId, type ChainId, Epoch, Height, type StoreId, type ValidatorSetHash, View, ZERO_HASH } from "../ids.ts";
import { signingPrefixOf, TAGS } from "../votes/signing.ts";
import { ADDRESS_BYTES_MAX, decodeAddress, encodeAddress, type MemberKeys, memberKeysFields, STORE_ID_BYTES } from "./members.ts";

/** Signatures by both signing keys, showing that they belong to the owner and this store. */
export interface KeyProof {
  readonly bls: Uint8Array;
  readonly ed25519: Uint8Array;
}

/** The keys that a member wants to validate with from the next epoch on. `store` is the only store that may sign with them (E24). */
export interface KeyChange {
  readonly keys: MemberKeys;
  readonly store: StoreId;
  readonly proof: KeyProof;
}

/** register: applies to become a validator, or cancels `leave`. rotate: changes keys or store. approve: an active validator's owner votes
 *  to admit an applicant, or to expel an active validator. address: takes effect at once. owner: names the owner, who must accept.
 *  bond, unbond: move the fee asset, on chains that select validators by bond (E14). */
export type MemberOperation =
  | ({ readonly type: "register"; readonly address: string } & KeyChange)
  | ({ readonly type: "rotate" } & KeyChange)
  | { readonly type: "leave" }
  | { readonly type: "bond" | "unbond"; readonly amount: bigint }
  | { readonly type: "approve"; readonly member: AccountId; readonly isExpulsion: boolean }
  | { readonly type: "address"; readonly address: string }
  | { readonly type: "owner"; readonly owner: AccountId };

export interface MemberRequest {
  readonly chainId: ChainId;
  /** The member's owner, who pays the fee. */
  readonly sender: AccountId;
  readonly nonce: number;
  readonly expiryHeight: Height;
  readonly feeMax: bigint;
  readonly operation: MemberOperation;
}

export interface SignedMemberRequest {
  readonly request: MemberRequest;
  /** Ed25519 over `memberRequestSigningBytes`. */
  readonly signature: Uint8Array;
}

const KINDS: readonly MemberOperation["type"][] = ["register", "rotate", "leave", "approve", "address", "owner", "bond", "unbond"];

/** One flat shape for all; what an operation does not use is empty or zero. */
const requestType = ssz.container(
  {
    chainId: ssz.bytes(32),
    sender: ssz.bytes(32),
    nonce: ssz.uint64,
    expiryHeight: ssz.uint64,
    feeMax: ssz.uint64Big,
    kind: ssz.uint8,
    isExpulsion: ssz.uint8,
    account: ssz.bytes(32),
    amount: ssz.uint128,
    address: ssz.byteList(ADDRESS_BYTES_MAX),
    changes: ssz.list(
      ssz.container({ ...memberKeysFields, store: ssz.bytes(STORE_ID_BYTES), bls: ssz.bytes(96), ed25519: ssz.bytes(64) }, "KeyChange"),
      1,
    ),
  },
  "MemberRequest",
);

type RequestSsz = ReturnType<typeof requestType.defaultValue>;
type ChangeSsz = RequestSsz["changes"][number];

function changeToSsz({ keys, store, proof }: KeyChange): ChangeSsz {
  return { ...keys, ed25519PublicKey: hashToBytes(keys.ed25519PublicKey), store: hashToBytes(store), ...proof };
}

function changeFromSsz({ store, bls, ed25519, ...keys }: ChangeSsz): KeyChange {
  const { blsPublicKey, blsPossession, sealingPublicKey, ed25519PublicKey } = keys;
  return {
    keys: { blsPublicKey, blsPossession, sealingPublicKey, ed25519PublicKey: hashFromBytes(ed25519PublicKey) },
    store: hashFromBytes(store),
    proof: { bls, ed25519 },
  };
}

function requestToSsz({ operation, ...request }: MemberRequest): RequestSsz {
  const account = operation.type === "approve" ? operation.member : operation.type === "owner" ? operation.owner : ZERO_HASH;
  return {
    ...request,
    chainId: hashToBytes(request.chainId),
    sender: hashToBytes(request.sender),
    kind: KINDS.indexOf(operation.type),
    isExpulsion: operation.type === "approve" && operation.isExpulsion ? 1 : 0,
    account: hashToBytes(account),
    amount: "amount" in operation ? operation.amount : 0n,
    address: "address" in operation ? encodeAddress(operation.address) : new Uint8Array(0),
    changes: "keys" in operation ? [changeToSsz(operation)] : [],
  };
}

function operationFromSsz(value: RequestSsz): MemberOperation | undefined {
  const type = KINDS[value.kind];
  const address = decodeAddress(value.address);
  const account = hashFromBytes<AccountId>(value.account);
  const [first] = value.changes;
  const uses = `${first === undefined ? "" : "k"}${value.address.length > 0 ? "a" : ""}${(account as string) === ZERO_HASH ? "" : "m"}${value.isExpulsion === 0 ? "" : "x"}`;
  if (address === undefined || value.isExpulsion > 1) return undefined;
  if (type === "bond" || type === "unbond") return uses === "" ? { type, amount: value.amount } : undefined;
  if (value.amount !== 0n) return undefined;
  switch (type) {
    case "register":
      return first !== undefined && (uses === "k" || uses === "ka") ? { type, address, ...changeFromSsz(first) } : undefined;
    case "rotate":
      return first !== undefined && uses === "k" ? { type, ...changeFromSsz(first) } : undefined;
    case "leave":
      return uses === "" ? { type } : undefined;
    case "approve":
      return uses === "m" || uses === "mx" ? { type, member: account, isExpulsion: value.isExpulsion === 1 } : undefined;
    case "address":
      return uses === "a" || uses === "" ? { type, address } : undefined;
    case "owner":
      return uses === "m" ? { type, owner: account } : undefined;
    default:
      return undefined;
  }
}

function requestFromSsz(value: RequestSsz): MemberRequest | undefined {
  const operation = operationFromSsz(value);
  if (operation === undefined) return undefined;
  const { nonce, feeMax } = value;
  return {
    chainId: hashFromBytes(value.chainId),
    sender: hashFromBytes(value.sender),
    nonce,
    expiryHeight: Height.of(value.expiryHeight),
    feeMax,
    operation,
  };
}

/** GW1: a request checks up to two BLS signatures. */
export const REQUEST_GAS = 1_024;
const REQUEST_BYTES_MAX = 1_024;

export const memberRequestCodec: Codec<MemberRequest> = defineCodec({
  name: "MemberRequest",
  version: 5,
  type: requestType,
  bytesMax: REQUEST_BYTES_MAX,
  toSsz: requestToSsz,
  fromSsz: requestFromSsz,
});

export const signedMemberRequestCodec: Codec<SignedMemberRequest> = defineCodec({
  name: "SignedMemberRequest",
  version: 5,
  type: ssz.container({ request: requestType, signature: ssz.bytes(64) }, "SignedMemberRequest"),
  bytesMax: REQUEST_BYTES_MAX + 68,
  toSsz: ({ request, signature }: SignedMemberRequest) => ({ request: requestToSsz(request), signature }),
  fromSsz: (value) => {
    const request = requestFromSsz(value.request);
    return request === undefined ? undefined : { request, signature: value.signature };
  },
});

/** The bytes that the owner signs. */
export function memberRequestSigningBytes(request: MemberRequest): Uint8Array {
  return concatBytes([TAGS.member, memberRequestCodec.encode(request)]);
}

/** The bytes that both keys of a `KeyProof` sign. */
export function keyProofBytes(proven: { readonly chainId: ChainId; readonly owner: AccountId; readonly store: StoreId }): Uint8Array {
  return concatBytes([TAGS.memberKey, fromHex(proven.chainId), fromHex(proven.owner), fromHex(proven.store)]);
}

/** Shows that the validator with this key is up, follows the chain, and knows the set that it is about to join (E2). */
export interface ReadinessProof {
  readonly chainId: ChainId;
  /** The epoch that would begin. */
  readonly epoch: Epoch;
  readonly nextSetHash: ValidatorSetHash;
  /** The block time of the validator set selection. The same set may be selected again, and then needs a new proof. */
  readonly cutMs: number;
  /** The validator's Ed25519 public key. */
  readonly key: string;
}

export interface SignedReadinessProof {
  readonly answer: ReadinessProof;
  /** Ed25519 over `readinessProofSigningBytes`. */
  readonly signature: Uint8Array;
}

export const signedReadinessProofCodec: Codec<SignedReadinessProof> = defineCodec({
  name: "SignedSeatAnswer",
  version: 6,
  type: ssz.container(
    {
      chainId: ssz.bytes(32),
      epoch: ssz.uint64,
      nextSetHash: ssz.bytes(32),
      cutMs: ssz.uint64,
      key: ssz.bytes(32),
      signature: ssz.bytes(64),
    },
    "SignedSeatAnswer",
  ),
  bytesMax: 1 + 3 * 32 + 2 * 8 + 64,
  toSsz: ({ answer, signature }: SignedReadinessProof) => ({
    chainId: hashToBytes(answer.chainId),
    epoch: answer.epoch,
    nextSetHash: hashToBytes(answer.nextSetHash),
    cutMs: answer.cutMs,
    key: hashToBytes(answer.key),
    signature,
  }),
  fromSsz: ({ chainId, epoch, nextSetHash, cutMs, key, signature }) => ({
    answer: {
      chainId: hashFromBytes(chainId),
      epoch: Epoch.of(epoch),
      nextSetHash: hashFromBytes(nextSetHash),
      cutMs,
      key: hashFromBytes(key),
    },
    signature,
  }),
});

/** The selection time takes the position that the view has in other signed messages. */
export function readinessProofSigningBytes({ chainId, epoch, nextSetHash, cutMs }: Omit<ReadinessProof, "key">): Uint8Array {
  return signingPrefixOf(TAGS.seatAnswer, { chainId, epoch, validatorSetHash: nextSetHash }, View.of(cutMs));
}
