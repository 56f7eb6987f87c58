/** The theorems about histories, each after the lemmas that lead to it. Nothing bounds validators, weights, views or epochs.
 *
 *  Claims are SMT-LIB, in the terms of model.ts. The argument: any two quorums overlap in a third of the weight (WEIGHTS). A fork needs a
 *  view whose final block a later leader could avoid (CHAIN). Then a third has signed conflicting messages (CONVICTION, UNPROVEN), which is
 *  impossible while less than a third is faulty (SAFETY). PROGRESS shows that a view with split fast votes still ends. */

export interface Lemma {
  readonly name: string;
  /** The claim in words. Only theorems have it. */
  readonly says?: string;
  /** The variables of the claim, which holds for all their values. */
  readonly of: string;
  readonly claim: string;
  /** Names of axioms, definitions, premises and earlier lemmas. The solver gets nothing else. */
  readonly uses: string;
  /** Strong induction: the claim may be assumed wherever this integer is smaller and not negative. */
  readonly inductionOn?: string;
  /** Integer terms at which the solver should try the facts. They assert nothing. */
  readonly hints?: readonly string[];
}

const WEIGHTS: readonly Lemma[] = [
  {
    name: "thresholdBounds",
    of: "(e Epoch)",
    claim: `(and (<= 0 (p e) (f e)) (< (* 3 (f e)) (W e)) (<= (W e) (* 3 (+ (f e) 1)))
      (> (+ (W e) (* 2 (lightest e))) (+ (* 3 (f e)) (* 2 (p e)))))`,
    uses: "thresholds weightBounds",
  },
  {
    name: "quorumIsOverTwoThirds",
    of: "(e Epoch) (s Group)",
    claim: "(= (isQuorum e s) (> (* 3 (weight e s)) (* 2 (W e))))",
    uses: "thresholdBounds",
  },
  {
    name: "overlap",
    of: "(e Epoch) (s Group) (t Group)",
    claim: "(>= (weight e (both s t)) (- (+ (weight e s) (weight e t)) (W e)))",
    uses: "weightsAdd weightBounds",
  },
  {
    name: "groupsMeet",
    of: "(e Epoch) (s Group) (t Group)",
    claim: "(=> (> (+ (weight e s) (weight e t)) (W e)) (exists ((n Node)) (and (in n s) (in n t))))",
    uses: "overlap weightNeedsMember intersection",
    hints: ["(weight e (both s t))"],
  },
  {
    name: "quorumHasHonest",
    of: "(e Epoch) (s Group)",
    claim: "(=> noFaultyQuorum (isQuorum e s) (exists ((n Node)) (and (in n s) (in n (honest e)))))",
    uses: "noFaultyQuorum groupsMeet",
  },
  { name: "fewAreNoQuorum", of: "", claim: "(=> fewFaulty noFaultyQuorum)", uses: "fewFaulty noFaultyQuorum thresholdBounds" },
  {
    name: "thirdHasHonest",
    of: "(e Epoch) (s Group)",
    claim: "(=> fewFaulty (>= (* 3 (weight e s)) (W e)) (exists ((n Node)) (and (in n s) (in n (honest e)))))",
    uses: "fewFaulty groupsMeet thresholdBounds",
  },
  {
    name: "overlapConvicts",
    of: "(e Epoch) (s Group) (t Group)",
    claim: `(=> (> (+ (weight e s) (weight e t)) (+ (W e) (f e))) (forall ((n Node)) (=> (in n s) (in n t) (in n (offenders e))))
      (convictsThird e))`,
    uses: "convictsThird overlap subset intersection thresholdBounds",
    hints: ["(weight e (both s t))"],
  },
];

/** A fork needs a view in which a decided block is contested. This part holds with up to two thirds faulty. */
const CHAIN: readonly Lemma[] = [
  {
    name: "committedHasQC",
    of: "(b Block)",
    claim: "(=> noFaultyQuorum (CC b) (QC b))",
    uses: "quorumHasHonest R4.certified",
  },
  {
    name: "decidedIsCertified",
    of: "(b Block)",
    claim: "(=> noFaultyQuorum (decided b) (certified b))",
    uses: "decided certified committedHasQC thresholdBounds",
  },
  {
    name: "decidedIsUnavoidable",
    of: "(b Block)",
    claim: "(=> noFaultyQuorum noContest (decided b) (unavoidable b))",
    uses: "unavoidable noContest decidedIsCertified",
  },
  {
    name: "certifiedIsJustified",
    of: "(b Block)",
    claim: `(=> noFaultyQuorum (certified b)
      (and (hasCertifiedParent b) (skipsOnlyTCs b) (fitsEpochEnd b) (=> (isFirst b) (isBase (parent b) (epoch b)))))`,
    uses: "certified quorumHasHonest R2.parent R2.skipped FF6.justified E5.tail E8.base",
  },
  {
    name: "descendsFromBase",
    of: "(b Block)",
    claim: `(=> noFaultyQuorum (certified b)
      (exists ((a Block)) (and (isBase a (epoch b)) (< (view a) (view b)) (isAncestor a (head b)))))`,
    inductionOn: "(view b)",
    uses: "certifiedIsJustified hasCertifiedParent fitsEpochEnd ancestry naturalViews",
  },
  {
    name: "unavoidableIsNotSkipped",
    of: "(d Block) (b Block)",
    claim: `(=> noFaultyQuorum (unavoidable d) (certified b) (= (epoch d) (epoch b)) (<= (view d) (view b))
      (or (= b d) (<= (view d) (view (parent b)))))`,
    uses: "unavoidable contested certifiedIsJustified skipsOnlyTCs",
  },
  {
    name: "parentIsInEpoch",
    of: "(d Block) (b Block)",
    claim: `(=> noFaultyQuorum (hasOneBase (epoch d)) (unavoidable d) (certified b) (= (epoch d) (epoch b)) (<= (view d) (view (parent b)))
      (not (isFirst b)))`,
    uses: "unavoidable descendsFromBase certifiedIsJustified hasOneBase",
  },
  {
    name: "oneChainInEpoch",
    of: "(d Block) (b Block)",
    claim: `(=> noFaultyQuorum (hasOneBase (epoch d)) (unavoidable d) (certified b) (= (epoch d) (epoch b)) (<= (view d) (view b))
      (and (isAncestor (head d) (head b)) (=> (endsEpoch d) (and (endsEpoch b) (= (head b) (head d))))))`,
    inductionOn: "(view b)",
    uses: "unavoidableIsNotSkipped parentIsInEpoch certifiedIsJustified hasCertifiedParent fitsEpochEnd ancestry naturalViews",
  },
  {
    name: "oneEpochPerNumber",
    of: "(a Block) (e Epoch) (b Block) (g Epoch)",
    claim: "(=> noFaultyQuorum noContest (isBase a e) (isBase b g) (= (number e) (number g)) (and (= a b) (= e g)))",
    inductionOn: "(number e)",
    uses: "isBase hasOneBase decidedIsUnavoidable decidedIsCertified descendsFromBase oneChainInEpoch naturalEpochs",
  },
  {
    name: "oneChainPerNumber",
    of: "(d Block) (b Block)",
    claim: `(=> noFaultyQuorum noContest (unavoidable d) (unavoidable b) (= (number (epoch d)) (number (epoch b)))
      (or (<= (view d) (view b)) (endsEpoch b)) (isAncestor (head d) (head b)))`,
    uses: "oneEpochPerNumber hasOneBase unavoidable descendsFromBase oneChainInEpoch",
  },
  {
    name: "oneChainAcrossEpochs",
    of: "(d Block) (b Block)",
    claim: `(=> noFaultyQuorum noContest (unavoidable d) (unavoidable b) (< (number (epoch d)) (number (epoch b)))
      (isAncestor (head d) (head b)))`,
    inductionOn: "(number (epoch b))",
    uses: "isBase decidedIsUnavoidable unavoidable descendsFromBase oneChainPerNumber ancestry naturalEpochs",
  },
  {
    name: "oneChain",
    of: "(d Block) (c Block) (a Block) (b Block)",
    claim: `(=> noFaultyQuorum noContest (unavoidable d) (unavoidable c) (isAncestor a (head d)) (isAncestor b (head c))
      (or (isAncestor a b) (isAncestor b a)))`,
    uses: "oneChainPerNumber oneChainAcrossEpochs ancestry oneParent",
  },
  {
    name: "provenForkNeedsContest",
    of: "",
    claim: "(=> noFaultyQuorum noContest (not provenFork))",
    uses: "provenFork proven decidedIsUnavoidable oneChain",
  },
];

/** Accountability: which validators are to blame when a decided block is contested. */
const CONVICTION: readonly Lemma[] = [
  {
    name: "twoQCs",
    of: "(a Block) (b Block)",
    claim: "(=> (compete a b) (QC a) (QC b) (convictsThird (epoch b)))",
    uses: "overlapConvicts offenders thresholdBounds",
  },
  {
    name: "committedAndGivenUp",
    of: "(a Block) (b Block)",
    claim: "(=> (sameView a b) (CC b) (or (KC a) (TC (epoch b) (view b))) (convictsThird (epoch b)))",
    uses: "TC overlapConvicts offenders thresholdBounds",
  },
  {
    name: "opposingVoterOffends",
    of: "(n Node) (b Block)",
    claim: "(=> (in n (fastVotes b)) (or (timedOut n b) (in n (dissenters b)) (in n (opponents b))) (in n (offenders (epoch b))))",
    uses: "opponents dissenters offenders",
  },
  {
    name: "fastAndOpposed",
    of: "(b Block)",
    claim: "(=> (FC b) (or (noFC b) (isQuorum (epoch b) (timeouts (epoch b) (view b)))) (convictsThird (epoch b)))",
    uses: "noFC overlapConvicts opposingVoterOffends thresholdBounds",
  },
  {
    name: "fastAndRetracted",
    of: "(a Block) (b Block) (s Group)",
    claim: `(=> (FC b) (not (noFC b)) (isQuorum (epoch b) s) (or (= s (skips (epoch b) (view b))) (and (compete a b) (= s (keeps a))))
      (retracted b))`,
    uses: "retracted retractors overlap subset intersection thresholdBounds",
    hints: ["(weight (epoch b) (both s (fastVotes b)))"],
  },
  {
    name: "contestConvicts",
    of: "(b Block)",
    claim: "(=> noFaultyQuorum (decided b) (contested b) (or (convictsThird (epoch b)) (retracted b)))",
    uses: "decided contested certified TC committedHasQC twoQCs committedAndGivenUp fastAndOpposed fastAndRetracted thresholdBounds",
  },
  {
    name: "conviction",
    says: "Unless a quorum is faulty, proven blocks conflict only if a third has signed evidence, or kept or skipped without a proof.",
    of: "",
    claim: "(=> noFaultyQuorum provenFork (exists ((b Block)) (or (convictsThird (epoch b)) (retracted b))))",
    uses: "provenForkNeedsContest noContest contestConvicts",
  },
  {
    name: "standardConviction",
    says: "Under standard finality a third has then always signed evidence.",
    of: "",
    claim: "(=> noFaultyQuorum provenFork (forall ((b Block)) (not (FC b))) (exists ((e Epoch)) (convictsThird e)))",
    uses: "conviction retracted",
  },
  {
    name: "noSelfEvidence",
    says: "An honest validator never signs evidence against itself, however many are faulty.",
    of: "(n Node) (e Epoch)",
    claim: "(=> (in n (honest e)) (not (in n (offenders e))))",
    uses: "offenders R1.once R2.once R4.once R8.timeout FF4.timeout FF9.keep",
  },
];

/** The same theorems for blocks that are final before their commit votes are verified. An unsigned commit vote is no evidence (SP14). */
const UNPROVEN: readonly Lemma[] = [
  {
    name: "earlyHasQC",
    of: "(b Block)",
    claim: "(=> noFaultyQuorum authenticLinks (finalEarly b) (and (QC b) (not (endsEpoch b)) (isQuorum (epoch b) (sentCommits b))))",
    uses: "finalEarly authenticLinks quorumHasHonest SP14.quorum SP14.end R4.certified",
  },
  {
    name: "forkNeedsContest",
    of: "",
    claim: "(=> noFaultyQuorum authenticLinks noContest fork (exists ((b Block)) (and (finalEarly b) (contested b))))",
    uses: "fork final proven earlyHasQC certified unavoidable decidedIsUnavoidable oneChain",
  },
  {
    name: "convictedAreBlamed",
    of: "(e Epoch)",
    claim: "(=> (convictsThird e) (blamesThird e))",
    uses: "convictsThird blamesThird culprits subset",
  },
  {
    name: "overlapBlames",
    of: "(e Epoch) (s Group) (t Group)",
    claim: "(=> (isQuorum e s) (isQuorum e t) (forall ((n Node)) (=> (in n s) (in n t) (in n (culprits e)))) (blamesThird e))",
    uses: "blamesThird overlap subset intersection thresholdBounds",
    hints: ["(weight e (both s t))"],
  },
  {
    name: "sentAndGivenUp",
    of: "(a Block) (b Block)",
    claim: "(=> (sameView a b) (isQuorum (epoch b) (sentCommits b)) (or (KC a) (TC (epoch b) (view b))) (blamesThird (epoch b)))",
    uses: "TC overlapBlames culprits offenders",
  },
  {
    name: "earlyContestBlames",
    of: "(b Block)",
    claim: "(=> noFaultyQuorum authenticLinks (finalEarly b) (contested b) (blamesThird (epoch b)))",
    uses: "earlyHasQC contested certified twoQCs convictedAreBlamed sentAndGivenUp",
  },
  {
    name: "blame",
    says: "If a block of the fork is unproven, that third may include validators that have only sent a commit vote without signing it.",
    of: "",
    claim: "(=> noFaultyQuorum authenticLinks fork (exists ((b Block)) (or (blamesThird (epoch b)) (retracted b))))",
    uses: "forkNeedsContest noContest contestConvicts convictedAreBlamed earlyContestBlames",
  },
  {
    name: "honestIsNoCulprit",
    of: "(n Node) (e Epoch)",
    claim: "(=> authenticLinks (in n (honest e)) (not (in n (culprits e))))",
    uses: "authenticLinks culprits noSelfEvidence",
  },
];

const SAFETY: readonly Lemma[] = [
  {
    name: "retractedIsUnanimous",
    of: "(b Block)",
    claim: "(=> fewFaulty (retracted b) (and (FC b) (unanimous b)))",
    uses: "retracted retractors thirdHasHonest FF6.proof FF17.skip",
  },
  {
    name: "unanimousNeedsEquivocation",
    of: "(b Block)",
    claim: "(=> (FC b) (unanimous b) (exists ((n Node)) (and (in n (fastVotes b)) (in n (offenders (epoch b))))))",
    uses: "unanimous groupsMeet opposingVoterOffends",
  },
  {
    name: "unanimousIsException",
    of: "(b Block)",
    claim: "(=> fewFaulty (FC b) (unanimous b) (exception b))",
    uses: "exception unanimous unanimousNeedsEquivocation fewFaulty overlap subset intersection thresholdBounds FF16.invalid",
  },
  {
    name: "safety",
    says: "No two conflicting blocks are final, proven or not, in one epoch or across epochs, but for the exception of FF17's unanimous case.",
    of: "",
    claim: "(=> fewFaulty authenticLinks fork (exists ((b Block)) (exception b)))",
    uses: "fewAreNoQuorum blame blamesThird thirdHasHonest honestIsNoCulprit retractedIsUnanimous unanimousIsException",
  },
  {
    name: "standardSafety",
    says: "Under standard finality there is no exception.",
    of: "",
    claim: "(=> fewFaulty authenticLinks (forall ((b Block)) (not (hasHonestFastVote b))) (not fork))",
    uses: "safety exception hasHonestFastVote thirdHasHonest thresholdBounds",
  },
  {
    name: "fastSafety",
    says: "Under fast finality there is none while no honest validator finds the block of its own fast vote invalid.",
    of: "",
    claim: `(=> fewFaulty authenticLinks
      (forall ((n Node) (b Block)) (=> (isHonest n b) (in n (fastVotes b)) (not (in n (foundInvalid b))))) (not fork))`,
    uses: "safety exception thirdHasHonest intersection",
  },
];

/** Honest validators have cast fast votes for two blocks of one view, and all have given the view up. */
const SPLIT_VIEW = `(compete a b) (hasHonestFastVote a) (hasHonestFastVote b)
  (allGaveUp (epoch b) (view b)) (oneFastProposer (epoch b) (view b))`;

const PROGRESS: readonly Lemma[] = [
  {
    name: "proposerOpposesBoth",
    of: "(a Block) (b Block)",
    claim: `(=> ${SPLIT_VIEW} (let ((n (proposer b)))
      (and (in n (members (epoch b))) (not (isHonest n b)) (in n (shownOpponents a)) (in n (shownOpponents b)))))`,
    uses: "oneFastProposer shownOpponents R1.once",
  },
  {
    name: "honestOpposeOne",
    of: "(a Block) (b Block) (n Node)",
    claim: `(=> ${SPLIT_VIEW} (isHonest n b) (or (in n (shownOpponents a)) (in n (shownOpponents b))))`,
    uses: "allGaveUp shownOpponents dissenters",
  },
  {
    name: "sharedMemberCountsTwice",
    of: "(e Epoch) (s Group) (t Group) (m Node)",
    claim: `(=> (forall ((n Node)) (=> (in n (honest e)) (or (in n s) (in n t))))
      (in m (members e)) (not (in m (honest e))) (in m s) (in m t)
      (>= (+ (weight e s) (weight e t)) (+ (weight e (honest e)) (* 2 (lightest e)))))`,
    uses: "weightsAdd properSubset memberHasWeight union intersection",
    hints: ["(weight e (both s t))", "(weight e (either s t))"],
  },
  {
    name: "oneOfTwoHasProof",
    of: "(a Block) (b Block)",
    claim: `(=> fewFaulty ${SPLIT_VIEW} (or (shownNoFC a) (shownNoFC b)))`,
    uses: "fewFaulty shownNoFC proposerOpposesBoth honestOpposeOne sharedMemberCountsTwice thresholdBounds",
  },
  {
    name: "everyViewEnds",
    says: "While their validation results agree, honest validators that give a view up end it by themselves, with a TC or a KC.",
    of: "(e Epoch) (v View)",
    claim: "(=> fewFaulty (allGaveUp e v) (oneFastProposer e v) (allKept e v) (viewEnds e v))",
    uses: "viewEnds allGaveUp allKept hasHonestFastVote oneOfTwoHasProof",
  },
];

export const LEMMAS: readonly Lemma[] = [...WEIGHTS, ...CHAIN, ...CONVICTION, ...UNPROVEN, ...SAFETY, ...PROGRESS];
