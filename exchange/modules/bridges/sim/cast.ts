/** The accounts and constants of a scenario's bridge. Each chain is the source chain of its second asset, and has vouchers for the other's.
 *  So both routes have the same `homeAsset`, and an end that confuses them is found. */

import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { type Actor, actorOf, type ModuleGenesis, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import { peopleOf } from "../../venue/sim/index.ts";
import { NO_THAW } from "../api.ts";

export const BRIDGE = "venue";
export const OWN_ASSET = SECOND_ASSET;
export const VOUCHER = 10;
export const TOKENS = [OWN_ASSET, VOUCHER] as const;
/** What an asset is on the other chain. */
export const counterpartOf = (asset: number): number => (asset === VOUCHER ? OWN_ASSET : VOUCHER);
export const AMOUNT_MAX = 100;
/** By cluster. They differ, so that a packet can be large enough for its sender and too small for its receiver. */
export const AMOUNTS_MIN = [2n, 5n] as const;
/** An empty bucket is full again after so long. */
export const REFILL_SECONDS = 4;
/** The hold is short enough for a run, and longer than an honest relayer needs to report a fork. */
export const PARAMETERS = { packetFee: 3, gasFee: 1, holdMs: 3_000, ...NO_THAW };

const USERS = 3;

export interface Cast {
  /** They send transfers and calls. */
  readonly users: readonly Actor[];
  readonly pledger: Actor;
  /** It bids for collateral on cluster 1, and redeems what it gets. */
  readonly buyer: Actor;
  /** The payee of forged packets. */
  readonly thief: Actor;
  /** One for each relayer of the scenario. */
  readonly relayers: readonly Actor[];
}

/** The accounts are the same on both chains and for every seed, since a pledge pays its sender's account on the other chain. */
export function castOf({ scenario, ed25519 }: WorkloadKeys): Cast {
  const stream = createStream(0, "bridge keys");
  const actor = (): Actor => actorOf(ed25519, stream.bytes(32));
  const users = Array.from({ length: USERS }, actor);
  return { users, pledger: actor(), buyer: actor(), thief: actor(), relayers: (scenario.bridge?.relayers ?? []).map(actor) };
}

export function bridgeGenesis(keys: WorkloadKeys): ModuleGenesis | undefined {
  const { bridge, cluster = 0 } = keys.scenario;
  if (bridge === undefined || cluster > 1) return undefined;
  const { users, pledger, buyer, thief, relayers } = castOf(keys);
  return { spenders: [...users, pledger, buyer, thief], feePayers: [...relayers, ...peopleOf(keys)] };
}
