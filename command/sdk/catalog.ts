/** The chain's assets and markets, as a command reads them. */

import type { Catalog } from "../../client/index.ts";
import { clientOf, orFail, type TrustChoice } from "./client.ts";
import { answered, rpcOf } from "./node_option.ts";

/** With `--chain`, its terms are proven (CL60). */
export async function readCatalog(choice: TrustChoice): Promise<Catalog> {
  if (choice.chain === undefined) return answered(await rpcOf(choice).catalog(), choice);
  return orFail(clientOf(choice).read((rpc) => rpc.catalog()));
}
