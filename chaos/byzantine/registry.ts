/** All strategies by their name in scenarios. A factory creates one validator's strategy with its own state. */

import type { StrategyName } from "../scenario/manifest.ts";
import { createAbsentCheating } from "./absent_cheating.ts";
import { createAmnesia } from "./amnesia.ts";
import { bidCensoring } from "./bid_censoring.ts";
import { createBundleCopying } from "./bundle_copying.ts";
import { createByteFlood } from "./byte_flood.ts";
import { createCensoringLeader } from "./censoring_leader.ts";
import { createCensoringLists } from "./censoring_lists.ts";
import { createColludingLane } from "./colluding_lane.ts";
import { createCopiedCiphertexts } from "./copied_ciphertexts.ts";
import { createCorruptedShares } from "./corrupted_shares.ts";
import { createDefined } from "./defined_strategy.ts";
import { delayedReplay } from "./delayed_replay.ts";
import { createDoubleVote } from "./double_vote.ts";
import { createEarlyShares } from "./early_shares.ts";
import { createEarlyTimeout } from "./early_timeout.ts";
import { createEmptyClaims } from "./empty_claims.ts";
import { createEquivocatingLeader } from "./equivocating_leader.ts";
import { createFalseFailures } from "./false_failures.ts";
import { createFalseHeights } from "./false_heights.ts";
import { fastVoteAndTimeout } from "./fast_vote_and_timeout.ts";
import { createForcedKeeps } from "./forced_keeps.ts";
import { createForgedBatches } from "./forged_batches.ts";
import { createForgedVotes } from "./forged_votes.ts";
import { createFutureViewFlood } from "./future_view_flood.ts";
import { createInvalidCertificates } from "./invalid_certificates.ts";
import { createJustInTime } from "./just_in_time.ts";
import { createKeepEverything } from "./keep_everything.ts";
import { createKeptFork } from "./kept_fork.ts";
import { createKeygenCheating } from "./keygen_cheating.ts";
import { createLyingChecker } from "./lying_checker.ts";
import { createMalformedMessages } from "./malformed_messages.ts";
import { mixedVotes } from "./mixed_votes.ts";
import { createMutatedMessages } from "./mutated_messages.ts";
import { createNearlyTrueAnswers } from "./nearly_true_answers.ts";
import { createOtherBodies } from "./other_bodies.ts";
import { createOtherOpenings } from "./other_openings.ts";
import { createOtherRules } from "./other_rules.ts";
import { createOutOfTurn } from "./out_of_turn.ts";
import { createPhantomBlocks } from "./phantom_blocks.ts";
import { createPoisonedBlocks } from "./poisoned_blocks.ts";
import { createPoisonedProposal } from "./poisoned_proposal.ts";
import { createPrivateCertificate } from "./private_certificate.ts";
import { createRelayedForgeries } from "./relayed_forgeries.ts";
import { returnedProposals } from "./returned_proposals.ts";
import { createRevokedBlock } from "./revoked_block.ts";
import { scheduledBy } from "./scheduled.ts";
import { selectiveSending } from "./selective_sending.ts";
import { shareWithholding } from "./share_withholding.ts";
import { silentChecker } from "./silent_checker.ts";
import { createSilentLeader } from "./silent_leader.ts";
import { createSkippedCertificate } from "./skipped_certificate.ts";
import { createSplitBrain } from "./split_brain.ts";
import { createStaleCertificates } from "./stale_certificates.ts";
import { createStarvedCommits } from "./starved_commits.ts";
import type { StrategyFactory } from "./strategy.ts";
import { createSwappedTail } from "./swapped_tail.ts";
import { createSyncLies } from "./sync_lies.ts";
import { createToggledClaims } from "./toggled_claims.ts";
import { createUnbidBundle } from "./unbid_bundle.ts";
import { createUncertifiedParent } from "./uncertified_parent.ts";
import { createUncheckedBatches } from "./unchecked_batches.ts";
import { voteWithholding } from "./vote_withholding.ts";
import { createWithheldCommits } from "./withheld_commits.ts";
import { workForFollowers } from "./work_for_followers.ts";
import { createWrongCommits } from "./wrong_commits.ts";
import { createWrongSeeds } from "./wrong_seeds.ts";
import { createWrongStateRoot } from "./wrong_state_root.ts";

export const STRATEGY_FACTORIES: Readonly<Record<StrategyName, StrategyFactory>> = {
  equivocatingLeader: createEquivocatingLeader,
  doubleVote: createDoubleVote,
  amnesia: createAmnesia,
  voteWithholding: () => createDefined(voteWithholding),
  silentLeader: createSilentLeader,
  revokedBlock: createRevokedBlock,
  staleCertificates: createStaleCertificates,
  invalidCertificates: createInvalidCertificates,
  wrongStateRoot: createWrongStateRoot,
  otherRules: createOtherRules,
  selectiveSending: () => createDefined(selectiveSending),
  futureViewFlood: createFutureViewFlood,
  malformedMessages: createMalformedMessages,
  mutatedMessages: createMutatedMessages,
  syncLies: createSyncLies,
  delayedReplay: () => createDefined(delayedReplay),
  forgedVotes: createForgedVotes,
  splitBrain: createSplitBrain,
  poisonedProposal: createPoisonedProposal,
  skippedCertificate: createSkippedCertificate,
  uncertifiedParent: createUncertifiedParent,
  outOfTurn: createOutOfTurn,
  earlyTimeout: createEarlyTimeout,
  relayedForgeries: createRelayedForgeries,
  nearlyTrueAnswers: createNearlyTrueAnswers,
  returnedProposals: () => createDefined(returnedProposals),
  byteFlood: createByteFlood,
  shareWithholding: () => createDefined(shareWithholding),
  corruptedShares: createCorruptedShares,
  wrongSeeds: createWrongSeeds,
  falseFailures: createFalseFailures,
  censoringLeader: createCensoringLeader,
  censoringLists: createCensoringLists,
  earlyShares: createEarlyShares,
  copiedCiphertexts: createCopiedCiphertexts,
  keygenCheating: createKeygenCheating,
  absentCheating: createAbsentCheating,
  bidCensoring: () => createDefined(bidCensoring),
  bundleCopying: createBundleCopying,
  swappedTail: createSwappedTail,
  colludingLane: createColludingLane,
  unbidBundle: createUnbidBundle,
  emptyClaims: createEmptyClaims,
  withheldCommits: createWithheldCommits,
  poisonedBlocks: createPoisonedBlocks,
  otherBodies: createOtherBodies,
  otherOpenings: createOtherOpenings,
  forgedBatches: createForgedBatches,
  toggledClaims: createToggledClaims,
  falseHeights: createFalseHeights,
  wrongCommits: createWrongCommits,
  lyingChecker: createLyingChecker,
  silentChecker: () => createDefined(silentChecker),
  uncheckedBatches: createUncheckedBatches,
  workForFollowers: () => createDefined(workForFollowers),
  scheduled: (role) => createDefined(scheduledBy(role?.schedule ?? [])),
  justInTime: createJustInTime,
  forcedKeeps: createForcedKeeps,
  fastVoteAndTimeout: () => createDefined(fastVoteAndTimeout),
  keepEverything: createKeepEverything,
  phantomBlocks: createPhantomBlocks,
  mixedVotes: () => createDefined(mixedVotes),
  privateCertificate: createPrivateCertificate,
  starvedCommits: createStarvedCommits,
  keptFork: createKeptFork,
};
