/** Searches for one planted bug: a child process runs case after case with the bug until an invariant is violated. PB5 A violation counts
 *  only if the same case passes in a process without the bug; otherwise the search continues after that case. No child outlives the run. */

import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { declaredOf } from "../../chaos/modules/declared.ts";
import type { CaseName, Finding } from "../../chaos/modules/mutation_hooks.ts";
import { CommandFailure } from "../../command/failure.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import type { Mutant } from "./mutant.ts";
import { type MutationEvent, type MutationOrder, parseMutationEvent } from "./protocol.ts";
import { PRELOAD, runMutantByTest } from "./test_run.ts";

export interface MutationResult {
  readonly mutant: Mutant;
  /** "untested": the bug's test never loaded its file, or ended early. */
  readonly outcome: "killed" | "survived" | "untested";
  /** CPU time until the bug was found or the search gave up, excluding control runs. */
  readonly seconds: number;
  /** Cases that were run with the bug. */
  readonly cases: number;
  readonly found: { readonly case: CaseName; readonly finding: Finding } | undefined;
  /** Cases that fail without the bug as well, and so prove nothing. */
  readonly unsound: readonly string[];
  /** The case that hung, if the process had to be killed. */
  readonly stuckIn: string | undefined;
}

export interface MutationRun {
  /** Rejects with CommandFailure "environment" when the bug does not fit the sources or the process cannot run. */
  search(mutant: Mutant, seconds: number): Promise<MutationResult>;
  /** Ends all processes at once. */
  endAll(): void;
}

/** A running case may exceed the time limit by this much. */
const GRACE_SECONDS = 60;
/** On a busy machine, one CPU second may take this many wall-clock seconds. */
const BUSY_FACTOR = 8;
/** A run makes much short-lived garbage. */
const V8_FLAGS = "--max-semi-space-size=16";
const STDERR_CHARACTERS_MAX = 4_000;

/** By class: the name prefix of the scenario at which the search starts. Other classes start with the first one. */
const BEGINNINGS: Readonly<Record<string, string>> = { sealing: "sealed", builders: "builders", epochs: "epochs", fastBlocks: "twins" };

interface Outcome {
  readonly event: Exclude<MutationEvent, { readonly type: "case" }> | undefined;
  /** The last case that was begun. */
  readonly last: CaseName | undefined;
  readonly seconds: number;
}

export function createMutationRun(modules: readonly SimulatedModule[]): MutationRun {
  const running = new Set<ChildProcess>();
  const controls = new Map<string, Promise<boolean>>();

  /** The control run: does the case pass without a bug? Cached per case. */
  function isSound(source: MutationOrder["source"], index: number): Promise<boolean> {
    const name = `${source} ${index}`;
    const known = controls.get(name);
    if (known !== undefined) return known;
    const asked = runMutations(running, { source, mutant: undefined, from: index, count: 1, seconds: GRACE_SECONDS }).then(
      ({ event }) => event?.type === "nothing",
    );
    controls.set(name, asked);
    return asked;
  }

  async function search(mutant: Mutant, seconds: number): Promise<MutationResult> {
    if (mutant.test !== undefined) return runMutantByTest(mutant, mutant.test, { running, controls });
    const unsound: string[] = [];
    let spent = 0;
    let cases = 0;
    const module = modules.findLast(({ name }) => name === mutant.class);
    const hasOwnCases = module !== undefined && (module.mutationCase !== undefined || declaredOf([module]).length > 0);
    const anywhere = BEGINNINGS[mutant.class] ?? 0;
    let isAlone = mutant.scenario !== undefined;
    for (let from: MutationOrder["from"] = mutant.scenario ?? anywhere; ;) {
      const count = isAlone ? 1 : Number.MAX_SAFE_INTEGER;
      const source = hasOwnCases && !isAlone ? mutant.class : undefined;
      const order: MutationOrder = { source, mutant, from, count, seconds: seconds - spent };
      const { event, last, seconds: taken } = await runMutations(running, order);
      spent += taken;
      cases += event?.cases ?? (last === undefined || typeof from === "string" ? 0 : last.index - from + 1);
      const ended = { mutant, seconds: spent, cases, unsound };
      if (event === undefined) return { ...ended, outcome: "survived", found: undefined, stuckIn: last?.name };
      if (isAlone && event.type === "nothing" && spent < seconds) {
        [isAlone, from] = [false, anywhere];
        continue;
      }
      if (event.type === "nothing") return { ...ended, outcome: "survived", found: undefined, stuckIn: undefined };
      if (await isSound(source, event.case.index)) return { ...ended, outcome: "killed", found: event, stuckIn: undefined };
      unsound.push(event.case.name);
      if (spent >= seconds) return { ...ended, outcome: "survived", found: undefined, stuckIn: undefined };
      from = isAlone ? anywhere : event.case.index + 1;
      isAlone = false;
    }
  }

  return {
    search,
    endAll() {
      for (const child of running) child.kill("SIGKILL");
    },
  };
}

/** Searches for one bug and ends whatever it started. */
export async function runMutant(mutant: Mutant, seconds: number, modules: readonly SimulatedModule[]): Promise<MutationResult> {
  const run = createMutationRun(modules);
  try {
    return await run.search(mutant, seconds);
  } finally {
    run.endAll();
  }
}

/** The command that runs a case with the bug, for people. */
export function replayCommand(mutant: Mutant, found: CaseName): string {
  const runtime = OWN_RUNTIME === "deno" ? "deno run -A --preload" : "node --import";
  const words = [`SEALSTONE_MUTANT=${mutant.name}`, runtime, PRELOAD, ...found.replay];
  return words.join(" ");
}

function runMutations(running: Set<ChildProcess>, order: MutationOrder): Promise<Outcome> {
  const script = join(PROJECT_ROOT, "scripts", "mutant_process.ts");
  const flags = OWN_RUNTIME === "deno" ? ["run", "-A", "--no-prompt", `--v8-flags=${V8_FLAGS}`] : [V8_FLAGS];
  const args = [...flags, script, JSON.stringify(order)];
  // Standard input stays open, so that its end tells the child that the parent is gone.
  const child = spawn(process.execPath, args, { cwd: PROJECT_ROOT, stdio: ["pipe", "pipe", "pipe"], windowsHide: true });
  running.add(child);
  child.stdin.on("error", () => undefined);
  let errors = "";
  child.stderr.setEncoding("utf8");
  child.stderr.on("data", (text: string) => {
    errors = (errors + text).slice(-STDERR_CHARACTERS_MAX);
  });
  let last: CaseName | undefined;
  let event: Outcome["event"];
  let isOverdue = false;
  createInterface({ input: child.stdout }).on("line", (line) => {
    const said = parseMutationEvent(line);
    if (said?.type === "case") last = said.case;
    else if (said !== undefined) event = said;
  });
  const deadline = setTimeout(
    () => {
      isOverdue = true;
      child.kill("SIGKILL");
    },
    (order.seconds * BUSY_FACTOR + GRACE_SECONDS) * 1_000,
  );
  return new Promise((resolve, reject) => {
    const finish = (why: string | undefined): void => {
      clearTimeout(deadline);
      running.delete(child);
      if (event !== undefined || isOverdue) resolve({ event, last, seconds: event?.seconds ?? order.seconds });
      else
        reject(
          new CommandFailure("environment", `the search for ${order.mutant?.name ?? "nothing"} ended ${why ?? "early"}: ${errors.trim()}`),
        );
    };
    child.once("error", (error) => finish(`before it began (${error.message})`));
    child.once("close", (code, signal) => finish(signal === null ? `with exit code ${code}` : `by ${signal}`));
  });
}
