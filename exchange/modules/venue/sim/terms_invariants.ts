/** After each block, the fee account (X330), the issuers (X331) and the spot fees (X332) are those of the last events, and a replaced
 *  market takes no orders (X333). */

import type { Ledger } from "../../../../ledger/ledger.ts";
import { bytesEqual } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import { encodeFeeLevels } from "../../../types/markets/fee_levels.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { venue } from "../api.ts";

/** The returned function takes the venue's events of a block. */
export function createTermsCheck(ledger: Ledger): (events: readonly ModuleEvent[]) => string | undefined {
  const { feeAccountSet, issuerSet, spotFeesSet, spotTickSet } = venue.events;
  let feeAccount: AccountId | undefined;
  let tiers: Uint8Array | undefined;
  const replaced: number[] = [];
  return (events) => {
    const markets = ledger.service("markets") as MarketsReader | undefined;
    if (markets === undefined) return undefined;
    const issuers = new Map<number, AccountId>();
    for (const { event, payload } of events) {
      if (event === feeAccountSet.number) feeAccount = feeAccountSet.decode(payload, 0)?.account;
      if (event === spotFeesSet.number) tiers = spotFeesSet.decode(payload, 0)?.tiers;
      if (event === spotTickSet.number) replaced.push(spotTickSet.decode(payload, 0)?.market ?? 0);
      const change = event === issuerSet.number ? issuerSet.decode(payload, 0) : undefined;
      if (change !== undefined) issuers.set(change.asset, change.issuer);
    }
    const { venue: owner, feeLevels } = markets.parameters;
    feeAccount ??= owner;
    tiers ??= encodeFeeLevels(feeLevels);
    if (owner !== feeAccount || markets.subaccount({ owner, number: 0 }) === undefined) return "the fees go to another account (X330)";
    if (!bytesEqual(tiers, encodeFeeLevels(feeLevels))) return "the spot fees are not those that were set (X332)";
    if (replaced.some((market) => markets.market(market)?.state !== "cancelsOnly")) return "a replaced market takes orders (X333)";
    for (const [asset, id] of issuers)
      if (ledger.query("assets", { from: asset, count: 1 })[0]?.issuer !== id) return "the asset has another issuer (X331)";
    return undefined;
  };
}
