/** Reads a venue file into a `Venue`. It makes no key and asks no node: the caller says which account has which name. */

import type * as z from "zod";
import { declarationHashOf } from "../../crypto/table_proof.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { withRevisionLast } from "../../node/config/genesis_revision.ts";
import { symbolListOf } from "../../node/config/template_symbols.ts";
import { readTextFile } from "../../node/config/text_file.ts";
import { InputError } from "../../types/assets/units.ts";
import type { ChainParameters } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { meantHint } from "../../types/near.ts";
import { hasEarlierDefaults } from "../../types/revisions.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import type { NamedAsset } from "../types/markets/listing.ts";
import { type AccountOf, createAccounts } from "./accounts.ts";
import { resolveByName } from "./by_name.ts";
import { type CORE_SHAPE, ISSUER, VALIDATORS_DEFAULT } from "./core_schema.ts";
import { documentOf } from "./document.ts";
import { unitsOf } from "./fields.ts";
import { fileSchemaOf, type KnownModule, knownModulesOf } from "./file_schema.ts";
import { at, failureOf, refuse } from "./mistakes.ts";
import { type Listings, review } from "./review.ts";
import {
  detailsOf,
  type SectionScope,
  type ServiceSection,
  type Venue,
  type VenueAsset,
  type VenueModule,
  type VenueModuleEntry,
} from "./venue.ts";

export interface VenueOptions {
  readonly modules: readonly VenueModuleEntry[];
  readonly accountOf: AccountOf;
  /** The numbers that a running chain has given to symbols. Other assets get the numbers after them, in the order of the file. */
  readonly assetNumbers?: ReadonlyMap<string, number>;
  /** Given if the chain runs already. */
  readonly listings?: Listings;
  /** Of the new or the running chain, which decides some defaults (UP17). Left out: the latest. */
  readonly revision?: number | undefined;
  /** VF5: the accounts get their `testnetBalances`, and the file's hosts are not used. */
  readonly isTestnet?: boolean;
  /** The validators' hosts, where an option overrides those of the file. */
  readonly hosts?: readonly string[] | undefined;
  readonly warn?: (text: string) => void;
}

type Given = z.output<z.ZodObject<typeof CORE_SHAPE>> & { readonly modules: Readonly<Record<string, unknown>> } & Readonly<
    Record<string, unknown>
  >;

/** Throws CommandFailure. */
export async function readVenue(path: string, options: VenueOptions): Promise<Venue> {
  return parseVenue(await readTextFile(path, "the venue file"), { ...options, file: path });
}

/** `file` is for messages. Throws CommandFailure "usage" with all mistakes of form, or else the first one between values. */
export async function parseVenue(text: string, options: VenueOptions & { readonly file: string }): Promise<Venue> {
  const { file } = options;
  const document = documentOf(text, { file });
  if (!isRecord(document.value))
    throw failureOf(file, [{ message: 'must have keys such as "assets"; "sealstone init --venue" writes an example' }]);
  const known = await knownModulesOf(withRevisionLast(options.revision, options.modules));
  const given = document.parse(fileSchemaOf(known)) as Given;
  return document.locate(() => {
    const venue = { ...resolve(given, known, options), text };
    for (const { path, message } of review(venue.modules, options.listings))
      options.warn?.(`Warning: ${file}, ${path.join(".")}: ${message}.`);
    return venue;
  });
}

function resolve(given: Given, known: readonly KnownModule[], options: VenueOptions): Omit<Venue, "text"> {
  const { name, hosts, validators = hosts.length || VALIDATORS_DEFAULT } = given;
  if (validators < hosts.length) refuse(["validators"], `leaves some of the ${hosts.length} hosts without one`);
  const accounts = createAccounts(given.accounts, options);
  let lastNumber = Math.max(0, ...(options.assetNumbers?.values() ?? []));
  const active = activeOf(given, known);
  const issuers = moduleIssuersOf(given, active);
  const assets = given.assets.map(([symbol, { decimals, issuer }]) => ({
    asset: options.assetNumbers?.get(symbol) ?? ++lastNumber,
    symbol,
    decimals,
    issuer: issuers.get(symbol) ?? at(["assets", symbol, "issuer"], () => accounts.account(issuer, { name: ISSUER })),
  }));
  const isRunning = options.listings !== undefined;
  at(["assets"], () => symbolListOf(assets, { isRunning }));
  const asset = (symbol: string): VenueAsset => assetNamed(symbol, assets);
  const first = assets[0] ?? refuse(["assets"], "needs at least the asset in which fees are paid");
  const feeAsset = at(["chain", "feeAsset"], () => asset(given.chain.feeAsset ?? first.symbol));
  const parameters = at(["chain"], () => chainParametersOf(given.chain, feeAsset));
  const modules: VenueModule[] = [];
  const scope: SectionScope = {
    isRunning,
    hasEarlierDefaults: hasEarlierDefaults(options.revision),
    hasHosts: options.isTestnet !== true && (options.hosts ?? hosts).length > 0,
    parameters,
    assets,
    feeAsset,
    apis: active.map(({ api }) => api),
    asset,
    account: accounts.account,
    detailsOf: (section) => detailsOf({ modules }, section) ?? refuse([], `needs the section "${section.key}"`),
  };
  for (const module of active) {
    const { api, section } = module;
    const { parameters: bytes, ...result } =
      section === undefined
        ? at(["modules", api.name], () => resolveByName(module, Object(given.modules[api.name]), { known, earlier: modules, scope }))
        : at([section.key], () => section.resolve(given[section.key] ?? section.schema.parse({}), scope));
    const planned = { id: api.id, version: api.version, declaration: declarationHashOf(api), parameters: bytes };
    modules.push(withService({ ...result, api, key: section?.key, planned }, section?.service, { given, scope }));
  }
  return { name, validators, hosts, parameters, assets, accounts: accounts.list(scope), modules, site: given.site };
}

function withService(
  module: VenueModule,
  service: ServiceSection | undefined,
  { given, scope }: { readonly given: Given; readonly scope: SectionScope },
): VenueModule {
  if (service === undefined || given[service.key] === undefined) return module;
  const { key } = service;
  const { details, programs, steps } = at([key], () => service.resolve(given[key], scope));
  return {
    ...module,
    service: { key, details },
    programs: [...(module.programs ?? []), ...programs],
    steps: [...(module.steps ?? []), ...steps],
  };
}

/** VF6: by symbol, the accounts of the modules that issue an asset. */
function moduleIssuersOf(given: Given, active: readonly KnownModule[]): ReadonlyMap<string, AccountId> {
  const feeAsset = given.chain.feeAsset ?? given.assets[0]?.[0] ?? "";
  const issuers = new Map<string, AccountId>();
  for (const { api, section } of active) {
    const symbol = section?.issuedAssetOf?.(given[section.key] ?? section.schema.parse({}), feeAsset);
    if (symbol === undefined) continue;
    if (given.assets.some(([each, { issuer }]) => each === symbol && issuer !== ISSUER))
      refuse(["assets", symbol, "issuer"], `only the section "${section?.key}" issues ${symbol}; delete this key`);
    issuers.set(symbol, moduleAccountOf(api.id));
  }
  return issuers;
}

/** VF4: the modules that the file names, and those that they need. */
function activeOf(given: Given, known: readonly KnownModule[]): readonly KnownModule[] {
  const names = new Set<string>();
  for (const { api, section } of known.toReversed()) {
    const isNamed = section === undefined ? Object.hasOwn(given.modules, api.name) : (section.isAlways ?? given[section.key] !== undefined);
    const hasService = section?.service !== undefined && given[section.service.key] !== undefined;
    if (isNamed || hasService || names.has(api.name)) for (const { name } of [api, ...api.needs]) names.add(name);
  }
  return known.filter(({ api }) => names.has(api.name));
}

function assetNamed(symbol: string, assets: readonly VenueAsset[]): VenueAsset {
  const found = assets.find((each) => each.symbol === symbol);
  if (found !== undefined) return found;
  const symbols = assets.map((each) => each.symbol);
  throw new InputError(`there is no asset ${JSON.stringify(symbol)}${meantHint(symbol, symbols)}; list it under "assets"`);
}

function chainParametersOf(chain: Given["chain"], feeAsset: NamedAsset): ChainParameters {
  const units = (key: "transactionFee" | "gasFee" | "accountDeposit" | "assetDeposit", bits: number): bigint =>
    at([key], () => unitsOf(chain[key], feeAsset, bits));
  if (chain.feeBurn % PERCENT_PPM !== 0) refuse(["feeBurn"], "must be a whole percentage");
  return {
    ...DEFAULT_PARAMETERS,
    heartbeatMs: chain.heartbeat,
    feeAsset: feeAsset.asset,
    feePerTransaction: Number(units("transactionFee", 32)),
    feePerOperation: Number(units("gasFee", 32)),
    sealingSuite: chain.sealing ? SEALING_SUITES.tdh2Ristretto255 : SEALING_SUITES.none,
    accountDeposit: units("accountDeposit", 64),
    assetDeposit: units("assetDeposit", 64),
    feeBurnPercent: chain.feeBurn / PERCENT_PPM,
  };
}

const PERCENT_PPM = 10_000;
