/** The parameter `repair` of a plan, for the venue and for thieves. */

import { rowsOf } from "../../../../../chaos/modules/reading.ts";
import { custody } from "../../api.ts";
import type { CustodySettings } from "../../wire/parameters.ts";
import type { Venue } from "./venue.ts";

/** The last count at which the module's log agrees with the contract's. It is 0 if the module has not kept that entry. */
export function lastSharedOf({ chain, contract }: Venue): number {
  const shared = rowsOf(chain.ledger, custody, "journal").filter(({ entry, entryHash }) => contract.hashes[entry] === entryHash);
  return shared.reduce((last, { entry }) => Math.max(last, entry), 0);
}

export const repairPlanOf = ({ state, contract }: Venue, count: number): CustodySettings["repair"] => ({
  number: state.repairs + 1,
  count,
  logHash: contract.hashes[count] as string,
});
