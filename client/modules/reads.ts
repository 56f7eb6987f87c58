/** Reads with failover: any request, and a module's tables, queries and events. Only `prove`, as a method or an option, is verified; the others are what one node reports (CL6). */

import type { Height } from "../../types/ids.ts";
import type { Layout, ModuleApi, QueryApi, TableApi, Values } from "../../types/modules/declaration.ts";
import { encodedKeyOf, findPrefixError, prefixTestOf } from "../../types/modules/key_prefix.ts";
import { createLayout } from "../../types/modules/layout.ts";
import { meantHint } from "../../types/near.ts";
import {
  eventsRouteOf,
  FILTER_PREFIX,
  indexedFieldsOf,
  KEY_PREFIX,
  modulesRoute,
  queryRouteOf,
  tableRoutesOf,
} from "../../types/rpc/module_routes.ts";
import type { GenesisAnswer } from "../genesis.ts";
import type { Answer } from "../http.ts";
import type { NodeLightClient } from "../light_client.ts";
import type { CallRoute } from "../route_caller.ts";
import { createRpc, type Rpc, type RpcOptions } from "../rpc.ts";
import type { Member } from "./activation.ts";
import { findMisspelling, readCurrent } from "./consistency.ts";
import { orThrow } from "./errors.ts";
import { type Failure, fail, unanswered } from "./failures.ts";
import type { EventMethod, EventPage, ProofResult, QueryMethod, QueryOptions, ReadOptions, ReadResult, TableClient } from "./interface.ts";
import type { Node } from "./nodes.ts";
import { renewProgress } from "./progress.ts";
import type { Session } from "./session.ts";
import { verifyEntry } from "./table_proof.ts";
import { checkInput } from "./transactions.ts";

/** Asks the nodes that run the module, until one succeeds with a state that is recent enough. */
export type Read = <Success extends { readonly ok: true; readonly height: Height }>(
  options: (ReadOptions & { readonly isUnproven?: boolean }) | undefined,
  question: (node: Node, signal: AbortSignal | undefined) => Promise<Success | Failure>,
) => Promise<Success | Failure>;

export function createRead(session: Session, api: ModuleApi, member?: Member): Read {
  const uses = [member === undefined ? api : { api, ...member }];
  return (options = {}, question) =>
    readCurrent(session, options, async (node, { minHeight, light }) => {
      const result = (await session.checkModules(node, uses, options.signal)) ?? (await question({ ...node, light }, options.signal));
      return "height" in result && result.height < minHeight ? fail("behind") : result;
    });
}

/** Throws ClientError. */
export async function chainOf({ nodes }: Session): Promise<GenesisAnswer> {
  return orThrow(await nodes.ask((node) => Promise.resolve(node), undefined), { what: "The client could not connect" }).chain;
}

/** What is asked of one node. `light` verifies its responses, and a proven state must include `minHeight`. After a failure the next node is asked. */
export type NodeRequest<Value, Routes = Rpc> = (
  rpc: Routes,
  call: CallRoute,
  light: NodeLightClient,
  minHeight: number,
) => Promise<Answer<Value> | Failure>;

/** CL15: makes a request at a node that has executed `minHeight`. Throws ClientError. */
export async function readRpc<Value>(session: Session, request: NodeRequest<Value>, options: ReadOptions = {}): Promise<Value> {
  const result = await readCurrent(session, options, async (node, { minHeight, light }) => {
    const failure = node.progress.height < minHeight ? await renewProgress(node, options.signal) : undefined;
    if (failure !== undefined) return failure;
    if (node.progress.height < minHeight) return fail("behind");
    // CL35: each response may come from another node, so the request gets a client of its own that sees their heights.
    let lowest = minHeight;
    const onProgress: RpcOptions["onProgress"] = (progress, askedMs) => {
      lowest = Math.min(lowest, progress?.height ?? lowest);
      node.connection.onProgress?.(progress, askedMs);
    };
    const plain = createRpc({ ...node.connection, onProgress });
    const answer = await request({ ...plain, genesis: node.rpc.genesis }, plain.call, light, minHeight);
    if (lowest < minHeight) return fail("behind");
    return answer.ok || "reason" in answer ? answer : unanswered(answer.failure);
  });
  return orThrow(result, { what: "The request failed" }).value;
}

function resultOf<Response extends { readonly height: Height }, Value>(
  answer: Answer<Response>,
  pick: (response: Response) => Value,
): ReadResult<Value> {
  return answer.ok ? { ok: true, value: pick(answer.value), height: answer.value.height } : unanswered(answer.failure);
}

export function createTableClient(api: ModuleApi, table: TableApi, read: Read): TableClient {
  const routes = tableRoutesOf(api, table);
  return {
    get: async (key, options) =>
      checkInput(table.key, key) ??
      read(options, async ({ call }, signal) => resultOf(await call(routes.get, key, { signal }), ({ value }) => value ?? undefined)),
    list: async (page = {}, options) =>
      checkOptions(table.name, page, ["prefix", "after", "count"]) ??
      checkPrefix(table, page.prefix) ??
      read(options, async ({ call }, signal) => {
        const { prefix = {}, ...rest } = page;
        const fields = Object.fromEntries(Object.entries(prefix).map(([name, value]) => [KEY_PREFIX + name, value]));
        const answer = await call(routes.list, { ...rest, ...fields }, { signal });
        const hasPrefix = prefixTestOf(table, prefix as Values);
        if (answer.ok && !answer.value.entries.every(({ key }) => hasPrefix(encodedKeyOf(table, key))))
          return fail("wrongKey", "The node lists entries outside the prefix, as one of release 0.7.0 does. Use another node.");
        return resultOf(answer, ({ entries, next }) => ({ entries, next: next ?? undefined }));
      }),
    prove: async (key, options) =>
      checkInput(table.key, key) ??
      read<Exclude<ProofResult<Values | undefined>, Failure>>(options, async ({ call, light }, signal) => {
        const answer = await call(routes.prove, { fast: 1, ...key }, { signal });
        return answer.ok
          ? verifyEntry({ api, table, key }, answer.value, light, () => call(modulesRoute, {}, { signal }))
          : unanswered(answer.failure);
      }),
  };
}

/** A filter that was ignored would return the rows of others. */
function checkOptions(name: string, given: object, options: readonly string[]): Failure | undefined {
  const unknown = Object.keys(given).find((option) => !options.includes(option));
  if (unknown === undefined) return undefined;
  return fail("badInput", `${name}: there is no option "${unknown}"${meantHint(unknown, options)}. The options are ${options.join(", ")}.`);
}

function checkPrefix(table: TableApi, prefix: unknown): Failure | undefined {
  const error = prefix === undefined ? undefined : findPrefixError(table, prefix);
  return error === undefined ? undefined : fail("badInput", `${table.name}: ${error}`);
}

export function createQueryMethod(api: ModuleApi, query: QueryApi, read: Read): QueryMethod {
  const route = queryRouteOf(api, query);
  const layout = createLayout(query.name, query.number, query.input);
  async function ask(input: Values, options: QueryOptions = {}): Promise<ReadResult<Values | undefined>> {
    const { prove = false } = options;
    if (typeof prove !== "boolean") return fail("badInput", "`prove` must be true or false.");
    const failure = findMisspelling(options, ["prove"]) ?? checkInput(layout, input);
    if (failure !== undefined) return failure;
    if (!prove)
      return read({ ...options, isUnproven: true }, async ({ call }, signal) =>
        resultOf(await call(route, input, { signal }), ({ output }) => output ?? undefined),
      );
    const { askProven, findProvingError } = await import("./proven_query.ts");
    return findProvingError(api) ?? read(options, (node, signal) => askProven(node, { api, query, input }, signal));
  }
  return ask as QueryMethod;
}

export function createEventMethod(api: ModuleApi, event: Layout, read: Read): EventMethod {
  const route = eventsRouteOf(api, event);
  return async ({ where = {}, ...page } = {}, options) => {
    const filters = Object.entries(where).filter(([, value]) => value !== undefined);
    const failure = checkOptions(event.name, page, ["where", "height", "before", "count"]) ?? checkFilters(event, filters);
    if (failure !== undefined) return failure;
    const given = { ...page, ...Object.fromEntries(filters.map(([name, value]) => [FILTER_PREFIX + name, value])) };
    // An empty page must not mean that the node has not written the block yet.
    return read({ minHeight: page.height, ...options }, async ({ call }, signal) =>
      resultOf(
        await call(route, given as Parameters<typeof call<typeof route>>[1], { signal }),
        ({ events, next, fromHeight }): EventPage => {
          // An event of an earlier version may lack fields. It keeps the JSON form that the node reports.
          const decode = (fields: unknown): Values => event.schema.read(fields) ?? (Object(fields) as Values);
          const decoded = events.map(({ name: _, ...each }) => ({
            ...each,
            transaction: each.transaction ?? undefined,
            fields: decode(each.fields),
          }));
          return { events: decoded, next: next ?? undefined, fromHeight };
        },
      ),
    );
  };
}

function checkFilters(event: Layout, filters: readonly (readonly [string, unknown])[]): Failure | undefined {
  const indexed = indexedFieldsOf(event);
  const [filter, ...more] = filters;
  if (filter === undefined) return undefined;
  const [name, value] = filter;
  if (more.length > 0 || !Object.hasOwn(indexed, name))
    return fail(
      "badInput",
      `${event.name}: \`where\` takes one of the indexed fields (${Object.keys(indexed).join(", ") || "there are none"})`,
    );
  const error = indexed[name]?.check(value);
  return error === undefined ? undefined : fail("badInput", `${event.name}: ${name}: ${error}`);
}
