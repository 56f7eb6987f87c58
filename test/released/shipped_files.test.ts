/** The scenarios and the example venue that the previous release shipped, taken from the git history. configuration.test.ts has the templates. */

import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { readScenarioFile } from "../../chaos/scenario/read_file.ts";
import { commandLineOf } from "../../command/runtimes.ts";
import { initNetwork } from "../../exchange/test/cli/init_network.ts";
import { PREVIOUS_RELEASE } from "../../scripts/previous_release.ts";
import { checkOut, skipWithout, temporaryDirectory } from "./releases.ts";

t.setTimeout(600_000);

const skip = skipWithout(PREVIOUS_RELEASE);

t.test("each of its scenario files is accepted", { skip }, async (t) => {
  const checkout = checkOut(t, PREVIOUS_RELEASE, ["*.yaml"]);
  const folders = readdirSync(checkout).filter((name) => ["chaos", "testnet", "simulator", "modules"].includes(name));
  const files = folders
    .flatMap((folder) => readdirSync(join(checkout, folder), { recursive: true }).map((file) => join(folder, file)))
    .filter((file) => /\/(corpus|drills|library)\/\w+\.yaml$/.test(file));
  t.ok(files.length > 70, `it has ${files.length}`);
  const mistakes = files.flatMap((file) => readScenarioFile(join(checkout, file)).mistakes?.map((each) => `${file}: ${each}`) ?? []);
  t.strictSame(mistakes, []);
});

t.test("the file of its `init --venue` founds a network", { skip }, async (t) => {
  const cwd = temporaryDirectory(t);
  const { command, args, env } = commandLineOf("node", "scripts/sealstone.ts", ["init", "--venue"], checkOut(t, PREVIOUS_RELEASE));
  execFileSync(command, args, { cwd, env: { ...process.env, ...env }, stdio: "pipe" });
  await t.resolves(initNetwork(join(cwd, "net"), { venue: join(cwd, "venue.yaml") }));
});
