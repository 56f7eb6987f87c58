/** The builder commands that need no RPC client: keygen, check, run. Returns the exit code; prints results on stdout, everything else on
 *  stderr. A builder uses the same key file format as a validator, and its Ed25519 key is its account. */

import process from "node:process";
import { CommandFailure, EXIT_CODES, reportFailure } from "../../command/failure.ts";
import { asksForHelp, helpOf, JSON_OPTION, readOptions, required, TEXT_OPTION } from "../../command/options.ts";
import { chooseFormat, type JsonChoice, printResult } from "../../command/result.ts";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { toHex } from "../../types/bytes.ts";
import type { BuilderConfig } from "../config/builder_config.ts";
import { type NodeConfig, readConfig } from "../config/config.ts";
import { readGenesis } from "../config/genesis_file.ts";
import { builderAccountOf } from "../config/identity.ts";
import type { Warn } from "../config/json_file.ts";
import { newKeys, readKeyFile, writeKeyFile } from "../config/key_store.ts";
import { readPassphrase } from "../config/passphrase.ts";
import { requireStartable } from "../machine/application.ts";
import { loadBlsBackend } from "../machine/bls_backend.ts";
import { withApplication } from "../modules/application_file.ts";
import { APPLICATION_OPTION } from "../modules/application_option.ts";
import type { ListedEntry } from "../modules/entry.ts";
import { loadStates } from "../modules/entry.ts";
import { describeCheck } from "../operator/check.ts";
import {
  EXIT_CODES_HELP,
  keyFileCostOf,
  KEYGEN_OPTIONS as VALIDATOR_KEYGEN_OPTIONS,
  RUN_OPTIONS as VALIDATOR_OPTIONS,
} from "../operator/command_line.ts";
import { checkBuilderFile } from "./file_thread.ts";

export const RUN_OPTIONS = {
  config: { type: "string", value: "FILE", about: "the builder's configuration file" },
  "passphrase-file": VALIDATOR_OPTIONS["passphrase-file"],
  application: APPLICATION_OPTION,
  check: VALIDATOR_OPTIONS.check,
  json: VALIDATOR_OPTIONS.json,
  text: VALIDATOR_OPTIONS.text,
} as const;

const { weight: _, ...KEYGEN_OPTIONS } = VALIDATOR_KEYGEN_OPTIONS;

/** The options of `register`, `unbond` and `withdraw`, which a module adds. */
export const REGISTRATION_OPTIONS = {
  config: RUN_OPTIONS.config,
  bond: { type: "string", value: "N", about: "for register: the bond, in the smallest unit of the fee asset" },
  recipient: {
    type: "string",
    value: "ACCOUNT",
    about: "for register: the account that receives the fees; it must be open in the fee asset (default: the builder's own)",
  },
  rpc: { type: "string", value: "URL", about: "any node of the chain (default: the builder's own RPC)" },
  "passphrase-file": RUN_OPTIONS["passphrase-file"],
  json: JSON_OPTION,
  text: TEXT_OPTION,
} as const;

const REGISTRATION_COMMANDS = ["register", "unbond", "withdraw"];
const COMMANDS = ["keygen", ...REGISTRATION_COMMANDS];

const RUN_NOTES = `Commands, each with its own --help:
  sealstone builder keygen --out FILE                       create a builder's key
  sealstone builder register|unbond|withdraw --config FILE  manage its bond

${EXIT_CODES_HELP}`;

const REGISTRATION_NOTES = `Commands:
  register  register the builder, or add to its bond; publishes "builder.endpoint" for searchers, and cancels an unbond
  unbond    stop building; the bond can be withdrawn 1,024 blocks later
  withdraw  return the bond to the builder's account`;

function helpText(command = ""): string {
  if (command === "keygen")
    return helpOf(KEYGEN_OPTIONS, {
      usage: "sealstone builder keygen --out FILE [options]",
      about:
        "Create a builder's key in an encrypted file, and print its account. Fund that with the bond and some fees: `sealstone pay --open`.",
      examples: ["sealstone builder keygen --out keys.json"],
    });
  if (REGISTRATION_COMMANDS.includes(command))
    return helpOf(REGISTRATION_OPTIONS, {
      usage: "sealstone builder register|unbond|withdraw --config FILE [options]",
      about: "Manage a builder's bond. Each command checks that it can succeed, sends a transaction, and waits until that is final.",
      examples: ["sealstone builder register --config config.json --bond 1000000"],
      notes: REGISTRATION_NOTES,
    });
  return helpOf(RUN_OPTIONS, {
    usage: "sealstone builder --config FILE [options]",
    about:
      "Run a block builder until SIGINT or SIGTERM: a full node that takes bundles from searchers and, once registered, bids for blocks. It prints one JSON line when it is ready, and logs to standard error.",
    examples: ["sealstone builder --config config.json --check"],
    notes: RUN_NOTES,
  });
}

export type BuilderNodeConfig = NodeConfig & { readonly builder: BuilderConfig };

/** Runs one command and returns its exit code. Never rejects. */
export async function runBuilderCommandLine(arguments_: readonly string[], modules: readonly ListedEntry[]): Promise<number> {
  if (asksForHelp(arguments_)) {
    process.stdout.write(`${helpText(arguments_[0])}\n`);
    return EXIT_CODES.ok;
  }
  try {
    const [command, ...rest] = arguments_;
    return command === "keygen" ? await keygen(rest) : await run(arguments_, modules);
  } catch (error) {
    return reportFailure(error);
  }
}

/** Throws CommandFailure "usage" if the file does not configure a builder. */
export async function readBuilderConfig(file: string, warn?: Warn): Promise<BuilderNodeConfig> {
  const config = await readConfig(file, warn);
  const { builder } = config;
  if (builder === undefined) {
    throw new CommandFailure("usage", `configuration ${file} has no "builder"; add for example "builder": { "strategy": "plain" }`);
  }
  return { ...config, builder };
}

async function run(arguments_: readonly string[], builtIn: readonly ListedEntry[]): Promise<number> {
  const values = readOptions(arguments_, RUN_OPTIONS, { commands: COMMANDS });
  chooseFormat(values);
  const configFile = required(values.config, "--config FILE");
  const passphraseFile = values["passphrase-file"];
  const warnings: string[] = [];
  const config = await readBuilderConfig(configFile, (message) => warnings.push(message));
  const modules = await withApplication(builtIn, values.application);
  if (values.check === true) return check(config, { modules, passphraseFile, json: values.json }, warnings);
  // Loaded here: making keys needs no network stack.
  const [{ runValidator }, { PRODUCTION_PARTS }] = await Promise.all([import("../operator/validator_process.ts"), import("../node.ts")]);
  return runValidator({ modules, configFile, passphraseFile, acceptMissingCounter: false, resumeSigning: false, parts: PRODUCTION_PARTS });
}

interface CheckOptions extends JsonChoice {
  readonly modules: readonly ListedEntry[];
  readonly passphraseFile: string | undefined;
}

async function check(config: BuilderNodeConfig, { modules, passphraseFile, json }: CheckOptions, warnings: string[]): Promise<number> {
  const warn = (message: string): void => void warnings.push(message);
  const genesis = await readGenesis(config.genesis, warn);
  requireStartable(genesis, await loadStates(modules));
  const keys = await readKeyFile(config.keyFile, await readPassphrase(config.passphraseEnv, passphraseFile), warn);
  const { name, parameters } = genesis;
  const { file, endpoint } = config.builder;
  const strategy = file === undefined ? config.builder.strategy : checkBuilderFile(file);
  const result = {
    ok: true,
    chainId: chainIdOf(genesis),
    name,
    builder: builderAccountOf(genesis, keys, config),
    strategy,
    endpoint: endpoint ?? null,
    bondMin: parameters.builderBondMin > 0n ? parameters.builderBondMin.toString() : null,
    feeAsset: parameters.feeAsset,
    dataDirectory: config.dataDirectory,
    listen: config.listen,
    rpc: config.rpc,
    peers: config.peers.length,
    warnings: [...warnings, ...peerWarnings(config, genesis.validators.length)],
  };
  const rows = [
    ["Chain", `${name} (${result.chainId})`],
    ["Builder", result.builder],
    ["Strategy", strategy],
    ["Endpoint", endpoint === undefined ? "none" : `${endpoint.address}:${endpoint.port}`],
    ["Minimum bond", `${result.bondMin} smallest units of asset ${result.feeAsset}`],
    ["Data", config.dataDirectory],
    ["Listen", config.listen.join(", ")],
    ["RPC", `${config.rpc.host}, port ${config.rpc.port}`],
  ];
  printResult(result, { json, text: describeCheck(rows, result.warnings) });
  return EXIT_CODES.ok;
}

/** A builder can bid only to validators that it has a link with, and it dials all its links itself. */
function peerWarnings({ peers }: NodeConfig, validatorCount: number): readonly string[] {
  const known = new Set(peers.flatMap(({ validator }) => validator ?? []));
  const warnings: string[] = [];
  const missing = Array.from({ length: validatorCount }, (_, index) => index).filter((index) => !known.has(index));
  if (known.size === 0) warnings.push('"peers" is empty: this builder connects with nobody; list all validators');
  else if (missing.length > 0) warnings.push(`"peers" lacks validators ${missing.join(", ")}: they never get a bid of this builder`);
  const foreign = [...known].filter((index) => index >= validatorCount);
  if (foreign.length > 0) warnings.push(`"peers" names validators ${foreign.join(", ")}, and the genesis has only ${validatorCount}`);
  return warnings;
}

async function keygen(arguments_: readonly string[]): Promise<number> {
  const values = readOptions(arguments_, KEYGEN_OPTIONS);
  chooseFormat(values);
  const path = required(values.out, "--out FILE");
  const cost = keyFileCostOf(values.cost);
  const passphrase = await readPassphrase("SEALSTONE_PASSPHRASE", values["passphrase-file"]);
  const keys = newKeys((await loadBlsBackend()).suite);
  await writeKeyFile(path, keys, passphrase, { cost });
  const account = toHex(ed25519PublicKeyOf(keys.ed25519Seed));
  printResult({ account }, { json: values.json, text: `Wrote the secret keys to ${path}. The builder's account is\n${account}` });
  process.stderr.write("Next: open and fund the account with `sealstone pay --open`, then run `sealstone builder register`.\n");
  return EXIT_CODES.ok;
}
