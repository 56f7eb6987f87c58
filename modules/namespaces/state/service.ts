/** What later modules find in their context as `namespaces`. */

import type { AccountId } from "../../../types/ids.ts";

export interface NamespaceService {
  /** Whether the account may append. That never changes once it is "ok" (SQ1). */
  access(name: string, sender: AccountId): "ok" | "namespaceNotFound" | "notWriter";
  /** Appends an entry of a sender who has access, and returns its index. Its bundle hash is zero, which no `sequence` can give. */
  append(entry: { readonly name: string; readonly sender: AccountId; readonly data: Uint8Array }): number;
}
