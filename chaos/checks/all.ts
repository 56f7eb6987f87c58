/** Creates all checkers of a run, ordered so that causes are reported before their consequences. The auditor in chaos/workload checks
 *  the workload (conservation, outcomes, responses). */

import { hasFastFinality } from "../scenario/finality.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { GENESIS_TIME_MS } from "../workload/fixture.ts";
import { createAgreementChecker, createConflictChecker } from "./agreement.ts";
import { createAncestryChecker } from "./ancestry.ts";
import { createAttributionChecker, type Offence } from "./attribution.ts";
import { createBarriersChecker } from "./barriers.ts";
import { createBidsChecker } from "./bids.ts";
import { createBlockTimeChecker } from "./block_time.ts";
import { createBoundariesChecker } from "./boundaries.ts";
import { createBoundsChecker } from "./bounds.ts";
import { createBuiltShareChecker, hasTimeForBids } from "./built_share.ts";
import { createByEpochChecker } from "./by_epoch.ts";
import { createCalmChecker, isCalm } from "./calm.ts";
import { createCertificateSignersChecker } from "./certificate_signers.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { createCommitDistanceChecker } from "./commit_distance.ts";
import { createCommitExcludesTimeoutChecker } from "./commit_excludes_timeout.ts";
import { createDeltaStepsChecker } from "./delta_steps.ts";
import { createDoubleSignCheckChecker } from "./double_sign_check.ts";
import { createEavesdropper } from "./eavesdropper.ts";
import { createEvidenceKeptChecker } from "./evidence_kept.ts";
import { createFastActivation, type FastActivation } from "./fast_activation.ts";
import { createFastBlocksChecker, hasOrdinaryRuns } from "./fast_blocks.ts";
import { createFeesChecker } from "./fees.ts";
import { createFinalChain, type FinalChain } from "./final_chain.ts";
import { createFinalClaims } from "./final_claims.ts";
import { createFinalityProofsChecker } from "./finality_proofs.ts";
import { createForeignSignaturesChecker } from "./foreign_signatures.ts";
import { createGrowthChecker } from "./growth.ts";
import { createJustificationChecker } from "./justification.ts";
import { createLargeClasses, type LargeClasses } from "./large_classes.ts";
import { createTurnsChecker } from "./leaders_turn.ts";
import { createLeaks } from "./leaked_shares.ts";
import { createLeaseChecker } from "./lease.ts";
import { createNoCensorshipChecker } from "./no_censorship.ts";
import { createNoCrashChecker } from "./no_crash.ts";
import { createNoFcProofsChecker } from "./no_fc_proofs.ts";
import { createNoForgeryChecker } from "./no_forgery.ts";
import { createNoHonestAccusedChecker } from "./no_honest_accused.ts";
import { createNoProgressWithoutQuorumChecker } from "./no_progress_without_quorum.ts";
import { createOneCertificateChecker } from "./one_certificate.ts";
import { createOneVerdictChecker } from "./one_verdict.ts";
import { createOrderedAgainChecker } from "./ordered_again.ts";
import { createPatienceChecker } from "./patience.ts";
import { createPoolChecker } from "./pool.ts";
import { createPriorityChecker } from "./priority.ts";
import { createProgressChecker } from "./progress.ts";
import { createRecordedFirstChecker } from "./recorded_first.ts";
import { createSameOpeningsChecker } from "./same_openings.ts";
import { createSealedBlocks, faultyMax, type SealedBlocks } from "./sealed_blocks.ts";
import { createSealedLaneChecker } from "./sealed_lane.ts";
import { createIrrevocable, createSecrecyChecker } from "./secrecy.ts";
import { createSetChangesChecker } from "./set_changes.ts";
import { createSets, holdersOf } from "./sets.ts";
import { createShareDisciplineChecker } from "./share_discipline.ts";
import { createShownCertificates } from "./shown_certificates.ts";
import { createSignedOnceChecker } from "./signed_once.ts";
import { createSignersChecker, withLocalKeys, withSecondNodes, withSecondNodesLists, withSurvivors } from "./signers.ts";
import { createSkipsChecker } from "./skips.ts";
import { createStallChecker } from "./stall.ts";
import { createStateRootsChecker } from "./state_roots.ts";
import { createStateSyncChecker } from "./state_synced.ts";
import { createSuspects } from "./suspects.ts";
import { createTakeoverChecker } from "./takeover.ts";
import { createValidityChecker } from "./validity.ts";
import { createVoteSubjectsChecker } from "./vote_subjects.ts";
import { exceptDisputedBlocks, exceptWrongResults } from "./wrong_results.ts";

/** Fresh checkers for one run of the simulator. */
export function createCheckers({
  cluster: whole,
  scenario,
}: {
  readonly cluster: CheckedCluster;
  readonly scenario: Scenario;
}): readonly Checker[] {
  const { cluster, chain, checkers } =
    scenario.members === undefined
      ? createConsensusCheckers({ cluster: whole, scenario, genesisTimeMs: GENESIS_TIME_MS })
      : createChangingSetCheckers({
          cluster: whole,
          scenario,
          genesisTimeMs: GENESIS_TIME_MS,
          more: (inEpoch) => [createGrowthChecker(inEpoch, scenario)],
        });
  const isUndisturbed = hasNoFaults(scenario);
  const local = withLocalKeys(cluster, scenario);
  const lacking = scenario.modules?.lacking.map(({ validator }) => validator);
  const canForge = scenario.protocol.sharedChecks !== undefined || hasFastFinality(scenario);
  const ofOneSet = (): readonly Checker[] => [
    ...(scenario.sealing === undefined ? [] : createSealingCheckers(cluster, { chain, isUndisturbed, scenario })),
    createGrowthChecker(cluster, scenario),
  ];
  return [
    withSecondNodes(createNoCrashChecker(cluster, lacking), scenario),
    ...(scenario.signers === undefined ? [] : [createSignersChecker(scenario)]),
    ...(scenario.signers?.expectTakeover === true ? [createTakeoverChecker(scenario)] : []),
    ...(scenario.signers?.expectLease === true ? [createLeaseChecker(scenario)] : []),
    ...checkers,
    ...(scenario.expect === "stall" ? [createStallChecker(cluster, scenario)] : []),
    ...(scenario.expect === "break" ? [] : [withSurvivors(createProgressChecker(cluster, scenario), scenario)]),
    ...(scenario.expectStateSync === undefined ? [] : [createStateSyncChecker(scenario.expectStateSync)]),
    ...(isCalm(scenario) && scenario.signers === undefined ? [createCalmChecker(cluster, scenario), createPatienceChecker(scenario)] : []),
    ...(isUndisturbed && scenario.expect === "pass" && hasFastFinality(scenario) && hasOrdinaryRuns(cluster, scenario) === true
      ? [createCommitDistanceChecker(cluster)]
      : []),
    ...(hasTimeForBids(scenario) && scenario.signers === undefined ? [createBuiltShareChecker()] : []),
    ...(scenario.members === undefined ? ofOneSet() : []),
    ...(scenario.protocol.barrierMs === undefined ? [] : [createBarriersChecker(cluster, scenario)]),
    createDeltaStepsChecker(local),
    createPoolChecker(cluster, scenario),
    createFeesChecker(local, scenario),
    createOrderedAgainChecker(local),
    ...(scenario.markets?.flood === true && isUndisturbed && scenario.byzantine.length === 0 ? [createPriorityChecker()] : []),
    ...(!canForge || scenario.application === "null" ? [] : [createNoForgeryChecker(local)]),
  ];
}

/** Invariants that depend on one validator set and one sequence of views are checked per epoch; those that go by height are checked over
 *  the whole chain. Includes the sealing checkers. `more` creates further checkers for each epoch. */
export function createChangingSetCheckers(given: {
  readonly cluster: CheckedCluster;
  readonly scenario: Scenario;
  readonly genesisTimeMs: number;
  readonly hasRealProcesses?: boolean;
  readonly more: (inEpoch: CheckedCluster) => readonly Checker[];
}): ConsensusCheckers {
  const { cluster, scenario, more } = given;
  const epochs: ConsensusCheckers[] = [];
  const chain = createFinalChain(cluster);
  const activation = createFastActivation(cluster, scenario);
  const largeClasses = createLargeClasses(cluster, scenario);
  // Shared between epochs, because a sealed lane omits what its ancestors ordered in any epoch.
  const sealed = { blocks: createSealedBlocks(cluster.window), isUndisturbed: hasNoFaults(scenario), scenario, largeClasses };
  const ofEpoch = (inEpoch: CheckedCluster): readonly Checker[] => {
    const consensus = createConsensusCheckers({ ...given, cluster: inEpoch, activation });
    epochs.push(consensus);
    const sealing = scenario.sealing === undefined ? [] : createSealingCheckers(consensus.cluster, { ...sealed, chain: consensus.chain });
    return [...consensus.checkers, ...sealing, ...more(consensus.cluster)];
  };
  const checkers = [
    activation,
    ...(scenario.sealing === undefined ? [] : [largeClasses]),
    createBoundariesChecker(withLocalKeys(cluster, scenario), scenario),
    createSetChangesChecker(cluster, scenario),
    createByEpochChecker(createSets(cluster, scenario), ofEpoch, cluster.window),
    createAgreementChecker(cluster, createFinalClaims(cluster, { read: () => [] })),
    createStateRootsChecker(cluster, chain),
    createOneVerdictChecker(cluster),
    createBidsChecker(cluster, { takesBuilders: scenario.builders !== undefined }),
  ];
  return {
    cluster,
    chain,
    checkers,
    get offences() {
      return epochs.flatMap(({ offences }) => offences);
    },
  };
}

export interface ConsensusCheckers {
  /** Its set of honest validators shrinks while the run goes on. */
  readonly cluster: CheckedCluster;
  readonly chain: FinalChain;
  readonly checkers: readonly Checker[];
  /** Validators whose signatures have shown an equivocation so far. */
  readonly offences: readonly Offence[];
}

interface ConsensusCheckerOptions {
  readonly cluster: CheckedCluster;
  readonly scenario: Scenario;
  readonly genesisTimeMs: number;
  readonly hasRealProcesses?: boolean;
  /** That of the whole chain, for the checkers of one epoch. */
  readonly activation?: FastActivation;
}

/** Checks what validators sign, store and send, in the same way for simulated validators and real processes. The checkers share their
 *  readers of certificates and of the final chain, so each trace event is read once. Times in trace event count from `genesisTimeMs`. */
export function createConsensusCheckers({
  cluster: whole,
  scenario,
  genesisTimeMs,
  hasRealProcesses = false,
  activation = createFastActivation(whole, scenario),
}: ConsensusCheckerOptions): ConsensusCheckers {
  const suspects = createSuspects(whole);
  const { cluster } = suspects;
  const local = withLocalKeys(cluster, scenario);
  const { application, protocol } = scenario;
  const shown = createShownCertificates(cluster);
  const chain = createFinalChain(cluster);
  const claims = createFinalClaims(cluster, shown);
  const attribution = createAttributionChecker(cluster, { shown, claims });
  const isWholeChain = cluster.membership === undefined;
  const checkers = [
    // Comes first, so that the other checkers know which validators are suspects.
    createForeignSignaturesChecker(suspects, victimsOf(scenario)),
    ...(isWholeChain ? [activation] : []),
    withSecondNodes(createDoubleSignCheckChecker(withLocalKeys({ ...whole, honest: loyalOf(scenario) }, scenario)), scenario),
    createRecordedFirstChecker(local),
    createSignedOnceChecker(local),
    createNoFcProofsChecker(local),
    withSecondNodes(exceptDisputedBlocks(createNoHonestAccusedChecker(cluster, scenario), scenario), scenario),
    createVoteSubjectsChecker(local, { chain, genesisTimeMs }),
    createOneCertificateChecker(shown),
    createCertificateSignersChecker(cluster, shown),
    createJustificationChecker(local),
    createFastBlocksChecker(local, {
      shown,
      chain,
      fastFromHeight: activation.fastFromHeight,
      hasRuns: hasOrdinaryRuns(cluster, scenario),
    }),
    createCommitExcludesTimeoutChecker(shown),
    createAncestryChecker(cluster, { shown, chain }),
    isWholeChain ? createAgreementChecker(cluster, claims) : createConflictChecker(claims),
    createFinalityProofsChecker(cluster),
    attribution,
    createEvidenceKeptChecker(local),
    createTurnsChecker(cluster, chain),
    createValidityChecker(cluster, { chain, application, protocol }),
    createBlockTimeChecker(cluster, { chain, scenario, genesisTimeMs, isSimulated: !hasRealProcesses }),
    exceptWrongResults(createStateRootsChecker(cluster, chain), scenario),
    ...(isWholeChain ? [exceptWrongResults(createOneVerdictChecker(cluster), scenario)] : []),
    createSkipsChecker(local),
    // It does not know which of a validator's nodes a partition has cut off.
    ...(scenario.signers === undefined ? [createNoProgressWithoutQuorumChecker(cluster)] : []),
    ...(isWholeChain ? [createBidsChecker(cluster, { takesBuilders: scenario.builders !== undefined })] : []),
    createBoundsChecker(cluster, scenario),
  ];
  return {
    cluster,
    chain,
    checkers,
    get offences() {
      return attribution.offences;
    },
  };
}

/** Secrecy and censorship resistance are checked only with at most f Byzantine validators, since they do not hold beyond that. */
export function createSealingCheckers(
  cluster: CheckedCluster,
  given: {
    readonly chain: FinalChain;
    readonly isUndisturbed: boolean;
    readonly blocks?: SealedBlocks;
    readonly scenario?: Scenario;
    /** That of the whole chain, for the checkers of one epoch. */
    readonly largeClasses?: LargeClasses;
  },
): readonly Checker[] {
  const {
    chain,
    isUndisturbed,
    blocks = createSealedBlocks(cluster.window),
    largeClasses = createLargeClasses(cluster, given.scenario),
  } = given;
  const holders = holdersOf(cluster);
  const irrevocable = createIrrevocable(cluster, blocks);
  const leaks = createLeaks(cluster, blocks);
  const isBroken = holders.filter((holder) => !cluster.honest.has(holder)).length > faultyMax(holders.length);
  return [
    ...(given.largeClasses === undefined ? [largeClasses] : []),
    createShareDisciplineChecker(cluster, { blocks, irrevocable }),
    ...(isBroken
      ? []
      : [
          createSecrecyChecker(cluster, { blocks, irrevocable, leaks }),
          createEavesdropper(cluster, { blocks, irrevocable, leaks, suite: cluster.sealingSuite }),
        ]),
    createSealedLaneChecker(cluster, { blocks, isUndisturbed, largeClasses }),
    ...(isBroken ? [] : [withSecondNodesLists(createNoCensorshipChecker(cluster, { blocks, chain, largeClasses }), given.scenario)]),
    createSameOpeningsChecker(cluster),
  ];
}

/** Even a signer without faults changes the roles of its nodes at the start. */
const hasNoFaults = ({ faults, signers }: Scenario): boolean => faults.length === 0 && signers === undefined;

/** All validators that are not Byzantine, including those whose store is rolled back undetectably. */
function loyalOf({ weights, byzantine }: Scenario): ReadonlySet<number> {
  const byzantineValidators = new Set(byzantine.map(({ validator }) => validator));
  return new Set(weights.map((_, index) => index).filter((index) => !byzantineValidators.has(index)));
}

/** Validators whose store is rolled back undetectably. Byzantine ones are excluded, since they need not stop signing. */
export function victimsOf({ faults, byzantine }: Scenario): ReadonlySet<number> {
  const byzantineValidators = new Set(byzantine.map(({ validator }) => validator));
  return new Set(
    faults.flatMap(({ action }) => {
      const isVictim = action.type === "rollback" && action.hidesCounter === true && !byzantineValidators.has(action.validator);
      return isVictim ? [action.validator] : [];
    }),
  );
}
