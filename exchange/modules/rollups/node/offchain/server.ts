/** OR25: the HTTP routes of a sequencer. */

import { Hono } from "hono";
import { bodyOf } from "../../../../../node/rpc/http/body.ts";
import { badRequest, busy, failureResponse, notFound } from "../../../../../node/rpc/http/errors.ts";
import { mountRoutes, type ServedRoute, serve } from "../../../../../node/rpc/http/serve.ts";
import { createBudget } from "../../../../../p2p/rate_limiter.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { exitAt, nonceOf, outboxCountOf, proveExit } from "../../crypto/keys.ts";
import { step } from "../../replica/step.ts";
import { callAt, isCallable } from "../../wire/entries.ts";
import { callsRoute, type ExitsPage, exitsRoute, nonceRoute, PAGE_EXITS_MAX, sequencerRoute, viewRoute } from "../../wire/routes.ts";
import { BATCH_ENTRIES_MAX, CALL_BYTES, CALL_FUEL_MAX } from "../../wire/terms.ts";
import type { Report } from "./chain.ts";
import type { Follower } from "./follower.ts";
import type { Head } from "./plans.ts";
import type { CallRequest, CallResult, Sequencer } from "./sequencer.ts";

interface Served {
  readonly sequencer: Sequencer;
  readonly follower: Follower;
  /** Is notified of a request that has failed. If a write has, the sequencer's next round throws too. */
  readonly report: Report;
}

/** In milliseconds of the one thread, for views and exits together. */
const READ_TIME = { perSecond: 200, burst: 1_000 };
const WAITING_MAX = 8 * BATCH_ENTRIES_MAX;
/** Posting a batch takes many turns of the event loop. If each of them ran all waiting calls, batches would become too old for the chain. */
const TURN_CALLS_MAX = 16;
const SCANNED_MAX = 4_096;
const NOBODY = "0".repeat(64) as AccountId;

const behind = (): Response =>
  failureResponse({
    ...busy("the sequencer is catching up with the chain"),
    code: "behind",
    advice: "ask again in a moment",
    retryAfterMs: 50,
  });

export function createSequencerApp(served: Served): Hono {
  const app = new Hono();
  mountRoutes(app, [serveCalls(served), ...serveReads(served)]);
  app.notFound(() => failureResponse(notFound("this is the sequencer of a rollup, and no node", `see ${sequencerRoute.path}`)));
  app.onError((error) => {
    served.report({ type: "error", reason: "internal", message: `A request has failed: ${error.message}` });
    return failureResponse({
      status: 500,
      code: "internal",
      message: "the sequencer has failed",
      canRetry: true,
      advice: "ask again later",
    });
  });
  return app;
}

/** The calls of one turn of the event loop share one write. */
function serveCalls({ sequencer }: Served): ServedRoute {
  const waiting: (CallRequest & PromiseWithResolvers<readonly CallResult[]>)[] = [];
  const runTurn = (): void => {
    const turn = waiting.splice(0, TURN_CALLS_MAX);
    if (waiting.length > 0) setImmediate(runTurn);
    try {
      for (const [at, results] of sequencer.accept(turn).entries()) turn[at]?.resolve(results);
    } catch (error) {
      for (const { reject } of turn) reject(error);
    }
  };
  return serve(callsRoute, async ({ after }, context) => {
    const body = await bodyOf(context, BATCH_ENTRIES_MAX * CALL_BYTES);
    if (body instanceof Response) return body;
    const count = body.length / CALL_BYTES;
    if (count === 0 || !Number.isInteger(count))
      return failureResponse(badRequest(`the body has ${body.length} bytes`, `send whole calls of ${CALL_BYTES} bytes`));
    if (waiting.length + count > WAITING_MAX)
      return failureResponse({ ...busy("too many calls wait"), advice: "send them again in a moment" });
    if (waiting.length === 0) setImmediate(runTurn);
    const own = Array.from({ length: count }, (_, index) => ({
      calls: [callAt(body, index).slice()],
      after,
      ...Promise.withResolvers<readonly CallResult[]>(),
    }));
    waiting.push(...own);
    return { results: (await Promise.all(own.map(({ promise }) => promise))).flat() };
  });
}

function serveReads({ sequencer, follower }: Served): readonly ServedRoute[] {
  const { machine } = follower.replica;
  const budget = createBudget({ ...READ_TIME, nowMs: performance.now() });
  function timed<Value>(after: number, read: (head: Head) => Value): Value | Response {
    const [head, startMs] = [sequencer.head(after), performance.now()];
    const retryAfterMs = budget.waitMs(startMs);
    if (head === undefined) return behind();
    if (retryAfterMs > 0)
      return failureResponse({ ...busy("reads have used up their share of the time"), advice: "ask again", retryAfterMs });
    const value = read(head);
    budget.spend(performance.now() - startMs, performance.now());
    return value;
  }
  return [
    serve(sequencerRoute, () => ({ ...machine, batches: follower.replica.last.batches, waiting: sequencer.waiting })),
    serve(nonceRoute, ({ account }) => {
      const head = sequencer.head();
      return head === undefined ? behind() : { nonce: nonceOf(head.tree, account) };
    }),
    serve(viewRoute, ({ method, input = new Uint8Array(), caller: sender = NOBODY, after }) => {
      if (!isCallable(method)) return failureResponse(badRequest("no user can call this method", "name it by letters, digits and _"));
      return timed(after, ({ tree, timeMs }) => {
        const result = step(machine, tree, { sender, asset: 0, amount: 0n, fuel: CALL_FUEL_MAX, method, input }, timeMs);
        return { ...result, outcome: result.outcome === "ok" ? ("ok" as const) : ("failed" as const) };
      });
    }),
    serve(exitsRoute, (range) => timed(0, (head) => exitsOf(head, follower, range))),
  ];
}

function exitsOf(
  { tree }: Head,
  { final }: Follower,
  { account, from }: { readonly account: AccountId; readonly from: number },
): ExitsPage {
  const [count, finalCount] = [outboxCountOf(tree), outboxCountOf(final?.tree)];
  const exits: ExitsPage["exits"][number][] = [];
  let entry = from;
  for (; entry < Math.min(count, from + SCANNED_MAX) && exits.length < PAGE_EXITS_MAX; entry++) {
    const exit = exitAt(tree, entry);
    if (exit?.to === account) exits.push({ ...exit, entry, proof: entry < finalCount ? proveExit(final?.tree, entry) : null });
  }
  return { exits, next: entry < count ? entry : null };
}
