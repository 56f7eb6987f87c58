/** An honest validator signs the kind of vote payload that the block calls for. FF1, FF2, FF15: fast votes for fast blocks and votes for
 *  all others. FF6: keeps only for fast blocks with a certified parent that a fast vote names. FF8, FF9: no commit vote on a KC, nor on a
 *  fast QC where every quorum is an FC. */

import { NO_BID } from "../../types/blocks/bid.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { changesOf } from "../../types/revisions.ts";
import { namesBlock } from "../../types/votes/skip.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEvent } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { VOTE_NAMES } from "../trace/vote_kinds.ts";
import { type CheckedCluster, type Checker, VIEWS_MAX } from "./checker.ts";
import { CHAIN_EVENTS, type FinalChain } from "./final_chain.ts";
import { createQuorum } from "./quorum.ts";
import { holdersOf } from "./sets.ts";
import { CERTIFICATE_EVENTS, type ShownCertificates } from "./shown_certificates.ts";
import { brief, reporterOf } from "./violations.ts";

/** FF1: copied from the specification. */
const AFTER_PARENT_MS_MAX = 2_000;
const ORDINARY_APART = 16;

const reportViolation = reporterOf("validity", "safety");

export interface FastBlockSources {
  readonly shown: ShownCertificates;
  readonly chain: FinalChain;
  /** Undefined while fast finality is off. */
  readonly fastFromHeight: () => number | undefined;
  /** Whether ordinary blocks come in runs. Undefined: the blocks of a run may get either kind of vote. */
  readonly hasRuns?: boolean | undefined;
}

export function createFastBlocksChecker(cluster: CheckedCluster, { shown, chain, fastFromHeight, hasRuns }: FastBlockSources): Checker {
  const { isEveryQuorumFast } = createQuorum(cluster.weights);
  const count = holdersOf(cluster).length;
  /** By block hash: the kinds of its valid certificates, and whether a fast vote names it. */
  const certificates = new RecentMap<string, Set<VotePayload["kind"]>>(VIEWS_MAX, cluster.window);
  const named = new RecentMap<string, true>(VIEWS_MAX, cluster.window);

  function learn(event: TraceEvent): void {
    chain.read(event);
    for (const { certificate, fault } of shown.read(event)) {
      const { kind, blockHash } = certificate.ballot;
      if (fault === undefined) certificates.set(blockHash, (certificates.get(blockHash) ?? new Set<VotePayload["kind"]>()).add(kind));
    }
    const carrier = event.type === "delivered" ? event.message : event;
    if ("vote" in carrier && carrier.vote.ballot.kind === "fastVote") named.set(carrier.vote.ballot.blockHash, true);
  }

  function findCommitError({ blockHash }: VotePayload): string | undefined {
    const kinds = certificates.get(blockHash);
    if (kinds === undefined || kinds.has("vote")) return undefined;
    if (kinds.has("fastVote")) return isEveryQuorumFast ? "whose QC is an FC already" : undefined;
    return kinds.has("keep") ? "which has only a KC" : undefined;
  }

  function findVoteError({ kind, blockHash }: VotePayload): string | undefined {
    const fromHeight = fastFromHeight();
    if (fromHeight === undefined) return kind === "vote" ? undefined : "although fast finality is off";
    const header = chain.header(blockHash);
    if (header === undefined) return undefined;
    const parent = chain.header(header.parentHash);
    const isRunning = (hasRuns ?? kind === "vote") && isInRun(header, { chain, rootHeight: cluster.membership?.root?.height ?? 0 });
    if (isRunning === undefined && kind === "vote") return undefined;
    const reason = whyOrdinary(header, parent, fromHeight) ?? (isRunning === true ? "it is in a run of ordinary blocks" : undefined);
    const isInTurn = header.proposer === header.view % count;
    if (kind === "vote") return reason === undefined && parent !== undefined && isInTurn ? "which is a fast block" : undefined;
    if (reason !== undefined) return `which is ordinary: ${reason}`;
    const ofParent = certificates.get(header.parentHash);
    if (ofParent === undefined && header.parentHash !== cluster.genesisHash) return "whose parent nobody has shown to be certified";
    if (kind === "keep") return named.has(blockHash) ? undefined : "which no fast vote names";
    return isInTurn || (isEveryQuorumFast && ofParent?.has("fastVote") === true)
      ? undefined
      : "whose proposer may not be the only leader of the view";
  }

  return {
    invariant: "validity",
    interests: [...CERTIFICATE_EVENTS, ...CHAIN_EVENTS, "signedVote", "delivered vote"],
    observe(event) {
      learn(event);
      if (event.type !== "signedVote" || !namesBlock(event.vote.ballot) || !cluster.honest.has(event.validator)) return undefined;
      const { ballot } = event.vote;
      if (cluster.window?.isOldView(ballot.view) === true) return undefined;
      const error = ballot.kind === "commit" ? findCommitError(ballot) : findVoteError(ballot);
      if (error === undefined) return undefined;
      const detail = `Validator ${event.validator} signed a ${VOTE_NAMES[ballot.kind]} for block ${brief(ballot.blockHash)} of view ${ballot.view}, ${error}.`;
      return reportViolation(event.atUs, [event.validator], detail);
    },
  };
}

/** FF1: whether ordinary blocks come in runs. Undefined if the revision is unknown, or a plan may raise it. */
export function hasOrdinaryRuns({ revision }: CheckedCluster, { modules }: Pick<Scenario, "modules">): boolean | undefined {
  if (revision !== undefined && changesOf(revision).ordinaryRuns) return true;
  return revision === undefined || (modules?.upgrades.length ?? 0) > 0 ? undefined : false;
}

/** FF1 without its condition on the proposer. `parent` is undefined for genesis, and for a header that is forgotten. */
function whyOrdinary(header: BlockHeader, parent: BlockHeader | undefined, fromHeight: number): string | undefined {
  if (header.executedHeight < fromHeight) return `it names an executed height below ${fromHeight}`;
  if (header.transactionCount === 0 && header.bidHash === NO_BID) return "it is empty";
  if (header.end !== undefined) return "it closes its epoch";
  if (header.parentView !== header.view - 1) return "it skips a view";
  if (parent === undefined) return undefined;
  if (header.rules !== parent.rules) return "it changes the rules";
  if (header.timeMs - parent.timeMs > AFTER_PARENT_MS_MAX) return "its parent is too old";
  const hasPassed = header.executedHeight - (header.executedHeight % ORDINARY_APART) > parent.executedHeight;
  return hasPassed ? `its executed height reaches a multiple of ${ORDINARY_APART}` : undefined;
}

/** FF1: whether an ancestor above the executed height has reached a multiple of 16. Undefined if one of them is forgotten. */
function isInRun(
  header: BlockHeader,
  { chain, rootHeight }: { readonly chain: FinalChain; readonly rootHeight: number },
): boolean | undefined {
  if (header.executedHeight <= rootHeight) return false;
  let ancestor: BlockHeader | undefined = header;
  while (ancestor !== undefined && ancestor.height > header.executedHeight) ancestor = chain.header(ancestor.parentHash);
  return ancestor && header.executedHeight - (header.executedHeight % ORDINARY_APART) > ancestor.executedHeight;
}
