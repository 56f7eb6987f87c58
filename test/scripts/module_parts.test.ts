/** The import rules for modules, on small projects that keep or break one each. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, posix } from "node:path";
import t from "tap";
import { checkImports } from "../../scripts/tidy/imports.ts";
import { readProject } from "../../scripts/tidy/project.ts";
import { checkPurity } from "../../scripts/tidy/purity.ts";

function rulesBrokenBy(path: string, text: string): string[] {
  const root = mkdtempSync(join(tmpdir(), "sealstone-tidy-"));
  try {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
    for (const [name, needs] of Object.entries({ a: "b", b: "c", c: "", d: "a" })) {
      mkdirSync(join(root, "modules", name, "wire"), { recursive: true });
      writeFileSync(join(root, "modules", name, "wire", "first.ts"), `export const first = {\n  needs: [${needs}],\n};\n`);
    }
    const project = readProject(root);
    return [...checkImports(project), ...checkPurity(project)].map(({ rule }) => rule);
  } finally {
    rmSync(root, { recursive: true });
  }
}

const IMPORTS: readonly (readonly [from: string, to: string, isAllowed: boolean])[] = [
  ["scripts/a.ts", "modules/index.ts", true],
  ["node/a.ts", "modules/index.ts", false],
  ["ledger/a.ts", "modules/a/api.ts", false],
  ["simulator/a.ts", "modules/a/sim/index.ts", false],
  ["modules/a/api.ts", "modules/b/api.ts", true],
  ["modules/a/api.ts", "modules/c/api.ts", true],
  ["modules/a/api.ts", "modules/d/api.ts", false],
  ["modules/a/sim/index.ts", "modules/d/sim/index.ts", false],
  ["modules/a/test/a.ts", "modules/d/sim/index.ts", true],
  ["modules/a/wire/a.ts", "modules/a/client/index.ts", false],
  ["modules/a/client/index.ts", "modules/a/state/index.ts", false],
  ["client/index.ts", "modules/a/client/index.ts", true],
  ["client/index.ts", "modules/a/state/index.ts", false],
  ["client/rpc.ts", "modules/a/api.ts", false],
  ["modules/a/api.ts", "ledger/a.ts", false],
  ["modules/a/panel.tsx", "client/rpc.ts", true],
  ["modules/a/panel.tsx", "modules/a/state/index.ts", false],
  ["modules/a/state/index.ts", "ledger/a.ts", true],
  ["modules/a/state/index.ts", "node/a.ts", false],
  ["modules/a/state/index.ts", "modules/b/state/service.ts", true],
  ["modules/a/state/index.ts", "modules/b/state/tables.ts", false],
  ["modules/a/node.ts", "modules/a/sim/index.ts", false],
  ["modules/a/commands.ts", "client/rpc.ts", true],
  ["modules/a/sim/index.ts", "simulator/a.ts", true],
  ["modules/a/sim/model.ts", "modules/a/state/index.ts", false],
];

for (const [from, to, isAllowed] of IMPORTS) {
  t.test(`tidy: ${from} ${isAllowed ? "may" : "may not"} import a type from ${to}`, async (t) => {
    const text = `import type { X } from "./${posix.relative(posix.dirname(from), to)}";\n`;
    t.strictSame(rulesBrokenBy(from, text), isAllowed ? [] : ["import-direction"]);
  });
}

t.test("tidy: a module's state may not read a clock, and its node part may", async (t) => {
  t.strictSame(rulesBrokenBy("modules/a/state/index.ts", "export const now = Date.now();\n"), ["purity"]);
  t.strictSame(rulesBrokenBy("modules/a/node.ts", "export const now = Date.now();\n"), []);
});
