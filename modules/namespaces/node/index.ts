/** Namespaces in a node: it keeps their entries and serves them to followers (SQ6). */

import type { ActiveModule, ModulesReader, ValuesOf } from "../../../ledger/modules/interface.ts";
import type { ModuleView, NodeModule } from "../../../node/modules/interface.ts";
import { busy, failureResponse, notFound, type RpcFailure } from "../../../node/rpc/http/errors.ts";
import { serve } from "../../../node/rpc/http/serve.ts";
import { createBudget } from "../../../p2p/rate_limiter.ts";
import { namespaces } from "../api.ts";
import { type EntriesPage, entriesRoute } from "../wire/entries_route.ts";
import { ENTRY_FILE, ENTRY_REWINDING, type EntryRange } from "./entry_file.ts";
import { type Recorder, startRecorder } from "./recorder.ts";

/** In milliseconds of the main thread, which also runs consensus. */
const READ_TIME = { perSecond: 250, burst: 1_000 };

export const node: NodeModule<Recorder> = {
  start: (context) => (context.keepsHistory ? startRecorder(context) : undefined),
  fileKinds: ["namespaces"],
  databases: [ENTRY_FILE],
  recorded: { isDue: ({ modules }) => modules.some(({ name }) => name === "namespaces"), wasSparse: true, rewinding: ENTRY_REWINDING },
  routes(view) {
    const budget = createBudget({ ...READ_TIME, nowMs: performance.now() });
    return [
      serve(entriesRoute, (range, context) => {
        const startMs = performance.now();
        const retryAfterMs = budget.waitMs(startMs);
        if (retryAfterMs > 0) return failureResponse({ ...busy("followers have used up their share of this node's time"), retryAfterMs });
        const page = readPage(view, range);
        // Encoding takes most of the time, so it is counted too.
        const response = "code" in page ? failureResponse(page) : context.json(entriesRoute.response.write(page) as object);
        const endMs = performance.now();
        budget.spend(endMs - startMs, endMs);
        return response;
      }),
    ];
  },
  addMetrics({ gauge }, view) {
    gauge("namespaces_open", "Namespaces that have been opened.", () => activeOf(view.core.declared)?.tables.logs?.count);
  },
};

const activeOf = (modules: ModulesReader | undefined): ActiveModule | undefined =>
  modules?.active.find(({ api }) => api.id === namespaces.id && api.name === namespaces.name);

export function readPage({ core, service }: ModuleView<Recorder>, range: EntryRange): EntriesPage | RpcFailure {
  const { name, from } = range;
  const log = activeOf(core.declared)?.tables.logs?.get({ name }) as ValuesOf<typeof namespaces.tables.logs.value> | undefined;
  if (log === undefined) return notFound(`this chain has no namespace "${name}"`, "`sealstone namespace show` lists them");
  if (service === undefined) return notFound("this node keeps no entries", 'ask a node whose "rpc.history" is on in its configuration');
  const count = Math.max(0, Math.min(range.count, log.count - from));
  const file = service.file();
  const entries = file.read({ ...range, count });
  if (entries.length === count) return { previous: entries[0]?.previous ?? null, entries };
  const missing = from + entries.filter(({ index }, at) => index === from + at).length;
  const next = file.firstFrom(name, missing) ?? log.count;
  const { archives = [] } = core;
  const elsewhere = archives.length === 0 ? "ask a node with a longer history" : `ask an archive: ${archives.join(", ")}`;
  return { ...notFound(`this node lacks the entries ${missing} to ${next - 1} of "${name}"`, elsewhere), code: "pruned" };
}
