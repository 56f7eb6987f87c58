/** E28: a state whose pages are put together only when they are written, on real files. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import t from "tap";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { STORE_LIMITS } from "../../storage/limits.ts";
import { nameOfBytes, Snapshots } from "../../storage/snapshots/snapshots.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { snapshotOf } from "./fixtures.ts";

t.test("E28: save: deferred chunks go through one buffer, each once, and those that are there already are not read", async (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), "sealstone-deferred-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const open = (): Snapshots => new Snapshots(createRealFiles(), { directory, limits: { ...STORE_LIMITS, packBytes: 4_000 } });
  const pages = Array.from({ length: 40 }, (_, page) => new Uint8Array(1_001).fill(page));
  const targets: Uint8Array[] = [];
  const chunks = pages.map((bytes) => ({
    length: bytes.length,
    copyTo(target: Uint8Array) {
      targets.push(target);
      target.set(bytes);
    },
  }));
  const [snapshots, names] = [open(), pages.map(nameOfBytes)];
  for (const height of [1, 2]) await snapshots.save({ ...snapshotOf(height), chunks, names });
  t.equal(targets.length, pages.length);
  t.equal(new Set(targets.map(({ buffer }) => buffer)).size, 1);
  t.ok(targets.every(({ byteOffset }) => byteOffset % 8 === 0));
  t.same(
    open()
      .load(() => true)
      .snapshot?.chunks.map(bytesOfChunk)
      .map(nameOfBytes),
    names,
  );
});
