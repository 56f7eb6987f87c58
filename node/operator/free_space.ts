/** Waits for free disk space. Meanwhile the validator keeps its RPC address, serves and signs nothing, and responds to every request with
 *  the reason. */

import { open, readdir, rm, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Hono } from "hono";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { describeDisk, FREE_SPACE_MIB_MIN, fullDiskOf, PROBE_FILE } from "../../storage/files/full_disk.ts";
import { BOUNDARY_FILE } from "../../storage/logs/boundary_log.ts";
import { segmentName, segmentsAmong } from "../../storage/logs/segment_header.ts";
import type { NodeConfig } from "../config/config.ts";
import { failureResponse } from "../rpc/http/errors.ts";
import { startRpcServer } from "../rpc/http/server.ts";
import type { Logger } from "./logger.ts";
import { socketBudget } from "./open_files.ts";

const MIB = 2 ** 20;
const LOOK_INTERVAL_MS = 1_000;
const REMIND_INTERVAL_MS = 60_000;

export async function waitForFreeSpace(options: {
  /** The file whose write failed, or the data directory if the system named no file. */
  readonly path: string;
  readonly dataDirectory: string;
  readonly rpc: NodeConfig["rpc"];
  readonly log: Logger;
  /** Ends the wait. */
  readonly signal: AbortSignal;
}): Promise<void> {
  const { path, rpc, log, signal } = options;
  // A data directory is often a mount point, and its parent is on another disk.
  const directory = (await stat(path).catch(() => undefined))?.isDirectory() === true ? path : dirname(path);
  const freeSpaceMib = await freeSpaceMibFor(options.dataDirectory);
  const message = (): string =>
    `${describeDisk(path)}, or a quota on it, is full: nothing is signed or served; free ${freeSpaceMib} MiB, and this node goes on by itself`;
  const app = new Hono();
  app.all("*", () =>
    failureResponse({ status: 503, code: "diskFull", message: message(), canRetry: true, advice: "ask another validator meanwhile" }),
  );
  const server = await startRpcServer({ app, ...rpc, connectionsMax: socketBudget([]).rpcConnectionsMax }).catch((error: unknown) => {
    log.warn({ reason: messageOf(error) }, "the reason is not shown over RPC");
    return undefined;
  });
  try {
    for (let waitedMs = 0; !signal.aborted && (await tryFreeSpace(directory, freeSpaceMib)) !== undefined; waitedMs += LOOK_INTERVAL_MS) {
      if (waitedMs % REMIND_INTERVAL_MS === 0) log.error(message());
      await sleep(LOOK_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    }
  } finally {
    await server?.stop();
  }
}

/** Fails early, since a start on a full disk would end at its first write. Throws CommandFailure "environment". */
export async function requireFreeSpace(directory: string): Promise<void> {
  const freeSpaceMib = await freeSpaceMibFor(directory);
  const failure = await tryFreeSpace(directory, freeSpaceMib);
  if (fullDiskOf(failure)?.isWorthWaiting !== true) return;
  const what = `${describeDisk(directory)}, or a quota on it, is full: the data directory ${directory} needs ${freeSpaceMib} MiB to start`;
  throw new CommandFailure("environment", `${what}; free them and start again: nothing else is to be done`, { cause: failure });
}

/** V10: opening the store rewrites the journal and the epoch boundaries. One more MiB is for the first saves. */
async function freeSpaceMibFor(dataDirectory: string): Promise<number> {
  const journals = segmentsAmong(await readdir(dataDirectory).catch(() => []), "journal").slice(-1);
  let bytes = 0;
  for (const name of [...journals.map((segment) => segmentName("journal", segment)), BOUNDARY_FILE])
    bytes += (await stat(`${dataDirectory}/${name}`).catch(() => undefined))?.size ?? 0;
  return Math.max(FREE_SPACE_MIB_MIN, Math.ceil(bytes / MIB) + 1);
}

/** Tests free space by writing, so that quotas and reserved blocks count too. Returns the error, if any. */
async function tryFreeSpace(directory: string, freeSpaceMib: number): Promise<unknown> {
  const path = `${directory}/${PROBE_FILE}`;
  try {
    const file = await open(path, "w", 0o600);
    try {
      await file.writeFile(new Uint8Array(freeSpaceMib * MIB));
      await file.datasync();
    } finally {
      await file.close();
    }
    return undefined;
  } catch (error) {
    return error;
  } finally {
    await rm(path, { force: true }).catch(() => undefined);
  }
}
