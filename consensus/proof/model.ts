/** The terms of the proof, in SMT-LIB. Safety depends on what was ever signed and not on the order of events, so a history is only a set of
 *  signers for each vote payload. Faulty validators may be in any of these sets.
 *
 *  A Node is a validator, and a Group is a set of them. A Block is what a vote names: epoch, view, height and hash. An Epoch is a number
 *  with a validator set. Its last block is the *closing block*, which names the next set. Empty *tail blocks* may follow only to make it
 *  final. That no two epochs share a number is proved, not assumed.
 *
 *  Votes, and what a quorum of each makes: prepare or fast votes certify a block (QC), and commit votes finalize it (CC). Fast votes of
 *  weight ≥ W − p finalize it at once (FC). A *timeout* gives a view up (TC). A fast voter may not time out, so it signs a *keep* vote,
 *  which makes the block a valid parent (KC). If it later finds the block invalid, it announces that with a *rejection*, and may then sign
 *  a *skip*, which replaces the timeout (TC). */

/** Uninterpreted in lemmas. examples.ts defines them for four validators. */
export const GROUP_TERMS = `
  (declare-sort Node 0) (declare-sort Group 0) (declare-sort Block 0) (declare-sort Epoch 0)
  (declare-fun in (Node Group) Bool)
  (declare-fun both (Group Group) Group)
  (declare-fun either (Group Group) Group)
  (declare-fun members (Epoch) Group)
  (declare-fun weight (Epoch Group) Int)
  (declare-fun lightest (Epoch) Int)`;

/** `named` is the closing block that a tail block names, and `next` the epoch that a closing block names. Every block is its own
 *  ancestor. `head` is the highest block that a CC or FC makes final (E6). SP14: `commits` have signed a commit vote. `sentCommits` are
 *  those over whose links one has come, whatever its signature, and `earlyFinalizers` have taken the block for final before the check. */
export const HISTORY_TERMS = `
  (define-sort View () Int)
  (declare-const genesis Block)
  (declare-fun number (Epoch) Int)
  (declare-fun honest (Epoch) Group)
  (declare-fun epoch (Block) Epoch)
  (declare-fun view (Block) View)
  (declare-fun parent (Block) Block)
  (declare-fun proposer (Block) Node)
  (declare-fun isAncestor (Block Block) Bool)
  (declare-fun isClosing (Block) Bool)
  (declare-fun isTail (Block) Bool)
  (declare-fun named (Block) Block)
  (declare-fun next (Block) Epoch)

  (declare-fun isSigned (Block) Bool)
  (declare-fun prepareVotes (Block) Group)
  (declare-fun fastVotes (Block) Group)
  (declare-fun commits (Block) Group)
  (declare-fun sentCommits (Block) Group)
  (declare-fun earlyFinalizers (Block) Group)
  (declare-fun keeps (Block) Group)
  (declare-fun foundInvalid (Block) Group)
  (declare-fun timeouts (Epoch View) Group)
  (declare-fun rejections (Epoch View) Group)
  (declare-fun skips (Epoch View) Group)

  (define-fun W ((e Epoch)) Int (weight e (members e)))
  (declare-fun f (Epoch) Int)
  (declare-fun p (Epoch) Int)
  (define-fun isQuorum ((e Epoch) (s Group)) Bool (>= (weight e s) (- (W e) (f e))))

  (define-fun isHonest ((n Node) (b Block)) Bool (in n (honest (epoch b))))
  (define-fun sameView ((a Block) (b Block)) Bool (and (= (epoch a) (epoch b)) (= (view a) (view b))))
  (define-fun compete ((a Block) (b Block)) Bool (and (sameView a b) (distinct a b)))
  (define-fun proposed ((n Node) (b Block)) Bool (and (isSigned b) (= n (proposer b))))
  (define-fun voted ((n Node) (b Block)) Bool (or (in n (prepareVotes b)) (in n (fastVotes b))))
  (define-fun timedOut ((n Node) (b Block)) Bool (in n (timeouts (epoch b) (view b))))
  (define-fun rejected ((n Node) (b Block)) Bool (in n (rejections (epoch b) (view b))))
  (define-fun skipped ((n Node) (b Block)) Bool (in n (skips (epoch b) (view b))))

  (define-fun QC ((b Block)) Bool (or (isQuorum (epoch b) (prepareVotes b)) (isQuorum (epoch b) (fastVotes b))))
  (define-fun CC ((b Block)) Bool (isQuorum (epoch b) (commits b)))
  (define-fun KC ((b Block)) Bool (isQuorum (epoch b) (keeps b)))
  (define-fun FC ((b Block)) Bool (>= (weight (epoch b) (fastVotes b)) (- (W (epoch b)) (p (epoch b)))))

  (define-fun isFirst ((b Block)) Bool (or (= (parent b) genesis) (distinct (epoch (parent b)) (epoch b))))
  (define-fun endsEpoch ((b Block)) Bool (or (isClosing b) (isTail b)))
  (define-fun head ((b Block)) Block (ite (isTail b) (named b) b))`;

/** True of all finite sets with positive weights, and of all trees. `thresholds` defines the weight that may be faulty, f = ⌊(W − 1) / 3⌋,
 *  and the weight that an FC may lack, p = min(f, lightest + (1 if 3 divides W, else 0)). This p satisfies W + 2 · lightest > 3f + 2p, so
 *  of two blocks that split the fast votes, at least one provably has no FC, and the view can end. */
export const AXIOMS = {
  intersection: "(forall ((n Node) (s Group) (t Group)) (= (in n (both s t)) (and (in n s) (in n t))))",
  union: "(forall ((n Node) (s Group) (t Group)) (= (in n (either s t)) (or (in n s) (in n t))))",
  weightsAdd: `(forall ((e Epoch) (s Group) (t Group))
    (= (+ (weight e (both s t)) (weight e (either s t))) (+ (weight e s) (weight e t))))`,
  weightBounds: "(forall ((e Epoch) (s Group)) (and (<= 0 (weight e s) (W e)) (<= 1 (lightest e) (W e))))",
  weightNeedsMember: "(forall ((e Epoch) (s Group)) (=> (> (weight e s) 0) (exists ((n Node)) (in n s))))",
  memberHasWeight: "(forall ((e Epoch) (s Group) (n Node)) (=> (in n s) (in n (members e)) (>= (weight e s) (lightest e))))",
  subset: `(forall ((e Epoch) (s Group) (t Group))
    (=> (forall ((n Node)) (=> (in n s) (in n (members e)) (in n t))) (<= (weight e s) (weight e t))))`,
  properSubset: `(forall ((e Epoch) (s Group) (t Group) (m Node))
    (=> (forall ((n Node)) (=> (in n s) (in n t))) (in m t) (in m (members e)) (not (in m s))
        (<= (+ (weight e s) (lightest e)) (weight e t))))`,
  thresholds: `(forall ((e Epoch)) (and
    (= (f e) (div (- (W e) 1) 3))
    (let ((most (+ (lightest e) (ite (= (mod (W e) 3) 0) 1 0)))) (= (p e) (ite (< (f e) most) (f e) most)))))`,
  naturalViews: "(forall ((b Block)) (>= (view b) 0))",
  naturalEpochs: "(and (= (number (epoch genesis)) 0) (forall ((e Epoch)) (>= (number e) 0)))",
  ancestry: `(and
    (forall ((b Block)) (isAncestor b b))
    (forall ((b Block)) (isAncestor (parent b) b))
    (forall ((a Block) (b Block) (c Block)) (=> (isAncestor a b) (isAncestor b c) (isAncestor a c))))`,
  oneParent: `(forall ((a Block) (b Block) (c Block))
    (=> (isAncestor a c) (isAncestor b c) (or (isAncestor a b) (isAncestor b a))))`,
} as const;

/** A predicate, or the group of all `n` that meet a condition. It uses only the definitions above it. A lemma sees what a term means only
 *  if it lists that term, which keeps the solver's search small. */
export type Definition = { readonly of: string } & ({ readonly means: string } | { readonly holds: string });

export const DEFINITIONS = {
  /** In every epoch, faulty validators have less than a third of the weight. */
  fewFaulty: { of: "", means: "(forall ((e Epoch)) (isQuorum e (honest e)))" },
  /** In every epoch, faulty validators have at most two thirds of the weight. */
  noFaultyQuorum: { of: "", means: "(forall ((e Epoch)) (> (weight e (honest e)) (f e)))" },
  /** Links are authenticated: nobody else can send over an honest validator's link, and it sends only what it has signed. */
  authenticLinks: { of: "", means: "(forall ((n Node) (b Block)) (=> (isHonest n b) (in n (sentCommits b)) (in n (commits b))))" },

  TC: { of: "(e Epoch) (v View)", means: "(or (isQuorum e (timeouts e v)) (isQuorum e (skips e v)))" },
  certified: { of: "(b Block)", means: "(or (QC b) (KC b))" },
  decided: { of: "(b Block)", means: "(or (CC b) (FC b))" },
  /** What is final under R7, FF3 and E6, whether or not anybody has collected the certificate. */
  proven: { of: "(b Block)", means: "(exists ((d Block)) (and (decided d) (isAncestor b (head d))))" },
  /** An honest validator took the block for final before it verified the commit votes. No CC of it need ever exist (SP14). */
  finalEarly: { of: "(b Block)", means: "(exists ((n Node)) (and (isHonest n b) (in n (earlyFinalizers b))))" },
  /** What an honest node may execute and report as final. */
  final: { of: "(b Block)", means: "(or (proven b) (exists ((d Block)) (and (finalEarly d) (isAncestor b d))))" },
  provenFork: { of: "", means: "(exists ((a Block) (b Block)) (and (proven a) (proven b) (not (isAncestor a b)) (not (isAncestor b a))))" },
  fork: { of: "", means: "(exists ((a Block) (b Block)) (and (final a) (final b) (not (isAncestor a b)) (not (isAncestor b a))))" },

  /** The validators that voted against a block. */
  dissenters: { of: "(b Block)", holds: "(or (timedOut n b) (exists ((a Block)) (and (compete a b) (in n (fastVotes a)))))" },
  /** The validators that count in a no-FC proof (FF5). */
  opponents: {
    of: "(b Block)",
    holds: "(or (in n (dissenters b)) (exists ((a Block)) (and (compete a b) (proposed n a) (proposed n b))))",
  },
  /** A no-FC proof exists. At most f opponents are faulty, so honest ones weigh more than p, and an FC cannot do without them all. */
  noFC: { of: "(b Block)", means: "(> (weight (epoch b) (opponents b)) (+ (f (epoch b)) (p (epoch b))))" },
  /** Every validator has rejected the view, and more than p voted against the block. That allows a skip without a no-FC proof. */
  unanimous: {
    of: "(b Block)",
    means: `(and (forall ((n Node)) (=> (in n (members (epoch b))) (rejected n b)))
                 (> (weight (epoch b) (dissenters b)) (p (epoch b))))`,
  },

  hasCertifiedParent: { of: "(b Block)", means: "(and (< (view (parent b)) (view b)) (or (isFirst b) (certified (parent b))))" },
  skipsOnlyTCs: { of: "(b Block)", means: "(forall ((v View)) (=> (< (view (parent b)) v (view b)) (TC (epoch b) v)))" },
  fitsEpochEnd: {
    of: "(b Block)",
    means: `(and (= (isTail b) (and (not (isFirst b)) (endsEpoch (parent b))))
                 (=> (isTail b) (= (named b) (head (parent b)))))`,
  },
  /** The block is the epoch's base: genesis, or a closing block that names the epoch and that a certificate has finalized (E7). */
  isBase: {
    of: "(b Block) (e Epoch)",
    means: `(or (and (= b genesis) (= e (epoch genesis)))
      (exists ((d Block)) (and (decided d) (endsEpoch d) (= b (head d)) (= e (next b)) (= (number e) (+ (number (epoch d)) 1)))))`,
  },
  hasOneBase: { of: "(e Epoch)", means: "(forall ((a Block) (b Block)) (=> (isBase a e) (isBase b e) (= a b)))" },

  /** A later leader could avoid this block. */
  contested: { of: "(b Block)", means: "(or (TC (epoch b) (view b)) (exists ((a Block)) (and (compete a b) (certified a))))" },
  /** No later leader can avoid this block, whether or not it is decided. */
  unavoidable: { of: "(b Block)", means: "(and (certified b) (not (contested b)))" },
  noContest: { of: "", means: "(forall ((b Block)) (=> (decided b) (not (contested b))))" },

  /** The validators that signed conflicting messages in the epoch, even if a signature is known only within a certificate (R12, FF11). */
  offenders: {
    of: "(e Epoch)",
    holds: `(exists ((a Block) (b Block)) (and (= (epoch b) e) (sameView a b) (or
      (and (distinct a b) (proposed n a) (proposed n b))
      (and (distinct a b) (voted n a) (voted n b))
      (and (distinct a b) (in n (commits a)) (in n (commits b)))
      (and (in n (commits b)) (or (timedOut n b) (in n (keeps a)) (rejected n b) (skipped n b)))
      (and (in n (fastVotes b)) (timedOut n b)))))`,
  },
  /** At least a third of the weight has signed evidence. */
  convictsThird: { of: "(e Epoch)", means: "(>= (* 3 (weight e (offenders e))) (W e))" },
  /** Offenders, and those who have sent a commit vote without signing it. Its receiver can tell that, but cannot prove it to others. */
  culprits: {
    of: "(e Epoch)",
    holds: "(or (in n (offenders e)) (exists ((b Block)) (and (= (epoch b) e) (in n (sentCommits b)) (not (in n (commits b))))))",
  },
  blamesThird: { of: "(e Epoch)", means: "(>= (* 3 (weight e (culprits e))) (W e))" },
  /** Fast voters of a block that have also kept another block or signed a skip. That alone is no evidence. */
  retractors: {
    of: "(b Block)",
    holds: "(and (in n (fastVotes b)) (or (skipped n b) (exists ((a Block)) (and (compete a b) (in n (keeps a))))))",
  },
  /** At least a third of the weight has retracted from a block that has an FC and no no-FC proof. */
  retracted: { of: "(b Block)", means: "(and (FC b) (not (noFC b)) (>= (* 3 (weight (epoch b) (retractors b))) (W (epoch b))))" },
  /** The only way to a fork with few faulty validators: a view is skipped unanimously although its block has an FC. It takes a bug and an
   *  attack together. Honest validators with more than a third of the weight voted for the block and later found it invalid, and a signer
   *  of the FC has equivocated (FF17). */
  exception: {
    of: "(b Block)",
    means: `(and (FC b) (unanimous b)
      (> (* 3 (weight (epoch b) (both (both (honest (epoch b)) (fastVotes b)) (foundInvalid b)))) (W (epoch b)))
      (exists ((n Node)) (and (in n (fastVotes b)) (in n (offenders (epoch b))))))`,
  },

  hasHonestFastVote: { of: "(b Block)", means: "(exists ((n Node)) (and (isHonest n b) (in n (fastVotes b))))" },
  /** The opponents that honest validators can show each other, however silent the faulty ones are. */
  shownOpponents: {
    of: "(b Block)",
    holds: `(or (and (isHonest n b) (in n (dissenters b)))
      (exists ((a Block)) (and (compete a b) (hasHonestFastVote a) (proposed n a) (proposed n b))))`,
  },
  shownNoFC: { of: "(b Block)", means: "(> (weight (epoch b) (shownOpponents b)) (+ (f (epoch b)) (p (epoch b))))" },
  /** Every honest validator has given the view up (FF4). */
  allGaveUp: {
    of: "(e Epoch) (v View)",
    means: `(forall ((n Node)) (=> (in n (honest e))
      (or (in n (timeouts e v)) (exists ((b Block)) (and (= (epoch b) e) (= (view b) v) (in n (fastVotes b)))))))`,
  },
  /** One member has proposed all blocks of the view that have an honest fast vote (FF1). */
  oneFastProposer: {
    of: "(e Epoch) (v View)",
    means: `(exists ((n Node)) (and (in n (members e))
      (forall ((b Block)) (=> (= (epoch b) e) (= (view b) v) (hasHonestFastVote b) (proposed n b)))))`,
  },
  /** Each honest validator has signed a keep vote for every block with an honest fast vote, unless it fast-voted for another block and
   *  cannot show a no-FC proof for that one (FF6, FF7, FF13). */
  allKept: {
    of: "(e Epoch) (v View)",
    means: `(forall ((n Node) (b Block)) (=> (in n (honest e)) (= (epoch b) e) (= (view b) v) (hasHonestFastVote b)
      (forall ((a Block)) (=> (compete a b) (in n (fastVotes a)) (shownNoFC a)))
      (in n (keeps b))))`,
  },
  /** All honest validators have signed the same timeout or keep vote, so they have a TC or KC without any faulty one. */
  viewEnds: {
    of: "(e Epoch) (v View)",
    means: `(or (forall ((n Node)) (=> (in n (honest e)) (in n (timeouts e v))))
      (exists ((b Block)) (and (= (epoch b) e) (= (view b) v) (forall ((n Node)) (=> (in n (honest e)) (in n (keeps b)))))))`,
  },
} as const satisfies Record<string, Definition>;
