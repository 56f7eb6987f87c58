/** What the store's files do on a real disk, where the simulated one cannot show it. */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import t from "tap";
import { createRealFiles } from "../../storage/files/real_files.ts";

t.test("readRange: a length or position beyond the file's end allocates no more than the file holds", async (t) => {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-files-"));
  t.teardown(() => fs.rmSync(root, { recursive: true, force: true }));
  const file = path.join(root, "pack");
  fs.writeFileSync(file, Uint8Array.of(1, 2, 3));
  const files = createRealFiles();
  for (const read of [files.readRange, files.readRangeLater]) {
    const bytes = await read(file, { position: 1, length: 2 ** 32 - 1 });
    t.strictSame([...bytes], [2, 3]);
    t.equal(bytes.buffer.byteLength, 2);
    t.equal((await read(file, { position: 2 ** 40, length: 9 })).length, 0);
  }
});
