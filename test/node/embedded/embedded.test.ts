/** `sealstone/node` in a user's program. The program is a process of its own, since the test looks at its globals and at its end. */

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import process from "node:process";
import t from "tap";
import { OWN_RUNTIME, scriptArgs } from "../../../command/runtimes.ts";
import { DEFAULT_PARAMETERS } from "../../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { genesisPlanOf, loadApplication } from "../../../node/modules/application_file.ts";
import { writeGuestFiles } from "../../../testnet/guests/guest_files.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { toHex } from "../../../types/bytes.ts";
import { createFolder } from "../../applications/folder.ts";
import type { Plan } from "./program.ts";

const RUN_MS_MAX = 540_000;
t.setTimeout(RUN_MS_MAX + 60_000);

const readJson = (file: string) => JSON.parse(readFileSync(file, "utf8"));

async function writePlan(directory: string): Promise<Plan> {
  const { validators, accounts } = await writeNetworkFiles({
    directory,
    validators: 1,
    builders: 0,
    takesBids: false,
    application: "ledger",
    plan: genesisPlanOf(await loadApplication(join(import.meta.dirname, "counter.ts"))),
    accounts: 1,
    parameters: { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET },
    bls: (await loadBlsBackend()).suite,
    sealing: await loadSealingBackend(),
  });
  const validator = validators[0].configPath;
  writeFileSync(validator, JSON.stringify({ ...readJson(validator), threads: 0 }));
  const guest = readJson(await writeGuestFiles({ directory, validators: 1, name: "f0", twinOf: undefined }));
  const fullNode = { ...guest, genesis: "genesis.json", keyFile: "f0/keys.json", dataDirectory: "f0/data", threads: 3 };
  const lock = resolve(dirname(validator), readJson(validator).dataDirectory, "lock");
  return { validator, lock, fullNode, passphrase: TESTNET_PASSPHRASE, account: toHex(accounts[0].seed) };
}

t.test("EN1, EN2, EN3, EN4: a validator without threads and a full node with three, in one program", async (t) => {
  const { path, write } = createFolder(t);
  const plan = write("plan.json", JSON.stringify(await writePlan(path)));
  const args = scriptArgs(OWN_RUNTIME, join(import.meta.dirname, "program.ts"), [plan]);
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: path, encoding: "utf8", timeout: RUN_MS_MAX });
  if (!t.equal(status, 0, "EN2: the program outlives its nodes, and then ends by itself", { stdout, stderr })) return;
  const seen = Object.fromEntries(JSON.parse(`[${stdout.trim().replaceAll("\n", ",")}]`));

  t.strictSame([seen["count at the full node"], seen.threads], [1, [[], ["ledger", "history", "admission"]]], "both run the application");
  for (const changed of [seen["changed while they run"], seen["changed at the end"]])
    t.strictSame(changed, ["process listeners of SIGUSR1"], "EN1, Z5: no global changes, and only the debugger's signal gets a listener");
  t.match(seen["same data"], { exitCode: 2, message: /refused \(locked\)/ }, "a second node on one data directory is refused");
  if (process.platform === "linux") t.equal(seen["locked after a read"], true, "EN4: the program's read does not unlock the store");
  t.match(seen["port in use"], { exitCode: 2, message: /rpc.port \d+ .* is in use/ }, "EN2: the next start has its peer port and data");
  t.strictSame(seen.stopped, { exitCode: 0, reason: "stopped" });
  t.match(seen.diverged, { exitCode: 129, reason: /diverged/ });
  t.match(seen.throw, { exitCode: 127, reason: /a planted throw/ });
  t.match(seen.exit, { exitCode: 127, reason: /thread exited/ });
  if (OWN_RUNTIME === "node") t.match(seen.hang, { exitCode: 127, reason: /did not stop/ });
  if (OWN_RUNTIME === "node") t.match(seen.block, { exitCode: 127, reason: /blocked in a system call/ });
  t.match(seen["dead thread"], { exitCode: 127, reason: /ledger thread/ });
  t.equal(seen["added after the restarts"], 1, "EN2: it starts again on the same data and ports, however it has ended");

  const lineOf = (message: string) => seen.log.find((line: { message: string }) => line.message === message);
  t.match(lineOf("started"), { method: "info", fields: { validator: 0, node: /keys.json$/ } }, "EN3: the logger gets the lines");
  t.match([lineOf("stopped"), lineOf("crashed")], [{ method: "info" }, { method: "error", fields: { err: { stack: /planted/ } } }]);
  const ofExit = seen.log.filter(({ fields }: { fields: { reason?: string } }) => fields.reason === seen.exit.reason);
  t.match(
    ofExit,
    [{ method: "error", message: "ended", fields: { exitCode: 127, node: /keys.json$/ } }],
    "EN3: a thread's death is logged",
  );
  const written = stderr.split("\n").filter((line) => line.includes('"msg":"started"'));
  t.match(written, { length: 1, 0: /f0\/keys.json/ }, "EN3: only the node without a logger writes to standard error");
});
