/** Sends an operation that needs the venue's approval (X64). */

import type { Client } from "../../../../client/modules/client.ts";
import type { ModuleOperation, OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { type AnnounceResult, venue } from "./index.ts";
import type { AnnouncementView } from "./views.ts";

export interface Governed {
  readonly receipt: Receipt;
  /** What now waits for approvals or for its time. Undefined if the operation has run. */
  readonly announcement: AnnouncementView | undefined;
}

/** Where one key may act at once, the operation is sent itself, so that a refusal is the transaction's own result. */
export async function govern(client: Client, operation: ModuleOperation, options: OperationOptions): Promise<Governed> {
  const { receipt, announcements } = await governAll(client, [operation], options);
  return { receipt, announcement: announcements[0] };
}

/** The same for several operations, in one transaction. */
export async function governAll(
  client: Client,
  operations: readonly ModuleOperation[],
  options: OperationOptions,
): Promise<AnnounceResult> {
  const keys = client.use(venue).venue;
  const { threshold, delayMs } = await keys.status();
  if (threshold === 1 && delayMs === 0) return { receipt: await client.send(operations, options), announcements: [] };
  return keys.announce(operations, options);
}
