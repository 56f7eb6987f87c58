/** CL68: how a sender learns the gas that an account's orders need. The exchange serves the route, and adds prices and funds to it. */

import { defineRoute, parameter } from "../rpc/route.ts";
import { count } from "../rpc/values.ts";
import { t } from "../schema/index.ts";

export const orderWorkRoute = defineRoute({
  method: "GET",
  path: "/v1/pretrade",
  summary: "The most work that a block charges for an order of an account",
  parameters: {
    account: parameter(t.account.describe("who will send the order"), {
      isOptional: true,
      error: "an account is 64 lower-case hex digits",
    }),
    subaccount: parameter(t.u16.describe("its subaccount"), { default: 0, error: "a subaccount is a number from 0 to 65535" }),
  },
  advice: "for example /v1/pretrade?account=<key>&subaccount=0",
  response: t.object({
    orderWork: t.optional(count).describe("of a margin account: the most work that a busy block charges for one of its orders"),
  }),
  errors: { notFound: "the chain has no markets" },
});
