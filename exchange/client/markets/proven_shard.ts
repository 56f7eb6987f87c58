/** CL47: the transfer before an order shows its asset and amount. So a node must not cause one by naming a false shard. */

import type { Client } from "../../../client/modules/client.ts";
import { fail, withAdvice } from "../../../client/modules/failures.ts";
import { termsProofRoute } from "../../types/markets/terms_proof.ts";

/** Waits for a certified state in which the market trades on this shard. Throws ClientError. */
export async function requireShard(client: Client, { market, shard }: Readonly<Record<"market" | "shard", number>>): Promise<void> {
  await client.read<true>(async (_, call, light) => {
    const [shown, { provenShardOf }] = await Promise.all([call(termsProofRoute, { fast: 1 }), import("../terms_proof.ts")]);
    if (!shown.ok) return shown;
    const root = await light.verifyStateRoot(shown.value);
    if (!root.ok) return withAdvice(root);
    if (provenShardOf(shown.value, { root: root.value, market }) === shard) return { ok: true, value: true };
    return fail("notCertified", "The node names another shard for the market than it proves. Try again, or use another node.");
  });
}
