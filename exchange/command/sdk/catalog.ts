/** The chain's assets and markets, as a command reads them. */

import { clientOf, orFail, type TrustChoice } from "../../../command/sdk/client.ts";
import { answered, type NodeChoice, rpcOf } from "../../../command/sdk/node_option.ts";
import type { Catalog } from "../../client/catalog.ts";
import { type ExchangeRpc, withMarkets } from "../../client/market_rpc.ts";
import { readMarkets } from "../../client/terms.ts";

/** Throws CommandFailure "usage" for an invalid address. */
export const marketRpcOf = (choice: NodeChoice): ExchangeRpc => withMarkets(rpcOf(choice));

/** With `--chain`, its terms are proven (CL60). */
export async function readCatalog(choice: TrustChoice): Promise<Catalog> {
  if (choice.chain === undefined) return answered(await marketRpcOf(choice).catalog(), choice);
  return orFail(readMarkets(clientOf(choice), (rpc) => rpc.catalog()));
}
