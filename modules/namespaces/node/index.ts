/** Namespaces in a node: it keeps their entries and serves them to followers (SQ6) and to its own program (SQ10). */

import type { ActiveModule, ModulesReader, ValuesOf } from "../../../ledger/modules/interface.ts";
import type { ModuleView, NodeModule } from "../../../node/modules/interface.ts";
import { busy, failureResponse, notFound, type RpcFailure } from "../../../node/rpc/http/errors.ts";
import { serve } from "../../../node/rpc/http/serve.ts";
import { createBudget } from "../../../p2p/rate_limiter.ts";
import { namespaces } from "../api.ts";
import { type EntriesPage, entriesRoute, PAGE_DATA_BYTES_MAX, PAGE_ENTRIES_MAX } from "../wire/entries_route.ts";
import type { OwnRequest, OwnResponse } from "../wire/own_read.ts";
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
  respondToProgram: (view, request, signal) => respondToProgram(view, request as OwnRequest, signal),
  addMetrics({ gauge }, view) {
    gauge("namespaces_open", "Namespaces that have been opened.", () => activeOf(view.core.declared)?.tables.logs?.count);
  },
};

const activeOf = (modules: ModulesReader | undefined): ActiveModule | undefined =>
  modules?.active.find(({ api }) => api.id === namespaces.id && api.name === namespaces.name);

const recordOf = (modules: ModulesReader | undefined, name: string) =>
  activeOf(modules)?.tables.logs?.get({ name }) as ValuesOf<typeof namespaces.tables.logs.value> | undefined;

async function respondToProgram(view: ModuleView<Recorder>, request: OwnRequest, signal: AbortSignal): Promise<OwnResponse | undefined> {
  const { core, service } = view;
  const { name, from, minHeight, minCount } = request;
  if (service === undefined || core.progress === undefined || activeOf(core.declared) === undefined) return undefined;
  for (; !signal.aborted && !service.isStopped; await service.nextBlock(signal)) {
    const progress = core.progress();
    const record = recordOf(core.declared, name);
    const count = record?.count ?? 0;
    // A late node may never reach the height. The verified way says so, and has a deadline.
    if (progress.height < minHeight && progress.isLate) return undefined;
    if (progress.height < minHeight || count < minCount) continue;
    return { ...progress, record, page: from === undefined ? undefined : readRest(view, { name, from, count: count - from, data: true }) };
  }
  return undefined;
}

/** The range ends with the namespace. A program that keeps up is served from memory, since a read of the file would write it first. */
function readRest(view: ModuleView<Recorder>, range: EntryRange): EntriesPage | undefined {
  if (range.count < 0 || range.count > PAGE_ENTRIES_MAX) return undefined;
  const { height = 0, timeMs = 0, entries: all = [] } = view.service?.newest ?? {};
  const entries = all.filter(({ name, index }) => name === range.name && index >= range.from);
  const isInMemory = entries.length === range.count && entries.reduce((sum, { data }) => sum + data.length, 0) <= PAGE_DATA_BYTES_MAX;
  if (isInMemory) {
    // A view would take its whole buffer to the other thread.
    const served = entries.map((entry) => ({ ...entry, height, timeMs, data: new Uint8Array(entry.data) }));
    return { previous: entries[0]?.previous ?? null, entries: served };
  }
  const page = readPage(view, range);
  return "code" in page ? undefined : page;
}

export function readPage({ core, service }: ModuleView<Recorder>, range: EntryRange): EntriesPage | RpcFailure {
  const { name, from } = range;
  const log = recordOf(core.declared, name);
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
