/** Runs one signer for the testnet. It starts when its folder arrives on standard input, and ends when that closes. Unlike
 *  `sealstone signer run`, it can be made to die between a write and its answer. */

import { existsSync, rmSync } from "node:fs";
import process from "node:process";
import { createInterface } from "node:readline";
import { inspect } from "node:util";
import { reportFailure } from "../../command/failure.ts";
import { readJournal } from "../../node/signer/journal.ts";
import { runSigner } from "../../node/signer/process.ts";
import { recordDirectoryOf } from "../../node/signer/record.ts";
import type { StartOptions } from "../../node/signer/start.ts";
import { type Files, hookFiles } from "../../storage/files/files.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { dyingFileOf } from "./layout.ts";

export function launchSigner(blobBytesOf: StartOptions["blobBytesOf"]): void {
  const lines = createInterface({ input: process.stdin });
  lines.once("line", (folder) => {
    const files = withDeath(createRealFiles(), folder);
    runSigner({ files, folder, blobBytesOf, acceptMissingCounter: false, passphraseFile: undefined, json: true }).then(
      (exitCode) => process.exit(exitCode),
      (error: unknown) => process.exit(reportFailure(error)),
    );
  });
  lines.once("close", () => process.kill(process.pid, "SIGTERM"));
}

/** A sync that only moves the floor has no answer, so the hook waits for one that changes the newest safety record. */
function withDeath(files: Files, folder: string): Files {
  let newest: string | undefined;
  return hookFiles(files, (_, label) => {
    if (!label.startsWith("after sync ") || !existsSync(dyingFileOf(folder))) return;
    const journal = readJournal(files, recordDirectoryOf(folder));
    const before = newest;
    newest = typeof journal === "string" ? undefined : inspect(journal.record.state.records.at(-1), { depth: 0 });
    if (before === undefined || before === newest) return;
    rmSync(dyingFileOf(folder));
    process.kill(process.pid, "SIGKILL");
  });
}
