/** `sealstone simulate --profit`: climbs once for each seed and goal, writes each violation into a file, and replays such a file. */

import { writeFileSync } from "node:fs";
import process from "node:process";
import { z } from "zod";
import { moduleArguments } from "../../chaos/modules/choice_options.ts";
import { INCONCLUSIVE_EXIT_CODE } from "../../chaos/verdict/verdict.ts";
import { CommandFailure, EXIT_CODES, messageOf } from "../../command/failure.ts";
import { runnable } from "../../command/runnable.ts";
import { readTextFileSync } from "../../node/config/text_file.ts";
import { meantHint } from "../../types/near.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import type { SimulateOptions } from "../options.ts";
import { describeSeeds, seedAfter } from "../seed_ranges.ts";
import { processorMs } from "../speed/command.ts";
import { applicationTarget } from "./application.ts";
import { type Attempt, climb } from "./climb.ts";
import type { ProfitOptions } from "./options.ts";
import type { Evaluation, Goal, SearchTarget } from "./target.ts";

type Options = SimulateOptions & { readonly profit: ProfitOptions };
type Say = (text: string) => void;

interface TargetGoal extends Goal {
  readonly target: SearchTarget;
}

interface Tally extends TargetGoal {
  runs: number;
  readonly violatingSeeds: number[];
  /** X486: for each of the goal's cases, the plans that have put it to the test. */
  readonly tested: Record<string, number>;
  best: (Attempt<unknown> & { readonly seed: number }) | undefined;
}

const PROGRESS_EVERY_MS = 60_000;
const planFile = z.strictObject({ goal: z.string(), revision: z.int().min(0).max(LATEST_REVISION), steps: z.array(z.unknown()).max(256) });

/** `tradingAt` gives the targets of the trading modules at a revision. Returns the exit code. */
export async function runProfit(options: Options, tradingAt: (revision: number) => readonly SearchTarget[]): Promise<number> {
  const { applicationFile, profit } = options;
  const say: Say = (text) => void (options.json ? process.stderr : process.stdout).write(`${text}\n`);
  const saved = profit.replayFile === undefined ? undefined : readPlan(profit.replayFile);
  const revision = profit.revision ?? saved?.revision ?? LATEST_REVISION;
  const targets = applicationFile === undefined ? tradingAt(revision) : [await applicationTarget(applicationFile)];
  const goals = targets.flatMap((target) => target.goals.map((goal) => ({ ...goal, target })));
  if (saved === undefined) return search(goals, { ...options, revision }, say);
  const { name: goal, target } = goalOf(goals, saved.goal);
  for (const [at, step] of saved.steps.entries()) {
    const mistake = target.mistakeOf(step);
    if (mistake !== undefined) throw new CommandFailure("usage", `${profit.replayFile}, step ${at + 1}: ${mistake}`);
  }
  const attempt = { ...(await target.evaluate(goal, saved.steps)), plan: saved.steps };
  say(describeAttempt(target, `${goal} ${attempt.isViolation ? "is violated" : "holds"}`, attempt));
  if (options.json) process.stdout.write(`${JSON.stringify({ type: "replay", goal, revision, ...attempt })}\n`);
  return attempt.isViolation ? EXIT_CODES.safety : EXIT_CODES.ok;
}

async function search(known: readonly TargetGoal[], options: Options & { readonly revision: number }, say: Say): Promise<number> {
  const { seedRanges, first, last, lastsMs, revision, profit } = options;
  const goals = profit.goals?.map((name) => goalOf(known, name)) ?? known;
  const tallies = goals.map((goal): Tally => {
    return {
      ...goal,
      runs: 0,
      violatingSeeds: [],
      tested: Object.fromEntries((goal.cases ?? []).map((name) => [name, 0])),
      best: undefined,
    };
  });
  const steps = new Map<string, { sent: number; accepted: number }>();
  function count({ tested }: Tally, { results, cases = [] }: Evaluation): void {
    for (const name of cases) if (name in tested) tested[name] = (tested[name] ?? 0) + 1;
    for (const { kind, isAccepted } of results) {
      const { sent, accepted } = steps.get(kind) ?? { sent: 0, accepted: 0 };
      steps.set(kind, { sent: sent + 1, accepted: accepted + Number(isAccepted) });
    }
  }
  const startMs = processorMs();
  let [seed, saidMs] = [first, startMs];
  // Without --keep-going, a goal rests after its first violation.
  const open = (): Tally[] => tallies.filter(({ violatingSeeds }) => options.keepGoing || violatingSeeds.length === 0);
  const isDue = (): boolean => (lastsMs === undefined ? seed <= last : seed === first || processorMs() - startMs < lastsMs);
  for (; open().length > 0 && isDue(); seed = seedAfter(seedRanges, seed)) {
    for (const tally of open()) {
      const observe = (evaluation: Evaluation): void => count(tally, evaluation);
      const { best, runs } = await climb(tally.target, { goal: tally.name, seed, runsMax: profit.runsMax, observe });
      tally.runs += runs;
      if (tally.best === undefined || isWorse(best, tally.best)) tally.best = { ...best, seed };
      if (!best.isViolation) continue;
      tally.violatingSeeds.push(seed);
      const file = `profit-${tally.name}-${seed}.json`;
      writePlan(file, { goal: tally.name, revision, steps: [...best.plan] });
      say(describeAttempt(tally.target, `Seed ${seed} violates ${tally.name}`, best));
      say(`  replay: ${[runnable("sealstone simulate --profit"), ...moduleArguments(options), `--replay ${file}`].join(" ")}\n`);
    }
    if (processorMs() - saidMs < PROGRESS_EVERY_MS) continue;
    saidMs = processorMs();
    say(`Seeds ${describeSeeds(seedRanges, seed)} are done.`);
  }
  const [runs, processorSeconds] = [tallies.reduce((sum, each) => sum + each.runs, 0), Math.round((processorMs() - startMs) / 1_000)];
  const tried = [...steps].toSorted(([left], [right]) => (left < right ? -1 : 1));
  say(`Steps accepted: ${tried.map(([kind, { sent, accepted }]) => `${kind} ${accepted} of ${sent}`).join(", ")}.`);
  for (const tally of tallies) say(describeTally(tally));
  const violated = tallies.filter(({ violatingSeeds }) => violatingSeeds.length > 0).length;
  const done = `${runs} plans of seeds ${describeSeeds(seedRanges, seed - 1)} in ${processorSeconds} s of processor time`;
  const inconclusive = tallies.filter(isInconclusive).length;
  const verdicts = `${tallies.length - violated - inconclusive} held, ${violated} violated${inconclusive > 0 ? `, ${inconclusive} inconclusive` : ""}`;
  say(`${verdicts}; ${done}. The next seed is ${seed}.`);
  const results = tallies.map(({ target: _, ...tally }) => tally);
  const summary = { type: "profit", revision, runs, processorSeconds, nextSeed: seed, steps: Object.fromEntries(tried), goals: results };
  if (options.json) process.stdout.write(`${JSON.stringify(summary)}\n`);
  if (violated > 0) return EXIT_CODES.safety;
  return inconclusive > 0 ? INCONCLUSIVE_EXIT_CODE : EXIT_CODES.ok;
}

const isInconclusive = ({ violatingSeeds, tested }: Tally): boolean => violatingSeeds.length === 0 && Object.values(tested).includes(0);

const isWorse = (one: Evaluation, other: Evaluation): boolean =>
  one.isViolation === other.isViolation ? one.score > other.score : one.isViolation;

function goalOf(goals: readonly TargetGoal[], wanted: string): TargetGoal {
  const [goal, names] = [goals.find(({ name }) => name === wanted), goals.map(({ name }) => name)];
  if (goal !== undefined) return goal;
  throw new CommandFailure("usage", `the goal must be one of ${names.join(", ")}, not "${wanted}"${meantHint(wanted, names)}`);
}

function describeAttempt(target: SearchTarget, title: string, { plan, results, summary }: Attempt<unknown>): string {
  const lines = plan.map((step, at) => `  ${at + 1}. ${target.describe(step)}: ${results[at]?.text ?? "not reached"}`);
  return [`${title}: ${summary}`, ...lines].join("\n");
}

function describeTally(tally: Tally): string {
  const { name, about, runs, violatingSeeds, tested, best } = tally;
  const unbroken = isInconclusive(tally) ? "is inconclusive, since no plan has reached a case below; try more seeds" : "holds";
  return [
    `${name} (${about}) ${violatingSeeds.length === 0 ? unbroken : `is violated by seed ${violatingSeeds.join(", ")}`}`,
    `  best of ${runs} plans, score ${best?.score.toFixed(3)} in seed ${best?.seed}: ${best?.summary}`,
    ...Object.entries(tested).map(([what, plans]) => `  ${String(plans).padStart(6)} with ${what}`),
  ].join("\n");
}

function readPlan(file: string): z.infer<typeof planFile> {
  try {
    return planFile.parse(JSON.parse(readTextFileSync(file, "the file")));
  } catch (error) {
    const why = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
    throw new CommandFailure("usage", `--replay ${file} is no file of steps: ${why}`, { cause: error });
  }
}

/** One step a line, so that it is easy to edit. */
function writePlan(file: string, { goal, revision, steps }: z.infer<typeof planFile>): void {
  const lines = steps.map((step) => `  ${JSON.stringify(step)}`).join(",\n");
  try {
    writeFileSync(file, `{ "goal": "${goal}", "revision": ${revision}, "steps": [\n${lines}\n] }\n`);
  } catch (error) {
    throw new CommandFailure("environment", `cannot write ${file}: ${messageOf(error)}`, { cause: error });
  }
}
