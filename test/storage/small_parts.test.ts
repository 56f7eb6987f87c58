/** Repeated bytes, the body of a replay, and loose chunks of snapshots. */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { ByteWriter } from "../../storage/files/byte_io.ts";
import { decodeReplayBlocks } from "../../storage/logs/replay_codec.ts";
import { LooseParts, nameOfLoose } from "../../storage/snapshots/loose_parts.ts";

/** SHA-256 of "abc", from FIPS 180. */
const ABC = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
const OTHER = "0".repeat(64);

t.test("ByteWriter.repeat: appends the bytes that end `gap` before the end, also when its buffer must grow", async (t) => {
  const writer = new ByteWriter(5).bytes(Uint8Array.of(1, 2, 3, 4, 5));
  t.strictSame([...writer.repeat({ length: 2, gap: 1 }).repeat({ length: 3, gap: 0 }).finish()], [1, 2, 3, 4, 5, 3, 4, 5, 3, 4]);
});

t.test("decodeReplayBlocks: an empty body has no blocks, and a cut or meaningless one is refused", async (t) => {
  t.strictSame(decodeReplayBlocks(new Uint8Array(0)), []);
  const meaningless = new ByteWriter(10).u32(1).bytes(Uint8Array.of(9)).u32(1).bytes(Uint8Array.of(9)).finish();
  for (let length = 1; length <= meaningless.length; length++) t.equal(decodeReplayBlocks(meaningless.slice(0, length)), undefined);
});

t.test("LooseParts: a chunk counts only under its hash, and a damaged or discarded file is removed", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-loose-"));
  t.teardown(() => rmSync(directory, { recursive: true }));
  for (const name of [ABC, OTHER, `${ABC}.part`]) writeFileSync(join(directory, name), "abc");
  const readAll = (path) => (existsSync(path) ? readFileSync(path) : undefined);
  const parts = new LooseParts({ readAll, exists: existsSync, remove: rmSync, discard: async (path) => rmSync(path) }, directory);
  parts.notice(readdirSync(directory));
  t.strictSame([String(parts.bareChunk(ABC)), parts.bareChunk(OTHER), nameOfLoose(`${ABC}.part`)], ["abc", undefined, ABC]);
  t.strictSame([parts.has(ABC), parts.part(ABC), parts.has(ABC)], [true, undefined, false]);
  await parts.discard(OTHER);
  t.strictSame([parts.all, readdirSync(directory)], [[ABC], [ABC]]);
});
