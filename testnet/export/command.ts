/** `npm run testnet -- export compose|k8s|systemd DIR`: writes the deployment files of a network on several machines. All keys are
 *  generated here, so the network is only for trials. testnet/MACHINES.md says how operators make their own. */

import { randomBytes } from "node:crypto";
import { chmodSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import process from "node:process";
import { KEY_FILE_COST_DEFAULT } from "../../crypto/key_file.ts";
import { CommandFailure, EXIT_CODES, messageOf, systemCodeOf } from "../../node/command/failure.ts";
import { createOutput } from "../../node/command/output.ts";
import { loadBlsSuite } from "../../node/machine/bls_suite.ts";
import { loadSealingSuite } from "../../node/machine/sealing_suite.ts";
import { LOST_AND_FOUND } from "../../storage/copying.ts";
import { writeNetworkFiles } from "../network_files.ts";
import { parametersFor } from "../parameters.ts";
import { composeFiles } from "./compose.ts";
import { kubernetesFiles, serviceName } from "./kubernetes.ts";
import { type EngineName, EXPORT_USAGE, type ExportOptions, parseExportOptions } from "./options.ts";
import type { Engine, ExportedFile, NetworkParts } from "./parts.ts";
import { type PlacedValidator, placeValidators } from "./placement.ts";
import { systemdFiles } from "./systemd.ts";

const ENGINES: Readonly<Record<EngineName, Engine>> = { compose: composeFiles, k8s: kubernetesFiles, systemd: systemdFiles };
const ACCOUNTS = 16;
const PASSPHRASE_BYTES = 24;

/** Takes the arguments after `export`, and resolves to the exit code. */
export async function runExport(args: readonly string[]): Promise<number> {
  const parsed = parseExportOptions(args);
  if (parsed.type === "help") {
    process.stdout.write(`${EXPORT_USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const { options } = parsed;
  const output = createOutput({ json: options.json, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() });
  const directory = prepare(options.directory);
  const validators = placementOf(options);
  const parts = await makeNetwork(directory, options, validators);
  const files = ENGINES[options.engine](parts);
  for (const file of files) write(directory, file);
  output.say(nextSteps(options, validators));
  output.event({ type: "exported", engine: options.engine, directory, files: files.map(({ path }) => path) });
  return EXIT_CODES.ok;
}

/** In Kubernetes a validator is reached by the name of its service. */
function placementOf({ engine, hosts, validators }: ExportOptions): readonly PlacedValidator[] {
  if (engine !== "k8s") return placeValidators(hosts, validators);
  const names = Array.from({ length: validators }, (_, validator) => serviceName(validator));
  return placeValidators(names, validators);
}

function prepare(path: string): string {
  const directory = resolve(path);
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    if (readdirSync(directory).every((name) => name === LOST_AND_FOUND)) return directory;
  } catch (cause) {
    throw new CommandFailure(systemCodeOf(cause) === "EEXIST" ? "usage" : "environment", `${directory}: ${messageOf(cause)}`, { cause });
  }
  throw new CommandFailure("usage", `${directory} is not empty: name a new directory`);
}

/** Of a testnet's usual files only the accounts stay in place. The others go where the deployment target needs them. */
async function makeNetwork(directory: string, options: ExportOptions, validators: readonly PlacedValidator[]): Promise<NetworkParts> {
  const making = join(directory, "making");
  mkdirSync(making, { mode: 0o700 });
  const passphrases = validators.map(() => randomBytes(PASSPHRASE_BYTES).toString("hex"));
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsSuite(), loadSealingSuite()]);
  const { application, source, usesIpv6 } = options;
  const files = await writeNetworkFiles({
    ...{ directory: making, validators: validators.length, builders: 0, takesBids: false, application, accounts: ACCOUNTS, bls, sealing },
    parameters: parametersFor(application, 0),
    protection: { passphrases, cost: KEY_FILE_COST_DEFAULT },
  });
  const genesis = readFileSync(join(making, "genesis.json"), "utf8");
  const keys = files.validators.map(({ configPath }) => readFileSync(join(dirname(configPath), "keys.json"), "utf8"));
  renameSync(files.accountsPath, join(directory, "accounts.json"));
  rmSync(making, { recursive: true });
  return { validators, genesis, keys, passphrases, source, usesIpv6 };
}

function write(directory: string, { path, text, isSecret }: ExportedFile): void {
  const file = join(directory, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  chmodSync(file, isSecret === true ? 0o600 : 0o644);
}

function nextSteps({ engine, directory }: ExportOptions, validators: readonly PlacedValidator[]): string {
  const shown = relative(process.cwd(), directory) || ".";
  const hosts = new Set(validators.map(({ host }) => host)).size;
  const steps: Readonly<Record<EngineName, string>> = {
    compose: `for each of the ${hosts} machines, copy its folder there and run "docker compose up -d" in it`,
    k8s: `kubectl apply -f ${shown}/network.yaml, and then each validator's file`,
    systemd: `for each of the ${hosts} machines, copy its folder to /etc/sealstone there and run "systemctl enable --now /etc/sealstone/*.service"`,
  };
  return `${validators.length} validators in ${shown}. Next: ${steps[engine]}.\nWhat the machines need, and how to look at the validators: testnet/MACHINES.md`;
}
