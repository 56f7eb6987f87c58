/** The scenarios and the example venue that each release shipped, taken from the git history. configuration.test.ts has the templates. */

import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { readScenarioFile } from "../../chaos/scenario/read_file.ts";
import { initNetwork } from "../../cli/network_init.ts";
import { commandLineOf } from "../../command/runtimes.ts";
import { checkOut, RELEASES, SCENARIOS_RELEASE, skipWithout, temporaryDirectory } from "./releases.ts";

t.setTimeout(600_000);

const WITHOUT_VENUE_FILE = ["9268fa6b", "192e7369"];

for (const release of ["35ac78c", ...RELEASES, SCENARIOS_RELEASE]) {
  t.test(`release ${release}: each of its scenario files is accepted`, { skip: skipWithout(release) }, async (t) => {
    const checkout = checkOut(t, release, ["*.yaml"]);
    const folders = readdirSync(checkout).filter((name) => ["chaos", "testnet", "simulator", "modules"].includes(name));
    const files = folders
      .flatMap((folder) => readdirSync(join(checkout, folder), { recursive: true }).map((file) => join(folder, file)))
      .filter((file) => /\/(corpus|drills|library)\/\w+\.yaml$/.test(file));
    t.ok(files.length > 70, `it has ${files.length}`);
    const mistakes = files.flatMap((file) => readScenarioFile(join(checkout, file)).mistakes?.map((each) => `${file}: ${each}`) ?? []);
    t.strictSame(mistakes, []);
  });
}

for (const release of RELEASES.filter((each) => !WITHOUT_VENUE_FILE.includes(each))) {
  t.test(`release ${release}: the file of its \`init --venue\` founds a network`, { skip: skipWithout(release) }, async (t) => {
    const cwd = temporaryDirectory(t);
    const { command, args, env } = commandLineOf("node", "scripts/sealstone.ts", ["init", "--venue"], checkOut(t, release));
    execFileSync(command, args, { cwd, env: { ...process.env, ...env }, stdio: "pipe" });
    await t.resolves(initNetwork(join(cwd, "net"), { venue: join(cwd, "venue.yaml") }));
  });
}
