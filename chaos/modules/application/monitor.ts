/** Follows the blocks of one version of an application, on the kernel's model or on a real ledger. DM6 No handler, hook or query throws,
 *  and no hook is aborted. DM12 Its properties hold for every block, and the blocks that reach a `sometimes` are counted. */

import type { BlockChange, DefinedChaos } from "../../../ledger/modules/chaos_definition.ts";
import type { QueryResult } from "../../../ledger/modules/reader.ts";
import type { Layout, ModuleApi, QueryApi, Values } from "../../../types/modules/declaration.ts";
import { findOutputError } from "../../../types/modules/output.ts";
import { describeInput, describeOperation } from "../counterexample.ts";
import { describeThrow } from "../tally.ts";
import { createQueryInputs, type Example, examplesOf, QUERY_INPUTS_MAX } from "./query_inputs.ts";
import { type CopiedState, copyOf, type Rows } from "./state.ts";

export interface MonitoredApplication {
  readonly api: ModuleApi;
  readonly chaos: DefinedChaos | undefined;
  /** DM14: the run upgrades from this version, so its mistakes are not reported. */
  readonly isReplaced?: boolean | undefined;
}

export interface MonitoredBlock extends Pick<BlockChange, "operations" | "events"> {
  readonly height: number;
  readonly timeMs: number;
  /** The first rows of each table after the block: at least `rowsMax` of them, if it has so many. */
  rows(rowsMax: number): Rows;
  query(name: string, input: Values): QueryResult;
}

export interface FollowedBlock extends Pick<BlockChange, "operations" | "events"> {
  readonly after: CopiedState;
  /** The names of the `sometimes` that it has reached. */
  readonly reached: readonly string[];
  /** The names of the queries that have answered one of their inputs. */
  readonly answered: readonly string[];
  /** The first query that failed or property that does not hold, as a message. */
  readonly finding: string | undefined;
}

/** `reason` is the name of a result code, such as "insufficientFunds". */
export type HookAbort = Readonly<Record<"hook" | "reason", string>>;

const THREW = "handlerFailed";
const SHOWN_MAX = 8;

export class ApplicationMonitor {
  readonly application: MonitoredApplication;
  readonly #queries: readonly { readonly query: QueryApi; readonly inputsOf: ReturnType<typeof createQueryInputs> }[];
  #before: CopiedState | undefined;

  constructor(application: MonitoredApplication) {
    this.application = application;
    const queries = application.isReplaced === true ? [] : Object.values(application.api.queries);
    this.#queries = queries.map((query) => ({ query, inputsOf: createQueryInputs(query) }));
  }

  /** Call it for genesis too. The first block has no state before it, so only the queries are checked there. */
  follow(block: MonitoredBlock): FollowedBlock {
    const { api, chaos: { properties = {}, sometimes = {} } = {} } = this.application;
    const { operations, events } = block;
    const needsAll = Object.keys({ ...properties, ...sometimes }).length > 0;
    const before = this.#before;
    const after = copyOf(api, { ...block, rows: block.rows(needsAll ? Number.POSITIVE_INFINITY : QUERY_INPUTS_MAX) });
    this.#before = after;
    const { answered, failure } = this.#callQueries(block, after);
    let finding = failure;
    const reached: string[] = [];
    if (before === undefined) return { operations, events, after, reached, answered, finding };
    const change = { before, after, operations, events };
    for (const [name, holds] of Object.entries(properties)) {
      const outcome = evaluate(holds, change);
      if (outcome !== true) finding ??= `the property ${api.name}.${name} does not hold: ${describeOutcome(outcome, "true")}`;
    }
    for (const [name, isReached] of Object.entries(sometimes)) {
      const outcome = evaluate(isReached, change);
      if (outcome === true) reached.push(name);
      else if (outcome !== false) finding ??= `sometimes.${name} of ${api.name} failed: ${describeOutcome(outcome, "true or false")}`;
    }
    return { operations, events, after, reached, answered, finding: finding && `${finding}${describeSucceeded(api, operations)}` };
  }

  #callQueries(block: MonitoredBlock, { rows }: CopiedState): Pick<FollowedBlock, "answered"> & { readonly failure?: string } {
    const answered: string[] = [];
    if (this.#queries.length === 0) return { answered };
    const { api } = this.application;
    const inputs = block.operations.map(({ operation, input }): Example => {
      return { fields: (api.operations[operation] as Layout).fields, values: input };
    });
    const examples = examplesOf(api, inputs, rows);
    for (const { query, inputsOf } of this.#queries) {
      for (const input of inputsOf(examples)) {
        const result = block.query(query.name, input);
        const error = describeFailure(query, result);
        if (error !== undefined) return { answered, failure: `the query ${api.name}.${query.name} ${describeInput(input)} ${error}` };
        if (result.ok && !answered.includes(query.name)) answered.push(query.name);
      }
    }
    return { answered };
  }
}

/** DM14: whether the failure of this handler or hook is one of a replaced version. If `activate` of the next one fails, that is active too. */
export const isExcused = (active: MonitoredApplication | undefined, handler: string): boolean =>
  active?.isReplaced === true && handler !== "activate";

/** `stack` is what `describeThrow` returns. `operations` are those of its block. */
export function describeHandlerThrow(
  api: ModuleApi,
  { handler, stack }: Readonly<Record<"handler" | "stack", string>>,
  operations: BlockChange["operations"],
): string {
  const failed = operations.find(({ operation, result }) => operation === handler && result === THREW);
  const call = failed === undefined ? "" : `\n  The operation: ${describeOperation({ ...failed, name: `${api.name}.${handler}` })}`;
  return `${api.name}.${handler} threw ${stack}${call}`;
}

/** DM6: an aborted hook has no receipt. The next block calls it on the same rows, so it may never get past them. */
export function describeHookAbort(api: ModuleApi, { hook, reason }: HookAbort): string {
  const advice = reason === "workExceeded" ? "Let it stop before work.left is used up" : "Check for that first, or pay with tryPay";
  return `${api.name}.${hook} was aborted with ${reason}, and all that it did was rolled back. ${advice}.`;
}

/** DB1: the operations of a block that took effect, each on a new line. */
export function describeSucceeded(api: Pick<ModuleApi, "name">, operations: BlockChange["operations"]): string {
  const lines = operations
    .filter(({ result }) => result === "ok")
    .map(({ operation, sender, input }) => describeOperation({ sender, name: `${api.name}.${operation}`, input }));
  if (lines.length === 0) return "\n  No operation of the application succeeded in that block.";
  const more = lines.length > SHOWN_MAX ? [`and ${lines.length - SHOWN_MAX} more`] : [];
  return ["\n  The operations that succeeded in that block:", ...lines.slice(0, SHOWN_MAX), ...more].join("\n    ");
}

/** A query that runs out of work has not thrown: its input may ask for too much. */
function describeFailure(query: QueryApi, result: QueryResult): string | undefined {
  if (!result.ok) return result.message === "workExceeded" ? undefined : `failed: ${result.message}`;
  const error = findOutputError(query, result.output);
  return error && `returned what its output does not declare: ${error}`;
}

function evaluate(check: (block: BlockChange) => unknown, change: BlockChange): unknown {
  try {
    return check(change);
  } catch (error) {
    return `it threw ${describeThrow(error)}`;
  }
}

const describeOutcome = (outcome: unknown, wanted: string): string =>
  typeof outcome === "string" ? outcome : `it returned ${outcome === false ? outcome : typeof outcome}, not ${wanted}`;
