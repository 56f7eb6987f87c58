/** A venue that a release has founded from a file. Each of its four validators is a process of that release, or of this checkout. */

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import type { Test } from "tap";
import { commandLineOf } from "../../../command/runtimes.ts";
import { moveToFreePorts } from "../../../test/released/released_network.ts";
import { temporaryDirectory } from "../../../test/released/releases.ts";
import { addToJson, until } from "../../../test/support/local_nodes.ts";
import { followClockFile, writeClockFile } from "./shifted_clock.ts";

export const VALIDATORS = [0, 1, 2, 3] as const;

/** `startMs` is the time at which all clocks begin, also that of the test. */
export async function startVenue(t: Test, { checkout, file, startMs }: { checkout: string; file: string; startMs: number }) {
  const directory = temporaryDirectory(t);
  const at = (...names: string[]): string => join(directory, ...names);
  const own = (validator: number, name: string): string => at("net", "127.0.0.1", `v${validator}`, name);
  const systemNow = Date.now.bind(Date);
  const setTime = (timeMs: number): void => writeClockFile(at("clock"), { offsetMs: timeMs - systemNow() });
  setTime(startMs);
  followClockFile(at("clock"));
  delete process.env.SEALSTONE_PASSPHRASE;

  function commandOf(from: string | undefined, words: readonly string[]) {
    const { command, args, env } = commandLineOf("node", "scripts/sealstone.ts", words, from);
    const preload = `--import=${new URL("./shifted_clock.ts", import.meta.url)}`;
    return { command, args, env: { ...process.env, ...env, NODE_OPTIONS: preload, TEST_CLOCK_FILE: at("clock") } };
  }

  writeFileSync(at("venue.yaml"), file);
  const init = commandOf(checkout, ["network", "init", at("net"), "--venue", at("venue.yaml")]);
  execFileSync(init.command, init.args, { env: init.env, stdio: "pipe", encoding: "utf8" });
  const configs = VALIDATORS.map((validator) => own(validator, "config.json"));
  for (const config of configs) addToJson(config, { signatureWorkers: 0 });
  await moveToFreePorts(configs);
  const urls = configs.map((config) => `http://127.0.0.1:${JSON.parse(readFileSync(config, "utf8")).rpc.port}`);
  const children = new Map<number, ChildProcess>();

  async function statusOf(validator: number) {
    if (children.get(validator)?.exitCode !== null) throw new Error(readFileSync(own(validator, "log"), "utf8").slice(-2_000));
    const response = await fetch(`${urls[validator]}/v1/status`).catch(() => undefined);
    return response?.json();
  }

  const reach = (validator: number, height: number): Promise<void> =>
    until(`validator ${validator} has executed block ${height}`, async () => (await statusOf(validator))?.executedHeight >= height);

  function start(validator: number, from: string | undefined): void {
    const words = ["validator", "--config", own(validator, "config.json"), "--passphrase-file", own(validator, "passphrase")];
    const { command, args, env } = commandOf(from, words);
    children.set(validator, spawn(command, args, { env, stdio: ["ignore", "ignore", openSync(own(validator, "log"), "a")] }));
  }

  async function stop(validator: number): Promise<void> {
    const child = children.get(validator);
    if (child?.kill() === true) await once(child, "exit");
  }

  t.teardown(() => Promise.all(VALIDATORS.map(stop)));
  for (const validator of VALIDATORS) start(validator, checkout);
  for (const validator of VALIDATORS) await reach(validator, 1);
  return {
    urls,
    at,
    own,
    setTime,
    statusOf,
    reach,
    seedFileOf: (name: string): string =>
      name.startsWith("reporter") ? at("net", name, "account.seed") : at("net", "accounts", `${name}.seed`),
    /** Stops all, and then starts them from this checkout. The clocks stand still meanwhile, since a slow machine can take the 30 s after
     *  which a venue has had an outage (X42). */
    async upgradeAll(): Promise<void> {
      const { executedHeight } = await statusOf(0);
      const untilMs = Date.now() + 1_000;
      writeClockFile(at("clock"), { offsetMs: Date.now() - systemNow(), untilMs });
      await Promise.all(VALIDATORS.map(stop));
      for (const validator of VALIDATORS) start(validator, undefined);
      for (const validator of VALIDATORS) await reach(validator, executedHeight);
      setTime(untilMs);
      for (const validator of VALIDATORS) await reach(validator, executedHeight + 8);
    },
    /** Restarts it from this checkout, and waits until it has caught up. */
    async upgrade(validator: number): Promise<void> {
      await stop(validator);
      start(validator, undefined);
      await reach(validator, 1);
      await reach(validator, (await statusOf((validator + 1) % VALIDATORS.length)).executedHeight + 4);
    },
  };
}
