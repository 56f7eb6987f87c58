/** A hook that polls a query of a declared module. */

import { objectOf } from "../json.ts";
import { useResponse } from "./explorer/use_response.ts";

const EVERY_MS = 1_000;

/** Reads the response to a query. Null if the query found nothing. */
export function outputOf<Output>(json: unknown, read: (output: unknown) => Output | undefined): Output | null | undefined {
  const output = objectOf(json)?.output;
  return output === null ? null : read(output);
}

/** `path` is the module and the query with its input, such as "margin/queries/health?owner=…"; undefined sends nothing. `read` checks the
 *  output, as `t.object(…).read` does. Returns undefined until the node has responded, and null if the query found nothing. */
export const useQuery = <Output>(node: string, path: string | undefined, read: (output: unknown) => Output | undefined) =>
  useResponse(path && `${node}/v1/modules/${path}`, (json) => outputOf(json, read), EVERY_MS);
