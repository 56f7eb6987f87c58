/** Tracks each epoch's validator set from the stored boundary proofs. The first proof of an epoch's end wins. Checks nothing. */

import { hashHeader } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { toHex } from "../../types/bytes.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEvent } from "../trace/events.ts";
import type { CheckedCluster } from "./checker.ts";

export type WithMembership = Pick<CheckedCluster, "weights" | "membership">;

/** The node number for a validator index; -1 if there is no such index. */
export const holderOf = ({ membership }: Pick<CheckedCluster, "membership">, seat: number): number =>
  membership === undefined ? seat : (membership.seats[seat] ?? -1);

/** The validator index of a node; -1 if it is not active. */
export const validatorIndexOf = ({ membership }: Pick<CheckedCluster, "membership">, validator: number): number =>
  membership?.seats.indexOf(validator) ?? validator;

export const holdersOf = ({ weights, membership }: WithMembership): readonly number[] => membership?.seats ?? [...weights.keys()];

/** The view before the epoch's first view. */
export const rootViewOf = ({ membership }: Pick<CheckedCluster, "membership">): number => membership?.root?.view ?? 0;

type Proposed = Pick<BlockHeader, "epoch" | "proposer">;

export interface Sets {
  read(event: TraceEvent): void;
  /** The cluster in each epoch so far. */
  readonly epochs: readonly CheckedCluster[];
  countOf(epoch: number): number;
  /** The node that proposed the header. */
  proposerOf(header: Proposed): number;
  /** The proposer's account, which builders pay, in hex. */
  accountOf(header: Proposed): string;
}

export function createSets(cluster: CheckedCluster, { members }: Pick<Scenario, "members">): Sets {
  const keys = cluster.ed25519PublicKeys.map((key): string => toHex(key));
  const seats = [...cluster.weights.keys()].slice(0, members?.seats);
  const weights = cluster.weights.map((weight, validator) => (validator < seats.length ? weight : 0));
  const epochs: CheckedCluster[] = [members === undefined ? cluster : { ...cluster, weights, membership: { seats, root: undefined } }];
  const accounts: (readonly string[])[] = [keys];
  const clusterOf = (epoch: number): CheckedCluster => epochs[epoch] ?? cluster;

  function learn({ closing, nextSet: { epoch, validators } }: BoundaryProof): void {
    if (epoch !== epochs.length) return;
    assert(closing.end !== undefined, "a closing block names the next set");
    const next = validators.map(({ ed25519PublicKey }) => keys.indexOf(ed25519PublicKey));
    epochs.push({
      ...cluster,
      weights: keys.map((_, validator) => validators[next.indexOf(validator)]?.weight ?? 0),
      domain: { chainId: cluster.chainId, epoch, validatorSetHash: closing.end.nextSetHash },
      genesisHash: hashHeader(closing),
      membership: { seats: next, root: closing },
    });
    accounts.push(validators.map(({ seat, ed25519PublicKey }) => seat?.member ?? ed25519PublicKey));
  }

  return {
    epochs,
    read(event) {
      if (event.type === "saved") for (const proof of event.durable.boundaries ?? []) learn(proof);
    },
    countOf: (epoch) => holdersOf(clusterOf(epoch)).length,
    proposerOf: ({ epoch, proposer }) => holderOf(clusterOf(epoch), proposer),
    accountOf: ({ epoch, proposer }) => accounts[epoch]?.[proposer] ?? "",
  };
}
