/** Real testnets of one validator, and what happens around them: scripts, a second testnet, a suspend, a caller's flags. */

import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { runProcess } from "../../scripts/gate/processes.ts";
import { type Event, runTestnet } from "./run_testnet.ts";

t.setTimeout(240_000);

t.test("TN16, TN17: the first URL answers as an RPC at once, and a second testnet leaves the running one's files alone", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-test-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const first = Promise.withResolvers<{ readonly event: Event; readonly pid: number }>();
  const running = runTestnet(["--validators", "1", "--load", "0", "--data", directory], (event, pid) => first.resolve({ event, pid }));
  const { event, pid } = await first.promise;
  try {
    const status = (await (await fetch(`${event.address}/v1/status`)).json()) as { readonly finalHeight: number };
    t.ok(status.finalHeight > 0, "asked before any validator ran, answered when the chain did");
    t.match(await (await fetch(`${event.address}metrics`)).text(), /^sealstone_final_height \d+$/m);
    const config = join(directory, "v0", "config.json");
    const look = () => [readFileSync(config, "utf8"), statSync(config).mtimeMs];
    const before = look();
    const second = await runTestnet(["--data", directory, "--duration", "1"]);
    t.match(second, { exitCode: 2, stderr: /is in use by a running node \(v0\)/ });
    t.notMatch(second.stderr, /final height/, "a run that never started has no figures to show");
    t.same(look(), before);
  } finally {
    process.kill(pid, "SIGINT");
    const { exitCode, stderr } = await running;
    t.equal(exitCode, 0, stderr);
  }
});

t.test("TN15: a clock that jumps past every deadline, from the start to the summary, fails no run", async (t) => {
  const args = ["--validators", "1", "--load", "2", "--duration", "2"];
  const { exitCode, stderr, summary } = await runTestnet(args, undefined, { script: "test/testnet/suspended_testnet.ts" });
  t.equal(exitCode, 0, stderr);
  t.match(summary, { ok: true, transactions: { unfinished: 0 } });
});

t.test(
  "startTestnet: under --input-type, as a flag and in NODE_OPTIONS",
  { skip: OWN_RUNTIME !== "node" && "a flag of Node" },
  async (t) => {
    const program = `const { startTestnet } = await import("./scripts/entries/testnet.ts");
    const testnet = await startTestnet({ validators: 2 });
    console.log(testnet.urls.length);
    await testnet.stop();`;
    const { exitCode, stdout, stderr } = await runProcess({
      command: process.execPath,
      args: ["--input-type=module", "--eval", program],
      cwd: PROJECT_ROOT,
      env: { NODE_OPTIONS: "--input-type=module" },
      deadlineMs: 200_000,
    });
    t.same({ exitCode, stdout }, { exitCode: 0, stdout: "2\n" }, stderr);
  },
);
