/** The SDK's view of a builder's responses (CL4); types/rpc/bundles.ts describes each field. Amounts are in the smallest unit of the fee asset.
 *  Nothing here is proven. Any other node can confirm that a bundle ran, by the hashes of its transactions. */

import type { BuilderEndpoint } from "../types/blocks/builder.ts";
import type { BundleId } from "../types/ids.ts";
import { builderRoute, bundleRoute, notIncludedReason, submitBundleRoute } from "../types/rpc/bundles.ts";
import { type Infer, Mismatch, select, t } from "../types/schema/index.ts";
import { objectOf } from "./json.ts";

type Without<T, Key extends string> = T extends unknown ? Omit<T, Key> : never;
type Details<Status> = Omit<Extract<Infer<typeof bundleRoute.response>, { status: Status }>, "id" | "status">;

export type BundleStatus =
  /** `last` is what kept it out of the last block that it was considered for. */
  | { readonly type: "pending"; readonly last: NotIncludedReason | undefined }
  /** It is in a bid for the block of this height. */
  | ({ readonly type: "offered" } & Details<"offered">)
  /** It is final and executed, as this group of the block's bundle. */
  | ({ readonly type: "included" } & Details<"included">)
  /** It can no longer be included. */
  | { readonly type: "notIncluded"; readonly reason: NotIncludedReason };

/** Why a bundle is not, or not yet, in a block; the manual says what to do. `message` is the builder's text. */
export type NotIncludedReason = ReasonDetails & { readonly message: string };
/** "other" is a reason that this version does not know, with the builder's name for it. */
export type ReasonDetails = Without<Infer<typeof notIncludedReason>, "message"> | { readonly type: "other"; readonly name: string };

const accepted = select(submitBundleRoute.response, ["id"]);
const bundle = select(bundleRoute.response, ["id", "status", "height", "sequence", "value", "blockHash", "group"]);
const anyReason = t.object({ type: t.string, message: t.string });
const REASON = ["type", "message", "unbondingHeight?", "withdrawableAt?", "until?"] as const;
const TOTALS = ["links", "bids", "resent", "wins", "losses", "failed", "open", "paid", "bundles"] as const;
const builder = select(builderRoute.response, ["account", { "reason?": REASON }, "registered", "strategy", ...TOTALS]);

export interface RegisteredBuilder extends Omit<NonNullable<Infer<typeof builder>["registered"]>, "endpoint"> {
  readonly endpoint: BuilderEndpoint | undefined;
}

export interface BuilderAnswer extends Omit<Infer<typeof builder>, "registered"> {
  /** Undefined if the account is not a registered builder, in which case its bundles reach no block. */
  readonly registered: RegisteredBuilder | undefined;
}

export const acceptedBundleOf = (json: unknown): BundleId | undefined => accepted.read(json)?.id;

/** Undefined also if the response is about another bundle. */
export function bundleStatusOf(json: unknown, expectedId: BundleId): BundleStatus | undefined {
  const response = bundle.read(json);
  if (response?.id !== expectedId) return undefined;
  const { id: _, status: type, ...details } = response;
  if (type === "offered" || type === "included") return { type, ...details } as BundleStatus;
  const given = objectOf(json)?.[type === "pending" ? "last" : "reason"];
  const reason = reasonOf(given);
  if (type === "notIncluded") return reason && { type, reason };
  return given !== undefined && reason === undefined ? undefined : { type, last: reason };
}

export function builderOf(json: unknown): BuilderAnswer | undefined {
  const response = builder.read(json);
  const registered = response?.registered ?? undefined;
  return response && { ...response, registered: registered && { ...registered, endpoint: registered.endpoint ?? undefined } };
}

function reasonOf(json: unknown): NotIncludedReason | undefined {
  const reason = notIncludedReason.match(json);
  if (!(reason instanceof Mismatch)) return reason;
  const unknown = reason.path[0] === "type" ? anyReason.read(json) : undefined;
  return unknown && { type: "other", name: unknown.type, message: unknown.message };
}
