/** BR46: serves the proofs of a bridge's end, all from the newest certified state. */

import type { ActiveModule } from "../../../../ledger/modules/reader.ts";
import type { ModuleView } from "../../../../node/modules/interface.ts";
import { busy, failureResponse, notFound, type RpcFailure } from "../../../../node/rpc/http/errors.ts";
import { type ServedRoute, serve } from "../../../../node/rpc/http/serve.ts";
import type { InputOf, ResponseOf } from "../../../../types/rpc/route.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import { bridges } from "../api.ts";
import { collectRelayProofs } from "../crypto/relay_proofs.ts";
import { pageOf } from "../wire/packet.ts";
import { lacks } from "../wire/relay_plan.ts";
import { ENTRY_KEYS, type EntryTable, PAGES_MAX, proofsRoute, relayRoute } from "../wire/routes.ts";
import { TICKETS } from "../wire/terms.ts";
import { activeOf, type BridgesService, type CertifiedEnd } from "./service.ts";

interface Question<Proofs> {
  readonly bridge: string;
  readonly waitMs: number;
  readonly signal: AbortSignal;
  isReady(end: CertifiedEnd): boolean;
  /** Undefined: the tables have moved on too far from the certified state. */
  prove(end: CertifiedEnd, active: ActiveModule): Proofs | undefined;
}

const INACTIVE: RpcFailure = {
  ...notFound('the module "bridges" is not active on this chain', "/v1/modules lists the active modules and the pending plan"),
  code: "moduleInactive",
};
const NOT_CERTIFIED: RpcFailure = {
  status: 503,
  code: "notCertified",
  message: "this node has no recent certified state of the bridge",
  canRetry: true,
  advice: "ask again in a moment; if that lasts, `sealstone why` says what finality waits for",
  retryAfterMs: 200,
};

export function bridgeRoutes(view: ModuleView<BridgesService>): readonly ServedRoute[] {
  return [
    serve(relayRoute, (input, { req }) =>
      respond(view, {
        ...input,
        signal: req.raw.signal,
        isReady: ({ record }) => lacks(input, record),
        prove: ({ frozen }, { tables }) => collectRelayProofs({ prove: frozen.prove, tables }, { ...input, from: input.received }),
      }),
    ),
    serve(proofsRoute, (input, { req }) =>
      respond(view, {
        ...input,
        signal: req.raw.signal,
        isReady: ({ state, record }) =>
          state.frozen.height >= input.height && record.received >= input.received && record.settled >= input.settled,
        prove: (end, active) => ({ entries: entriesOf(input, end, active) }),
      }),
    ),
  ];
}

async function respond<Proofs extends object>({ core, service }: ModuleView<BridgesService>, question: Question<Proofs>) {
  const { bridge } = question;
  const known = activeOf(core.declared)?.tables.bridges;
  if (service === undefined || known === undefined) return failureResponse(INACTIVE);
  if (!known.has({ bridge }))
    return failureResponse(notFound(`this chain has no bridge ${JSON.stringify(bridge)}`, "`sealstone bridge show` lists its bridges"));
  const waited = service.wait(() => {
    const end = service.endOf(bridge);
    return end !== undefined && question.isReady(end);
  }, question);
  if (waited === undefined) return failureResponse(busy("too many requests wait for bridges already"));
  await waited;
  const startMs = performance.now();
  const retryAfterMs = service.proofTime.waitMs(startMs);
  if (retryAfterMs > 0) return failureResponse({ ...busy("proofs of bridges have used up their share of this node's time"), retryAfterMs });
  // A plan or a state sync may have replaced the tables meanwhile.
  const [end, active] = [service.endOf(bridge), activeOf(core.declared)];
  const proofs = end && active && question.prove(end, active);
  const endMs = performance.now();
  service.proofTime.spend(endMs - startMs, endMs);
  if (end === undefined || proofs === undefined) return failureResponse(NOT_CERTIFIED);
  return { header: end.state.header, certificate: end.state.certificate, record: end.proof, ...proofs };
}

/** An entry that has been removed since the certified state is left out. */
function entriesOf(
  { bridge, ...input }: InputOf<typeof proofsRoute>,
  { frozen, record }: CertifiedEnd,
  active: ActiveModule,
): ResponseOf<typeof proofsRoute>["entries"] {
  const oldest = Math.max(input.outbox ?? Number.POSITIVE_INFINITY, record.settled);
  const keys: Readonly<Record<EntryTable, readonly number[]>> = {
    tickets: input.transaction === undefined ? [] : ticketSlotsOf(active, { bridge, transaction: input.transaction, sent: record.sent }),
    results: pagesOf({ from: input.results, end: record.received }),
    outcomes: pagesOf({ from: input.outcomes, end: record.settled }),
    routes: input.routes ? routedAssetsOf(active, bridge) : [],
    outbox: oldest < record.sent ? [oldest] : [],
  };
  return (Object.keys(keys) as EntryTable[]).flatMap((table) =>
    keys[table].flatMap((key) => {
      const proven = frozen.prove(bridges.name, table, { bridge, [ENTRY_KEYS[table]]: key });
      return proven?.value === undefined ? [] : [{ table, key, proof: proven.proof }];
    }),
  );
}

function pagesOf({ from, end }: { readonly from: number | undefined; readonly end: number }): readonly number[] {
  if (from === undefined || from >= end) return [];
  const last = pageOf(end - 1);
  const first = Math.max(pageOf(from), last - PAGES_MAX + 1);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

/** Senders ask soon after they have sent, so the search goes backwards. */
function ticketSlotsOf(
  { tables }: ActiveModule,
  { bridge, transaction, sent }: { readonly bridge: string; readonly transaction: string; readonly sent: number },
): readonly number[] {
  for (let packet = sent - 1; packet >= Math.max(0, sent - TICKETS); packet--) {
    const slot = packet % TICKETS;
    if (tables.tickets?.get({ bridge, slot })?.transaction === transaction) return [slot];
  }
  return [];
}

function routedAssetsOf(active: ActiveModule, bridge: string): readonly number[] {
  const result = active.query("routesOf", { bridge });
  const output = result.ok ? (result.output as InferShape<typeof bridges.queries.routesOf.output> | undefined) : undefined;
  return output?.routes.map(({ asset }) => asset) ?? [];
}
