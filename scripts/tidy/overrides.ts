/** Tests of timing use the shipped limits, since another value can hide a fault of the shipped one. A test that sets a time of a shipped
 *  table needs a row with its reason in test/README.md, and a row needs such a test. */

import ts from "typescript";
import { type Finding, lineOfNode, type Project, type SourceFile, walk } from "./project.ts";

const LIST = "test/README.md";
const RULE = "overridden-limit";
const TABLE = /(LIMITS|TIMES)$/;
const TIME = /Ms(Min|Max)?$/;
/** Functions take arguments of these names too, and those are a caller's choice. */
const ARGUMENTS = new Set(["deadlineMs", "pauseMs", "pauseMsMin", "pauseMsMax", "waitMsMax", "finalityMs", "payDelayMs"]);
const ROW = /^\| `([^`]+\.ts)` \|([^|]+)\| \S.* \|$/;

const isTest = ({ path }: SourceFile): boolean => /(^|\/)test\//.test(path);
/** The tables of the simulator hold a chain's parameters, which every chain chooses. */
const isOfNodeOrClient = ({ path }: SourceFile): boolean => !/(^|\/)(test|sim|chaos|simulator)\//.test(path);

export function checkOverrides({ sources, documents }: Pick<Project, "sources" | "documents">): Finding[] {
  const times = new Set(sources.filter(isOfNodeOrClient).flatMap(timesOfTables));
  const listed = new Map<string, number>();
  for (const [index, text] of (documents.find(({ path }) => path === LIST)?.lines ?? []).entries()) {
    const [, path, names = ""] = ROW.exec(text) ?? [];
    for (const name of names.match(/\w+/g) ?? []) listed.set(`${path} sets ${name}`, index + 1);
  }
  const stale = new Map(listed);
  const findings: Finding[] = [];
  for (const file of sources.filter(isTest)) {
    for (const field of fieldsIn(file.tree).filter(({ name }) => times.has(name.getText(file.tree)))) {
      const override = `${file.path} sets ${field.name.getText(file.tree)}`;
      stale.delete(override);
      const message = `${override}: use the shipped limit, or give the reason in ${LIST}`;
      if (!listed.has(override)) findings.push({ path: file.path, line: lineOfNode(file, field), rule: RULE, message });
    }
  }
  return [...findings, ...[...stale].map(([override, line]) => ({ path: LIST, line, rule: RULE, message: `no longer true: ${override}` }))];
}

function timesOfTables({ tree }: SourceFile): string[] {
  const constants = tree.statements.filter(ts.isVariableStatement).flatMap(({ declarationList }) => [...declarationList.declarations]);
  const fields = constants.filter(({ name }) => TABLE.test(name.getText(tree))).flatMap(fieldsIn);
  return fields.map(({ name }) => name.getText(tree)).filter((name) => TIME.test(name) && !ARGUMENTS.has(name));
}

/** The fields of all object literals. */
function fieldsIn(root: ts.Node): (ts.PropertyAssignment | ts.ShorthandPropertyAssignment)[] {
  const fields: ReturnType<typeof fieldsIn> = [];
  walk(root, (node) => {
    if (ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node)) fields.push(node);
  });
  return fields;
}
