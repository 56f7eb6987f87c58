/** A validator whose disk fills up keeps its place, says why, and goes on by itself; a start on a full disk ends with code 2 and names the disk. */

import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import pino from "pino";
import t from "tap";
import { exitCodeOf } from "../../../command/failure.ts";
import { openFailure, saveFailure } from "../../../node/driver/store_errors.ts";
import { createShutdown } from "../../../node/shutdown.ts";
import { writeError } from "../../../storage/errors.ts";
import { describeDisk, fullDiskOf } from "../../../storage/files/full_disk.ts";
import { runValidatorScript } from "../validator_script.ts";

const VALIDATOR = fileURLToPath(new URL("../../support/full_disk_validator.ts", import.meta.url));
t.setTimeout(120_000);

const base = await mkdtemp(join(tmpdir(), "sealstone-full-"));
t.teardown(() => rm(base, { recursive: true, force: true }));
const file = (name: string): string => join(base, name);

async function makeChain(): Promise<void> {
  writeFileSync(file("public.json"), (await runValidatorScript(["keygen", "--out", file("keys.json"), "--cost", "10"])).output);
  writeFileSync(file("template.json"), JSON.stringify({ application: "null", parameters: { heartbeatMs: 50 } }));
  const genesis = ["genesis", "--out", file("genesis.json"), "--name", "one", "--template", file("template.json"), file("public.json")];
  t.equal((await runValidatorScript(genesis)).code, 0);
  const config = {
    genesis: "genesis.json",
    keyFile: "keys.json",
    dataDirectory: "data",
    listen: ["/ip4/127.0.0.1/tcp/0"],
    rpc: { port: 0 },
  };
  writeFileSync(file("config.json"), JSON.stringify(config));
}

interface Ready {
  readonly rpc: string;
  readonly height: number;
}

/** Starts the validator; `next` gives its ready lines one after the other. */
function startValidator(disk: string) {
  const runtime = process.versions.deno === undefined ? [] : ["run", "-A"];
  const child = spawn(process.execPath, [...runtime, VALIDATOR, file("config.json"), disk], {
    env: { ...process.env, SEALSTONE_PASSPHRASE: "a test passphrase" },
    stdio: ["ignore", "pipe", "ignore"],
  });
  t.teardown(() => void child.kill("SIGKILL"));
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    next: async (): Promise<Ready> => JSON.parse((await lines.next()).value as string) as Ready,
    stop: () => void (child.pid !== undefined && process.kill(child.pid, "SIGTERM")),
    ended: new Promise<number | null>((resolve) => child.once("exit", resolve)),
  };
}

/** What the RPC says once the disk is full; while the node changes places nobody answers. */
async function untilFull(rpc: string): Promise<unknown> {
  for (;;) {
    const answer = await fetch(`${rpc}/v1/status`).catch(() => undefined);
    if (answer?.status === 503) return answer.json();
    await answer?.body?.cancel();
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

t.test("validator: its disk fills up, it says so over RPC, and goes on by itself when there is space", async (t) => {
  await makeChain();
  const disk = file("disk");
  const validator = startValidator(disk);
  const { rpc } = await validator.next();
  t.match(await untilFull(rpc), {
    error: { code: "diskFull", canRetry: true, message: /disk.* is full: nothing is signed or served; free 4 MiB/ },
  });
  mkdirSync(disk);
  const again = await validator.next();
  t.equal(again.rpc, rpc, "at the same address");
  t.ok(again.height > 0, "from its store");
  validator.stop();
  t.equal(await validator.ended, 0);
});

t.test("validator: it is stopped while its disk is full, exit code 2", async (t) => {
  const validator = startValidator(file("never"));
  await untilFull((await validator.next()).rpc);
  validator.stop();
  t.equal(await validator.ended, 2);
});

t.test("openFailure: a start on a full disk, an environment error that names the disk and what to do", async (t) => {
  const cause = Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC", path: `${base}/data/journal` });
  const failure = openFailure(cause, `${base}/data`);
  t.equal(exitCodeOf(failure), 2);
  t.match(failure, { message: /free space on the disk mounted at \/.* \(\d+ MiB of \d+ MiB free\), then start again/ });
});

t.test("createShutdown: the first line of the log asks for a restart only if the node will not go on by itself", async (t) => {
  for (const [code, advice, other] of [
    ["ENOSPC", /no write.*goes on by itself/, /start/],
    ["EFBIG", /start this validator again/, /by itself/],
  ] as const) {
    const lines: string[] = [];
    const log = pino({}, { write: (line) => lines.push(line) });
    const shutdown = createShutdown({ log, cleanups: [], signer: undefined, dataDirectory: "data" });
    shutdown.end(saveFailure(writeError("A save failed.", Object.assign(new Error("no write"), { code }))));
    await shutdown.ended;
    t.match(lines[0], advice);
    t.notMatch(lines[0], other);
  }
});

t.test("fullDiskOf: every out-of-space error, however deep; a limit on files is not waited for", async (t) => {
  const wrapped = (fields: object): Error =>
    new Error("outer", { cause: new Error("middle", { cause: Object.assign(new Error("x"), fields) }) });
  t.same(fullDiskOf(wrapped({ code: "ENOSPC", path: "/a/b" })), { path: "/a/b", isWorthWaiting: true });
  t.same(fullDiskOf(wrapped({ code: "EDQUOT" })), { path: undefined, isWorthWaiting: true });
  t.same(fullDiskOf(wrapped({ code: "ERR_SQLITE_ERROR", errcode: 13 })), { path: undefined, isWorthWaiting: true });
  t.match(fullDiskOf(wrapped({ code: "EFBIG" })), { isWorthWaiting: false });
  t.equal(fullDiskOf(wrapped({ code: "EIO" })), undefined);
  t.match(describeDisk("/no/such/path"), /^the disk mounted at \//);
});
