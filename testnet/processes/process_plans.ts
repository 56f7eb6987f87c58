/** The command line, input and log of each process of a cluster. */

import { join } from "node:path";
import { commandLineOf, type RuntimeChoice, runtimeOf } from "../../command/runtimes.ts";
import { applicationArguments } from "../../node/modules/application_option.ts";
import { onSmallDisk } from "../disk/small_disk.ts";
import type { Hosts } from "../kernel/hosts.ts";
import type { RunDirectory } from "../network/directory.ts";
import type { GivenChain } from "../network/network_files.ts";
import type { Watch } from "../trace/watches.ts";
import { variablesOf } from "./environments.ts";
import { launcherOf } from "./launcher_program.ts";
import type { ProcessPlan } from "./processes.ts";

/** The options of a cluster that decide how its processes are started. */
export interface Layout {
  readonly directory: RunDirectory;
  readonly validators: number;
  readonly builders: number;
  /** TN50: some nodes have all threads and the others none. By default all have what their share of the cores gives. */
  readonly mixesThreads?: boolean;
  /** Absolute. Every node loads it, and a new genesis activates it unless `chain` has the key `plan`. */
  readonly applicationFile?: string | undefined;
  /** Absolute: the file of the first builder. */
  readonly builderFile?: string | undefined;
  readonly runtime: RuntimeChoice;
  /** The control socket from which validators take injected faults. Without it, no fault can be injected. */
  readonly control?: { readonly socket: string; readonly token: string };
  /** Makes each validator record trace events in its directory (`factsOf`) and watch for these triggers. Needs `control`. */
  readonly watches?: readonly Watch[];
  /** Returns the checkout of another release from which a validator runs. Called at every start. */
  readonly checkoutOf?: ((index: number) => string | undefined) | undefined;
  /** Validators whose store is on a small disk of its own, which disappears when their process exits. */
  readonly smallDisks?: readonly number[];
  /** KN1: gives each node a network namespace and a disk of its own. */
  readonly hosts?: Hosts | undefined;
  /** Replaces the default chain. */
  readonly chain?: GivenChain | undefined;
  /** More arguments of every node's launcher. */
  readonly launcherArguments?: readonly string[] | undefined;
}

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
  const variables = variablesOf(index, { nodes: layout.validators + layout.builders, mixesThreads: layout.mixesThreads === true });
  return {
    index,
    name,
    runtime,
    input,
    logPath: join(own, "log"),
    get commandLine() {
      const checkout = layout.checkoutOf?.(index);
      const plain = commandLineOf(runtime, launcherOf(args), args, checkout);
      const line = { ...plain, env: { ...plain.env, ...variables } };
      if (layout.hosts !== undefined) return layout.hosts.commandLineOf(index, line);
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
