/** Runs a process scenario in which some nodes run an older release, or which sets the load itself. It checks only what all releases
 *  expose (TV8). Trace events of older releases, if they record any, have another format. */

import type { ModuleOptions } from "../../../chaos/modules/choice_options.ts";
import type { Tally } from "../../../chaos/modules/tally.ts";
import { type Check, checkOf, type FaultEffects } from "../../../chaos/verdict/verdict.ts";
import { CommandFailure } from "../../../command/failure.ts";
import type { FinalityChoice } from "../../../command/finality_option.ts";
import type { Output } from "../../../command/output.ts";
import type { RevisionChoice } from "../../../command/revision_option.ts";
import type { RuntimeChoice } from "../../../command/runtimes.ts";
import type { ChaosRun } from "../../control/chaos_run.ts";
import type { Finding } from "../../control/conclusion.ts";
import { claimDirectory, testnetDirectoryOf } from "../../control/directories.ts";
import { type KeeperOptions, keepTestnet } from "../../control/keeper.ts";
import type { LiveOptions, LiveTestnet } from "../../control/live_testnet.ts";
import type { TestnetModule } from "../../modules/module_testnet.ts";
import type { RegionsChoice } from "../../options/regions.ts";
import { clusterChecksOf } from "../../verdict/cluster_checks.ts";
import { untilAborted } from "../waiting.ts";
import type { ProcessScenario, Stage } from "./scenario.ts";
import { describeScenario, stageOf } from "./stage.ts";

export interface MixedReleasesOptions extends FinalityChoice, RevisionChoice, RegionsChoice {
  readonly chaos: Partial<ChaosRun> | undefined;
  readonly tell: ReturnType<ProcessScenario["prepare"]>["tell"];
  /** Other terminals find the testnet under this name. */
  readonly name: string;
  readonly validators: number;
  readonly runtime: RuntimeChoice;
  readonly output: Output;
  readonly onLook: LiveOptions["onLook"];
  readonly onEnded?: KeeperOptions["onEnded"];
  readonly signal: AbortSignal;
  /** The modules that genesis activates: the last, and those that it needs. */
  readonly active?: readonly TestnetModule[] | undefined;
  readonly seed?: number | undefined;
  /** What `--application` and `--module` name, and the list of all modules. */
  readonly loaded?: ModuleOptions & { readonly modules: readonly TestnetModule[] };
  /** Gets the results of their operations. */
  readonly tally?: Tally | undefined;
  readonly traffic?: Pick<LiveOptions, "modules" | "moduleName" | "modulePlans" | "receipts" | "load"> | undefined;
}

export interface ScriptedResult {
  readonly findings: readonly Finding[];
  /** A finding may still violate one of them. */
  readonly checks: readonly Check[];
  /** What the script did to the testnet. */
  readonly faults: readonly FaultEffects[];
}

const TIMING = { deltaMsMin: 100, deltaMsMax: 2_000, heartbeatMs: 1_000 };
export const LOAD = 20;
const SETTLE_MS_MAX = 180_000;

export async function runMixedReleases(options: MixedReleasesOptions): Promise<ScriptedResult> {
  const { name, validators, chaos, runtime, output, seed = 0 } = options;
  const down = new AbortController();
  claimDirectory(testnetDirectoryOf(name));
  const kept = await keepTestnet({
    name,
    validators,
    application: "ledger",
    applicationFile: options.loaded?.applicationFile,
    load: LOAD,
    runtime,
    onLook: options.onLook,
    onEnded: options.onEnded,
    ...(options.active && { modules: options.active, moduleName: options.active.at(-1)?.name }),
    ...options.traffic,
    finality: options.finality,
    revision: options.revision,
    regions: options.regions,
    chaos: { timing: TIMING, late: [], begin: [], seed, ...chaos },
    onProgress: (text) => output.live(text),
    onDown: () => down.abort(new CommandFailure("usage", `${name} was stopped before the verdict`)),
    onReached: () => false,
  });
  const signal = AbortSignal.any([options.signal, down.signal]);
  try {
    const { finalHeight } = await untilAborted(kept.testnet.start(), signal);
    output.event({ type: "started", name, validators, height: finalHeight });
    return await untilAborted(runScript(kept.testnet, stageOf(kept.testnet, output, signal), options), signal);
  } finally {
    await kept.end();
  }
}

async function runScript(testnet: LiveTestnet, stage: Stage, options: MixedReleasesOptions): Promise<ScriptedResult> {
  const { validators, tell, output } = options;
  // A script ends with all validators running, and each of them must work.
  const reported = await describeScenario(() => tell(stage).then(stage.goOn), stage);
  output.event({ type: "healed" });
  const crashes = (await stage.exits()).map((detail): Finding => ({ invariant: "noCrash", kind: "crash", validators: [], detail }));
  const findings = [...reported, ...crashes, ...(await testnet.conclude(performance.now() + SETTLE_MS_MAX))];
  const { finalHeight, transactionsFinal, validators: rows } = await stage.status();
  const counts = { validators, finalBlocks: finalHeight, starts: validators, unfinished: undefined };
  const comparedBlocks = Math.min(...rows.map((row) => row.finalHeight ?? 0));
  const incomplete = reported.length === 0 ? undefined : "the script did not reach its end";
  const own = [...stage.checks, ...(await auditLoaded(testnet, finalHeight, options))];
  const checks = [
    ...clusterChecksOf({ ...counts, comparedBlocks, submitted: options.traffic?.load === 0 ? undefined : transactionsFinal }),
    checkOf({ name: "participation", count: incomplete === undefined ? validators : 0, unit: "validators", incomplete, isRequired: true }),
    ...own,
  ];
  return { findings, checks, faults: await stage.countFaults() };
}

/** TV5. A script is short, so its blocks are executed again at its end. */
async function auditLoaded(testnet: LiveTestnet, height: number, { loaded, tally }: MixedReleasesOptions): Promise<readonly Check[]> {
  const { applicationFile, moduleName, modules = [] } = loaded ?? {};
  if ((applicationFile ?? moduleName) === undefined) return [];
  const { startApplicationAudit } = await import("../../verdict/application_audit.ts");
  const chain = { files: testnet.files, targets: () => testnet.serving, heightBefore: 0, hasLoad: true };
  const audit = await startApplicationAudit({ ...chain, modules, applicationFile, moduleName, tally });
  const { checks } = await audit.finish(height);
  // The verdict of chaos checks the operations in its tally, if any ran.
  return checks.filter(({ name, count }) => name !== "sometimes" && (name !== "operationsSucceed" || count === 0));
}
