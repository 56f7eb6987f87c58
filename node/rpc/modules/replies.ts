/** RE3: notes the replies of executed blocks, and serves them. */

import { concatBytes } from "../../../types/bytes.ts";
import type { ModuleApi } from "../../../types/modules/declaration.ts";
import type { ModuleEvent } from "../../../types/modules/event.ts";
import { isReply, replyEventOf } from "../../../types/modules/replies.ts";
import { MODULE_LEAVES } from "../../../types/modules/table_proof.ts";
import { replyRouteOf } from "../../../types/rpc/reply_route.ts";
import type { ServiceContext } from "../../modules/service.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { NOT_CERTIFIED } from "./not_certified.ts";
import { ReplyBook } from "./reply_book.ts";

export interface Replies {
  /** Call it after every block. Returns the events that are no replies. */
  note(height: number, events: readonly ModuleEvent[]): readonly ModuleEvent[];
  routeOf(api: ModuleApi): ServedRoute;
}

const NOT_EXECUTED = { ...NOT_CERTIFIED, message: "this node has not executed that block yet" };
const FORGOTTEN = {
  ...notFound("this node no longer has the replies of that block", "ask another node, or read the state with a query"),
  code: "pruned",
};

export function createReplies({ ledger, certified }: Pick<ServiceContext, "ledger" | "certified">): Replies {
  const books = new Map<number, ReplyBook>();
  return {
    note(height, events) {
      let others = events;
      for (const { api, newestEvents } of ledger.modules.active) {
        const event = replyEventOf(api);
        if (event === undefined) continue;
        const book = books.get(api.id) ?? new ReplyBook(event);
        books.set(api.id, book);
        const own = events.filter(({ module }) => module === api.id);
        book.note(height, own, newestEvents);
        others = others.filter((each) => !isReply(api, each));
      }
      return others;
    },
    routeOf: (api) =>
      serve(replyRouteOf(api), ({ transaction, height, prove, fast }) => {
        if (height > ledger.height) return failureResponse(NOT_EXECUTED);
        const book = books.get(api.id);
        const replies = book?.repliesOf(height, transaction);
        if (book === undefined || replies === undefined) return failureResponse(FORGOTTEN);
        if (prove === 0 || replies.length === 0) return { replies };
        const state = certified({ fast });
        const module = state !== undefined && state.frozen.height >= height ? state.frozen.modules?.moduleOf(api.id) : undefined;
        if (state === undefined || module === undefined) return failureResponse(NOT_CERTIFIED);
        const { header, certificate } = state;
        const { nodes, ...position } = book.prove(height, replies, module.eventEntries);
        const all = concatBytes([...nodes, ...module.pathOf([MODULE_LEAVES.events], { withMeta: true })]);
        return { replies, proof: { ...position, entryCount: module.eventEntries, nodes: all, header, certificate } };
      }),
  };
}
