/** Proves the floors of the fees from the table of the module `fees` (FE19). */

import "./codecs.ts";
import { verifyTableProof } from "../crypto/table_proof.ts";
import { fees } from "../types/fees/fees.ts";
import { FEE_DIMENSIONS, type PerDimension, perDimension } from "../types/fees/prices.ts";
import { tableRoutesOf } from "../types/rpc/module_routes.ts";
import type { NodeLightClient } from "./light_client.ts";
import type { Rpc } from "./rpc.ts";

/** Undefined unless the node proves all of them. */
export async function proveFloors(
  rpc: Pick<Rpc, "call">,
  light: Pick<NodeLightClient, "verifyStateRoot">,
): Promise<PerDimension | undefined> {
  const table = fees.tables.dimensions;
  const route = tableRoutesOf(fees, table).prove;
  const proving = FEE_DIMENSIONS.map(async (dimension) => {
    const shown = await rpc.call(route, { fast: 1, dimension });
    if (!shown.ok || shown.value.proof === null) return undefined;
    const root = await light.verifyStateRoot(shown.value);
    const entry = root.ok
      ? verifyTableProof({ root: root.value, api: fees, table, key: { dimension }, proof: shown.value.proof })
      : undefined;
    return entry?.ok === true ? entry.value?.floor : undefined;
  });
  const floors = await Promise.all(proving);
  return floors.includes(undefined) ? undefined : perDimension((dimension) => floors[FEE_DIMENSIONS.indexOf(dimension)] as number);
}
