/** What the gateway needs of a chain: the order layer's venue, and a look at a subaccount for FX15. */

import type { Client } from "../../../client/modules/client.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { SubaccountAnswer } from "../../client/market_answers.ts";
import { MarketsContext } from "../../client/markets/context.ts";
import { connectVenue, type Venue } from "../orders/venue.ts";

export interface FixVenue extends Venue {
  /** Undefined if the owner has none with this number. Throws ClientError. */
  subaccount(number: number): Promise<Pick<SubaccountAnswer, "orders" | "cancelAfter" | "cancelAfterMs"> | undefined>;
}

export async function connectFixVenue(client: Client): Promise<FixVenue> {
  const venue = await connectVenue(client);
  const context = new MarketsContext(client);
  return { ...venue, subaccount: (number) => context.subaccount({ owner: venue.owner as AccountId, number }) };
}
