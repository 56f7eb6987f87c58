/** What later modules find in their context as `programs`. */

import type { AccountId } from "../../../../types/ids.ts";
import type { Prepared } from "../vm/index.ts";

/** Code is named by the SHA-256 of its bytes, and is never removed. Each call costs 1 unit of work. */
export interface ProgramService {
  hasCode(hash: string): boolean;
  codeOf(hash: string): Prepared | undefined;
  /** VM6: ends the running operation with `vetoed`, unless this account may deploy. */
  requireDeployer(account: AccountId): void;
}
