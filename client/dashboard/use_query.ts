/** A hook that polls a query of a declared module. */

import { objectOf } from "../json.ts";
import { useResponse } from "./explorer/use_response.ts";

const EVERY_MS = 1_000;

/** `path` is the module and the query with its input, such as "margin/queries/health?owner=…"; undefined sends nothing. `read` checks the
 *  output, as `t.object(…).read` does. Returns undefined while loading, and null if the query found nothing or the node does not respond. */
export const useQuery = <Output>(node: string, path: string | undefined, read: (output: unknown) => Output | undefined) =>
  useResponse(path && `${node}/v1/modules/${path}`, (json) => read(objectOf(json)?.output), EVERY_MS);
