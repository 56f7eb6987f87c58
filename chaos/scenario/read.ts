/** Parses scenario text, YAML or JSON, with one schema. It opens no files: the caller's `readText` supplies any latency matrix. */

import { readJson } from "../../node/config/json_text.ts";
import { readYaml, type YamlMistake } from "../../node/config/yaml_text.ts";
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

function parseYaml(text: string): Value {
  // Strict YAML 1.2: no implicit types beyond the core schema.
  const yaml = readYaml(text, "core");
  if (yaml.ok) return { ok: true, value: yaml.value };
  const placeOf = ({ line, column }: YamlMistake): string =>
    line === undefined ? "(file)" : `line ${line}${column === undefined ? "" : `, column ${column}`}`;
  return { ok: false, mistakes: yaml.mistakes.map((mistake) => ({ path: placeOf(mistake), message: mistake.message })) };
}

function parseJson(text: string): Value {
  const json = readJson(text);
  if (!json.ok) return refuse(`not JSON: ${json.message}`);
  const [repeated] = json.repeated;
  return repeated === undefined ? json : refuse(repeated);
}

const refuse = (message: string): Value => ({ ok: false, mistakes: [{ path: "(file)", message }] });
