/** `sealstone complete`: what a shell offers behind the first letters. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";

async function offered(...words: readonly string[]): Promise<readonly string[]> {
  const args = scriptArgs(OWN_RUNTIME, "scripts/sealstone.ts", ["complete", "--", ...words]);
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: PROJECT_ROOT });
  return stdout.split("\n").map((line) => line.split("\t")[0] as string);
}

t.test("complete: commands, commands within one, and options, those of the large commands too", async (t) => {
  const [commands, ofStore, options] = await Promise.all([offered("s"), offered("store", "re"), offered("testnet", "--lo")]);
  t.ok(commands.includes("simulate") && commands.includes("spot") && !commands.includes("sell"), "subcommands are not at the top");
  t.ok(ofStore.includes("restore"));
  t.same(options.slice(0, 1), ["--load"]);
});
