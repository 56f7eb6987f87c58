/** The route for the pages that hold a few rows of an SQL table. Its response has no rows, since the client reads them from the pages. */

import type { ModuleApi } from "../modules/declaration.ts";
import { t } from "../schema/index.ts";
import { pageProof } from "./query_proof_route.ts";
import { defineRoute, parameter } from "./route.ts";
import { fast } from "./values.ts";

export const sqlRowsRouteOf = ({ name }: Pick<ModuleApi, "name">) =>
  defineRoute({
    method: "GET",
    path: `/v1/modules/${name}/database/rows`,
    summary: `The pages with the schema of ${name} and up to ten rows of one table, in a recent certified state, with their proof`,
    parameters: {
      table: parameter(t.string.describe("Left out: the first table."), { isOptional: true }),
      key: parameter(t.string.describe('Only rows whose primary key begins with these values, as a JSON list such as ["ada","7"].'), {
        default: "[]",
      }),
      after: parameter(t.matching(/^[\w.+-]{1,8000}$/).describe("The key of the last row before, as the dashboard encodes it."), {
        isOptional: true,
      }),
      fast,
    },
    refusesOthers: true,
    errors: {
      moduleInactive: "the module is not active on this chain",
      notCertified: "no certified state has this version of the module yet",
      busy: "queries have used up their share of the node's time",
    },
    response: pageProof,
  });
