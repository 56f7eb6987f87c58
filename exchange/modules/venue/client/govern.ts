/** Sends an operation that needs the venue's approval (X64). */

import type { Client } from "../../../../client/modules/client.ts";
import { inputError } from "../../../../client/modules/errors.ts";
import type { ModuleOperation, OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { type AnnounceResult, venue } from "./index.ts";
import { type AnnouncementView, readState } from "./views.ts";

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

/** An operation that sets all terms of its `subject`, such as a market. `omitted` has those that the caller has left out, with their names
 *  in a message. They keep their present values, which would undo a waiting announcement that changes them. Throws ClientError then. */
export async function governChange(
  client: Client,
  operation: ModuleOperation,
  { subject, omitted }: { readonly subject: string; readonly omitted: Readonly<Record<string, string | false>> },
  options: OperationOptions,
): Promise<Governed> {
  const { api, name } = operation;
  const [layout, own] = [api.operations[name], operation.input as Values];
  for (const { announcement, module, operation: number, payload } of (await readState(client)).announcements) {
    if (module !== api.id || number !== layout?.number || payload.length !== layout.bytes) continue;
    const waiting = layout.decode(payload, 0);
    if (waiting?.[subject] !== own[subject]) continue;
    const undone = new Set(Object.keys(omitted).flatMap((field) => (waiting?.[field] !== own[field] && omitted[field]) || []));
    if (undone.size > 0)
      throw inputError(`This change would undo announcement ${announcement}, which still waits. Also give ${[...undone].join(" and ")}.`);
  }
  return govern(client, operation, options);
}

/** The same as `govern` for several operations, in one transaction. */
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
