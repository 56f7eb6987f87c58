/** MK50: MARKETS_ACCOUNT holds the free and reserved scaled base units of the hub's holdings, and the total of the other shards (SH10). */

import type { Funds } from "../../../../ledger/modules/funds.ts";
import { HOLDING, MARKET_ASSET } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import { isHolding } from "./quote_numbers.ts";

export const fundsOf = ({ assets, holdings }: MarketsState): Funds => ({
  *liabilities() {
    const grainByAsset = new Map<number, bigint>();
    for (let slot = 1; slot <= assets.count; slot++) {
      const asset = assets.get(slot, MARKET_ASSET.asset);
      const grain = 10n ** BigInt(assets.get(slot, MARKET_ASSET.grainDigits));
      grainByAsset.set(asset, grain);
      yield { asset, amount: BigInt(assets.getInteger(slot, MARKET_ASSET.away)) * grain };
    }
    const { records } = holdings;
    for (let slot = 1; slot < records.table.count; slot++) {
      if (!isHolding(records, slot)) continue;
      const asset = records.get(slot, HOLDING.asset);
      yield { asset, amount: BigInt(holdings.free(slot) + holdings.reserved(slot)) * (grainByAsset.get(asset) ?? 0n) };
    }
  },
});
