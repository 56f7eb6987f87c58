/** A file that is replaced keeps its owner, and a replacement that fails leaves nothing behind. */

import fs from "node:fs";
import os from "node:os";
import process from "node:process";
import t, { type Test } from "tap";
import { hookFiles, replaceNow } from "../../storage/files/files.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";

function withFile(t: Test) {
  const directory = fs.mkdtempSync(`${os.tmpdir()}/sealstone-replace-`);
  t.teardown(() => fs.rmSync(directory, { recursive: true, force: true }));
  fs.writeFileSync(`${directory}/file`, "old");
  return { directory, name: "file", bytes: new TextEncoder().encode("new"), path: `${directory}/file` };
}

t.test("replaceNow: a failure leaves the old file and no temporary one", async (t) => {
  for (const step of ["append", "sync", "rename"]) {
    const given = withFile(t);
    const files = hookFiles(createRealFiles(), (_, label) => {
      if (label === `before ${step} file`) throw new Error("no space");
    });
    t.throws(() => replaceNow(files, given), /no space/);
    t.strictSame([fs.readdirSync(given.directory), fs.readFileSync(given.path, "utf8")], [["file"], "old"], step);
  }
});

t.test("replaceNow: the new file has the owner of the old one", { skip: process.getuid?.() !== 0 && "needs root" }, async (t) => {
  const given = withFile(t);
  fs.chownSync(given.path, 1_234, 2_345);
  replaceNow(createRealFiles(), given);
  const { uid, gid } = fs.statSync(given.path);
  t.strictSame([uid, gid, fs.readFileSync(given.path, "utf8")], [1_234, 2_345, "new"]);
});
