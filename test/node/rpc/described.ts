/** Validates responses against a builder's OpenAPI document: they must match it, have no other field, and give only declared 404 codes. */

import { Ajv2020, type ValidateFunction } from "ajv/dist/2020.js";
import * as markets from "../../../exchange/types/markets/routes.ts";
import type { BuilderCore } from "../../../node/builder/interface.ts";
import * as members from "../../../types/members/routes.ts";
import * as bundles from "../../../types/rpc/bundles.ts";
import * as chain from "../../../types/rpc/chain.ts";
import * as sealing from "../../../types/rpc/sealing.ts";
import * as status from "../../../types/rpc/status.ts";
import * as transactions from "../../../types/rpc/transactions.ts";
import * as views from "../../../types/rpc/views.ts";
import { appOf } from "./fake_core.ts";

export const description = await (await appOf({ builder: {} as BuilderCore }).request("/v1/openapi.json")).json();
const paths = Object.keys(description.paths ?? {});

/** Users' programs must let later releases add fields; this one's must all be told. */
function close(schema: unknown): void {
  if (typeof schema !== "object" || schema === null) return;
  if ("properties" in schema && "type" in schema && schema.type === "object" && !("additionalProperties" in schema))
    Object.assign(schema, { additionalProperties: false });
  for (const part of Object.values(schema)) close(part);
}

const ajv = new Ajv2020({ strict: false, validateFormats: false });
const closed = structuredClone(description);
close(closed);
ajv.addSchema({ ...closed, $id: "rpc" });
const validators = new Map<string, ValidateFunction>();

/** Writing leaves out undeclared fields, so they never reach the validation below. This makes a handler that gives one fail instead. */
for (const route of [bundles, chain, markets, members, sealing, status, transactions, views].flatMap(Object.values)) {
  const write = route.response?.write;
  if (write === undefined) continue;
  route.response.write = (value) => {
    const json = write(value);
    const lost = lostFields(value, json, route.path);
    if (lost.length > 0) throw new Error(`undeclared: ${lost.join(", ")}`);
    return json;
  };
}

function lostFields(value: unknown, json: unknown, path: string): string[] {
  if (json === undefined) return value === undefined ? [] : [path];
  if (typeof json !== "object" || json === null) return [];
  return Object.entries(value).flatMap(([key, each]) => lostFields(each, json[key], `${path}.${key}`));
}

const escaped = (key: string): string => key.replaceAll("~", "~0").replaceAll("/", "~1");

/** What is wrong with it; undefined: nothing. */
export function findError(
  asked: { readonly method: string; readonly path: string },
  answer: { readonly status: number; readonly body: unknown },
) {
  const [address = ""] = asked.path.split("?");
  const path = paths.find((each) => new RegExp(`^${each.replace(/\{\w+\}/g, "[^/]+")}$`).test(address));
  const method = asked.method.toLowerCase();
  const responses = (description.paths?.[path ?? ""] as Readonly<Record<string, { responses: object }>> | undefined)?.[method]?.responses;
  const status = responses !== undefined && String(answer.status) in responses ? String(answer.status) : "default";
  // What is no route answers like routes that fail.
  const pointer =
    responses === undefined
      ? "components/schemas/Failure"
      : `paths/${escaped(path ?? "")}/${method}/responses/${status}/content/application~1json/schema`;
  const code = answer.status === 404 && responses !== undefined ? answer.body.error.code : undefined;
  if (code !== undefined && !responses.default.description.includes(`\`${code}\``)) return `${address} does not declare the error ${code}`;
  const validate = validators.get(pointer) ?? ajv.compile({ $ref: `rpc#/${pointer}` });
  validators.set(pointer, validate);
  return validate(answer.body)
    ? undefined
    : `${asked.method} ${address} (${answer.status}): ${ajv.errorsText(validate.errors?.slice(0, 5))}`;
}
