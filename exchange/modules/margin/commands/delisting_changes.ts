/** The remedies for a venue file that has another tick for a contract (X274), or a price at which to settle it (X275). */

import { InputError } from "../../../../types/assets/units.ts";
import * as changes from "../../../command/sdk/venue_changes.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { margin } from "../api.ts";
import { settlementOf, tickChangeOf } from "../client/delisting.ts";
import { lacksSettleAt } from "../versions.ts";

type Listed = Parameters<typeof tickChangeOf>[0];

export function settingTick(
  chain: changes.RunningChain,
  contract: Listed,
  { tick, lot, feedDecimals }: { readonly tick: string; readonly lot: string; readonly feedDecimals: number },
): changes.Remedy {
  if (lacksSettleAt(changes.versionOf(chain, margin)))
    return changes.fixed('a contract keeps its tick until "upgrade plan --latest" has raised margin');
  return unlessRefused(() => {
    const input = tickChangeOf(contract, { tick, lot });
    if (input.priceDecimals > feedDecimals) return changes.later("its feed must get more decimals first");
    if (chain.catalog.markets.some(({ series }) => series?.perpetual === input.market))
      return changes.later("its futures and options must expire or be settled first");
    return changes.announcing(
      ["perp", "contract", "tick", `${input.market}`, tick, "--lot", lot],
      announcementOf(margin, "setTick", input),
    );
  });
}

/** For a halted contract. */
export function settling(contract: Listed, price: string | undefined): changes.Remedy {
  const { market } = contract.stored;
  const words = ["perp", "contract", "settle", `${market}`];
  if (price === undefined) return changes.announcing(words, announcementOf(margin, "settleContract", { market }));
  return unlessRefused(() =>
    changes.announcing([...words, "--price", price], announcementOf(margin, "settleAt", settlementOf(contract, price))),
  );
}

function unlessRefused(remedyOf: () => changes.Remedy): changes.Remedy {
  try {
    return remedyOf();
  } catch (error) {
    if (error instanceof InputError) return changes.fixed(error.message);
    throw error;
  }
}
