/** The interface through which the RPC reads a builder's node. */

import type { BundleId, BundleStatus } from "../../engine/builder/bundle.ts";
import type { BuilderStatus } from "../../engine/builder/interface.ts";
import type { Builder } from "../../types/blocks/builder.ts";
import type { AccountId } from "../../types/ids.ts";
import type { BundleRequest, SubmitBundleResult } from "../ingress/bundle_ingress.ts";
import type { LastBid } from "./agent.ts";
import type { BuilderStanding } from "./standing.ts";

/** The builder-specific part of a node. */
export interface BuilderCore {
  readonly account: AccountId;
  /** Undefined: not registered. */
  readonly registered: (Pick<Builder, "bond" | "feeRecipient" | "endpoint"> & { readonly isActive: boolean }) | undefined;
  /** Whether the builder can bid, and if not, why. */
  readonly standing: BuilderStanding;
  readonly status: BuilderStatus;
  readonly lastBid: LastBid | undefined;
  /** The number of validators that accept our bids now. */
  readonly links: number;
  submitBundle(request: BundleRequest): Promise<SubmitBundleResult>;
  bundle(id: BundleId): BundleStatus | undefined;
}
