/** The text and JSON events that a run prints at its start, after the first final block, and at its end. */

import { dirname, join, relative } from "node:path";
import process from "node:process";
import type { Output } from "../../command/output.ts";
import { describeWorkload } from "../modules/workload.ts";
import type { RunDirectory } from "../network/directory.ts";
import type { NetworkFiles } from "../network/network_files.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT, TESTNET_PASSPHRASE } from "../network/parameters.ts";
import type { TestnetOptions } from "../options/options.ts";
import { describeRegions } from "../options/regions.ts";
import type { Cluster } from "../processes/cluster.ts";

interface ReportContext {
  readonly options: TestnetOptions;
  readonly output: Output;
}

const ACCOUNTS_SHOWN = 3;

/** Printed first, because the dashboard can be opened before the first block is final. */
export function announceDashboard(output: Output, address: string): void {
  output.say(`dashboard: ${address}`);
  output.event({ type: "dashboard", address });
}

export function announceStart({ options, output }: ReportContext): void {
  const until = options.durationMs === undefined ? "until Ctrl-C" : `for ${options.durationMs / 1_000} s`;
  const open = options.load === 0 ? "no load" : `${options.load} transactions/s`;
  const load = options.sealed === 0 ? open : `${open} and ${options.sealed} sealed ones/s`;
  const application = options.applicationFile ?? options.application;
  output.say(`starting ${options.validators} validators on ${options.runtime}, application ${application}, ${load}, ${until}`);
  if (options.regions !== undefined) output.say(describeRegions(options.regions, options.validators));
  if (options.workload !== undefined) output.say(describeWorkload(options.workload).join("\n"));
  output.event({ type: "start", ...options, durationMs: options.durationMs ?? null, dataDirectory: options.dataDirectory ?? null });
}

export function announceCluster(
  { output }: ReportContext,
  { cluster, files, firstFinalMs }: { readonly cluster: Cluster; readonly files: NetworkFiles; readonly firstFinalMs: number },
): void {
  const { accounts, accountsPath, directory, genesis } = files;
  const serving = cluster.serving();
  output.say(`first final block ${Math.round(firstFinalMs)} ms after the start`);
  for (const { validator, rpc } of serving) output.say(`  validator ${validator} (${cluster.runtimeOf(validator)}): ${rpc}/v1/status`);
  if (genesis.balances.length > 0) {
    output.say(`  ${accounts.length} accounts with ${PREFUNDED_AMOUNT} of asset ${FEE_ASSET} each; ids and seeds in ${accountsPath}`);
    for (const { account } of accounts.slice(0, ACCOUNTS_SHOWN)) output.say(`    ${account}`);
  }
  output.event({
    type: "cluster",
    directory,
    chainName: genesis.name,
    accounts: accounts.slice(0, ACCOUNTS_SHOWN).map(({ account }) => account),
    accountCount: accounts.length,
    accountsPath,
    validators: serving.map(({ validator, rpc }) => ({ validator, rpc, runtime: cluster.runtimeOf(validator) })),
  });
}

export function announceEnd(
  { options, output }: ReportContext,
  { directory, validators }: { readonly directory: RunDirectory | undefined; readonly validators: number },
): void {
  if (directory === undefined || (!options.keep && directory.kept === undefined)) return;
  const config = relative(process.cwd(), join(directory.path, "v0", "config.json"));
  const application = options.applicationFile === undefined ? "" : ` --application ${options.applicationFile}`;
  const data = options.clusters === undefined ? directory.path : dirname(directory.path);
  output.say(`kept: ${directory.path} (${validators} validators; the logs are v*/log); go on with --data ${data}`);
  output.say(`run one by hand: SEALSTONE_PASSPHRASE=${TESTNET_PASSPHRASE} npm run validator -- --config ${config}${application}`);
  output.event({ type: "kept", directory: directory.path });
}
