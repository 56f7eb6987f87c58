/** X177: the search for a user's application. Its file exports `score`, and perhaps `setUp`. Steps are its operations, with inputs drawn
 *  from their field types, and waiting. */

import { z } from "zod";
import { createValueSampler } from "../../chaos/modules/random_values.ts";
import { WATCHDOG } from "../../chaos/modules/watchdog.ts";
import type { Stream } from "../../chaos/trace/streams.ts";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import { accountAt, openApplicationChain, type TestChain } from "../../ledger/modules/test_chain.ts";
import { loadApplication } from "../../node/modules/application_file.ts";
import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import type { Evaluation, Moves, SearchTarget, StepResult } from "./target.ts";

/** The search sends as the group. Its inputs also name the others, who act only in `setUp`. */
const GROUP = ["ada", "bob", "eve"] as const;
const NAMES = [...GROUP, "max", "zoe"];
const WAITS_MS = [1_000, 60_000, 3_600_000, 86_400_000, 30 * 86_400_000];
const WAIT_CHANCE = 0.15;

const stepSchema = z.union([
  z.strictObject({ as: z.enum(GROUP), operation: z.string(), input: z.record(z.string(), z.unknown()) }),
  z.strictObject({
    waitMs: z
      .int()
      .min(1)
      .max(2 ** 40),
  }),
]);
type Step = z.infer<typeof stepSchema>;

type Score = number | bigint;

interface Hooks {
  score(chain: TestChain): unknown;
  setUp(chain: TestChain): void;
}

/** Throws CommandFailure "usage". It and `evaluate` throw Hang if a call of the application never returns (DM13). */
export async function applicationTarget(path: string): Promise<SearchTarget<Step>> {
  const { api, file, exports, state: load } = await loadApplication(path, { observe: WATCHDOG.observer() });
  const { state } = await load();
  const fail = (message: string, cause?: unknown) => new CommandFailure("usage", `--application ${file}: ${message}`, { cause });
  const { score, setUp = () => undefined } = exports;
  if (typeof score !== "function") throw fail("--profit needs a score; write: export const score = (chain) => …");
  if (typeof setUp !== "function") throw fail("setUp must be a function of the chain");
  if (Object.keys(api.operations).length === 0) throw fail("it has no operation to search with");
  const hooks = { score, setUp } as Hooks;

  function scoreOf(chain: TestChain): Score {
    const value = own("score", () => hooks.score(chain));
    if ((typeof value === "number" || typeof value === "bigint") && Number.isFinite(Number(value))) return value;
    throw fail(`score must return a finite number or a bigint, not ${String(value)}`);
  }

  function own<Result>(name: keyof Hooks, call: () => Result): Result {
    try {
      return call();
    } catch (error) {
      throw fail(`${name} failed: ${messageOf(error)}`, error);
    }
  }

  function open(): TestChain {
    const chain = openChain(state);
    own("setUp", () => hooks.setUp(chain));
    return chain;
  }

  function evaluate(plan: readonly Step[]): Evaluation {
    const [chain, results] = [open(), [] as StepResult[]];
    try {
      for (const step of plan) results.push(run(chain, api, step));
    } catch (error) {
      return { score: Number.MAX_SAFE_INTEGER, isViolation: true, summary: messageOf(error), results };
    }
    const rise = riseOf({ from: firstScore, to: scoreOf(chain) });
    return { score: rise, isViolation: rise > 0, summary: `the score ${rise < 0 ? "falls" : "rises"} by ${Math.abs(rise)}`, results };
  }

  const first = watched(open);
  const firstScore = watched(() => scoreOf(first));
  return {
    goals: [{ name: "score", about: `no steps of ${GROUP.join(", ")} raise it` }],
    movesOf: (_, stream) => movesOf(api, stream, first),
    evaluate: (_, plan) => watched(() => evaluate(plan)),
    simpler: () => [],
    describe: (step) => ("waitMs" in step ? `${step.waitMs} ms pass` : `${step.as} sends ${step.operation} ${withNames(step.input)}`),
    mistakeOf: (step) => mistakeOf(api, step),
  };
}

const watched = <Result>(act: () => Result): Result => WATCHDOG.repeating(() => WATCHDOG.watch(act));

/** Bigints are subtracted first, since rounding a score above 2^53 would hide a small rise. */
function riseOf({ from, to }: { readonly from: Score; readonly to: Score }): number {
  return typeof from === "bigint" && typeof to === "bigint" ? Number(to - from) : Number(to) - Number(from);
}

function openChain(state: ModuleState): TestChain {
  const chain = openApplicationChain(state);
  for (const name of NAMES) chain.account(name);
  return chain;
}

function run(chain: TestChain, api: ModuleApi, step: Step): StepResult {
  if ("waitMs" in step) {
    chain.advance(step.waitMs);
    return { kind: "wait", isAccepted: true, text: "ok" };
  }
  const { fields } = api.operations[step.operation] as Layout;
  const input = Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, field.read(step.input[name])]));
  const text = chain.as(step.as)[step.operation]?.(input as Values) ?? "";
  return { kind: step.operation, isAccepted: text === "ok", text };
}

function movesOf(api: ModuleApi, stream: Stream, { height, timeMs }: TestChain): Moves<Step> {
  const sampleValues = createValueSampler({ stream, accounts: NAMES.map((_, at) => accountAt(at)), now: () => ({ height, timeMs }) });
  function sampleInput(layout: Layout, sender: string): Record<string, unknown> {
    const values = sampleValues(layout, sender);
    return Object.fromEntries(Object.entries(layout.fields).map(([name, field]) => [name, field.write(values[name])]));
  }
  function sampleStep(): Step {
    if (stream.chance(WAIT_CHANCE)) return { waitMs: stream.pick(WAITS_MS) };
    const [as, layout] = [stream.pick(GROUP), stream.pick(Object.values(api.operations))];
    return { as, operation: layout.name, input: sampleInput(layout, as) };
  }
  return {
    firstPlans: 64,
    sampleStep,
    samplePlan: () => Array.from({ length: stream.between(2, 10) }, sampleStep),
    vary(plan, at) {
      const step = plan[at] as Step;
      if ("waitMs" in step) return plan.with(at, sampleStep());
      const name = stream.pick([undefined, ...Object.keys(step.input)]);
      if (name === undefined) return plan.with(at, { ...step, as: stream.pick(GROUP) });
      const drawn = sampleInput(api.operations[step.operation] as Layout, step.as);
      return plan.with(at, { ...step, input: { ...step.input, [name]: drawn[name] } });
    },
  };
}

function mistakeOf(api: ModuleApi, given: unknown): string | undefined {
  const { data: step } = stepSchema.safeParse(given);
  if (step === undefined) return `expected { "as": "${GROUP.join("|")}", "operation": …, "input": { … } } or { "waitMs": … }`;
  if ("waitMs" in step) return undefined;
  if (!Object.hasOwn(api.operations, step.operation)) return `${api.name} has no operation "${step.operation}"`;
  const fields = Object.entries((api.operations[step.operation] as Layout).fields);
  const [name, field] = fields.find(([key, each]) => each.explain(step.input[key]) !== undefined) ?? [];
  return name && `${name}: ${field?.explain(step.input[name])}`;
}

const withNames = (input: unknown): string => NAMES.reduce((text, name, at) => text.replaceAll(accountAt(at), name), JSON.stringify(input));
