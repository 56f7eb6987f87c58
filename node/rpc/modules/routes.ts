/** The routes of every declared module that this node has: tables, proofs, queries and events. No module has a line here. */

import type { ActiveModule } from "../../../ledger/modules/reader.ts";
import { Height } from "../../../types/ids.ts";
import type { Layout, ModuleApi, QueryApi, TableApi, Values } from "../../../types/modules/declaration.ts";
import { findPrefixError } from "../../../types/modules/key_prefix.ts";
import { findOutputError } from "../../../types/modules/output.ts";
import type { PageHandlers } from "../../../types/modules/page_query.ts";
import { ownEventsOf, replyEventOf } from "../../../types/modules/replies.ts";
import { eventsRouteOf, FILTER_PREFIX, KEY_PREFIX, queryRouteOf, tableRoutesOf, takesFast } from "../../../types/rpc/module_routes.ts";
import { PROVEN_PAGES_MAX, queryProofRouteOf, queryTakesFast } from "../../../types/rpc/query_proof_route.ts";
import { keyOfEvents } from "../../history/module_events.ts";
import { badRequest, busy, failureResponse, moduleInactive, notFound } from "../http/errors.ts";
import { type MountedRoutes, type ServedRoute, serve } from "../http/serve.ts";
import type { ModulesCore } from "./core.ts";
import { serveDatabase } from "./database.ts";
import { serveDeposits } from "./deposits.ts";
import { encodeRoute } from "./encode.ts";
import { serveGas } from "./gas.ts";
import { NOT_CERTIFIED } from "./not_certified.ts";
import { proveQuery } from "./page_prover.ts";
import { sqlRowsRoute } from "./sql_rows.ts";
import { upgradeRoutes } from "./upgrades.ts";

/** One version of a module. Its handlers run only while it is the active one. */
interface Served extends ModulesCore {
  readonly api: ModuleApi;
  active(): ActiveModule;
}

/** Mount these last: a query's own path must not hide a route of the node. */
export function moduleRoutes(core: ModulesCore): MountedRoutes {
  // Legacy modules have routes of their own.
  const declared = core.ledger.modules.known.filter(({ legacy }) => legacy === undefined);
  const derived = [...Map.groupBy(declared, ({ name }) => name)].map(([name, versions]) => ({
    prefix: `/v1/modules/${name}`,
    create: () => versions.flatMap((api) => routesOfVersion(api, core, derivedRoutes)),
  }));
  const withOwnPaths = declared.flatMap((api) => routesOfVersion(api, core, routesWithOwnPaths));
  // An application may have had the path of the deposits before the node did.
  return [...upgradeRoutes(core), ...derived, ...withOwnPaths, serveDeposits(core), serveGas(core)];
}

const derivedRoutes = (served: Served): ServedRoute[] => [
  ...(served.api.database === undefined ? [] : [serveDatabase(served.api, served)]),
  ...Object.values(served.api.tables).flatMap((table) => tableRoutes(served, table)),
  ...Object.values(served.api.queries).map((query) => queryRoute(served, query, undefined)),
  ...Object.values(served.api.operations).map((operation) => encodeRoute(served.api, operation)),
  ...Object.values(served.api.database === undefined ? {} : served.api.queries).map((query) => queryProofRoute(served, query)),
  ...(served.api.database === undefined ? [] : [sqlRowsRoute(served.api, served)]),
  ...[undefined, ...ownEventsOf(served.api)].map((event) => eventsRoute(served, event)),
  ...(replyEventOf(served.api) === undefined ? [] : [served.replies.routeOf(served.api)]),
];

const routesWithOwnPaths = (served: Served): ServedRoute[] =>
  Object.values(served.api.queries).flatMap((query) => (query.path === undefined ? [] : queryRoute(served, query, query.path)));

function routesOfVersion(api: ModuleApi, core: ModulesCore, routesOf: (served: Served) => ServedRoute[]): ServedRoute[] {
  const findActive = () => core.ledger.modules.active.find((each) => each.api.id === api.id);
  const routes = routesOf({ ...core, api, active: () => findActive() as ActiveModule });
  return routes.map(({ route, handle }) => ({
    route,
    handle(context, next) {
      const version = findActive()?.api.version;
      if (version === undefined) return failureResponse(moduleInactive(api.name));
      // The active version may have a route of the same path.
      return version === api.version ? handle(context, next) : next().then(() => context.res);
    },
  }));
}

function tableRoutes({ api, ledger, certified, active }: Served, table: TableApi): ServedRoute[] {
  const routes = tableRoutesOf(api, table);
  const reader = () => active().tables[table.name] as ActiveModule["tables"][string];
  return [
    serve(routes.list, ({ after, count, ...fields }) => {
      const given = Object.entries(fields).map(([name, value]) => [name.slice(KEY_PREFIX.length), value]);
      const prefix = given.length === 0 ? undefined : (Object.fromEntries(given) as Values);
      const prefixError = prefix && findPrefixError(table, prefix);
      if (prefixError !== undefined) return failureResponse(badRequest(prefixError, "give every field before the last one that you give"));
      try {
        const { entries, cursor } = reader().list({ limit: count, prefix, cursor: after });
        return { height: ledger.height, entries, next: cursor ?? null, rows: reader().count };
      } catch (error) {
        if (!(error instanceof TypeError)) throw error;
        return failureResponse(badRequest("after must be what `next` of an earlier page was", "leave it out for the first page"));
      }
    }),
    serve(routes.get, (key) => ({ height: ledger.height, value: reader().get(key) ?? null })),
    serve(routes.prove, (key) => {
      const state = certified(takesFast(table) ? key : {});
      const modules = state?.frozen.modules;
      if (state === undefined || modules?.apis.some(({ id, version }) => id === api.id && version === api.version) !== true)
        return failureResponse(NOT_CERTIFIED);
      const { value = null, proof = null } = modules.prove(api.name, table.name, key) ?? {};
      return { height: state.frozen.height, value, proof, header: state.header, certificate: state.certificate };
    }),
  ];
}

function queryRoute(served: Served, query: QueryApi, ownPath: string | undefined): ServedRoute {
  const { api, ledger, active } = served;
  return serve(queryRouteOf(api, query, ownPath), (input) =>
    inQueryTime(served, query, () => {
      const result = active().query(query.name, input);
      if (!result.ok) return result.message;
      return findOutputError(query, result.output) ?? { height: ledger.height, output: result.output || null };
    }),
  );
}

function queryProofRoute(served: Served, query: QueryApi): ServedRoute {
  const { api, ledger, certified } = served;
  return serve(queryProofRouteOf(api, query), (given) => {
    const state = certified(queryTakesFast(query) ? given : {});
    const module = state?.frozen.modules?.moduleOf(api.id);
    if (state === undefined || module?.api.version !== api.version) return failureResponse(NOT_CERTIFIED);
    const input = Object.fromEntries(Object.keys(query.input).map((name) => [name, (given as Values)[name]]));
    return inQueryTime(served, query, () => {
      const result = proveQuery(module, ledger.service(api.name) as PageHandlers, { name: query.name, input });
      if (result.ok)
        return findOutputError(query, result.output) ?? { ...result.proof, header: state.header, certificate: state.certificate };
      if (result.reason === "threw") return String(Object(result.error).stack ?? result.error);
      const why = result.reason === "unprovable" ? `uses ${result.member}` : `reads more than ${PROVEN_PAGES_MAX} pages`;
      const advice = "ask it without a proof, or let it read only a part of the database";
      return failureResponse({ status: 422, code: "unprovable", message: `the query ${why}`, canRetry: false, advice });
    });
  });
}

/** NM6. `run` returns the response, or else a message for the log. */
function inQueryTime<Result extends object>(
  { api, queryTime, onQueryFailure }: Served,
  query: QueryApi,
  run: () => Result | string,
): Result | Response {
  const startMs = performance.now();
  const retryAfterMs = queryTime.waitMs(startMs);
  if (retryAfterMs > 0)
    return failureResponse({ ...busy("queries of modules have used up their share of this node's time"), retryAfterMs });
  const result = run();
  const endMs = performance.now();
  queryTime.spend(endMs - startMs, endMs);
  if (typeof result !== "string") return result;
  const name = `${api.name}.${query.name}`;
  onQueryFailure({ query: name, message: result });
  const advice = "report it to the module's author; the node's log has the reason";
  return failureResponse({ status: 422, code: "queryFailed", message: `the query ${name} failed`, canRetry: false, advice });
}

function eventsRoute({ api, events: history }: Served, event: Layout | undefined): ServedRoute {
  return serve(eventsRouteOf(api, event), async ({ height, before, count, ...filters }) => {
    if (history === undefined)
      return failureResponse(notFound("this node keeps no events", 'ask a node whose "rpc.history" is on in its configuration'));
    const [filter, ...more] = Object.entries(filters).map(([name, value]) => ({ field: name.slice(FILTER_PREFIX.length), value }));
    if (more.length > 0) return failureResponse(badRequest("events are found by one indexed field at a time", "leave the others out"));
    const [fromHeight, toHeight] = await Promise.all([history.first, history.height]);
    if (height !== undefined && height < fromHeight) {
      const failure = notFound(`this node has the events of modules from height ${fromHeight} on`, "ask a node with a longer history");
      return failureResponse({ ...failure, code: "pruned" });
    }
    const end = { height: Height.next(height ?? toHeight), index: 0 };
    const [beforeHeight = end.height, index = 0] = before?.split("-").map(Number) ?? [];
    const range = {
      fromHeight: height ?? fromHeight,
      before: beforeHeight < end.height ? { height: Height.of(beforeHeight), index } : end,
      count,
    };
    const events = await history.find(keyOfEvents({ module: api.id, event, filter }), range);
    const last = events.length < count ? undefined : events.at(-1);
    return { fromHeight, height: toHeight, events, next: last === undefined ? null : `${last.height}-${last.index}` };
  });
}
