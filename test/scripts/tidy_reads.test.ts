/** The house rule on files that are read without a limit of size. */

import t from "tap";
import ts from "typescript";
import { checkReads } from "../../scripts/tidy/reads.ts";

function rulesOf(path: string, text: string): string[] {
  return checkReads({ sources: [{ path, tree: ts.createSourceFile(path, text, ts.ScriptTarget.Latest) }] }).map(({ rule }) => rule);
}

t.test("checkReads: a whole file is read with a limit of size, unless it is the package's own or a test reads it", async (t) => {
  for (const text of ["readFileSync(path)", "fs.promises.readFile(path)", "Deno.readTextFile(path)"]) {
    t.same(rulesOf("cli/a.ts", text), ["unbounded-read"], text);
    t.same(rulesOf("test/a.ts", text), [], text);
  }
  for (const text of ['readFileSync(new URL("b", import.meta.url))', 'readFileSync("/proc/self/limits")', "readTextFile(path, what)"])
    t.same(rulesOf("cli/a.ts", text), [], text);
});
