/** CL51: "could not ask" is never "no". Only `client/http.ts` decides what a 404 means, and no failure becomes an empty list or `false`. */

import ts from "typescript";
import { type Finding, lineOfNode, type Project, type SourceFile, walk } from "./project.ts";

/** The code that asks nodes for a user. */
const ASKING = /^(exchange\/)?(client|replicate|integrations|cli|command\/sdk|modules\/\w+\/(client|commands))\//;
const EXEMPT = /^client\/http\.ts$/;

const BARE_NOT_FOUND = /(^|\.)(code [!=]== "notFound"|httpStatus [!=]== 404)$/;
const EMPTY = /^(\[\]|false|0n?)$/;

export function checkAbsence({ sources }: Pick<Project, "sources">): Finding[] {
  return sources.filter(({ path }) => ASKING.test(path) && !EXEMPT.test(path)).flatMap(findingsOf);
}

function findingsOf(file: SourceFile): Finding[] {
  const findings: Finding[] = [];
  const textOf = (node: ts.Node): string => node.getText(file.tree);
  const report = (node: ts.Node, message: string): void =>
    void findings.push({ path: file.path, line: lineOfNode(file, node), rule: "unknown-as-absent", message });
  walk(file.tree, (node) => {
    if (ts.isBinaryExpression(node) && BARE_NOT_FOUND.test(textOf(node)) && !ts.isBinaryExpression(node.right))
      report(node, "a 404 need not mean absence; ask isNotFound, lacksRoute, nodeLacks or isUnavailable of client/http.ts");
    if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression) || node.expression.name.text !== "catch") return;
    const [handler] = node.arguments;
    const isEmptied = handler !== undefined && ts.isArrowFunction(handler) && EMPTY.test(textOf(handler.body));
    if (isEmptied && /\b(read|rpc|client)\b/.test(textOf(node.expression)))
      report(node, "a failed read becomes an empty result; let it throw, or return a value that means unknown");
  });
  return findings;
}
