/** Runs a process scenario in which some nodes run an older release, or which sets the load itself. It checks only what all releases expose: agreement, an outcome for
 *  every transaction, and no unexpected exit. Trace events of older releases, if they record any, have another format. */

import { CommandFailure } from "../../../node/command/failure.ts";
import type { FinalityChoice } from "../../../node/command/finality_option.ts";
import type { Output } from "../../../node/command/output.ts";
import type { RevisionChoice } from "../../../node/command/revision_option.ts";
import type { RuntimeChoice } from "../../../node/command/runtimes.ts";
import type { Check, FaultEffects } from "../../../simulator/verdict/verdict.ts";
import type { Finding } from "../../control/conclusion.ts";
import { claimDirectory, testnetDirectoryOf } from "../../control/directories.ts";
import { keepTestnet } from "../../control/keeper.ts";
import type { ChaosRun, LiveOptions } from "../../control/live_testnet.ts";
import type { TestnetModule } from "../../module_testnet.ts";
import type { RegionsChoice } from "../../regions.ts";
import { untilAborted } from "../waiting.ts";
import type { ProcessScenario } from "./scenario.ts";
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
  readonly signal: AbortSignal;
  /** The modules that genesis activates: the last, and those that it needs. */
  readonly active?: readonly TestnetModule[] | undefined;
  readonly traffic?: Pick<LiveOptions, "modules" | "modulePlans" | "receipts" | "load"> | undefined;
}

export interface ScriptedResult {
  readonly findings: readonly Finding[];
  /** Every finding is also a violated check of the same name. */
  readonly checks: readonly Check[];
  /** What the script did to the testnet. */
  readonly faults: readonly FaultEffects[];
}

const TIMING = { deltaMsMin: 100, deltaMsMax: 2_000, heartbeatMs: 1_000 };
export const LOAD = 20;
const SETTLE_MS_MAX = 60_000;

export async function runMixedReleases(options: MixedReleasesOptions): Promise<ScriptedResult> {
  const { name, validators, chaos, tell, runtime, output } = options;
  const down = new AbortController();
  claimDirectory(testnetDirectoryOf(name));
  const kept = await keepTestnet({
    name,
    validators,
    application: "ledger",
    load: LOAD,
    runtime,
    onLook: options.onLook,
    ...(options.active && { modules: options.active, moduleName: options.active.at(-1)?.name }),
    ...options.traffic,
    finality: options.finality,
    revision: options.revision,
    regions: options.regions,
    chaos: { timing: TIMING, late: [], begin: [], seed: 0, ...chaos },
    onProgress: (text) => output.live(text),
    onDown: () => down.abort(new CommandFailure("usage", `${name} was stopped before the verdict`)),
    onReached: () => false,
  });
  const signal = AbortSignal.any([options.signal, down.signal]);
  try {
    const { finalHeight } = await untilAborted(kept.testnet.start(), signal);
    output.event({ type: "started", name, validators, height: finalHeight });
    const reported = await untilAborted(describeScenario(tell, stageOf(kept.testnet, output, signal)), signal);
    output.event({ type: "healed" });
    const { ended } = (await kept.testnet.perform({ type: "status" })) as { readonly ended: readonly string[] };
    const crashes = ended.map((detail): Finding => ({ invariant: "noCrash", kind: "crash", validators: [], detail }));
    const findings = [...reported, ...crashes, ...(await untilAborted(kept.testnet.conclude(performance.now() + SETTLE_MS_MAX), signal))];
    const checks = findings.map(
      ({ invariant: name, kind, detail }): Check => ({ name, outcome: "violated", count: 1, unit: "findings", kind, detail }),
    );
    return { findings, checks, faults: [] };
  } finally {
    await kept.end();
  }
}
