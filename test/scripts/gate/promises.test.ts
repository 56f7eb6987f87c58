/** The gate's check of promises, on planted ones, in a copy of the project's configuration. Each kind of folder has other types. */

import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { listChecks } from "../../../scripts/gate/checks.ts";

const CONFIGURATION = [
  "package.json",
  ".oxlintrc.json",
  ...["", "client/", "client/dashboard/", "modules/"].map((at) => `${at}tsconfig.json`),
];
const ON_NODE = 'import { rm } from "node:fs/promises";\nrm("a");\nprocess.on("exit", async () => {});\n';
const IN_SDK = 'fetch("a");\n[1].forEach(async () => {});\nexport {};\n';
const IN_PAGE = "navigator.clipboard.readText();\nexport const view = <button onClick={async () => {}} />;\n";
const PLANTED = {
  "node/planted.ts": ON_NODE,
  "modules/any/node/planted.ts": ON_NODE,
  "client/planted.ts": IN_SDK,
  "client/dashboard/planted.tsx": IN_PAGE,
  "modules/any/panel/planted.tsx": IN_PAGE,
};

t.test("oxlint: finds a floating and a misused promise in a node, the SDK, the dashboard and a panel", async (t) => {
  const root = mkdtempSync(join(tmpdir(), "sealstone-promises-"));
  t.teardown(() => rmSync(root, { recursive: true }));
  symlinkSync(join(PROJECT_ROOT, "node_modules"), join(root, "node_modules"));
  for (const path of CONFIGURATION) cpSync(join(PROJECT_ROOT, path), join(root, path));
  for (const [path, text] of Object.entries(PLANTED)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  const { command, args } = listChecks(undefined).find(({ name }) => name === "oxlint");
  const { status, stdout, stderr } = spawnSync(command, [...args, "--format", "unix"], { cwd: root, encoding: "utf8" });
  t.equal(status, 1, stderr);
  t.strictSame(
    [...stdout.matchAll(/^([^:\n]+):.*no-(\w+)-promises/gm)].map(([, path, kind]) => `${path} ${kind}`).sort(),
    Object.keys(PLANTED)
      .flatMap((path) => [`${path} floating`, `${path} misused`])
      .sort(),
  );
});
