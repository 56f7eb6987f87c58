/** Prints the outcome of an operation that the venue either ran or announced. */

import type { JsonChoice } from "../../../../command/result.ts";
import { printReceipt } from "../../../../command/sdk/sending.ts";
import type { Governed } from "../client/govern.ts";

/** `verbs` are the words for what was done and for what was announced, such as "listed" and "the listing of". */
export function governedText({ announcement }: Pick<Governed, "announcement">, verbs: readonly [string, string], what: string): string {
  if (announcement === undefined) return `${verbs[0]} ${what}`;
  return `announced ${verbs[1]} ${what} as number ${announcement.announcement}; see: sealstone venue show`;
}

export function reportGoverned(options: JsonChoice, governed: Governed, verbs: readonly [string, string], what: string): void {
  printReceipt(governed.receipt, governedText(governed, verbs, what), options, { announcement: governed.announcement });
}
