/** SQ10: what a program asks of its embedded node. Both are of one release, so this is no stored or public format. */

import type { AccountId } from "../../../types/ids.ts";
import type { EntriesPage } from "./entries_route.ts";

export interface OwnRequest {
  readonly name: string;
  /** The index of the first entry. Undefined asks only for the record. */
  readonly from: number | undefined;
  /** The node responds once it has executed this block, and the namespace has `minCount` entries. */
  readonly minHeight: number;
  readonly minCount: number;
}

export interface OwnResponse {
  readonly height: number;
  /** CL43: that block is old, so the chain may have later ones. */
  readonly isLate: boolean;
  /** Undefined: there is no such namespace. */
  readonly record: { readonly owner: AccountId; readonly writer: AccountId; readonly count: number; readonly head: string } | undefined;
  /** All entries from `from` on. Undefined if they are more than a page, or the node lacks one. */
  readonly page: EntriesPage | undefined;
}
