/** "A validator by hand" in the README, as a newcomer follows it: its files saved, its commands run by a shell, all but the last, which runs until it is
 *  stopped and listens on fixed ports. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../node/command/runtimes.ts";

t.setTimeout(240_000);

const readme = readFileSync(join(PROJECT_ROOT, "README.md"), "utf8");
const section = readme.slice(readme.indexOf("## A validator by hand"), readme.indexOf("## Break it"));
const blocksIn = (language: string): readonly string[] =>
  [...section.matchAll(new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``, "g"))].map(([, text = ""]) => text);

const directory = mkdtempSync(join(tmpdir(), "sealstone-readme-"));
t.teardown(() => rmSync(directory, { recursive: true, force: true }));

/** Lines for a shell whose `npm run -s validator -- …` is this runtime. */
function run(lines: readonly string[]): string {
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/validator.ts", []);
  const npm = `npm() { shift 4; ${[command, ...args].map((word) => `'${word}'`).join(" ")} "$@"; }`;
  return execFileSync("sh", ["-ec", [npm, ...lines].join("\n")], { cwd: directory, encoding: "utf8", env: { ...process.env, ...env } });
}

t.test("README: keys, genesis and the check of a configuration, as written", async (t) => {
  const lines = (blocksIn("sh")[0] ?? "").trim().split("\n");
  const genesisAt = lines.findIndex((line) => line.includes("-- genesis "));
  t.match(lines.at(-1), /validator -- --config venue\/v0-config\.json$/);
  const [passphrase = ""] = lines;
  run(lines.slice(0, genesisAt));
  const keyOf = (name: string): string => {
    const { ed25519PublicKey } = JSON.parse(readFileSync(join(directory, "venue", name), "utf8")) as { ed25519PublicKey: string };
    return ed25519PublicKey;
  };
  const [template = "", configuration = ""] = blocksIn("json");
  mkdirSync(join(directory, "venue"), { recursive: true });
  writeFileSync(join(directory, "venue", "ledger.json"), template.replace("ISSUER", keyOf("v0.json")).replace("ACCOUNT", keyOf("v1.json")));
  writeFileSync(join(directory, "venue", "v0-config.json"), configuration);
  t.match(JSON.parse(run([passphrase, ...lines.slice(genesisAt, genesisAt + 1)])), { validators: 4 });
  const checked = JSON.parse(run([passphrase, ...lines.slice(genesisAt + 1, -1)]));
  t.match(checked, { ok: true, name: "my-venue", validator: 0, validators: 4, warnings: [/cannot make a quorum/] });
});
