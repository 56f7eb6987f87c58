/** A validator process whose store finds no room from its tenth save on: `full_disk_validator.ts CONFIG DISK`. There is room again as soon as
 *  the directory DISK exists. */

import { existsSync } from "node:fs";
import process from "node:process";
import { PRODUCTION_PARTS } from "../../node/node.ts";
import { runValidator } from "../../node/operator/validator_process.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { MODULES } from "./modules.ts";

const [configFile, disk] = process.argv.slice(2);
if (configFile === undefined || disk === undefined) throw new Error("usage: full_disk_validator.ts CONFIG DISK");

let frames = 0;

function onDurableWrite(_ordinal: number, label: string): void {
  if (!label.startsWith("before append journal") || existsSync(disk as string)) return;
  frames += 1;
  if (frames > 10) throw Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC", path: `${disk}/journal` });
}

process.exit(
  await runValidator({
    modules: MODULES,
    configFile,
    passphraseFile: undefined,
    acceptMissingCounter: false,
    resumeSigning: false,
    parts: { ...PRODUCTION_PARTS, openStore: (options) => openFileStore({ ...options, files: createRealFiles(), onDurableWrite }) },
  }),
);
