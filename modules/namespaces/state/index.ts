/** The handlers of namespaces. SQ1 opening. SQ2 each part appends an entry. SQ4 a part that fails takes back those before it. */

import { decoded, implement, type ModuleContext, type ValuesOf } from "../../../ledger/modules/interface.ts";
import { assert } from "../../../types/assert.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { ANYBODY, EMPTY_HEAD, namespaces } from "../api.ts";
import { bundleHashOf, dataHashOf, nextHeadOf } from "../crypto/namespace_log.ts";
import { decodeParts, isName } from "../wire/parts.ts";
import type { NamespaceService } from "./service.ts";

type Context = ModuleContext<typeof namespaces>;
type NewEntry = Omit<ValuesOf<typeof namespaces.events.appended>, "index" | "previous">;

/** SQ9: hashing the data. */
const BYTES_PER_WORK = 32;

export const state = implement(namespaces, (context) => {
  const { tables, bank, block, emit, sender, parameters } = context;
  return {
    // MK50: the deposits of namespaces are never returned.
    funds: { liabilities: () => [], keepsFees: true },
    operations: {
      open: decoded(context, "open", ({ name, writer }) => {
        if (!isName(name)) return "badName";
        if (tables.logs.has({ name })) return "nameTaken";
        bank.take({ amount: parameters.deposit });
        tables.logs.put({ name }, { owner: sender.id, writer, count: 0, head: EMPTY_HEAD, lastHeight: block.height });
        emit.opened({ name, owner: sender.id, writer });
        return "ok";
      }),
      sequence: decoded(context, "sequence", (input) => {
        context.work.charge(input.parts.length / BYTES_PER_WORK);
        const parts = decodeParts(input.parts)?.map(({ name, data }) => ({ name, data, dataHash: dataHashOf(data) }));
        if (parts === undefined) return "badParts";
        const shared = { sender: sender.id, bundleHash: bundleHashOf(parts) };
        for (const { name, data, dataHash } of parts) {
          const result = append(context, { name, dataHash, ...shared }, data);
          if (result !== "ok") return result;
        }
        return "ok";
      }),
    },
    service: serviceOf(context),
    queries: { status: () => ({ deposit: parameters.deposit, namespaces: tables.logs.count }) },
  };
});

function append({ tables, block, emit }: Context, entry: NewEntry, data: Uint8Array): "ok" | "namespaceNotFound" | "notWriter" {
  const { name } = entry;
  const log = tables.logs.get({ name });
  if (log === undefined) return "namespaceNotFound";
  if (log.writer !== ANYBODY && log.writer !== entry.sender) return "notWriter";
  const head = nextHeadOf(log.head, { ...entry, height: block.height, timeMs: block.timeMs });
  tables.logs.put({ name }, { ...log, count: log.count + 1, head, lastHeight: block.height });
  emit.appended({ ...entry, index: log.count, previous: log.head }, data);
  return "ok";
}

const serviceOf = (context: Context): NamespaceService => ({
  access(name, sender) {
    const writer = context.tables.logs.get({ name })?.writer;
    if (writer === undefined) return "namespaceNotFound";
    return writer === ANYBODY || writer === sender ? "ok" : "notWriter";
  },
  append({ name, sender, data }) {
    const index = context.tables.logs.get({ name })?.count ?? 0;
    const result = append(context, { name, sender, dataHash: dataHashOf(data), bundleHash: ZERO_HASH }, data);
    assert(result === "ok", "the caller has checked the sender's access");
    return index;
  },
});
