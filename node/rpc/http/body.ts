/** Reads a request's body up to a limit of its own, and within the bound on all unfinished bodies (Z11). */

import type { HttpBindings } from "@hono/node-server";
import type { Context } from "hono";
import type { BodyFailure, UnfinishedBody } from "../../../types/collections/unfinished_bodies.ts";
import { badRequest, busy, failureResponse, tooLarge } from "./errors.ts";
import { readIncoming, unfinishedBodies } from "./incoming_body.ts";

/** The body, or the response that refuses it. */
export async function bodyOf(context: Context, bytesMax: number): Promise<Uint8Array | Response> {
  const body = await readBody(context, bytesMax);
  return typeof body === "string" ? refusalOf(body, bytesMax) : body;
}

export function refusalOf(failure: BodyFailure | "empty", bytesMax: number): Response {
  if (failure === "tooLarge") return failureResponse(tooLarge(bytesMax));
  if (failure === "dropped") return failureResponse(busy("this node is receiving too many large requests, and this one was the oldest"));
  if (failure === "empty") return failureResponse(badRequest("the body is empty", "send the transaction in the body"));
  // The client disconnected or was too slow. That is not a fault of this node, and the response is unlikely to be read.
  return failureResponse(badRequest("the connection ended before the body was complete", "send the request again"));
}

/** Never rejects. */
export function readBody({ env, req }: Context, bytesMax: number): Promise<Uint8Array | BodyFailure | "empty"> {
  const { incoming } = (env ?? {}) as Partial<HttpBindings>;
  // A web stream costs more than the rest of a small request. It is for requests without a socket, or whose stream exists already.
  if (incoming?.readableFlowing === null) return readIncoming(incoming, bytesMax);
  if (Number(req.header("content-length")) > bytesMax) return Promise.resolve("tooLarge");
  const stream = req.raw.body;
  if (stream === null) return Promise.resolve("empty");
  return new Promise((onEnd) => {
    const body = unfinishedBodies.begin({ address: "", lengthMax: bytesMax, onEnd });
    receive(stream, body).catch(() => body.end("broken"));
  });
}

async function receive(stream: ReadableStream<Uint8Array>, body: UnfinishedBody): Promise<void> {
  for await (const part of stream) {
    body.add(part);
    if (body.isEnded) return;
  }
  body.end();
}
