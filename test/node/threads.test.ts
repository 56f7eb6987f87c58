/** A part behaves the same on the main thread and on its own. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pino } from "pino";
import t from "tap";
import { MODULES } from "../../modules/index.ts";
import { LOG_WAITING_BYTES_MAX } from "../../node/limits.ts";
import { withApplication } from "../../node/modules/application_file.ts";
import { defaultThreads, defaultVerifiers } from "../../node/threads/count.ts";
import { createThreads } from "../../node/threads/threads.ts";
import { fullDiskOf } from "../../storage/files/full_disk.ts";
import { createFolder } from "../applications/folder.ts";
import { echo } from "../support/echo_thread.ts";
import { SHOP_FILE } from "../support/shop_chain.ts";

const program = new URL("../support/echo_thread.ts", import.meta.url);

function open(t, { count = 3, setup = "plain", modules = [] } = {}) {
  const lines = [];
  const threads = createThreads({ count, modules, program, log: pino({}, { write: (line) => lines.push(JSON.parse(line)) }) });
  const part = threads.start({ name: "history", part: echo, setup, bytesMax: 1e6 });
  t.teardown(part.stop);
  const received = [];
  part.port.listen((message) => received.push(message));
  async function receive(length) {
    while (received.length < length) await new Promise((resolve) => setTimeout(resolve, 5));
    return received.splice(0);
  }
  return { ...part, threads, lines, receive, received };
}

t.test("TH1: the defaults follow the cores", async (t) => {
  t.same([1, 2, 3, 4, 64].map(defaultThreads), [0, 0, 1, 3, 3]);
  t.same([1, 2, 8, 16, 64].map(defaultVerifiers), [1, 1, 4, 8, 8]);
});

for (const count of [0, 3]) {
  t.test(`TH2, TH5: with ${count} threads, a full queue refuses, then has room, and keeps the order`, async (t) => {
    const { port, started, receive, threads, stop, lines } = open(t, { count });
    await started;
    const gate = new Int32Array(new SharedArrayBuffer(4));
    port.send(gate);
    t.same(
      [1, 2, 3].map((number) => port.trySend(number, { bytes: 6e5 })),
      [true, true, false],
    );
    t.throws(() => port.send(3), /"history" between two threads is full/);
    if (count > 0) t.equal(port.blockUntil("room", 10), false);
    const room = port.room();
    Atomics.store(gate, 0, 1);
    Atomics.notify(gate, 0);
    await room;
    t.same(await receive(2), [1, 2]);
    const numbers = Array.from({ length: 2_000 }, (_, index) => index);
    for (const number of numbers) {
      port.send(number);
      if (number % 7 === 0) port.poll();
      if (number % 50 === 0) await new Promise(setImmediate);
    }
    t.ok(port.blockUntil("handled", 60_000));
    t.same(await receive(numbers.length), numbers);
    t.same(
      threads.busySeconds().flatMap(([name, seconds]) => (seconds > 0 ? [name] : [])),
      count === 0 ? ["main"] : ["main", "history"],
    );
    await stop();
    t.match(lines, [{ level: 40, msg: "stopped", setup: "plain" }]);
  });

  t.test(`TH3: with ${count} threads, an expected failure keeps its exit code and cause`, async (t) => {
    await t.rejects(open(t, { count, setup: "refuse" }).started, { message: "refused", exitCode: 1 });
    const { port, threads } = open(t, { count });
    port.send("full");
    t.equal((await threads.failed).exitCode, 2);
    t.ok(fullDiskOf(await threads.failed));
  });
}

t.test("TH2: a thread that waits finds every response by polling, also in the turn in which an earlier one arrives", async (t) => {
  const { port, started, received } = open(t);
  await started;
  const missed = [];
  for (let round = 0; round < 300; round++) {
    port.send("earlier");
    port.blockUntil("handled", 60_000);
    await (round % 2 === 0 ? Promise.resolve() : new Promise(setImmediate));
    port.send(round);
    port.blockUntil("handled", 60_000);
    port.poll();
    if (received.splice(0).join() !== `earlier,${round}`) missed.push(round);
  }
  t.same(missed, []);
});

for (const how of ["throw", "reject", "exit"]) {
  t.test(`TH3: a thread that dies by ${how} is named`, async (t) => {
    const { port, threads, started } = open(t);
    await started;
    port.send(how);
    t.match(await threads.failed, { exitCode: 127, message: /^the history thread died: (broken|exit code \d)/ });
  });
}

t.test("TH4: a thread loads the list with the application, and names a module that it cannot load", async (t) => {
  const modules = await withApplication(MODULES, SHOP_FILE);
  const { port, receive } = open(t, { modules });
  port.send("modules");
  t.same(await receive(1), [modules.map(({ api }) => api.name)]);
  const other = open(t, { modules: [{ api: { name: "tips", id: 200, version: 1 } }] });
  other.port.send("modules");
  t.match((await other.threads.failed).message, /cannot load the module tips/);
});

t.test("TH2: log lines that a full queue loses are counted", async (t) => {
  const { port, started, lines } = open(t);
  await started;
  const count = Math.ceil(LOG_WAITING_BYTES_MAX / 100_000) + 5;
  port.send({ lines: count });
  t.ok(port.blockUntil("handled", 60_000));
  while (lines.at(-1)?.lostLines === undefined) await new Promise((resolve) => setTimeout(resolve, 20));
  t.match(lines.pop(), { thread: "history", lostLines: count - lines.length });
});

t.test("TH4: no thread starts with an application that was replaced while the process ran", async (t) => {
  const file = join(createFolder(t).path, "application.ts");
  const modules = [{ api: {}, file }];
  writeFileSync(file, "// first");
  await open(t, { modules }).started;
  writeFileSync(file, "// second");
  await t.rejects(open(t, { modules }).started, { exitCode: 2, message: /application.ts has changed .* start the node again/ });
});
