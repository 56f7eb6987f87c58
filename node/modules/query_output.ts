/** Checks what the handler of a query has returned against the query's declared output. */

import { messageOf } from "../../command/failure.ts";
import type { QueryApi, Values } from "../../types/modules/declaration.ts";

/** Writing a response trusts its value, and a handler may return anything. Each field explains itself, since its schema may be of another copy of
 *  the package. */
export function findOutputError(query: QueryApi, output: Values | undefined): string | undefined {
  if (output === undefined) return undefined;
  for (const [name, schema] of Object.entries(query.output)) {
    try {
      const value = output[name];
      const json = value === undefined ? undefined : schema.write(value);
      const error = schema.explain(json);
      if (error !== undefined) return `${name}: ${error}`;
      // `t.json` accepts values that JSON cannot carry.
      JSON.stringify(json);
    } catch (error) {
      return `${name}: ${messageOf(error)}`;
    }
  }
  return undefined;
}
