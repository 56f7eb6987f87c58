/** What the SDK's results and errors promise. */

import { ClientError } from "../../../client/modules/errors.ts";
import type { Told } from "../front_end.ts";

/** Calls `retry` of an unfinished transaction so many times. */
export async function toldOf(call: Promise<unknown>, { retries }: { readonly retries: number }): Promise<Told> {
  try {
    await call;
    return { type: "done" };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.reason === "resultLost") return { type: "unknown", text: error.reason };
    if (error.mayHappenUntil === "never") return refusalOf(error.reason);
    return retries === 0 ? { type: "undecided", text: error.reason } : toldOf(error.retry(), { retries: retries - 1 });
  }
}

export const refusalOf = (reason: string): Told => ({ type: reason === "orderNotFound" ? "ended" : "refused", text: reason });

/** Why a read has failed. */
export function reasonOf(error: unknown): string {
  if (error instanceof ClientError) return error.reason;
  throw error;
}
