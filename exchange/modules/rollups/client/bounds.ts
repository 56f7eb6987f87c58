/** OR15: the proven bound of a rollup's state. A replica with another bound computes false roots and loses its bond, so nothing here
 *  rests on a node's word. */

import type { Client } from "../../../../client/modules/client.ts";
import { orThrow } from "../../../../client/modules/errors.ts";
import { withAdvice } from "../../../../client/modules/failures.ts";
import { verifyTableProof } from "../../../../crypto/table_proof.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { tableRoutesOf } from "../../../../types/rpc/module_routes.ts";
import { rollups as api } from "../api.ts";
import { earlierFreeLeavesOf } from "../earlier/wire_bounds.ts";
import { proveRollup } from "./connection.ts";
import { READ_ROLLUP } from "./input.ts";

/** 0 for a rollup whose state has no bound. Throws ClientError. */
export async function proveFreeLeaves(client: Client, rollup: number): Promise<number> {
  const { record, height: minHeight } = await proveRollup(client, rollup);
  if (await isProvenInVersion1(client, rollup)) return earlierFreeLeavesOf(record);
  const { value } = orThrow(await client.use(api).rollups.bounds.prove({ rollup }, { minHeight }), READ_ROLLUP);
  return value?.freeLeaves ?? earlierFreeLeavesOf(record);
}

/** Whether a certified state has the rollup under the declaration of version 1, which has no table `bounds`. */
function isProvenInVersion1(client: Client, rollup: number): Promise<boolean> {
  const first = atVersion(api, 1);
  const table = api.tables.rollups;
  return client.read<boolean>(async (_, call, light) => {
    const answer = await call(tableRoutesOf(first, table).prove, { fast: 1, rollup }, {});
    if (!answer.ok) return answer;
    const certified = await light.verifyStateRoot(answer.value);
    if (!certified.ok) return withAdvice(certified);
    const { proof } = answer.value;
    const verdict = proof && verifyTableProof({ api: first, table, key: { rollup }, root: certified.value, proof });
    return { ok: true, value: verdict?.ok === true && verdict.value !== undefined };
  });
}
