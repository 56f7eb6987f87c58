/** Connects the margin module to the kernel and to the markets (SPEC.md). */

import { implement, type ModuleState, type WorkBounds } from "../../../../ledger/modules/interface.ts";
import { isFirstVersion } from "../../../../types/modules/version_numbers.ts";
import { margin } from "../api.ts";
import { MigratingTables } from "../earlier/migration.ts";
import { Version1Tables } from "../earlier/version_1.ts";
import { MARGIN_LIMITS, type MarginLimits } from "../limits.ts";
import { hasSideTables, hasTriggerOptions } from "../versions.ts";
import { mustWait } from "./announcements.ts";
import { beginBlock } from "./begin_block.ts";
import { createClearing } from "./clearing.ts";
import type { MarginContext } from "./context.ts";
import { cutExitsOfEndedEntries } from "./exits.ts";
import { setListedTiers } from "./fee_tiers.ts";
import { insuranceFundsOf } from "./fund_seizure.ts";
import { fundsOf } from "./funds.ts";
import { openListed } from "./listing.ts";
import { createOperations, createPriorityReader } from "./operations.ts";
import { createQueries } from "./queries.ts";
import type { MarginService } from "./service.ts";
import type { RowEditor, SideTables } from "./side_tables.ts";
import { Store } from "./store.ts";
import { beginSegregated } from "./transition.ts";

/** The module's own limits bound its work. The kernel's count (MK7) must never end a call: X45 has to reach every account, and what a call
 *  reads again after a rollback differs between nodes, since dry runs roll back too. */
const UNREACHED = Number.MAX_SAFE_INTEGER;
const WORK: Partial<WorkBounds> = {
  operation: UNREACHED,
  query: UNREACHED,
  activate: UNREACHED,
  beginBlock: UNREACHED,
  endBlock: UNREACHED,
  rebuild: UNREACHED,
  urgent: UNREACHED,
  callback: UNREACHED,
};

export const state = marginWithLimits(MARGIN_LIMITS);

/** Other limits give other results, and so another chain. For tests that reach them. */
export function marginWithLimits(limits: MarginLimits): ModuleState {
  return implement(margin, (context: MarginContext) => {
    const store = storeOf(context, limits);
    const migration = store.sideTables instanceof MigratingTables ? store.sideTables : undefined;
    context.venue.addWaitCondition((announced) => mustWait(context, announced));
    return {
      funds: fundsOf(context),
      operations: createOperations(store),
      urgent: createPriorityReader(store),
      queries: createQueries(store),
      callbacks: { clearing: createClearing(store), insuranceFunds: insuranceFundsOf(store) },
      service: { store } satisfies MarginService,
      reader: store.journal,
      fullness: { accounts: () => ({ used: context.tables.accounts.count, max: limits.accountsMax }) },
      migrate({ fromVersion }) {
        store.rebuild();
        if (isFirstVersion(fromVersion)) migration?.begin();
        store.flush();
      },
      activate() {
        store.rebuild();
        beginSegregated(store);
        openListed(store);
        setListedTiers(store);
        store.flush();
      },
      rebuild: () => store.rebuild(),
      beginBlock() {
        store.sync();
        migration?.step();
        beginBlock(store);
      },
      ...(hasTriggerOptions(context.api.version) && { endBlock: () => cutExitsOfEndedEntries(store) }),
      work: WORK,
    };
  });
}

/** A new store after a start, and the running one at a plan (X242). */
function storeOf(context: MarginContext, limits: MarginLimits): Store {
  const running = (context.runningService?.() as MarginService | undefined)?.store;
  const openTables = (store: RowEditor): SideTables =>
    hasSideTables(context.api.version) ? new MigratingTables(store, running?.sideTables) : new Version1Tables(store);
  running?.continueWith(context, () => openTables(running));
  return running ?? new Store(context, limits, openTables);
}
