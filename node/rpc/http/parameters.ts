/** What requests name in their path and their query, as schemas: requests are judged by them, and the description of the RPC is made from them. */

import type { Context } from "hono";
import * as z from "zod";
import { type AccountId, Height, parseHash } from "../../../types/ids.ts";
import { badRequest, failureResponse } from "./errors.ts";

/** Of one route. */
export interface Parameters<Path extends z.ZodObject = z.ZodObject, Query extends z.ZodObject = z.ZodObject> {
  readonly path?: Path;
  readonly query?: Query;
}

/** All of them, or the response that names the first one that is wrong. `advice` says what is right. */
export function readParameters<Path extends z.ZodObject, Query extends z.ZodObject>(
  { req }: Context,
  { path, query }: Parameters<Path, Query>,
  advice: string,
): (z.output<Path> & z.output<Query>) | Response {
  const inPath = path?.safeParse(req.param());
  const inQuery = query?.safeParse(req.query());
  const issue = inPath?.error?.issues[0] ?? inQuery?.error?.issues[0];
  if (issue !== undefined) return failureResponse(badRequest(issue.message, advice));
  return { ...inPath?.data, ...inQuery?.data } as z.output<Path> & z.output<Query>;
}

/** Digits without a sign or a leading zero. */
export const wholeNumber = ({ min, max, error }: { readonly min: number; readonly max: number; readonly error: string }) =>
  z
    .string({ error })
    .refine((text) => /^(0|[1-9]\d{0,15})$/.test(text) && Number(text) >= min && Number(text) <= max, { error })
    .meta({ override: { type: "integer", minimum: min, maximum: max } })
    .transform(Number);

export const HEIGHT_MAX = 999_999_999_999_999;

export const heightFrom = (min: number, error: string) =>
  wholeNumber({ min, max: HEIGHT_MAX, error }).transform((height) => Height.of(height));

/** 32 bytes. */
export const hashText = <Hash extends string>(error: string) =>
  z
    .string({ error })
    .refine((text) => parseHash(text) !== undefined, { error })
    .meta({ override: { type: "string", pattern: "^[0-9a-f]{64}$" } })
    .transform((text) => text as Hash);

export const accountText = (error: string) => hashText<AccountId>(error);
