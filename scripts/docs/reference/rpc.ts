/** The page of RPC routes, made from the same OpenAPI document that a node serves. */

import { describeRoutes } from "../../../node/rpc/routes/openapi.ts";
import { chainEvent } from "../../../types/rpc/events.ts";
import { faucetRoute } from "../../../types/rpc/faucet.ts";
import type { Route } from "../../../types/rpc/route.ts";
import { openApiRoute } from "../../../types/rpc/status.ts";
import { fieldsOf, type JsonSchemaNode, literalOf, typeOf } from "./json_schema.ts";
import { code, pageOf, prose, type Row, requireDescriptions, sentence, sharedRowsOf, table, tableWithShared } from "./markdown.ts";
import { declaredRoutes } from "./node_surface.ts";

type Content = Readonly<Record<string, { readonly schema: JsonSchemaNode }>>;

interface Operation {
  readonly parameters?: readonly {
    readonly name: string;
    readonly description?: string;
    readonly required: boolean;
    readonly schema: JsonSchemaNode;
  }[];
  readonly requestBody?: { readonly content: Content };
  readonly responses: Readonly<Record<string, { readonly description: string; readonly content?: Content }>>;
}

const INTRODUCTION = `A node serves these routes, and describes them as OpenAPI 3.1 at \`GET /v1/openapi.json\`.
  [The HTTP API](http.md) explains errors, limits, the event stream and proofs. A declared module adds
  [routes of its own](modules.md). An amount is a decimal string in the smallest unit of its asset. A field with \`?\` may be
  absent. Any route can fail with \`badRequest\`, \`busy\` or \`internal\`.`;

/** A route belongs to the first section whose pattern fits its path. */
const SECTIONS: readonly (readonly [title: string, pattern: RegExp])[] = [
  ["Transactions", /^\/v1\/(transactions|sealing)/],
  ["Blocks and events", /^\/v1\/(blocks|certificates|events|genesis)/],
  ["Accounts", /^\/v1\/(accounts\/:id(\/history)?$|assets|faucet)/],
  ["Markets", /^\/v1\/(markets|accounts)/],
  ["Validators", /^\/v1\/(members|boundaries)/],
  ["Modules and upgrades", /^\/v1\/(modules|upgrades)/],
  ["Builders", /^\/v1\/(builder|bundles)/],
  ["Node", /./],
];

const PARAMETER_HEAD = ["Parameter", "Type", "Default", "Description"];

/** A parameter is explained once if so many routes describe it in the same words. */
const SHARED_COUNT_MIN = 4;

export async function rpcPage(): Promise<string> {
  const routes: readonly Route[] = [...(await declaredRoutes()), openApiRoute, faucetRoute];
  const { paths, components } = describeRoutes(routes, "");
  const operationOf = ({ path, method }: Route) => paths[path.replace(/(?<=\/):(\w+)/g, "{$1}")]?.[method.toLowerCase()] as Operation;
  requireDescriptions(
    "routes and parameters",
    routes.flatMap((route) => [
      [route.path, route.summary] as const,
      ...(operationOf(route).parameters ?? []).map(({ name, description }) => [`${name} of ${route.path}`, description] as const),
    ]),
  );
  const shared = sharedRowsOf(routes.map(operationOf).flatMap(parameterRowsOf), SHARED_COUNT_MIN);
  const groups = Map.groupBy(routes, ({ path }) => SECTIONS.find(([, pattern]) => pattern.test(path))?.[0]);
  const sections = SECTIONS.flatMap(([title]) => [
    `## ${title}`,
    ...(groups.get(title) ?? []).flatMap((route) => routeSection(route, operationOf(route), shared)),
  ]);
  // The stream is text to OpenAPI, so the document lacks the events of the chain.
  const schemas: Readonly<Record<string, unknown>> = { ...components.schemas, ChainEvent: chainEvent.jsonSchema };
  const types = Object.keys(schemas)
    .sort()
    .flatMap((name) => [`### ${name}`, ...typeSection(name, schemas[name] as JsonSchemaNode)]);
  return pageOf("RPC", "the route declarations in types/", [
    prose(INTRODUCTION),
    "## Shared parameters",
    table(PARAMETER_HEAD, shared),
    ...sections,
    "## Types",
    ...types,
  ]);
}

const parameterRowsOf = ({ parameters = [] }: Operation): Row[] =>
  parameters.map(({ name, description = "", required, schema }) => [
    code(required ? name : `${name}?`),
    typeOf(schema),
    schema.default === undefined ? "" : literalOf(schema.default),
    sentence(description),
  ]);

function routeSection(route: Route, operation: Operation, shared: readonly Row[]): string[] {
  const { requestBody, responses } = operation;
  const { method, path, summary, errors = {} } = route;
  const status = route.status ?? 200;
  const { [status]: success, default: _, ...others } = responses;
  const failures = [
    ...Object.entries(others).map(([other, { description }]) => [`HTTP ${other}`, sentence(description)]),
    ...Object.entries(errors).map(([name, when]) => [code(name), sentence(when)]),
  ];
  return [
    `### ${method} ${path}`,
    prose(sentence(summary)),
    ...tableWithShared(PARAMETER_HEAD, parameterRowsOf(operation), { link: "[Shared parameters](#shared-parameters)", rows: shared }),
    ...contentSection("Request", requestBody?.content),
    ...contentSection(`Response ${status}`, success?.content),
    table(["Other outcome", "When"], failures),
  ];
}

function contentSection(label: string, content: Content = {}): string[] {
  return Object.entries(content).flatMap(([type, { schema }]) => {
    const about = `**${label}**${type === "application/json" ? "" : ` (${code(type)})`}: ${typeOf(schema)}. ${sentence(schema.description ?? "")}`;
    return [prose(about), fieldTable(schema)];
  });
}

function typeSection(name: string, schema: JsonSchemaNode): string[] {
  return name === "Genesis" ? ["See [the genesis file](genesis.md)."] : [fieldTable(schema) || prose(sentence(typeOf(schema)))];
}

function fieldTable(root: JsonSchemaNode): string {
  const rows = fieldsOf(root).map(({ path, schema, isRequired }) => [
    code(isRequired ? path : `${path}?`),
    typeOf(schema),
    sentence(schema.description ?? schema.anyOf?.find((each) => each.description !== undefined)?.description ?? ""),
  ]);
  return table(["Field", "Type", "Description"], rows);
}
