/** `npm run bench -- --against COMMIT --only start`: the processor time of a validator's start after SIGKILL, in all its threads. Each
 *  side has started once before, with the compile cache that `npm run validator` gives it. The package and a changed checkout have no
 *  prebuild, so both ways are measured. */

import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { WARM_MS } from "../../command/compile_cache.ts";
import { commandLineOf } from "../../command/runtimes.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { THREAD_NAMES } from "../../node/threads/count.ts";
import { writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { parametersFor, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { createSupervisor } from "../../testnet/processes/processes.ts";
import type { Checkout } from "./checkout.ts";
import { runChild } from "./child.ts";
import { type ComparedRow, compareRow, type Row, type Side } from "./comparison.ts";
import { inDirectory } from "./harness.ts";
import { readThreadTimes } from "./thread_times.ts";

interface StartTimes {
  readonly sourcesMs: number;
  readonly prebuildMs: number;
}

export const START_ROW: Row<StartTimes> = {
  name: "start",
  about: "processor time of a killed validator with all threads, from its start until it is ready and rests",
  args: [],
  figures: [
    { name: "from the sources, ms", read: ({ sourcesMs }) => sourcesMs },
    { name: "from the prebuild, ms", read: ({ prebuildMs }) => prebuildMs },
  ],
};

interface StartContext {
  readonly pairs: number;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

const DEADLINE_MS = 600_000;
/** Some threads start after the ready line. They rest once the process takes less than this share of a core. */
const REST = { share: 0.03, lookMs: 1_500 };
const PREBUILD = 'await (await import("./scripts/package/prebuild.ts")).providePrebuild()';

export function compareStarts(checkouts: Readonly<Record<"ours" | "theirs", Checkout>>, context: StartContext): Promise<ComparedRow> {
  return inDirectory(async (directory) => {
    const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
    const chain = { validators: 4, application: "ledger", accounts: 16, builders: 0, takesBids: false } as const;
    const files = join(directory, "files");
    await writeNetworkFiles({ ...chain, directory: files, parameters: parametersFor("ledger", 0), bls, sealing });
    const sideOf = (name: keyof typeof checkouts): Promise<Side<StartTimes>> => {
      cpSync(files, join(directory, name), { recursive: true });
      return prepareSide(checkouts[name], join(directory, name), context);
    };
    return compareRow(START_ROW, { ...context, sides: { theirs: await sideOf("theirs"), ours: await sideOf("ours") } });
  });
}

async function prepareSide({ name, root }: Checkout, directory: string, { say, signal }: StartContext): Promise<Side<StartTimes>> {
  say(`warming up ${name}`);
  await runChild({ command: process.execPath, args: ["--input-type=module", "-e", PREBUILD], cwd: root, signal, deadlineMs: DEADLINE_MS });
  const configPath = join(directory, "v0", "config.json");
  writeFileSync(configPath, JSON.stringify({ ...(JSON.parse(readFileSync(configPath, "utf8")) as object), threads: THREAD_NAMES.length }));
  const line = commandLineOf("node", "scripts/validator.ts", ["--config", configPath], root);
  const supervisor = createSupervisor({
    plans: ["1", ""].map((SEALSTONE_SOURCES, index) => ({
      index,
      name: `the validator of ${name}`,
      runtime: "node",
      commandLine: { ...line, env: { NODE_COMPILE_CACHE: join(directory, "compiled"), SEALSTONE_SOURCES } },
      input: "",
      logPath: join(directory, "log"),
    })),
    cwd: root,
    env: { ...process.env, SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE },
    onCrash: () => undefined,
  });

  async function start(index: number, runsMs: number): Promise<number> {
    try {
      await supervisor.start(index, DEADLINE_MS);
      await pause(runsMs, undefined, { signal });
      return await processorMsAtRest(supervisor.pidOf(index) ?? 0, signal);
    } finally {
      await supervisor.kill(index);
    }
  }

  // A node that is killed sooner leaves no compile cache (SP22).
  for (const index of [0, 1]) await start(index, WARM_MS);
  return { name, run: async () => ({ sourcesMs: await start(0, 0), prebuildMs: await start(1, 0) }) };
}

async function processorMsAtRest(pid: number, signal: AbortSignal): Promise<number> {
  for (let beforeMs = Number.NEGATIVE_INFINITY; ; await pause(REST.lookMs, undefined, { signal })) {
    const times = readThreadTimes(pid);
    if (times === undefined) throw new Error("the validator has ended, or this system does not show the processor time of threads");
    const ms = [...times.values()].reduce((sum, { us }) => sum + us / 1_000, 0);
    if (ms - beforeMs < REST.share * REST.lookMs) return ms;
    beforeMs = ms;
  }
}
