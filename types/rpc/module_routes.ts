/** The routes of declared modules, derived from their declarations. Node, client and gateway all use them. */

import type { ChainId, Height, TimestampMs, TransactionHash } from "../ids.ts";
import { TRANSACTION_OPERATIONS_MAX, VALIDATORS_MAX } from "../limits.ts";
import type { Fields, Layout, ModuleApi, QueryApi, TableApi } from "../modules/declaration.ts";
import { declarationSchema } from "../modules/declaration_json.ts";
import { LEGACY_ID_MAX, MODULE_ID_MAX, PLAN_MODULES_MAX } from "../modules/limits.ts";
import { type Infer, t } from "../schema/index.ts";
import { OPERATION_BYTES } from "../transactions/transaction.ts";
import { defineRoute, parameter } from "./route.ts";
import { fast, HEIGHT_MAX } from "./values.ts";

export const PAGE_COUNT_MAX = 100;
/** In front of the name of an indexed field, which could otherwise be taken for `count` or `height`. */
export const FILTER_PREFIX = "where.";
/** In front of the name of a key's field, in a request for the entries whose keys begin with it. */
export const KEY_PREFIX = "prefix.";

const PROOF_BYTES_MAX = 64 * 1024;
const ENCODING_BYTES_MAX = 4_096;
/** A release may have several versions of a module. */
const INSTALLED_MAX = 16 * MODULE_ID_MAX;

const height = t.integer<Height>();
const stateHeight = height.describe("The response describes the state after this block.");
const count = parameter(t.integer(1, PAGE_COUNT_MAX), { default: 50 });
const next = t.nullable(t.string).describe("Asks for the next page; null on the last one.");
const inactive = { moduleInactive: "the module is not active on this chain" };

export const certifiedHeader = {
  header: t.hex(ENCODING_BYTES_MAX).describe("The encoded header that names the state root."),
  certificate: t.hex(ENCODING_BYTES_MAX).describe("The encoded commit certificate of that header."),
};

const version = { id: t.u8, name: t.string, version: t.u16, declarationHash: t.hash };
const parameters = t.json.describe("By name, as the module declares them.");

const plan = {
  name: t.string,
  sequence: t.u32,
  height: height.describe("The first block that runs these versions."),
  modules: t.list(
    t.object({
      ...version,
      name: t.nullable(t.string),
      parameters: t.json.describe("By name; in hex if this node has no declaration that decodes them."),
      isInstalled: t.bool.describe("False: this node lacks the version, and stops before the plan's height."),
    }),
    PLAN_MODULES_MAX,
  ),
};

export const modulesRoute = defineRoute({
  method: "GET",
  path: "/v1/modules",
  summary: "The active modules with their declarations, the upgrade plans, and the versions that this node has",
  response: t.object({
    chainId: t.id<ChainId>(),
    height: stateHeight,
    modules: t.list(
      t.object({ ...version, fromHeight: height, account: t.account, parameters, declaration: declarationSchema }),
      MODULE_ID_MAX,
    ),
    configured: t
      .list(t.object({ ...version, fromHeight: height }), LEGACY_ID_MAX)
      .describe("Markets, members and builders, where genesis or the node's configuration has activated them rather than a plan."),
    plan: t.nullable(t.object(plan)).describe("The plan that is accepted and waits for its height."),
    lastPlan: t.nullable(
      t.object({
        ...plan,
        isApplied: t.bool.describe("False: it could not be activated, and was dropped."),
        reason: t.optional(t.string.describe("Why it was dropped, if this node has executed that block.")),
      }),
    ),
    nextSequence: t.u32.describe("The `sequence` that the next plan must have."),
    signers: t.list(t.object({ publicKey: t.hash, weight: t.u64 }), VALIDATORS_MAX).describe("The validators that may sign a plan now."),
    installed: t.list(t.object(version), INSTALLED_MAX).describe("The versions that this node can run."),
  }),
  errors: { notFound: "the chain's application is no ledger" },
});

export type ModulesResponse = Infer<typeof modulesRoute.response>;

export const planCheckRoute = defineRoute({
  method: "POST",
  path: "/v1/upgrades/check",
  summary: "What the chain would answer to an upgrade plan in the next block, and whether it would activate. Nothing is submitted",
  body: {
    "application/octet-stream": { type: "string", format: "binary", description: "The SignedPlan encoding, with or without signatures." },
  },
  response: t.object({
    result: t.string.describe('"ok", the name of the error, or "planWouldBeDropped".'),
    advice: t.optional(t.string),
    trial: t.optional(
      t.object({
        type: t.literal("applied", "dropped", "untried").describe("What became of the plan on a copy of the present state."),
        reason: t.optional(t.string),
        retryAfterMs: t.optional(t.u64.describe("For a plan without a quorum: when the node has time for its trial.")),
      }),
    ),
  }),
  errors: { tooLarge: "the body exceeds its limit", notFound: "the chain's application is no ledger" },
});

/** FF14: a field of the key that is named `fast` keeps its parameter, so such a table is proven by commit certificates only. */
export const takesFast = (table: TableApi): boolean => !Object.hasOwn(table.key.fields, "fast");

export function tableRoutesOf({ name }: Pick<ModuleApi, "name">, table: TableApi) {
  const path = `/v1/modules/${name}/tables/${table.name}`;
  const common = { method: "GET", errors: inactive } as const;
  const value = t.nullable(table.value.schema).describe("Null: the table has no such key.");
  const byKey = { ...common, parameters: table.key.fields };
  const prefixes: Record<never, never> = Object.fromEntries(
    Object.entries(table.ordered ? table.key.fields : {}).map(([name, field]) => [
      KEY_PREFIX + name,
      parameter(field, { isOptional: true }),
    ]),
  );
  return {
    list: defineRoute({
      ...common,
      path,
      summary: `A page of the entries of ${name}.${table.name}`,
      parameters: { after: parameter(t.string.describe("`next` of the page before."), { isOptional: true }), count, ...prefixes },
      refusesOthers: true,
      response: t.object({
        height: stateHeight,
        entries: t.list(t.object({ key: table.key.schema, value: table.value.schema }), PAGE_COUNT_MAX),
        next,
        rows: t.optional(t.u64.describe("How many entries the whole table has.")),
      }),
    }),
    get: defineRoute({
      ...byKey,
      path: `${path}/entry`,
      summary: `One entry of ${name}.${table.name}`,
      response: t.object({ height: stateHeight, value }),
    }),
    prove: defineRoute({
      ...byKey,
      parameters: takesFast(table) ? { ...table.key.fields, fast } : table.key.fields,
      path: `${path}/proof`,
      summary: `One entry of ${name}.${table.name} in a recent certified state, with its proof`,
      errors: { ...inactive, notCertified: "no certified state has the module yet" },
      response: t.object({
        height: stateHeight,
        value,
        proof: t.nullable(t.hex(PROOF_BYTES_MAX)).describe("Null for a missing key of a table that is not ordered."),
        ...certifiedHeader,
      }),
    }),
  };
}

/** `path`: the query's own one; left out: the path that every query has. */
export function queryRouteOf({ name }: Pick<ModuleApi, "name">, query: QueryApi, path = `/v1/modules/${name}/queries/${query.name}`) {
  return defineRoute({
    method: "GET",
    path,
    summary: `The query ${name}.${query.name}`,
    parameters: query.input,
    errors: {
      ...inactive,
      queryFailed: "the module's handler failed on this input",
      busy: "queries have used up their share of the node's time",
    },
    response: t.object({ height: stateHeight, output: t.nullable(t.object(query.output)).describe("Null: the query found nothing.") }),
  });
}

export function encodeRouteOf({ name }: Pick<ModuleApi, "name">, operation: Layout) {
  return defineRoute({
    method: "POST",
    path: `/v1/modules/${name}/operations/${operation.name}/encode`,
    summary: `The slots of ${name}.${operation.name} with this input, for a transaction. Nothing is submitted`,
    body: { "application/json": operation.schema.jsonSchema },
    errors: { ...inactive, tooLarge: "the body exceeds its limit" },
    response: t.object({ slots: t.hex(TRANSACTION_OPERATIONS_MAX * OPERATION_BYTES).describe("One or more slots of 64 bytes.") }),
  });
}

export const indexedFieldsOf = ({ fields }: Layout): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, { kind }]) => kind.isIndexed === true));

/** `event`: undefined for all events of the module. */
export function eventsRouteOf(api: Pick<ModuleApi, "name" | "events">, event: Layout | undefined) {
  const filters = Object.entries(event === undefined ? {} : indexedFieldsOf(event)).map(
    ([name, field]) => [FILTER_PREFIX + name, parameter(field, { isOptional: true })] as const,
  );
  const shown = t.object({
    height,
    index: t.u32.describe("Among the events of all modules in that block."),
    timeMs: t.integer<TimestampMs>(),
    name: t.string,
    transaction: t.nullable(t.id<TransactionHash>()).describe("Null: a hook of the block emitted it."),
    fields: t.json.describe("As the version that emitted the event declared them."),
  });
  return defineRoute({
    method: "GET",
    path: `/v1/modules/${api.name}/events${event === undefined ? "" : `/${event.name}`}`,
    summary: `The events ${event === undefined ? `of ${api.name}` : `${api.name}.${event.name}`}, newest first`,
    parameters: {
      height: parameter(t.integer<Height>(0, HEIGHT_MAX).describe("Only the events of this block."), { isOptional: true }),
      before: parameter(t.matching(/^\d{1,15}-\d{1,9}$/).describe("`next` of the page before."), { isOptional: true }),
      count,
      ...Object.fromEntries(filters),
    },
    refusesOthers: true,
    errors: { ...inactive, notFound: "this node keeps no history", pruned: "this node does not have the events of that height" },
    response: t.object({
      fromHeight: height.describe("This node has the events from this height to `height`."),
      height,
      events: t.list(shown, PAGE_COUNT_MAX),
      next,
    }),
  });
}
