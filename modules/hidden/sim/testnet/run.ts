/** Starts the traffic of hidden pools, and joins its reports. */

import type { ModuleContext, ModuleRun } from "../../../../testnet/module_testnet.ts";
import { assert } from "../../../../types/assert.ts";
import { startBook } from "./book.ts";
import type { HiddenSettings } from "./index.ts";
import { startMargin } from "./margin.ts";
import { createTraffic } from "./wallets.ts";

export async function startHidden(settings: HiddenSettings, context: ModuleContext): Promise<ModuleRun> {
  const traffic = await createTraffic(context);
  const ofBook = settings.orders > 0 ? settings.orders + 1 : 0;
  try {
    const book = ofBook > 0 ? await startBook(traffic, context.accounts.slice(0, ofBook)) : undefined;
    const margin = settings.owners > 0 ? await startMargin(traffic, context.accounts.slice(ofBook), settings.drop) : undefined;
    book?.begin();
    margin?.begin();
    return {
      openTransactions: () => traffic.executed(),
      stop: () => traffic.senders.stop(),
      async conclude() {
        const [hiddenBook, privateMargin] = [await book?.conclude(), await margin?.conclude()];
        if (hiddenBook !== undefined) return { ...hiddenBook, field: "hiddenBook", ...(privateMargin && { others: { privateMargin } }) };
        assert(privateMargin !== undefined, "the plan has one of the two");
        return { ...privateMargin, field: "privateMargin" };
      },
    };
  } catch (error) {
    await traffic.senders.stop();
    throw error;
  }
}
