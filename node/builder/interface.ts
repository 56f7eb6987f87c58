/** What a builder's node shows to its RPC. */

import type { BundleId, BundleStatus } from "../../engine/builder/bundle.ts";
import type { BuilderStatus } from "../../engine/builder/interface.ts";
import type { Builder } from "../../types/blocks/builder.ts";
import type { AccountId } from "../../types/ids.ts";
import type { BundleRequest, SubmitBundleResult } from "../ingress/bundle_ingress.ts";
import type { LastBid } from "./agent.ts";
import type { BuilderStanding } from "./standing.ts";

/** A builder's own part of its node. */
export interface BuilderCore {
  readonly account: AccountId;
  /** Undefined: not registered. */
  readonly registered: (Pick<Builder, "bond" | "feeRecipient" | "endpoint"> & { readonly isActive: boolean }) | undefined;
  /** Why it builds, or does not. */
  readonly standing: BuilderStanding;
  readonly status: BuilderStatus;
  readonly lastBid: LastBid | undefined;
  /** Validators that take bids from us now. */
  readonly links: number;
  submitBundle(request: BundleRequest): Promise<SubmitBundleResult>;
  bundle(id: BundleId): BundleStatus | undefined;
}
