/** Runs the compiler on implement_types.ts, because tests are not type-checked otherwise. */

import path from "node:path";
import t from "tap";
import ts from "typescript";

t.test("implement: a missing handler and an undeclared error do not compile, and a correct module does", (t) => {
  const root = path.resolve(import.meta.dirname, "..", "..", "..");
  const file = path.join(import.meta.dirname, "implement_types.ts");
  const { config } = ts.readConfigFile(path.join(root, "tsconfig.json"), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson({ ...config.compilerOptions, types: [] }, root);
  const program = ts.createProgram([file], options);
  const source = program.getSourceFile(file);
  const errors = program.getSemanticDiagnostics(source).map(({ start, messageText }) => {
    return `line ${source.getLineAndCharacterOfPosition(start).line + 1}: ${ts.flattenDiagnosticMessageText(messageText, "\n")}`;
  });
  t.same(errors, []);
  t.end();
});
