/** The replica's state for bids and builders. */

import type { VerifyEd25519 } from "../../../types/backends.ts";
import type { SelfBuildReason } from "../../../types/blocks/building.ts";
import { type BlockHash, Height, type View } from "../../../types/ids.ts";
import type { SigningDomain } from "../../../types/votes/signing.ts";
import { AUCTION_LIMITS, type Auction, createAuction } from "../../builder/auction.ts";
import { type BuilderCredit, createBuilderCredit } from "../../builder/credit.ts";
import { type BuilderHistory, createBuilderHistory, type ExecutedHistoryBlock } from "./builder_history.ts";

export interface Builders {
  readonly history: BuilderHistory;
  readonly credit: BuilderCredit;
  readonly auction: Auction;
  /** B11: one replaced bid of each builder, for when no current bid is usable. */
  readonly replaced: Auction;
  readonly domain: SigningDomain;
  readonly verifyEd25519: VerifyEd25519;
  /** The last parent block and view that were announced for building. */
  notified: { readonly parentHash: BlockHash; readonly view: View } | undefined;
  /** The blocks that we proposed without a bid since the start, by reason. */
  readonly selfBuilt: Record<SelfBuildReason, number>;
}

export function createBuilders(
  options: Pick<Builders, "domain" | "verifyEd25519"> & {
    readonly builderOf: Parameters<typeof createBuilderHistory>[0]["builderOf"];
    readonly head: { readonly height: Height; readonly blockHash: BlockHash };
    readonly recentlyExecuted: readonly ExecutedHistoryBlock[];
  },
): Builders {
  const { domain, verifyEd25519, builderOf, head, recentlyExecuted } = options;
  const [first] = recentlyExecuted;
  const base = first === undefined ? head : { height: Height.previous(first.header.height), blockHash: first.header.parentHash };
  const history = createBuilderHistory({ builderOf, base, executed: recentlyExecuted });
  const credit = createBuilderCredit();
  const auction = createAuction(AUCTION_LIMITS, credit.worthOf);
  const replaced = createAuction(AUCTION_LIMITS, credit.worthOf);
  const selfBuilt = { noBid: 0, tailMissing: 0, unusable: 0, empty: 0 };
  return { history, credit, auction, replaced, domain, verifyEd25519, notified: undefined, selfBuilt };
}
