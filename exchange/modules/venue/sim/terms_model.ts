/** The model of X330 to X333. It shares the writes to the markets and the kernel with the module. terms_invariants.ts checks those. */

import { decoded, type ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { IssuerAccess } from "../../../../ledger/modules/issuer_access.ts";
import type { FeeLevel } from "../../../../types/markets/parameters.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { venue } from "../api.ts";

export type Context = ModuleContext<typeof venue> & { readonly markets: MarketsService; readonly issuers: IssuerAccess };

export function isEntrusted({ issuers, tables }: Context, asset: number): boolean {
  const { issuer = "nobody", isFounder = false } = issuers.issuerOf(asset) ?? {};
  return isFounder || issuer === tables.entrusted.get({ asset })?.issuer;
}

export function termOperations(context: Context, isApproved: () => boolean) {
  const { markets, tables, emit, block } = context;
  return {
    setFeeAccount: decoded(context, "setFeeAccount", ({ account }) => {
      if (!isApproved()) return "notApproved";
      if (markets.subaccountOf(account, 0) === 0) return "badFeeAccount";
      tables.formerFeeAccounts.put({ account: markets.parameters.venue }, { untilMs: block.timeMs });
      emit.feeAccountSet({ account });
      return markets.governing().setFeeAccount(account) ? "ok" : "badFeeAccount";
    }),
    setIssuer: decoded(context, "setIssuer", (change) => {
      if (!isApproved()) return "notApproved";
      emit.issuerSet(change);
      const wasEntrusted = isEntrusted(context, change.asset);
      const isRegistered = context.issuers.issuerOf(change.asset) !== undefined;
      const outcome = context.issuers.replace(change);
      tables.entrusted.put({ asset: change.asset }, { issuer: change.issuer });
      return wasEntrusted || !isRegistered || outcome === "issuerFixed" ? outcome : "notEntrusted";
    }),
    entrustAsset: decoded(context, "entrustAsset", ({ asset }) => {
      if (markets.asset(asset) === undefined || context.bank.issuerOf(asset) !== context.sender.id) return "cannotEntrust";
      tables.entrusted.put({ asset }, { issuer: context.sender.id });
      emit.assetEntrusted({ asset });
      return "ok";
    }),
    setSpotFees: decoded(context, "setSpotFees", ({ tiers }) => {
      if (!isApproved()) return "notApproved";
      const levels = levelsIn(tiers);
      const fits = (one: FeeLevel, at: number): boolean =>
        one.takerPpm >= 0 &&
        Math.max(one.takerPpm, one.makerPpm) < 1_000_000 &&
        one.fromUnits < 2 ** 52 &&
        levels.every((other, index) => one.takerPpm >= -other.makerPpm && (index >= at || other.fromUnits < one.fromUnits));
      if (levels[0]?.fromUnits !== 0 || !levels.every(fits)) return "badFees";
      emit.spotFeesSet({ tiers });
      return markets.governing().setFees(levels) ? "ok" : "badFees";
    }),
    setSpotTick: decoded(context, "setSpotTick", (change) => {
      if (!isApproved()) return "notApproved";
      const old = markets.market(change.market);
      if (old === undefined || old.base === old.quote) return "marketNotFound";
      const successor = markets.governing().replaceMarket(change);
      if (typeof successor === "string") return successor;
      const expected = { ...old, ...change, market: successor };
      if (JSON.stringify(markets.market(successor)) !== JSON.stringify(expected)) throw new Error("X333: the successor has other terms");
      emit.spotTickSet({ market: old.market, successor });
      return "ok";
    }),
  };
}

function levelsIn(tiers: Uint8Array): readonly FeeLevel[] {
  if (tiers.length % 16 !== 0) return [];
  const words = new Int32Array(Uint8Array.from(tiers).buffer);
  return Array.from({ length: words.length / 4 }, (_, at) => {
    const [low = 0, high = 0, takerPpm = 0, makerPpm = 0] = words.subarray(4 * at);
    return { fromUnits: (low >>> 0) + (high >>> 0) * 2 ** 32, takerPpm, makerPpm };
  });
}
