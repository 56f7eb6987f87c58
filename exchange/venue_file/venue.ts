/** A venue as its file describes it, with every default filled in and every name resolved, and what a module adds to that. */

import type * as z from "zod";
import type { PlannableEntry } from "../../node/config/named_modules.ts";
import type { ChainParameters, Genesis } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import type { NamedAsset } from "../types/markets/listing.ts";
import type { YamlDocument } from "./document.ts";
import type { Reviewed } from "./review.ts";
import type { SiteSettings } from "./site_schema.ts";

export interface Venue {
  /** The file as it was read. Deployments get this, since another party could change the file after it was checked (VF9). */
  readonly text: string;
  readonly name: string;
  readonly validators: number;
  /** Empty if the file names none. */
  readonly hosts: readonly string[];
  readonly parameters: ChainParameters;
  readonly assets: readonly VenueAsset[];
  readonly accounts: readonly VenueAccount[];
  /** Those that the file names or that these need, in their latest versions and in the order of the module list. */
  readonly modules: readonly VenueModule[];
  readonly site: SiteSettings;
}

export interface VenueAsset extends NamedAsset {
  readonly issuer: AccountId;
}

export interface VenueAccount {
  readonly name: string;
  readonly id: AccountId;
  /** Where its key belongs, relative to the network's directory. */
  readonly seedFile: string;
  /** In smallest units. */
  readonly balances: readonly { readonly asset: number; readonly amount: bigint }[];
  /** VF5: they are its `balances` if the file is read for a testnet. */
  readonly testnetBalances?: VenueAccount["balances"];
}

export interface VenueModule extends Omit<SectionResult, "parameters"> {
  readonly api: ModuleApi;
  /** Of its section. Undefined for a module that stands under `modules`. */
  readonly key: string | undefined;
  /** Its entry in a plan. */
  readonly planned: PlannedModule;
  /** Of its service, if the file has that section. The service's programs and steps are among the module's. */
  readonly service?: { readonly key: string; readonly details: unknown };
}

/** The export `section` of a module: the module's own top-level key in the file. */
export interface VenueSection<Given = unknown, Details = unknown> {
  readonly key: string;
  /** It must accept `{}`, which stands for a section that is left out. */
  readonly schema: z.ZodType<Given>;
  /** Every venue has the module, with or without its key. */
  readonly isAlways?: true;
  /** Its part of the file that `sealstone init --venue` writes, with comments. */
  readonly example: string;
  readonly service?: ServiceSection;
  /** VF6: the symbol of an asset that only the module issues. `feeAsset` is a symbol too. */
  issuedAssetOf?(given: Given, feeAsset: string): string;
  /** Throws InputError. `at` and `refuse` of mistakes.ts name the key below the section that is to blame. */
  resolve(given: Given, scope: SectionScope): SectionResult<Details>;
}

/** A further top-level key, for a program that uses the module and is no part of the chain. */
export interface ServiceSection<Given = unknown, Details = unknown> extends Pick<VenueSection, "key" | "example"> {
  readonly schema: z.ZodType<Given>;
  /** Called only if the file has the key. Throws as a section does. */
  resolve(given: Given, scope: SectionScope): Required<Pick<SectionResult<Details>, "details" | "programs" | "steps">>;
}

export interface SectionResult<Details = unknown> extends Reviewed {
  /** What later sections, the testnet and a comparison with a chain need to know. */
  readonly details: Details;
  /** Encoded as in a plan. For a running chain its lists may be cut short, so a comparison reads `details` (VF22). */
  readonly parameters: Uint8Array;
  /** What the module has in a genesis beside its plan. */
  readonly genesis?: Pick<Genesis, "markets" | "listings">;
  readonly programs?: readonly VenueProgram[];
  /** The earliest revision that has what the section asks for, which `what` names. */
  readonly needs?: { readonly revision: number; readonly what: string } | undefined;
  /** What `network init` tells the operators to do. */
  readonly steps?: readonly string[];
}

/** A command of `sealstone` that runs beside the chain, from a folder that has the name of its account. */
export interface VenueProgram {
  readonly account: string;
  /** It sends no transaction. `account` then only names its folder. */
  readonly isKeyless?: boolean;
  /** Present if it reads the venue file (VF30). */
  readonly reader?: VenueReader;
  /** By their names in the folder. `copyOf` is a path relative to the venue file. With `reader` these are the files of release 0.5.0,
   *  which only the fingerprint and that release's deployments still get (VF32). */
  readonly files: Readonly<Record<string, { readonly text: string } | { readonly copyOf: string }>>;
  /** The new text of one of those files that its operator may have edited. By default `wanted`. */
  readonly merge?: (file: Readonly<Record<"name" | "present" | "wanted", string>>) => string;
  /** What its operator must know before those files change. */
  readonly caution?: string;
  /** Further files in the folder. They are created empty, and its operator fills them. */
  readonly secrets?: readonly string[];
  /** The optional peer dependencies that it loads. */
  readonly peers?: readonly string[];
  /** It runs there with a full node of its own, and not beside a validator. */
  readonly host?: string | undefined;
  /** With `host`: the account of another program there, whose full node it shares. */
  readonly beside?: string | undefined;
  /** It executes every block itself, so its node must skip none, and it needs the node's `--application`. */
  readonly replaysChain?: boolean;
  /** The address that its EVM key must have, in lower case. */
  readonly evmAddress?: string | undefined;
  /** Its option `--metrics` gets this port, which no other program of the venue has. */
  readonly metricsPort?: number;
  /** Those before `--metrics`, `--seed-file` and `--node`. */
  argumentsIn(folder: string, chainId: string): readonly string[];
}

/** What the folder of a program has beside the venue file (VF31). */
export interface VenueReader {
  /** The local file, as a new folder gets it. It only names the venue file. */
  readonly local: { readonly name: string; readonly text: string };
  readonly priceFiles: VenueProgram["files"];
  /** The key `venue` of a local file. Undefined if it has none, and null after a syntax error. */
  venueNamedIn(text: string): unknown;
  /** What the program takes from a venue file, for comparing two of them. Throws CommandFailure. */
  settingsIn(document: YamlDocument): unknown;
}

/** An account that a section brings along, so that it needs no entry under `accounts`. */
export interface ImpliedAccount {
  readonly name: string;
  readonly seedFile?: string;
  /** In the fee asset, unless `accounts` lists its balances. */
  readonly funds?: bigint;
}

/** The methods throw InputError. */
export interface SectionScope {
  /** VF22: the file is read for a running chain, and gives no genesis. */
  readonly isRunning: boolean;
  /** UP17: the chain's revision is one whose release had other defaults. */
  readonly hasEarlierDefaults: boolean;
  /** The validators run on named hosts. */
  readonly hasHosts: boolean;
  readonly parameters: ChainParameters;
  readonly assets: readonly VenueAsset[];
  readonly feeAsset: VenueAsset;
  /** Those of all modules of the venue. */
  readonly apis: readonly ModuleApi[];
  asset(symbol: string): VenueAsset;
  account(name: string, implied?: ImpliedAccount): AccountId;
  /** Of a section that stands earlier in the module list, and whose module this one needs. */
  detailsOf<Details>(section: Pick<VenueSection<never, Details>, "key" | "resolve">): Details;
}

/** What reading a venue file needs of one entry of the module list. */
export interface VenueModuleEntry extends PlannableEntry {
  readonly section?: () => Promise<{ readonly section: VenueSection }>;
}

/** Infers the section's types from its schema and from what `resolve` returns. */
export const defineSection = <Given, Details>(section: VenueSection<Given, Details>): VenueSection<Given, Details> => section;

/** Undefined if the venue lacks the section's module. */
export function detailsOf<Details>(
  { modules }: Pick<Venue, "modules">,
  { key }: Pick<VenueSection<never, Details>, "key" | "resolve">,
): Details | undefined {
  return modules.find((module) => module.key === key)?.details as Details | undefined;
}
