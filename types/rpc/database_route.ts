/** The route that gives an application's SQL database as a file, in parts (QL12). */

import type { Height } from "../ids.ts";
import type { ModuleApi } from "../modules/declaration.ts";
import { t } from "../schema/index.ts";
import { defineRoute, parameter } from "./route.ts";
import { HEIGHT_MAX } from "./values.ts";

export const PART_PAGES = 1_024;
/** A part begins with the height of its state, as a little-endian integer of this size. */
export const PART_HEAD_BYTES = 8;

export function databaseRouteOf({ name }: Pick<ModuleApi, "name">) {
  return defineRoute({
    method: "GET",
    path: `/v1/modules/${name}/database`,
    summary: `The SQLite file of ${name} in parts. Each is its height in 8 bytes, little-endian, and up to ${PART_PAGES} pages of 1 KiB`,
    parameters: {
      from: parameter(t.u32.describe("The first page of the part."), { default: 0 }),
      height: parameter(t.integer<Height>(0, HEIGHT_MAX).describe("With page 0 the lowest height, and later that of the first part."), {
        default: 0 as Height,
      }),
    },
    contentType: "application/octet-stream",
    response: t.string,
    errors: {
      moduleInactive: "the module is not active on this chain",
      notCertified: "no certified state has that height yet",
      notFound: "the node no longer keeps the state of that height",
      busy: "other exports are under way",
    },
  });
}
