/** DM6 Counts how often each operation of a declared module gave which result, and keeps what its handlers threw. A result is counted as the handler
 *  gave it, even if its linked chain or bundle is rolled back later. */

import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { IS_PACKAGE } from "../../command/module_file.ts";
import type { BlockChange, DefinedChaos } from "../../ledger/modules/chaos_definition.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { ModuleFailure } from "../../types/modules/event.ts";

export interface TallySummary {
  /** By operation, then by result. A name that begins with `SEARCH` has the results in the search (DM10). One that begins with
   *  `SOMETIMES` has the blocks that reached it, by "search" and "cluster" (DM12), and one with `QUERY` those after which it answered.
   *  One with `MIGRATION` has the chains that were migrated, or those with rows in that table (DM14). */
  readonly results: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** One entry for each handler and place in the code, with the first message from there. */
  readonly thrown: readonly Readonly<Thrown>[];
}

interface Thrown {
  readonly handler: string;
  count: number;
  readonly stack: string;
  /** The name of the result code, if the handler was aborted and did not throw. */
  readonly abortedWith?: string;
}

export interface Tally {
  /** Lists the module's operations even if none of them runs. */
  expect(api: ModuleApi): void;
  /** Lists the operation even if it does not run. */
  expectOperation(operation: string): void;
  isExpected(operation: string): boolean;
  addResult(operation: string, result: string): void;
  addThrow(handler: string, error: unknown): void;
  /** Adds a failure that a real ledger has reported. */
  addFailure(failure: ModuleFailure): void;
  /** DM14: what was counted for this module so far belongs to a version that is replaced, and says nothing about the next. */
  setAside(api: Pick<ModuleApi, "name" | "version">): void;
  /** Adds what another tally has counted, as that of one run on another thread. */
  add(other: TallySummary): void;
  summary(): TallySummary;
}

export const SEARCH = "(search) ";
export const SOMETIMES = "(sometimes) ";
export const QUERY = "(query) ";
export const MIGRATION = "(migration) ";

const THROWN_MAX = 32;
const MESSAGE_LENGTH_MAX = 500;

export function createTally(): Tally {
  const results = new Map<string, Map<string, number>>();
  const thrown = new Map<string, Thrown>();
  function countsOf(operation: string): Map<string, number> {
    if (!results.has(operation)) results.set(operation, new Map());
    return results.get(operation) as Map<string, number>;
  }
  function addThrow(handler: string, error: unknown, abortedWith?: string): void {
    const frames = handlerFramesOf(stackOf(error));
    const key = `${handler} ${frames[0]}`;
    const entry = thrown.get(key) ?? {
      handler,
      count: 0,
      stack: [headOf(error), ...frames].join("\n"),
      ...(abortedWith && { abortedWith }),
    };
    entry.count++;
    if (thrown.size < THROWN_MAX) thrown.set(key, entry);
  }
  return {
    expect({ name, operations }) {
      for (const operation of Object.keys(operations)) countsOf(`${name}.${operation}`);
    },
    expectOperation: (operation) => void countsOf(operation),
    isExpected: (operation) => results.has(operation),
    addResult(operation, result) {
      const counts = countsOf(operation);
      counts.set(result, (counts.get(result) ?? 0) + 1);
    },
    addThrow,
    addFailure({ module, handler, message, abort }) {
      addThrow(`${module}.${handler}`, Object.assign(new Error(message.split("\n")[0]), { stack: message }), abort?.result);
    },
    setAside: (api) => setAside(api, { results, thrown }),
    add(other) {
      for (const [operation, added] of Object.entries(other.results)) {
        const counts = countsOf(operation);
        for (const [result, count] of Object.entries(added)) counts.set(result, (counts.get(result) ?? 0) + count);
      }
      for (const entry of other.thrown) {
        const key = `${entry.handler} ${entry.stack.split("\n").find((line) => /^\s+at /.test(line))}`;
        const known = thrown.get(key);
        if (known !== undefined) known.count += entry.count;
        else if (thrown.size < THROWN_MAX) thrown.set(key, { ...entry });
      }
    },
    summary: () => ({
      results: Object.fromEntries(
        [...results].map(([name, counts]) => [name, Object.fromEntries([...counts].sort((a, b) => b[1] - a[1]))]),
      ),
      thrown: [...thrown.values()].map((entry) => ({ ...entry })),
    }),
  };
}

function setAside(
  { name, version }: Pick<ModuleApi, "name" | "version">,
  { results, thrown }: { readonly results: Map<string, Map<string, number>>; readonly thrown: Map<string, Thrown> },
): void {
  const prefix = `(version ${version}) `;
  for (const [row, counts] of [...results].filter(([each]) => each.startsWith(`${name}.`))) {
    if (counts.size > 0) results.set(`${prefix}${row}`, counts);
    results.delete(row);
  }
  for (const [key, entry] of [...thrown].filter(([each]) => each.startsWith(`${name}.`))) {
    thrown.set(`${prefix}${key}`, { ...entry, handler: `${prefix}${entry.handler}` });
    thrown.delete(key);
  }
}

interface Counted {
  readonly api: Pick<ModuleApi, "name" | "queries">;
  readonly chaos: DefinedChaos | undefined;
  readonly isReplaced?: boolean | undefined;
}

type Version = (Pick<Counted, "isReplaced"> & { readonly api: ModuleApi }) | undefined;

/** Call after each block, with the application's active version before and after it. */
export function noteUpgrade(tally: Tally | undefined, { before, after }: Readonly<Record<"before" | "after", Version>>): void {
  if (before?.isReplaced !== true || after === undefined || after.api === before.api) return;
  tally?.setAside(before.api);
  tally?.expect(after.api);
}

/** The names of a block's `sometimes` and queries. */
type Reached = Readonly<Record<"reached" | "answered", readonly string[]>>;

/** For each block of an application. It also lists the `sometimes` that the block has not reached, and the queries that have not answered. */
export function addReached(
  tally: Tally | undefined,
  { api, chaos, isReplaced }: Counted,
  { reached, answered }: Reached,
  where = "cluster",
): void {
  if (isReplaced === true) return;
  const add = (prefix: string, declared: object, found: readonly string[]): void => {
    for (const name of Object.keys(declared)) {
      const row = `${prefix}${api.name}.${name}`;
      if (found.includes(name)) tally?.addResult(row, where);
      else tally?.expectOperation(row);
    }
  };
  add(SOMETIMES, chaos?.sometimes ?? {}, reached);
  add(QUERY, api.queries, answered);
}

/** For each block of the search. */
export function addSearched(tally: Tally, application: Counted, block: Pick<BlockChange, "operations"> & Reached): void {
  for (const { operation, result } of block.operations) tally.addResult(`${SEARCH}${application.api.name}.${operation}`, result);
  addReached(tally, application, block, "search");
}

/** The message with the place in the user's code, and then that code's further frames. */
export const describeThrow = (error: unknown): string => withFrames(headOf(error), stackOf(error));

/** The same for a stack as text, as a ledger reports it. */
export const describeStack = (stack: string): string =>
  withFrames((stack.split(/\n\s+at /)[0] as string).slice(0, MESSAGE_LENGTH_MAX), stack);

/** Lines for people; none if no declared module ran. */
export function describeTally({ results, thrown }: TallySummary): readonly string[] {
  const names = Object.keys(results);
  if (names.length === 0) return [];
  const width = Math.max(...names.map((name) => name.length));
  const rankOf = (name: string): number => [SEARCH, SOMETIMES, QUERY, MIGRATION].findIndex((prefix) => name.startsWith(prefix));
  const sorted = Object.entries(results).toSorted(([left], [right]) => rankOf(left) - rankOf(right));
  const rows = sorted.map(([name, counts]) => {
    const listed = Object.entries(counts).map(([result, count]) => `${result} ${count}`);
    const isUntested = (!name.startsWith("(") || name.startsWith(SEARCH)) && listed.length > 0 && counts.ok === undefined;
    const none = name.startsWith(SOMETIMES) ? "never reached" : name.startsWith(QUERY) ? "never answered" : "never ran";
    return `  ${name.padEnd(width)}  ${listed.join(", ") || none}${isUntested ? " (never ok)" : ""}`;
  });
  const failures = thrown.map(
    ({ handler, count, stack }) =>
      `${handler} threw ${count === 1 ? "once" : `${count} times`} and was rolled back:\n${stack.replace(/^/gm, "  ")}`,
  );
  return ["Results of operations:", ...rows, ...failures];
}

const ROOT = dirname(dirname(import.meta.dirname));
/** A file of the package joins sources of several folders, and a user's module lies outside of it. */
const KERNEL_FOLDERS = (IS_PACKAGE ? [""] : ["chaos", "simulator", "ledger", "types", "exchange/types", "node/modules"]).map(
  (folder) => `${pathToFileURL(join(ROOT, folder)).href}/`,
);

const stackOf = (error: unknown): string => (error instanceof Error ? (error.stack ?? "") : "");

const headOf = (error: unknown): string =>
  (error instanceof Error ? `${error.name}: ${error.message}` : "a value that is no Error").slice(0, MESSAGE_LENGTH_MAX);

function withFrames(head: string, stack: string): string {
  const [first, ...further] = handlerFramesOf(stack);
  return [first === undefined ? head : `${head}, ${first.trim()}`, ...further].join("\n");
}

/** The frames of the module's own code, without those of the kernel's model above and below them. */
function handlerFramesOf(stack: string): readonly string[] {
  const frames = stack.split("\n").filter((line) => /^\s+at /.test(line));
  const isKernel = (frame: string): boolean => KERNEL_FOLDERS.some((folder) => frame.includes(folder)) && !frame.includes("/lockers/");
  const own = frames.slice(
    Math.max(
      0,
      frames.findIndex((frame) => !isKernel(frame)),
    ),
  );
  const end = own.findIndex(isKernel);
  return end > 0 ? own.slice(0, end) : own;
}
