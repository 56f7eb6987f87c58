/** The options for opening a file store. */

import { type DurableWriteHook, type Files, hookFiles, trackFiles } from "./files/files.ts";
import { withReadErrors } from "./files/io_errors.ts";
import { createRealFiles } from "./files/real_files.ts";
import type { StoreIdentity } from "./interface.ts";
import { STORE_LIMITS, type StoreLimits } from "./limits.ts";
import type { RecoveryOptions, StoreParts } from "./recovery.ts";
import { openPartsFor, type SignerChoice } from "./signer_mark.ts";
import { takeOverRestored } from "./takeover.ts";

export interface FileStoreOptions extends SignerChoice {
  /** Created when it does not exist. One node per directory. */
  readonly directory: string;
  readonly identity: StoreIdentity;
  /** A second copy of the counter, on another disk or at least outside `directory`. It detects that the whole directory was deleted or
   *  restored from an old backup. */
  readonly counterFile?: string | undefined;
  /** The operator confirms that the directory was never restored from a copy, so missing counter files are written again. */
  readonly acceptMissingCounter?: boolean | undefined;
  /** Opens a store that is known to be an old copy, or to have been lost, with signing stopped (R17), instead of refusing it. */
  readonly acceptOldCopy?: boolean | undefined;
  /** E32: a restored backup of another key of this chain is bound to `identity`, instead of being refused. */
  readonly isFullNode?: boolean | undefined;
  /** What is verified at opening. tail (default): the last segment of each log and the headers of all. all: every byte. Reads verify
   *  their data in both cases. */
  readonly verify?: "tail" | "all" | undefined;
  /** Called right before and right after every change on disk; a test may kill the process in it. */
  readonly onDurableWrite?: DurableWriteHook | undefined;
  readonly files?: Files | undefined;
  readonly limits?: Partial<StoreLimits> | undefined;
}

/** Fills in the defaults. `closeAll` cleans up if opening fails halfway. */
export function recoveryOf(options: FileStoreOptions): {
  readonly recovery: RecoveryOptions;
  readonly openParts: () => StoreParts;
  readonly closeAll: () => void;
} {
  const base = withReadErrors(options.files ?? createRealFiles());
  const { files, closeAll } = trackFiles(options.onDurableWrite === undefined ? base : hookFiles(base, options.onDurableWrite));
  const { directory, identity, counterFile } = options;
  const recovery = {
    files,
    directory,
    identity,
    counterFile,
    acceptMissingCounter: options.acceptMissingCounter === true,
    acceptOldCopy: options.acceptOldCopy === true,
    verifiesAll: options.verify === "all",
    limits: { ...STORE_LIMITS, ...options.limits },
  };
  const openParts = (): StoreParts => {
    if (options.isFullNode === true) takeOverRestored(recovery);
    return openPartsFor(recovery, options);
  };
  return { recovery, openParts, closeAll };
}
