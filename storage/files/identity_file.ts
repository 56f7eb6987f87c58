/** The store's header file `identity`, which names its chain and key. It is written last when a store is created, so its presence proves
 *  that all other files once existed. It is readable text with a checksum in its last line. */

import { createHash, randomBytes } from "node:crypto";
import { fromHex, toHex, tryFromHex } from "../../types/bytes.ts";
import { type ChainId, parseHash } from "../../types/ids.ts";
import { corruptError, StoreError, storeFormatError, versionError } from "../errors.ts";
import type { StoreIdentity } from "../interface.ts";
import { FAST_STORE_FORMAT, STORE_FORMAT } from "../logs/frame.ts";
import { STORE_ID_BYTES } from "../logs/segment_header.ts";
import { type Files, replaceNow } from "./files.ts";

export interface StoredIdentity extends StoreIdentity {
  readonly storeId: Uint8Array;
  /** E32: the id by which the chain knows this store, if that is no longer the `storeId` that all its files carry. */
  readonly signingId?: Uint8Array | undefined;
  /** RS15: set while a remote signer has the record of what this key signs. 32 hex digits. */
  readonly signerMark?: string | undefined;
  /** The store format of the release that last wrote the file. */
  readonly format?: number;
  /** E32: the other files of a backup. Absent once the store has been opened. */
  readonly contents?: readonly ListedFile[];
}

export interface ListedFile {
  /** Relative to the directory. */
  readonly name: string;
  readonly size: number;
  /** CRC-32 of its last bytes. */
  readonly endCrc: number;
  /** CRC-32 of the whole file. Only a database has it, and not in a backup of 0.6.0 or earlier. */
  readonly wholeCrc?: number;
}

export const IDENTITY_FILE = "identity";

export function writeIdentity(files: Files, directory: string, identity: StoredIdentity, format = STORE_FORMAT): void {
  const text = [
    // Earlier releases find no format in a marked line, and refuse the store.
    `sealstone store format ${format}${identity.signerMark === undefined ? "" : ` with remote signer ${identity.signerMark}`}`,
    `chain ${identity.chainId}`,
    `validator ${identity.validatorKey}`,
    `store ${toHex(identity.storeId)}`,
    ...(identity.signingId === undefined ? [] : [`signs as ${toHex(identity.signingId)}`]),
    ...(identity.contents ?? []).flatMap(({ name, size, endCrc, wholeCrc }) => [
      `file ${name} ${size} ${endCrc}`,
      ...(wholeCrc === undefined ? [] : [`whole ${wholeCrc}`]),
    ]),
  ].join("\n");
  const bytes = new TextEncoder().encode(`${text}\nchecksum ${checksumOf(text)}\n`);
  replaceNow(files, { directory, name: IDENTITY_FILE, bytes });
}

export const newSignerMark = (): string => toHex(randomBytes(STORE_ID_BYTES));

/** E32: gives a new id to a store that may have forgotten what it signed. No validator set names that id. Its mark is new too, so
 *  that an export that was meant for the original cannot be repeated into the copy. */
export function renewIdentity(files: Files, directory: string, identity: StoredIdentity): StoredIdentity {
  const renewed = {
    ...identity,
    signingId: new Uint8Array(randomBytes(STORE_ID_BYTES)),
    signerMark: identity.signerMark && newSignerMark(),
  };
  writeIdentity(files, directory, renewed, identity.format);
  return renewed;
}

/** Undefined when there is none. Throws StoreError "unknownVersion" or "corrupt". */
export function readIdentity(files: Files, directory: string): StoredIdentity | undefined {
  const bytes = files.readAll(`${directory}/${IDENTITY_FILE}`);
  if (bytes === undefined) return undefined;
  const text = new TextDecoder().decode(bytes);
  const body = text.slice(0, text.lastIndexOf("\nchecksum "));
  const match = IDENTITY_TEXT.exec(text);
  if (`${body}\nchecksum ${checksumOf(body)}\n` !== text) throw corruptError(`The file "${IDENTITY_FILE}" is damaged.`);
  const [, formatText, signerMark] = /^sealstone store format (\d+)(?: with remote signer ([0-9a-f]{32}))?\n/.exec(body) ?? [];
  const format = Number(formatText ?? Number.NaN);
  if (!Number.isInteger(format)) throw versionError("The store");
  if (!READ_FORMATS.includes(format)) throw storeFormatError({ found: format, read: READ_FORMATS });
  const chainId = parseHash<ChainId>(match?.[1] ?? "");
  const validatorKey = match?.[2];
  const storeId = tryFromHex(match?.[3] ?? "");
  if (chainId === undefined || validatorKey === undefined || storeId?.length !== STORE_ID_BYTES) {
    throw corruptError(`The file "${IDENTITY_FILE}" cannot be read.`);
  }
  const signing = match?.[4] === undefined ? {} : { signingId: fromHex(match[4]) };
  const contents = Array.from(body.matchAll(LISTED_FILE), ([, name = "", size, endCrc, wholeCrc]) => ({
    name,
    size: Number(size),
    endCrc: Number(endCrc),
    ...(wholeCrc === undefined ? {} : { wholeCrc: Number(wholeCrc) }),
  }));
  return {
    chainId,
    validatorKey,
    storeId,
    format,
    ...signing,
    ...(signerMark === undefined ? {} : { signerMark }),
    ...(contents.length === 0 ? {} : { contents }),
  };
}

/** Throws StoreError "foreign" unless both name the same chain and key. */
export function checkIdentity(found: StoreIdentity, expected: StoreIdentity, where: string): void {
  const isSameChain = found.chainId === expected.chainId;
  if (isSameChain && found.validatorKey === expected.validatorKey) return;
  const what = isSameChain
    ? `validator key ${found.validatorKey}, and the node was started with key ${expected.validatorKey}`
    : `chain ${found.chainId}, and the node was started for chain ${expected.chainId}`;
  throw new StoreError({
    code: "foreign",
    message:
      `${where} belongs to ${what}. Nothing was changed. ` +
      "It is the operator's move: correct the data directory, the genesis file or the key file in the configuration so that they belong together." +
      (isSameChain ? " A full node can begin with a copy of any key's store, which `sealstone store restore` has written." : ""),
  });
}

/** A short name of an identity for the counter file. */
export function identityDigest(identity: StoreIdentity): Uint8Array {
  return fromHex(checksumOf(`${identity.chainId}/${identity.validatorKey}`));
}

/** The formats that can be opened. An older store is upgraded by opening it, since its logs and journal are read unchanged. */
const READ_FORMATS: readonly number[] = [3, 4, STORE_FORMAT, FAST_STORE_FORMAT];
const IDENTITY_TEXT =
  /^sealstone store format [^\n]+\nchain ([0-9a-f]{64})\nvalidator ([^\n]*)\nstore ([0-9a-f]{32})\n(?:signs as ([0-9a-f]{32})\n)?/;

/** Earlier releases skip these lines, so they restore our backups too. */
const LISTED_FILE = /^file (\S+) (\d+) (\d+)(?:\nwhole (\d+))?$/gm;

function checksumOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 32);
}
