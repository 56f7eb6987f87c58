/** Parses the command line of the testnet. Each error says what is allowed. */

import { INCONCLUSIVE_OPTION, type InconclusiveChoice } from "../../chaos/verdict/verdict.ts";
import { durationOf } from "../../command/duration.ts";
import { CommandFailure } from "../../command/failure.ts";
import { FINALITY_OPTION, type FinalityChoice, finalityChoiceOf } from "../../command/finality_option.ts";
import { choiceOf, integerOf, type OptionValues, readOptions } from "../../command/options.ts";
import { REVISION_OPTION, type RevisionChoice, revisionChoiceOf } from "../../command/revision_option.ts";
import type { RuntimeChoice } from "../../command/runtimes.ts";
import { BUILDER_OPTION } from "../../node/builder/file_option.ts";
import { applicationChoiceOf } from "../../node/modules/application_option.ts";
import { clusterFolderOf, keptClustersIn } from "../clusters/directory.ts";
import { CLUSTERS_OPTION, type ClustersChoice, clustersOf } from "../clusters/options.ts";
import { activatedOf, type GivenParameters, givenParametersOf, MODULE_OPTION } from "../modules/activation.ts";
import type { ModulePlan, TestnetModule } from "../modules/module_testnet.ts";
import { planWorkload, WORKLOAD_OPTION, type Workload } from "../modules/workload.ts";
import { namingKeys } from "../modules/workload_keys.ts";
import { type KeptNetwork, keptNetworkIn } from "../network/directory.ts";
import type { ApplicationName } from "../network/network_files.ts";
import { BUILDERS_MAX, type BuildersChoice, buildersOf } from "./builder_option.ts";
import { RECEIPTS_OPTIONS, receiptsOf } from "./receipts_option.ts";
import { REGIONS_OPTION, type RegionsChoice, regionsOf } from "./regions.ts";
import { SIGNATURES_OPTION, type SignaturesChoice, signaturesOf } from "./signatures_option.ts";

export interface TestnetOptions
  extends BuildersChoice,
    SignaturesChoice,
    FinalityChoice,
    RevisionChoice,
    ClustersChoice,
    RegionsChoice,
    InconclusiveChoice {
  readonly validators: number;
  /** Transactions per second that are submitted; 0: none. */
  readonly load: number;
  /** Sealed transactions per second that are submitted; 0: none. */
  readonly sealed: number;
  /** Private bundles per second that the builders get; 0: none. */
  readonly bundles: number;
  /** Traffic of modules. It replaces the default load. */
  readonly modulePlans: readonly ModulePlan[];
  readonly workload?: Workload;
  /** The state root covers the results of transactions. */
  readonly receipts: boolean;
  readonly operationsPerTransaction: number;
  readonly application: ApplicationName;
  /** Absolute: a user's application, which the ledger runs as a module. */
  readonly applicationFile?: string | undefined;
  /** The module that `--module` names, after those that it needs. */
  readonly activated?: readonly TestnetModule[] | undefined;
  readonly parameters?: GivenParameters | undefined;
  /** Bytes of one opaque transaction of the null application. */
  readonly payloadBytes: number;
  /** From the first final block on, or from the end of the warm-up; undefined: until Ctrl-C. */
  readonly durationMs: number | undefined;
  /** The bound of the warm-up; undefined: there is none. */
  readonly warmUpMsMax?: number;
  readonly runtime: RuntimeChoice;
  readonly killOne: boolean;
  /** Validators refuse bids, so builders only follow the chain. */
  readonly noBids: boolean;
  /** All builders are killed half-way through the run and stay down. */
  readonly killBuilders: boolean;
  readonly json: boolean;
  readonly keep: boolean;
  /** Where keys, genesis and stores go; undefined: a fresh temporary directory. */
  readonly dataDirectory: string | undefined;
}

export type ParsedOptions = { readonly type: "help" } | { readonly type: "run"; readonly options: TestnetOptions };

export const TESTNET_VALIDATORS_MAX = 64;
const LOAD_MAX = 1_000_000;
/** One process seals all of them, in less than 1 ms each. */
const SEALED_MAX = 1_000;
/** Less than one builder accepts per second. */
const BUNDLES_MAX = 400;
const LOAD_PER_BUNDLE = 10;
/** Copies of limits in types/limits.ts. That file is not imported, so that a wrong option is reported at once. */
export const OPERATIONS_MAX = 1_024;
/** Operations that fit a sealed body. */
export const SEALED_OPERATIONS_MAX = 1_023;
const PAYLOAD_BYTES_MAX = 128 * 1_024;
/** A payload names its run and its number, so that no two are equal. */
const PAYLOAD_BYTES_MIN = 32;
const RUN_LENGTH = { name: "--duration", plainUnit: "s", minMs: 1_000, maxMs: 7 * 86_400_000 } as const;
/** Fewer than four validators have no quorum without one of them. */
const KILL_ONE_VALIDATORS_MIN = 4;

export const HELP_OPTIONS = {
  help: { type: "boolean", short: "h", about: "show this help" },
  "help-all": { type: "boolean", about: "also show what is rarely needed" },
} as const;

const WORKLOAD_OPTIONS = {
  validators: { type: "string", value: "N", about: `the number of validators, 1 to ${TESTNET_VALIDATORS_MAX} (default: 4)` },
  ...CLUSTERS_OPTION,
  ...REGIONS_OPTION,
  load: { type: "string", value: "N", about: "transfers per second (default: 20, or 0 with a workload)" },
  sealed: {
    type: "string",
    value: "N",
    about: `sealed transactions per second to submit beside the load, up to ${SEALED_MAX}; they start after distributed key generation (default: 0)`,
  },
  builders: {
    type: "string",
    value: "N",
    about: `registered builders that bid for blocks, up to ${BUILDERS_MAX} (default: 0)`,
  },
  ...BUILDER_OPTION,
  bundles: {
    type: "string",
    value: "N",
    about: "private bundles per second for the builders; needs --builders (default: a tenth of the load)",
  },
} as const;

const RUN_OPTIONS = {
  ...RECEIPTS_OPTIONS,
  ...SIGNATURES_OPTION,
  ...FINALITY_OPTION,
  ...REVISION_OPTION,
  "operations-per-transaction": { type: "string", value: "N", about: `transfers under one signature, 1 to ${OPERATIONS_MAX} (default: 1)` },
  application: {
    type: "string",
    value: "ledger|null|FILE",
    about: "the ledger, an application that only orders bytes, or the file of your own (default: ledger)",
  },
  ...MODULE_OPTION,
  "payload-bytes": {
    type: "string",
    value: "N",
    about: `bytes of one transaction of the null application, ${PAYLOAD_BYTES_MIN} to ${PAYLOAD_BYTES_MAX} (default: 512)`,
  },
  duration: {
    type: "string",
    value: "T",
    about: "how long to run, such as 90, 90s or 5m (default: until Ctrl-C)",
  },
  "warm-up": {
    type: "string",
    value: "T",
    about: "before measuring, run the load until its cost is steady, but at most this long; --duration counts from then",
  },
  runtime: {
    type: "string",
    value: "node|deno|mixed",
    about: "what runs the validators; mixed alternates (default: the runtime of this command)",
  },
  "kill-one": { type: "boolean", about: "kill a validator after a third of --duration, and restart it after two thirds" },
  "no-bids": {
    type: "boolean",
    about: "validators ignore bids, so that builders only follow the chain; needs --builders",
  },
  "kill-builders": { type: "boolean", about: "kill all builders half-way; needs --duration and --builders" },
  ...INCONCLUSIVE_OPTION,
  json: { type: "boolean", about: "print events and the summary as JSON lines, and text on stderr" },
  keep: { type: "boolean", about: "keep the keys, stores and logs, and print their directory" },
  data: {
    type: "string",
    value: "DIR",
    about:
      "a new or empty directory, or one that --keep left, whose chain then resumes with its keys, accounts, validators, builders and application (default: a temporary one)",
  },
  ...HELP_OPTIONS,
} as const;

export const TESTNET_OPTIONS = {
  ...WORKLOAD_OPTIONS,
  ...WORKLOAD_OPTION,
  ...RUN_OPTIONS,
} as const;

/** Reads the arguments after the script's name. Throws CommandFailure "usage". */
export function parseOptions(args: readonly string[], ownRuntime: "node" | "deno", modules: readonly TestnetModule[]): ParsedOptions {
  const values = readOptions(args, TESTNET_OPTIONS, { commands: ["up", "export"], hasVerdict: true });
  if (values.help === true || values["help-all"] === true) return { type: "help" };
  return { type: "run", options: namingKeys(modules, () => optionsOf(values, ownRuntime, modules)) };
}

function optionsOf(values: Values, ownRuntime: "node" | "deno", modules: readonly TestnetModule[]): TestnetOptions {
  const { kept, ...clusters } = networksOf(values);
  const { application, applicationFile = kept?.applicationFile } = applicationChoiceOf(values.application ?? kept?.application ?? "ledger");
  const workload = planWorkload(modules, values, { application, kept, ...clusters });
  const load = integerOf(values.load, { name: "--load", min: 0, max: LOAD_MAX, fallback: workload.modulePlans.length === 0 ? 20 : 0 });
  const builders = buildersOf(values, kept?.builders);
  const validators = integerOf(values.validators, {
    name: "--validators",
    min: 1,
    max: TESTNET_VALIDATORS_MAX,
    fallback: kept?.validators ?? 4,
  });
  const options: TestnetOptions = {
    validators,
    ...regionsOf(values, validators),
    load,
    sealed: integerOf(values.sealed, { name: "--sealed", min: 0, max: SEALED_MAX, fallback: 0 }),
    ...builders,
    bundles: integerOf(values.bundles, {
      name: "--bundles",
      min: 0,
      max: BUNDLES_MAX,
      fallback: builders.builders === 0 ? 0 : load / LOAD_PER_BUNDLE,
    }),
    ...workload,
    ...clusters,
    ...signaturesOf(values),
    ...finalityChoiceOf(values),
    ...revisionChoiceOf(values),
    receipts: receiptsOf(values, { application, kept }),
    operationsPerTransaction: integerOf(values["operations-per-transaction"], {
      name: "--operations-per-transaction",
      min: 1,
      max: OPERATIONS_MAX,
      fallback: 1,
    }),
    application,
    applicationFile,
    ...(values.module !== undefined && { activated: activatedOf(modules, { moduleName: values.module, application }) }),
    ...(values.parameters !== undefined && { parameters: givenParametersOf(values, { applicationFile }) }),
    payloadBytes: integerOf(values["payload-bytes"], {
      name: "--payload-bytes",
      min: PAYLOAD_BYTES_MIN,
      max: PAYLOAD_BYTES_MAX,
      fallback: 512,
    }),
    durationMs: values.duration === undefined ? undefined : durationOf(values.duration, RUN_LENGTH),
    ...(values["warm-up"] !== undefined && { warmUpMsMax: durationOf(values["warm-up"], { ...RUN_LENGTH, name: "--warm-up" }) }),
    runtime: choiceOf(values.runtime, { name: "--runtime", allowed: ["node", "deno", "mixed"], fallback: ownRuntime }),
    killOne: values["kill-one"] === true,
    noBids: values["no-bids"] === true,
    killBuilders: values["kill-builders"] === true,
    ...(values["allow-inconclusive"] === true && { allowsInconclusive: true }),
    json: values.json === true,
    keep: values.keep === true,
    dataDirectory: values.data,
  };
  if (kept !== undefined) requireKept(options, kept);
  requireValidCombination(options, values);
  requireLoadFor(options, values);
  return options;
}

type Values = OptionValues<typeof WORKLOAD_OPTIONS & typeof RUN_OPTIONS>;

/** The number of clusters, and the first one's network if the run resumes it. */
function networksOf(values: Values): ClustersChoice & { readonly kept: KeptNetwork | undefined } {
  const { data = "" } = values;
  const count = data === "" ? 0 : keptClustersIn(data);
  const choice = clustersOf(values, Math.max(1, count));
  if (count === 0) return { ...choice, kept: undefined };
  if ((choice.clusters ?? 1) === count) return { ...choice, kept: keptNetworkIn(count === 1 ? data : clusterFolderOf(data, 0)) };
  const what = `--clusters ${values.clusters} (it has ${count}) contradicts the network that ${data} keeps`;
  throw new CommandFailure("usage", `${what}; leave that out to go on with it, or name a new directory`);
}

/** Refuses options that contradict the genesis of a resumed network. Running fewer builders is allowed. */
function requireKept(options: TestnetOptions, kept: KeptNetwork): void {
  const { validators, builders, modulePlans, receipts, application, parameters, dataDirectory } = options;
  const contradictions = [
    validators === kept.validators ? [] : [`--validators ${validators} (it has ${kept.validators})`],
    builders <= kept.builders ? [] : [`--builders ${builders} (it has ${kept.builders === 0 ? "none" : kept.builders})`],
    modulePlans.flatMap(({ contradiction }) => contradiction ?? []),
    receipts === kept.hasReceipts
      ? []
      : [receipts ? "--receipts (its genesis has no root over results)" : "--no-receipts (its genesis has that root)"],
    application === kept.application ? [] : [`--application ${application} (it runs ${kept.application})`],
    options.builderFile === undefined ? [] : ["--builder (b0/config.json says what it runs)"],
    parameters === undefined ? [] : ["--parameters (its genesis has fixed them)"],
  ].flat();
  if (contradictions.length === 0) return;
  const what = `${contradictions.join(" and ")} ${contradictions.length === 1 ? "contradicts" : "contradict"} the network that ${dataDirectory} keeps`;
  throw new CommandFailure("usage", `${what}; leave that out to go on with it, or name a new directory`);
}

/** TV7: refuses options that shape a load which the run does not have. */
function requireLoadFor({ load, sealed }: TestnetOptions, values: Values): void {
  const unused = (["operations-per-transaction", "payload-bytes"] as const).find((name) => values[name] !== undefined);
  if (unused !== undefined && load + sealed === 0)
    throw new CommandFailure("usage", `--${unused} needs a load, and this run has none: give --load N`);
}

/** Refuses combinations of options that make no sense together. */
function requireValidCombination(options: TestnetOptions, values: Values): void {
  if (options.killOne && options.durationMs === undefined) {
    throw new CommandFailure("usage", "--kill-one needs --duration: it kills a third into the run and restarts at two thirds");
  }
  if (options.killOne && options.validators < KILL_ONE_VALIDATORS_MIN) {
    const asked = `--validators ${options.validators}`;
    throw new CommandFailure(
      "usage",
      `--kill-one needs --validators ${KILL_ONE_VALIDATORS_MIN} or more: ${asked} has no quorum without one`,
    );
  }
  if (options.noBids && options.builders === 0)
    throw new CommandFailure("usage", "--no-bids needs --builders: without them there are none");
  if (options.killBuilders && options.killOne) {
    throw new CommandFailure("usage", "--kill-one and --kill-builders exclude each other: one of them at a time");
  }
  if (options.killBuilders && (options.builders === 0 || options.durationMs === undefined)) {
    throw new CommandFailure("usage", "--kill-builders needs --builders and --duration: it kills them half-way through the run");
  }
  if (values.bundles !== undefined && options.builders === 0) {
    throw new CommandFailure("usage", "--bundles needs --builders: nobody else takes them");
  }
  if (options.application === "null" && options.builders > 0) {
    throw new CommandFailure("usage", "--builders needs --application ledger: the null application has no bonds to bid with");
  }
  if (options.application === "null" && options.sealed > 0) {
    throw new CommandFailure("usage", "--sealed needs --application ledger: the null application takes no sealed transactions");
  }
  if (options.sealed > 0 && options.operationsPerTransaction > SEALED_OPERATIONS_MAX) {
    const asked = `--operations-per-transaction ${options.operationsPerTransaction}`;
    throw new CommandFailure("usage", `--sealed takes at most ${SEALED_OPERATIONS_MAX} operations in one transaction, not ${asked}`);
  }
  if (options.application === "null" && values["operations-per-transaction"] !== undefined) {
    throw new CommandFailure("usage", "--operations-per-transaction needs --application ledger: the null application has no operations");
  }
  if (options.application === "ledger" && values["payload-bytes"] !== undefined) {
    throw new CommandFailure("usage", "--payload-bytes needs --application null: ledger transactions have their own size");
  }
  if (options.dataDirectory === "") throw new CommandFailure("usage", "--data needs the name of a directory");
}
