/** What a module adds to a testnet: command-line options, traffic on real validators, and a check at the end of a run.
 *  TN19 The testnet imports no module. It receives the list as an argument, and a module's options decide whether its workload runs. */

import type { Check } from "../../chaos/verdict/verdict.ts";
import type { PlannableEntry } from "../../node/config/named_modules.ts";
import type { NodeModuleEntry } from "../../node/modules/entry.ts";
import { assert } from "../../types/assert.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import type { Values } from "../../types/modules/declaration.ts";
import type { ClusterGroup } from "../clusters/group.ts";
import type { ClustersChoice } from "../clusters/options.ts";
import type { CustodyAccess } from "../control/banner.ts";
import { FLOOD_NAME, planFlood } from "../flood/options.ts";
import type { FundedAccount } from "../load/transactions.ts";
import type { KeptNetwork } from "../network/directory.ts";
import type { NetworkFiles, VenueChain } from "../network/network_files.ts";
import type { AcrossHooks } from "../scenarios/across.ts";
import type { Probes } from "./probes.ts";
import type { WorkloadOptions } from "./workload_keys.ts";

/** The export of a module's `sim/testnet/index.ts`. That file loads before the first block, so it imports its workload lazily. It may
 *  export any part of this, such as `parameters` alone. */
export interface ModuleTestnet<Settings = unknown> extends AcrossHooks {
  /** TN41: the keys of its workload. The first one switches the workload on. */
  readonly options: WorkloadOptions;
  /** One sentence for `testnet workloads`. */
  readonly about: string;
  /** Whether the workload runs without its first option. `--workload NAME` then does not give that option its default. */
  isStarted?(values: Readonly<Record<string, unknown>>, network: PlannedNetwork): boolean;
  /** Defaults for the parameters that `--parameters` leaves out. Without them, values are drawn from the field types. */
  readonly parameters?: Values;
  /** In place of `parameters`, where they name the account that runs the venue. */
  parametersOf?(network: { readonly operator: AccountId }): Values;
  /** Returns undefined if the options ask for none of the module's workload. Throws CommandFailure "usage". */
  plan(values: Readonly<Record<string, unknown>>, network: PlannedNetwork): ModuleNeeds<Settings> | undefined;
  /** TN38: its part of `--workload all`. */
  workload?(values: Readonly<Record<string, unknown>>, network: PlannedNetwork): WorkloadPart;
  /** Its workload uses no earlier one and opens no market, so it can start at once, and on a chain without markets. */
  readonly isIndependent?: true;
  /** Resolves when the workload runs. Called after the first final block. */
  start(settings: Settings, context: ModuleContext): Promise<ModuleRun>;
  /** TN35: in place of `start`, for traffic between clusters. Called once, when all have a final block, with each one's context. */
  startAcross?(settings: Settings, contexts: readonly ModuleContext[]): Promise<ModuleRun>;
  /** TN36: a program that an export runs between cluster 0 and each other one. The export then activates the module. */
  readonly service?: ModuleService;
  /** VF5: reads the file of `testnet up --venue`. Throws CommandFailure. */
  readVenue?(file: string, modules: readonly TestnetModule[], revision?: number): Promise<TestnetVenue>;
  /** Prepares its urgent transactions for the accounts of another module's workload. Throws CommandFailure. */
  openProbes?(context: ModuleContext): Promise<Probes>;
  /** TN42: rewrites a new genesis, if its plan has `fundsOthers`. The balances that it removes are `deferred` in the network's files. */
  amendGenesis?(genesis: Genesis): Promise<Genesis>;
  /** Called in each node's process before it starts, if the plan has a `plantedBug`. */
  plantBug?(bug: number): Promise<void>;
}

/** Either values for the module's options, of which the first switches its workload on, or the reason why it has none. */
export interface WorkloadPart {
  readonly options?: Readonly<Record<string, string | true>>;
  readonly leftOut?: string;
}

export interface ModuleService {
  /** A noun, for the names of units and containers. */
  readonly name: string;
  /** The arguments of `sealstone`. `nodes` are the RPC URLs of the two clusters, on both of which the seed's account is funded. */
  argumentsOf(given: { readonly nodes: readonly string[]; readonly seedFile: string }): readonly string[];
}

export interface PlannedNetwork extends ClustersChoice {
  /** Set by `up` and `startTestnet`. */
  readonly staysUp?: true;
  readonly application: "ledger" | "null";
  /** The existing network that the testnet resumes, if any. */
  readonly kept: KeptNetwork | undefined;
}

/** Plain JSON, because `testnet up` passes it to the host process. */
export interface ModuleNeeds<Settings = unknown> {
  readonly settings: Settings;
  /** Funded accounts that only this module uses. */
  readonly accounts: number;
  /** Assets after the fee asset that these accounts own. Modules share them. */
  readonly extraAssets: number;
  /** A new genesis activates the module, and those that it needs. */
  readonly activates?: boolean;
  /** TN42: it starts before all other traffic, and gives that its money. It has no accounts of its own. */
  readonly fundsOthers?: true;
  /** Further modules that the workload uses, by name. */
  readonly alsoActivates?: readonly string[];
  /** Replace some of the module's default parameters there. */
  readonly parameters?: Readonly<Record<string, number | string | boolean>>;
  /** The option that switches this workload off, for advice when a network has too few accounts. */
  readonly offOption: string;
  /** Describes the workload in `status`, such as "4 makers and 20 takers on 2 markets". */
  readonly traffic?: string | undefined;
  /** For the configuration of every node. */
  readonly forecastStepMs?: number | undefined;
  /** SH3: `shardWorkers` of the nodes' configurations, taken in turn. */
  readonly shardWorkers?: readonly number[] | undefined;
  /** Tells `plantBug` what to break in every node. */
  readonly plantedBug?: number;
  /** An option that the resumed network cannot satisfy, with the reason in parentheses. */
  readonly contradiction?: string;
}

export type ModulePlan = ModuleNeeds & { readonly name: string; readonly isLight?: boolean };

/** The running chain, as a module's workload sees it. */
export interface RunningChain {
  readonly files: NetworkFiles;
  /** The validators that serve now. */
  readonly targets: () => readonly { readonly validator: number; readonly rpc: string }[];
  readonly finalHeight: () => number;
  readonly nowMs: () => number;
  /** TV6: rejects when the testnet shuts down. A Ctrl-C interrupts it only while the workloads start, since their checks still need it. */
  readonly pause: (ms: number) => Promise<void>;
  readonly say: (text: string) => void;
  /** False on a testnet that stays up, where nobody calls `conclude`. */
  readonly isMeasured: boolean;
  /** The network was kept by an earlier run, whose users the workload does not know. */
  readonly isResumed?: boolean;
  /** Set if other clusters run beside this one. */
  readonly group?: ClusterGroup | undefined;
  /** In a measured run, for traffic that shows what happens while this chain is down. It must resume what it has paused. */
  readonly cluster?: { readonly size: number; pause(validator: number): void; resume(validator: number): void };
}

export interface ModuleContext extends RunningChain {
  /** That of the first module that has one. */
  readonly openProbes?: ModuleTestnet["openProbes"];
  readonly accounts: readonly FundedAccount[];
  /** TN38: the workload shares the machine with that of all other modules, perhaps for hours. */
  readonly isLight?: boolean | undefined;
  /** The workload of earlier modules, by their names. */
  readonly earlier: ReadonlyMap<string, ModuleRun>;
}

export interface ModuleRun {
  /** What a user enters in a wallet. */
  readonly custody?: CustodyAccess;
  /** Open transactions that the module has had accepted. They are not counted as load. Traffic between clusters is asked for each. */
  openTransactions(cluster?: number): number;
  stop(): Promise<void>;
  /** Runs the module's final checks. Called once, after `stop`. */
  conclude(): Promise<ModuleReport>;
}

/** VF5: a venue file's chain, and the workload of its modules. */
export interface TestnetVenue extends VenueChain {
  readonly validators: number;
  /** For the modules of the venue that cannot run without a part of the testnet. */
  readonly plans: readonly ModulePlan[];
  /** Resolves when the modules' workload runs. It runs until the signal aborts. Throws CommandFailure. */
  start(chain: Pick<RunningChain, "targets" | "say">, signal: AbortSignal): Promise<void>;
  /** Resolves when the workload has ended, and throws what it has thrown. */
  ended(): Promise<void>;
}

export interface ModuleReport {
  /** Appears in the JSON summary under the module's name. A report without it is left out. */
  readonly summary: unknown;
  /** Replaces the module's name there. */
  readonly field?: string;
  /** The line in the summary for people. */
  readonly text: string;
  /** TV4: they are part of the run's verdict. */
  readonly checks?: readonly Check[];
  /** Further fields of the summary, by their names. */
  readonly others?: Readonly<Record<string, ModuleReport>>;
}

/** The part of an entry of the module list that the testnet needs. */
export interface TestnetModuleEntry extends PlannableEntry, ExecutingParts {
  /** Its part of a venue file, which only `readVenue` reads. */
  readonly section?: () => Promise<unknown>;
  readonly testnet?: () => Promise<{ readonly testnet: Partial<ModuleTestnet> }>;
}

/** The parts of an entry with which the testnet executes blocks itself (TV5). */
type ExecutingParts = Partial<Omit<NodeModuleEntry, "api">>;

export type TestnetModule = Partial<ModuleTestnet> &
  Pick<TestnetModuleEntry, keyof PlannableEntry | "section"> & { readonly name: string; readonly executing?: ExecutingParts };

export function loadTestnetModules(entries: readonly TestnetModuleEntry[]): Promise<readonly TestnetModule[]> {
  return Promise.all(
    entries.map(async ({ api, testnet, commands, section, state, node }) => ({
      ...(await testnet?.())?.testnet,
      ...(commands && { commands }),
      ...(section && { section }),
      ...(state && { executing: { state, ...(node && { node }) } }),
      name: api.name,
      api,
    })),
  );
}

/** The plans of the modules whose workload the options ask for. Throws CommandFailure "usage". */
export function planModules(
  modules: readonly TestnetModule[],
  values: Readonly<Record<string, unknown>>,
  network: PlannedNetwork,
): readonly ModulePlan[] {
  const plans = modules.flatMap(({ name, plan }) => {
    const needs = plan?.(values, network);
    return needs === undefined ? [] : [{ ...needs, name }];
  });
  // The flood's accounts stand before the modules', which so stay the same in a resumed network.
  return [...planFlood(values, network.application), ...plans];
}

/** What genesis needs for the modules' workload: how many extra assets there are, and how many of the last accounts own them. */
export function extraAssetsOf(plans: readonly ModuleNeeds[]): { readonly count: number; readonly owners: number } {
  return {
    count: Math.max(0, ...plans.map(({ extraAssets }) => extraAssets)),
    owners: plans.reduce((sum, { accounts }) => sum + accounts, 0),
  };
}

/** What the plans ask of the cluster: markets and assets in genesis, and the launcher's arguments that plant their bugs. */
export function clusterNeedsOf(plans: readonly ModulePlan[], modules: readonly TestnetModule[]) {
  const bugs = plans.flatMap(({ name, plantedBug }) => (plantedBug === undefined ? [] : [[name, plantedBug] as const]));
  const launcherArguments = bugs.length === 0 ? [] : ["--planted-bugs", JSON.stringify(Object.fromEntries(bugs))];
  return {
    mayTrade: plans.some(({ name }) => name !== FLOOD_NAME && modules.findLast((each) => each.name === name)?.isIndependent !== true),
    extraAssets: extraAssetsOf(plans),
    amendGenesis: funderOf(modules, plans)?.module.amendGenesis,
    launcherArguments,
    forecastStepMs: plans.find((plan) => plan.forecastStepMs)?.forecastStepMs,
    shardWorkers: plans.find((plan) => plan.shardWorkers)?.shardWorkers,
  };
}

function funderOf(modules: readonly TestnetModule[], plans: readonly ModulePlan[]) {
  const plan = plans.find(({ fundsOthers }) => fundsOthers === true);
  const module = modules.findLast(({ name }) => name === plan?.name);
  return plan && module && { plan, module };
}

/** Starts the planned workload in list order. Each run is yielded as it starts, so that the caller can stop it if a later one fails. */
export async function* startModules(
  modules: readonly TestnetModule[],
  plans: readonly ModulePlan[],
  chain: RunningChain,
  onFunded?: () => Promise<void> | undefined,
): AsyncGenerator<readonly [name: string, run: ModuleRun]> {
  const { accounts } = chain.files;
  let from = accounts.length - extraAssetsOf(plans).owners;
  const earlier = new Map<string, ModuleRun>();
  const funder = funderOf(modules, plans);
  if (funder?.module.start !== undefined)
    yield [funder.plan.name, await funder.module.start(funder.plan.settings, { ...chain, earlier, accounts: [] })];
  await onFunded?.();
  const flood = plans.find(({ name }) => name === FLOOD_NAME);
  const spammers = accounts.slice(from, from + (flood?.accounts ?? 0));
  from += spammers.length;
  const openProbes = modules.find((module) => module.openProbes !== undefined)?.openProbes;
  const ahead = new Map<string, Promise<ModuleRun>>();
  const starts = plans.flatMap((plan) => {
    if (plan === flood || plan === funder?.plan) return [];
    const module = modules.findLast(({ name }) => name === plan.name);
    const context = { ...chain, earlier, openProbes, isLight: plan.isLight, accounts: accounts.slice(from, from + plan.accounts) };
    const start = (): Promise<ModuleRun> => module?.start?.(plan.settings, context) ?? startAcross(module, plan, context);
    from += plan.accounts;
    if (plan.isLight === true && module?.isIndependent === true) ahead.set(plan.name, start());
    return [[plan.name, start] as const];
  });
  // A failure is thrown in its turn.
  void Promise.allSettled(ahead.values());
  try {
    for (const [name, start] of starts) {
      const run = await (ahead.get(name) ?? start());
      ahead.delete(name);
      earlier.set(name, run);
      yield [name, run];
    }
  } finally {
    await Promise.allSettled([...ahead.values()].map(async (starting) => (await starting).stop()));
  }
  // It begins last, since the modules set themselves up with ordinary transactions.
  if (flood !== undefined) yield [FLOOD_NAME, (await import("../flood/flood.ts")).startFlood({ ...chain, accounts: spammers })];
}

/** TN35: cluster 0 starts the workload. Every cluster waits for its one end and conclusion, so none shuts down while it is still read. */
async function startAcross(module: TestnetModule | undefined, { name, settings }: ModulePlan, context: ModuleContext): Promise<ModuleRun> {
  const { group } = context;
  assert(module?.startAcross !== undefined, `the module ${name} can start the workload that it plans`);
  assert(group !== undefined, "traffic between clusters is planned only for several");
  const contexts = await group.gather(`contexts of ${name}`, context);
  const own = group.index === 0 ? await module.startAcross(settings, contexts) : undefined;
  const [shared] = await group.gather(
    `run of ${name}`,
    own && { run: own, stop: once(() => own.stop()), conclude: once(() => own.conclude()) },
  );
  assert(shared !== undefined, "cluster 0 has started it");
  return {
    openTransactions: () => shared.run.openTransactions(group.index),
    stop: shared.stop,
    conclude: () => shared.conclude().then((report) => (group.index === 0 ? report : { summary: undefined, text: "" })),
  };
}

function once<Value>(work: () => Promise<Value>): () => Promise<Value> {
  let result: Promise<Value> | undefined;
  return () => {
    result ??= work();
    return result;
  };
}
