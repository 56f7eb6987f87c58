/** DM15 Rewrites a module's JavaScript so that it reports its branches and comparisons, and otherwise acts as before. Each operand is still
 *  evaluated once and in its order, and each line keeps its number. */

import { type AnyNode, parse } from "acorn";
import { COMPARING_METHODS, type Operand, TRACE } from "./trace.ts";

export interface TracedSource {
  readonly source: string;
  /** Its numbers and texts. */
  readonly literals: readonly Operand[];
}

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** The global variable through which the rewritten code finds `TRACE`. */
export const TRACE_VARIABLE = "__sealstoneTrace";

/** Undefined unless it imports or exports, since it may then be CommonJS. Throws SyntaxError. */
export function traceSource(source: string): TracedSource | undefined {
  const program = parse(source, { ecmaVersion: "latest", sourceType: "module", preserveParens: true });
  if (!program.body.some(({ type }) => /^(Import|Export)/.test(type))) return undefined;
  const edits: Edit[] = [];
  const literals: Operand[] = [];
  const insert = (at: number, text: string): void => void edits.push({ start: at, end: at, text });

  function visit(node: AnyNode, isCondition: boolean): void {
    const comparing = node.type === "BinaryExpression" ? COMPARING_METHODS[node.operator] : undefined;
    const method = comparing ?? (isCondition ? "branch" : undefined);
    if (method !== undefined) insert(node.start, ` ${TRACE_VARIABLE}.${method}(${TRACE.addSite()}, (`);
    if (node.type === "Literal" && ["number", "bigint", "string"].includes(typeof node.value)) literals.push(node.value as Operand);
    for (const child of childrenOf(node)) {
      if (comparing !== undefined && node.type === "BinaryExpression" && child === node.right) {
        const lineEnds = source.slice(node.left.end, child.start).replace(/[^\n]/g, "");
        edits.push({ start: node.left.end, end: child.start, text: `), (${lineEnds}` });
      }
      visit(child, child === conditionOf(node));
    }
    if (method !== undefined) insert(node.end, "))");
  }

  visit(program, false);
  edits.sort((left, right) => left.start - right.start);
  const parts = edits.map(({ start, text }, at) => source.slice(edits[at - 1]?.end ?? 0, start) + text);
  return { source: parts.join("") + source.slice(edits.at(-1)?.end ?? 0), literals };
}

/** That of an `if`, a loop, a `case`, or one of `?:`, `&&`, `||` and `??`. */
const conditionOf = (node: AnyNode): unknown => (node.type === "LogicalExpression" ? node.left : "test" in node ? node.test : undefined);

/** The two sides of a shorthand such as `{ a = b < c }` overlap, but only one of them has anything to rewrite. */
const childrenOf = (node: AnyNode): readonly AnyNode[] =>
  Object.values(node)
    .flat()
    .filter((each): each is AnyNode => typeof each?.type === "string");
