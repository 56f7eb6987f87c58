/** Reads the YAML of a venue file, or of a file with the same kinds of values (VF1), and gives each mistake its line (VF2). */

import type * as z from "zod";
import { readYaml } from "../../node/config/yaml_text.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { at, failureOf, KeyError, refuse } from "./mistakes.ts";

/** The methods throw CommandFailure "usage". */
export interface YamlDocument {
  readonly value: unknown;
  /** Reports all mistakes of form at once. */
  parse<Value>(schema: z.ZodType<Value>): Value;
  /** Runs `read`, and reports its KeyError with the line of its key. */
  locate<Value>(read: () => Value): Value;
}

/** `file` and `what` are for messages. Throws CommandFailure "usage". */
export function documentOf(text: string, { file, what }: { readonly file: string; readonly what?: string }): YamlDocument {
  const yaml = readYaml(text, "failsafe");
  if (!yaml.ok) throw failureOf(file, yaml.mistakes, what);
  const { value, lineOf } = yaml;
  function locate<Value>(read: () => Value): Value {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof KeyError)) throw error;
      throw failureOf(file, [{ line: lineOf(error.path), path: error.path, message: error.message }], what);
    }
  }
  function parse<Value>(schema: z.ZodType<Value>): Value {
    const parsed = locate(() => schema.safeParse(withEmptyObjects(value)));
    if (parsed.success) return parsed.data;
    const mistakes = parsed.error.issues.map((issue) => {
      const path = [...issue.path, ...(issue.code === "unrecognized_keys" ? issue.keys.slice(0, 1) : [])];
      return { line: lineOf(path), path, message: issue.message };
    });
    throw failureOf(file, mistakes, what);
  }
  return { value, parse, locate };
}

/** A key without a value, such as `guards:`, has all defaults. Where a number belongs it is a mistake, and never the default. */
function withEmptyObjects(value: unknown): unknown {
  if (value === null || value === "" || value === "~" || value === "null") return {};
  if (Array.isArray(value)) return value.map((item, index) => at([index], () => withEmptyObjects(item)));
  if (!isRecord(value)) return value;
  // zod would skip it in silence.
  if (Object.hasOwn(value, "__proto__")) refuse(["__proto__"], "unknown key");
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, at([key], () => withEmptyObjects(item))]));
}
