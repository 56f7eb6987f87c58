/** X119 before the change `dividendsAskModules`. */

import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { COLD_ACCOUNT } from "../../../../types/rent/leaf.ts";
import { margin } from "../../margin/api.ts";
import type { Context } from "../state/context.ts";

/** Only these two accounts count as holding an asset for owners that a record cannot tell. */
export const isInColdOrMargin = (bank: Context["bank"], asset: number): boolean =>
  [COLD_ACCOUNT, moduleAccountOf(margin.id)].some((account) => bank.balanceOf({ account, asset }) > 0n);
