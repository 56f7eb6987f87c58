/** Histories that the solver must find, among four equal validators. They show that the premises can hold, that each one is needed, and
 *  that the theorems cannot be made stronger.
 *
 *  The formulas are SMT-LIB, in the terms of model.ts, and premises.ts has the premises. A group is a hexadecimal bitfield: #x7 is the
 *  first three validators, and #x8 the fourth. */

import { PREMISE_IDS, type PremiseId } from "./premises.ts";

export interface Example {
  readonly name: string;
  readonly says: string;
  readonly formula: string;
  /** The one premise that need not hold. */
  readonly without?: PremiseId;
  /** The number of blocks besides genesis. They are called b1, b2 and so on, and a parent has a lower number than its child. */
  readonly blocks: number;
  readonly epochs: number;
  /** The axioms about all groups are large and the same for every history, so one example checks them for all. */
  readonly hasGroupAxioms?: true;
}

/** A group is a bitfield, and a validator is one bit. */
export const FOUR_VALIDATORS = `
  (define-sort Node () (_ BitVec 4)) (define-sort Group () (_ BitVec 4))
  (define-fun in ((n Node) (s Group)) Bool (distinct (bvand n s) #x0))
  (define-fun both ((s Group) (t Group)) Group (bvand s t))
  (define-fun either ((s Group) (t Group)) Group (bvor s t))
  (define-fun members ((e Epoch)) Group #xf)
  (define-fun weight ((e Epoch) (s Group)) Int (+ (ite (in #x1 s) 1 0) (ite (in #x2 s) 1 0) (ite (in #x4 s) 1 0) (ite (in #x8 s) 1 0)))
  (define-fun lightest ((e Epoch)) Int 1)`;

/** The fourth validator is faulty and has signed everything, as the simulator's check assumes. */
const ONE_FAULTY = `fewFaulty authenticLinks
  (forall ((e Epoch) (v View)) (and (= (honest e) #x7) (in #x8 (timeouts e v)) (in #x8 (rejections e v)) (in #x8 (skips e v))))
  (forall ((b Block)) (and (in #x8 (prepareVotes b)) (in #x8 (fastVotes b)) (in #x8 (commits b)) (in #x8 (keeps b))))`;
const STANDARD = "(forall ((b Block)) (= (fastVotes b) (keeps b) (skips (epoch b) (view b)) #x0))";

/** Shows that a premise is needed: without it, the solver finds a fork although only one validator is faulty. */
function withoutPremise(id: PremiseId): Example {
  const common = { name: `without ${id}`, without: id, blocks: 3, epochs: id.startsWith("E") || id === "SP14.end" ? 2 : 1 };
  // With few faulty validators only one block of a view has a QC, so this premise then follows from the others.
  if (id === "R4.once")
    return { ...common, says: "Evidence against an honest validator.", formula: "(= (honest e0) #x3) (in #x1 (offenders e0))" };
  return { ...common, says: "A fork.", formula: `${ONE_FAULTY} fork (forall ((b Block)) (not (exception b)))` };
}

export const EXAMPLES: readonly Example[] = [
  {
    name: "all premises",
    says: "A chain with a kept block, a skipped view, a closing block, a tail block with a CC, and an FC in the next epoch.",
    formula: `${ONE_FAULTY} (not fork) (KC b1) (not (QC b1)) (final b1) (= (view b1) 2)
      (isClosing b2) (not (decided b2)) (isTail b3) (CC b3) (= (epoch b4) e1) (FC b4)`,
    blocks: 4,
    epochs: 2,
    hasGroupAxioms: true,
  },
  {
    name: "split view",
    says: "Fast votes for two blocks, under the conditions on which every view ends.",
    formula: `${ONE_FAULTY} (= (view b1) (view b2) 1) (hasHonestFastVote b1) (hasHonestFastVote b2)
      (allGaveUp e0 1) (oneFastProposer e0 1) (allKept e0 1)`,
    blocks: 2,
    epochs: 1,
  },
  { name: "the exception", says: "A fork by the unanimous case of FF17.", formula: `${ONE_FAULTY} fork`, blocks: 2, epochs: 1 },
  {
    name: "unproven block",
    says: "A block that is final for an honest validator, and has no CC.",
    formula: "fewFaulty authenticLinks (not fork) (final b1) (not (proven b1))",
    blocks: 1,
    epochs: 1,
  },
  {
    name: "forged link",
    says: "A fork under standard finality with one faulty validator, if links are not authenticated.",
    formula: `fewFaulty (= (honest e0) #x7) ${STANDARD} fork (forall ((e Epoch) (v View)) (in #x8 (timeouts e v)))
      (forall ((b Block)) (and (in #x8 (prepareVotes b)) (in #x8 (commits b))))`,
    blocks: 2,
    epochs: 1,
  },
  {
    name: "two faulty send",
    says: "A fork of an unproven block under standard finality that leaves no evidence.",
    formula: `authenticLinks (= (honest e0) #x3) ${STANDARD} fork (= (offenders e0) #x0) (= (culprits e0) #xc)`,
    blocks: 2,
    epochs: 1,
  },
  {
    name: "two faulty sign",
    says: "A fork of proven blocks under standard finality, with evidence against both.",
    formula: `authenticLinks (= (honest e0) #x3) ${STANDARD} provenFork (= (offenders e0) #xc)`,
    blocks: 2,
    epochs: 1,
  },
  {
    name: "two faulty keep",
    says: "A fork under fast finality that leaves evidence only against the proposer.",
    formula: `(= (honest e0) #x3) provenFork (= (offenders e0) #x8) (FC b1) (KC b2) (compete b1 b2) (proposed #x8 b1) (proposed #x8 b2)
      (hasHonestFastVote b2) (forall ((v View)) (= (skips e0 v) #x0))`,
    blocks: 3,
    epochs: 1,
  },
  {
    name: "two faulty skip",
    says: "A fork under fast finality that leaves no evidence.",
    formula: "(= (honest e0) #x3) provenFork (= (offenders e0) #x0) (forall ((b Block)) (not (KC b)))",
    blocks: 2,
    epochs: 1,
  },
  {
    name: "three faulty",
    says: "A fork under standard finality that leaves no evidence.",
    formula: "(= (honest e0) #x1) provenFork (= (offenders e0) #x0) (forall ((b Block)) (= (fastVotes b) (keeps b) #x0))",
    blocks: 2,
    epochs: 1,
  },
  ...PREMISE_IDS.map(withoutPremise),
];
