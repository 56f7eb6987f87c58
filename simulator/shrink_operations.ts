/** DB2 Shrinks the operations that led to an application's violation, on the ledger model alone. It removes operations and blocks, merges
 *  accounts and lowers numbers, as long as the same check is still violated. The result is a scenario that begins with them. */

import type { Violation } from "../chaos/checks/checker.ts";
import type { SimulatedModule } from "../chaos/module_sim.ts";
import { withChosen } from "../chaos/modules/choice.ts";
import {
  type Counterexample,
  describeCounterexample,
  fundedIn,
  type ListedOperation,
  operationsOf,
} from "../chaos/modules/counterexample.ts";
import { type DeclaredModule, findChosen } from "../chaos/modules/declared.ts";
import type { ModuleFinding } from "../chaos/modules/model_kernel.ts";
import { runListedChain, unwatched } from "../chaos/modules/probe_chain.ts";
import type { CounterexampleRequest } from "../chaos/replay/counterexample_process.ts";
import { askFreshProcess } from "../chaos/replay/fresh_process.ts";
import { scenario as buildScenario } from "../chaos/scenario/build.ts";
import type { ModulesPlan, Scenario } from "../chaos/scenario/manifest.ts";
import type { ModuleApi } from "../types/modules/declaration.ts";
import { minimizeList } from "./shrink_list.ts";

export interface ShrunkOperations {
  readonly scenario: Scenario;
  readonly counterexample: Counterexample;
  /** For people: the operations, and then the violation that they cause. */
  readonly lines: readonly string[];
  readonly runs: number;
  /** False if time ran out first. */
  readonly isMinimal: boolean;
}

interface Options {
  readonly modules: readonly SimulatedModule[];
  /** Called before each run. */
  readonly isTimeOver: () => boolean;
}

/** The candidates of `renumbered` grow with the third power of the operations. */
const RENUMBERED_MAX = 24;

/** Undefined if the violation names no operations, or they do not repeat it without the cluster. */
export function shrinkOperations(violation: Violation, { modules, isTimeOver }: Options): ShrunkOperations | undefined {
  const { invariant, counterexample: given } = violation;
  if (given === undefined) return undefined;
  const calm = withChosen(buildScenario("calm", { phases: { faultsMs: 1_000 } }).build(), { modules, chosen: [given.name] });
  const application = findChosen(modules, given) as DeclaredModule;
  const { api } = application.state;
  const search = new Search((candidate) => {
    const finding =
      invariant === "determinism" ? runFresh(application, candidate) : runListedChain(unwatched(application), candidate).kernel.finding;
    return finding?.invariant === invariant ? finding : undefined;
  }, isTimeOver);
  if (!search.findPrefix(given)) return undefined;
  search.keepSuspects();
  search.removeParts();
  // In a fresh process each run takes a second, and amounts seldom matter.
  while (invariant !== "determinism" && search.simplify(api)) search.removeParts();
  const { counterexample, detail } = search.smallest;
  return {
    scenario: { ...calm, modules: { ...(calm.modules as ModulesPlan), counterexample } },
    counterexample,
    lines: [...describeCounterexample(counterexample, api), detail.split("\n")[0] as string],
    runs: search.runs,
    isMinimal: !isTimeOver(),
  };
}

/** Earlier runs have changed the application's variables in this process. */
function runFresh(application: DeclaredModule, counterexample: Counterexample): ModuleFinding | undefined {
  const request: CounterexampleRequest = { file: application.file as string, counterexample };
  const result = askFreshProcess<ModuleFinding | undefined>("chaos/replay/counterexample_process.ts", request, {});
  return result.ok ? result.response : undefined;
}

interface Failing {
  readonly counterexample: Counterexample;
  readonly detail: string;
  readonly origin: ModuleFinding["origin"];
}

class Search {
  #smallest: Failing | undefined;
  readonly #tried = new Map<string, ModuleFinding | undefined>();
  readonly #run: (candidate: Counterexample) => ModuleFinding | undefined;
  readonly #isTimeOver: () => boolean;

  constructor(run: (candidate: Counterexample) => ModuleFinding | undefined, isTimeOver: () => boolean) {
    this.#run = run;
    this.#isTimeOver = isTimeOver;
  }

  /** Only after `findPrefix` has returned true. */
  get smallest(): Failing {
    return this.#smallest as Failing;
  }

  get runs(): number {
    return this.#tried.size;
  }

  /** Tries the first 1, 2, 4 … blocks. Returns false if not even all of them fail. */
  findPrefix(given: Counterexample): boolean {
    for (let length = 1; length < 2 * Math.max(1, given.blocks.length); length *= 2)
      if (this.#attempt({ ...given, blocks: given.blocks.slice(0, length) })) return true;
    return false;
  }

  /** Tries the operations at the violation's origin, and then those like them, which saves most runs. */
  keepSuspects(): void {
    const { counterexample, origin = { height: 0 } } = this.smallest;
    const suspects = (counterexample.blocks[origin.height - 1]?.operations ?? []).filter(
      ({ sender, operation }) => origin.operation === undefined || (sender === origin.sender && operation === origin.operation),
    );
    const tests = [
      (each: ListedOperation) => suspects.includes(each),
      (each: ListedOperation) => suspects.some(({ sender, operation }) => sender === each.sender && operation === each.operation),
    ];
    for (const isKept of tests) if (this.#attempt(mapOperations(counterexample, (each) => (isKept(each) ? [each] : [])))) return;
  }

  /** Later blocks move down to the heights of those that are removed. */
  removeParts(): void {
    const before = this.smallest.counterexample;
    const withOnly = (kept: ReadonlySet<ListedOperation>) => mapOperations(before, (each) => (kept.has(each) ? [each] : []));
    minimizeList(operationsOf(before), (kept) => this.#attempt(withOnly(new Set(kept))), this.#isTimeOver);
    const fewer = this.smallest.counterexample;
    minimizeList(fewer.blocks, (blocks) => this.#attempt({ ...fewer, blocks }), this.#isTimeOver);
  }

  /** Returns whether anything became simpler. */
  simplify(api: ModuleApi): boolean {
    for (const candidate of simplerThan(this.smallest.counterexample, api)) if (this.#attempt(candidate)) return true;
    return false;
  }

  #attempt(given: Counterexample): boolean {
    const text = JSON.stringify(given.blocks);
    const counterexample = { ...given, accounts: given.accounts.filter((account) => text.includes(account)) };
    if (!this.#tried.has(text) && !this.#isTimeOver()) this.#tried.set(text, this.#run(counterexample));
    const finding = this.#tried.get(text);
    if (finding !== undefined) this.#smallest = { counterexample, detail: finding.detail, origin: finding.origin };
    return finding !== undefined;
  }
}

/** Each has one account less, all its numbers at 1, one more of them, or fewer operations. */
function* simplerThan(given: Counterexample, api: ModuleApi): Generator<Counterexample> {
  const accounts = fundedIn(given).toSorted();
  for (const [at, gone] of accounts.entries()) {
    for (const kept of accounts.slice(0, at)) {
      const blocks = JSON.parse(JSON.stringify(given.blocks).replaceAll(gone, kept)) as Counterexample["blocks"];
      yield { ...given, blocks };
    }
  }
  const isLarge = (operation: ListedOperation, field: string): boolean =>
    isInteger(api, operation, field) && Number(operation.input[field]) > 1;
  const large = operationsOf(given).flatMap((operation) =>
    Object.keys(operation.input).flatMap((field) => (isLarge(operation, field) ? [{ operation, field }] : [])),
  );
  const lowered = (some: typeof large): Counterexample =>
    mapOperations(given, (operation) => {
      const fields = some.filter((each) => each.operation === operation).map(({ field }) => field);
      const ones = fields.map((field) => [field, typeof operation.input[field] === "number" ? 1 : "1"]);
      return [{ ...operation, input: { ...operation.input, ...Object.fromEntries(ones) } }];
    });
  if (large.length > 0) yield lowered(large);
  for (const one of large) yield lowered([one]);
  if (operationsOf(given).length <= RENUMBERED_MAX) yield* renumbered(given, api);
}

/** Operations that `removeParts` cannot take: two that undo each other, and one that uses up an id or a token. Without that one, the
 *  later operations must name a number that is one lower. */
function* renumbered(given: Counterexample, api: ModuleApi): Generator<Counterexample> {
  const all = operationsOf(given);
  for (const [at, first] of all.entries()) {
    const later = all.slice(at + 1);
    const numbers = later.flatMap(({ input }) =>
      Object.entries(input).filter(([, value]) => Number(value) > 1 && Number(value) <= all.length),
    );
    for (const second of [first, ...later]) {
      const fewer = mapOperations(given, (each) => (each === first || each === second ? [] : [each]));
      yield fewer;
      for (const [field, from] of numbers) {
        const lower = (value: unknown) => (typeof value === "number" ? value - 1 : String(Number(value) - 1));
        const isShifted = (each: ListedOperation) =>
          later.includes(each) &&
          isInteger(api, each, field) &&
          Number(each.input[field]) >= Number(from) &&
          Number(each.input[field]) <= all.length;
        yield mapOperations(fewer, (each) => [
          isShifted(each) ? { ...each, input: { ...each.input, [field]: lower(each.input[field]) } } : each,
        ]);
      }
    }
  }
}

const isInteger = (api: ModuleApi, { operation }: ListedOperation, field: string): boolean =>
  /^u\d+$/.test(api.operations[operation]?.fields[field]?.kind.type ?? "");

const mapOperations = (given: Counterexample, convert: (operation: ListedOperation) => readonly ListedOperation[]): Counterexample => ({
  ...given,
  blocks: given.blocks.map((block) => ({ ...block, operations: block.operations.flatMap(convert) })),
});
