/** What a crashed testnet leaves, found and removed; and the control socket. In a temporary directory of the test's own. */

import { spawn } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { CommandFailure } from "../../../command/failure.ts";
import { OWN_RUNTIME, scriptArgs } from "../../../command/runtimes.ts";
import {
  claimDirectory,
  clear,
  findNames,
  findProcesses,
  isBeginning,
  testnetDirectoryOf,
  writeState,
} from "../../../testnet/control/directories.ts";
import { ask, followFaultsAt, isKept, openControl } from "../../../testnet/control/wire.ts";
import type { FaultInForce } from "../../../testnet/faults/in_force.ts";

const before = process.env.TMPDIR;
const directory = await mkdtemp(join(tmpdir(), "ss-"));
process.env.TMPDIR = directory;
t.teardown(() => {
  if (before === undefined) delete process.env.TMPDIR;
  else process.env.TMPDIR = before;
  return rm(directory, { recursive: true, force: true });
});

t.test("TN9: clear: ends the process that names the testnet's directory and no other, and removes the files", async (t) => {
  const place = testnetDirectoryOf("crashed");
  claimDirectory(place);
  t.ok(isBeginning(place), "it has not said anything yet");
  const script = join(place.path, "left.mjs");
  writeFileSync(script, "console.log('up'); setInterval(() => undefined, 1000);");
  const left = spawn(process.execPath, scriptArgs(OWN_RUNTIME, script, []), { stdio: ["ignore", "pipe", "ignore"] });
  const gone = new Promise((resolve) => left.once("exit", (_, signal) => resolve(signal)));
  await new Promise((resolve) => left.stdout.once("data", resolve));
  // The number of a validator that ended long ago is ours by now.
  writeState(place, { pid: left.pid ?? 0, token: "x", validators: 4, processes: [process.pid] });
  t.same(findNames(), ["crashed"]);
  t.same(findProcesses(place), [left.pid]);
  t.throws(() => claimDirectory(place), { code: "usage", message: /"down --name crashed" ends it/ });
  t.equal(await clear(place), 1);
  t.equal(await gone, "SIGKILL");
  t.notOk(existsSync(place.path));
  t.throws(() => testnetDirectoryOf("../other"), { code: "usage", message: /small letters, digits and hyphens/ });
});

t.test("openControl: answers and failures, followers hear of changes, and nothing without the token", async (t) => {
  const path = join(directory, "control");
  let faults: readonly FaultInForce[] = [];
  const control = await openControl({
    path,
    token: "secret",
    faults: () => faults,
    async onCommand(command) {
      if (JSON.stringify(command) === '{"type":"fail"}') throw new CommandFailure("liveness", "it stands still");
      return { command };
    },
  });
  const right = { path, token: "secret" };
  t.same([await isKept(path), await isKept(`${path}.none`)], [true, false]);
  t.same(await ask(right, { type: "status" }, 5_000), { command: { type: "status" } });
  await t.rejects(ask(right, { type: "fail" }, 5_000), { name: "CommandFailure", code: "liveness", message: "it stands still" });
  await t.rejects(ask({ path, token: "guess!" }, { type: "status" }, 5_000), { name: "NoAnswer" });
  const observed: (readonly FaultInForce[])[] = [];
  const changed = Promise.withResolvers<void>();
  (await followFaultsAt(path, "secret")).follow((reported) => {
    observed.push(reported);
    if (reported.length > 0) changed.resolve();
  });
  faults = [{ id: 1, action: { type: "cut", from: [0], to: [1] } }];
  control.tell(faults);
  await changed.promise;
  t.same(observed, [[], faults]);
  control.close();
  await t.rejects(ask({ path: join(directory, "nobody"), token: "" }, {}, 5_000), { name: "NoAnswer", message: /nobody listens/ });
});
