/** CS2 before the change `emergencyKeysPinned`. */

import { MARKETS_ACCOUNT } from "../../../types/markets/parameters.ts";
import {
  BUILDER_BOND_ACCOUNT,
  FEE_ACCOUNT,
  MEMBER_BOND_ACCOUNT,
  STORAGE_DEPOSIT_ACCOUNT,
} from "../../../types/transactions/transaction.ts";

/** Revision 0 pins these also while their modules are inactive. */
export const REVISION_0_IDS: readonly string[] = [
  FEE_ACCOUNT,
  STORAGE_DEPOSIT_ACCOUNT,
  BUILDER_BOND_ACCOUNT,
  MEMBER_BOND_ACCOUNT,
  MARKETS_ACCOUNT,
];
