/** The house rule on tests that override a shipped limit. */

import t from "tap";
import ts from "typescript";
import { checkOverrides } from "../../scripts/tidy/overrides.ts";

function findingsOf(test: string, rows: readonly string[]): string[] {
  const files = { "p2p/limits.ts": "export const A_LIMITS = { seenMs: 30_000, countMax: 8 };", "test/a.test.ts": test };
  const sources = Object.entries(files).map(([path, text]) => ({ path, tree: ts.createSourceFile(path, text, ts.ScriptTarget.Latest) }));
  return checkOverrides({ sources, documents: [{ path: "test/README.md", lines: rows }] }).map(({ path, line }) => `${path}:${line}`);
}

t.test("checkOverrides: a time of a shipped table needs a row with a reason, and a row needs its override", async (t) => {
  const [override, row] = ["start({ ...A_LIMITS, seenMs: 200 });", "| `test/a.test.ts` | `seenMs` | It would take 30 s. |"];
  t.same(findingsOf(override, []), ["test/a.test.ts:1"]);
  t.same(findingsOf(override, ["| `test/a.test.ts` | `seenMs` | |"]), ["test/a.test.ts:1"], "without a reason");
  t.same(findingsOf(override, [row]), []);
  t.same(findingsOf("start({ ...A_LIMITS, countMax: 2, otherMs: 1 });", [row]), ["test/README.md:1"]);
});
