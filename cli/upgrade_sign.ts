/** `sealstone upgrade sign`: reads every parameter of a plan (UP13), has a node try it if there is one (UP12), and signs it. */

import { isIPv6 } from "node:net";
import process from "node:process";
import { CommandFailure, usageFailure } from "../command/failure.ts";
import { installCommandOf, missingPeersOf } from "../command/peers.ts";
import { type JsonChoice, printResult } from "../command/result.ts";
import { printable } from "../command/sdk/client.ts";
import { nameOf } from "../command/sdk/node_option.ts";
import { warn } from "../command/sdk/outcome.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../crypto/hashes.ts";
import { isConsortium } from "../crypto/planned_consortium.ts";
import { type NodeConfig, PASSPHRASE_ENV, readConfig } from "../node/config/config.ts";
import { readGenesis } from "../node/config/genesis_file.ts";
import { readKeyFile } from "../node/config/key_store.ts";
import type { PlannableModule } from "../node/config/named_modules.ts";
import { readPassphrase } from "../node/config/passphrase.ts";
import { NO_NAMES, namesOfGenesis } from "../node/config/plan_names.ts";
import { toHex } from "../types/bytes.ts";
import { planSigningBytes } from "../types/modules/upgrade_plan.ts";
import { fetchModules } from "./module.ts";
import { checkPlan, fetchPlanNames, findObstacle, type PlanCheck } from "./upgrade_check.ts";
import { requireOwnCode, runsConsortium } from "./upgrade_code.ts";
import {
  describeFile,
  namesIn,
  type PlanFile,
  planFileOf,
  readPlanSource,
  requireTrueNames,
  signatureFileText,
  writeNewFile,
} from "./upgrade_files.ts";
import { requireSafeReplacements } from "./upgrade_replacements.ts";
import { planText, trialText } from "./upgrade_text.ts";

export interface SignOptions extends JsonChoice {
  readonly out: string;
  readonly config?: string;
  readonly keyFile?: string;
  readonly passphraseFile?: string;
  readonly node?: string;
  readonly force?: boolean;
}

const NO_NODE: PlanCheck = {
  result: "planQuorum",
  trial: { type: "untried", reason: "no node of its chain was reached; name one with --node" },
};

export async function signPlan(
  path: string,
  options: SignOptions,
  modulesFor: (names: readonly unknown[] | undefined) => Promise<readonly PlannableModule[]>,
): Promise<void> {
  const config = options.config === undefined ? undefined : await readConfig(options.config, warn);
  const keyFile = options.keyFile ?? config?.keyFile;
  if (keyFile === undefined)
    throw usageFailure("whose key? Name the validator's configuration with --config, or its key file with --key-file");
  const genesis = config && (await readGenesis(config.genesis, warn));
  const ownChain = genesis && chainIdOf(genesis);
  const chain = await reachChain(options.node, { config, ownChain });
  const source = await readPlanSource(path);
  const modules = await modulesFor(namesIn([source]));
  // A later market can have the symbol of one in genesis.
  const file = planFileOf(source, modules, chain?.names ?? (genesis ? { ...namesOfGenesis(genesis), markets: [] } : NO_NAMES));
  // Signing a signature file would vouch for bytes that the operator has not read.
  if (file.signature !== undefined) throw usageFailure(`${path} is a signature; sign the plan file itself`);
  if (ownChain !== undefined && ownChain !== file.chainId)
    throw usageFailure(`${path} is a plan for chain ${file.chainId}, and this validator runs chain ${ownChain}`);
  if (chain !== undefined && chain.chainId !== file.chainId)
    throw usageFailure(`${path} is a plan for chain ${file.chainId}, and ${nameOf(chain.node)} runs chain ${chain.chainId}`);
  if (chain !== undefined) requireTrueNames(file, chain.names);
  requireSafeReplacements(file.plan.modules, modules, chain?.list);
  const isOfConsortium = genesis === undefined ? chain !== undefined && runsConsortium(chain.list) : isConsortium(genesis);
  requireOwnCode(file.plan, { modules, isConsortium: isOfConsortium });
  const check =
    chain === undefined ? NO_NODE : await orWithout(options.node, checkPlan({ plan: file.plan, signatures: [] }, chain), NO_NODE);
  const obstacle = findObstacle(check);
  if (obstacle !== undefined && options.node !== undefined && options.force !== true)
    throw usageFailure(`not signed: ${printable(obstacle)}\nCorrect the plan, or pass --force if the state will change before its height.`);
  const passphrase = await readPassphrase(config?.passphraseEnv ?? PASSPHRASE_ENV, options.passphraseFile);
  const { ed25519Seed } = await readKeyFile(keyFile, passphrase, warn);
  const publicKey = toHex(ed25519PublicKeyOf(ed25519Seed));
  const signature = signEd25519(ed25519Seed, planSigningBytes(file.chainId, file.plan));
  writeNewFile(options.out, signatureFileText(file, { publicKey, signature }));
  const plan = describeFile(file, modules);
  const { trial } = check;
  const done = `Wrote the signature to ${options.out}. All validators must see the same plan hash.`;
  const text = [planText(plan), "", ...(trial === undefined ? [] : [trialText(trial)]), done].join("\n");
  printResult({ chainId: file.chainId, ...plan, trial, publicKey, signatureFile: options.out }, { json: options.json, text });
  if (obstacle !== undefined) warn(printable(`signed, but the chain would not activate the plan as things stand: ${obstacle}`));
  if (trial?.type === "untried" && options.node !== undefined) warn(printable(trialText(trial)));
  warnOfMissingPeers(file);
}

/** The node of `--node`, or else the validator's own, if it answers. */
async function reachChain(
  given: string | undefined,
  own: { readonly config: NodeConfig | undefined; readonly ownChain: string | undefined },
) {
  const node = given ?? (own.config === undefined ? undefined : process.env.SEALSTONE_NODE || rpcUrlOf(own.config));
  if (node === undefined) return undefined;
  async function ask(choice: { readonly node: string }) {
    const list = await fetchModules({ ...choice, chain: own.ownChain });
    return { ...choice, chainId: list.chainId, list, names: await fetchPlanNames(choice, list) };
  }
  return orWithout(given, ask({ node }), undefined);
}

/** Signing needs no node, so only one that the operator has named must answer. */
function orWithout<T, U>(given: string | undefined, asking: Promise<T>, otherwise: U): Promise<T | U> {
  return asking.catch((error: unknown) => {
    if (given !== undefined || !(error instanceof CommandFailure)) throw error;
    return otherwise;
  });
}

export function rpcUrlOf({ rpc: { host, port } }: NodeConfig): string | undefined {
  const own = { "0.0.0.0": "127.0.0.1", "::": "::1" }[host] ?? host;
  return port === 0 ? undefined : `http://${isIPv6(own) ? `[${own}]` : own}:${port}`;
}

function warnOfMissingPeers({ plan }: PlanFile): void {
  const missing = missingPeersOf(plan.modules);
  if (missing.length === 0) return;
  const names = missing.map(({ name, use }) => `${name} (${use})`).join(" and ");
  warn(
    `this installation lacks ${names}, which the plan needs. Before height ${plan.height}, run on every node: ${installCommandOf(missing)}`,
  );
}
