/** Keeps the store's locks in a process that also runs the user's code, whose reads of a lock file would release them (EN4). */

import { CommandFailure, messageOf } from "../../command/failure.ts";
import type { FileLock } from "../../storage/files/files.ts";
import { createRealFiles, takeFileLock } from "../../storage/files/real_files.ts";
import type { OpenStore } from "../machine/recovery_start.ts";

/** Less than another node needs from taking the lock to its first signature. A renewal takes some 30 µs. */
const RENEW_MS = 100;

export function withRenewedLocks(openStore: OpenStore): OpenStore {
  return (options) => openStore({ ...options, files: { ...(options.files ?? createRealFiles()), lock: takeRenewedLock } });
}

function takeRenewedLock(path: string): FileLock | undefined {
  const lock = takeFileLock(path);
  if (lock === undefined) return undefined;
  const timer = setInterval(() => {
    try {
      lock.renew();
    } catch (cause) {
      clearInterval(timer);
      const advice = "let only one process run this node, and keep your program from opening that file";
      // An unhandled error ends the node with the error's exit code (EN2).
      throw new CommandFailure("environment", `the node has lost its lock ${path} (${messageOf(cause)}); ${advice}`, { cause });
    }
  }, RENEW_MS);
  return {
    release() {
      clearInterval(timer);
      lock.release();
    },
  };
}
