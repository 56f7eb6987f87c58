/** MK50: MEMBER_BOND_ACCOUNT holds what members have bonded, and what is still unbonding. */

import type { Funds } from "../../../ledger/modules/funds.ts";
import type { MemberStore } from "./member_store.ts";

export const fundsOf = (store: MemberStore): Funds => ({
  liabilities: () => store.all.map(({ bond, unbonding, owner }) => ({ amount: bond + unbonding, owner })),
});
