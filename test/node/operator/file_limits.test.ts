/** The limits on the size of users' files, as the manual states them. Large files are sparse, so they cost no disk. */

import { execFileSync, spawn } from "node:child_process";
import { statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import t from "tap";
import { readScenarioFile } from "../../../chaos/scenario/read_file.ts";
import { OWN_RUNTIME } from "../../../command/paths.ts";
import { textOfFile } from "../../../exchange/client/dashboard/customers/file_text.ts";
import { readConfig } from "../../../node/config/config.ts";
import { readGenesis } from "../../../node/config/genesis_file.ts";
import { readJson } from "../../../node/config/json_text.ts";
import { readPassphrase } from "../../../node/config/passphrase.ts";
import { readStateFile, writeStateFile } from "../../../node/config/state_file.ts";
import { readTextFileSync } from "../../../node/config/text_file.ts";
import { readYaml } from "../../../node/config/yaml_text.ts";
import { blocksOf } from "../../../scripts/docs/blocks.ts";
import { IDENTITY_FILE, readIdentity } from "../../../storage/files/identity_file.ts";
import { readWithin, readWithinSync } from "../../../storage/files/read_within.ts";
import { createRealFiles } from "../../../storage/files/real_files.ts";

const MIB = 2 ** 20;
const stated = blocksOf("docs/reference/resources.md").find(({ markers }) => markers["tested-by"]?.endsWith("file_limits.test.ts"));
const [usualMib, genesisMib, largeMib, stateMib] = stated.text.match(/\d+(?= MiB)/g).map(Number);
const directory = t.testdir();

function fileOf(name: string, content: string | Uint8Array | number): string {
  const path = join(directory, name);
  writeFileSync(path, typeof content === "number" ? "" : content);
  if (typeof content === "number") truncateSync(path, content);
  return path;
}

/** A named pipe that another process fills from `source`. */
function pipeFrom(t, source: string): string {
  const path = join(directory, `pipe-${t.count}-${Math.random()}`);
  execFileSync("mkfifo", [path]);
  const writer = spawn("sh", ["-c", 'exec cat "$0" > "$1"', source, path], { stdio: "ignore" });
  t.teardown(() => void writer.kill());
  return path;
}

for (const [name, read] of Object.entries({ readWithin, readWithinSync: async (path, max) => readWithinSync(path, max) })) {
  t.test(`${name}: a file or a pipe at the limit is read whole, and one byte more is refused`, async (t) => {
    for (const length of [0, 1, 64, 200_000]) {
      const bytes = Uint8Array.from({ length }, (_, index) => index % 251);
      const file = fileOf("content", bytes);
      for (const open of [() => file, () => pipeFrom(t, file)]) {
        t.equal(Buffer.compare(await read(open(), length), bytes), 0, `${length} bytes`);
        if (length > 1) await t.rejects(read(open(), length - 1), { message: new RegExp(`is larger than ${length - 1} bytes$`) });
      }
    }
  });
}

t.test("readConfig, readPassphrase: an oversized file, an endless pipe and a device, a refusal that names file and limit", async (t) => {
  const refusal = (what: string, path: string) => ({ code: "usage", message: `${what} ${path} is larger than ${usualMib} MiB` });
  for (const path of [fileOf("config.json", usualMib * MIB + 1), pipeFrom(t, "/dev/zero")])
    await t.rejects(readConfig(path), refusal("configuration", path));
  await t.rejects(readPassphrase("UNSET", "/dev/zero"), refusal("passphrase file", "/dev/zero"));
});

t.test("readScenarioFile: an oversized scenario or matrix is refused with the limit", async (t) => {
  const message = `is larger than ${usualMib} MiB`;
  t.same(readScenarioFile(fileOf("large.json", usualMib * MIB + 1)), { ok: false, mistakes: [`(file): ${message}`] });
  const scenario = fileOf("far.yaml", "version: 1\nname: far\ntopology: { type: regions, regions: [], matrix: large.json }\n");
  t.equal(readScenarioFile(scenario).mistakes[0], `(file): large.json ${message}`);
});

t.test("readGenesis: a genesis may be larger than a configuration, up to its own limit", async (t) => {
  await t.rejects(readGenesis(fileOf("genesis.json", `${" ".repeat(usualMib * MIB)}{}`)), { message: /has mistakes/ });
  await t.rejects(readGenesis(fileOf("genesis.json", genesisMib * MIB + 1)), { message: `is larger than ${genesisMib} MiB` });
});

t.test("readJson, readYaml: a small file with too many values is refused before they fill the heap", async (t) => {
  t.match(readJson(`[${"[],".repeat(500_000)}]`), { ok: false, message: "500000 values at most" });
  t.match(readYaml(`[${"a,".repeat(200_000)}]`, "core"), { ok: false, mistakes: [{ message: "more than 400000 words" }] });
});

t.test("tableBytesMax: a small heap lowers the limit of a table", { skip: OWN_RUNTIME !== "node" && "a flag of Node" }, async (t) => {
  const file = fileURLToPath(new URL("../../../node/config/text_file.ts", import.meta.url));
  const flags = ["--max-old-space-size=256", "--max-semi-space-size=1", "--print", `require(${JSON.stringify(file)}).tableBytesMax()`];
  t.equal(Number(execFileSync(process.execPath, flags, { encoding: "utf8" })), 5 * MIB);
});

t.test("readIdentity, textOfFile: an oversized file of a backup, or one that a customer picks, is refused unread", async (t) => {
  const path = fileOf(IDENTITY_FILE, largeMib * MIB + 1);
  t.throws(() => readIdentity(createRealFiles(), directory), { code: "corrupt", message: `${path} is larger than ${largeMib} MiB` });
  await t.rejects(textOfFile({ size: largeMib * MIB + 1 }), { message: `larger than ${largeMib} MiB` });
});

t.test("readStateFile: an oversized state is refused unread, and a pipe at the limit", async (t) => {
  const message = new RegExp(`is larger than ${stateMib} MiB`);
  t.throws(() => readStateFile(fileOf("large.state", stateMib * MIB + 1)), { code: "usage", message });
  const path = join(directory, "small.state");
  await writeStateFile(path, { manifest: Uint8Array.of(1), chunks: [Uint8Array.of(2, 3)] });
  const { size } = statSync(path);
  t.equal(readStateFile(pipeFrom(t, path), size).chunks.length, 1);
  t.throws(() => readStateFile(pipeFrom(t, path), size - 1), { message: /is larger than \d+ bytes/ });
});

t.test("readTextFileSync: a byte-order mark, CRLF and UTF-16 give the same JSON", async (t) => {
  const text = '\uFEFF{\r\n  "name": "Börse"\r\n}\r\n';
  for (const bytes of [Buffer.from(text), Buffer.from(text, "utf16le"), Buffer.from(text, "utf16le").swap16()])
    t.same(JSON.parse(readTextFileSync(fileOf("saved.json", bytes), "the file")), { name: "Börse" });
});
