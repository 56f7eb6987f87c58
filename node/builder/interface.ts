/** The interfaces of a builder's packing: what it needs of its node, and what the RPC reads. */

import type { BundleId, BundleStatus } from "../../engine/builder/bundle.ts";
import type { BuilderOptions, BuilderStatus } from "../../engine/builder/interface.ts";
import type { Replica } from "../../engine/replica/interface.ts";
import type { Network } from "../../p2p/interface.ts";
import type { SignatureCheck } from "../../types/application.ts";
import type { Builder } from "../../types/blocks/builder.ts";
import type { AccountId } from "../../types/ids.ts";
import type { BundleRequest, SubmitBundleResult } from "../ingress/bundle_ingress.ts";
import type { BuilderAgent, LastBid } from "./agent.ts";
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

export type BuilderEvents = Pick<BuilderAgent, "onProposal" | "onBuildable" | "onFinal" | "onArrival">;

export interface BuilderAccess extends Pick<BuilderOptions, "account" | "domain" | "suite" | "sign"> {
  readonly replica: Pick<Replica, "materialFor" | "opportunityAfter" | "sealingKey" | "parse" | "status">;
  readonly network: Pick<Network, "send" | "peers">;
  /** Resolves to undefined if the verifiers have no room. */
  readonly verify: (checks: readonly SignatureCheck[]) => Promise<readonly { readonly isValid: boolean }[] | undefined>;
}
