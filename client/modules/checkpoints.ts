/** CL41: the checkpoints of a client that runs for long. */

import { pause } from "../events.ts";
import { proveCheckpoint } from "../proven_checkpoint.ts";
import { type Checkpoint, RENEWAL_MS } from "../validator_sets.ts";
import type { Client } from "./client.ts";
import { withAdvice } from "./failures.ts";

/** The newest checkpoint that follows from the client's. Proving it renews the client's trust. Throws ClientError. */
export const readCheckpoint = (client: Client, signal?: AbortSignal): Promise<Checkpoint> =>
  client.read<Checkpoint>(
    async (_rpc, _call, light) => {
      const proven = await proveCheckpoint(light);
      return proven.ok ? proven : withAdvice(proven);
    },
    { signal },
  );

/** Renews the trust of idle clients until the signal aborts. A failed node does not keep the other clients from renewing. */
export async function keepTrust(clients: readonly Client[], signal: AbortSignal, everyMs = RENEWAL_MS): Promise<void> {
  for (await pause(everyMs, signal); !signal.aborted; await pause(everyMs, signal))
    await Promise.allSettled(clients.map((client) => readCheckpoint(client, signal)));
}
