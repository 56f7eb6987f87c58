/** Tracks each epoch's validator set from the stored boundary proofs. The first proof of an epoch's end wins. Checks nothing. */

import { hashHeader } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { toHex } from "../../types/bytes.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { Fact } from "../trace/facts.ts";
import type { CheckedCluster } from "./checker.ts";

export type Seated = Pick<CheckedCluster, "weights" | "seating">;

/** The node number for a validator index; -1 if there is no such index. */
export const holderOf = ({ seating }: Pick<CheckedCluster, "seating">, seat: number): number =>
  seating === undefined ? seat : (seating.seats[seat] ?? -1);

/** The validator index of a node; -1 if it is not active. */
export const validatorIndexOf = ({ seating }: Pick<CheckedCluster, "seating">, validator: number): number =>
  seating?.seats.indexOf(validator) ?? validator;

export const holdersOf = ({ weights, seating }: Seated): readonly number[] => seating?.seats ?? [...weights.keys()];

/** The view before the epoch's first view. */
export const rootViewOf = ({ seating }: Pick<CheckedCluster, "seating">): number => seating?.root?.view ?? 0;

type Proposed = Pick<BlockHeader, "epoch" | "proposer">;

export interface Sets {
  read(fact: Fact): void;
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
  const epochs: CheckedCluster[] = [members === undefined ? cluster : { ...cluster, weights, seating: { seats, root: undefined } }];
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
      seating: { seats: next, root: closing },
    });
    accounts.push(validators.map(({ seat, ed25519PublicKey }) => seat?.member ?? ed25519PublicKey));
  }

  return {
    epochs,
    read(fact) {
      if (fact.type === "saved") for (const proof of fact.durable.boundaries ?? []) learn(proof);
    },
    countOf: (epoch) => holdersOf(clusterOf(epoch)).length,
    proposerOf: ({ epoch, proposer }) => holderOf(clusterOf(epoch), proposer),
    accountOf: ({ epoch, proposer }) => accounts[epoch]?.[proposer] ?? "",
  };
}
