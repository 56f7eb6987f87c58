/** `simulate --search` and `simulate --strategies`. The result goes to stdout, and progress to stderr. */

import process from "node:process";
import { type LoadedChoice, withChosen } from "../../chaos/modules/choice.ts";
import { moduleArguments } from "../../chaos/modules/choice_options.ts";
import { speedMistakes } from "../../chaos/scenario/check.ts";
import { withFastFinality } from "../../chaos/scenario/finality.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { writeScenario } from "../../chaos/scenario/write.ts";
import { describeSpeed } from "../../chaos/speed/comparison.ts";
import { CommandFailure, EXIT_CODES } from "../../command/failure.ts";
import type { SimulateOptions } from "../options.ts";
import type { RunResult } from "../run.ts";
import { exitCodeOf, runOrCrash } from "../sweep.ts";
import type { SpeedOptions } from "./options.ts";
import { searchAttacks } from "./search.ts";
import { distantChains, scenarioOfSetup, withSpeedExpected } from "./setup.ts";
import { measureStrategies, renderStrategyTable, strategyCases } from "./strategy_table.ts";

type Options = SimulateOptions & LoadedChoice & { readonly speed: SpeedOptions };

const say = (text: string): boolean => process.stderr.write(`${text}\n`);
const print = (text: string): boolean => process.stdout.write(`${text.trimEnd()}\n`);

/** `given` is the scenario of `--scenario`. Returns the exit code. */
export function runSearch(options: Options, given: Scenario | undefined): number {
  const { first: seed, finality, speed, lastsMs = Number.POSITIVE_INFINITY } = options;
  const chain = withChosen(withSpeedExpected(given ?? scenarioOfSetup({ ...speed, seed, finality })), options);
  const [mistake] = speedMistakes(chain);
  if (mistake !== undefined) throw new CommandFailure("usage", `--search ${mistake.message}`);
  const startMs = processorMs();
  const near = finality === "fast" ? withFastFinality(chain) : chain;
  const distant = given !== undefined || speed.topologies === "near" ? [] : distantChains(near);
  const [start = near, ...otherChains] = speed.topologies === "distant" ? distant : [near, ...distant];
  const { worst, runs } = searchAttacks(start, {
    seed,
    otherChains,
    run: (scenario) => runOrCrash(scenario, options),
    spentShare: (count) => Math.max(count / (speed.runs ?? Number.POSITIVE_INFINITY), (processorMs() - startMs) / lastsMs),
    onWorse: ({ result }, count) => say(`run ${count}: ${describeResult(result)}`),
  });
  const processorSeconds = Math.round((processorMs() - startMs) / 1_000);
  const { violation, speed: comparison } = worst.result;
  const replay = ["sealstone simulate", ...moduleArguments(options), ...(options.signatures === "bls" ? ["--bls"] : []), "--scenario FILE"];
  const comment = [
    `The worst attack in ${runs} runs of the search with seed ${seed}.`,
    describeResult(worst.result),
    `Replay: ${replay.join(" ")}`,
  ];
  const scenario = writeScenario({ ...worst.scenario, name: "worst attack" }, { comment: comment.join("\n") });
  print(options.json ? JSON.stringify({ type: "search", seed, runs, processorSeconds, violation, speed: comparison, scenario }) : scenario);
  say(`${runs} runs in ${processorSeconds} s of processor time. The worst attack ${violation === undefined ? "passes" : "fails"}.`);
  return violation === undefined ? EXIT_CODES.ok : EXIT_CODES[violation.kind];
}

/** Returns the exit code. */
export function runStrategies(options: Options): number {
  const failures: Pick<RunResult, "violation">[] = [];
  const rows = measureStrategies(strategyCases({ ...options.speed, seed: options.first }), ({ strategy, scenario }, observe) => {
    const result = runOrCrash(withChosen(scenario, options), { ...options, observers: [observe] });
    say(`${strategy}, ${scenario.finality ?? "standard"} finality: ${describeResult(result)}`);
    failures.push(result);
    return result;
  });
  print(options.json ? JSON.stringify({ type: "strategies", rows }) : renderStrategyTable(rows));
  return exitCodeOf(failures);
}

function describeResult({ violation, speed }: RunResult): string {
  if (violation !== undefined) return `Violates ${violation.invariant}. ${violation.detail}`;
  return speed === undefined ? "Passes." : `Passes with ${describeSpeed(speed)}.`;
}

export function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
