/** Writes the keys, genesis and configurations of a disposable cluster into one directory: `genesis.json`, `accounts.json`,
 *  `v<i>/{config.json, keys.json, data/, log}` for each validator, and `b<i>/` likewise for each builder. The keys are not protected: their
 *  passphrase is a constant and their scrypt cost is the minimum. They are random, except on a development chain (TN20). */

import { createHash, randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import * as z from "zod";
import type { FinalityChoice } from "../../command/finality_option.ts";
import type { RevisionChoice } from "../../command/revision_option.ts";
import { DEV_GENESIS_TIME_MS } from "../../command/testnet_registry.ts";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { KEY_FILE_COST_MIN, type ValidatorKeys } from "../../crypto/key_file.ts";
import { isConsortium } from "../../crypto/planned_consortium.ts";
import { withLatestMarkets } from "../../crypto/planned_markets.ts";
import { type ConfigFile, HISTORY_GB_DEFAULT } from "../../node/config/config.ts";
import { hasDefaultMarkets } from "../../node/config/default_markets.ts";
import { writeGenesis } from "../../node/config/genesis_file.ts";
import { withChosenFinality } from "../../node/config/genesis_finality.ts";
import { withChosenRevision } from "../../node/config/genesis_revision.ts";
import { readJsonFile } from "../../node/config/json_file.ts";
import { writeKeyFile } from "../../node/config/key_store.ts";
import { sealingPublicKeyOf } from "../../node/machine/sealing_setup.ts";
import { loadApplication } from "../../node/modules/application_file.ts";
import { assert } from "../../types/assert.ts";
import type { BlsBackend } from "../../types/backends.ts";
import { toHex } from "../../types/bytes.ts";
import type { ChainParameters, Genesis, GenesisAsset, GenesisBalance } from "../../types/genesis.ts";
import { type AccountId, Epoch, TimestampMs } from "../../types/ids.ts";
import { DEFAULT_MARKET_FIGURES, type MarketParameters } from "../../types/markets/parameters.ts";
import type { MembersParameters } from "../../types/members/members.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { hashedPlanOf } from "../../types/modules/hashed_plan.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { hasEarlierDefaults, LATEST_REVISION } from "../../types/revisions.ts";
import type { SealingBackend } from "../../types/sealing/sealing.ts";
import { type BuilderChoice, builderChoiceOf, type GivenBuilder } from "../builders/builder_plans.ts";
import { FIRST_NONCE, type FundedAccount } from "../load/transactions.ts";
import type { SignaturesChoice } from "../options/signatures_option.ts";
import type { Route } from "../proxy/connections.ts";
import { writeRoster } from "../trace/roster.ts";
import { accountsJson, membersJson } from "./accounts_file.ts";
import { activatesConsortium, asConsortium, onlyWithUp } from "./consortium.ts";
import { createDevAccounts, createDevSeeds, DEV_EXTRA_ASSETS, withTestnetSymbols } from "./dev_chain.ts";
import { loopbackAddressOf, loopbackHost, usesIpv6 } from "./loopback.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT, TESTNET_PASSPHRASE } from "./parameters.ts";
import { canBind, chooseFreePorts } from "./ports.ts";

export interface ValidatorFiles {
  readonly index: number;
  readonly configPath: string;
}

export interface BuilderFiles extends FundedAccount, BuilderChoice {
  readonly index: number;
  readonly configPath: string;
}

export interface NetworkFiles extends SignaturesChoice {
  readonly directory: string;
  readonly genesis: Genesis;
  readonly accounts: readonly FundedAccount[];
  /** Issuer of the fee asset; holds none of it. */
  readonly issuer: FundedAccount;
  /** The public accounts of a development chain, which own every asset. They are not among `accounts`. */
  readonly devAccounts?: readonly FundedAccount[];
  /** TN42: the balances that a module has taken out of genesis, and pays in later. */
  readonly deferred?: readonly GenesisBalance[];
  readonly accountsPath: string;
  readonly validators: readonly ValidatorFiles[];
  /** Each builder's files and bidding account. */
  readonly builders: readonly BuilderFiles[];
  /** Whether the validators accept bids. */
  readonly takesBids: boolean;
  readonly route?: Route | undefined;
  /** For a resumed network: the result of `namedPortsOf` before this run wrote anything. */
  readonly namedPorts?: readonly (number | undefined)[];
}

/** A chain that the caller defines, with its own accounts. The testnet's accounts own nothing on it. */
export interface GivenChain extends FinalityChoice, RevisionChoice {
  readonly parameters: ChainParameters;
  readonly markets?: MarketParameters | undefined;
  readonly listings?: Genesis["listings"];
  /** By validator. */
  readonly weights: readonly number[];
  readonly assets: readonly GenesisAsset[];
  readonly balances: readonly GenesisBalance[];
  readonly builders: readonly GivenBuilder[];
  /** Undefined if the validator set never changes. */
  readonly members?: GivenMembers | undefined;
  readonly plan?: UpgradePlan | undefined;
  /** Of the validators' Ed25519 keys, for clients that sign upgrade plans. Left out: the keys are random. */
  readonly seeds?: readonly Uint8Array[];
}

export interface GivenMembers {
  /** This many nodes, counted from the first, are the validators of genesis. */
  readonly seats: number;
  /** E38: the height at which members are activated. By default genesis has them. */
  readonly fromHeight?: number | undefined;
  readonly parameters: MembersParameters;
  /** The seeds of the nodes' Ed25519 keys. */
  readonly seeds: readonly Uint8Array[];
}

/** A venue file's chain, in place of the testnet's own. */
export interface VenueChain {
  /** Of its fee asset. */
  readonly issuer: FundedAccount;
  /** `plain` is what the testnet would have without a venue. */
  genesisOf(plain: Genesis, owners: Pick<Owners, "accounts" | "devAccounts">): Genesis;
  writeFiles(directory: string): Promise<void>;
}

export interface NetworkPlan extends SignaturesChoice, FinalityChoice, RevisionChoice {
  readonly directory: string;
  readonly validators: number;
  readonly builders: number;
  readonly takesBids: boolean;
  readonly application: ApplicationName;
  readonly applicationFile?: string | undefined;
  readonly builderFile?: string | undefined;
  /** The modules that genesis activates, unless `chain` has a plan. A function gets the result of `operatorOf`. */
  readonly plan?: UpgradePlan | ((operator: AccountId) => Promise<UpgradePlan | undefined>) | undefined;
  readonly accounts: number;
  /** The state root covers the results of transactions. In genesis, the `markets` section or any module switches this on. */
  readonly receipts?: boolean | undefined;
  /** The declared modules of `plan`, without the application. */
  readonly activated?: readonly { readonly api: ModuleApi }[] | undefined;
  /** A workload may open a market. */
  readonly mayTrade?: boolean | undefined;
  /** Assets after the fee asset, which the last `owners` accounts own. */
  readonly extraAssets?: { readonly count: number; readonly owners: number } | undefined;
  readonly forecastStepMs?: number | undefined;
  readonly roundTripMs?: number | undefined;
  /** The nodes take these in turn. */
  readonly shardWorkers?: readonly number[] | undefined;
  readonly parameters: ChainParameters;
  readonly route?: Route | undefined;
  readonly bls: BlsBackend;
  readonly sealing: SealingBackend;
  readonly chain?: GivenChain | undefined;
  readonly venue?: VenueChain | undefined;
  readonly amendGenesis?: ((genesis: Genesis) => Promise<Genesis>) | undefined;
  /** OG8: so many of the last validators are no founders of the consortium. */
  readonly candidates?: number | undefined;
  /** Makes it the development chain of the testnet with this name. */
  readonly devName?: string | undefined;
}

/** The account that may open markets and name assets. */
export const operatorOf = ({ devAccounts, issuer }: Pick<NetworkFiles, "devAccounts" | "issuer">): FundedAccount =>
  devAccounts?.[0] ?? issuer;

/** Generates keys, genesis, accounts and configurations; the directory exists and holds none yet. */
export async function writeNetworkFiles(plan: NetworkPlan): Promise<NetworkFiles> {
  const { directory } = plan;
  const nextSeed = plan.devName === undefined ? (): Uint8Array => new Uint8Array(randomBytes(32)) : createDevSeeds(plan.devName);
  const [first, ...accounts] = deriveAccounts(nextSeed(), plan.accounts + 1);
  const issuer = plan.venue?.issuer ?? first;
  const devAccounts = plan.devName === undefined || plan.application === "null" ? [] : createDevAccounts();
  const keysOf = (ed25519Seed = nextSeed()): ValidatorKeys => ({
    blsSecretKey: plan.bls.deriveSecretKey(nextSeed()),
    ed25519Seed,
    nodeSeed: nextSeed(),
  });
  const isDevConsortium = plan.chain === undefined && activatesConsortium(plan.activated);
  if (isDevConsortium && plan.devName === undefined) throw onlyWithUp();
  const seeds = isDevConsortium ? devAccounts.map(({ seed }) => seed) : (plan.chain?.members ?? plan.chain)?.seeds;
  const keys = Array.from({ length: plan.validators }, (_, index) => keysOf(seeds?.[index]));
  const builderKeys = Array.from({ length: plan.builders }, (_, index) => keysOf(plan.chain?.builders[index]?.seed));
  assert(issuer !== undefined, "the first derived account is the issuer");
  const chosen = { given: plan.chain?.builders, builderFile: plan.builderFile };
  const builders = builderKeys.map((key, index) => ({ ...builderFilesOf(directory, index, key), ...builderChoiceOf(index, chosen) }));
  const extraAssetOwners = accounts.slice(accounts.length - (plan.extraAssets?.owners ?? 0));
  const modules = typeof plan.plan === "function" ? await plan.plan(operatorOf({ devAccounts, issuer }).account) : plan.plan;
  const owners = { keys, accounts: [...accounts, ...builders], issuer, extraAssetOwners, devAccounts };
  const application = plan.applicationFile === undefined ? undefined : (await loadApplication(plan.applicationFile)).api;
  const plain = genesisOf({ ...plan, plan: modules, hasMarkets: hasOwnMarkets(plan, application) }, owners);
  const funded = isDevConsortium ? asConsortium({ ...plain, plan: modules }, plan.candidates) : plain;
  const genesis = withPlannedRevision((await plan.amendGenesis?.(funded)) ?? funded, plan, application);
  const kept = new Set(genesis.balances);
  const validators = keys.map((_, index) => validatorFilesOf(directory, index));
  const owned = [...keys.map((key, index) => [`v${index}`, key] as const), ...builderKeys.map((key, index) => [`b${index}`, key] as const)];
  await Promise.all(owned.map(([name]) => mkdir(join(directory, name, "data"), { recursive: true, mode: 0o700 })));
  const accountsPath = join(directory, "accounts.json");
  const accountsFile = isConsortium(genesis) ? membersJson(keys) : accountsJson(issuer, [...devAccounts, ...accounts]);
  await Promise.all([
    plan.venue?.writeFiles(directory),
    writeGenesis(join(directory, "genesis.json"), genesis),
    writeFile(accountsPath, accountsFile, { mode: 0o600 }),
    ...owned.map(([name, key]) => writeKeyFile(join(directory, name, "keys.json"), key, TESTNET_PASSPHRASE, { cost: KEY_FILE_COST_MIN })),
  ]);
  if (plan.chain !== undefined) await writeScenarioFiles(directory, plan.chain, [...validators, ...builders]);
  const { takesBids, signatures, route } = plan;
  const files = {
    directory,
    genesis,
    accounts,
    issuer,
    devAccounts,
    deferred: funded.balances.filter((balance) => !kept.has(balance)),
    accountsPath,
    validators,
    builders,
    takesBids,
    signatures,
    route,
  };
  const { forecastStepMs, shardWorkers, roundTripMs } = plan;
  await writeConfigurations({ ...files, forecastStepMs, shardWorkers, roundTripMs });
  return files;
}

/** Picks free ports and rewrites every configuration. It is called again if a port was taken in the meantime. TN18 A chain with members
 *  records its validators' addresses, so there a node keeps its peer port unless that is taken. */
export async function writeConfigurations(
  files: Pick<NetworkFiles, "directory" | "validators" | "builders" | "takesBids" | "signatures" | "route"> &
    Pick<NetworkPlan, "roundTripMs" | "forecastStepMs" | "shardWorkers"> & { readonly genesis?: Genesis },
): Promise<void> {
  const count = files.validators.length;
  const nodes = [...files.validators, ...files.builders];
  const configs = await Promise.all(nodes.map(({ configPath }) => findConfiguration(configPath)));
  const named = await namedPortsOf(files);
  const kept = await Promise.all(named.map(async (port) => (port !== undefined && (await canBind(port)) ? port : undefined)));
  const ports = (await chooseFreePorts(2 * nodes.length, named)).map((port, node) => kept[node] ?? port);
  const genesisCount = files.genesis?.validators.length ?? count;
  const portFor = async (from: number, to: number): Promise<number> => {
    const port = ports[to] ?? 0;
    return files.route === undefined ? port : files.route({ from, to }, port);
  };
  await Promise.all(
    nodes.map(async ({ configPath }, node) => {
      const found = configs[node];
      const others = files.validators.filter((other) => other.index !== node);
      const port = ports[nodes.length + node] ?? 0;
      // `validator` is an index into genesis, which those who joined later do not have.
      const peers = others.map(async ({ index }) => ({
        ...(index < genesisCount ? { validator: index } : {}),
        addresses: [loopbackAddressOf(await portFor(node, index))],
      }));
      const { strategy, file = found?.builder?.file } = files.builders[node - count] ?? {};
      // The chain has room only for an IPv4 endpoint.
      const endpoint = usesIpv6() ? undefined : { address: loopbackHost(), port };
      const config: ConfigFile = {
        genesis: "../genesis.json",
        keyFile: "keys.json",
        dataDirectory: "data",
        log: { level: "info" },
        ...(found !== undefined ? {} : { history: HISTORY_GB_DEFAULT }),
        // Guests must get in, and a testnet listens on loopback.
        ...(found === undefined && files.genesis?.application === "null" && { open: true }),
        ...found,
        listen: [loopbackAddressOf(ports[node])],
        ...(files.forecastStepMs && { forecastStepMs: files.forecastStepMs }),
        ...(files.roundTripMs !== undefined && { roundTripMs: files.roundTripMs }),
        ...(files.shardWorkers && { shardWorkers: files.shardWorkers[node % files.shardWorkers.length] }),
        peers: await Promise.all(peers),
        rpc: { origins: ["*"], ...found?.rpc, host: loopbackHost(), port },
        ...(node < count
          ? { bids: files.takesBids, ...(files.signatures && { signatures: files.signatures }) }
          : { builder: { strategy, ...found?.builder, file, endpoint } }),
      };
      return writeFile(configPath, `${JSON.stringify(config, undefined, 2)}\n`);
    }),
  );
}

/** The peer port in each validator's configuration, if the chain has members; otherwise none. */
export async function namedPortsOf(
  files: Pick<NetworkFiles, "validators"> & { readonly genesis?: Genesis },
): Promise<readonly (number | undefined)[]> {
  const configs = await Promise.all(files.validators.map(({ configPath }) => findConfiguration(configPath)));
  if (files.genesis?.members === undefined && configs.every((config) => config?.members === undefined)) return [];
  return configs.map((config) => {
    const port = Number(/\/tcp\/(\d+)/.exec(String(config?.listen))?.[1]);
    return port > 0 && port <= 65_535 ? port : undefined;
  });
}

/** Reads an existing configuration. It is preserved, except for the ports and what this run's options set. */
async function findConfiguration(path: string): Promise<ConfigFile | undefined> {
  return existsSync(path) ? (readJsonFile(path, "configuration", z.looseObject({})) as Promise<ConfigFile>) : undefined;
}

/** Writes the roster, and the part of each configuration that activates members at a height. `writeConfigurations` preserves that part. */
async function writeScenarioFiles(
  directory: string,
  { weights, builders, members }: GivenChain,
  nodes: readonly ValidatorFiles[],
): Promise<void> {
  const keys = members?.seeds.map((seed) => toHex(ed25519PublicKeyOf(seed)));
  if (keys !== undefined || builders.length > 0) writeRoster(directory, { validators: weights.length, builders: builders.length, keys });
  if (members?.fromHeight === undefined) return;
  const { fromHeight, parameters } = members;
  const text = JSON.stringify({ history: HISTORY_GB_DEFAULT, members: { fromHeight, ...parameters } });
  await Promise.all(nodes.map(({ configPath }) => writeFile(configPath, text)));
}

/** Accounts as a function of one seed: account i signs with SHA-256(seed ‖ i). */
export function deriveAccounts(runSeed: Uint8Array, count: number): FundedAccount[] {
  return Array.from({ length: count }, (_, index) => {
    const seed = new Uint8Array(createHash("sha256").update(runSeed).update(`account ${index}`).digest());
    return { seed, account: toHex<AccountId>(ed25519PublicKeyOf(seed)), firstNonce: FIRST_NONCE };
  });
}

export function validatorFilesOf(directory: string, index: number): ValidatorFiles {
  return { index, configPath: join(directory, `v${index}`, "config.json") };
}

export function builderFilesOf(directory: string, index: number, { ed25519Seed: seed }: Pick<ValidatorKeys, "ed25519Seed">): BuilderFiles {
  const account = toHex<AccountId>(ed25519PublicKeyOf(seed));
  return {
    index,
    account,
    seed,
    ...builderChoiceOf(index, {}),
    firstNonce: FIRST_NONCE,
    configPath: join(directory, `b${index}`, "config.json"),
  };
}

interface Owners {
  readonly keys: readonly ValidatorKeys[];
  readonly accounts: readonly FundedAccount[];
  readonly issuer: FundedAccount;
  /** These accounts own some of every asset. */
  readonly extraAssetOwners: readonly FundedAccount[];
  readonly devAccounts: readonly FundedAccount[];
}

function hasOwnMarkets({ receipts, mayTrade, venue, activated = [], revision }: NetworkPlan, application: ModuleApi | undefined): boolean {
  const modules = activated.map(({ api }) => api);
  return receipts === true && (mayTrade === true || venue !== undefined || hasDefaultMarkets({ application, modules, revision }));
}

function genesisOf(
  plan: NetworkPlan & { readonly plan: UpgradePlan | undefined; readonly hasMarkets: boolean },
  { keys, accounts, issuer, extraAssetOwners, devAccounts }: Owners,
): Genesis {
  const isDev = plan.devName !== undefined;
  const operator = operatorOf({ devAccounts, issuer }).account;
  // Symbols are a module, and every chain with a module has a root over results.
  const extraCount = Math.max(plan.extraAssets?.count ?? 0, isDev && plan.receipts !== false ? DEV_EXTRA_ASSETS : 0);
  const extraAssets = Array.from({ length: extraCount }, (_, index) => FEE_ASSET + index + 1);
  const assets = plan.application === "ledger" ? [FEE_ASSET, ...extraAssets] : [];
  const ownersOf = (asset: number): readonly FundedAccount[] => [...devAccounts, ...(asset === FEE_ASSET ? accounts : extraAssetOwners)];
  const own = {
    assets: assets.map((asset) => ({ asset, decimals: 6, issuer: issuer.account })),
    balances: assets.flatMap((asset) => ownersOf(asset).map(({ account }) => ({ account, asset, amount: PREFUNDED_AMOUNT }))),
    markets: plan.hasMarkets ? { ...DEFAULT_MARKET_FIGURES, venue: operator, subaccountFee: 1_000n } : undefined,
  };
  const { assets: given, balances, markets } = plan.chain ?? own;
  const members = plan.chain?.members;
  const hasSymbols = plan.chain === undefined && plan.application === "ledger" && extraCount > 0;
  const firstPlan = hasSymbols ? withTestnetSymbols(plan.plan, { assets: given, registrar: operator }) : (plan.chain?.plan ?? plan.plan);
  const genesis: Genesis = {
    name: "sealstone-testnet",
    application: plan.application,
    timeMs: isDev ? DEV_GENESIS_TIME_MS : TimestampMs.of(Date.now()),
    epoch: Epoch.ZERO,
    parameters: plan.chain?.parameters ?? plan.parameters,
    validators: keys.slice(0, members?.seats).map((key, index) => ({
      blsPublicKey: plan.bls.publicKeyOf(key.blsSecretKey),
      blsPossession: plan.bls.provePossession(key.blsSecretKey),
      ed25519PublicKey: toHex(ed25519PublicKeyOf(key.ed25519Seed)),
      sealingPublicKey: sealingPublicKeyOf(plan.sealing, key.ed25519Seed),
      weight: plan.chain?.weights[index] ?? 1,
    })),
    assets: given,
    balances,
    ...(firstPlan === undefined ? {} : { plan: firstPlan }),
    ...(markets === undefined ? {} : { markets }),
    ...(plan.chain?.listings === undefined ? {} : { listings: plan.chain.listings }),
    ...(members === undefined || members.fromHeight !== undefined ? {} : { members: members.parameters }),
  };
  if (plan.venue !== undefined) return withChosenFinality(plan.venue.genesisOf(genesis, { accounts, devAccounts }), plan);
  // UP17: `--revision` repeats the chain id of earlier releases, which gave a genesis without a plan the first version of the markets.
  const isLatest = plan.chain === undefined && (firstPlan !== undefined || !hasEarlierDefaults(plan.revision));
  return withChosenFinality(isLatest ? withLatestMarkets(genesis) : genesis, plan.chain ?? plan);
}

/** TN20: the latest by default, unless the ledger is to have no root over results, which any module brings. */
function withPlannedRevision(genesis: Genesis, plan: NetworkPlan, application: ModuleApi | undefined): Genesis {
  const hasModule = application !== undefined || genesis.markets !== undefined || hashedPlanOf(genesis.plan) !== undefined;
  const isWithoutResults = genesis.application === "ledger" && !hasModule;
  return withChosenRevision(genesis, {
    revision: plan.chain?.revision ?? plan.revision,
    fallback: isWithoutResults ? 0 : LATEST_REVISION,
    application,
  });
}

export type ApplicationName = "ledger" | "null";
