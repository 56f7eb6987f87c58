/** `sealstone store`: inspects a data directory, checks it, backs it up while its node runs, and restores a backup. */

import type { Command } from "commander";
import { MODULES } from "../../modules/index.ts";
import { CommandFailure, messageOf, systemCodeOf } from "../../node/command/failure.ts";
import { HELP_GROUPS } from "../../node/command/help_groups.ts";
import { printResult } from "../../node/command/options.ts";
import { openFailure } from "../../node/driver/store_errors.ts";
import { loadNodeParts } from "../../node/modules/host.ts";
import { copyStore, restoreStore } from "../../storage/copying.ts";
import { StoreError } from "../../storage/errors.ts";
import { inspectStore } from "../../storage/inspection.ts";

const AFTER_RESTORE =
  "make sure that no other process has the key. Chain with members: start the node (with --resume-signing if it has a counterFile), and run " +
  "`sealstone validator rotate` when it has caught up. Other chains: start it once with --resume-signing";

export function addStore(program: Command): void {
  const store = program
    .command("store")
    .helpGroup(HELP_GROUPS.network)
    .description("inspect, check, back up or restore a node's data directory");
  store
    .command("info <directory>")
    .description("show what it holds; works while its node runs")
    .action((directory: string) => explainingErrors(directory, () => printResult(inspectStore(directory, { checksAll: false }))));
  store
    .command("check <directory>")
    .description("read all of it and compare every checksum; changes nothing. Exit code 129: damaged")
    .action((directory: string) => explainingErrors(directory, () => printResult(inspectStore(directory, { checksAll: true }))));
  store
    .command("backup <directory> <to>")
    .description("copy it into a new directory; its node may run")
    .action((directory: string, to: string) =>
      explainingErrors(directory, async () => {
        await copyStore(directory, to, { databases: await databasesOfModules() });
        const { finalHeight } = inspectStore(to, { checksAll: true });
        printResult({ copy: to, finalHeight });
      }),
    );
  store
    .command("restore <backup> <to>")
    .description("restore a backup; its validator follows the chain and does not sign before `validator rotate` or --resume-signing")
    .option("--accept-damage", "restore even if the backup is incomplete or old blocks are damaged: requests for those will fail")
    .action((backup: string, to: string, { acceptDamage }: { readonly acceptDamage?: boolean }) =>
      explainingErrors(backup, async () => {
        await restoreStore(backup, to, { acceptsDamage: acceptDamage === true, databases: await databasesOfModules() }).catch(
          (cause: unknown) => {
            if (!(cause instanceof StoreError) || cause.code !== "corrupt") throw cause;
            const advice = `restore another backup, or start the node with an empty data directory${acceptDamage === true ? "" : "; --accept-damage restores it if only its end is missing or old blocks are damaged"}`;
            throw new CommandFailure("safety", `${backup} is damaged (\`store check\` says where); ${advice}`, { cause });
          },
        );
        const { finalHeight, store: id } = inspectStore(to, { checksAll: false });
        printResult({ dataDirectory: to, finalHeight, store: id, next: AFTER_RESTORE });
      }),
    );
}

const databasesOfModules = async (): Promise<readonly string[]> =>
  (await loadNodeParts(MODULES)).flatMap(({ node }) => node.databases ?? []);

async function explainingErrors(directory: string, act: () => void | Promise<void>): Promise<void> {
  try {
    await act();
  } catch (error) {
    if (error instanceof StoreError)
      throw error.code === "invalidCall" ? new CommandFailure("usage", error.message) : openFailure(error, directory);
    if (!(error instanceof CommandFailure) && systemCodeOf(error) !== undefined) throw new CommandFailure("environment", messageOf(error));
    throw error;
  }
}
