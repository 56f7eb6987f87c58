/** Binds a libp2p identity to a validator's or a builder's key, once per connection, on `/sealstone/handshake/1`.
 *
 *    dialer   → listener   hello
 *    listener → dialer     hello, proof                      (or a refusal)
 *    dialer   → listener   proof                             (or a refusal)
 *    listener → dialer     verdict
 *
 *  After the verdict `twoNodesOneKey` the listener adds the address of the process that is linked.
 *
 *  A proof is the validator's Ed25519 signature over
 *    TAGS.handshake ‖ chain id ‖ epoch ‖ validator-set hash ‖ signer's node key ‖ verifier's node key ‖ verifier's challenge ‖
 *    validator index ‖ signer's session,
 *  the node keys being the public keys behind the two peer ids that noise has authenticated. So a proof holds for one connection
 *  between two identities only: it cannot be replayed (fresh challenge), passed on (both identities) or moved to another chain,
 *  set or validator. A builder, which is a full node, proves its account instead: under another tag, with the account in place of
 *  the index, so that neither proof passes for the other. A node that claims neither sends no proof and stays a stranger. */

import type { Stream } from "@libp2p/interface";
import type { VerifyEd25519 } from "../../types/backends.ts";
import { bytesEqual, fromHex, toHex } from "../../types/bytes.ts";
import type { AccountId, ChainId, ValidatorIndex } from "../../types/ids.ts";
import { builderHandshakeSigningBytes, handshakeSigningBytes, type ProofParts } from "../../types/signer/link_proofs.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import { NetworkError } from "../errors.ts";
import { type NetworkOptions, nameByNumber, type ValidatorNumbers } from "../options.ts";
import { createMessageReader, type MessageReader, writeMessage } from "../requests/stream_io.ts";
import {
  addressBytes,
  addressOf,
  CHALLENGE_BYTES,
  type HandshakeMessage,
  type HandshakeRefusal,
  type Hello,
  handshakeCodec,
} from "../wire.ts";

/** A peer's identity, as proven in the handshake. */
export interface ProvenIdentity {
  /** Undefined for a full node. */
  readonly validator: ValidatorIndex | undefined;
  /** The account whose key the peer proved, which need not be a registered builder. Undefined for a validator. */
  readonly builder: AccountId | undefined;
  /** Identifies this run of the peer's process. Hex. */
  readonly session: string;
  /** The key that the peer proved, on chains whose validator set changes at run time. */
  readonly key?: string | undefined;
}

export type HandshakeOutcome =
  | { readonly ok: true; readonly identity: ProvenIdentity }
  /** `isOurs` is true if we refused, and false if the peer did. `holder` is the address of the process already connected with our key, if
   *  the peer reported it. */
  | { readonly ok: false; readonly refusal: HandshakeRefusal; readonly isOurs: boolean; readonly holder?: string | undefined };

export interface HandshakeContext {
  readonly chainId: ChainId;
  readonly validators: ValidatorSetContext;
  readonly numbers?: ValidatorNumbers | undefined;
  readonly self: ValidatorIndex | undefined;
  readonly builder: AccountId | undefined;
  readonly session: Uint8Array;
  /** 32-byte Ed25519 public keys behind our own peer id and the remote one. */
  readonly ownNodeKey: Uint8Array;
  readonly remoteNodeKey: Uint8Array;
  readonly signHandshake: ((message: Uint8Array) => Uint8Array) | undefined;
  readonly signRemotely?: NetworkOptions["signRemotely"];
  readonly verifyEd25519: VerifyEd25519;
  readonly randomBytes: (length: number) => Uint8Array;
  /** CN1: may a dialer that claims this identity go on? Asked before we sign. Default: yes. */
  readonly screen?: (claimed: ProvenIdentity) => HandshakeRefusal | undefined;
  /** SB3: a listener waits here, before `check`, until it knows whether another process with the proven key is alive. */
  readonly awaitChallenge?: (identity: ProvenIdentity) => Promise<void>;
  /** May the proven peer have this connection? Called after its proof is verified, and checked again at registration. */
  readonly check: (identity: ProvenIdentity) => HandshakeRefusal | undefined;
}

/** The bytes for what `hello` claims; undefined when it claims nothing. */
function claimedBytes(hello: Hello, parts: Omit<ProofParts, "session">): Uint8Array | undefined {
  const { validator, builder, session } = hello;
  if (validator !== undefined) return handshakeSigningBytes({ ...parts, session, validator });
  return builder === undefined ? undefined : builderHandshakeSigningBytes({ ...parts, session, builder });
}

/** Checks that the peer has the same chain, epoch and validator set, and an index within that set. */
function validateHello(context: HandshakeContext, remote: Hello): HandshakeRefusal | undefined {
  if (remote.chainId !== context.chainId) return "wrongChain";
  const { set, hash } = context.validators;
  if (remote.epoch !== set.epoch || remote.validatorSetHash !== hash) return "wrongValidatorSet";
  if (remote.validator === undefined) return undefined;
  return remote.validator >= set.validators.length ? "wrongProof" : undefined;
}

/** Rejects if a remote signer refuses, since a claim without its proof would be penalized. */
async function proofOf(context: HandshakeContext, own: Hello, remote: Hello): Promise<Uint8Array | undefined> {
  const link = { signer: context.ownNodeKey, verifier: context.remoteNodeKey, challenge: remote.challenge };
  const message = claimedBytes(own, { chainId: own.chainId, epoch: own.epoch, validatorSetHash: own.validatorSetHash, ...link });
  if (message === undefined) return undefined;
  if (context.signRemotely === undefined) return context.signHandshake?.(message);
  const form = own.validator === undefined ? "account" : "validator";
  const signature = await context.signRemotely({ kind: "handshake", form, ...link, session: own.session });
  if (signature === undefined) throw new NetworkError({ code: "gone", detail: "the signer gave no proof", cause: undefined });
  return signature;
}

/** A peer that claims no identity must not send a proof. */
function isProofValid(
  context: HandshakeContext,
  sides: { readonly own: Hello; readonly remote: Hello; readonly signature: Uint8Array | undefined },
): boolean {
  const { own, remote, signature } = sides;
  const message = claimedBytes(remote, {
    chainId: context.chainId,
    epoch: context.validators.set.epoch,
    validatorSetHash: context.validators.hash,
    signer: context.remoteNodeKey,
    verifier: context.ownNodeKey,
    challenge: own.challenge,
  });
  if (message === undefined) return signature === undefined;
  const isValidator = remote.validator !== undefined;
  const key = isValidator ? context.validators.set.validators[remote.validator]?.ed25519PublicKey : remote.builder;
  if (key === undefined || signature === undefined) return false;
  return context.verifyEd25519(fromHex(key), message, signature);
}

function helloOf(context: HandshakeContext): Hello {
  return {
    chainId: context.chainId,
    epoch: context.validators.set.epoch,
    validatorSetHash: context.validators.hash,
    // A validator outside the initial set proves its key as an account.
    validator: context.self !== undefined && context.self < context.validators.set.validators.length ? context.self : undefined,
    builder: context.builder,
    challenge: context.randomBytes(CHALLENGE_BYTES),
    session: context.session,
  };
}

/** Reads the peer's next message; undefined if it is malformed. Rejects if the stream has ended: when two nodes dial each other at once,
 *  one connection is closed mid-handshake. */
async function receive(reader: MessageReader, signal: AbortSignal): Promise<HandshakeMessage | undefined> {
  const bytes = await reader.next(signal);
  if (bytes === undefined) throw new NetworkError({ code: "gone", detail: "the peer ended the handshake", cause: undefined });
  const decoded = handshakeCodec.decode(bytes);
  return decoded.ok ? decoded.value : undefined;
}

const send = (stream: Stream, message: HandshakeMessage, signal: AbortSignal): Promise<void> =>
  writeMessage(stream, handshakeCodec.encode(message), { signal });

const ours = (refusal: HandshakeRefusal): HandshakeOutcome => ({ ok: false, refusal, isOurs: true });
const theirs = (refusal: HandshakeRefusal): HandshakeOutcome => ({ ok: false, refusal, isOurs: false });

/** Validates the peer's hello and proof. */
function validateProof(
  context: HandshakeContext,
  sides: { readonly own: Hello; readonly remote: Hello; readonly signature: Uint8Array | undefined },
): HandshakeRefusal | ProvenIdentity {
  const refusal = validateHello(context, sides.remote);
  if (refusal !== undefined) return refusal;
  if (bytesEqual(sides.own.challenge, sides.remote.challenge)) return "wrongProof";
  if (!isProofValid(context, sides)) return "wrongProof";
  return identityOf(context, sides.remote);
}

function identityOf({ validators, numbers }: HandshakeContext, { validator, builder, session }: Hello): ProvenIdentity {
  const claimed = { validator, builder, session: toHex(session) };
  const key = validator === undefined ? builder : validators.set.validators[validator]?.ed25519PublicKey;
  if (numbers === undefined || key === undefined) return claimed;
  const number = numbers.numberOf(key);
  return { ...claimed, key, validator: number, builder: number === undefined ? builder : undefined };
}

/** Runs the dialer's side. Rejects when the stream breaks or `signal` aborts. */
export async function shakeHandsAsDialer(stream: Stream, context: HandshakeContext, signal: AbortSignal): Promise<HandshakeOutcome> {
  const reader = createMessageReader(stream, handshakeCodec.bytesMax);
  const own = helloOf(context);
  await send(stream, { verdict: "accepted", hello: own, signature: undefined }, signal);
  const reply = await receive(reader, signal);
  if (reply === undefined) return ours("malformed");
  if (reply.verdict !== "accepted") return theirs(reply.verdict);
  if (reply.hello === undefined) return ours("malformed");
  const proven = validateProof(context, { own, remote: reply.hello, signature: reply.signature });
  const validated = typeof proven === "string" ? proven : (context.check(proven) ?? proven);
  if (typeof validated === "string") {
    await send(stream, { verdict: validated, hello: undefined, signature: undefined }, signal);
    return ours(validated);
  }
  await send(stream, { verdict: "accepted", hello: undefined, signature: await proofOf(context, own, reply.hello) }, signal);
  const verdict = await receive(reader, signal);
  if (verdict === undefined) return ours("malformed");
  if (verdict.verdict === "accepted") return { ok: true, identity: validated };
  const holder = verdict.verdict === "twoNodesOneKey" ? await reader.next(signal) : undefined;
  return { ok: false, refusal: verdict.verdict, isOurs: false, holder: holder === undefined ? undefined : addressOf(holder) };
}

/** Runs the listener's side up to its verdict, which the caller sends with `sendResult` once it has registered the peer. */
export async function shakeHandsAsListener(stream: Stream, context: HandshakeContext, signal: AbortSignal): Promise<HandshakeOutcome> {
  const reader = createMessageReader(stream, handshakeCodec.bytesMax);
  const first = await receive(reader, signal);
  if (first?.hello === undefined || first.verdict !== "accepted" || first.signature !== undefined) return ours("malformed");
  const early = validateHello(context, first.hello) ?? context.screen?.(identityOf(context, first.hello));
  if (early !== undefined) return ours(early);
  const own = helloOf(context);
  await send(stream, { verdict: "accepted", hello: own, signature: await proofOf(context, own, first.hello) }, signal);
  const proof = await receive(reader, signal);
  if (proof === undefined || proof.hello !== undefined) return ours("malformed");
  if (proof.verdict !== "accepted") return theirs(proof.verdict);
  const proven = validateProof(context, { own, remote: first.hello, signature: proof.signature });
  if (typeof proven === "string") return ours(proven);
  await context.awaitChallenge?.(proven);
  const refusal = context.check(proven);
  return refusal === undefined ? { ok: true, identity: proven } : ours(refusal);
}

export async function sendResult(stream: Stream, verdict: HandshakeMessage["verdict"], signal: AbortSignal): Promise<void> {
  await send(stream, { verdict, hello: undefined, signature: undefined }, signal);
}

export async function sendHolder(stream: Stream, address: string, signal: AbortSignal): Promise<void> {
  await writeMessage(stream, addressBytes(address), { signal });
}

/** Has the peer's validator number changed or been removed? */
export const hasMoved = ({ key, validator }: ProvenIdentity, numbers: ValidatorNumbers | undefined): boolean =>
  key !== undefined && numbers?.numberOf(key) !== validator;

/** For the log. */
export function describeIdentity({ validator, builder }: ProvenIdentity, nameOf = nameByNumber): string {
  if (validator !== undefined) return nameOf(validator);
  return builder === undefined ? "full node" : `full node of account ${builder}`;
}
