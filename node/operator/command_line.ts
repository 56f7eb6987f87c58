/** The validator's command line: run, check, keygen, genesis. Returns the exit code; prints results on stdout, everything else on
 *  stderr. */

import { existsSync } from "node:fs";
import process from "node:process";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { KEY_FILE_COST_DEFAULT, KEY_FILE_COST_MAX, KEY_FILE_COST_MIN } from "../../crypto/key_file.ts";
import { toHex } from "../../types/bytes.ts";
import { Epoch, TimestampMs } from "../../types/ids.ts";
import { CommandFailure, EXIT_CODES, reportFailure } from "../command/failure.ts";
import { asksForHelp, helpOf, integerOf, printResult, readOptions, readOptionsAndWords, required } from "../command/options.ts";
import { readConfig } from "../config/config.ts";
import {
  genesisTemplateSchema,
  readGenesis,
  type ValidatorJson,
  validatorFromJson,
  validatorSchema,
  writeGenesis,
} from "../config/genesis_file.ts";
import { readTemplate } from "../config/genesis_template.ts";
import { findValidatorIndex, requirePossession, sealingOf } from "../config/identity.ts";
import { readJsonFile } from "../config/json_file.ts";
import { newKeys, readKeyFile, writeKeyFile } from "../config/key_store.ts";
import { readPassphrase } from "../config/passphrase.ts";
import { stateFileOf, writeStateFile } from "../config/state_file.ts";
import { withMembers } from "../config/switches.ts";
import { chainOf, createApplication, requireStartable } from "../machine/application.ts";
import { loadBlsSuite } from "../machine/bls_suite.ts";
import type { ReplaceableParts } from "../machine/machine.ts";
import { requireSealable, sealingPublicKeyOf, takesSealed } from "../machine/sealing_setup.ts";
import { loadSealingSuite } from "../machine/sealing_suite.ts";
import { genesisPlanOf, loadApplication, withApplication } from "../modules/application_file.ts";
import { APPLICATION_OPTION } from "../modules/application_option.ts";
import type { NodeModuleEntry } from "../modules/entry.ts";
import { loadStates } from "../modules/entry.ts";
import type { Successor } from "./successor.ts";

export const RUN_OPTIONS = {
  config: { type: "string", value: "FILE", about: "the validator's configuration (docs/operate/node.md)" },
  "passphrase-file": {
    type: "string",
    value: "FILE",
    about: "the key file's passphrase; otherwise the environment variable named in the configuration",
  },
  application: APPLICATION_OPTION,
  check: { type: "boolean", about: "reads configuration, genesis and keys, says what it would run, and exits" },
  "accept-missing-counter": {
    type: "boolean",
    about: "you vouch that the data directory is the newest and was never restored from a copy",
  },
  "resume-signing": {
    type: "boolean",
    about:
      "for one start after the data directory was emptied or restored from an old copy: you vouch that no other process has this key. It signs again once the others have reported their views and the chain is final beyond them",
  },
} as const;

export const KEYGEN_OPTIONS = {
  out: { type: "string", value: "FILE", about: "the new key file (mode 0600)" },
  "passphrase-file": { type: "string", value: "FILE", about: "its passphrase; otherwise SEALSTONE_PASSPHRASE" },
  weight: { type: "string", value: "N", about: "the validator's voting weight (1)" },
  cost: { type: "string", value: "N", about: "how hard the passphrase is to guess" },
} as const;

export const GENESIS_OPTIONS = {
  out: { type: "string", value: "FILE", about: "the new genesis" },
  name: { type: "string", value: "NAME", about: "the name of the chain" },
  template: {
    type: "string",
    value: "FILE",
    about:
      'needed unless --from-store is given: the assets, with the one that fees are paid in, and optionally application, parameters and balances; "parameters": { "sealingSuite": 1 } makes a chain that takes sealed transactions, for which all validators need one weight',
  },
  application: { ...APPLICATION_OPTION, about: "your own application (docs/build/applications.md), which the new chain runs from its start" },
  "from-store": {
    type: "string",
    value: "FILE",
    about: "configuration of a stopped node: the new chain begins with the state in its store (docs/operate/new-chain.md)",
  },
} as const;

/** The issuer of the fee asset can make any amount of it, and a genesis cannot be changed, so nobody gets that role by default. */
const TEMPLATE_NEEDED =
  "--template FILE is needed: a ledger must name the asset that fees are paid in, and its issuer. The smallest template is " +
  '{ "assets": [{ "asset": 0, "decimals": 6, "issuer": "ACCOUNT" }] }, where ACCOUNT is an Ed25519 public key in hex; ' +
  '{ "application": "null" } makes a chain that only orders bytes';

export const COMMANDS = ["keygen", "genesis"];

const helpText = (): string =>
  [
    helpOf(RUN_OPTIONS, {
      usage: "npm run validator -- --config FILE [options]",
      about: "Runs the validator of a configuration file until SIGINT or SIGTERM. Prints one JSON line when it serves; logs go to stderr.",
      examples: [
        "npm run validator -- --config v0-config.json --check   # what would run?",
        "npm run validator -- register --help                   # join the set, on a chain whose validators can change",
      ],
    }),
    helpOf(KEYGEN_OPTIONS, {
      usage: "npm run validator -- keygen --out FILE [options]",
      about: "Creates an encrypted key file and prints the validator's public part as JSON: give that to whoever makes genesis.",
      examples: ["npm run -s validator -- keygen --out v0-keys.json > v0.json"],
    }),
    helpOf(GENESIS_OPTIONS, {
      usage: "npm run validator -- genesis --out FILE --name NAME (--template FILE | --from-store FILE) VALIDATOR.json…",
      about:
        "Makes a genesis from the public parts of validators, in the order given. Prints the chain id: all operators must see the same.",
      examples: ["npm run validator -- genesis --name my-venue --template ledger.json --out genesis.json v0.json v1.json v2.json v3.json"],
      notes: "Exit codes: 0 stopped as asked, 1 usage, 2 environment, 127 crash, 129 safety (never restart that one in a loop).",
    }),
  ].join("\n\n");

type Modules = readonly NodeModuleEntry[];

/** The module list, and the production parts that a testnet's launcher replaces. */
export type CommandLineOptions = Partial<ReplaceableParts> & { readonly modules: Modules };

/** Runs one command and returns its exit code. Never rejects. */
export async function runCommandLine(arguments_: readonly string[], options: CommandLineOptions): Promise<number> {
  if (asksForHelp(arguments_)) {
    process.stdout.write(`${helpText()}\n`);
    return EXIT_CODES.ok;
  }
  try {
    const [command, ...rest] = arguments_;
    if (command === "keygen") return await keygen(rest);
    if (command === "genesis") return await makeGenesis(rest, options.modules);
    return await run(arguments_, options);
  } catch (error) {
    return reportFailure(error);
  }
}

async function run(arguments_: readonly string[], { modules: builtIn, ...parts }: CommandLineOptions): Promise<number> {
  const values = readOptions(arguments_, RUN_OPTIONS, COMMANDS);
  const configFile = required(values.config, "--config FILE");
  const passphraseFile = values["passphrase-file"];
  const modules = await withApplication(builtIn, values.application);
  if (values.check === true) return check(configFile, passphraseFile, modules);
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

async function check(configFile: string, passphraseFile: string | undefined, modules: Modules): Promise<number> {
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const config = await readConfig(configFile, warn);
  const genesis = await readGenesis(config.genesis, warn);
  const { suite: bls } = await loadBlsSuite();
  requirePossession(genesis.validators, bls);
  await createApplication(chainOf(genesis, config, modules), { warn: () => undefined });
  const keys = await readKeyFile(config.keyFile, await readPassphrase(config.passphraseEnv, passphraseFile), warn);
  const { observer, keyFile, dataDirectory, listen, rpc } = config;
  const validator = observer ? null : (findValidatorIndex({ keys, genesis: withMembers(genesis, config.members), bls, keyFile }) ?? null);
  const sealing = await sealingOf(genesis, { self: validator ?? undefined, keys, keyFile });
  printResult({
    ok: true,
    chainId: chainIdOf(genesis),
    name: genesis.name,
    validator,
    validators: genesis.validators.length,
    sealing: sealing?.suite.name ?? null,
    dataDirectory,
    listen,
    rpc,
    warnings,
  });
  return EXIT_CODES.ok;
}

async function keygen(arguments_: readonly string[]): Promise<number> {
  const values = readOptions(arguments_, KEYGEN_OPTIONS);
  const path = required(values.out, "--out FILE");
  const cost = integerOf(values.cost, { name: "--cost", fallback: KEY_FILE_COST_DEFAULT, min: KEY_FILE_COST_MIN, max: KEY_FILE_COST_MAX });
  const weight = integerOf(values.weight, { name: "--weight", fallback: 1, min: 1, max: 2 ** 32 - 1 });
  const passphrase = await readPassphrase("SEALSTONE_PASSPHRASE", values["passphrase-file"]);
  const { suite: bls } = await loadBlsSuite();
  const keys = newKeys(bls);
  await writeKeyFile(path, keys, passphrase, { cost });
  const publicPart: ValidatorJson = {
    blsPublicKey: toHex(bls.publicKeyOf(keys.blsSecretKey)),
    blsPossession: toHex(bls.provePossession(keys.blsSecretKey)),
    ed25519PublicKey: toHex(ed25519PublicKeyOf(keys.ed25519Seed)),
    sealingPublicKey: toHex(sealingPublicKeyOf(await loadSealingSuite(), keys.ed25519Seed)),
    weight,
  };
  printResult(publicPart);
  return EXIT_CODES.ok;
}

async function makeGenesis(arguments_: readonly string[], builtIn: Modules): Promise<number> {
  const { values, words } = readOptionsAndWords(arguments_, GENESIS_OPTIONS);
  const path = required(values.out, "--out FILE");
  const name = required(values.name, "--name NAME");
  if (words.length === 0) throw new CommandFailure("usage", "genesis needs the public JSON file of at least one validator");
  const warn = (message: string): void => void process.stderr.write(`${message}\n`);
  const { template: templateFile, "from-store": configFile } = values;
  if (templateFile === undefined && configFile === undefined) throw new CommandFailure("usage", TEMPLATE_NEEDED);
  const template = templateFile === undefined ? genesisTemplateSchema.parse({}) : await readTemplate(templateFile, warn);
  const validators = await Promise.all(words.map((file) => readJsonFile(file, "validator", validatorSchema, warn)));
  const modules = await withApplication(builtIn, values.application);
  if (values.application !== undefined && template.application === "null")
    throw new CommandFailure("usage", '--application runs in the ledger; remove "application": "null" from the template');
  // A successor chain inherits the old chain's modules, and needs the file only to read that chain's store.
  const isNew = values.application !== undefined && configFile === undefined;
  const plan = isNew ? { plan: genesisPlanOf(await loadApplication(values.application as string), template.plan) } : {};
  const successor = configFile === undefined ? undefined : await readSuccessor({ configFile, templateFile, path, modules });
  const genesis = {
    ...template,
    timeMs: TimestampMs.of(template.timeMs ?? Date.now()),
    epoch: Epoch.ZERO,
    ...plan,
    ...successor?.genesis,
    name,
    validators: validators.map(validatorFromJson),
  };
  const { suite: bls } = await loadBlsSuite();
  requirePossession(genesis.validators, bls);
  requireStartable(genesis, await loadStates(modules));
  if (takesSealed(genesis)) requireSealable(genesis, await loadSealingSuite());
  if (successor !== undefined) await writeStateFile(stateFileOf(path), successor.state);
  await writeGenesis(path, genesis);
  const inherited = successor && { origin: successor.genesis.origin, state: stateFileOf(path) };
  printResult({ chainId: chainIdOf(await readGenesis(path)), validators: words.length, out: path, ...inherited });
  return EXIT_CODES.ok;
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
