/** What validators and users sign: tag ‖ chain id ‖ epoch ‖ validator-set hash ‖ view ‖ fields, one tag per message type.
 *  R13: epoch and set are in all signed bytes, so a record of an old epoch cannot be replayed into a new one. */

import { asciiBytes, concatBytes, fromHex, writeHex } from "../bytes.ts";
import { createSlabs } from "../collections/slab.ts";
import type { BlockHash, ChainId, Epoch, ValidatorSetHash, View } from "../ids.ts";
import type { ValidatorSetContext } from "./validator_set.ts";
import type { VotePayload } from "./vote.ts";

/** Tags are 16 bytes, padded with zero bytes, unique per message type. */
const tag = (text: string): Uint8Array => {
  const bytes = new Uint8Array(16);
  bytes.set(asciiBytes(text));
  return bytes;
};

export const TAGS = {
  vote: tag("sls/vote/1"),
  commit: tag("sls/commit/1"),
  timeout: tag("sls/timeout/1"),
  fastVote: tag("sls/fast-vote/1"),
  keep: tag("sls/keep/1"),
  proposal: tag("sls/proposal/1"),
  handshake: tag("sls/handshake/1"),
  builderHandshake: tag("sls/hs-builder/1"),
  transaction: tag("sls/tx/1"),
  header: tag("sls/header/1"),
  validatorSet: tag("sls/set/1"),
  genesis: tag("sls/genesis/1"),
  possession: tag("sls/pop/1"),
  label: tag("sls/label/1"),
  envelope: tag("sls/envelope/1"),
  list: tag("sls/list/1"),
  lists: tag("sls/lists/1"),
  keygen: tag("sls/keygen/1"),
  keygenSession: tag("sls/kg-session/1"),
  bid: tag("sls/bid/1"),
  bidHash: tag("sls/bid-hash/1"),
  bundle: tag("sls/bundle/1"),
  group: tag("sls/group/1"),
  groupTransaction: tag("sls/group-tx/1"),
  member: tag("sls/member/1"),
  memberKey: tag("sls/member-key/1"),
  report: tag("sls/report/1"),
  seatAnswer: tag("sls/answer/1"),
  upgradePlan: tag("sls/upgrade/1"),
  addresses: tag("sls/addresses/1"),
  batch: tag("sls/batch/1"),
  blob: tag("sls/blob/1"),
  hiddenView: tag("sls/hidden-view"),
  hiddenOffer: tag("sls/offer/1"),
  channelState: tag("sls/channel/1"),
  channelAccess: tag("sls/ch-access/1"),
  channelContent: tag("sls/ch-content/1"),
  channelMask: tag("sls/ch-mask/1"),
  rollupCall: tag("sls/rollup/1"),
  sheet: tag("sls/sheet/1"),
  operatorRequest: tag("sls/op-request/1"),
  viewKey: tag("sls/view-key/1"),
  rollupReceipt: tag("sls/sequenced/1"),
  keyChange: tag("sls/rekey/1"),
  writerConsent: tag("sls/writer/1"),
  founderAddress: tag("sls/founder/1"),
} as const;

/** The chain and validator set that a signature is bound to. */
export interface SigningDomain {
  readonly chainId: ChainId;
  readonly epoch: Epoch;
  readonly validatorSetHash: ValidatorSetHash;
}

/** The signing domain of this validator set's epoch. */
export const domainOf = (chainId: ChainId, { set, hash }: ValidatorSetContext): SigningDomain => ({
  chainId,
  epoch: set.epoch,
  validatorSetHash: hash,
});

/** Little-endian uint64 of a safe integer. */
function putUint64(bytes: Uint8Array, offset: number, value: number): void {
  const high = Math.floor(value / 2 ** 32);
  for (let index = 0; index < 4; index++) {
    bytes[offset + index] = value >>> (8 * index);
    bytes[offset + 4 + index] = high >>> (8 * index);
  }
}

const PREFIX_BYTES = 16 + 32 + 8 + 32 + 8;

/** Caches chain id ‖ epoch ‖ validator-set hash per domain, since all votes of an epoch share it. */
const domainBytes = new WeakMap<SigningDomain, Uint8Array>();

export function bytesOfDomain(domain: SigningDomain): Uint8Array {
  const known = domainBytes.get(domain);
  if (known !== undefined) return known;
  const epoch = new Uint8Array(8);
  putUint64(epoch, 0, domain.epoch);
  const bytes = concatBytes([fromHex(domain.chainId), epoch, fromHex(domain.validatorSetHash)]);
  domainBytes.set(domain, bytes);
  return bytes;
}

/** These messages are short-lived: signed or verified, then dropped (Y3). */
const messageOfLength = createSlabs();

/** A message that begins with tag, domain and view and has room for `more` bytes. */
function prefixed(kind: Uint8Array, domain: SigningDomain, fields: { readonly view: View; readonly more: number }): Uint8Array {
  const bytes = messageOfLength(PREFIX_BYTES + fields.more);
  bytes.set(kind, 0);
  bytes.set(bytesOfDomain(domain), 16);
  putUint64(bytes, PREFIX_BYTES - 8, fields.view);
  return bytes;
}

/** The prefix of signed messages that have their own format: tag, domain and view. */
export function signingPrefixOf(kind: Uint8Array, domain: SigningDomain, view: View): Uint8Array {
  return prefixed(kind, domain, { view, more: 0 });
}

/** Bytes under the BLS signature of a vote payload: 96 + 40 bytes. */
export function voteSigningBytes(domain: SigningDomain, votePayload: VotePayload): Uint8Array {
  const bytes = prefixed(TAGS[votePayload.kind], domain, { view: votePayload.view, more: 40 });
  putUint64(bytes, PREFIX_BYTES, votePayload.height);
  writeHex(votePayload.blockHash, bytes, PREFIX_BYTES + 8);
  return bytes;
}

/** Bytes under the proposer's Ed25519 signature. */
export function proposalSigningBytes(domain: SigningDomain, view: View, blockHash: BlockHash): Uint8Array {
  const bytes = prefixed(TAGS.proposal, domain, { view, more: 32 });
  writeHex(blockHash, bytes, PREFIX_BYTES);
  return bytes;
}

/** Bytes under the sender's Ed25519 signature of a transaction; `payload` is its encoded payload, which names chain and expiry. */
export function transactionSigningBytes(payload: Uint8Array): Uint8Array {
  return concatBytes([TAGS.transaction, payload]);
}

/** The encoded payload in `transactionSigningBytes`. */
export function payloadOfSigningBytes(message: Uint8Array): Uint8Array {
  return message.subarray(TAGS.transaction.length);
}

/** Bytes under the sender's Ed25519 signature of a transaction that runs in one group alone; `group` is the group's hash, 32 bytes. */
export function groupTransactionSigningBytes(group: Uint8Array, payload: Uint8Array): Uint8Array {
  return concatBytes([TAGS.groupTransaction, group, payload]);
}

/** Bytes under a validator's Ed25519 signature of an inclusion list; `content` is everything that the list says beside its view. */
export function inclusionListSigningBytes(domain: SigningDomain, view: View, content: Uint8Array): Uint8Array {
  const bytes = prefixed(TAGS.list, domain, { view, more: content.length });
  bytes.set(content, PREFIX_BYTES);
  return bytes;
}
