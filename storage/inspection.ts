/** What a store holds, without changing it, and also while its node runs: everything that opening repairs is repaired in memory. */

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
  /** E24: by which a seat names it. */
  readonly store: StoreId;
  /** 0 while nothing is final. */
  readonly oldestHeight: Height;
  readonly finalHeight: Height;
  readonly executedHeight: Height;
  readonly snapshotHeights: readonly Height[];
  /** R17: the validator does not sign with it. */
  readonly stop: SigningStop | undefined;
  /** A copy that was made by `copyStore` has none, and opens only with signing stopped. */
  readonly hasCounter: boolean;
  readonly bytes: Readonly<Record<LogName, number>>;
  /** What the next start will mend: one sentence each. */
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
      // A running node has pruned, or written its journal anew, meanwhile.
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
        ...{ files: createMemoryChanges(files), directory, identity, counterFile: undefined },
        ...{ acceptMissingCounter: true, acceptOldCopy: false, verifiesAll, limits: STORE_LIMITS },
      });
    const parts = open(false);
    // Before the logs, which take longer than a running node keeps a snapshot.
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

/** Returns what a start would say of damaged ones. */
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
