/** An unsupported platform gets one sentence. */

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { NODE_VERSION_MIN, neededVersionOf } from "../../../command/versions.ts";
import { type Platform, requireSupportedPlatform } from "../../../node/operator/platform.ts";

const GOOD: Platform = {
  runtime: "node",
  version: "26.0.0",
  system: "linux",
  processor: "x64",
  loadAddon: async () => undefined,
  glibcVersion: () => "2.36",
};
const loadAddon = () => Promise.reject(new Error("Cannot load addon", { cause: new Error("no such file\nRequire stack:") }));
const SYSTEMS = "Sealstone needs macOS, or Linux with glibc 2.33 or newer, but";

t.test("requireSupportedPlatform: one sentence says what is needed and what was found", async (t) => {
  const cases: [Partial<Platform>, string][] = [
    [{ version: "20.20.2" }, "Sealstone needs Node 26 or newer, but this is Node 20.20.2."],
    [{ version: "24.15.0" }, "Sealstone needs Node 26 or newer, but this is Node 24.15.0."],
    [{ version: "25.9.0" }, "Sealstone needs Node 26 or newer, but this is Node 25.9.0."],
    [{ runtime: "deno", version: "1.46.3" }, "Sealstone needs Deno 2.9 or newer, but this is Deno 1.46.3."],
    [{ runtime: "deno", version: "2.5.7" }, "Sealstone needs Deno 2.9 or newer, but this is Deno 2.5.7."],
    [{ system: "win32" }, `${SYSTEMS} this is Windows, where it runs only inside WSL 2.`],
    [{ loadAddon, glibcVersion: () => undefined }, `${SYSTEMS} this Linux has another C library, such as Alpine's musl.`],
    [{ loadAddon, glibcVersion: () => "2.4" }, `${SYSTEMS} this Linux has glibc 2.4.`],
    [{ loadAddon, processor: "s390x" }, `${SYSTEMS} its native libsodium addon does not load on this linux-s390x system (no such file).`],
  ];
  for (const [platform, message] of cases)
    await t.rejects(requireSupportedPlatform({ ...GOOD, ...platform }), { code: "environment", message });
});

t.test("requireSupportedPlatform: accepts this machine, and any system on which the addon loads", async (t) => {
  await t.resolves(requireSupportedPlatform());
  await t.resolves(requireSupportedPlatform({ ...GOOD, system: "darwin", glibcVersion: () => undefined }));
});

t.test("neededVersionOf: accepts what `engines` names, and nothing before it", async (t) => {
  const { engines } = JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8"));
  t.equal(engines.node, `>=${NODE_VERSION_MIN.replace(/(\.0)+$/, "")}`);
  for (const version of [NODE_VERSION_MIN, "26.100.0", "27.0.0-nightly"]) t.equal(neededVersionOf("node", version), undefined);
  for (const version of ["9.30.0", "24.100.0", "25.100.0"]) t.ok(neededVersionOf("node", version), version);
});

t.test("neededVersionOf: accepts Deno from the minor version that the tests run", async (t) => {
  const { deno } = JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8")).devDependencies;
  t.equal(neededVersionOf("deno", deno), undefined);
  t.equal(neededVersionOf("deno", "2.0.0"), deno.replace(/\.\d+$/, ""));
});

/** The files and packages that are loaded before the first line of `entry` runs. */
function staticImportsOf(entry: string): readonly string[] {
  const found = new Set([join(PROJECT_ROOT, entry)]);
  for (const file of found) {
    const text = file.endsWith(".ts") ? readFileSync(file, "utf8") : "";
    for (const [, name = ""] of text.matchAll(/^(?:import|export) (?!type )[^;(]*?from "([^"]+)"/gm))
      found.add(name.startsWith(".") ? join(dirname(file), name) : name);
  }
  return [...found];
}

const ENTRIES = [
  "scripts/sealstone.ts",
  "scripts/validator.ts",
  "scripts/builder.ts",
  "scripts/entries/testnet.ts",
  "scripts/entries/node.ts",
];

t.test("entry points: load no package and no new part of Node before the check", async (t) => {
  for (const entry of ENTRIES) {
    const outside = staticImportsOf(entry).filter((name) => !name.endsWith(".ts"));
    t.same(
      outside.filter((name) => !/^node:(process|path|url|fs|os|crypto|net)$/.test(name)),
      [],
      entry,
    );
  }
});

const ON_NODE = { skip: OWN_RUNTIME !== "node" && "the version is replaced through an option of Node" };
const AS_NODE_20 = 'data:text/javascript,Object.defineProperty(process.versions, "node", { value: "20.20.2" })';
const SENTENCE = "Sealstone needs Node 26 or newer, but this is Node 20.20.2.\n";

function runAsNode20(directory: string, ...args: readonly string[]) {
  const env = { ...process.env, TMPDIR: directory };
  const { status, stdout, stderr } = spawnSync(process.execPath, ["--import", AS_NODE_20, ...args], { encoding: "utf8", env });
  return { status, stdout, stderr };
}

t.test("on Node 20: commands print the sentence and nothing else, also for --help", ON_NODE, async (t) => {
  const directory = t.testdir();
  for (const [entry, ...args] of [
    ["sealstone", "--help"],
    ["sealstone", "testnet", "--help"],
    ["validator", "--help"],
  ])
    t.strictSame(runAsNode20(directory, join(PROJECT_ROOT, `scripts/${entry}.ts`), ...args), { status: 2, stdout: "", stderr: SENTENCE });
  t.same(readdirSync(directory), []);
});

t.test("on Node 20: startTestnet rejects with the sentence before it writes anything", ON_NODE, async (t) => {
  const directory = t.testdir();
  const entry = JSON.stringify(pathToFileURL(join(PROJECT_ROOT, "scripts/entries/testnet.ts")));
  const program = `const { startTestnet } = await import(${entry}); await startTestnet({ port: 0 }).catch((error) => console.log(error.message));`;
  t.strictSame(runAsNode20(directory, "--input-type=module", "--eval", program), { status: 0, stdout: SENTENCE, stderr: "" });
  t.same(readdirSync(directory), []);
});

t.test("on Node 20: the SDK is not refused", ON_NODE, async (t) => {
  const entry = JSON.stringify(pathToFileURL(join(PROJECT_ROOT, "client/index.ts")));
  const program = `const { createClient } = await import(${entry}); console.log(typeof createClient({ url: "http://127.0.0.1:1" }).pay);`;
  t.match(runAsNode20(t.testdir(), "--input-type=module", "--eval", program), { status: 0, stdout: "function" });
});
