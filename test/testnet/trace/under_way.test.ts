/** A write that a killed process had under way is found by the next one, whichever write it was. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { openUnderWay } from "../../../testnet/trace/under_way.ts";

t.test("openUnderWay: each write stands alone in the file, and nothing when it is done", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-under-way-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const underWay = openUnderWay(directory);
  const text = (): string => readFileSync(join(directory, "under_way"), "utf8");
  for (const line of ["the first write", "the second", "a third one, longer than the first"]) {
    underWay.begin(line);
    t.equal(text(), line);
    underWay.end();
    t.equal(text(), "");
  }
});
