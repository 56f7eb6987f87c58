/** Starts the workload of hidden pools, and joins its reports. */

import type { ModuleContext, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { assert } from "../../../../../types/assert.ts";
import { startAuction } from "./auction.ts";
import type { HiddenSettings } from "./margin.ts";
import { startMargin } from "./margin.ts";
import { createWorkload } from "./wallets.ts";

export async function startHidden(settings: HiddenSettings, context: ModuleContext): Promise<ModuleRun> {
  const workload = await createWorkload(context);
  const { ofAuction, isMidpoint } = settings;
  try {
    const auction = ofAuction > 0 ? await startAuction(workload, context.accounts.slice(0, ofAuction), settings) : undefined;
    const margin = settings.owners > 0 ? await startMargin(workload, context.accounts.slice(ofAuction), settings.drop) : undefined;
    auction?.begin();
    margin?.begin();
    return {
      openTransactions: () => workload.executed(),
      stop: () => workload.senders.stop(),
      async conclude() {
        const [auctions, privateMargin] = [await auction?.conclude(), await margin?.conclude()];
        // Scripts read the ladder's summary under its released name.
        const field = isMidpoint ? "hiddenAuction" : "hiddenBook";
        if (auctions !== undefined) return { ...auctions, field, ...(privateMargin && { others: { privateMargin } }) };
        assert(privateMargin !== undefined, "the plan has one of the two");
        return { ...privateMargin, field: "privateMargin" };
      },
    };
  } catch (error) {
    await workload.senders.stop();
    throw error;
  }
}
