/** Reads the trace events of all nodes of a standby scenario. It finds evidence among all that validator 0 has signed, whether or not one
 *  node has seen both halves, and knows which of its nodes has voted and decrypted when. */

import { dirname, join } from "node:path";
import type { TraceEvent } from "../../../../chaos/trace/events.ts";
import { arePayloadsConflicting } from "../../../../crypto/evidence.ts";
import { hashHeader } from "../../../../crypto/hashes.ts";
import type { BlockHeader } from "../../../../types/blocks/block_header.ts";
import type { VotePayload } from "../../../../types/votes/vote.ts";
import { createTraceReader } from "../../../trace/trace_reader.ts";
import { CheckFailure } from "../../../verdict/failures.ts";

export interface Witness {
  /** Adds a signature that no node has seen. */
  noteVote(vote: VotePayload): void;
  noteProposal(header: BlockHeader): void;
  /** When another validator first got a vote that the node with this configuration had signed after `sinceUs`. */
  firstVoteUs(config: string, sinceUs: number): number | undefined;
  hasSentShares(config: string, sinceUs: number): boolean;
  latestProposal(): BlockHeader | undefined;
  /** Returns why evidence could have been missed, or undefined. Throws CommandFailure "safety". */
  requireNoEvidence(): string | undefined;
}

const TYPES = ["delivered", "signedVote", "sent", "saved"] as const;

/** Both lists are of paths of configurations: those of validator 0, and those of the other validators. */
export function createWitness(nodes: { readonly own: readonly string[]; readonly others: readonly string[] }): Witness {
  const readers = [...nodes.own, ...nodes.others].map((config) => ({
    config,
    reader: createTraceReader([join(dirname(config), "facts")], { types: TYPES, removesFiles: true }),
  }));
  const votes = new Map<string, VotePayload[]>();
  const proposals = new Map<string, BlockHeader>();
  const arrivals = new Map<string, number[]>();
  const acts: { readonly config: string; readonly atUs: number; readonly vote: string | undefined }[] = [];
  const evidence: string[] = [];

  function noteVote(vote: VotePayload): void {
    const known = votes.get(viewOf(vote)) ?? [];
    const other = known.find((each) => arePayloadsConflicting(each, vote));
    if (other !== undefined) evidence.push(`${keyOf(other)} and ${keyOf(vote)}`);
    if (!known.some((each) => keyOf(each) === keyOf(vote))) votes.set(viewOf(vote), [...known, vote]);
  }

  function noteProposal(header: BlockHeader): void {
    const other = proposals.get(viewOf(header));
    if (other !== undefined && hashHeader(other) !== hashHeader(header)) evidence.push(`two proposals in view ${header.view}`);
    proposals.set(viewOf(header), header);
  }

  function observe(event: TraceEvent, config: string): void {
    if (event.type === "saved" && event.durable.evidence.length > 0) evidence.push(`what the node of ${config} has stored`);
    if (event.type === "sent" && event.message.type === "shares") acts.push({ config, atUs: event.atUs, vote: undefined });
    if (event.type === "signedVote" && event.vote.validator === 0) {
      noteVote(event.vote.ballot);
      acts.push({ config, atUs: event.atUs, vote: keyOf(event.vote.ballot) });
    }
    if (event.type !== "delivered") return;
    const { message } = event;
    if (message.type === "proposal" && message.proposal.header.proposer === 0) noteProposal(message.proposal.header);
    if (message.type !== "vote" || message.vote.validator !== 0) return;
    noteVote(message.vote.ballot);
    const key = keyOf(message.vote.ballot);
    if (nodes.others.includes(config)) arrivals.set(key, [...(arrivals.get(key) ?? []), event.atUs]);
  }

  function catchUp(): void {
    for (const { config, reader } of readers) for (const event of reader.read(Number.POSITIVE_INFINITY)) observe(event, config);
  }

  function actsOf(config: string, sinceUs: number): typeof acts {
    catchUp();
    return acts.filter((act) => act.config === config && act.atUs > sinceUs);
  }

  return {
    noteVote,
    noteProposal,
    firstVoteUs(config, sinceUs) {
      // A vote is broadcast before its node records it, and the other node may have sent the same one earlier.
      const times = actsOf(config, sinceUs).flatMap(({ vote, atUs }) =>
        (arrivals.get(vote ?? "") ?? []).map((each) => Math.max(each, atUs)),
      );
      return times.length === 0 ? undefined : Math.min(...times);
    },
    hasSentShares: (config, sinceUs) => actsOf(config, sinceUs).some(({ vote }) => vote === undefined),
    latestProposal() {
      catchUp();
      return [...proposals.values()].sort((left, right) => left.view - right.view).at(-1);
    },
    requireNoEvidence() {
      catchUp();
      if (evidence.length > 0) throw new CheckFailure("signedOnce", "safety", `evidence exists: ${[...new Set(evidence)].join("; ")}`);
      const isWhole = votes.size > 0 && readers.every(({ reader }) => reader.isWhole);
      return isWhole ? undefined : "the trace events are incomplete, so evidence could have been missed";
    },
  };
}

const viewOf = ({ epoch, view }: Pick<VotePayload, "epoch" | "view">): string => `${epoch}/${view}`;
const keyOf = (vote: VotePayload): string => `${vote.kind} of view ${viewOf(vote)} for ${vote.blockHash} at height ${vote.height}`;
