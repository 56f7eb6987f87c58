/** The page of the package's exports: each function and constant, with the first sentence of its doc comment. */

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import ts from "typescript";
import { entryPoints } from "../project.ts";
import { code, pageOf, prose, requireDescriptions, sentence, table } from "./markdown.ts";

const INTRODUCTION = `These are the functions and constants that the package exports. Its type declarations have the full comments,
  arguments and types, which your editor shows. Most programs need only [\`createClient\`](../build/client.md).`;

export function sdkPage(): string {
  const entries = entryPoints().map(({ name, source }) => ({ specifier: `sealstone${name.slice(1)}`, values: [...exportsOf(source)] }));
  requireDescriptions(
    "exports",
    entries.flatMap(({ values }) => values),
  );
  const sections = entries.flatMap(({ specifier, values }) => {
    const rows = values
      .sort(([a], [b]) => (a.toLowerCase() < b.toLowerCase() ? -1 : 1))
      .map(([name, text]) => [code(name), sentence(text)]);
    return [`## ${specifier}`, table(["Export", "Description"], rows)];
  });
  return pageOf("SDK exports", "the package's entry points", [prose(INTRODUCTION), ...sections]);
}

/** The values that a file exports, with their summaries. It parses only the files that it is led to, without a type check. */
function exportsOf(path: string): Map<string, string> {
  const file = ts.createSourceFile(path, readFileSync(path, "utf8"), ts.ScriptTarget.Latest, true);
  const exported = new Map<string, string>();
  for (const statement of file.statements) {
    if (ts.isExportDeclaration(statement)) {
      for (const [name, text] of reexportsOf(statement, file)) exported.set(name, text);
    } else if (ts.canHaveModifiers(statement) && ts.getModifiers(statement)?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword)) {
      const name = valueNameOf(statement);
      // The comment of an overloaded function stands on its first signature.
      if (name !== undefined && !exported.has(name)) exported.set(name, summaryOf(statement));
    }
  }
  return exported;
}

function reexportsOf(statement: ts.ExportDeclaration, file: ts.SourceFile): [string, string][] {
  const { isTypeOnly, exportClause, moduleSpecifier } = statement;
  const from = (specifier: ts.Expression | undefined): Map<string, string> =>
    specifier !== undefined && ts.isStringLiteral(specifier) && specifier.text.startsWith(".")
      ? exportsOf(join(dirname(file.fileName), specifier.text))
      : new Map();
  if (isTypeOnly) return [];
  if (exportClause === undefined) return [...from(moduleSpecifier)];
  if (!ts.isNamedExports(exportClause)) return [[exportClause.name.text, summaryOf(statement)]];
  const values = exportClause.elements.filter((element) => !element.isTypeOnly);
  const source = from(values.length === 0 ? undefined : moduleSpecifier);
  return values.map(({ name, propertyName = name }) => [name.text, source.get(propertyName.text) ?? ""]);
}

function valueNameOf(statement: ts.Statement): string | undefined {
  if (ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement)) return statement.name?.text;
  return ts.isVariableStatement(statement) ? statement.declarationList.declarations[0]?.name.getText() : undefined;
}

/** The first sentence, without the ids of rules, which mean nothing to a user. */
function summaryOf(statement: ts.Statement): string {
  const comment = /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\n$/.exec(statement.getFullText().slice(0, statement.getLeadingTriviaWidth()))?.[1] ?? "";
  const text = comment.replace(/\s*\n\s*\*?\s*/g, " ").trim();
  const plain = text.replace(/^([A-Z]+\d+[, ]*)+: /, "").replace(/ \(([A-Z]+\d+(, )?)+\)/g, "");
  return /^.*?\.(?= [A-Z`]|$)/.exec(plain)?.[0] ?? plain;
}
