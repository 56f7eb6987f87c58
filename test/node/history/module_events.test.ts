/** The recorder of modules' events on a real file: replays, gaps, pruning, and a file that cannot be written. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { createModuleEventRecorder, keyOfEvents } from "../../../node/history/module_events.ts";
import { ModuleEvents } from "../../../storage/module_events.ts";
import { type ChainId, Height, TimestampMs } from "../../../types/ids.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t as field } from "../../../types/schema/index.ts";

const versionWith = (version: number, number: typeof field.u8) =>
  defineModule({ id: 9, name: "counter", version, events: { counted: { number: field.indexed(number) } } });
const [first, second] = [versionWith(1, field.u8), versionWith(2, field.u32)];
const chainId = "ab".repeat(32) as ChainId;

function recorderOn(t: Test, file: string, { isBroken = () => false, chain = chainId, oldest = () => 1 } = {}) {
  const warnings: unknown[] = [];
  let events: ModuleEvents | undefined;
  const open = (): ModuleEvents => {
    if (isBroken()) throw new Error("the file is locked");
    events = ModuleEvents.open({ file, chainId: chain });
    return events;
  };
  const log = { warn: (fields: unknown) => void warnings.push(fields) };
  const recorder = createModuleEventRecorder({ open, known: [first, second], oldestHeight: () => Height.of(oldest()), log });
  let isStopped = false;
  const stop = (): void => {
    if (!isStopped) recorder.stop();
    isStopped = true;
  };
  t.teardown(stop);
  const note = (height: number, numbers: readonly number[], api = first): void => {
    const payloadOf = (number: number) => Uint8Array.of(number, 0, 0, 0).subarray(0, api.events.counted.bytes);
    const emitted = numbers.map((number) => ({
      module: 9,
      version: api.version,
      event: 0,
      transaction: undefined,
      payload: payloadOf(number),
    }));
    recorder.note({ height: Height.of(height), timeMs: TimestampMs.of(height), events: emitted });
  };
  const positionsOf = (value: number): string => {
    const range = { fromHeight: Height.ZERO, before: { height: Height.of(1e9), index: 0 }, count: 100 };
    const found = recorder.find(keyOfEvents({ module: 9, event: second.events.counted, filter: { field: "number", value } }), range);
    return found.map(({ height, index }) => `${height}-${index}`).join();
  };
  return { recorder, note, positionsOf, stop, warnings, file: () => events as ModuleEvents };
}

t.test(
  "HK10: queued events are found, events survive a restart, replayed blocks add none, and a later version finds those of an earlier one",
  async (t) => {
    const file = join(t.testdir(), "events.sqlite");
    const before = recorderOn(t, file);
    t.notOk(existsSync(file), "no file before the first block");
    before.note(5, [1, 2, 1]);
    before.note(6, []);
    before.stop();
    const after = recorderOn(t, file);
    after.note(5, [1, 2, 1]);
    after.note(6, []);
    after.note(7, [1], second);
    t.equal(after.positionsOf(1), "7-0,5-2,5-0");
    t.strictSame([after.recorder.first, after.recorder.height], [5, 7]);
    after.stop();
    t.equal(recorderOn(t, file, { chain: "cd".repeat(32) as ChainId }).positionsOf(1), "", "the file of another chain is replaced");
  },
);

t.test("E34, HK7: pruning and a gap move the first height, and only pruning deletes rows", async (t) => {
  const { recorder, note, positionsOf, file } = recorderOn(t, join(t.testdir(), "events.sqlite"));
  for (let height = 1; height <= 40; height++) note(height, [height === 40 || height === 2 ? 1 : 0, ...Array(50).fill(2)]);
  t.equal(positionsOf(1), "40-0,2-0");
  const full = recorder.bytes;
  while (file().forgetSome(Height.of(39)));
  t.equal(positionsOf(1), "40-0");
  t.equal(recorder.first, 39);
  t.ok(recorder.bytes < full / 4);
  note(100, [1]);
  t.equal(positionsOf(1), "100-0");
  t.equal(recorder.first, 100);
  t.same(recorder.gaps, [{ history: "events", fromHeight: 41, toHeight: 99 }]);
  t.same([file().forgetSome(Height.of(39)), file().forgetSome(Height.of(40))], [false, true]);
});

t.test("a file that cannot be written stops no block: events wait up to a bound, and the history resumes after a gap", async (t) => {
  let isBroken = true;
  let oldest = 1;
  const options = { isBroken: () => isBroken, oldest: () => oldest };
  const { recorder, note, positionsOf, warnings } = recorderOn(t, join(t.testdir(), "events.sqlite"), options);
  note(1, Array(70_000).fill(1));
  note(2, [1]);
  recorder.flush();
  t.match(warnings, [{ history: "events", reason: "the file is locked" }]);
  isBroken = false;
  t.equal(positionsOf(1), "", "HK8: it is paused until the dropped block is pruned");
  oldest = 2;
  t.equal(positionsOf(1), "2-0");
  t.equal(recorder.first, 2);
});

t.test("E34: the file does not grow while events come faster than the timer writes them", async (t) => {
  let height = 0;
  const { recorder, note } = recorderOn(t, join(t.testdir(), "events.sqlite"), { oldest: () => Math.max(1, height - 40) });
  const bytesAfter = (blocks: number): number => {
    for (let count = 0; count < blocks; count++) note(++height, Array(20).fill(1));
    recorder.flush();
    return recorder.bytes;
  };
  const [early, , , , late] = Array.from({ length: 5 }, () => bytesAfter(40));
  t.equal(recorder.first, height - 40);
  t.ok(late < 2 * early, `${early} bytes, then ${late}`);
});
