/** CL47: for a call that must know whether its transaction will be encrypted before it makes a request. */

import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import type { Client } from "./client.ts";
import type { OperationOptions } from "./interface.ts";

/** The genesis decides, as it does in `send`. Throws ClientError. */
export async function willSeal(client: Pick<Client, "chain">, { sealed, urgent }: OperationOptions = {}): Promise<boolean> {
  return sealed ?? (urgent !== true && (await client.chain()).genesis.parameters.sealingSuite !== SEALING_SUITES.none);
}
