/** E32: binds a restored backup to the key of a full node, whichever key made it. That key then finds a foreign store, so a takeover lets
 *  nobody sign. Any other store may be the only record of what its key has signed, and is left alone. */

import { trackFiles } from "./files/files.ts";
import { readIdentity, renewIdentity, type StoredIdentity } from "./files/identity_file.ts";
import { createMemoryChanges } from "./files/memory_changes.ts";
import { CounterFile, checkCounterOwner, readCounter } from "./logs/counter_file.ts";
import { Journal } from "./logs/journal.ts";
import { segmentsAmong } from "./logs/segment_header.ts";
import { COUNTER_FILE, type RecoveryOptions } from "./recovery.ts";

/** Call it under the store's lock, before its parts are opened. */
export function takeOverRestored(options: RecoveryOptions): void {
  const { files, directory, identity, counterFile } = options;
  const found = readIdentity(files, directory);
  if (found?.chainId !== identity.chainId || found.validatorKey === identity.validatorKey || !isRestored(options, found)) return;
  const taken = { ...found, validatorKey: identity.validatorKey, signerMark: undefined };
  if (counterFile !== undefined) {
    const reading = readCounter(files, counterFile);
    if (reading !== undefined) checkCounterOwner(reading, taken, counterFile);
  }
  // The identity is written last, so a start after a crash does all of this again.
  for (const path of [`${directory}/${COUNTER_FILE}`, ...(counterFile === undefined ? [] : [counterFile])])
    CounterFile.create(files, path, { identity: taken, counter: 0 }).close();
  renewIdentity(files, directory, taken);
}

/** R17: a restore leaves this stop in the journal, until the key signs with the store again. */
function isRestored({ files, directory, limits }: RecoveryOptions, { storeId }: StoredIdentity): boolean {
  if (segmentsAmong(files.list(directory), "journal").length === 0) return false;
  const tracked = trackFiles(files);
  try {
    const options = { files: createMemoryChanges(tracked.files), directory, storeId, journalBytesMax: limits.journalBytesMax };
    return Journal.open(options, 0, () => undefined).journal.live.stop?.kind === "store";
  } finally {
    tracked.closeAll();
  }
}
