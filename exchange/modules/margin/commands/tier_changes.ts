/** UP15: compares `perpetuals.feeTiers` of a venue file with a chain (X239). */

import { succeeded } from "../../../../command/sdk/client.ts";
import { formatPercent } from "../../../../types/assets/units.ts";
import { bytesEqual } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { FeeLevel } from "../../../../types/markets/parameters.ts";
import { revision } from "../../../../types/modules/revision.ts";
import { isActiveVersion } from "../../../../types/modules/version_numbers.ts";
import { changesOf, LATEST_REVISION } from "../../../../types/revisions.ts";
import * as changes from "../../../command/sdk/venue_changes.ts";
import { type Announced, announcementOf } from "../../../types/venue/announcement.ts";
import { margin } from "../api.ts";
import { volumeOf } from "../client/fees.ts";
import { type Call, callForVersion } from "../earlier/wire.ts";
import { FEE_TIERS_MAX, tierFieldsOf } from "../wire/fee_tiers.ts";

const NOBODY = { owner: "0".repeat(64) as AccountId, subaccount: 0 };

const textOf = ({ takerPpm, makerPpm }: FeeLevel): string => `taker ${formatPercent(takerPpm)}, maker ${formatPercent(makerPpm)}`;

export async function compareTiers(chain: changes.RunningChain, wanted: readonly FeeLevel[]): Promise<readonly changes.Difference[]> {
  const quote = chain.catalog.traded.find(({ asset, unit }) => asset === chain.catalog.feeAsset && unit > 0);
  const hasRule = changesOf(Math.min(changes.versionOf(chain, revision), LATEST_REVISION)).derivativeFeeTiers;
  if (quote === undefined || !hasRule || !isActiveVersion(changes.versionOf(chain, margin))) {
    const remedy = changes.later(hasRule ? "the perpetuals must be active first" : "the chain must have revision 1 first");
    return wanted.length === 0 ? [] : [{ sign: "+", key: "perpetuals.feeTiers", text: wanted.map(textOf).join("; "), remedy }];
  }
  const present = succeeded(await chain.client.use(margin).margin.feeTiers(NOBODY)).value?.tiers ?? [];
  const keyOf = ({ fromUnits }: FeeLevel): string => `perpetuals.feeTiers.${volumeOf(quote, fromUnits)}`;
  const asset = quote.isNamed ? quote.symbol : `${quote.asset}`;
  const wordsOf = (verb: string, { fromUnits }: FeeLevel) => ["perp", "contract", verb, volumeOf(quote, fromUnits), "--asset", asset];
  const removed = present
    .filter((tier) => !wanted.some(({ fromUnits }) => fromUnits === tier.fromUnits))
    .map((tier): changes.Difference => {
      const remedy = changes.announcing(
        wordsOf("remove-tier", tier),
        announcementFor(chain, { name: "removeFeeTier", input: { fromUnits: tier.fromUnits } }),
      );
      return { sign: "-", key: keyOf(tier), text: textOf(tier), remedy };
    });
  let room = FEE_TIERS_MAX - present.length;
  const set = wanted.flatMap((tier): changes.Difference[] => {
    const own = present.find(({ fromUnits }) => fromUnits === tier.fromUnits);
    const fees = ["--taker-fee", formatPercent(tier.takerPpm), `--maker-fee=${formatPercent(tier.makerPpm)}`];
    const remedy = changes.announcing(
      [...wordsOf("set-tier", tier), ...fees],
      announcementFor(chain, { name: "setFeeTier", input: tierFieldsOf(tier) }),
    );
    if (own !== undefined)
      return changes.changedOf("perpetuals.feeTiers", { [volumeOf(quote, tier.fromUnits)]: [textOf(own), textOf(tier)] }, remedy);
    return [
      {
        sign: "+",
        key: keyOf(tier),
        text: textOf(tier),
        remedy: room-- > 0 ? remedy : changes.later("another tier must be removed first"),
      },
    ];
  });
  return [...removed, ...set];
}

/** The call in the form of the chain's version, unless it still waits in the form of version 1 (X240). */
function announcementFor(chain: changes.RunningChain, call: Call): Announced {
  const formOf = (version: number): Announced => {
    const { name, input } = callForVersion(call, version);
    return announcementOf(margin, name, input);
  };
  const first = formOf(1);
  const isWaiting = chain.announced.some(
    ({ module, operation, payload }) => module === first.module && operation === first.operation && bytesEqual(payload, first.payload),
  );
  return isWaiting ? first : formOf(changes.versionOf(chain, margin));
}
