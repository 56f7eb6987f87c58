/** DA2, DA3: the announcement of a blob, what validators sign for it, and the certificate. */

import { NAME_BYTES_MAX } from "../../../../modules/namespaces/wire/parts.ts";
import { concatBytes, fromHex } from "../../../../types/bytes.ts";
import type { ChainId } from "../../../../types/ids.ts";
import { SIGNERS_BYTES } from "../../../../types/limits.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { createLayout } from "../../../../types/modules/layout.ts";
import { t } from "../../../../types/schema/index.ts";
import { TAGS } from "../../../../types/votes/signing.ts";
import { type ValidatorSet, validatorSetCodec } from "../../../../types/votes/validator_set.ts";

/** `name` is the namespace, and `validators` the hash of the epoch's validator set. */
export const ANNOUNCED = {
  name: t.text(NAME_BYTES_MAX),
  sender: t.account,
  root: t.hash,
  size: t.u32,
  pieces: t.u16,
  epoch: t.u64,
  validators: t.hash,
};

const layout = createLayout("announcement", 0, { number: t.u64, ...ANNOUNCED });

export type Announcement = Values<typeof ANNOUNCED> & { readonly number: number };

/** In a namespace, the entry of a blob has this bundle hash, which no `sequence` can give. */
export const BLOB_BUNDLE_HASH = "0".repeat(64);

export function encodeAnnouncement({ number, name, sender, root, size, pieces, epoch, validators }: Announcement): Uint8Array {
  const bytes = new Uint8Array(layout.bytes);
  layout.encode({ number, name, sender, root, size, pieces, epoch, validators }, bytes, 0);
  return bytes;
}

export const decodeAnnouncement = (bytes: Uint8Array): Announcement | undefined =>
  bytes.length === layout.bytes ? layout.decode(bytes, 0) : undefined;

/** The certified blob that an entry of a namespace stands for. Undefined for any other entry, whatever its data looks like. */
export const blobOfEntry = ({ bundleHash, data }: { readonly bundleHash: string; readonly data: Uint8Array }): Announcement | undefined =>
  bundleHash === BLOB_BUNDLE_HASH ? layout.decode(data, 0) : undefined;

/** What a validator signs with BLS once its chunks are on disk. */
export const blobSigningBytes = (chainId: ChainId, announcement: Announcement): Uint8Array =>
  concatBytes([TAGS.blob, fromHex(chainId), encodeAnnouncement(announcement)]);

export interface BlobCertificate {
  /** `blobSigningBytes`. */
  readonly message: Uint8Array;
  readonly signers: Uint8Array;
  readonly signature: Uint8Array;
  readonly set: ValidatorSet;
}

export const SIGNATURE_BYTES = 96;
const ANNOUNCEMENT_AT = TAGS.blob.length + 32;
const SIGNERS_AT = ANNOUNCEMENT_AT + layout.bytes;
const SIGNATURE_AT = SIGNERS_AT + SIGNERS_BYTES;
const SET_LENGTH_AT = SIGNATURE_AT + SIGNATURE_BYTES;
const SET_AT = SET_LENGTH_AT + 2;
/** DA3: a certificate is padded to this, so that its fee pays for the pairing. */
export const CERTIFICATE_BYTES_MIN = 6 * 1_024;
export const CERTIFICATE_BYTES_MAX = Math.max(CERTIFICATE_BYTES_MIN, SET_AT + validatorSetCodec.bytesMax);

/** The announcement that a certificate's message names. */
export const announcementIn = (message: Uint8Array): Announcement | undefined => layout.decode(message, ANNOUNCEMENT_AT);

export function encodeCertificate({ message, signers, signature, set }: BlobCertificate): Uint8Array {
  const encoded = validatorSetCodec.encode(set);
  const padding = new Uint8Array(Math.max(0, CERTIFICATE_BYTES_MIN - SET_AT - encoded.length));
  return concatBytes([message, signers, signature, Uint8Array.of(encoded.length, encoded.length >> 8), encoded, padding]);
}

/** Checks neither the signature nor the tag and chain of the message. `number` is that of the blob which the message names. */
export function decodeCertificate(bytes: Uint8Array): (BlobCertificate & { readonly number: number }) | undefined {
  const end = SET_AT + (bytes[SET_LENGTH_AT] ?? 0) + 256 * (bytes[SET_LENGTH_AT + 1] ?? 0);
  if (bytes.length !== Math.max(CERTIFICATE_BYTES_MIN, end)) return undefined;
  const number = t.u64.decode(bytes, ANNOUNCEMENT_AT);
  const set = validatorSetCodec.decode(bytes.subarray(SET_AT, end));
  if (number === undefined || !set.ok) return undefined;
  return {
    number,
    message: bytes.subarray(0, SIGNERS_AT),
    signers: bytes.subarray(SIGNERS_AT, SIGNATURE_AT),
    signature: bytes.subarray(SIGNATURE_AT, SET_LENGTH_AT),
    set: set.value,
  };
}
