/** `GET /v1/openapi.json`: the OpenAPI 3.1 document, made at the first request from the declarations of the routes that this node serves. */

import * as z from "zod";
import { pathParametersOf, type Route } from "../../../types/rpc/route.ts";
import { openApiRoute } from "../../../types/rpc/status.ts";
import { failure } from "../../../types/rpc/values.ts";
import type { JsonSchema } from "../../../types/schema/index.ts";
import { genesisSchema } from "../../config/genesis_file.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { bundleSchema } from "./bundles.ts";
import { signedTransaction } from "./transaction_json.ts";

/** JSON that people write. It is validated by zod, which refuses unknown fields and reports all mistakes at once. Routes refer to it by `component`. */
const WRITTEN_BY_USERS = { Genesis: genesisSchema, SignedTransaction: signedTransaction, BundleRequest: bundleSchema };

export function serveOpenApi(routesOf: () => readonly Route[], version: string): ServedRoute {
  let text: string | undefined;
  return serve(openApiRoute, (_, context) => {
    text ??= JSON.stringify(describeRoutes([...routesOf(), openApiRoute], version));
    return context.body(text, 200, { "content-type": "application/json" });
  });
}

export function describeRoutes(routes: readonly Route[], version: string) {
  const schemas: Record<string, JsonSchema> = {};
  const paths: Record<string, Record<string, object>> = {};
  for (const route of routes) {
    const path = route.path.replace(/(?<=\/):(\w+)/g, "{$1}");
    paths[path] = { [route.method.toLowerCase()]: operationOf(route, (schema) => withReferences(schema, schemas)), ...paths[path] };
  }
  const declared = JSON.stringify(paths);
  for (const [name, schema] of Object.entries(WRITTEN_BY_USERS)) {
    if (!declared.includes(`/schemas/${name}"`)) continue;
    const { $schema: _, ...jsonSchema } = z.toJSONSchema(schema, { io: "input", unrepresentable: "any" });
    schemas[name] = jsonSchema;
  }
  const description =
    "Amounts are decimal strings in the asset's smallest unit, and bytes are hex. Later releases may add fields to responses.";
  const info = { title: "Sealstone node", version, description, license: { name: "Apache-2.0", identifier: "Apache-2.0" } };
  return { openapi: "3.1.1", info, paths, components: { schemas } };
}

function operationOf(route: Route, refer: (schema: JsonSchema) => JsonSchema): object {
  const { summary, body, status = 200, contentType, response, otherResponses = {}, errors = {} } = route;
  const responseOf = (description: string, schema: JsonSchema | undefined, type = "application/json") =>
    schema === undefined ? { description } : { description, content: { [type]: { schema: refer(schema) } } };
  const codes = Object.entries(errors).map(([code, when]) => ` \`${code}\`: ${when}.`);
  return {
    summary,
    parameters: route.parameters && parametersOf(route),
    requestBody: body && { required: true, content: mapValues(body, (schema) => ({ schema })) },
    responses: {
      [status]: responseOf("Success.", response.jsonSchema, contentType),
      ...mapValues(otherResponses, ({ description, schema }) => responseOf(description, schema?.jsonSchema)),
      default: responseOf(`An error, with its reason and what to do.${codes.join("")}`, failure.jsonSchema),
    },
  };
}

function parametersOf(route: Route): readonly object[] {
  const inPath = pathParametersOf(route);
  return Object.entries(route.parameters ?? {}).map(([name, parameter]) => {
    const { description, ...schema } = parameter.jsonSchema;
    const hasDefault = parameter.default !== undefined;
    return {
      in: inPath.includes(name) ? "path" : "query",
      name,
      description,
      required: !hasDefault && parameter.isOptional !== true,
      schema: hasDefault ? { ...schema, default: parameter.write(parameter.default) } : schema,
    };
  });
}

/** Moves every named schema into `components` and leaves a reference. One whose name another schema has taken stays where it is. */
function withReferences(schema: JsonSchema, components: Record<string, JsonSchema>): JsonSchema {
  const refer = (inner: unknown): JsonSchema => withReferences(inner as JsonSchema, components);
  const { title, description, ...rest }: Record<string, unknown> = schema;
  if (rest.properties !== undefined) rest.properties = mapValues(rest.properties as JsonSchema, refer);
  if (rest.items !== undefined) rest.items = refer(rest.items);
  if (Array.isArray(rest.anyOf)) rest.anyOf = rest.anyOf.map(refer);
  if (typeof title !== "string") return { ...rest, description };
  components[title] ??= rest;
  const isSame = JSON.stringify(components[title]) === JSON.stringify(rest);
  return isSame ? { $ref: `#/components/schemas/${title}`, description } : { ...rest, description };
}

function mapValues<From, To>(record: Readonly<Record<string, From>>, map: (value: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value)]));
}
