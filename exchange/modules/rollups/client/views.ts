/** A rollup's state in decimals and symbols. */

import { describeUnits } from "../../../../client/modules/assets.ts";
import type { Client } from "../../../../client/modules/client.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import type { RollupRecord, rollups } from "../api.ts";

/** A rollup's terms, and how far it has come. */
export interface RollupSummary {
  readonly rollup: number;
  /** The hash of its program's code. */
  readonly code: string;
  readonly sequencer: AccountId;
  /** What a claim locks, such as "100 USD". A dispute stakes a sixteenth of it. */
  readonly bond: string;
  readonly periodMs: number;
  readonly forceMs: number;
  readonly fuelPerSecond: number;
  readonly batches: number;
  /** The calls and inbox entries in these batches, and how many of them are final. */
  readonly steps: number;
  readonly finalSteps: number;
  readonly finalRoot: string;
  /** Inbox entries that no batch has taken. */
  readonly waiting: number;
  readonly refuted: number;
}

/** A claim whose period or disputes are not over. */
export interface RollupClaimView {
  readonly claim: number;
  readonly claimant: AccountId;
  readonly steps: number;
  readonly root: string;
  /** What is left of its period, in dispute time. */
  readonly leftMs: number;
  readonly disputes: number;
}

/** A rollup with its money and its first 256 open claims. */
export interface RollupDetails extends RollupSummary {
  /** What it holds of each asset, such as "250 USD". */
  readonly escrow: readonly string[];
  /** The waiting entries that anybody may post now. */
  readonly overdue: number;
  readonly claims: readonly RollupClaimView[];
}

export async function summaryOf(client: Client, record: RollupRecord & { readonly rollup: number }): Promise<RollupSummary> {
  const { rollup, code, sequencer, periodMs, forceMs, fuelPerSecond, batches, steps, finalSteps, finalRoot, refuted } = record;
  const [bond, waiting] = [describeUnits(record.bond, await client.asset()), record.queued - record.taken];
  return { rollup, code, sequencer, bond, periodMs, forceMs, fuelPerSecond, batches, steps, finalSteps, finalRoot, waiting, refuted };
}

export async function detailsOf(client: Client, state: InferShape<typeof rollups.queries.stateOf.output>): Promise<RollupDetails> {
  const escrow = await Promise.all(state.escrows.map(async ({ asset, held }) => describeUnits(held, await client.asset(asset))));
  const claims = state.claims.map(({ claim, claimant, steps, root, endsMs, disputes }) => {
    return { claim, claimant, steps, root, leftMs: Math.max(0, endsMs - state.disputeMs), disputes };
  });
  return { ...(await summaryOf(client, state)), escrow, overdue: state.overdue, claims };
}
