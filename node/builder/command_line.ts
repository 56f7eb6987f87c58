/** The builder commands that need no RPC client: keygen, check, run. Returns the exit code; prints results on stdout, everything else on
 *  stderr. A builder uses the same key file format as a validator, and its Ed25519 key is its account. */

import process from "node:process";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { KEY_FILE_COST_DEFAULT, KEY_FILE_COST_MAX, KEY_FILE_COST_MIN } from "../../crypto/key_file.ts";
import { toHex } from "../../types/bytes.ts";
import { CommandFailure, EXIT_CODES, reportFailure } from "../command/failure.ts";
import { asksForHelp, helpOf, integerOf, printResult, readOptions, required } from "../command/options.ts";
import { type BuilderConfig, type NodeConfig, readConfig } from "../config/config.ts";
import { readGenesis } from "../config/genesis_file.ts";
import { builderAccountOf } from "../config/identity.ts";
import type { Warn } from "../config/json_file.ts";
import { newKeys, readKeyFile, writeKeyFile } from "../config/key_store.ts";
import { readPassphrase } from "../config/passphrase.ts";
import { requireStartable } from "../machine/application.ts";
import { loadBlsSuite } from "../machine/bls_suite.ts";
import { withApplication } from "../modules/application_file.ts";
import { APPLICATION_OPTION } from "../modules/application_option.ts";
import type { NodeModuleEntry } from "../modules/entry.ts";
import { loadStates } from "../modules/entry.ts";

export const RUN_OPTIONS = {
  config: { type: "string", value: "FILE", about: "the builder's configuration (docs/operate/node.md)" },
  "passphrase-file": {
    type: "string",
    value: "FILE",
    about: "the key file's passphrase; otherwise the environment variable named in the configuration",
  },
  application: APPLICATION_OPTION,
  check: { type: "boolean", about: "reads configuration, genesis and keys, says what it would run, and exits" },
} as const;

const KEYGEN_OPTIONS = {
  out: { type: "string", value: "FILE", about: "the new key file (mode 0600)" },
  "passphrase-file": { type: "string", value: "FILE", about: "its passphrase; otherwise SEALSTONE_PASSPHRASE" },
  cost: { type: "string", value: "N", about: "how hard the passphrase is to guess" },
} as const;

/** The options of `register`, `unbond` and `withdraw`, which a module adds. */
export const REGISTRATION_OPTIONS = {
  config: { type: "string", value: "FILE", about: "the builder's configuration" },
  bond: { type: "string", value: "N", about: "register: in the smallest unit of the fee asset" },
  recipient: {
    type: "string",
    value: "ACCOUNT",
    about: "register: gets the fees, and must be open in the fee asset (the builder's own account)",
  },
  rpc: { type: "string", value: "URL", about: "of any node of the chain (the RPC that the configuration names)" },
  "passphrase-file": RUN_OPTIONS["passphrase-file"],
} as const;

const COMMANDS = ["keygen", "register", "unbond", "withdraw"];

const helpText = (): string =>
  [
    helpOf(RUN_OPTIONS, {
      usage: "npm run builder -- --config FILE [options]",
      about:
        "Runs the builder of a configuration file until SIGINT or SIGTERM: a full node that bids for blocks and takes bundles of searchers. Prints one JSON line when it serves; logs go to stderr. It bids as soon as its account is registered.",
      examples: ["npm run builder -- --config b0-config.json --check   # what would run?"],
    }),
    helpOf(KEYGEN_OPTIONS, {
      usage: "npm run builder -- keygen --out FILE [options]",
      about:
        "Creates an encrypted key file and prints the account. It needs the bond and some for fees, in the chain's fee asset. A new account must be opened before it can be paid: whoever pays it sends openAccount and then transfer, as two operations of one transaction.",
      examples: ["npm run builder -- keygen --out b0-keys.json"],
    }),
    helpOf(REGISTRATION_OPTIONS, {
      usage: "npm run builder -- register|unbond|withdraw --config FILE [options]",
      about:
        'register registers the account, or adds to its bond and replaces what it registered; unbonding ends. Searchers find it at "builder.endpoint" of the configuration. unbond: it builds no more, and the bond can be withdrawn 1,024 heights later. withdraw gives the bond back. Each first asks the node whether it can succeed; then it waits until the transaction is final and prints its result.',
      examples: ["npm run builder -- register --config b0-config.json --bond 1000000"],
      notes: "Exit codes: 0 stopped as asked, 1 usage, 2 environment, 127 crash, 129 safety.",
    }),
  ].join("\n\n");

export type BuilderNodeConfig = NodeConfig & { readonly builder: BuilderConfig };

/** Runs one command and returns its exit code. Never rejects. */
export async function runBuilderCommandLine(arguments_: readonly string[], modules: readonly NodeModuleEntry[]): Promise<number> {
  if (asksForHelp(arguments_)) {
    process.stdout.write(`${helpText()}\n`);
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

async function run(arguments_: readonly string[], builtIn: readonly NodeModuleEntry[]): Promise<number> {
  const values = readOptions(arguments_, RUN_OPTIONS, COMMANDS);
  const configFile = required(values.config, "--config FILE");
  const passphraseFile = values["passphrase-file"];
  const warnings: string[] = [];
  const config = await readBuilderConfig(configFile, (message) => warnings.push(message));
  const modules = await withApplication(builtIn, values.application);
  if (values.check === true) return check(config, { modules, passphraseFile }, warnings);
  // Loaded here: making keys needs no network stack.
  const [{ runValidator }, { PRODUCTION_PARTS }] = await Promise.all([import("../operator/validator_process.ts"), import("../node.ts")]);
  return runValidator({ modules, configFile, passphraseFile, acceptMissingCounter: false, resumeSigning: false, parts: PRODUCTION_PARTS });
}

interface CheckOptions {
  readonly modules: readonly NodeModuleEntry[];
  readonly passphraseFile: string | undefined;
}

async function check(config: BuilderNodeConfig, { modules, passphraseFile }: CheckOptions, warnings: string[]): Promise<number> {
  const warn = (message: string): void => void warnings.push(message);
  const genesis = await readGenesis(config.genesis, warn);
  requireStartable(genesis, await loadStates(modules));
  const keys = await readKeyFile(config.keyFile, await readPassphrase(config.passphraseEnv, passphraseFile), warn);
  const { name, parameters } = genesis;
  const { strategy, endpoint } = config.builder;
  printResult({
    ok: true,
    chainId: chainIdOf(genesis),
    name,
    builder: builderAccountOf(genesis, keys),
    strategy,
    endpoint: endpoint ?? null,
    bondMin: parameters.builderBondMin.toString(),
    feeAsset: parameters.feeAsset,
    dataDirectory: config.dataDirectory,
    listen: config.listen,
    rpc: config.rpc,
    peers: config.peers.length,
    warnings: [...warnings, ...peerWarnings(config, genesis.validators.length)],
  });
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
  const path = required(values.out, "--out FILE");
  const cost = integerOf(values.cost, { name: "--cost", fallback: KEY_FILE_COST_DEFAULT, min: KEY_FILE_COST_MIN, max: KEY_FILE_COST_MAX });
  const passphrase = await readPassphrase("SEALSTONE_PASSPHRASE", values["passphrase-file"]);
  const keys = newKeys((await loadBlsSuite()).suite);
  await writeKeyFile(path, keys, passphrase, { cost });
  printResult({ account: toHex(ed25519PublicKeyOf(keys.ed25519Seed)) });
  process.stderr.write(
    "Next: have the account opened in the chain's fee asset (openAccount) and pay it the bond and some for fees; then register.\n",
  );
  return EXIT_CODES.ok;
}
