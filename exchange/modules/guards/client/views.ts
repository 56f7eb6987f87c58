/** What the guards report, in symbols and decimals. Amounts are texts such as "1000 USD". */

import type { AccountId } from "../../../../types/ids.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import { type Catalog, findTradedAsset, formatGrains } from "../../../client/catalog.ts";
import type { guards } from "../api.ts";

export type Output<Name extends keyof typeof guards.queries> = InferShape<(typeof guards.queries)[Name]["output"]>;

export const NOBODY = "0".repeat(64) as AccountId;

export interface PauseView {
  /** "loss": a fill would have passed the loss limit. Otherwise, who asked for the pause. */
  readonly why: "loss" | "owner" | "monitor" | "secondKey";
  /** The loss and its limit, or the text of whoever asked. */
  readonly reason: string;
  readonly tillMs: number;
}

export interface GuardStatus {
  readonly owner: AccountId;
  readonly subaccount: number;
  /** The time of the node's last block. */
  readonly timeMs: number;
  readonly pause: PauseView | undefined;
  /** The owner's limits on a loss and on one order's value, in units of about a dollar. Undefined: the default, and none. */
  readonly lossUnits: number | undefined;
  readonly orderUnits: number | undefined;
  readonly monitor: AccountId | undefined;
  /** Until then its takers must be sealed. */
  readonly sealedTillMs: number | undefined;
  /** One for each quote asset in which it has traded. Until `washTillMs`, its fills with one counterparty earn no rebate. */
  readonly counts: readonly {
    readonly loss: string;
    readonly limit: string;
    readonly washTillMs: number | undefined;
    readonly frontRuns: number;
  }[];
}

export interface TermsView {
  readonly secondKey: AccountId;
  readonly safeAccount: AccountId;
  readonly daily: readonly { readonly limit: string; readonly left: string }[];
}

export interface ProtectionView {
  /** Undefined: the owner has no second key. */
  readonly terms: TermsView | undefined;
  /** A change that waits. Without `terms` it ends the protection. */
  readonly change: { readonly terms: TermsView | undefined; readonly atMs: number } | undefined;
}

export type GuardsOverview = Omit<Output<"overview">, "pauses"> & {
  readonly pauses: readonly (PauseView & Pick<GuardStatus, "owner" | "subaccount">)[];
};

export function moneyOf(catalog: Catalog, asset: number, grains: number): string {
  const traded = findTradedAsset(catalog, asset);
  return `${formatGrains(traded, grains)} ${traded.symbol}`;
}

export function pauseViewOf(catalog: Catalog, { why, asset, loss, limit, reason, tillMs }: Output<"status">["pause"][number]): PauseView {
  if (loss === 0) return { why, reason, tillMs };
  return { why, reason: `a loss of ${moneyOf(catalog, asset, loss)} against a limit of ${moneyOf(catalog, asset, limit)}`, tillMs };
}

export function statusViewOf(catalog: Catalog, id: Pick<GuardStatus, "owner" | "subaccount">, status: Output<"status">): GuardStatus {
  const [pause] = status.pause;
  return {
    ...id,
    timeMs: status.timeMs,
    pause: pause && pauseViewOf(catalog, pause),
    lossUnits: status.lossUnits || undefined,
    orderUnits: status.orderUnits || undefined,
    monitor: status.monitor === NOBODY ? undefined : status.monitor,
    sealedTillMs: status.sealedTillMs || undefined,
    counts: status.counts.map(({ asset, loss, limit, washTillMs, frontRuns }) => ({
      loss: moneyOf(catalog, asset, loss),
      limit: moneyOf(catalog, asset, limit),
      washTillMs: washTillMs || undefined,
      frontRuns,
    })),
  };
}

export function protectionViewOf(catalog: Catalog, { terms: [terms], change: [change] }: Output<"protection">): ProtectionView {
  const viewOf = ({ secondKey, safeAccount, daily }: Output<"protection">["terms"][number]): TermsView => ({
    secondKey,
    safeAccount,
    daily: daily.map(({ asset, grains, left }) => ({ limit: moneyOf(catalog, asset, grains), left: moneyOf(catalog, asset, left) })),
  });
  return {
    terms: terms && viewOf(terms),
    change: change && { terms: change.secondKey === NOBODY ? undefined : viewOf(change), atMs: change.atMs },
  };
}
