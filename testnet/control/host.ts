/** The host process of a live testnet, started by `npm run testnet -- up`. It reports the progress of the start on standard output, and
 *  aborts the start if that command goes away first. Afterwards it is detached from the terminal, and ends on `down` or a signal. */

import process from "node:process";
import { CommandFailure, EXIT_CODES, failureOf } from "../../command/failure.ts";
import { END_SIGNALS } from "../../command/run.ts";
import { type HostedClusters, hostClusters } from "../clusters/hosted.ts";
import type { TestnetModule } from "../modules/module_testnet.ts";
import { type HostUpdate, STAY } from "./host_updates.ts";
import type { HostPlan } from "./up_options.ts";

/** The arguments are the plan, and the directories of the testnet's clusters, by which its processes are found (TN9).
 *  `loadModules` gives at least the named modules, and all without names. */
export async function runHost(
  [text = ""]: readonly string[],
  loadModules: (names?: readonly string[]) => Promise<readonly TestnetModule[]>,
): Promise<number> {
  const plan = JSON.parse(text) as HostPlan;
  const ending = Promise.withResolvers<void>();
  for (const signal of END_SIGNALS) process.on(signal, () => ending.resolve());
  const abandoned = untilAbandoned();
  let hosted: HostedClusters | undefined;
  try {
    const onProgress = (progress: string): void => notify({ type: "progress", text: progress });
    const namesNone = plan.modulePlans.length === 0 && (plan.moduleName ?? plan.venue) === undefined;
    const modules = await loadModules(namesNone ? [] : undefined);
    hosted = await hostClusters(plan, { modules, isPublished: true, onProgress, onDown: () => ending.resolve() });
    const [{ dashboard: address, notice }] = hosted.clusters;
    notify({ type: "dashboard", address, notice });
    const started = await Promise.race([hosted.start(), abandoned, ending.promise]);
    if (started === undefined) throw new CommandFailure("usage", `${plan.name} was ended before it was up`);
    notify({ type: "up", clusters: started.map(({ status, access }) => ({ status, access })) });
    await Promise.race([ending.promise, abandoned]);
    return EXIT_CODES.ok;
  } catch (error) {
    const { code, message, exitCode } = failureOf(error);
    notify({ type: "failed", code, message });
    return exitCode;
  } finally {
    await hosted?.end();
  }
}

/** Resolves if the parent exits without having sent STAY. */
function untilAbandoned(): Promise<undefined> {
  const left = Promise.withResolvers<undefined>();
  process.stdout.on("error", () => undefined);
  process.stdin.setEncoding("utf8");
  let isStaying = false;
  process.stdin.on("data", (text: string) => {
    isStaying ||= text.includes(STAY);
  });
  for (const event of ["end", "close", "error"] as const) process.stdin.on(event, () => isStaying || left.resolve(undefined));
  return left.promise;
}

function notify(update: HostUpdate): void {
  process.stdout.write(`${JSON.stringify(update)}\n`);
}
