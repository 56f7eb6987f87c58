/** The operations that change the fee account (X330), an issuer (X331), the spot fees (X332) and a spot tick (X333). */

import { decoded, type ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { IssuerAccess } from "../../../../ledger/modules/issuer_access.ts";
import { isKeylessAccountId } from "../../../../types/modules/table_layout.ts";
import { decodeFeeLevels } from "../../../types/markets/fee_levels.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { venue } from "../api.ts";
import type { VenueService } from "./service.ts";

export type Context = ModuleContext<typeof venue> & { readonly markets: MarketsService; readonly issuers: IssuerAccess };

/** A row names its issuer, because anybody can register the number of a closed asset again. */
export function isEntrusted({ issuers, tables }: Context, asset: number): boolean {
  const present = issuers.issuerOf(asset);
  return present !== undefined && (present.isFounder || tables.entrusted.get({ asset })?.issuer === present.issuer);
}

export function termOperations(context: Context, { isApproved }: VenueService) {
  const { markets, issuers, tables, emit } = context;
  return {
    setFeeAccount: decoded(context, "setFeeAccount", ({ account }) => {
      if (!isApproved()) return "notApproved";
      const former = markets.parameters.venue;
      if (!markets.governing().setFeeAccount(account)) return "badFeeAccount";
      tables.formerFeeAccounts.put({ account: former }, { untilMs: context.block.timeMs });
      emit.feeAccountSet({ account });
      return "ok";
    }),
    setIssuer: decoded(context, "setIssuer", (change) => {
      if (!isApproved()) return "notApproved";
      const present = issuers.issuerOf(change.asset)?.issuer;
      if (present !== undefined && !isKeylessAccountId(present) && !isEntrusted(context, change.asset)) return "notEntrusted";
      const outcome = issuers.replace(change);
      if (outcome !== "ok") return outcome;
      tables.entrusted.put({ asset: change.asset }, { issuer: change.issuer });
      emit.issuerSet(change);
      return "ok";
    }),
    entrustAsset: decoded(context, "entrustAsset", ({ asset }) => {
      const issuer = context.sender.id;
      if (issuers.issuerOf(asset)?.issuer !== issuer || markets.asset(asset) === undefined) return "cannotEntrust";
      tables.entrusted.put({ asset }, { issuer });
      emit.assetEntrusted({ asset });
      return "ok";
    }),
    setSpotFees: decoded(context, "setSpotFees", ({ tiers }) => {
      if (!isApproved()) return "notApproved";
      const levels = decodeFeeLevels(tiers);
      if (levels === undefined || !markets.governing().setFees(levels)) return "badFees";
      emit.spotFeesSet({ tiers });
      return "ok";
    }),
    setSpotTick: decoded(context, "setSpotTick", (change) => {
      if (!isApproved()) return "notApproved";
      const successor = markets.governing().replaceMarket(change);
      if (typeof successor === "string") return successor;
      emit.spotTickSet({ market: change.market, successor });
      return "ok";
    }),
  };
}
