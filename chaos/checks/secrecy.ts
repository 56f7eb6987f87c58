/** Secrecy: nobody can read a sealed transaction or bundle before its position is irrevocable. The adversary holds every share that
 *  honest validators sent, for any block and over any link, and the shares of all other validators; n − f shares decrypt a transaction. A
 *  position is irrevocable once more than f honest validators have signed a commit vote for its block or a descendant, since no TC can
 *  then end the view, or once their fast votes and those of all other validators would be an FC (FF3). */

import type { VotePayload } from "../../types/votes/vote.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import type { Leaks } from "./leaked_shares.ts";
import { createQuorum } from "./quorum.ts";
import { faultyMax, SEALED_BLOCK_EVENTS, type SealedBlocks } from "./sealed_blocks.ts";
import { holdersOf } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("secrecy", "safety");

export interface Irrevocable {
  /** Learns commit votes and fast votes. */
  read(event: TraceEvent): void;
  has(blockHash: string): boolean;
}

/** Tracks the blocks that no execution of the protocol can abandon any more. */
export function createIrrevocable(cluster: Pick<CheckedCluster, "honest" | "weights" | "membership">, blocks: SealedBlocks): Irrevocable {
  const [{ honest }, holders] = [cluster, holdersOf(cluster)];
  const quorum = createQuorum(cluster.weights);
  /** Honest signers by kind and block hash. */
  const signersOf = new RecentMap<string, Set<number>>(ANY_COUNT, blocks.window);
  const irrevocable = new RecentMap<string, true>(ANY_COUNT, blocks.window);
  let last: TraceEvent | undefined;

  function note({ kind, blockHash }: VotePayload, validator: number): void {
    const signers = signersOf.get(`${kind} ${blockHash}`) ?? new Set<number>();
    signersOf.set(`${kind} ${blockHash}`, signers.add(validator));
    const isEnough =
      kind === "commit"
        ? signers.size > faultyMax(holders.length)
        : quorum.isFast(quorum.weightOf(holders.filter((holder) => signers.has(holder) || !honest.has(holder))));
    if (!isEnough) return;
    for (let hash: string | undefined = blockHash; hash !== undefined && !irrevocable.has(hash); hash = blocks.of(hash)?.parentHash) {
      irrevocable.set(hash, true);
    }
  }

  return {
    read(event) {
      if (event === last) return;
      last = event;
      if (event.type !== "signedVote" || !honest.has(event.validator)) return;
      const { ballot } = event.vote;
      if (ballot.kind === "commit" || ballot.kind === "fastVote") note(ballot, event.validator);
    },
    has: (blockHash) => irrevocable.has(blockHash),
  };
}

export function createSecrecyChecker(
  cluster: Pick<CheckedCluster, "honest" | "weights" | "membership">,
  { blocks, irrevocable, leaks }: { readonly blocks: SealedBlocks; readonly irrevocable: Irrevocable; readonly leaks: Leaks },
): Checker {
  const [{ honest }, holders] = [cluster, holdersOf(cluster)];
  const needed = holders.length - faultyMax(holders.length);

  function onSent(event: TraceEventOf<"sent">): Violation | undefined {
    const { atUs, from, message } = event;
    for (const { id, shares, blocks: places } of leaks.read(event)) {
      // The adversary has every share of the validators that are not honest.
      const count = shares.size + holders.filter((holder) => !honest.has(holder)).length;
      if (count < needed || isPlaced(places)) continue;
      const detail = `With the share that validator ${from} sent, ${count} shares of sealed transaction ${brief(id)} are out (${needed} open it), although no block that holds it is irrevocable: ${[...places].map(brief).join(", ")}.`;
      return reportViolation(atUs, [from], detail);
    }
    if (!honest.has(from) || message.type !== "seeds" || blocks.isOld(message.blockHash)) return undefined;
    if (irrevocable.has(message.blockHash) || isPlacedElsewhere(message.blockHash)) return undefined;
    return reportViolation(atUs, [from], `Validator ${from} sends seeds of block ${brief(message.blockHash)}, which can still be lost.`);
  }

  const isPlaced = (places: Iterable<string>): boolean => [...places].some((hash) => irrevocable.has(hash));

  /** Whether everything in the block has an irrevocable position in another block. */
  function isPlacedElsewhere(blockHash: string): boolean {
    const opened = blocks.of(blockHash)?.positions ?? [];
    return opened.length > 0 && opened.every((id) => isPlaced(leaks.of(id)?.blocks ?? []));
  }

  return {
    invariant: "secrecy",
    interests: [...SEALED_BLOCK_EVENTS, "signedVote", "sent"],
    observesBuilders: true,
    observe(event) {
      blocks.read(event);
      irrevocable.read(event);
      return event.type === "sent" ? onSent(event) : undefined;
    },
  };
}
