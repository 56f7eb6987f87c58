/** What `npm run coverage` selects and prints. */

import t from "tap";
import { describeFolders, testsOfFolder } from "../../../scripts/gate/coverage.ts";

t.test("testsOfFolder: the mirrored folder, or a module's own", async (t) => {
  const files = ["modules/fees/test/a.test.ts", "test/engine/a.test.ts", "test/engine/signer/a.test.ts", "test/engines/a.test.ts"];
  const selected = ["engine", "engine/signer", "modules/fees", "test", ""].map((folder) => testsOfFolder(folder, files));
  t.strictSame(selected, [[files[1], files[2]], [files[2]], [files[0]], [], []]);
});

t.test("describeFolders: sums the files of each folder, and never rounds up to 100 %", async (t) => {
  const countsOf = (covered, total) => ({
    lines: { covered, total },
    functions: { covered: 1, total: 2 },
    branches: { covered: 0, total: 0 },
  });
  const files = { "a/b/x.ts": countsOf(9_999, 10_000), "a/x.ts": countsOf(1, 1), "a/y.ts": countsOf(0, 3) };
  t.strictSame(
    describeFolders(new Map(Object.entries(files))).map((line) => line.split(/ {2,}/)),
    [
      ["folder", "lines", "functions", "branches"],
      ["a", "25.0 % of 4", "50.0 % of 4", "none"],
      ["a/b", "99.9 % of 10000", "50.0 % of 2", "none"],
      ["all", "99.9 % of 10004", "50.0 % of 6", "none"],
    ],
  );
});
