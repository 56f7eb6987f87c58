/** Files of trace events: bounded, read in the order of time, and whole however the validator ends. */

import { appendFileSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t, { type Test } from "tap";
import type { TraceEvent } from "../../../chaos/trace/events.ts";
import { createTraceWriter, lacksBeginning, listTraceFiles } from "../../../testnet/trace/trace_files.ts";
import { createTraceReader } from "../../../testnet/trace/trace_reader.ts";
import { eventToText } from "../../../testnet/trace/trace_text.ts";

const eventAt = (atUs: number, validator: number): TraceEvent => ({ type: "snapshot", atUs, validator, height: atUs });
const EVER = Number.POSITIVE_INFINITY;

function directoriesFor(t: Test): readonly string[] {
  const directory = mkdtempSync(join(tmpdir(), "ss-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return ["v0", "v1"].map((name) => join(directory, name));
}

t.test(
  "createTraceReader: the trace events of all validators by time, up to the time that is asked for; what is read is retired",
  async (t) => {
    const directories = directoriesFor(t);
    const writers = directories.map((directory) => createTraceWriter(directory, { fileBytesMax: 200, filesMax: 100 }));
    const reader = createTraceReader(directories, { removesFiles: true });
    const notify = (atUs: number): void => writers[atUs % 2]?.write(eventToText(eventAt(atUs, atUs % 2)));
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
      directories.map((directory) => listTraceFiles(directory).length),
      [1, 1],
    );
    t.equal(reader.isWhole, true);
  },
);

t.test("CF16: a second reader misses nothing of the files that the first retires", async (t) => {
  const [directory = ""] = directoriesFor(t);
  const writer = createTraceWriter(directory, { fileBytesMax: 200, filesMax: 100 });
  const second = createTraceReader([directory], { removesFiles: false });
  const seen = [];
  const beforeRetiring = () => seen.push(...second.read(EVER));
  const events = Array.from({ length: 20 }, (_, index) => eventAt(index + 1, 0));
  for (const event of events) writer.write(eventToText(event));
  t.same([...createTraceReader([directory], { removesFiles: true, beforeRetiring }).read(EVER)], events);
  t.equal(listTraceFiles(directory).length, 1);
  t.same([...seen, ...second.read(EVER)], events);
});

t.test("DB8: the last 24 MiB of what is read stay, and the directory shows that earlier files are gone", async (t) => {
  const [directory = ""] = directoriesFor(t);
  const writer = createTraceWriter(directory, { fileBytesMax: 1, filesMax: 10 });
  const reader = createTraceReader([directory], { removesFiles: true, types: ["stopped"] });
  const writeAndRead = (files: number): readonly unknown[] => {
    for (let file = 0; file < files; file++) writer.write("x".repeat(10 * 1024 * 1024));
    return [[...reader.read(EVER)].length, lacksBeginning(directory), ...readdirSync(directory).sort()];
  };
  t.same(writeAndRead(2), [0, false, "1.1.read", "1.2.read", "1.3"]);
  t.same(writeAndRead(1), [0, true, "1.2.read", "1.3.read", "1.4", "cut"]);
});

t.test("createTraceReader: a killed validator has stopped when it starts again, and half a line of it is none", async (t) => {
  const directories = directoriesFor(t);
  const [directory = ""] = directories;
  const limits = { fileBytesMax: 1_000, filesMax: 10 };
  createTraceWriter(directory, limits).write(eventToText(eventAt(1, 0)));
  appendFileSync(join(directory, "1.1"), eventToText(eventAt(2, 0)).slice(0, 20));
  const second = createTraceWriter(directory, limits);
  t.equal(second.life, 2);
  second.write(eventToText(eventAt(3, 0)));
  t.match(
    [...createTraceReader(directories, { removesFiles: true }).read(EVER)],
    [eventAt(1, 0), { type: "stopped", atUs: 3, validator: 0 }, eventAt(3, 0)],
  );
});

t.test("createTraceReader: it has also stopped if the reader looks while the next life's file is still empty", async (t) => {
  const directories = directoriesFor(t);
  const [directory = ""] = directories;
  const limits = { fileBytesMax: 1_000, filesMax: 10 };
  const reader = createTraceReader(directories, { removesFiles: true });
  createTraceWriter(directory, limits).write(eventToText(eventAt(1, 0)));
  const second = createTraceWriter(directory, limits);
  t.same([...reader.read(EVER)], [eventAt(1, 0)]);
  second.write(eventToText(eventAt(3, 0)));
  t.match([...reader.read(EVER)], [{ type: "stopped", atUs: 3, validator: 0 }, eventAt(3, 0)]);
});

t.test("TN11: createTraceWriter: tells no more when nobody reads, and the reader knows", async (t) => {
  const directories = directoriesFor(t);
  const writer = createTraceWriter(directories[0] ?? "", { fileBytesMax: 100, filesMax: 3 });
  for (let atUs = 1; atUs <= 100; atUs++) writer.write(eventToText(eventAt(atUs, 0)));
  const reader = createTraceReader(directories, { removesFiles: true });
  t.equal(reader.isWhole, false);
  t.ok([...reader.read(EVER)].length < 20);
});

t.test("createTraceReader: selects an event by its type, wherever that stands among its fields", async (t) => {
  const directories = directoriesFor(t);
  const writer = createTraceWriter(directories[0] as string, { fileBytesMax: 1_000, filesMax: 2 });
  const entered = { atUs: 2, validator: 0, type: "enteredView", view: 1, by: "start", leader: 3 } as TraceEvent;
  for (const event of [eventAt(1, 0), entered]) writer.write(eventToText(event));
  t.same([...createTraceReader(directories, { types: ["enteredView"], removesFiles: false }).read(EVER)], [entered]);
});
