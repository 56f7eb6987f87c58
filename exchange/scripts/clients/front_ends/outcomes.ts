/** What the SDK's results and errors promise. */

import { MAY_BE_PUBLIC } from "../../../../client/exposure.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import type { Told } from "../front_end.ts";

/** Calls `retry` of an unfinished transaction so many times. */
export async function toldOf(call: Promise<unknown>, { retries }: { readonly retries: number }): Promise<Told> {
  try {
    await call;
    return { type: "done" };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.reason === "resultLost") return { type: "unknown", text: error.reason };
    // A cancel has succeeded, and a read after it has failed.
    if (error.type === "read" && error.receipt !== undefined) return { type: "unknown", text: error.reason };
    if (error.mayHappenUntil === "never") return { ...refusalOf(error.reason), mayBePublic: error.mayBePublic };
    return retries === 0 ? { type: "undecided", text: error.reason } : toldOf(error.retry(), { retries: retries - 1 });
  }
}

export const refusalOf = (reason: string): Told => ({ type: reason === "orderNotFound" ? "ended" : "refused", text: reason });

/** For a front end whose user gets only a text. */
export const withExposure = (told: Told): Told => ({ ...told, mayBePublic: told.text?.includes(MAY_BE_PUBLIC) });

/** Why a read has failed. */
export function reasonOf(error: unknown): string {
  if (error instanceof ClientError) return error.reason;
  throw error;
}
