/** What a store holds, without changing it, and also while its node runs: everything that opening repairs is repaired in memory. */

import { toHex } from "../types/bytes.ts";
import type { ChainId, Height, StoreId } from "../types/ids.ts";
import type { SigningStop } from "../types/signing_stop.ts";
import { StoreError } from "./errors.ts";
import { trackFiles } from "./files.ts";
import { readIdentity } from "./identity_file.ts";
import { STORE_LIMITS } from "./limits.ts";
import { createMemoryChanges } from "./memory_changes.ts";
import { createRealFiles } from "./real_files.ts";
import { openParts } from "./recovery.ts";
import { LOG_KINDS, type LogName, segmentName, segmentsAmong } from "./segment_header.ts";
import { snapshotHeightsAmong } from "./snapshots.ts";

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

/** `checksAll`: reads every byte of every log. Throws StoreError for what no start would accept. */
export function inspectStore(directory: string, { checksAll }: { readonly checksAll: boolean }): StoreSummary {
  for (let attempt = 1; ; attempt++) {
    try {
      return inspect(directory, checksAll);
    } catch (error) {
      // A running node has written its journal anew meanwhile.
      const isGone = error instanceof Error && "code" in error && error.code === "ENOENT";
      if (!isGone || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

const ATTEMPTS_MAX = 5;

function inspect(directory: string, checksAll: boolean): StoreSummary {
  const { files, closeAll } = trackFiles(createRealFiles({ isReadOnly: true }));
  try {
    const identity = readIdentity(files, directory);
    if (identity === undefined) throw noStoreError(directory);
    const names = files.list(directory);
    const bytesOf = (log: LogName): number => {
      const sizes = segmentsAmong(names, log).map((segment) => files.open(`${directory}/${segmentName(log, segment)}`).size);
      return sizes.reduce((sum, size) => sum + size, 0);
    };
    const bytes = Object.fromEntries(Object.keys(LOG_KINDS).map((log) => [log, bytesOf(log as LogName)])) as Record<LogName, number>;
    const parts = openParts({
      files: createMemoryChanges(files),
      directory,
      identity,
      counterFile: undefined,
      acceptMissingCounter: true,
      acceptOldCopy: false,
      verifiesAll: checksAll,
      limits: STORE_LIMITS,
    });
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
      repairs: parts.repairs,
    };
  } finally {
    closeAll();
  }
}

export function noStoreError(directory: string): StoreError {
  const message = `There is no store in ${directory}. It is the operator's move: name the dataDirectory of a validator, or a copy of one.`;
  return new StoreError({ code: "invalidCall", message });
}
