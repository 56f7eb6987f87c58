/** KN1: a node's data directory is ext4 on a loop device, whose image is in memory. KN6: the image holds what the kernel has written to the
 *  device, and lacks what is only in its page cache. So a copy of it is what a power cut leaves. */

import { createHash } from "node:crypto";
import { chmodSync, createReadStream, mkdirSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { basename, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { CommandFailure } from "../../command/failure.ts";
import { LOST_AND_FOUND } from "../../storage/copying.ts";
import { emptyDisk } from "../disk/small_disk.ts";
import { runSlowTool, runTool } from "./tools.ts";

export interface KernelDisk {
  /** Discards what was not synced. No process may use the disk. Resolves with the number of files that differ afterwards. */
  losePageCache(): Promise<number>;
  /** Replaces the disk by a plain directory with its files, which a failed run keeps. */
  close(): void;
}

const DISK_BYTES = 2 ** 30;
const COPIES_MAX = 50;
const COPY_INTERVAL_MS = 20;

export function createKernelDisk({ image, directory }: { readonly image: string; readonly directory: string }): KernelDisk {
  // The loop device detaches itself when it is unmounted.
  const mount = (): void => void runTool(["mount", "-n", "-t", "ext4", "-o", "loop,noinit_itable", image, directory]);
  const unmount = (): void => void runTool(["umount", "-n", directory]);
  writeFileSync(image, "");
  truncateSync(image, DISK_BYTES);
  runTool(["mkfs.ext4", "-q", "-b", "4096", "-m", "0", "-E", "lazy_itable_init=1,lazy_journal_init=1", image]);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  mount();
  rmSync(join(directory, LOST_AND_FOUND), { recursive: true });
  chmodSync(directory, 0o700);
  runTool(["sync", "-f", directory]);

  return {
    async losePageCache() {
      const copy = `${image}.copy`;
      await copyAtRest({ image, copy, device: deviceOf(directory) });
      const cached = await digestsOf(directory);
      unmount();
      renameSync(copy, image);
      mount();
      const left = await digestsOf(directory);
      return [...new Set([...cached.keys(), ...left.keys()])].filter((file) => cached.get(file) !== left.get(file)).length;
    },
    close() {
      const files = `${directory}.files`;
      emptyDisk(directory);
      runTool(["cp", "-a", directory, files]);
      unmount();
      rmSync(image);
      renameSync(files, directory);
    },
  };
}

/** A copy during which the kernel wrote would mix two states, which no power cut does. It is made again. */
async function copyAtRest({ image, copy, device }: Readonly<Record<"image" | "copy" | "device", string>>): Promise<void> {
  for (let copies = 0; copies < COPIES_MAX; copies++) {
    const before = writesOf(device);
    await runSlowTool(["cp", "--sparse=always", image, copy]);
    if (before !== undefined && before === writesOf(device)) return;
    await pause(COPY_INTERVAL_MS);
  }
  throw new CommandFailure("environment", `--kernel: the kernel does not stop writing to ${device}`);
}

/** The writes that the device has completed. Undefined while a request is in flight. */
function writesOf(device: string): string | undefined {
  const fields = readFileSync(`/sys/block/${device}/stat`, "utf8").trim().split(/\s+/);
  return fields[8] === "0" ? fields[4] : undefined;
}

const deviceOf = (directory: string): string => basename(runTool(["findmnt", "-n", "-o", "SOURCE", "--mountpoint", directory]).trim());

async function digestsOf(directory: string): Promise<ReadonlyMap<string, string>> {
  // The ballast of an earlier full disk is no write of the node, and its removal may be among what is lost.
  emptyDisk(directory);
  const digests = new Map<string, string>();
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    const hash = createHash("sha256");
    for await (const chunk of createReadStream(path)) hash.update(chunk as Uint8Array);
    digests.set(path, hash.digest("hex"));
  }
  return digests;
}
