/** The mark of a store whose validator signs with a remote signer (RS15). Such a store no longer learns what the key signs, so it must
 *  never sign with local keys again until the signer's record is exported into it. The mark is a random token in the identity file. */

import { StoreError } from "./errors.ts";
import type { Files } from "./files/files.ts";
import { checkIdentity, newSignerMark, readIdentity, type StoredIdentity, writeIdentity } from "./files/identity_file.ts";
import { openParts, type RecoveryOptions, type StoreParts } from "./recovery.ts";

export interface SignerChoice {
  /** A marked store opens only with this, and an unmarked one is marked, unless it has safety records or a stop. */
  readonly hasRemoteSigner?: boolean | undefined;
  /** The mark for a store that has none. By default it is drawn. */
  readonly signerMark?: string | undefined;
}

/** `openParts`, for a store whose mark fits the way in which its node signs. Throws StoreError "foreign" for any other. */
export function openPartsFor(recovery: RecoveryOptions, { hasRemoteSigner, signerMark }: SignerChoice): StoreParts {
  const { files, directory } = recovery;
  const found = readIdentity(files, directory);
  if (found !== undefined) checkIdentity(found, recovery.identity, `The data directory ${directory}`);
  if (hasRemoteSigner !== true) {
    if (found?.signerMark !== undefined) throw markedError(directory);
    return openParts(recovery);
  }
  const mark = signerMark ?? newSignerMark();
  if (found === undefined || found.signerMark !== undefined) {
    // An old copy or a lost store is harmless here, because the signer has the record.
    const identity = { ...recovery.identity, signerMark: mark };
    return openParts({ ...recovery, identity, acceptOldCopy: true });
  }
  const parts = openParts(recovery);
  const { records, stop } = parts.journal.live;
  if (records.length > 0 || stop !== undefined) throw unmarkedError(directory);
  changeSignerMark(files, directory, { signerMark: mark });
  return parts;
}

/** Sets or removes the mark, atomically and durably. The caller has the store open, and so holds its lock. */
export function changeSignerMark(files: Files, directory: string, change: Pick<StoredIdentity, "signerMark" | "signingId">): void {
  const identity = readIdentity(files, directory);
  if (identity === undefined) throw new StoreError({ code: "lost", message: `The identity file of ${directory} has disappeared.` });
  writeIdentity(files, directory, { ...identity, ...change }, identity.format);
}

function markedError(directory: string): StoreError {
  const message =
    `The data directory ${directory} belongs to a node with a remote signer, and does not know what its key has signed. Nothing was changed. ` +
    "It is the operator's move: name the signer in the configuration, or bring its record back with `sealstone signer export`. " +
    "If `sealstone signer import` was interrupted, run it again. " +
    "If this is a backup from before an export, use a later one, or an empty directory.";
  return new StoreError({ code: "foreign", message });
}

function unmarkedError(directory: string): StoreError {
  const message =
    `The data directory ${directory} records what its key has signed without a remote signer, and a signer may not know of that. Nothing was changed. ` +
    "It is the operator's move: move the record with `sealstone signer import`. If this is a backup from before that, use a later one, or an empty directory.";
  return new StoreError({ code: "foreign", message });
}
