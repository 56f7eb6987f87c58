/** RE3: the route for the replies of an application's operations. */

import type { Height, TransactionHash } from "../ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../limits.ts";
import type { ModuleApi } from "../modules/declaration.ts";
import { type Infer, t } from "../schema/index.ts";
import { certifiedHeader } from "./module_routes.ts";
import { defineRoute, parameter } from "./route.ts";
import { fast, HEIGHT_MAX } from "./values.ts";

const NODES_BYTES_MAX = 1024 * 1024;

const reply = t.object({
  slot: t.u16.describe("The first slot of the operation in its transaction."),
  operation: t.u8.describe("The number of the operation in the declaration."),
  json: t.string.describe("The reply, as the JSON text whose hash the state has."),
  index: t.u32.describe("Among the application's events in that block."),
});
const proof = t.object({
  eventCount: t.u32.describe("Of the application in that block."),
  entry: t.u64.describe("The position of that block in the application's event history."),
  entryCount: t.u64,
  nodes: t.hex(NODES_BYTES_MAX).describe("The Merkle nodes from the replies up to the state root."),
  ...certifiedHeader,
});

export type ShownReply = Infer<typeof reply>;
export type ReplyProof = Infer<typeof proof>;

const response = t.object({
  replies: t.list(reply, TRANSACTION_OPERATIONS_MAX).describe("In the order of the operations. Only one that succeeded has a reply."),
  proof: t.optional(proof).describe("With `prove=1`, unless there is no reply."),
});

export const replyRouteOf = ({ name }: Pick<ModuleApi, "name">) =>
  defineRoute({
    method: "GET",
    path: `/v1/modules/${name}/replies`,
    summary: `What the operations of ${name} have replied to a recent transaction`,
    parameters: {
      transaction: parameter(t.id<TransactionHash>().describe("Its hash."), {}),
      height: parameter(t.integer<Height>(1, HEIGHT_MAX).describe("The block that has executed it."), {}),
      prove: parameter(t.integer(0, 1).describe("1: with a proof"), { default: 0 }),
      fast,
    },
    errors: {
      moduleInactive: "the module is not active on this chain",
      notCertified: "this node has not executed that block, or has no certified state after it",
      pruned: "this node no longer has the replies of that block",
    },
    response,
  });
