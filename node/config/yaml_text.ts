/** Parses YAML that people write, with limits on its size, depth and aliases, and finds the line of a value. */

import { CST, type Document, isAlias, isMap, isNode, isScalar, isSeq, Lexer, LineCounter, Parser, parseDocument, visit } from "yaml";
import { messageOf } from "../../command/failure.ts";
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
/** The library needs about 400 bytes for each word, sign and gap. A scenario with the most faults, 10,000, has 320,000. */
const LEXEMES_MAX = 400_000;
const PROBLEMS_MAX = 100;

/** YAML 1.2, in which a key stands once. With the schema `failsafe`, every scalar is the text that was written. */
export function readYaml(given: string, schema: "core" | "failsafe"): YamlText {
  // A lone carriage return ends a line in YAML, which the parser does not know.
  const text = given.replace(/\r\n?/g, "\n");
  const tooMuch = limitMistakeOf(text);
  if (tooMuch !== undefined) return { ok: false, mistakes: [tooMuch] };
  const lines = new LineCounter();
  const document = withoutStacks(() =>
    parseDocument(text, { version: "1.2", schema, uniqueKeys: false, lineCounter: lines, prettyErrors: false }),
  );
  const problems = [...document.errors, ...document.warnings].slice(0, PROBLEMS_MAX);
  const indentation = indentationMistakeOf(text, document);
  if (indentation !== undefined) return { ok: false, mistakes: [indentation] };
  if (problems.length > 0) {
    // The parser's errors follow from these, and one character can cause hundreds.
    const leftovers = leftoversOf(text);
    if (leftovers.length > 0) return { ok: false, mistakes: leftovers };
    const mistakes = problems.map(({ pos, message }) => {
      const { line, col } = lines.linePos(pos[0]);
      return { line, column: col, message: `not YAML: ${message}` };
    });
    return { ok: false, mistakes };
  }
  const ofNumbers = splitNumbersOf(text, document, lines);
  const mistakes = ofNumbers.length > 0 ? ofNumbers : keyAndAliasMistakesOf(document, lines);
  if (mistakes.length > 0) return { ok: false, mistakes };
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

/** One wrong indentation gives many errors, of which none names it. Tabs and other spaces may stand inside a text of several lines. */
function indentationMistakeOf(text: string, document: Document): YamlMistake | undefined {
  let hasIndentedKey = false;
  visit(document, {
    Scalar(role, { type, source = "" }) {
      hasIndentedKey ||= role === "key" && type === "PLAIN" && /^\s/.test(source);
    },
  });
  if (document.errors.length === 0 && !hasIndentedKey) return undefined;
  const hasTabs = document.errors.some(({ code }) => code === "TAB_AS_INDENT");
  const pattern = hasTabs ? /^ *\t\s*[^\s#]/ : /^ *[^\S \t\ufeff]/;
  const [line, ...more] = text.split("\n").flatMap((content, index) => (pattern.test(content) ? index + 1 : []));
  if (line === undefined) return undefined;
  const where = more.length === 0 ? "this line is" : `this line and ${more.length} more are`;
  return { line, message: `${where} indented with ${hasTabs ? "a tab" : "a no-break space or the like"}; YAML takes only plain spaces` };
}

/** In braces, `from: 5,000 USD` is the value 5 and a key "000 USD". */
function splitNumbersOf(text: string, document: Document, lines: LineCounter): readonly YamlMistake[] {
  const numbers = new Set<number>();
  visit(document, {
    Pair(_, { key, value }) {
      const [start = 0] = (isScalar(key) && key.range) || [];
      if (value === null && /^\d,\d/.test(text.slice(start - 2, start + 1))) numbers.add(lines.linePos(start).line);
    },
  });
  const message = "a comma ends a value in braces; write a number without one, as in 5000000 or 0.5";
  return [...numbers].map((line) => ({ line, message }));
}

/** The library names no repeated key, misses one that is an alias, and turns an alias inside its own anchor into an endless value. */
function keyAndAliasMistakesOf(document: Document, lines: LineCounter): readonly YamlMistake[] {
  const mistakes: YamlMistake[] = [];
  const anchors = new Map<string, unknown>();
  const keysByMap = new Map<unknown, Map<unknown, number>>();
  visit(document, {
    Node(role, node, ancestors) {
      const { line, col: column } = lines.linePos(node.range?.[0] ?? 0);
      const report = (message: string) => mistakes.push({ line, column, message });
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
      const meant = isAlias(node) ? anchors.get(node.source) : node;
      if (isAlias(node) && ancestors.some((each) => each === meant)) report(`the alias *${node.source} stands inside its own anchor`);
      if (role !== "key" || !isScalar(meant)) return;
      const keys = keysByMap.get(ancestors.at(-2)) ?? new Map<unknown, number>();
      const first = keys.get(meant.value);
      if (first !== undefined)
        report(`the key ${JSON.stringify(meant.value)} already stands in line ${first}; merge the two, or delete one`);
      keysByMap.set(ancestors.at(-2), keys.set(meant.value, first ?? line));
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

/** The library makes an Error for each mistake. In a file of another format, their stacks would fill the heap. */
function withoutStacks<Result>(run: () => Result): Result {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return run();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** The library recurses once per nesting level when it builds a document. Its parser is iterative, so it checks the limits first. */
function limitMistakeOf(text: string): YamlMistake | undefined {
  const lines = new LineCounter();
  lines.addNewLine(0);
  const parser = new Parser(lines.addNewLine);
  let count = 0;
  for (const lexeme of new Lexer().lex(text)) {
    if (++count > LEXEMES_MAX) return { message: `has more than ${LEXEMES_MAX} words, signs and gaps, which is the limit for YAML` };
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
