/** Creates a network for one operator: the validators' files by `writeDeployment`, and the accounts that the template leaves open. */

import { randomBytes } from "node:crypto";
import { CommandFailure, usageFailure } from "../command/failure.ts";
import { finalityChoiceOf } from "../command/finality_option.ts";
import { isLoopback } from "../command/hosts.ts";
import type { OptionValues } from "../command/options.ts";
import { type JsonChoice, printResult } from "../command/result.ts";
import { revisionChoiceOf } from "../command/revision_option.ts";
import { warn } from "../command/sdk/outcome.ts";
import { ed25519PublicKeyOf } from "../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../crypto/hashes.ts";
import { namesOfEntries } from "../modules/named.ts";
import { hasDefaultMarkets, hasMarketsUnasked } from "../node/config/default_markets.ts";
import { chainName, type ValidatorJson } from "../node/config/genesis_file.ts";
import {
  type GenesisTemplate,
  parseTemplate,
  readTemplateFile,
  type TemplateFile,
  templateSchemaFor,
} from "../node/config/genesis_template.ts";
import type { PlannableEntry } from "../node/config/named_modules.ts";
import { withLatestVersions } from "../node/config/template_modules.ts";
import type { NodeModuleEntry } from "../node/modules/entry.ts";
import { createGenesis } from "../node/operator/new_genesis.ts";
import { type NewNetwork, writeDeployment } from "../testnet/export/deployment.ts";
import {
  APPLICATION_NOT_COPIED,
  type EngineName,
  type TARGET_OPTIONS,
  type Target,
  targetOf,
  VALIDATORS_DEFAULT,
} from "../testnet/export/options.ts";
import { assert } from "../types/assert.ts";
import { toHex } from "../types/bytes.ts";
import type { AccountId, ChainId } from "../types/ids.ts";
import { markets as marketsApi } from "../types/markets/declaration.ts";
import { isRecord } from "../types/modules/declaration_check.ts";
import { isModuleAccountId } from "../types/modules/table_layout.ts";
import { SEALING_SUITES } from "../types/sealing/sealing.ts";
import { foundingModulesOf } from "./founding_modules.ts";
import { describeNetwork, type NetworkSummary, type NewAccount, type VenueSummary } from "./network_text.ts";
import { roundTripMsOf } from "./network_timing.ts";

export interface InitOptions extends JsonChoice, Omit<OptionValues<typeof TARGET_OPTIONS>, "rpc-port" | "full-hosts"> {
  readonly fullHosts?: string;
  readonly rpcPort?: string;
  readonly name?: string;
  readonly template?: string;
  readonly venue?: string;
  readonly application?: string;
  readonly finality?: string;
  readonly revision?: string;
  readonly roundTrip?: string;
  readonly deploy?: EngineName;
  /** No node admits a stranger. */
  readonly isPrivate?: boolean;
}

/** Reads the file of `--venue`, and makes the keys of its accounts. `hosts` override the file's. Writes nothing. Throws CommandFailure. */
export type FoundVenue = (file: string, chain: KnownRules & { readonly hosts: readonly string[] | undefined }) => Promise<FoundedVenue>;

export interface FoundedVenue {
  readonly name: string;
  readonly validators: number;
  /** Empty if the file names none. */
  readonly hosts: readonly string[];
  genesisOf(validators: readonly AccountId[]): Omit<GenesisTemplate, "application">;
  /** Relative to the network's directory. */
  readonly files: readonly { readonly path: string; readonly text: string }[];
  /** Its programs and its site, for the files of the hosts. */
  readonly deployed: Pick<NewNetwork, "programsOf" | "ownHosts" | "peers" | "origins">;
  summaryOf(chainId: ChainId): VenueSummary;
}

/** The modules of this release, and the revision if one was chosen. */
interface KnownRules {
  readonly modules: readonly (PlannableEntry & Pick<NodeModuleEntry, "file">)[];
  readonly revision: number | undefined;
}

const FUNDED_UNITS = 1_000_000n;
/** An asset with 38 decimals has no space for a million units. */
const FUNDED_AMOUNT_MAX = 10n ** 36n;

export async function runNetworkInit(directory: string, options: InitOptions, foundVenue: FoundVenue): Promise<void> {
  const network = await initNetwork(directory, options, foundVenue);
  printResult(network, { json: options.json, text: describeNetwork(network, { ...options, directory }), pipe: "text" });
}

/** `options.venue` needs `foundVenue`. Throws CommandFailure. */
export async function initNetwork(directory: string, options: InitOptions, foundVenue?: FoundVenue): Promise<NetworkSummary> {
  assert(options.venue === undefined || foundVenue !== undefined, "a venue file comes with its reader");
  const { application: applicationFile } = options;
  if (options.deploy !== undefined && applicationFile !== undefined) throw usageFailure(APPLICATION_NOT_COPIED);
  const roundTripMs = roundTripMsOf(options.roundTrip);
  const chosen = { ...finalityChoiceOf(options), ...revisionChoiceOf(options) };
  const file = options.template === undefined ? undefined : await readTemplateFile(options.template, warn);
  const modules = await foundingModulesOf(chosen.revision, applicationFile, moduleNamesOf(file?.json ?? {}, options, chosen.revision));
  const known = { modules, revision: chosen.revision };
  const hosts = options.hosts?.split(",").filter((host) => !isLoopback(host.trim()));
  const founded = options.venue === undefined ? undefined : await foundVenue?.(options.venue, { ...known, hosts });
  const target = founded === undefined ? readTarget(directory, options) : venueTarget(directory, founded, options);
  const { name = founded?.name ?? "sealstone" } = options;
  const [nameError] = chainName.safeParse(name).error?.issues ?? [];
  if (nameError !== undefined) throw usageFailure(`--name ${nameError.message}`);
  const chain = founded === undefined ? await fromTemplate(file, known) : fromVenue(founded, known);
  const written = await writeDeployment(target, {
    genesisOf: (validators) =>
      createGenesis({
        name,
        template: chain.templateOf(validators),
        validators,
        modules,
        applicationFile,
        ...chosen,
      }),
    roundTripMs,
    isPrivate: options.isPrivate,
    accountFiles: chain.files,
    ...founded?.deployed,
  });
  const { genesis } = written;
  const fullNodes = [...written.fullNodes, ...written.programNodes];
  const chainId = chainIdOf(genesis);
  return {
    name,
    chainId,
    directory: written.directory,
    application: genesis.application,
    sealing: genesis.parameters.sealingSuite !== SEALING_SUITES.none,
    roundTripMs: roundTripMs ?? 0,
    validators: written.validators,
    ...(fullNodes.length > 0 && { fullNodes }),
    ...chain.summary,
    ...(founded && { venue: founded.summaryOf(chainId) }),
    files: written.files,
    optionalPackages: written.peers,
  };
}

/** What a template or a venue file decides. */
interface NewChain {
  templateOf(validators: readonly ValidatorJson[]): GenesisTemplate;
  readonly files: FoundedVenue["files"];
  readonly summary: Pick<NetworkSummary, "account" | "issuer">;
}

async function fromTemplate(file: TemplateFile | undefined, known: KnownRules): Promise<NewChain> {
  const [issuer, funded] = [newAccount("issuer.seed"), newAccount("account.seed")];
  const template = withFunds(await templateOf(file, issuer.id, known), funded.id);
  const isIssuing = template.assets.some((asset) => asset.issuer === issuer.id);
  const isFunded = template.balances.some(({ account }) => account === funded.id);
  return {
    templateOf: (validators) => (isFunded ? withOwnerFunds(template, validators) : template),
    files: [...(isIssuing ? [issuer] : []), ...(isFunded ? [funded] : [])].map(({ seedFile, seed }) => ({
      path: seedFile,
      text: `${seed}\n`,
    })),
    summary: {
      account: isFunded ? { id: funded.id, seedFile: funded.seedFile } : null,
      issuer: isIssuing ? { id: issuer.id, seedFile: issuer.seedFile } : null,
    },
  };
}

function fromVenue({ genesisOf, files }: FoundedVenue, { modules, revision }: KnownRules): NewChain {
  const accountOf = ({ ed25519PublicKey }: ValidatorJson): AccountId => ed25519PublicKey as AccountId;
  return {
    templateOf: (validators) => ({
      application: "ledger",
      ...withLatestVersions(genesisOf(validators.map(accountOf)), modules, revision),
    }),
    files,
    summary: { account: null, issuer: null },
  };
}

/** Kubernetes places validators itself, so it ignores the file's hosts. */
function venueTarget(directory: string, venue: FoundedVenue, options: InitOptions): Target {
  const hasHosts = options.hosts === undefined && options.deploy !== "k8s" && venue.hosts.length > 0;
  try {
    return readTarget(directory, { validators: `${venue.validators}`, ...(hasHosts && { hosts: venue.hosts.join(",") }), ...options });
  } catch (error) {
    if (!(hasHosts && error instanceof CommandFailure)) throw error;
    throw usageFailure(error.message.replace(/^--hosts/, `the venue file ${options.venue}, hosts`));
  }
}

function readTarget(directory: string, options: InitOptions): Target {
  const { deploy, hosts, fullHosts, rpcPort } = options;
  // A node cannot listen on a name.
  const numeric = (text: string): string => text.replace(/(?<=^|,)\s*localhost\s*(?=,|$)/gi, "127.0.0.1");
  const local = deploy === undefined && hosts === undefined ? { hosts: "127.0.0.1", validators: `${VALIDATORS_DEFAULT}` } : {};
  const target = targetOf(deploy ?? "plain", directory, {
    ...local,
    ...options,
    ...(hosts === undefined ? {} : { hosts: numeric(hosts) }),
    ...(fullHosts === undefined ? {} : { "full-hosts": numeric(fullHosts) }),
    ...(rpcPort === undefined ? {} : { "rpc-port": rpcPort }),
  });
  if (target.validators < target.hosts.length)
    throw usageFailure(`--validators ${target.validators} leaves some of the ${target.hosts.length} hosts without one`);
  const all = [...target.hosts, ...(target.fullHosts ?? [])];
  const optionOf = (host: string): string => (target.hosts.includes(host) ? "--hosts" : "--full-hosts");
  const wildcard = all.find((host) => /^[0.:]+$/.test(host));
  if (wildcard !== undefined)
    throw usageFailure(`${optionOf(wildcard)}: nobody can dial ${wildcard}; name the address at which the host is reached`);
  const loopback = all.find(isLoopback);
  if (loopback !== undefined && (deploy === "compose" || !all.every(isLoopback)))
    throw usageFailure(
      `${optionOf(loopback)}: other hosts and containers cannot reach ${loopback}; name the address at which they reach this machine`,
    );
  return target;
}

function newAccount(seedFile: string): NewAccount & { readonly seed: string } {
  const seed = new Uint8Array(randomBytes(32));
  return { id: toHex<AccountId>(ed25519PublicKeyOf(seed)), seedFile, seed: toHex(seed) };
}

async function templateOf(file: TemplateFile | undefined, issuer: AccountId, known: KnownRules): Promise<GenesisTemplate> {
  const complete = (json: unknown): unknown => withDefaults(json, issuer, known);
  if (file !== undefined) return parseTemplate(file, warn, { ...known, complete, isLatest: true });
  const defaults = complete({});
  return (await templateSchemaFor(defaults, known.modules)).parse(defaults);
}

/** Undefined unless the template's `modules` and the application's needs are all that the chain may have of the exchange. */
function moduleNamesOf(json: unknown, { application, venue }: InitOptions, revision: number | undefined): readonly unknown[] | undefined {
  if (!isRecord(json) || (venue ?? json.markets ?? json.listings ?? json.plan) !== undefined) return undefined;
  const hasMarkets = json.assets === undefined && hasMarketsUnasked({ application, revision });
  return hasMarkets ? undefined : namesOfEntries(json.modules);
}

/** Gives a template without assets a fee asset, and markets unless it is for an application. Markets begin in their latest version.
 *  What is malformed is left for the schema to report. */
function withDefaults(json: unknown, issuer: AccountId, known: KnownRules): unknown {
  if (!isRecord(json) || json.application === "null") return json;
  const { parameters = {} } = json;
  if (!isRecord(parameters)) return json;
  const version = marketsApi.legacy.versionLatest;
  const markets = isRecord(json.markets) ? { markets: { version, ...json.markets } } : {};
  if (json.assets !== undefined) return { ...json, ...markets };
  const { feeAsset = 1 } = parameters;
  const assets = [{ asset: feeAsset, symbol: "USD", decimals: 6, issuer }];
  const implied = getsMarkets(json, known) ? { markets: { venue: issuer, version } } : {};
  return { ...implied, ...json, ...markets, assets, parameters: { ...parameters, feeAsset } };
}

/** A template names a module in `modules` or in `plan`, and in `plan` also by its id. */
function getsMarkets(json: Readonly<Record<string, unknown>>, { modules, revision }: KnownRules): boolean {
  const entries = [json.modules, Object(json.plan).modules].flat().filter(isRecord);
  const named = entries.flatMap(({ name, id }) => modules.findLast(({ api }) => api.name === name || api.id === id)?.api ?? []);
  return hasDefaultMarkets({ application: modules.findLast(({ file }) => file !== undefined)?.api, modules: named, revision });
}

/** A template with balances of its own gets no money that it does not list, and neither does one whose fee asset a module issues. */
function withFunds(template: GenesisTemplate, account: AccountId): GenesisTemplate {
  const feeAsset = template.assets.find(({ asset }) => asset === template.parameters.feeAsset);
  if (feeAsset === undefined || template.balances.length > 0 || isModuleAccountId(feeAsset.issuer)) return template;
  const amount = FUNDED_UNITS * 10n ** BigInt(feeAsset.decimals);
  return { ...template, balances: [{ account, asset: feeAsset.asset, amount: amount < FUNDED_AMOUNT_MAX ? amount : FUNDED_AMOUNT_MAX }] };
}

/** Where the set can change, a validator's own account pays for its votes and key rotations. Each gets a thousandth of the funds. */
function withOwnerFunds(template: GenesisTemplate, validators: readonly ValidatorJson[]): GenesisTemplate {
  const [funds] = template.balances;
  if (template.members === undefined || funds === undefined) return template;
  const owners = validators.map(({ ed25519PublicKey }) => ({
    ...funds,
    account: ed25519PublicKey as AccountId,
    amount: funds.amount / 1_000n,
  }));
  return { ...template, balances: [funds, ...owners] };
}
