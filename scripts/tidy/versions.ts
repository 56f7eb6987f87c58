/** Live code asks for a rule by its name. Only the tables of names compare a version, rules, a revision or a format with a number. */

import ts from "typescript";
import { type Finding, lineOfNode, type Project, type SourceFile, walk } from "./project.ts";

const TABLES = [
  /^types\/(revisions|protocol_rules|markets\/versions|modules\/version_numbers)\.ts$/,
  /^(exchange\/)?(modules|integrations)\/\w+\/versions\.ts$/,
];
/** Tests and earlier rules, and the models and checks that must not share a table with the code that they check. */
const NOT_LIVE = [/(^|\/)(test|sim|earlier)\//, /^simulator\//, /^chaos\/(checks|modules|workload)\//];
/** Here a version selects no rule: it is a codec's byte, or it counts the states of a channel. */
const OTHER_MEANINGS = [/^types\/codec\.ts$/, /^exchange\/modules\/channels\/crypto\/channel_state\.ts$/];
const EXEMPT = [...TABLES, ...NOT_LIVE, ...OTHER_MEANINGS];

const COMPARISON = /^([<>]=?|[!=]==?)$/;
/** Such as `version`, `marginVersion`, `versionOf` and `revisionOfEntry`. */
const VERSION_NAME = /(^#?(version|rules|revision|format)|Version|Rules|Revision|Format)(Of([A-Z]\w*)?)?$/;

export function checkVersions({ sources }: Pick<Project, "sources">): Finding[] {
  return sources.filter(({ path }) => !EXEMPT.some((pattern) => pattern.test(path))).flatMap(findingsOf);
}

function findingsOf(file: SourceFile): Finding[] {
  const findings: Finding[] = [];
  const message = "ask for the rule by its name, from a table that docs/contributing/rules.md lists";
  walk(file.tree, (node) => {
    if (comparesVersion(node)) findings.push({ path: file.path, line: lineOfNode(file, node), rule: "unnamed-version", message });
  });
  return findings;
}

function comparesVersion(node: ts.Node): boolean {
  if (ts.isSwitchStatement(node))
    return isVersion(node.expression) && node.caseBlock.clauses.some((each) => ts.isCaseClause(each) && isNumber(each.expression));
  if (!ts.isBinaryExpression(node) || !COMPARISON.test(ts.tokenToString(node.operatorToken.kind) ?? "")) return false;
  return (isNumber(node.right) && isVersion(node.left)) || (isNumber(node.left) && isVersion(node.right));
}

const isNumber = (node: ts.Node): boolean => ts.isNumericLiteral(node) || ts.isBigIntLiteral(node);

function isVersion(node: ts.Node): boolean {
  if (ts.isMemberName(node)) return VERSION_NAME.test(node.text);
  if (ts.isPropertyAccessExpression(node)) return isVersion(node.name);
  if (ts.isBinaryExpression(node))
    return node.operatorToken.kind === ts.SyntaxKind.QuestionQuestionToken && (isVersion(node.left) || isVersion(node.right));
  const isWrapper =
    ts.isParenthesizedExpression(node) || ts.isAwaitExpression(node) || ts.isAsExpression(node) || ts.isCallExpression(node);
  return isWrapper && isVersion(node.expression);
}
