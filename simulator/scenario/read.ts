/** Parses scenario text, YAML or JSON, with one schema. It opens no files: the caller's `readText` supplies any latency matrix. */

import { CST, Lexer, LineCounter, Parser, parseDocument } from "yaml";
import { messageOf } from "../../node/command/failure.ts";
import { DEPTH_MAX, readJson } from "../../node/config/json_text.ts";
import type { Mistake } from "./check.ts";
import type { TextReader } from "./latency.ts";
import { type ParsedScenario, parseScenario } from "./schema.ts";

export type ScenarioFormat = "yaml" | "json";

/** Parses `text` and reports all errors of the first failing stage: syntax, shape, or cross-field validation. */
export function readScenario(
  text: string,
  { format, readText }: { readonly format: ScenarioFormat; readonly readText?: TextReader },
): ParsedScenario {
  const value = readValue(text, format);
  return value.ok ? parseScenario(value.value, readText) : value;
}

export type Value = { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly mistakes: readonly Mistake[] };

/** Parses the text without applying the schema. */
export function readValue(text: string, format: ScenarioFormat): Value {
  return format === "json" ? parseJson(text) : parseYaml(text);
}

/** The format for a file's extension; undefined if it is unsupported. */
export function formatOf(path: string): ScenarioFormat | undefined {
  const name = path.toLowerCase();
  if (name.endsWith(".json")) return "json";
  return name.endsWith(".yaml") || name.endsWith(".yml") ? "yaml" : undefined;
}

/** One line for each mistake. */
export function mistakesText(mistakes: readonly Mistake[]): string {
  return mistakes.map(({ path, message }) => `${path}: ${message}`).join("\n");
}

/** Aliases let a small text stand for a huge value; scenarios have no use for more. */
const ALIASES_MAX = 100;

function parseYaml(given: string): Value {
  // A lone carriage return ends a line in YAML, which the parser does not know.
  const text = given.replace(/\r\n?/g, "\n");
  const tooDeep = nestingMistakeOf(text);
  if (tooDeep !== undefined) return { ok: false, mistakes: [tooDeep] };
  const lines = new LineCounter();
  // Strict YAML 1.2: no implicit types beyond the core schema, and a key stands once.
  const document = parseDocument(text, { version: "1.2", schema: "core", uniqueKeys: true, lineCounter: lines, prettyErrors: false });
  const problems = [...document.errors, ...document.warnings];
  if (problems.length > 0) {
    const mistakes = problems.map(({ pos, message }) => {
      const { line, col } = lines.linePos(pos[0]);
      return { path: `line ${line}, column ${col}`, message: `not YAML: ${message}` };
    });
    return { ok: false, mistakes: [...leftoversOf(text), ...mistakes] };
  }
  try {
    return { ok: true, value: document.toJS({ maxAliasCount: ALIASES_MAX }) };
  } catch (error) {
    return refuse(`not YAML that can be read: ${messageOf(error)}`);
  }
}

/** The library recurses once per nesting level when it builds a document. Its parser is iterative, so it checks the depth first. */
function nestingMistakeOf(text: string): Mistake | undefined {
  const lines = new LineCounter();
  lines.addNewLine(0);
  const parser = new Parser(lines.addNewLine);
  for (const lexeme of new Lexer().lex(text)) {
    const { line, col } = lines.linePos(parser.offset);
    Array.from(parser.next(lexeme));
    if (parser.stack.length > DEPTH_MAX && parser.stack.filter(CST.isCollection).length > DEPTH_MAX)
      return { path: `line ${line}, column ${col}`, message: `lists and objects go ${DEPTH_MAX} deep at most` };
  }
  return undefined;
}

/** Detects artefacts of copying from a web page, which would otherwise give misleading errors. */
function leftoversOf(text: string): readonly Mistake[] {
  return text.split("\n").flatMap((line, index) => {
    const path = `line ${index + 1}`;
    if (line.startsWith("```")) return [{ path, message: "``` belongs to the page that this was copied from; remove the line" }];
    return /^[^"'#]*:\u00a0/.test(line) ? [{ path, message: "a no-break space follows the colon; type a space there" }] : [];
  });
}

function parseJson(text: string): Value {
  const json = readJson(text);
  if (!json.ok) return refuse(`not JSON: ${json.message}`);
  const [repeated] = json.repeated;
  return repeated === undefined ? json : refuse(repeated);
}

const refuse = (message: string): Value => ({ ok: false, mistakes: [{ path: "(file)", message }] });
