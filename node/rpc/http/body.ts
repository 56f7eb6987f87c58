/** Reads a request's body up to a bound, without ever holding more than the bound plus one piece of the stream. */

import type { Context } from "hono";
import { concatBytes } from "../../../types/bytes.ts";
import { systemCodeOf } from "../../command/failure.ts";
import { badRequest, failureResponse, tooLarge } from "./errors.ts";

/** The body, or the response that refuses it. */
export async function bodyOf(context: Context, bytesMax: number): Promise<Uint8Array | Response> {
  try {
    return await readBody(context, bytesMax);
  } catch (error) {
    // The client disconnected or was too slow. That is not a fault of this node, and the response is unlikely to be read.
    if (systemCodeOf(error) !== "ECONNRESET" && !context.req.raw.signal.aborted) throw error;
    return failureResponse(badRequest("the connection ended before the body was complete", "send the request again"));
  }
}

async function readBody(context: Context, bytesMax: number): Promise<Uint8Array | Response> {
  const declared = context.req.header("content-length");
  if (declared !== undefined) {
    if (Number(declared) > bytesMax) return failureResponse(tooLarge(bytesMax));
    // The HTTP server enforces the declared length.
    return new Uint8Array(await context.req.arrayBuffer());
  }
  const stream = context.req.raw.body;
  if (stream === null) return failureResponse(badRequest("the body is empty", "send the transaction in the body"));
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of stream) {
    bytes += part.length;
    if (bytes > bytesMax) return failureResponse(tooLarge(bytesMax));
    parts.push(part);
  }
  return concatBytes(parts);
}
