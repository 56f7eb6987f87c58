/** The RPC route that estimates gas and deposits (GW11). Only code that sends transactions loads it. */

import { defineRoute } from "../rpc/route.ts";
import { t } from "../schema/index.ts";

const whole = t.integer();

export const gasRoute = defineRoute({
  method: "POST",
  path: "/v1/gas",
  summary: "The gas and the deposits that a transaction's operations need in the present state. Nothing is submitted",
  body: {
    "application/octet-stream": {
      type: "string",
      format: "binary",
      description: "An open SignedTransaction. Only its sender and operations are read, so leave the signature zero.",
    },
  },
  response: t
    .object({
      gas: whole.describe("what the operations have"),
      gasNeeded: whole.describe("what they need, and at least `gas`; a gas slot adds the difference"),
      isComplete: t.bool.describe("false: the sender has no account, or they need more than the 32,768 gas that a node tries out"),
      deposit: t.u128.describe("how much more the sender would have locked in rows afterwards; an operation that fails locks nothing"),
    })
    .named("GasEstimate"),
  errors: {
    tooLarge: "the body exceeds its limit",
    notFound: "the chain is at revision 0, or its application is no ledger",
    busy: "queries and estimates have used their share of the node's time",
  },
});
