/** CF23: the files of a real validator under the fault `diskError`. */

import { readFileSync } from "node:fs";
import t from "tap";
import { createRealFiles } from "../../../storage/files/real_files.ts";
import { createFailingFiles } from "../../../testnet/disk/failing_files.ts";

/** A file with the bytes 1, 2, 3. The sync of 2 has failed, and that of 3 has succeeded. It was renamed while it was open. */
function afterFailedSync(t, { reboot }) {
  const directory = t.testdir();
  const path = `${directory}/log`;
  let failure: { reboot: boolean } | undefined;
  const start = () => createFailingFiles(createRealFiles(), { directory, fails: () => failure });
  const files = start();
  const file = files.create(`${path}.tmp`);
  files.rename(`${path}.tmp`, path);
  for (const byte of [1, 2, 3]) {
    file.append([Uint8Array.of(byte)]);
    failure = byte === 2 ? { reboot } : undefined;
    if (byte === 2) t.throws(() => file.sync(), { code: "EIO", path });
    else file.sync();
  }
  t.same([...file.read(0, 9)], [1, 2, 3], "the page cache has all");
  file.close();
  return { path, start, bytes: () => [...readFileSync(path)] };
}

t.test("CF23: what a failed sync has lost is read by the next start, and by no later one", async (t) => {
  const { start, bytes } = afterFailedSync(t, { reboot: false });
  start();
  t.same(bytes(), [1, 2, 3]);
  start();
  t.same(bytes(), [1, 0, 3]);
});

t.test("CF23: with reboot, the next start does not read it", async (t) => {
  const { start, bytes } = afterFailedSync(t, { reboot: true });
  start();
  t.same(bytes(), [1, 0, 3]);
});

const REPAIRS = {
  "written again": (file) => file.writeAt(Uint8Array.of(2), 1),
  "cut off and appended": (file) => [file.truncate(1), file.append([Uint8Array.of(2, 3)])],
  "replaced by a copy": ({ path }, files) => {
    const copy = files.create(`${path}.tmp`);
    copy.append([files.readAll(path)]);
    copy.close();
    files.rename(`${path}.tmp`, path);
  },
};

for (const [name, repair] of Object.entries(REPAIRS)) {
  t.test(`CF23: bytes that are ${name} are not lost`, async (t) => {
    const { path, start, bytes } = afterFailedSync(t, { reboot: false });
    const files = start();
    const file = files.open(path);
    repair(file, files);
    file.close();
    start();
    t.same(bytes(), [1, 2, 3]);
  });
}

t.test("CF23: every kind of read and sync can fail", async (t) => {
  const directory = t.testdir({ log: "abc" });
  const [path, range] = [`${directory}/log`, { position: 0, length: 1 }];
  const asked = [];
  function fails(operation) {
    asked.push(operation);
    return { reboot: false };
  }
  const files = createFailingFiles(createRealFiles(), { directory, fails });
  const file = files.open(path);
  for (const call of [() => file.read(0, 1), () => files.readAll(path), () => files.readRange(path, range)])
    t.throws(call, { code: "EIO" });
  await t.rejects(files.readRangeLater(path, range), { code: "EIO" });
  t.throws(() => files.syncDirectory(directory), { code: "EIO" });
  await t.rejects(files.replace(path, []), { code: "EIO" });
  file.close();
  t.same(asked, ["read", "read", "read", "read", "sync", "sync"]);
});
