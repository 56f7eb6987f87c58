/** `testnet --rollup` on real processes. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";

t.setTimeout(360_000);

const skip = "Deno" in globalThis && "real processes are tested from Node";

t.test("OR29: testnet --rollup refutes false claims, and pays each user what its receipts add up to", { skip }, async (t) => {
  const options = ["--json", "--validators", "1", "--load", "0", "--workload", "rollups:rate=50,false-claims", "--duration", "3"];
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/testnet.ts", options);
  const { stdout } = await promisify(execFile)(command, args, { cwd: PROJECT_ROOT, env: { ...process.env, ...env } });
  const { rollup } = JSON.parse(stdout.trimEnd().split("\n").at(-1));
  t.equal(rollup.conserved, true);
  t.ok(rollup.calls > 0 && rollup.final > rollup.calls, "all calls are final");
  t.ok(rollup.refuted > 0, "a false claim is refuted");
});
