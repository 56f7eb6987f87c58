/** ZK12: the operator of a rollup. It serves wallets, and settles their sheets in batches. It trusts the nodes that it reads: a lie can
 *  only spoil a proof. Nothing that it reports shows an amount or a payee. */

import { buildBatch } from "../../crypto/validity/batch_builder.ts";
import type { CircuitValues } from "../../crypto/validity/circuit.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { encodeBatch } from "../../types/validity/batch.ts";
import {
  OPERATOR_PATH,
  type OperatorRequest,
  type OperatorResponse,
  REQUEST_BYTES_MAX,
  requestSchema,
  responseSchema,
} from "../../types/validity/operator.ts";
import { type AccountRecord, validity as api } from "../../types/validity/validity.ts";
import { pause } from "../events.ts";
import { readBody } from "../http.ts";
import { ClientError, orThrow } from "../modules/errors.ts";
import type { ReadOptions } from "../modules/interface.ts";
import { type Context, READ, type Rollup, refusal, statusOf } from "./context.ts";
import { isOpen, type OperatorStore, parseJson, SheetBook } from "./sheet_book.ts";

/** What an operator reports while it runs. `dropped`: the sheets of these accounts have expired, or pay somebody who is leaving. */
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
  /** How long the first sheet of a batch waits for others. Default: 1,000. */
  readonly gatherMs?: number | undefined;
  readonly onEvent?: ((event: OperatorEvent) => void) | undefined;
}

/** The operator of one rollup. */
export interface Operator {
  readonly rollup: number;
  readonly shape: Rollup["shape"];
  /** Responds to a wallet. Give it to an HTTP server. */
  fetch(request: Request): Promise<Response>;
  /** Tells wallets, through the chain, where that server is. */
  setUrl(url: string): Promise<void>;
  /** Settles batches until the signal aborts. It outlasts failures of nodes, and rejects if the prover fails or the rollup is retired. */
  run(options: OperatorRun): Promise<void>;
}

interface Service extends Context {
  readonly rollup: Rollup;
  readonly book: SheetBook;
  /** Whether an account was open a moment ago. */
  readonly payees: ReturnType<typeof createBoundedMap<number, { readonly atMs: number; readonly isOpen: Promise<boolean> }>>;
}

const [REQUESTS_MAX, PAYEES_MAX, PAYEE_AGE_MS_MAX] = [512, 4_096, 2_000];
const [IDLE_MS, RETRY_MS, GATHER_MS] = [50, 1_000, 1_000];
/** Browsers may ask from any page, since the key authenticates each request. */
const HEADERS = { "access-control-allow-origin": "*", "access-control-allow-headers": "content-type", "cache-control": "no-store" };

export function createOperator(context: Context, rollup: Rollup, store: OperatorStore): Operator {
  const service: Service = { ...context, rollup, book: new SheetBook(rollup, store), payees: createBoundedMap(PAYEES_MAX) };
  let running = 0;

  async function respond(request: Request): Promise<OperatorResponse> {
    const bytes = await readBody(request, REQUEST_BYTES_MAX).catch(() => undefined);
    const asked = bytes && requestSchema.read(parseJson(new TextDecoder().decode(bytes)));
    if (asked?.rollup !== rollup.rollup) return { result: "badRequest", sheets: [] };
    if (running >= REQUESTS_MAX) return { result: "busy", sheets: [] };
    running++;
    try {
      return await serve(service, asked);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      return { result: "busy", sheets: [] };
    } finally {
      running--;
    }
  }

  return {
    rollup: rollup.rollup,
    shape: rollup.shape,
    async fetch(request) {
      if (request.method === "OPTIONS") return new Response(null, { status: 204, headers: HEADERS });
      if (request.method !== "POST" || !new URL(request.url).pathname.endsWith(OPERATOR_PATH))
        return Response.json({ error: `This is the operator of a private rollup. POST ${OPERATOR_PATH}` }, { status: 404 });
      return Response.json(responseSchema.write(await respond(request)), { headers: HEADERS });
    },
    async setUrl(url) {
      if (url !== rollup.url) await context.client.send([context.raw.operations.setUrl({ rollup: rollup.rollup, url })]);
    },
    run: (options) => run(service, options),
  };
}

async function readAccount({ raw, rollup }: Service, id: number, options?: ReadOptions): Promise<AccountRecord | undefined> {
  return orThrow(await raw.accounts.get({ rollup: rollup.rollup, id }, options), READ).value;
}

async function serve(service: Service, { id, key, payees, sheet }: OperatorRequest): Promise<OperatorResponse> {
  const { book } = service;
  // The wallet's node may be ahead of ours by the block that has opened the account.
  const record = (await readAccount(service, id)) ?? (await pause(RETRY_MS, undefined).then(() => readAccount(service, id)));
  if (record === undefined || !book.register(id, record, key)) return { result: "wrongKey", sheets: [] };
  const responseOf = (result: OperatorResponse["result"]): OperatorResponse => ({ result, sheets: book.sheetsOf(id) });
  if (record.isExiting) return responseOf("exiting");
  const named = new Set([...payees, ...(sheet?.transfers.map(({ payee }) => payee) ?? [])]);
  if ((await Promise.all([...named].map((payee) => canBePaid(service, payee)))).includes(false)) return responseOf("payeeUnknown");
  if (!book.has(id)) return responseOf("exiting");
  return responseOf(sheet === undefined ? "ok" : book.accept(id, record, sheet, Date.now()));
}

function canBePaid(service: Service, id: number): Promise<boolean> | boolean {
  if (!service.book.has(id)) return false;
  const known = service.payees.get(id);
  if (known !== undefined && Date.now() < known.atMs + PAYEE_AGE_MS_MAX) return known.isOpen;
  const read = { atMs: Date.now(), isOpen: readAccount(service, id).then(isOpen) };
  service.payees.set(id, read);
  return read.isOpen;
}

async function run(service: Service, options: OperatorRun): Promise<void> {
  const { signal, gatherMs = GATHER_MS, onEvent } = options;
  let proveMs = 0;
  while (!signal.aborted) {
    try {
      if (Date.now() < service.book.waitingSinceMs + gatherMs) await pause(IDLE_MS, signal);
      else proveMs = await settleNext(service, options, proveMs);
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof ClientError) || error.reason === "rollupRetired") throw error;
      onEvent?.({ type: "failed", reason: error.reason, message: error.message });
      await pause(RETRY_MS, signal);
    }
  }
}

/** Returns how long the last proof took. */
async function settleNext(service: Service, { prover, signal, onEvent }: OperatorRun, lastProveMs: number): Promise<number> {
  const { client, raw, book, rollup } = service;
  const { rollups, proofEveryMs, height: minHeight } = await statusOf(service, { signal });
  const record = rollups.find((each) => each.rollup === rollup.rollup);
  if (record?.isRetired !== false) throw refusal("rollupRetired", api.errors.rollupRetired.advice);
  const [batch, dueAtMs] = [record.batches + 1, record.triedAtMs + proofEveryMs + IDLE_MS];
  // Sheets that arrive meanwhile still join this batch.
  await pause(Math.max(0, dueAtMs - lastProveMs - Date.now()), signal);
  // At that height a newer account would look as if it had exited.
  const ids = book.choose().filter((id) => id <= record.lastId);
  const records = await Promise.all(ids.map(async (id) => [id, await readAccount(service, id, { minHeight, signal })] as const));
  const { members, dropped } = book.take(new Map(records), Date.now());
  if (dropped.length > 0) onEvent?.({ type: "dropped", accounts: dropped });
  const sheets = members.flatMap(({ sheet }) => sheet ?? []);
  if (sheets.length === 0) return lastProveMs;
  const transfers = sheets.reduce((sum, sheet) => sum + sheet.transfers.length, 0);
  onEvent?.({ type: "proving", batch, accounts: members.length, sheets: sheets.length, transfers });
  const startedAtMs = Date.now();
  const { places, inputs, secrets } = buildBatch(rollup, members);
  const proof = await prover.prove({ inputs, secrets });
  const proveMs = Date.now() - startedAtMs;
  const operation = raw.operations.settle({ rollup: rollup.rollup, number: batch, batch: encodeBatch({ places, proof }) });
  await pause(Math.max(0, dueAtMs - Date.now()), signal);
  const send = () => client.send([operation], { sealed: false, signal });
  const { height } = await send().catch(async (error: unknown) => {
    // The chain's clock may be behind ours, and the proof is still good.
    if (!(error instanceof ClientError) || error.reason !== "tooSoon") throw error;
    return pause(Math.min(proofEveryMs, 2 * RETRY_MS), signal).then(send);
  });
  book.noteSettled(members, Date.now());
  onEvent?.({ type: "settled", batch, transfers, proveMs, height });
  return proveMs;
}
