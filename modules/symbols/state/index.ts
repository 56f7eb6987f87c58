/** The handlers of symbols. SY1 a symbol is plain capitals and digits. SY2 it never names a second asset. SY3 only the registrar or a
 *  plan gives one. SY4 a named asset cannot be closed. */

import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { type AssetSymbol, isSymbol, parseSymbolList, skeletonOf } from "../../../types/assets/symbols.ts";
import { symbols } from "../api.ts";

export const state = implement(symbols, (context) => {
  const { tables, bank, emit, parameters, sender } = context;

  function assign({ asset, symbol }: AssetSymbol): "ok" | "badSymbol" | "symbolTaken" {
    if (!isSymbol(symbol)) return "badSymbol";
    const skeleton = skeletonOf(symbol);
    const holder = tables.taken.get({ skeleton });
    if (holder !== undefined && holder.asset !== asset) return "symbolTaken";
    // SY4: otherwise the issuer could close the asset, and anybody could register its number again and inherit the symbol.
    const { decimals } = bank.open({ asset });
    tables.taken.put({ skeleton }, { asset });
    tables.assets.put({ asset }, { symbol, decimals });
    emit.named({ asset, symbol });
    return "ok";
  }

  return {
    activate() {
      const list = parseSymbolList(parameters.assets);
      if (list === undefined) throw new TypeError('the parameter "assets" must read like "1=USD,2=ETH"');
      for (const item of list) {
        const result = assign(item);
        if (result !== "ok") throw new TypeError(`asset ${item.asset} cannot be named: ${symbols.errors[result].advice}`);
      }
    },
    operations: {
      nameAsset: decoded(context, "nameAsset", (input) => (sender.id === parameters.registrar ? assign(input) : "notRegistrar")),
    },
  };
});
