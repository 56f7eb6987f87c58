/** Reopens a network that an earlier run kept, with the same keys, chain and accounts. The accounts' nonces are fetched from a validator
 *  once it serves. */

import { join } from "node:path";
import * as z from "zod";
import { CommandFailure } from "../../command/failure.ts";
import type { FinalityChoice } from "../../command/finality_option.ts";
import type { Output } from "../../command/output.ts";
import type { RevisionChoice } from "../../command/revision_option.ts";
import { finalityOf } from "../../crypto/planned_finality.ts";
import { revisionOf } from "../../crypto/planned_revision.ts";
import { missingModulesOf } from "../../ledger/upgrades/known_modules.ts";
import { readGenesis } from "../../node/config/genesis_file.ts";
import { readLargeJsonFile } from "../../node/config/json_file.ts";
import { readKeyFile } from "../../node/config/key_store.ts";
import type { LoadedApplication } from "../../node/modules/application_file.ts";
import { fromHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { FIRST_NONCE, type FundedAccount } from "../load/transactions.ts";
import type { Monitor } from "../monitor/monitor.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import { fetchNextNonce } from "../monitor/rpc_shapes.ts";
import type { SignaturesChoice } from "../options/signatures_option.ts";
import type { KeptNetwork } from "./directory.ts";
import { builderFilesOf, type NetworkFiles, namedPortsOf, validatorFilesOf, writeConfigurations } from "./network_files.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "./parameters.ts";

const hex = z.string().regex(/^[0-9a-f]{64}$/, { error: "must be 64 lower-case hex digits" });
const account = z
  .object({ account: hex, seed: hex })
  .transform(({ account: id, seed }): FundedAccount => ({ account: id as AccountId, seed: fromHex(seed), firstNonce: FIRST_NONCE }));
const accountsSchema = z.object({ issuer: account, accounts: z.array(account) });

/** Throws CommandFailure "usage" if the kept genesis names a declaration of the application that its file no longer has. */
export async function requireKeptApplication(directory: string, { api, versions, file }: LoadedApplication): Promise<void> {
  const { plan } = await readGenesis(join(directory, "genesis.json"));
  const modules = plan?.modules.filter(({ id }) => id === api.id) ?? [];
  if (missingModulesOf(versions, { height: 0, modules }) === undefined) return;
  const advice = 'undo the change, make it a new version with "previous", or name another directory';
  throw new CommandFailure("usage", `the network in ${directory} began with another declaration than ${file} has; ${advice}`);
}

/** The requests for all accounts queue on a few connections to a node that has just started, so this bounds them together. */
const REQUEST_DEADLINE_MS = 60_000;

/** Reads all files and gives the configurations free ports (TN18). Throws a CommandFailure that names the faulty file. */
export async function openNetworkFiles(
  directory: string,
  kept: KeptNetwork,
  {
    takesBids,
    signatures,
    route,
    roundTripMs,
    ...chosen
  }: SignaturesChoice &
    FinalityChoice &
    RevisionChoice &
    Pick<NetworkFiles, "takesBids" | "route"> & { readonly roundTripMs?: number | undefined },
): Promise<NetworkFiles> {
  const accountsPath = join(directory, "accounts.json");
  const indices = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index);
  const [genesis, { issuer, accounts }, builders] = await Promise.all([
    readGenesis(join(directory, "genesis.json")),
    readLargeJsonFile(accountsPath, "accounts", accountsSchema),
    Promise.all(
      indices(kept.builders).map(async (index) => {
        return builderFilesOf(directory, index, await readKeyFile(join(directory, `b${index}`, "keys.json"), TESTNET_PASSPHRASE));
      }),
    ),
  ]);
  const options = [
    ["finality", chosen.finality, finalityOf(genesis)],
    ["revision", chosen.revision, revisionOf(genesis)],
  ] as const;
  for (const [name, given, present] of options) {
    if (given === undefined || given === present) continue;
    const what = `--${name} ${given} contradicts the genesis of the network that ${directory} keeps`;
    throw new CommandFailure("usage", `${what}; leave that out to go on with it, or name a new directory`);
  }
  const validators = indices(kept.validators).map((index) => validatorFilesOf(directory, index));
  const namedPorts = await namedPortsOf({ genesis, validators });
  const files = { directory, genesis, accounts, issuer, accountsPath, validators, builders, takesBids, signatures, route, namedPorts };
  await writeConfigurations({ ...files, roundTripMs });
  return files;
}

interface ResumedCluster {
  heightBefore(): number;
  serving(): readonly { readonly rpc: string }[];
}

/** Resumes counting at the network's current height, once its validators serve. Returns the files with each account's next nonce. */
export async function resumeNetwork(
  files: NetworkFiles,
  run: { readonly cluster: ResumedCluster; readonly monitor: Monitor; readonly client: RpcClient; readonly output: Output },
): Promise<NetworkFiles> {
  const { cluster, monitor, client, output } = run;
  const height = cluster.heightBefore();
  monitor.beginAfter(height);
  output.say(`going on after height ${height} with the network in ${files.directory}`);
  output.event({ type: "goingOn", directory: files.directory, height });
  for (const [index, port] of (await namedPortsOf(files)).entries()) {
    const before = files.namedPorts?.[index];
    if (before === undefined || before === port) continue;
    const advice =
      'the nodes of this testnet know that; if the chain names the old port, tell it the new one with "sealstone validator address"';
    output.say(`warning: port ${before} is taken, so validator ${index} listens on ${port}; ${advice}`);
  }
  const [validator] = cluster.serving();
  if (files.genesis.application === "null" || validator === undefined) return files;
  const next = async <Funded extends FundedAccount>(funded: Funded): Promise<Funded> => {
    const place = { account: funded.account, asset: FEE_ASSET };
    return { ...funded, firstNonce: await fetchNextNonce(client, validator.rpc, place, REQUEST_DEADLINE_MS) };
  };
  const [accounts, builders] = await Promise.all([Promise.all(files.accounts.map(next)), Promise.all(files.builders.map(next))]);
  return { ...files, accounts, builders };
}
