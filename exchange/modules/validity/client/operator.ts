/** ZK12: the operator of a rollup. It serves wallets, and settles their transfer batches in proof batches. It trusts the nodes that it
 *  reads: a lie can only spoil a proof. Nothing that it reports shows an amount or a payee. */

import { pause } from "../../../../client/events.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import type { ReadOptions } from "../../../../client/modules/interface.ts";
import { createRequestBodyReader } from "../../../../client/request_body.ts";
import { proofIntervalOf } from "../api.ts";
import { buildBatch } from "../crypto/batch_builder.ts";
import type { CircuitValues } from "../crypto/circuit.ts";
import { settlesWhenRetired } from "../versions.ts";
import { encodeBatch } from "../wire/batch.ts";
import { OPERATOR_PATH, type OperatorResponse, REQUEST_BYTES_MAX, requestSchema, responseSchema } from "../wire/operator.ts";
import { type Context, type Rollup, rawOf, retiredRefusal, statusOf } from "./context.ts";
import { createKeyReader } from "./owner_keys.ts";
import { createServing, readKeyed, refused, type Service } from "./serving.ts";
import { type OperatorStore, parseJson, type Records, SheetBook } from "./sheet_book.ts";

/** What an operator reports while it runs. `dropped`: the transfer batches of these accounts have expired, pay somebody who is leaving, are
 *  signed by an old key, or no longer fit after an upgrade or a retirement. */
export type OperatorEvent =
  | { readonly type: "proving"; readonly batch: number; readonly accounts: number; readonly sheets: number; readonly transfers: number }
  | { readonly type: "settled"; readonly batch: number; readonly transfers: number; readonly proveMs: number; readonly height: number }
  | { readonly type: "dropped"; readonly accounts: readonly number[] }
  | { readonly type: "failed"; readonly reason: string; readonly message: string };

/** The arguments of `Operator.run`. */
export interface OperatorRun {
  /** `startProver(shape)` of `sealstone/prover`, once its `key` has resolved. */
  readonly prover: { prove(values: CircuitValues): Promise<Uint8Array> };
  readonly signal: AbortSignal;
  /** How long the first transfer batch of a batch waits for others. Default: 1,000. */
  readonly gatherMs?: number | undefined;
  readonly onEvent?: ((event: OperatorEvent) => void) | undefined;
}

/** The operator of one rollup. */
export interface Operator {
  readonly rollup: number;
  readonly shape: Rollup["shape"];
  /** Of the module. `run` follows an upgrade. */
  readonly version: Rollup["version"];
  /** Responds to a wallet. Give it to an HTTP server. */
  fetch(request: Request): Promise<Response>;
  /** Tells wallets, through the chain, where that server is. */
  setUrl(url: string): Promise<void>;
  /** Settles batches until the signal aborts. It outlasts failures of nodes, and rejects if the prover fails, or if a rollup of
   *  version 1 is retired. */
  run(options: OperatorRun): Promise<void>;
}

const [IDLE_MS, RETRY_MS, GATHER_MS] = [50, 1_000, 1_000];
/** An idle operator looks so often for an upgrade or a retirement. */
const FOLLOW_MS = 2_000;
/** Browsers may ask from any page, since each request authenticates itself. */
const HEADERS = { "access-control-allow-origin": "*", "access-control-allow-headers": "content-type", "cache-control": "no-store" };

export function createOperator(context: Context, rollup: Rollup, store: OperatorStore): Operator {
  const book = new SheetBook(rollup, store);
  const service: Service = { ...context, book, keyOf: createKeyReader(context.client) };
  const serve = createServing(service);
  const readBody = createRequestBodyReader(REQUEST_BYTES_MAX);

  async function respond(request: Request): Promise<OperatorResponse> {
    const bytes = await readBody(request);
    const asked = typeof bytes === "string" ? undefined : requestSchema.read(parseJson(new TextDecoder().decode(bytes)));
    return asked?.rollup === rollup.rollup ? serve(asked) : refused("badRequest");
  }

  return {
    rollup: rollup.rollup,
    shape: rollup.shape,
    get version() {
      return book.scope.version;
    },
    async fetch(request) {
      if (request.method === "OPTIONS") return new Response(null, { status: 204, headers: HEADERS });
      if (request.method !== "POST" || !new URL(request.url).pathname.endsWith(OPERATOR_PATH))
        return Response.json({ error: `This is the operator of a private rollup. POST ${OPERATOR_PATH}` }, { status: 404 });
      return Response.json(responseSchema.write(await respond(request)), { headers: HEADERS });
    },
    async setUrl(url) {
      if (url !== rollup.url) await context.client.send([rawOf(context, book.scope).operations.setUrl({ rollup: rollup.rollup, url })]);
    },
    run: (options) => run(service, options),
  };
}

async function run(service: Service, options: OperatorRun): Promise<void> {
  const [{ book }, { signal, gatherMs = GATHER_MS, onEvent }] = [service, options];
  let [proveMs, followAtMs] = [0, 0];
  while (!signal.aborted) {
    try {
      const isDue = Date.now() >= book.waitingSinceMs + gatherMs;
      if (!isDue && Date.now() < followAtMs) {
        await pause(IDLE_MS, signal);
        continue;
      }
      const next = await followChain(service, options);
      followAtMs = Date.now() + FOLLOW_MS;
      if (!isDue && book.uncommitted.length === 0) continue;
      // Transfer batches that arrive meanwhile still join this batch. A retired rollup's wait can be long, and can shrink.
      const waitMs = next.dueAtMs - proveMs - Date.now();
      await pause(Math.max(0, Math.min(waitMs, FOLLOW_MS)), signal);
      if (waitMs <= FOLLOW_MS) proveMs = (await settleNext(service, options, next)) ?? proveMs;
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof ClientError) || error.reason === "rollupRetired") throw error;
      onEvent?.({ type: "failed", reason: error.reason, message: error.message });
      await pause(RETRY_MS, signal);
    }
  }
}

type NextBatch = Awaited<ReturnType<typeof followChain>>;

/** Tells the book of an upgrade or a retirement, and returns the terms of the next batch. */
async function followChain(service: Service, { signal, onEvent }: OperatorRun) {
  const { book } = service;
  const { rollups, proofEveryMs, version, height: minHeight } = await statusOf(service, { signal });
  const record = rollups.find(({ rollup }) => rollup === book.scope.rollup);
  if (record === undefined || (record.isRetired && !settlesWhenRetired(version))) throw retiredRefusal({ version });
  const dropped = book.follow({ version, isRetired: record.isRetired });
  if (dropped.length > 0) onEvent?.({ type: "dropped", accounts: dropped });
  const dueAtMs = record.triedAtMs + proofIntervalOf(proofEveryMs, record, () => rollups) + IDLE_MS;
  return { batch: record.batches + 1, lastId: record.lastId, dueAtMs, proofEveryMs, minHeight };
}

const readRecords = async (service: Service, ids: readonly number[], options: ReadOptions): Promise<Records> =>
  new Map(await Promise.all(ids.map(async (id) => [id, await readKeyed(service, id, options)] as const)));

/** Returns how long the proof took, or undefined if there was nothing to prove. */
async function settleNext(service: Service, { prover, signal, onEvent }: OperatorRun, next: NextBatch): Promise<number | undefined> {
  const [{ client, book }, { batch, lastId, dueAtMs, proofEveryMs, minHeight }] = [service, next];
  const { scope } = book;
  // At that height a newer account would look as if it had exited.
  const ids = book.choose().filter((id) => id <= lastId);
  const { members, dropped } = book.take(await readRecords(service, ids, { minHeight, signal }), Date.now());
  if (dropped.length > 0) onEvent?.({ type: "dropped", accounts: dropped });
  const [sheets, uncommitted] = [members.flatMap(({ sheet }) => sheet ?? []), new Set(book.uncommitted)];
  if (sheets.length === 0 && !members.some(({ id }) => uncommitted.has(id))) return undefined;
  const transfers = sheets.reduce((sum, sheet) => sum + sheet.transfers.length, 0);
  onEvent?.({ type: "proving", batch, accounts: members.length, sheets: sheets.length, transfers });
  const startedAtMs = Date.now();
  const { places, inputs, secrets } = buildBatch(scope, members);
  const proof = await prover.prove({ inputs, secrets });
  const proveMs = Date.now() - startedAtMs;
  const operation = rawOf(service, scope).operations.settle({ rollup: scope.rollup, number: batch, batch: encodeBatch({ places, proof }) });
  await pause(Math.max(0, dueAtMs - Date.now()), signal);
  const send = () =>
    client.send([operation], { sealed: false, signal }).catch(async (error: unknown) => {
      if (error instanceof ClientError && error.reason === "badSignature")
        book.barSpoilers(members, await readRecords(service, ids, { minHeight: error.receipt?.height, signal }));
      throw error;
    });
  const { height } = await send().catch(async (error: unknown) => {
    // The chain's clock may be behind ours, and the proof is still good.
    if (!(error instanceof ClientError) || error.reason !== "tooSoon") throw error;
    return pause(Math.min(proofEveryMs, 2 * RETRY_MS), signal).then(send);
  });
  book.noteSettled(members, Date.now());
  onEvent?.({ type: "settled", batch, transfers, proveMs, height });
  return proveMs;
}
