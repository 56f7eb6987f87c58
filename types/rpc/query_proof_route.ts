/** PQ2: the route for the pages that prove a query. Its response has no output, since the client computes that. */

import type { ModuleApi, QueryApi } from "../modules/declaration.ts";
import { PARAMETERS_BYTES_MAX } from "../modules/limits.ts";
import { type Infer, t } from "../schema/index.ts";
import { certifiedHeader } from "./module_routes.ts";
import { defineRoute } from "./route.ts";
import { fast } from "./values.ts";

export const PROVEN_PAGES_MAX = 2_048;

const PAGE_RECORDS_BYTES_MAX = 2_048;
const NODES_BYTES_MAX = 4 * 1024 * 1024;

export const pageProof = t.object({
  version: t.u16.describe("Of the application in that state."),
  fromHeight: t.u64.describe("Of the plan that activated that version."),
  parameters: t.hex(PARAMETERS_BYTES_MAX).describe("As that plan encodes them."),
  meta: t.hex(128).describe("The state's record with its height and time."),
  recordCount: t.u32.describe("Of the table of pages."),
  pages: t
    .list(t.object({ page: t.u32, records: t.hex(PAGE_RECORDS_BYTES_MAX) }), PROVEN_PAGES_MAX)
    .describe("The pages that were read, ascending, each as the records of its table entry."),
  nodes: t.hex(NODES_BYTES_MAX).describe("The Merkle nodes from those records up to the state root."),
  ...certifiedHeader,
});

export type PageProof = Infer<typeof pageProof>;

/** FF14: an input that is named `fast` keeps its parameter. */
export const queryTakesFast = (query: QueryApi): boolean => !Object.hasOwn(query.input, "fast");

export const queryProofRouteOf = ({ name }: Pick<ModuleApi, "name">, query: QueryApi) =>
  defineRoute({
    method: "GET",
    path: `/v1/modules/${name}/queries/${query.name}/proof`,
    summary: `The pages that the query ${name}.${query.name} reads in a recent certified state, with their proof`,
    parameters: queryTakesFast(query) ? { ...query.input, fast } : query.input,
    errors: {
      moduleInactive: "the module is not active on this chain",
      notCertified: "no certified state has this version of the module yet",
      queryFailed: "the module's handler failed on this input",
      unprovable: `the query reads more than ${PROVEN_PAGES_MAX} pages, or something outside the database`,
      busy: "queries have used up their share of the node's time",
    },
    response: pageProof,
  });
