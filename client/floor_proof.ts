/** Proves the floors and the prices of the fees from the table of the module `fees` (FE16, FE19). */

import "./codecs.ts";
import { verifyTableProof } from "../crypto/table_proof.ts";
import { fees } from "../types/fees/fees.ts";
import { FEE_DIMENSIONS, type PerDimension, perDimension, priceAt, stepOf } from "../types/fees/prices.ts";
import { tableRoutesOf } from "../types/rpc/module_routes.ts";
import type { NodeLightClient } from "./light_client.ts";
import type { Rpc } from "./rpc.ts";

type Node = Pick<Rpc, "call">;
type Light = Pick<NodeLightClient, "verifyStateRoot">;
type Dimension = Readonly<Record<"floor" | "target" | "excess", number>>;

/** Undefined unless the node proves all of them. */
export const proveFloors = (rpc: Node, light: Light): Promise<PerDimension | undefined> => prove(rpc, light, ({ floor }) => floor);

/** The prices that follow the certified state. Undefined unless the node proves all of them. */
export const provePrices = (rpc: Node, light: Light): Promise<PerDimension | undefined> =>
  prove(rpc, light, (dimension) => priceAt({ floor: dimension.floor, step: stepOf(dimension) }));

async function prove(rpc: Node, light: Light, pick: (dimension: Dimension) => number): Promise<PerDimension | undefined> {
  const table = fees.tables.dimensions;
  const route = tableRoutesOf(fees, table).prove;
  const proving = FEE_DIMENSIONS.map(async (dimension) => {
    const shown = await rpc.call(route, { fast: 1, dimension });
    if (!shown.ok || shown.value.proof === null) return undefined;
    const root = await light.verifyStateRoot(shown.value);
    const entry = root.ok
      ? verifyTableProof({ root: root.value, api: fees, table, key: { dimension }, proof: shown.value.proof })
      : undefined;
    return entry?.ok === true && entry.value !== undefined ? pick(entry.value as Dimension) : undefined;
  });
  const values = await Promise.all(proving);
  return values.includes(undefined) ? undefined : perDimension((dimension) => values[FEE_DIMENSIONS.indexOf(dimension)] as number);
}
