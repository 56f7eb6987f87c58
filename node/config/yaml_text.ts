/** Parses YAML that people write, with limits on its depth and aliases, and finds the line of a value. */

import { CST, type Document, isAlias, isMap, isNode, isScalar, isSeq, Lexer, LineCounter, Parser, parseDocument, visit } from "yaml";
import { messageOf } from "../command/failure.ts";
import { DEPTH_MAX } from "./json_text.ts";

export interface YamlMistake {
  readonly line?: number;
  readonly column?: number;
  readonly message: string;
}

export type YamlText =
  /** `lineOf` gives the line of the deepest key or item of the path that the text has. */
  | { readonly ok: true; readonly value: unknown; readonly lineOf: (path: readonly PropertyKey[]) => number | undefined }
  | { readonly ok: false; readonly mistakes: readonly YamlMistake[] };

/** Aliases let a small text stand for a huge value; our files have no use for more. */
const ALIASES_MAX = 100;

/** YAML 1.2, in which a key stands once. With the schema `failsafe`, every scalar is the text that was written. */
export function readYaml(given: string, schema: "core" | "failsafe"): YamlText {
  // A lone carriage return ends a line in YAML, which the parser does not know.
  const text = given.replace(/\r\n?/g, "\n");
  const tooDeep = nestingMistakeOf(text);
  if (tooDeep !== undefined) return { ok: false, mistakes: [tooDeep] };
  const lines = new LineCounter();
  const document = parseDocument(text, { version: "1.2", schema, uniqueKeys: true, lineCounter: lines, prettyErrors: false });
  const problems = [...document.errors, ...document.warnings];
  if (problems.length > 0) {
    const mistakes = problems.map(({ pos, message }) => {
      const { line, col } = lines.linePos(pos[0]);
      return { line, column: col, message: `not YAML: ${message}` };
    });
    return { ok: false, mistakes: [...leftoversOf(text), ...mistakes] };
  }
  const ofAliases = aliasMistakesOf(document, lines);
  if (ofAliases.length > 0) return { ok: false, mistakes: ofAliases };
  function lineOf(path: readonly PropertyKey[]): number | undefined {
    const offset = offsetOf(document.contents, path);
    return offset === undefined ? undefined : lines.linePos(offset).line;
  }
  try {
    return { ok: true, value: document.toJS({ maxAliasCount: ALIASES_MAX }), lineOf };
  } catch (error) {
    return { ok: false, mistakes: [{ message: `not YAML that can be read: ${messageOf(error)}` }] };
  }
}

/** The library takes an alias as a second key of the same name, and turns one inside its own anchor into an endless value. */
function aliasMistakesOf(document: Document, lines: LineCounter): readonly YamlMistake[] {
  const mistakes: YamlMistake[] = [];
  const anchors = new Map<string, unknown>();
  const keysByMap = new Map<unknown, Set<unknown>>();
  visit(document, {
    Node(role, node, ancestors) {
      const report = (message: string) => mistakes.push({ line: lines.linePos(node.range?.[0] ?? 0).line, message });
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
      const meant = isAlias(node) ? anchors.get(node.source) : node;
      if (isAlias(node) && ancestors.some((each) => each === meant)) report(`the alias *${node.source} stands inside its own anchor`);
      if (role !== "key" || !isScalar(meant)) return;
      const keys = keysByMap.get(ancestors.at(-2)) ?? new Set();
      if (keys.has(meant.value)) report("not YAML: Map keys must be unique");
      keysByMap.set(ancestors.at(-2), keys.add(meant.value));
    },
  });
  return mistakes;
}

function offsetOf(parent: unknown, [step, ...rest]: readonly PropertyKey[]): number | undefined {
  const pair = isMap(parent) ? parent.items.find(({ key }) => isScalar(key) && key.value === step) : undefined;
  const item = isSeq(parent) && typeof step === "number" ? parent.items[step] : undefined;
  const start = pair?.key ?? item;
  return isNode(start) ? (offsetOf(pair?.value ?? item, rest) ?? start.range?.[0]) : undefined;
}

/** The library recurses once per nesting level when it builds a document. Its parser is iterative, so it checks the depth first. */
function nestingMistakeOf(text: string): YamlMistake | undefined {
  const lines = new LineCounter();
  lines.addNewLine(0);
  const parser = new Parser(lines.addNewLine);
  for (const lexeme of new Lexer().lex(text)) {
    const { line, col } = lines.linePos(parser.offset);
    Array.from(parser.next(lexeme));
    if (parser.stack.length > DEPTH_MAX && parser.stack.filter(CST.isCollection).length > DEPTH_MAX)
      return { line, column: col, message: `lists and objects go ${DEPTH_MAX} deep at most` };
  }
  return undefined;
}

/** Detects artefacts of copying from a web page, which would otherwise give misleading errors. */
function leftoversOf(text: string): readonly YamlMistake[] {
  return text.split("\n").flatMap((content, index) => {
    const line = index + 1;
    if (content.startsWith("```")) return [{ line, message: "``` belongs to the page that this was copied from; remove the line" }];
    return /^[^"'#]*:\u00a0/.test(content) ? [{ line, message: "a no-break space follows the colon; type a space there" }] : [];
  });
}
