/** Where a validator with a full disk tries to write. A directory with the name of its probe file stands in for the full disk. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { waitForFreeSpace } from "../../../node/operator/free_space.ts";
import type { Logger } from "../../../node/operator/logger.ts";

t.test("waitForFreeSpace: given a file or the data directory itself, it probes the data directory and not its parent", async (t) => {
  const root = mkdtempSync(join(tmpdir(), "sealstone-room-"));
  t.teardown(() => rmSync(root, { recursive: true, force: true }));
  const directory = join(root, "data");
  mkdirSync(join(directory, "room.tmp"), { recursive: true });
  const rpc = { host: "127.0.0.1", port: 0, origins: [], history: false, dashboard: false };
  for (const path of [directory, join(directory, "journal")]) {
    const waiting = new AbortController();
    const log = { warn: () => undefined, error: () => waiting.abort() } as unknown as Logger;
    await waitForFreeSpace({ path, dataDirectory: directory, rpc, log, signal: waiting.signal });
    t.ok(waiting.signal.aborted, `it waited for ${path}`);
  }
});

t.test("waitForFreeSpace: it asks for space to write the journal and the ends of epochs anew", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-room-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  mkdirSync(join(directory, "room.tmp"));
  writeFileSync(join(directory, "journal-00000007.log"), new Uint8Array(5 * 2 ** 20));
  writeFileSync(join(directory, "boundaries"), new Uint8Array(2 * 2 ** 20));
  const rpc = { host: "127.0.0.1", port: 0, origins: [], history: false, dashboard: false };
  const waiting = new AbortController();
  const log = { warn: () => undefined, error: (message: string) => waiting.abort(message) } as unknown as Logger;
  await waitForFreeSpace({ path: directory, dataDirectory: directory, rpc, log, signal: waiting.signal });
  t.match(waiting.signal.reason, /free 8 MiB/);
});
