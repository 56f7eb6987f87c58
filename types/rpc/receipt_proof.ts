/** X60: the route that proves a transaction's result. The markets add the status of an order to it. */

import { t } from "../schema/index.ts";
import { defineRoute, parameter } from "./route.ts";
import { certifiedProof, fast, hashParameter } from "./values.ts";

export const resultProofRoute = defineRoute({
  method: "GET",
  path: "/v1/transactions/:hash/proof",
  summary: "The proof of a transaction's result, on a chain that has any module",
  parameters: {
    hash: hashParameter,
    waitMs: parameter(t.integer(0, 10_000).describe("how long to wait for a certified state that has it"), { isOptional: true }),
    fast,
  },
  advice: "send the hash that submit returned",
  response: t.object(certifiedProof.shape).named("ReceiptProof"),
  errors: {
    notFound: "the transaction is not final, or the node keeps no history of its height",
    busy: "no certified header names a state that has it yet",
  },
});
