/** Turns what a handler has returned into the JSON of its declared shape: the output of a query, or a reply. */

import type { Shape } from "../schema/index.ts";
import type { QueryApi, Values } from "./declaration.ts";

/** Throws a TypeError that names the first field that does not fit. Writing trusts its value, so each field is read back. Each field
 *  explains itself, since its schema may be of another copy of the package. */
export function writeOutput(shape: Shape, output: Values): Values {
  const json: Record<string, unknown> = {};
  for (const [name, schema] of Object.entries(shape)) {
    let error: string | undefined;
    try {
      json[name] = output[name] === undefined ? undefined : schema.write(output[name]);
      error = schema.explain(json[name]);
    } catch (cause) {
      // MK8: a lack of stack or memory differs between nodes, so the kernel must see it.
      if (cause instanceof RangeError) throw cause;
      error = messageOf(cause);
    }
    if (error !== undefined) throw new TypeError(`${name}: ${error}`);
  }
  return json;
}

/** Undefined if the output of a query fits its declaration. */
export function findOutputError(query: QueryApi, output: Values | undefined): string | undefined {
  for (const [name, schema] of output === undefined ? [] : Object.entries(query.output)) {
    try {
      // `t.json` accepts values that JSON cannot carry.
      JSON.stringify(writeOutput({ [name]: schema }, output as Values));
    } catch (error) {
      const message = messageOf(error);
      return message.startsWith(`${name}: `) ? message : `${name}: ${message}`;
    }
  }
  return undefined;
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
