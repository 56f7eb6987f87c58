/** Rollups in a node: it keeps their batches and serves them to verifiers (OR21). */

import type { ActiveModule, ModulesReader } from "../../../../ledger/modules/interface.ts";
import { type BlockRecorder, startBlockRecorder } from "../../../../node/history/block_recorder.ts";
import type { ModuleView, NodeModule } from "../../../../node/modules/interface.ts";
import { busy, failureResponse, notFound, type RpcFailure } from "../../../../node/rpc/http/errors.ts";
import { serve } from "../../../../node/rpc/http/serve.ts";
import { createBudget } from "../../../../p2p/rate_limiter.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import type { InputOf, ResponseOf } from "../../../../types/rpc/route.ts";
import type { RollupRecord } from "../api.ts";
import { rollups } from "../api.ts";
import { encodeBatch } from "../wire/batch_bytes.ts";
import type { InboxEntry } from "../wire/entries.ts";
import { batchesRoute } from "../wire/routes.ts";
import { BATCH_FILE, BATCH_REWINDING, type BatchRow } from "./batch_file.ts";
import { type BatchReads, history } from "./keeper.ts";

type Recorder = BlockRecorder<BatchReads>;

/** In milliseconds of the main thread, which also runs consensus. */
const READ_TIME = { perSecond: 250, burst: 1_000 };

export const node: NodeModule<Recorder> = {
  start(context) {
    if (!context.keepsHistory) return undefined;
    return startBlockRecorder(history, context, ({ moduleEvents = [] }) => batchesOf(moduleEvents, context.ledger.modules));
  },
  fileKinds: ["rollups"],
  databases: [BATCH_FILE],
  recorded: { isDue: ({ modules }) => modules.some(({ name }) => name === "rollups"), wasSparse: true, rewinding: BATCH_REWINDING },
  routes(view) {
    const budget = createBudget({ ...READ_TIME, nowMs: performance.now() });
    return [
      serve(batchesRoute, (range, context) => {
        const startMs = performance.now();
        const retryAfterMs = budget.waitMs(startMs);
        if (retryAfterMs > 0) return failureResponse({ ...busy("verifiers have used up their share of this node's time"), retryAfterMs });
        const page = readPage(view, range);
        // Encoding takes most of the time, so it is counted too.
        const response = "code" in page ? failureResponse(page) : context.json(batchesRoute.response.write(page) as object);
        const endMs = performance.now();
        budget.spend(endMs - startMs, endMs);
        return response;
      }),
    ];
  },
  addMetrics({ gauge }, view) {
    const countOf = (table: string) => () => activeOf(view.core.declared)?.tables[table]?.count;
    gauge("rollup_claims_open", "Claims of rollups that are neither confirmed nor refuted.", countOf("claims"));
    gauge("rollup_disputes_open", "Disputes with such claims that have not ended.", countOf("disputes"));
  },
};

const activeOf = (modules: ModulesReader | undefined): ActiveModule | undefined =>
  modules?.active.find(({ api }) => api.id === rollups.id && api.name === rollups.name);

/** The batches of the block that was just executed. Their inbox entries are still in the state, since no claim over them is final. */
export function batchesOf(events: readonly ModuleEvent[], modules: ModulesReader | undefined): readonly BatchRow[] {
  const { batched } = rollups.events;
  return events.flatMap(({ module, event, payload, attachment: calls = new Uint8Array() }) => {
    const fields = module === rollups.id && event === batched.number ? batched.decode(payload, 0) : undefined;
    const table = fields && activeOf(modules)?.tables.inbox;
    if (fields === undefined || table === undefined) return [];
    const { rollup, batch, firstInbox, timeMs } = fields;
    const inbox = Array.from({ length: fields.inbox }, (_, at) => table.get({ rollup, entry: firstInbox + at }) as InboxEntry);
    return [{ rollup, batch, data: encodeBatch({ timeMs, inbox, calls }) }];
  });
}

function readPage(
  { core, service }: ModuleView<Recorder>,
  range: InputOf<typeof batchesRoute>,
): ResponseOf<typeof batchesRoute> | RpcFailure {
  const { rollup, from } = range;
  const record = activeOf(core.declared)?.tables.rollups?.get({ rollup }) as RollupRecord | undefined;
  if (record === undefined) return notFound(`this chain has no rollup ${rollup}`, "`sealstone rollup show` lists them");
  if (service === undefined) return notFound("this node keeps no batches", 'ask a node whose "rpc.history" is on in its configuration');
  const batches = service.file().read(range);
  if (batches.length > 0 || from >= record.batches) return { batches };
  const advice = "ask an archive, or begin with another verifier's checkpoint (--import)";
  return { ...notFound(`this node lacks batch ${from} of rollup ${rollup}`, advice), code: "pruned" };
}
