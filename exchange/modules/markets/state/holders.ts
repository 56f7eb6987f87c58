/** X115: shows later modules who holds an asset, and tells them before that changes. */

import type { DeclaredModules } from "../../../../ledger/modules/callbacks.ts";
import { idText } from "../../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { HOLDING, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import { isHolding } from "./quote_numbers.ts";
import type { HeldGrains, HoldingListener, MarketsService } from "./service.ts";

/** The listener for the block with this time. Undefined: no asset is watched. */
export function holdingListenerOf(state: MarketsState, declared: DeclaredModules, timeMs: number): ((slot: number) => void) | undefined {
  const listeners = declared
    .calleesOf<HoldingListener>("holdings")
    .map((callee) => ({ callee, assets: new Set(callee.run(() => callee.callbacks.markedAssets(timeMs))) }))
    .filter(({ assets }) => assets.size > 0);
  if (listeners.length === 0) return undefined;
  return (slot) => {
    const asset = state.holdings.records.get(slot, HOLDING.asset);
    for (const { callee, assets } of listeners) if (assets.has(asset)) callee.run(() => callee.callbacks.beforeChange(heldAt(state, slot)));
  };
}

export function holdingsOf(
  state: MarketsState,
  ...[asset, { from, until, limit }]: Parameters<MarketsService["holdingsOf"]>
): ReturnType<MarketsService["holdingsOf"]> {
  const { records } = state.holdings;
  const found: HeldGrains[] = [];
  let next = Math.max(1, from);
  for (; next < until && found.length < limit; next++) {
    if (next >= records.table.count || records.get(next, HOLDING.asset) !== asset) continue;
    if (isHolding(records, next)) found.push(heldAt(state, next));
  }
  return { found, next };
}

function heldAt({ holdings, subaccounts }: MarketsState, slot: number): HeldGrains {
  const subaccount = holdings.records.get(slot, HOLDING.subaccount);
  return {
    slot,
    asset: holdings.records.get(slot, HOLDING.asset),
    owner: idText<AccountId>(subaccounts.table.words(subaccount), recordOffset(subaccount) + SUBACCOUNT.owner),
    number: subaccounts.get(subaccount, SUBACCOUNT.number),
    grains: holdings.free(slot) + holdings.reserved(slot),
  };
}
