/** The house rules on reads: a file has a limit of size, and a failed request is no empty result. */

import t from "tap";
import ts from "typescript";
import { checkAbsence } from "../../scripts/tidy/absence.ts";
import { checkReads } from "../../scripts/tidy/reads.ts";

function rulesOf(path: string, text: string, check = checkReads): string[] {
  return check({ sources: [{ path, tree: ts.createSourceFile(path, text, ts.ScriptTarget.Latest) }] }).map(({ rule }) => rule);
}

t.test("checkReads: a whole file is read with a limit of size, unless it is the package's own or a test reads it", async (t) => {
  for (const text of ["readFileSync(path)", "fs.promises.readFile(path)", "Deno.readTextFile(path)"]) {
    t.same(rulesOf("cli/a.ts", text), ["unbounded-read"], text);
    t.same(rulesOf("test/a.ts", text), [], text);
  }
  for (const text of ['readFileSync(new URL("b", import.meta.url))', 'readFileSync("/proc/self/limits")', "readTextFile(path, what)"])
    t.same(rulesOf("cli/a.ts", text), [], text);
});

t.test("CL51: checkAbsence: only client/http.ts reads a 404, and a failed read is no empty list", async (t) => {
  for (const text of ['failure.code === "notFound"', "failure.httpStatus !== 404", "client.read(ask).catch(() => [])"]) {
    t.same(rulesOf("modules/a/client/b.ts", text, checkAbsence), ["unknown-as-absent"], text);
    t.same(rulesOf("client/http.ts", text, checkAbsence), [], text);
  }
  for (const text of ["isNotFound(answer)", "pause(5).catch(() => false)"]) t.same(rulesOf("cli/a.ts", text, checkAbsence), [], text);
});
