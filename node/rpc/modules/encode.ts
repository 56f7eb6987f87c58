/** Encodes an operation for a client in another language, which signs and submits the result itself. */

import { concatBytes } from "../../../types/bytes.ts";
import type { Layout, ModuleApi, Values } from "../../../types/modules/declaration.ts";
import { isRecord } from "../../../types/modules/declaration_check.ts";
import { encodePayload } from "../../../types/modules/layout.ts";
import { OPERATION_BYTES_MAX } from "../../../types/modules/limits.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { encodeRouteOf } from "../../../types/rpc/module_routes.ts";
import { operationToSsz, operationType } from "../../../types/transactions/transaction.ts";
import { readJson } from "../../config/json_text.ts";
import { decodeText } from "../../config/text_file.ts";
import { bodyOf } from "../http/body.ts";
import { badRequest, failureResponse } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";

/** JSON may spell one byte of text with six. */
const BODY_BYTES_MAX = 8 * OPERATION_BYTES_MAX;

export function encodeRoute(api: ModuleApi, layout: Layout): ServedRoute {
  const names = Object.keys(layout.fields);
  const refuse = (message: string): Response =>
    failureResponse(badRequest(message, `send a JSON object with ${names.join(", ") || "no keys"}`));
  return serve(encodeRouteOf(api, layout), async (_, context) => {
    const body = await bodyOf(context, BODY_BYTES_MAX);
    if (body instanceof Response) return body;
    const text = decodeText(body);
    const json = text.ok ? readJson(text.text) : undefined;
    if (json?.ok !== true || !isRecord(json.value) || json.repeated.length > 0)
      return refuse("the body is no JSON object with distinct keys");
    if (Object.keys(json.value).some((key) => !names.includes(key))) return refuse(`the body has a key that ${layout.name} does not take`);
    const error = layout.schema.explain(json.value);
    if (error !== undefined) return refuse(error);
    const payload = encodePayload(layout, layout.schema.read(json.value) as Values);
    const slots = encodeLongOperation({ module: api.id, operation: layout.number, payload });
    return { slots: concatBytes(slots.map((slot) => operationType.serialize(operationToSsz(slot)))) };
  });
}
