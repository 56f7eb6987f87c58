/** Files of facts: bounded, read in the order of time, and whole however the validator ends. */

import { appendFileSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t, { type Test } from "tap";
import type { Fact } from "../../../simulator/trace/facts.ts";
import { createFactWriter } from "../../../testnet/facts/fact_files.ts";
import { createFactReader } from "../../../testnet/facts/fact_reader.ts";
import { factToText } from "../../../testnet/facts/fact_text.ts";

const factAt = (atUs: number, validator: number): Fact => ({ type: "snapshot", atUs, validator, height: atUs });
const EVER = Number.POSITIVE_INFINITY;

function directoriesFor(t: Test): readonly string[] {
  const directory = mkdtempSync(join(tmpdir(), "ss-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return ["v0", "v1"].map((name) => join(directory, name));
}

t.test("createFactReader: the facts of all validators by time, up to the time that is asked for; what is read is removed", async (t) => {
  const directories = directoriesFor(t);
  const writers = directories.map((directory) => createFactWriter(directory, { fileBytesMax: 200, filesMax: 100 }));
  const reader = createFactReader(directories, { removesFiles: true });
  const notify = (atUs: number): void => writers[atUs % 2]?.write(factToText(factAt(atUs, atUs % 2)));
  for (let atUs = 1; atUs <= 20; atUs++) notify(atUs);
  t.same(
    [...reader.read(15)].map(({ atUs }) => atUs),
    Array.from({ length: 15 }, (_, index) => index + 1),
  );
  for (let atUs = 21; atUs <= 40; atUs++) notify(atUs);
  t.same(
    [...reader.read(EVER)].map(({ atUs }) => atUs),
    Array.from({ length: 25 }, (_, index) => index + 16),
  );
  t.same(
    directories.map((directory) => readdirSync(directory).length),
    [1, 1],
  );
  t.equal(reader.isWhole, true);
});

t.test("createFactReader: a killed validator has stopped when it starts again, and half a line of it is none", async (t) => {
  const directories = directoriesFor(t);
  const [directory = ""] = directories;
  const limits = { fileBytesMax: 1_000, filesMax: 10 };
  createFactWriter(directory, limits).write(factToText(factAt(1, 0)));
  appendFileSync(join(directory, "1.1"), factToText(factAt(2, 0)).slice(0, 20));
  const second = createFactWriter(directory, limits);
  t.equal(second.life, 2);
  second.write(factToText(factAt(3, 0)));
  t.match(
    [...createFactReader(directories, { removesFiles: true }).read(EVER)],
    [factAt(1, 0), { type: "stopped", atUs: 3, validator: 0 }, factAt(3, 0)],
  );
});

t.test("TN11: createFactWriter: tells no more when nobody reads, and the reader knows", async (t) => {
  const directories = directoriesFor(t);
  const writer = createFactWriter(directories[0] ?? "", { fileBytesMax: 100, filesMax: 3 });
  for (let atUs = 1; atUs <= 100; atUs++) writer.write(factToText(factAt(atUs, 0)));
  const reader = createFactReader(directories, { removesFiles: true });
  t.equal(reader.isWhole, false);
  t.ok([...reader.read(EVER)].length < 20);
});
