/** Reports the first reason that keeps a builder from bidding for the next block. It is for diagnostics and decides nothing. */

import type { Builder } from "../../types/blocks/builder.ts";
import type { AccountId } from "../../types/ids.ts";
import { Height } from "../../types/ids.ts";
import { BUILDER_UNBONDING_HEIGHTS } from "../../types/limits.ts";

export type BuilderStanding =
  | { readonly type: "active" }
  /** The node is behind the chain, so its state says nothing reliable about the builder. */
  | { readonly type: "catchingUp" }
  | { readonly type: "notRegistered" }
  /** `withdrawableAt` is the first height at which the bond can be withdrawn. */
  | { readonly type: "unbonding"; readonly unbondingHeight: Height; readonly withdrawableAt: Height }
  | { readonly type: "bondTooLow"; readonly bond: bigint; readonly bondMin: bigint }
  /** Suspended up to this height, because too many of its bundles failed to decrypt. */
  | { readonly type: "boxed"; readonly until: Height }
  /** The fee recipient has no account in the fee asset, so building would earn nothing. */
  | { readonly type: "noFeeRecipient"; readonly feeRecipient: AccountId }
  /** No validator takes its bids. */
  | { readonly type: "notLinked" };

export function standingOf(given: {
  readonly record: Builder | undefined;
  /** The height of the last executed block. */
  readonly height: Height;
  readonly bondMin: bigint;
  readonly isCatchingUp: boolean;
  /** The number of validators that accept its bids now, and of all connected peers. */
  readonly links: number;
  readonly peers: number;
  /** Whether the account exists in the fee asset. */
  readonly isOpen: (account: AccountId) => boolean;
}): BuilderStanding {
  const { record, height, bondMin, isCatchingUp, links, peers, isOpen } = given;
  if (isCatchingUp) return { type: "catchingUp" };
  // A node without peers cannot know whether the builder has registered in the meantime.
  if (record === undefined) return peers === 0 ? { type: "notLinked" } : { type: "notRegistered" };
  const { bond, feeRecipient, unbondingHeight, boxedUntil } = record;
  if (unbondingHeight !== undefined) return { type: "unbonding", unbondingHeight, withdrawableAt: withdrawableAt(unbondingHeight) };
  if (bond < bondMin) return { type: "bondTooLow", bond, bondMin };
  if (boxedUntil !== undefined && height < boxedUntil) return { type: "boxed", until: boxedUntil };
  if (!isOpen(feeRecipient)) return { type: "noFeeRecipient", feeRecipient };
  return links === 0 ? { type: "notLinked" } : { type: "active" };
}

/** The first height at which the bond can be withdrawn. */
export function withdrawableAt(unbondingHeight: Height): Height {
  return Height.plus(unbondingHeight, BUILDER_UNBONDING_HEIGHTS);
}

export function describeStanding(standing: BuilderStanding): string {
  switch (standing.type) {
    case "active":
      return "it bids for blocks";
    case "catchingUp":
      return "this node is catching up with the chain: wait";
    case "notRegistered":
      return "its account is no builder: register it";
    case "unbonding":
      return `it has unbonded at height ${standing.unbondingHeight}: withdraw works from height ${standing.withdrawableAt} on; register it again to stay`;
    case "bondTooLow":
      return `its bond of ${standing.bond} is below the chain's least, ${standing.bondMin}: register what is missing`;
    case "boxed":
      return `bundles of it did not open: it builds again above height ${standing.until}`;
    case "noFeeRecipient":
      return `account ${standing.feeRecipient}, its fee recipient, is not open in the fee asset: open that account, or register another recipient`;
    case "notLinked":
      return "no validator takes its bids: list every validator as a peer, and look at this node's log";
    default:
      return standing satisfies never;
  }
}
