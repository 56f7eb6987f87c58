/** What a result code means and what the sender can do about it, for the kernel's codes and those of modules. */

import type { Refusal } from "../application.ts";

export interface CodeDescription {
  readonly meaning: string;
  readonly advice: string;
  /** May the same signed bytes succeed later? Always false once a transaction is final: its nonce is used. */
  readonly canRetry: boolean;
}

export const describe = (meaning: string, advice: string, canRetry = false): CodeDescription => ({ meaning, advice, canRetry });

/** The refusal with which admission reports this code. */
export function refusalFrom(name: string, { meaning, advice, canRetry }: CodeDescription): Refusal {
  return { code: name, canRetry, advice: `${meaning} ${advice}` };
}
