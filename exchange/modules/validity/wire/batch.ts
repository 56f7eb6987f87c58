/** ZK6: a batch of the validity rollup as bytes, and what a payer signs for a transfer batch. A batch carries only what is new: the chain
 *  takes the rest of the statement from its state. */

import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { ChainId } from "../../../../types/ids.ts";
import type { Fields, Layout, Values } from "../../../../types/modules/declaration.ts";
import { createLayout } from "../../../../types/modules/layout.ts";
import { t } from "../../../../types/schema/index.ts";
import { TAGS } from "../../../../types/votes/signing.ts";
import { commitsBalances } from "../versions.ts";
import { isElement } from "./elements.ts";
import { BALANCE_LIMIT, type Circuit, ELEMENT_BYTES, proofBytesOf, SHAPES } from "./shapes.ts";

/** `hash` hides the transfers, and `withdrawal` is public. */
export const TRANSFER_BATCH_TERMS = { hash: t.hash, expiresAtMs: t.u64, withdrawal: t.u128 };

/** `value` is the new masked balance (ZK5). `absorbed` is what the batch takes in of the account's waiting deposits. */
export const PLACE = { id: t.u16, value: t.hash, salt: t.u128, absorbed: t.u128 };

export type TransferBatchTerms = Values<typeof TRANSFER_BATCH_TERMS>;

/** `previous` is the link of the account's transfer batch before, and zero for its first. */
export interface LinkedTerms extends TransferBatchTerms {
  readonly previous: string;
}

export interface SignedTerms extends TransferBatchTerms {
  readonly signature: Uint8Array;
}

/** One account in a batch. */
export interface Place extends Values<typeof PLACE> {
  /** ZK15: to the new balance, from version 2 on. */
  readonly commitment?: string | undefined;
  readonly sheet?: SignedTerms | undefined;
}

export interface Batch {
  readonly places: readonly Place[];
  readonly proof: Uint8Array;
}

/** An account of a rollup. */
export interface AccountScope {
  readonly chainId: ChainId;
  readonly rollup: number;
  readonly id: number;
}

export const SIGNATURE_BYTES = 64;
const placeLayout = createLayout("place", 0, { hasSheet: t.bool, ...PLACE });
const termsLayout = createLayout("terms", 0, TRANSFER_BATCH_TERMS);
const signedLayout = createLayout("sheet", 0, { rollup: t.u32, id: t.u16, previous: t.hash, ...TRANSFER_BATCH_TERMS });
const viewKeyLayout = createLayout("viewKey", 0, { rollup: t.u32, keyNonce: t.u128 });

/** Without the commitments of version 2. */
export const BATCH_BYTES_MAX = SHAPES.full.places * (placeLayout.bytes + termsLayout.bytes + SIGNATURE_BYTES) + proofBytesOf(SHAPES.full);
export const COMMITMENT_BYTES_MAX = SHAPES.full.places * ELEMENT_BYTES;

/** The places, each followed by its commitment and its transfer batch if it has them, and then the proof. */
export function encodeBatch({ places, proof }: Batch): Uint8Array {
  const parts = places.flatMap(({ sheet, commitment = "", ...place }) => {
    const head = [bytesOf(placeLayout, { ...place, hasSheet: sheet !== undefined }), fromHex(commitment)];
    return sheet === undefined ? head : [...head, bytesOf(termsLayout, sheet), sheet.signature];
  });
  return concatBytes([...parts, proof]);
}

/** Undefined unless the bytes are canonical, and the places fit the shape and have strictly rising ids from 1. It checks no signature and
 *  only the length of the proof. */
export function decodeBatch(circuit: Circuit, data: Uint8Array): Batch | undefined {
  const shape = SHAPES[circuit.shape];
  const end = data.length - proofBytesOf(shape);
  const places: Place[] = [];
  let at = 0;
  while (at < end && places.length < shape.places) {
    const head = placeLayout.decode(data, at);
    if (head === undefined) return undefined;
    at += placeLayout.bytes;
    const { hasSheet, ...place } = head;
    const commitment = commitsBalances(circuit.version) ? toHex(data.subarray(at, at + ELEMENT_BYTES)) : undefined;
    if (commitment !== undefined && !isElement(commitment)) return undefined;
    if (commitment !== undefined) at += ELEMENT_BYTES;
    const sheet = hasSheet ? signedTermsAt(data, at) : undefined;
    if (hasSheet && sheet === undefined) return undefined;
    if (hasSheet) at += termsLayout.bytes + SIGNATURE_BYTES;
    if (place.id <= (places.at(-1)?.id ?? 0)) return undefined;
    if (!isElement(place.value) || place.salt === 0n) return undefined;
    places.push({ ...place, commitment, sheet });
  }
  return at === end && places.length > 0 ? { places, proof: data.slice(end) } : undefined;
}

/** What the owner of an account signs with Ed25519 for a transfer batch. Its SHA-256 is the transfer batch's link. */
export const transferBatchSigningBytes = ({ chainId, rollup, id }: AccountScope, terms: LinkedTerms): Uint8Array =>
  concatBytes([TAGS.sheet, fromHex(chainId), bytesOf(signedLayout, { ...terms, rollup, id })]);

/** ZK5: a wallet derives its view key from the signature of these bytes, which it never shows. */
export const viewKeySigningBytes = (chainId: ChainId, key: { readonly rollup: number; readonly keyNonce: bigint }): Uint8Array =>
  concatBytes([TAGS.viewKey, fromHex(chainId), bytesOf(viewKeyLayout, key)]);

function signedTermsAt(data: Uint8Array, at: number): SignedTerms | undefined {
  const terms = termsLayout.decode(data, at);
  if (terms === undefined || !isElement(terms.hash) || terms.withdrawal >= BALANCE_LIMIT) return undefined;
  return { ...terms, signature: data.slice(at + termsLayout.bytes, at + termsLayout.bytes + SIGNATURE_BYTES) };
}

function bytesOf<F extends Fields>(layout: Layout<F>, values: Values<F>): Uint8Array {
  const bytes = new Uint8Array(layout.bytes);
  layout.encode(values, bytes, 0);
  return bytes;
}
