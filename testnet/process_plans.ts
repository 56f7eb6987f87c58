/** The command line, input and log of each process of a cluster. */

import { join } from "node:path";
import { commandLineOf, runtimeOf } from "../node/command/runtimes.ts";
import { applicationArguments } from "../node/modules/application_option.ts";
import type { ClusterOptions } from "./cluster.ts";
import { onSmallDisk } from "./disk/small_disk.ts";
import { launcherOf } from "./launcher_program.ts";
import type { ProcessPlan } from "./processes.ts";
import type { Watch } from "./trace/watches.ts";

export type Layout = Pick<
  ClusterOptions,
  | "directory"
  | "validators"
  | "applicationFile"
  | "runtime"
  | "control"
  | "watches"
  | "checkoutOf"
  | "smallDisks"
  | "chain"
  | "launcherArguments"
>;

/** The arguments, as the launcher takes them. */
export const inputOf = (layout: Layout, folder: string, more: readonly string[]): string =>
  JSON.stringify(["--config", join(folder, "config.json"), ...applicationArguments(layout.applicationFile), ...more]);

export function planOf(layout: Layout, index: number, own: string): ProcessPlan {
  const runtime = runtimeOf(layout.runtime, index);
  const input = inputOf(layout, own, []);
  const { watches } = layout;
  const events = join(own, "facts");
  const args = [
    ...(layout.launcherArguments ?? []),
    ...(layout.control === undefined ? [] : ["--control", layout.control.socket]),
    ...(watches === undefined ? [] : traceArguments({ directory: events, index, watches }, layout)),
    ...(layout.chain?.builders[index - layout.validators]?.bidsUnheld === true ? ["--unheld-bids"] : []),
  ];
  const name = index < layout.validators ? `validator ${index}` : `builder ${index - layout.validators}`;
  return {
    index,
    name,
    runtime,
    input,
    logPath: join(own, "log"),
    get commandLine() {
      const checkout = layout.checkoutOf?.(index);
      const line = commandLineOf(runtime, launcherOf(checkout), args, checkout);
      return layout.smallDisks?.includes(index) === true ? onSmallDisk(line, join(own, "data")) : line;
    },
  };
}

function traceArguments(
  { directory, index, watches }: { readonly directory: string; readonly index: number; readonly watches: readonly Watch[] },
  { validators }: Layout,
): readonly string[] {
  if (index >= validators) return ["--bid-facts", JSON.stringify({ directory, node: index })];
  return ["--facts", JSON.stringify({ directory, validator: index, watches })];
}
