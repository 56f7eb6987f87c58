/** The operations that change the fee account (X330), an issuer (X331), the spot fees (X332) and a spot tick (X333). */

import { decoded, type ModuleContext } from "../../../ledger/modules/interface.ts";
import type { IssuerAccess } from "../../../ledger/modules/issuer_access.ts";
import { decodeFeeLevels } from "../../../types/markets/fee_levels.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { venue } from "../api.ts";
import type { VenueService } from "./service.ts";

export type Context = ModuleContext<typeof venue> & { readonly markets: MarketsService; readonly issuers: IssuerAccess };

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
      const outcome = isApproved() ? issuers.replace(change) : "notApproved";
      if (outcome === "ok") emit.issuerSet(change);
      return outcome;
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
