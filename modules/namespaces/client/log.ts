/** SQ10: the log of a replica. It takes the word of the program's embedded node. Whatever that node cannot say, and every response of
 *  another node, goes the verified way of follow.ts. */

import type { ClientExtension } from "../../../client/modules/client.ts";
import { ANYBODY, namespaces as api } from "../api.ts";
import type { OwnRequest, OwnResponse } from "../wire/own_read.ts";
import { awaitMore, entryOf, type NamespaceEntry, notFoundError, type Position, positionOf } from "./follow.ts";
import { type NamespaceView, namespace } from "./index.ts";
import { type VerifiedPage, verifyPage } from "./page.ts";

export interface Log {
  /** Whether the client's node is the program's own, so that its results need no proof. */
  readonly isOwn: boolean;
  /** Undefined: there is no such namespace. Throws ClientError. */
  show(signal: AbortSignal): Promise<Pick<NamespaceView, "owner" | "writer" | "count"> | undefined>;
  /** Yields the entries after the cursor, to the end of a recent state that includes `minHeight`. Throws as `follow` does. */
  read(how: {
    readonly after: string | undefined;
    readonly minHeight: number;
    readonly signal: AbortSignal;
  }): AsyncIterable<NamespaceEntry>;
  /** Resolves when there may be more than `count` entries, or the signal aborts. */
  awaitMore(count: number, signal: AbortSignal): Promise<void>;
}

export const logOf = (name: string): ClientExtension<"log", Log> => ({
  name: "log",
  extend(client, { ownNode }) {
    const verified = client.use(namespace).namespace;
    const { logs } = client.use(api).namespaces;
    const ask = async (request: Omit<OwnRequest, "name">, signal: AbortSignal) =>
      (await ownNode?.ask(api.name, { name, ...request }, signal)) as OwnResponse | undefined;
    /** What ended the last wait. */
    let pushed: { readonly from: number; readonly response: OwnResponse } | undefined;

    async function readOwn(from: number, minHeight: number, signal: AbortSignal): Promise<OwnResponse | undefined> {
      const kept = pushed?.from === from && pushed.response.height >= minHeight ? pushed.response : undefined;
      pushed = undefined;
      return kept ?? ask({ from, minHeight, minCount: 0 }, signal);
    }

    return {
      isOwn: ownNode !== undefined,
      async show(signal) {
        const response = await ask({ from: undefined, minHeight: 0, minCount: 0 }, signal);
        if (response?.isLate !== false) return verified.show(name, { minHeight: 0, signal });
        const { record } = response;
        return record && { ...record, writer: record.writer === ANYBODY ? undefined : record.writer };
      },
      async *read({ after, minHeight, signal }) {
        let cursor = after;
        // Entries that come later do not count, or a busy log would never be read to its end.
        for (let position = positionOf({ after }), end: number | undefined; end === undefined || position.count < end;) {
          const response = await readOwn(position.count, minHeight, signal);
          if (response?.isLate === false && response.record === undefined && cursor === undefined) throw notFoundError(name);
          const entries = response && entriesAfter(position, response);
          if (entries === undefined) return yield* verified.follow(name, { after: cursor, isLive: false, minHeight, signal });
          end ??= response?.record?.count;
          for (const each of entries) {
            if (signal.aborted) return;
            const entry = entryOf(name, position.count, each);
            position = { count: entry.index + 1, head: each.head, height: entry.height };
            cursor = entry.cursor;
            yield entry;
          }
        }
      },
      async awaitMore(count, signal) {
        const response = await ask({ from: count, minHeight: 0, minCount: count + 1 }, signal);
        if (response !== undefined) pushed = { from: count, response };
        else if (!signal.aborted) await awaitMore({ name, logs, signal }, { count });
      },
    };
  },
});

/** Undefined unless the response continues the position. The hashes are checked all the same, since the page may be from a damaged file. */
function entriesAfter({ count, head }: Position, { isLate, record, page }: OwnResponse): VerifiedPage["entries"] | undefined {
  if (isLate || record === undefined || page === undefined) return undefined;
  if (record.count === count) return head === undefined || head === record.head ? [] : undefined;
  const verified = verifyPage(page, { from: count, end: record, hasData: true });
  return typeof verified !== "string" && (head === undefined || head === verified.start.head) ? verified.entries : undefined;
}
