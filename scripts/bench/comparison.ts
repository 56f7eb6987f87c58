/** The rows on which two commits are compared, the order of their runs, and the table of ratios. It starts no process. */

import { messageOf } from "../../command/failure.ts";
import type { TestnetSummary } from "./cluster.ts";
import { numberOf } from "./report.ts";

export interface Row<Summary = TestnetSummary> {
  readonly name: string;
  /** For a row that is no run of the testnet. */
  readonly about?: string;
  /** Arguments of the testnet or other run, the same for both sides. */
  readonly args: readonly string[];
  /** Further arguments of this checkout alone. */
  readonly ourArgs?: readonly string[];
  /** The first is the one that the row is for. A run that lacks it has failed. */
  readonly figures: readonly RowFigure<Summary>[];
}

interface RowFigure<Summary = TestnetSummary> {
  readonly name: string;
  /** Shown beside the ratio. */
  readonly note?: string;
  readonly read: (summary: Summary) => number | null | undefined;
  /** The value at which all of the offered load becomes final. */
  readonly offered?: number;
}

/** The median of some values, with the least and the greatest. */
export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

export interface ComparedFigure {
  readonly name: string;
  readonly note?: string;
  /** Null without any value. */
  readonly ours: Spread | null;
  readonly theirs: Spread | null;
  /** Ours over theirs within each pair of runs, so that a machine that slows down affects both alike. */
  readonly ratio: Spread | null;
  /** A side finalized nearly all that was offered, so it may be able to do more. */
  readonly isBoundByLoad: boolean;
}

export interface ComparedRow {
  readonly name: string;
  readonly about?: string;
  readonly args: readonly string[];
  readonly ourArgs?: readonly string[];
  /** The pairs that were completed. */
  readonly pairs: number;
  readonly figures: readonly ComparedFigure[];
  /** Why the row ended early. */
  readonly failure: string | undefined;
}

export interface Comparison {
  /** The name of the other side. */
  readonly against: string;
  readonly seconds: number;
  readonly rows: readonly ComparedRow[];
}

export interface Side<Summary = TestnetSummary> {
  readonly name: string;
  readonly run: (args: readonly string[]) => Promise<Summary>;
}

export interface Sides<Summary> {
  readonly ours: Side<Summary>;
  readonly theirs: Side<Summary>;
}

type Pair<Summary> = Record<keyof Sides<Summary>, Summary>;

const BOUND_BY_LOAD_PART = 0.95;
const MEDIAN: RowFigure = { name: "median, ms", read: ({ finalityMs }) => finalityMs.p50 };
const MEMORY: RowFigure = { name: "memory, MB", read: ({ memoryBytes }) => Math.max(...memoryBytes.map(({ last }) => last)) / 1e6 };

const rowOf = (name: string, args: string, figures: readonly RowFigure[]): Row => ({ name, args: args.split(" "), figures });

const TRANSFERS = rowOf("transfers", "--load 8000", [
  { name: "transfers/s", read: ({ txPerSecond }) => txPerSecond, offered: 8_000 },
  MEDIAN,
  MEMORY,
]);

export const ROWS: readonly Row[] = [
  rowOf("payloads", "--load 60000 --application null", [
    { name: "payloads/s", read: ({ txPerSecond }) => txPerSecond, offered: 60_000 },
    MEDIAN,
    MEMORY,
  ]),
  TRANSFERS,
  // This load has 16,384 senders, so none signs often enough for a table (ET2).
  rowOf("rare-keys", "--load 262144", [{ name: "transfers/s", read: ({ txPerSecond }) => txPerSecond }, MEMORY]),
  { ...TRANSFERS, name: "shared", ourArgs: ["--signatures", "shared"] },
  rowOf("operations", "--load 4000 --operations-per-transaction 64", [
    { name: "operations/s", read: ({ operationsPerSecond }) => operationsPerSecond, offered: 4_000 * 64 },
    MEDIAN,
    MEMORY,
  ]),
  rowOf("sealed", "--load 0 --sealed 500", [
    { name: "sealed/s", read: ({ sealed }) => sealed?.perSecond, offered: 500 },
    { ...MEDIAN, read: ({ sealed }) => sealed?.finalityMs.p50 },
    MEMORY,
  ]),
  rowOf("median-20", "--load 20", [MEDIAN, MEMORY]),
  rowOf("median-200", "--load 200", [MEDIAN, MEMORY]),
  rowOf("builders", "--load 200 --builders 2", [
    {
      name: "blocks by builders, %",
      read: ({ builders }) => (typeof builders?.builtShare === "number" ? 100 * builders.builtShare : null),
    },
    MEDIAN,
  ]),
];

/** Runs both sides `pairs` times, and each goes first in turn. A run that fails ends the row, which keeps its complete pairs. */
export async function compareRow<Summary>(
  row: Row<Summary>,
  { sides, pairs, say }: { readonly sides: Sides<Summary>; readonly pairs: number; readonly say: (line: string) => void },
): Promise<ComparedRow> {
  const { ourArgs = [] } = row;
  async function run(side: Side<Summary>): Promise<Summary> {
    try {
      const summary = await side.run([...row.args, ...(side === sides.ours ? ourArgs : [])]);
      const [first] = row.figures;
      const value = first?.read(summary);
      if (typeof value !== "number") throw new Error(`its summary has no value for "${first?.name}"`);
      say(`  ${side.name}: ${first?.name} ${numberOf(value)}`);
      return summary;
    } catch (cause) {
      throw new Error(`${side.name} cannot run this row: ${messageOf(cause)}`, { cause });
    }
  }
  const done: Pair<Summary>[] = [];
  let failure: string | undefined;
  try {
    while (done.length < pairs) {
      if (done.length % 2 === 0) done.push({ theirs: await run(sides.theirs), ours: await run(sides.ours) });
      else done.push({ ours: await run(sides.ours), theirs: await run(sides.theirs) });
    }
  } catch (error) {
    failure = messageOf(error);
  }
  const figures = done.length === 0 ? [] : row.figures.map((figure) => compareFigure(figure, done));
  return {
    name: row.name,
    ...(row.about && { about: row.about }),
    args: row.args,
    ...(row.ourArgs && { ourArgs }),
    pairs: done.length,
    figures,
    failure,
  };
}

export function describeComparison({ against, seconds, rows }: Comparison): string {
  return `this checkout against ${against}, in alternating runs of ${seconds} s: median (least to greatest)\n\n${describeRows(rows)}`;
}

export function describeRows(rows: readonly ComparedRow[]): string {
  const width = Math.max(22, ...rows.flatMap(({ figures }) => figures.map(({ name }) => name.length)));
  const line = (name: string, cells: readonly string[]): string =>
    `  ${name.padEnd(width)} ${cells.map((cell) => cell.padEnd(26)).join(" ")}`.trimEnd();
  const lines = [line("", ["this checkout", "the other", "ratio within a pair"])];
  for (const { name, about, args, ourArgs, pairs, figures, failure } of rows) {
    const own = ourArgs === undefined ? "" : `, in this checkout with ${ourArgs.join(about === undefined ? " " : "; ")}`;
    lines.push(`${name}: ${about ?? `testnet ${args.join(" ")}`}${own}; ${pairs} ${pairs === 1 ? "pair" : "pairs"}`);
    for (const { name, ours, theirs, ratio, isBoundByLoad, note: given = "" } of figures) {
      const note = isBoundByLoad ? "limited by the offered load" : given;
      lines.push(line(name, [...[ours, theirs, ratio].map(describeSpread), note]));
    }
    if (failure !== undefined) lines.push(`  failed: ${failure}`);
  }
  return lines.join("\n");
}

export function compareFigure<Summary>(figure: RowFigure<Summary>, pairs: readonly Pair<Summary>[]): ComparedFigure {
  const { name, note, read, offered = Number.POSITIVE_INFINITY } = figure;
  const valueIn = (summary: Summary): number => read(summary) ?? Number.NaN;
  const ours = spreadOf(pairs.map((pair) => valueIn(pair.ours)));
  const theirs = spreadOf(pairs.map((pair) => valueIn(pair.theirs)));
  const ratio = spreadOf(pairs.map((pair) => valueIn(pair.ours) / valueIn(pair.theirs)));
  return {
    name,
    ...(note && { note }),
    ours,
    theirs,
    ratio,
    isBoundByLoad: Math.max(ours?.max ?? 0, theirs?.max ?? 0) >= BOUND_BY_LOAD_PART * offered,
  };
}

/** Leaves out what is no finite number: a missing value, or a ratio to zero. */
function spreadOf(values: readonly number[]): Spread | null {
  const sorted = values.filter(Number.isFinite).sort((left, right) => left - right);
  if (sorted.length === 0) return null;
  const at = (index: number): number => sorted[index] as number;
  const last = sorted.length - 1;
  return { median: (at(Math.floor(last / 2)) + at(Math.ceil(last / 2))) / 2, min: at(0), max: at(last) };
}

function describeSpread(spread: Spread | null): string {
  if (spread === null) return "–";
  const { median, min, max } = spread;
  return min === max ? numberOf(median) : `${numberOf(median)} (${numberOf(min)} to ${numberOf(max)})`;
}
