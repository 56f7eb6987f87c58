/** DM8: the fees module for a ledger that runs another module's model. The work of hooks counts as use (FE14), and a model's hooks do other
 *  work than the module's. So that ledger takes the count from the auditor's, or its prices and roots would drift. */

import { PRICING_CALLBACKS, type PricingCallbacks } from "../../../ledger/fees/tariff.ts";
import type { Ledger } from "../../../ledger/ledger.ts";
import type { Handlers, ModuleState } from "../../../ledger/modules/interface.ts";

export const besideModel = (state: ModuleState, ledger: Ledger): ModuleState => ({
  ...state,
  create(context) {
    const handlers = state.create?.(context) as Handlers;
    const own = handlers.callbacks?.[PRICING_CALLBACKS] as PricingCallbacks;
    const record: PricingCallbacks["record"] = (use) => own.record({ ...use, hookGas: ledger.query("tariff")?.use.hookGas ?? 0 });
    return { ...handlers, callbacks: { ...handlers.callbacks, [PRICING_CALLBACKS]: { ...own, record } } };
  },
});
