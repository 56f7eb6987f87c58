/** What a testnet needs to know of another release, whose sources are in a checkout. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { readTextFileSync } from "../../node/config/text_file.ts";

/** That of release 0.7.0, the oldest whose nodes run beside today's. */
export const CHECKOUT_REVISION_MIN = 4;

/** 0 if the checkout has no revisions. */
export function latestRevisionOf(checkout: string): number {
  const file = join(checkout, "types", "revisions.ts");
  return existsSync(file) ? Number(/const LATEST_REVISION\b.*= (\d+)/.exec(readTextFileSync(file, "list of revisions"))?.[1] ?? 0) : 0;
}
