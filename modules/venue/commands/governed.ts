/** Prints the outcome of an operation that the venue either ran or announced. */

import { printReceipt } from "../../../node/cli/sending.ts";
import type { JsonChoice } from "../../../node/command/result.ts";
import type { Governed } from "../client/govern.ts";

export function reportGoverned(
  options: JsonChoice,
  { receipt, announcement }: Governed,
  [done, planned]: readonly [string, string],
  what: string,
): void {
  const text =
    announcement === undefined
      ? `${done} ${what}`
      : `announced ${planned} ${what} as number ${announcement.announcement}; see: sealstone venue show`;
  printReceipt(receipt, text, options, { announcement });
}
