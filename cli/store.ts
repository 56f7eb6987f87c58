/** `sealstone store`: inspects a data directory, checks it, backs it up while its node runs, and restores a backup. */

import type { Command } from "commander";
import { CommandFailure, messageOf, systemCodeOf } from "../command/failure.ts";
import { formatTable, type JsonChoice, printResult } from "../command/result.ts";
import { openFailure } from "../node/driver/store_errors.ts";
import { copyStore, restoreStore } from "../storage/copying.ts";
import { StoreError } from "../storage/errors.ts";
import { inspectStore, type StoreSummary } from "../storage/inspection.ts";

/** R17: both ways back need a quorum of the other validators. A store does not hold the genesis, so the advice names every case. */
const AFTER_RESTORE = [
  "make sure that no other process has the key. The rest depends on the node:",
  "- A full node (even with a new key) or a node with a remote signer: just start it.",
  "- A validator with a third of the weight or more, such as one of three, cannot sign on this chain again.",
  "  Put its newest data directory back, or begin a new chain with `sealstone genesis --from-store`.",
  "- Any other validator, if the chain's validators are fixed: start it once with --resume-signing.",
  "- Any other validator, if they can change, as in a consortium: start it, and wait until it has caught up.",
  "  Then run `sealstone validator rotate`. If it has a counterFile, start it with --resume-signing.",
].join("\n");

export function addStore(program: Command): void {
  const store = program.command("store").description("check, back up or restore a node's data directory");
  store
    .command("info <directory>")
    .description("show the heights, snapshots and size of a data directory; the node may be running")
    .action((directory: string, { json }: JsonChoice) =>
      explainingErrors(directory, () => {
        const summary = inspectStore(directory, { checksAll: false });
        printResult(summary, { json, text: describeStore(summary) });
      }),
    );
  store
    .command("check <directory>")
    .description("verify every checksum without changing anything; the exit code is 129 if it is damaged")
    .action((directory: string, { json }: JsonChoice) =>
      explainingErrors(directory, () => {
        const summary = inspectStore(directory, { checksAll: true });
        printResult(summary, { json, text: `${describeStore(summary)}\n\nAll checksums are correct.` });
      }),
    );
  store
    .command("backup <directory> <to>")
    .description("copy a data directory to a new one; the node may be running")
    .action((directory: string, to: string, { json }: JsonChoice) =>
      explainingErrors(directory, async () => {
        await copyStore(directory, to, { databases: await databasesOfModules() });
        const { finalHeight } = inspectStore(to, { checksAll: true });
        printResult({ copy: to, finalHeight }, { json, text: `Backed up to ${to}, up to height ${finalHeight}.` });
      }),
    );
  store
    .command("restore <backup> <to>")
    .description("restore a backup; the validator follows the chain, but signs only after `validator rotate` or --resume-signing")
    .option("--accept-damage", "restore even if the backup is incomplete or old blocks are damaged: requests for those will fail")
    .action((backup: string, to: string, { acceptDamage, json }: JsonChoice & { readonly acceptDamage?: boolean }) =>
      explainingErrors(backup, async () => {
        const leftOut = await restoreStore(backup, to, {
          acceptsDamage: acceptDamage === true,
          databases: await databasesOfModules(),
        }).catch((cause: unknown) => {
          if (!(cause instanceof StoreError) || cause.code !== "corrupt") throw cause;
          const advice = `restore another backup, or start the node with an empty data directory${acceptDamage === true ? "" : "; --accept-damage restores it if only its end is missing or old blocks are damaged"}`;
          throw new CommandFailure("safety", `${backup} is damaged (\`store check\` says where); ${advice}`, { cause });
        });
        const { finalHeight, store: id } = inspectStore(to, { checksAll: false });
        const without = leftOut.map((name) => `\n${name} is damaged and was left out, so the history in it begins anew.`).join("");
        const text = `Restored to ${to}, up to height ${finalHeight}.${without}\nNext: ${AFTER_RESTORE}`;
        printResult({ dataDirectory: to, finalHeight, store: id, leftOut, next: AFTER_RESTORE }, { json, text });
      }),
    );
}

function describeStore(summary: StoreSummary): string {
  const { oldestHeight, finalHeight, snapshotHeights, stop } = summary;
  const megabytes = Object.values(summary.bytes).reduce((sum, bytes) => sum + bytes, 0) / 1e6;
  return formatTable([
    ["Chain", summary.chainId],
    ["Key", summary.validatorKey],
    ["Store id", summary.store],
    ["Blocks", finalHeight === 0 ? "none" : `${oldestHeight} to ${finalHeight}, executed up to ${summary.executedHeight}`],
    ["Snapshots", snapshotHeights.join(", ") || "none"],
    ["Logs", `${megabytes.toFixed(1)} MB`],
    ...(summary.hasCounter ? [] : [["Counter", "missing, as in every backup"]]),
    ...(stop === undefined
      ? []
      : [
          [
            "Signing",
            stop.kind === "store"
              ? "stopped: this store is an old copy"
              : `stopped: its key signed a ${stop.kind} in view ${stop.view} elsewhere`,
          ],
        ]),
    ...summary.repairs.map((repair) => ["Next start", repair]),
  ]);
}

async function databasesOfModules(): Promise<readonly string[]> {
  const [{ MODULES }, { loadNodeParts }] = await Promise.all([import("../modules/index.ts"), import("../node/modules/host.ts")]);
  return (await loadNodeParts(MODULES)).flatMap(({ node }) => node.databases ?? []);
}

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
