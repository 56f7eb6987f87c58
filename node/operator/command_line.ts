/** The validator's command line: run, check, keygen, genesis. Returns the exit code; prints results on stdout, everything else on
 *  stderr. */

import { existsSync } from "node:fs";
import process from "node:process";
import { CommandFailure, EXIT_CODES, reportFailure } from "../../command/failure.ts";
import { FINALITY_OPTION, finalityChoiceOf } from "../../command/finality_option.ts";
import {
  asksForHelp,
  helpOf,
  integerOf,
  JSON_OPTION,
  readOptions,
  readOptionsAndWords,
  required,
  TEXT_OPTION,
} from "../../command/options.ts";
import { chooseFormat, printResult } from "../../command/result.ts";
import { REVISION_OPTION, revisionChoiceOf } from "../../command/revision_option.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { KEY_FILE_COST_DEFAULT, KEY_FILE_COST_MAX, KEY_FILE_COST_MIN, KEY_FILE_FORMAT } from "../../crypto/key_file.ts";
import { revisionOf } from "../../crypto/planned_revision.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { readConfig } from "../config/config.ts";
import type { ValidatorJson } from "../config/genesis_file.ts";
import { readGenesis, validatorSchema, writeGenesis } from "../config/genesis_file.ts";
import { withRevisionLast } from "../config/genesis_revision.ts";
import { genesisTemplateSchema, readTemplate } from "../config/genesis_template.ts";
import { readJsonFile, type Warn } from "../config/json_file.ts";
import { newKeys, writeKeyFile } from "../config/key_store.ts";
import { readPassphrase } from "../config/passphrase.ts";
import { stateFileOf, writeStateFile } from "../config/state_file.ts";
import { readTextFile } from "../config/text_file.ts";
import { loadBlsBackend } from "../machine/bls_backend.ts";
import type { ReplaceableParts } from "../machine/machine.ts";
import { withApplication } from "../modules/application_file.ts";
import { APPLICATION_OPTION } from "../modules/application_option.ts";
import { type ListedEntry, loadEntries, type NodeModuleEntry } from "../modules/entry.ts";
import { checkValidator } from "./check.ts";
import { createGenesis, publicPartOf } from "./new_genesis.ts";
import { describeOlderRevision, genesisModulesOf } from "./revision_text.ts";
import type { Successor } from "./successor.ts";

export const RUN_OPTIONS = {
  config: { type: "string", value: "FILE", about: "the node's configuration file" },
  "passphrase-file": {
    type: "string",
    value: "FILE",
    about: "a file with the key file's passphrase (default: the environment variable SEALSTONE_PASSPHRASE, or the configured one)",
  },
  application: APPLICATION_OPTION,
  check: { type: "boolean", about: "validate the configuration, genesis, keys and peers, then exit" },
  "accept-missing-counter": {
    type: "boolean",
    about: "start without the counter file; use it only if the data directory is the newest and was never restored from a copy",
  },
  "resume-signing": {
    type: "boolean",
    about:
      "sign again after the data directory was emptied or restored; use it for one start, and only if no other process has this key. Signing resumes once the chain is final beyond the views that the other validators report",
  },
  json: { type: "boolean", about: "with --check: print JSON" },
  text: { ...TEXT_OPTION, about: `with --check: ${TEXT_OPTION.about}` },
} as const;

export const KEYGEN_OPTIONS = {
  out: { type: "string", value: "FILE", about: "the new key file, which only you can read; an existing file is never replaced" },
  "passphrase-file": {
    type: "string",
    value: "FILE",
    about: "a file with the passphrase that encrypts it (default: the environment variable SEALSTONE_PASSPHRASE)",
  },
  weight: { type: "string", value: "N", about: "the validator's voting weight (default: 1)" },
  cost: {
    type: "string",
    value: "N",
    about: `scrypt cost, ${KEY_FILE_COST_MIN} to ${KEY_FILE_COST_MAX}; each step doubles the work of guessing the passphrase (default: ${KEY_FILE_COST_DEFAULT})`,
  },
  json: JSON_OPTION,
  text: TEXT_OPTION,
} as const;

export const HANDOVER_OPTIONS = {
  config: { type: "string", value: "FILE", about: "the configuration of the active node" },
  "passphrase-file": RUN_OPTIONS["passphrase-file"],
  json: JSON_OPTION,
  text: TEXT_OPTION,
} as const;

export const GENESIS_OPTIONS = {
  out: { type: "string", value: "FILE", about: "the genesis file to write" },
  name: { type: "string", value: "NAME", about: "the name of the chain" },
  venue: {
    type: "string",
    value: "FILE",
    about: "instead of --name and --template: a venue.yaml. It takes the public files of `sealstone network keys` in any order",
  },
  template: {
    type: "string",
    value: "FILE",
    about:
      'a JSON file with the assets, balances and parameters of the chain. The encrypted mempool needs validators of equal weight, and "parameters": { "sealingSuite": 0 } turns it off',
  },
  application: { ...APPLICATION_OPTION, about: "the code of your own application, which the chain runs from its first block" },
  ...FINALITY_OPTION,
  revision: {
    ...REVISION_OPTION.revision,
    about: `an earlier revision of the rules, to repeat the genesis of an earlier release (default: ${LATEST_REVISION}, the latest, and with --from-store that of the old chain)`,
  },
  "from-store": {
    type: "string",
    value: "FILE",
    about: "instead of --template: the configuration of a stopped node, whose state the new chain starts with",
  },
  "restart-heights": { type: "boolean", about: "with --from-store: your application copes with heights that begin at 1 again" },
  json: JSON_OPTION,
  text: TEXT_OPTION,
} as const;

const MARKETS_VERSION_1 =
  'The markets begin in version 1, which release 0.2.0 can read but whose rules can be gamed. Set "markets.version" to 2 in the template.';
/** The issuer of the fee asset can make any amount of it, and a genesis cannot be changed, so nobody gets that role by default. */
const TEMPLATE_NEEDED =
  "--template FILE is needed: a ledger must name the asset that fees are paid in, and its issuer. The smallest template is " +
  '{ "assets": [{ "asset": 0, "decimals": 6, "issuer": "ACCOUNT" }] }, where ACCOUNT is an Ed25519 public key in hex; ' +
  '{ "application": "null" } makes a chain that only orders bytes';

export const COMMANDS = ["keygen", "genesis", "handover"];

export const EXIT_CODES_HELP = `Exit codes:
  0    stopped by a signal
  1    wrong arguments, configuration or files
  2    a problem of the machine, such as a port in use
  127  a bug
  129  stopped to avoid double-signing or a wrong state; never restart automatically`;

const RUN_NOTES = `Commands, each with its own --help:
  sealstone validator keygen    create a validator's keys
  sealstone genesis             create a genesis
  sealstone validator handover  make the standby of a remote signer the active node
  sealstone validator status    list the validator set of a chain with members. These change it:
                                register, approve, rotate, leave, address, owner, accept, bond, unbond

${EXIT_CODES_HELP}`;

function helpText(command: string | undefined): string {
  if (command === "keygen")
    return helpOf(KEYGEN_OPTIONS, {
      usage: "sealstone validator keygen --out FILE [options]",
      about:
        "Create a validator's keys in an encrypted file, and print the public keys for whoever creates the genesis. For an account that pays and trades, use `sealstone account create`.",
      examples: ["sealstone validator keygen --out keys.json > v0.json"],
    });
  if (command === "handover")
    return helpOf(HANDOVER_OPTIONS, {
      usage: "sealstone validator handover --config FILE [options]",
      about:
        "Move the signer's lease from the active node to its standby, for example before an upgrade. Run it on the active node's host. It refuses unless the standby has caught up.",
      examples: ["sealstone validator handover --config config.json"],
    });
  if (command === "genesis")
    return helpOf(GENESIS_OPTIONS, {
      usage: "sealstone genesis --out FILE (--venue FILE | --name NAME --template FILE) [options] PUBLIC.json...",
      about:
        "Create a genesis from the public keys that `sealstone validator keygen` printed. Their order gives the validator indices. Prints the chain id, which must be the same for all operators.",
      examples: [
        "sealstone genesis --name my-venue --template template.json --out genesis.json v0.json v1.json v2.json v3.json",
        "sealstone genesis --venue venue.yaml --out genesis.json 1.json 2.json 3.json 4.json",
      ],
    });
  return helpOf(RUN_OPTIONS, {
    usage: "sealstone validator --config FILE [options]",
    about: "Run a validator or a full node until SIGINT or SIGTERM. It prints one JSON line when it is ready, and logs to standard error.",
    examples: ["sealstone validator --config config.json --check", "sealstone validator --config config.json --passphrase-file passphrase"],
    notes: RUN_NOTES,
  });
}

type Modules = readonly NodeModuleEntry[];

/** The module list, and the production parts that a testnet's launcher replaces. */
export type CommandLineOptions = Partial<ReplaceableParts> & { readonly modules: readonly ListedEntry[] };

/** Runs one command and returns its exit code. Never rejects. */
export async function runCommandLine(arguments_: readonly string[], options: CommandLineOptions): Promise<number> {
  const [command, ...rest] = arguments_;
  if (asksForHelp(arguments_)) {
    process.stdout.write(`${helpText(command)}\n`);
    return EXIT_CODES.ok;
  }
  try {
    if (command === "keygen") return await keygen(rest);
    if (command === "genesis") return await makeGenesis(rest, await loadEntries(options.modules));
    if (command === "handover") return await handover(rest);
    return await run(arguments_, options);
  } catch (error) {
    return reportFailure(error);
  }
}

async function run(arguments_: readonly string[], { modules: builtIn, ...parts }: CommandLineOptions): Promise<number> {
  const values = readOptions(arguments_, RUN_OPTIONS, { commands: COMMANDS });
  chooseFormat(values);
  const configFile = required(values.config, "--config FILE");
  const passphraseFile = values["passphrase-file"];
  const modules = await withApplication(builtIn, values.application);
  if (values.check === true) {
    await checkValidator(configFile, { passphraseFile, modules, json: values.json });
    return EXIT_CODES.ok;
  }
  const acceptMissingCounter = values["accept-missing-counter"] === true;
  // Loaded here: making keys needs no network stack.
  const [{ runValidator }, { PRODUCTION_PARTS }] = await Promise.all([import("./validator_process.ts"), import("../node.ts")]);
  const resumeSigning = values["resume-signing"] === true;
  return runValidator({
    modules,
    configFile,
    passphraseFile,
    acceptMissingCounter,
    resumeSigning,
    parts: { ...PRODUCTION_PARTS, ...parts },
  });
}

async function handover(arguments_: readonly string[]): Promise<number> {
  const values = readOptions(arguments_, HANDOVER_OPTIONS);
  chooseFormat(values);
  const { handOver } = await import("./handover.ts");
  await handOver(required(values.config, "--config FILE"), { passphraseFile: values["passphrase-file"], json: values.json });
  return EXIT_CODES.ok;
}

/** Reads `--cost`. */
export const keyFileCostOf = (text: string | undefined): number =>
  integerOf(text, { name: "--cost", fallback: KEY_FILE_COST_DEFAULT, min: KEY_FILE_COST_MIN, max: KEY_FILE_COST_MAX });

async function keygen(arguments_: readonly string[]): Promise<number> {
  const values = readOptions(arguments_, KEYGEN_OPTIONS);
  chooseFormat(values);
  const path = required(values.out, "--out FILE");
  const cost = keyFileCostOf(values.cost);
  const weight = integerOf(values.weight, { name: "--weight", fallback: 1, min: 1, max: 2 ** 32 - 1 });
  const passphrase = await readPassphrase("SEALSTONE_PASSPHRASE", values["passphrase-file"]);
  const keys = newKeys((await loadBlsBackend()).suite);
  await writeKeyFile(path, keys, passphrase, { cost });
  const publicPart = await publicPartOf(keys, weight);
  const advice = "Save these public keys as a file, and send it to whoever creates the genesis:";
  const text = `Wrote the secret keys to ${path}.\n${advice}\n\n${JSON.stringify(publicPart, undefined, 2)}`;
  printResult(publicPart, { json: values.json, text });
  return EXIT_CODES.ok;
}

async function makeGenesis(arguments_: readonly string[], builtIn: Modules): Promise<number> {
  const { values, words } = readOptionsAndWords(arguments_, GENESIS_OPTIONS);
  chooseFormat(values);
  const path = required(values.out, "--out FILE");
  const name = required(values.name, "--name NAME");
  const chosen = { ...finalityChoiceOf(values), ...revisionChoiceOf(values) };
  if (words.length === 0) throw new CommandFailure("usage", "genesis needs the public JSON file of at least one validator");
  const warn = (message: string): void => void process.stderr.write(`${message}\n`);
  const { template: templateFile, "from-store": configFile, application: applicationFile } = values;
  if (templateFile === undefined && configFile === undefined) throw new CommandFailure("usage", TEMPLATE_NEEDED);
  const modules = await withApplication(builtIn, applicationFile);
  const known = { modules: withRevisionLast(chosen.revision, modules), revision: chosen.revision };
  const template = templateFile === undefined ? genesisTemplateSchema.parse({}) : await readTemplate(templateFile, warn, known);
  const validators: ValidatorJson[] = [];
  for (const file of words) validators.push(await readValidator(file, warn));
  const successor = configFile === undefined ? undefined : await readSuccessor({ configFile, templateFile, path, modules });
  const restartsHeights = values["restart-heights"];
  const genesis = await createGenesis({ name, template, validators, modules, applicationFile, successor, restartsHeights, ...chosen });
  const running = [...genesisModulesOf(genesis, modules), ...(successor?.modules ?? [])];
  const older = describeOlderRevision(Math.max(revisionOf(genesis), successor?.revision ?? 0), running);
  const advice =
    successor === undefined ? "Choose no revision, unless the chain id must stay." : `Add --revision ${LATEST_REVISION} to raise it.`;
  if (older !== undefined) warn(`The chain ${older} ${advice}`);
  if (successor === undefined && genesis.markets !== undefined && (template.plan ?? applicationFile) === undefined) warn(MARKETS_VERSION_1);
  if (successor !== undefined) await writeStateFile(stateFileOf(path), successor.state);
  await writeGenesis(path, genesis);
  const inherited = successor && { origin: successor.genesis.origin, state: stateFileOf(path) };
  const chainId = chainIdOf(await readGenesis(path));
  const written = inherited === undefined ? path : `${path} and ${inherited.state}`;
  const text = `Wrote ${written} for ${words.length} validators. All operators must see this chain id:\n${chainId}`;
  printResult({ chainId, validators: words.length, out: path, ...inherited }, { json: values.json, text });
  return EXIT_CODES.ok;
}

async function readValidator(file: string, warn: Warn): Promise<ValidatorJson> {
  if ((await readTextFile(file, "validator")).includes(`"${KEY_FILE_FORMAT}"`))
    throw new CommandFailure(
      "usage",
      `${file} is a secret key file; give the public keys that \`sealstone validator keygen\` printed instead`,
    );
  return readJsonFile(file, "validator", validatorSchema, warn);
}

async function readSuccessor(given: {
  readonly configFile: string;
  readonly templateFile: string | undefined;
  readonly path: string;
  readonly modules: Modules;
}): Promise<Successor> {
  const { configFile, templateFile, path } = given;
  if (templateFile !== undefined)
    throw new CommandFailure("usage", "--from-store keeps the parameters of the old chain; leave --template out");
  // The file may be the old genesis, without which the old store cannot be read.
  if (existsSync(path)) throw new CommandFailure("usage", `${path} exists, and --from-store replaces no genesis; name another file`);
  const { successorOf } = await import("./successor.ts");
  return successorOf(await readConfig(configFile), given.modules);
}
