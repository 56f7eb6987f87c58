/** The options of `testnet up`. `startTestnet` takes the same ones in camel case, and reads them with the same function (TN24). */

import { usageFailure } from "../../command/failure.ts";
import { FINALITY_OPTION, type FinalityChoice, finalityChoiceOf } from "../../command/finality_option.ts";
import { choiceOf, integerOf, type OptionTable, type OptionValues } from "../../command/options.ts";
import { REVISION_OPTION, type RevisionChoice, revisionChoiceOf } from "../../command/revision_option.ts";
import { OWN_RUNTIME, type RuntimeChoice } from "../../command/runtimes.ts";
import { BUILDER_OPTION } from "../../node/builder/file_option.ts";
import { type ApplicationChoice, applicationChoiceOf } from "../../node/modules/application_option.ts";
import { consortium } from "../../types/modules/consortium.ts";
import { STRATEGY_OPTION, type StrategiesChoice, strategiesChoiceOf } from "../byzantine/strategy_option.ts";
import { CLUSTERS_OPTION, type ClustersChoice, clustersOf } from "../clusters/options.ts";
import { activatedOf, type GivenParameters, givenParametersOf, MODULE_OPTION } from "../modules/activation.ts";
import type { TestnetModule } from "../modules/module_testnet.ts";
import { type PlannedWorkload, planWorkload, WORKLOAD_OPTION } from "../modules/workload.ts";
import { moduleOptionsOf } from "../modules/workload_keys.ts";
import { BUILDERS_MAX, buildersOf } from "../options/builder_option.ts";
import { CLOSED_OPTION, type ClosedChoice, closedOf } from "../options/closed_option.ts";
import { TESTNET_VALIDATORS_MAX } from "../options/options.ts";
import { RECEIPTS_OPTIONS, receiptsOf } from "../options/receipts_option.ts";
import { REGIONS_OPTION, type RegionsChoice, regionsOf } from "../options/regions.ts";
import { SIGNATURES_OPTION, type SignaturesChoice, signaturesOf } from "../options/signatures_option.ts";
import { VENUE_OPTION, type VenueChoice, venueChoiceOf } from "../options/venue.ts";
import { SIGNERS_OPTIONS, type SignersChoice, signersOf } from "../signers/options.ts";
import { LIVE_LOAD_MAX } from "./commands.ts";

/** What to start. It is plain JSON, because `up` passes it to the host process. */
export interface HostPlan
  extends ApplicationChoice,
    SignaturesChoice,
    SignersChoice,
    FinalityChoice,
    RevisionChoice,
    ClustersChoice,
    ClosedChoice,
    RegionsChoice,
    StrategiesChoice,
    PlannedWorkload,
    VenueChoice {
  readonly name: string;
  /** Undefined for the default port, or a nearby one if that is taken. */
  readonly port: number | undefined;
  readonly validators: number;
  readonly candidates?: number;
  readonly builders: number;
  readonly builderFile?: string;
  readonly load: number;
  readonly runtime: RuntimeChoice;
  readonly receipts: boolean;
  readonly moduleName: string | undefined;
  readonly parameters: GivenParameters | undefined;
}

export const DEFAULT_NAME = "local";
const DEFAULT_LOAD = 20;

export const UP_OPTIONS = {
  ...VENUE_OPTION,
  custody: { type: "boolean", about: "run anvil with a test USDC and the custody contract; all dollars then come by deposit" },
  "evm-port": { type: "string", value: "N", about: "with --custody: the port of anvil (default: any free one)" },
  name: {
    type: "string",
    value: "NAME",
    about: `the name by which commands find it; the chain id depends on it (default: ${DEFAULT_NAME})`,
  },
  port: {
    type: "string",
    value: "N",
    about: "the port of the RPC, the dashboard and the faucet; 0 for any free one (default: SEALSTONE_PORT or 8080, or the next free one)",
  },
  validators: { type: "string", value: "N", about: `the number of validators, 1 to ${TESTNET_VALIDATORS_MAX} (default: 4)` },
  candidates: { type: "string", value: "N", about: "with --module consortium: further nodes, which `admit` makes members (default: 0)" },
  ...CLUSTERS_OPTION,
  ...CLOSED_OPTION,
  ...REGIONS_OPTION,
  builders: {
    type: "string",
    value: "N",
    about: `registered builders that bid for blocks and take bundles, up to ${BUILDERS_MAX} (default: 0)`,
  },
  ...BUILDER_OPTION,
  ...STRATEGY_OPTION,
  load: {
    type: "string",
    value: "N",
    about: `transactions per second that the testnet itself sends, 0 to ${LIVE_LOAD_MAX} (default: ${DEFAULT_LOAD}, or 0 with a workload, a module or your own application)`,
  },
  runtime: {
    type: "string",
    value: "node|deno|mixed",
    about: "what runs the validators; mixed alternates (default: the runtime of this command)",
  },
  application: {
    type: "string",
    value: "ledger|null|FILE",
    about: "the ledger, an application that only orders bytes, or the file of your own (default: ledger)",
  },
  ...MODULE_OPTION,
  ...WORKLOAD_OPTION,
  ...RECEIPTS_OPTIONS,
  ...SIGNATURES_OPTION,
  ...SIGNERS_OPTIONS,
  ...FINALITY_OPTION,
  ...REVISION_OPTION,
} as const;

/** The options of `startTestnet`, which also takes those of the modules by their own names. */
export const upOptionsOf = (modules: readonly TestnetModule[]): OptionTable => ({ ...UP_OPTIONS, ...moduleOptionsOf(modules) });

/** Throws CommandFailure "usage". */
export function hostPlanOf(values: OptionValues<typeof UP_OPTIONS>, modules: readonly TestnetModule[]): HostPlan {
  const venue = venueChoiceOf(values);
  const choice = applicationChoiceOf(values.application ?? "ledger");
  const clusters = clustersOf(values);
  // Each further cluster takes the next port.
  const portMax = 65_536 - (clusters.clusters ?? 1);
  const network = { application: choice.application, kept: undefined, staysUp: true, ...clusters } as const;
  const workload = planWorkload(modules, values, network);
  const builders = buildersOf(values);
  if (builders.builders > 0 && choice.application === "null")
    throw usageFailure("--builders needs --application ledger: the null application has no bonds to bid with");
  const founders = integerOf(values.validators, { name: "--validators", min: 1, max: TESTNET_VALIDATORS_MAX, fallback: 4 });
  const candidates = candidatesOf(values, TESTNET_VALIDATORS_MAX - founders);
  const validators = founders + candidates;
  const isPlain =
    workload.modulePlans.length === 0 && (values.module ?? values.venue) === undefined && choice.applicationFile === undefined;
  return {
    ...choice,
    ...clusters,
    ...venue,
    ...closedOf(values),
    name: values.name ?? DEFAULT_NAME,
    port: values.port === undefined ? undefined : integerOf(values.port, { name: "--port", min: 0, max: portMax, fallback: 0 }),
    validators,
    ...(candidates > 0 && { candidates }),
    ...regionsOf(values, values.venue === undefined ? validators : undefined),
    ...builders,
    ...strategiesChoiceOf(values),
    load: integerOf(values.load, { name: "--load", min: 0, max: LIVE_LOAD_MAX, fallback: isPlain ? DEFAULT_LOAD : 0 }),
    runtime: choiceOf(values.runtime, { name: "--runtime", allowed: ["node", "deno", "mixed"], fallback: OWN_RUNTIME }),
    receipts: receiptsOf(values, network),
    ...signaturesOf(values),
    ...signersOf(values),
    ...finalityChoiceOf(values),
    ...revisionChoiceOf(values),
    ...workload,
    moduleName: activatedOf(modules, { moduleName: values.module, application: choice.application }).at(-1)?.name,
    parameters: givenParametersOf(values, choice),
  };
}

const NEEDS_MONEY = ["venue", "custody", "builders", "builder", "workload", "load", "clusters", "no-receipts"] as const;

/** Throws CommandFailure "usage", also for an option that a consortium cannot have. */
function candidatesOf(values: OptionValues<typeof UP_OPTIONS>, max: number): number {
  if (values.module !== consortium.name) {
    if (values.candidates === undefined) return 0;
    throw usageFailure("--candidates needs --module consortium");
  }
  const unfit = NEEDS_MONEY.find((name) => values[name] !== undefined && values[name] !== "0");
  if (unfit !== undefined) throw usageFailure(`--${unfit} does not go with a consortium`);
  return integerOf(values.candidates, { name: "--candidates", min: 0, max, fallback: 0 });
}
