/** Rules of style: a comment says more than a rule's number, and no object literal is spread to save lines. */

import ts from "typescript";
import { type Comment, type Finding, lineOf, lineOfNode, type SourceFile, walk } from "./project.ts";

const RULE_ID = /\b[A-Z]{1,3}\d+[a-z]?\b/g;
/** Words that only join or introduce the ids of rules. */
const FILLER = /\b(and|or|to|see|rules?)\b/gi;

export function checkRuleComments(file: SourceFile, comments: readonly Comment[]): Finding[] {
  const message = "the comment is only a rule's number; say in a sentence what the rule means here";
  return comments
    .filter(({ text, position }) => isOnlyRuleIds(text) && !continuesLineComment(file, position))
    .map(({ position }) => ({ path: file.path, line: lineOf(file, position), rule: "number-comment", message }));
}

function isOnlyRuleIds(comment: string): boolean {
  const rest = comment.replace(RULE_ID, "");
  return rest !== comment && /^[\s/*.,:;()–-]*$/.test(rest.replace(FILLER, ""));
}

/** A sentence may wrap so that its last line has only the citation. */
function continuesLineComment({ text }: SourceFile, position: number): boolean {
  return /\n *\/\/.*\r?\n *\/\/$/.test(text.slice(0, position + 2));
}

export function checkSpreads(file: SourceFile): Finding[] {
  const findings: Finding[] = [];
  const message = "an object literal is spread; write its fields out, and split what then gets too long";
  walk(file.tree, (node) => {
    if (!ts.isSpreadAssignment(node) && !ts.isJsxSpreadAttribute(node)) return;
    if (isObjectLiteral(node.expression)) findings.push({ path: file.path, line: lineOfNode(file, node), rule: "literal-spread", message });
  });
  return findings;
}

function isObjectLiteral(node: ts.Expression): boolean {
  return ts.isParenthesizedExpression(node) ? isObjectLiteral(node.expression) : ts.isObjectLiteralExpression(node);
}
