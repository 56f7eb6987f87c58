/** MK79: a repair of custody's version 2 takes false money out of an insurance fund. */

import type { InsuranceFunds } from "../../../../ledger/modules/issuing.ts";
import { addCash, amountOf, changeHeld } from "./bookings.ts";
import { unlentOf } from "./credit.ts";
import { mulDivFloor } from "./numbers.ts";
import type { Store } from "./store.ts";
import { equityOf } from "./valuation.ts";

export const insuranceFundsOf = (store: Store): InsuranceFunds => ({
  pay(to, { fund: subaccount, asset, amount }) {
    const { markets, bank } = store.context;
    store.sync();
    const fund = store.accounts[markets.subaccountOf(bank.account, subaccount)];
    if (fund?.isFund !== true || fund.pool.asset !== asset) return 0n;
    const { pool } = fund;
    const equity = equityOf(fund);
    // X403: what a lenders' pool has lent is no longer there.
    const present = store.collateral?.poolSlotOf(asset) === fund.slot ? unlentOf(store, asset) : pool.held;
    const grains = Math.min(Number(amount / amountOf(pool, 1).amount), equity, present, pool.held);
    if (grains <= 0) return 0n;
    bank.pay({ to, ...amountOf(pool, grains) });
    // A floor above the fund's equity would turn the next loss into ADL.
    for (const contract of store.contracts.filter((each) => store.fundOf(each) === fund)) {
      store.editContract(contract);
      contract.floor = mulDivFloor(contract.floor, equity - grains, equity);
    }
    changeHeld(store, pool, -grains);
    addCash(store, fund, -grains);
    if (!store.isBalanced(store.contracts)) throw new Error("MC1: a seizure failed a check");
    return amountOf(pool, grains).amount;
  },
});
