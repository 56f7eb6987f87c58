/** Judges answers by the description of the RPC: they must fit it, and have no field that it does not know. */

import { Ajv2020, type ValidateFunction } from "ajv/dist/2020.js";
import { describeRpc } from "../../../node/openapi/document.ts";

export const description = describeRpc({ version: "test", isBuilder: true });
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
const judges = new Map<string, ValidateFunction>();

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
  const judge = judges.get(pointer) ?? ajv.compile({ $ref: `rpc#/${pointer}` });
  judges.set(pointer, judge);
  return judge(answer.body) ? undefined : `${asked.method} ${address} (${answer.status}): ${ajv.errorsText(judge.errors?.slice(0, 5))}`;
}
