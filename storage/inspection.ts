/** Inspects a store without changing it, even while its node runs. Any repairs that opening makes happen only in memory. */

import { toHex } from "../types/bytes.ts";
import type { ChainId, Height, StoreId } from "../types/ids.ts";
import type { SigningStop } from "../types/votes/signing_stop.ts";
import { checkContents } from "./backup_contents.ts";
import { corruptError, StoreError } from "./errors.ts";
import { type Files, trackFiles } from "./files/files.ts";
import { holdLogs } from "./files/held_files.ts";
import { readIdentity } from "./files/identity_file.ts";
import { createMemoryChanges } from "./files/memory_changes.ts";
import { createRealFiles } from "./files/real_files.ts";
import { STORE_LIMITS } from "./limits.ts";
import { LOG_KINDS, type LogName, segmentName, segmentsAmong } from "./logs/segment_header.ts";
import { openParts, type StoreParts } from "./recovery.ts";
import { Snapshots, snapshotHeightsAmong } from "./snapshots/snapshots.ts";

export interface StoreSummary {
  readonly chainId: ChainId;
  readonly validatorKey: string;
  /** E24: the id by which the validator set names this store. */
  readonly store: StoreId;
  /** 0 while nothing is final. */
  readonly oldestHeight: Height;
  readonly finalHeight: Height;
  readonly executedHeight: Height;
  readonly snapshotHeights: readonly Height[];
  /** R17: set if the validator has stopped signing with this store. */
  readonly stop: SigningStop | undefined;
  /** A copy made by `copyStore` has no counter, and opens only with signing stopped. */
  readonly hasCounter: boolean;
  readonly bytes: Readonly<Record<LogName, number>>;
  /** A message for each repair that the next start will make. */
  readonly repairs: readonly string[];
}

/** `checksAll`: reads every byte of every log, and the snapshot that a start would use. Throws StoreError for what no start would accept,
 *  and with `checksAll` for a backup that is incomplete. */
export function inspectStore(directory: string, options: { readonly checksAll: boolean; readonly files?: Files }): StoreSummary {
  const { checksAll, files = createRealFiles({ isReadOnly: true }) } = options;
  for (let attempt = 1; ; attempt++) {
    try {
      return inspect(files, directory, checksAll);
    } catch (error) {
      // A running node has pruned a file, or rotated its journal, in the meantime.
      const isGone = error instanceof Error && "code" in error && error.code === "ENOENT";
      if (!isGone || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

const ATTEMPTS_MAX = 5;

function inspect(given: Files, directory: string, checksAll: boolean): StoreSummary {
  const tracked = trackFiles(given);
  try {
    const identity = readIdentity(given, directory);
    if (identity === undefined) throw noStoreError(directory);
    if (checksAll) checkContents(given, directory, identity);
    const files = holdLogs(tracked.files, directory);
    const names = files.list(directory);
    const bytesOf = (log: LogName): number => {
      const sizes = segmentsAmong(names, log).map((segment) => files.open(`${directory}/${segmentName(log, segment)}`).size);
      return sizes.reduce((sum, size) => sum + size, 0);
    };
    const bytes = Object.fromEntries(Object.keys(LOG_KINDS).map((log) => [log, bytesOf(log as LogName)])) as Record<LogName, number>;
    const open = (verifiesAll: boolean): StoreParts =>
      openParts({
        files: createMemoryChanges(files),
        directory,
        identity,
        counterFile: undefined,
        acceptMissingCounter: true,
        acceptOldCopy: false,
        verifiesAll,
        limits: STORE_LIMITS,
      });
    const parts = open(false);
    // Snapshots are checked first, because reading the logs takes longer than a running node keeps a snapshot.
    const setAside = checksAll ? checkSnapshots(createMemoryChanges(files), directory, parts) : [];
    if (checksAll) open(true);
    const { live } = parts.journal;
    return {
      chainId: identity.chainId,
      validatorKey: identity.validatorKey,
      store: toHex(identity.signingId ?? identity.storeId),
      oldestHeight: live.oldestHeight,
      finalHeight: live.finalHeight,
      executedHeight: parts.operations.lastHeight,
      snapshotHeights: snapshotHeightsAmong(files.list(`${directory}/snapshots`)),
      stop: live.stop,
      hasCounter: names.includes("counter"),
      bytes,
      repairs: [...parts.repairs, ...setAside],
    };
  } finally {
    tracked.closeAll();
  }
}

/** Returns the messages that a start would log for damaged snapshots. */
function checkSnapshots(files: Files, directory: string, { journal, operations }: StoreParts): readonly string[] {
  const { beginning } = journal.live;
  const executed = Math.max(operations.lastHeight, beginning?.origin?.height ?? 0);
  const { snapshot, repairs } = new Snapshots(files, { directory, limits: STORE_LIMITS, beginning }).load(() => true, executed);
  if (beginning === undefined || (snapshot !== undefined && snapshot.height >= beginning.height - 1)) return repairs;
  throw corruptError(`The history begins with height ${beginning.height}, and no snapshot is whole from which the state could be made.`);
}

export function noStoreError(directory: string): StoreError {
  const message = `There is no store in ${directory}. It is the operator's move: name the dataDirectory of a validator, or a copy of one.`;
  return new StoreError({ code: "invalidCall", message });
}
