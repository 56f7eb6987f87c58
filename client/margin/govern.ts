/** Sends an operation that needs the venue's approval (X64). */

import type { Client } from "../modules/client.ts";
import type { ModuleOperation, OperationOptions, Receipt } from "../modules/interface.ts";

export interface Governed {
  readonly receipt: Receipt;
  /** Undefined if the operation has run. */
  readonly announcement: object | undefined;
}

export async function govern(client: Client, operation: ModuleOperation, options: OperationOptions): Promise<Governed> {
  return { receipt: await client.send([operation], options), announcement: undefined };
}
