/** The fields that modules add to the responses of `/v1/status` and `/v1/accounts/:id`. */

import type { Route } from "../../types/rpc/route.ts";
import { type ObjectSchema, type Shape, t } from "../../types/schema/index.ts";

/** The route with more fields in its response. Its handler must supply them. */
export function withFields<R extends Route & { readonly response: Pick<ObjectSchema<Shape>, "shape"> }>(
  route: R,
  added: readonly (Shape | undefined)[],
): R {
  const { shape, jsonSchema } = route.response;
  return { ...route, response: t.object(Object.assign({}, shape, ...added)).named(String(jsonSchema.title)) };
}
