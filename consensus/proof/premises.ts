/** The premises of the proof: what an honest validator `n` signs, and takes for final. An id begins with its rule in the specification. The
 *  formulas use the terms of model.ts, and chaos/checks/premises.ts checks them under the same ids.
 *
 *  A QC certifies a block, a CC or an FC (fast votes) finalizes it, and a TC skips a view. A fast voter never times out. It *keeps* the
 *  block as a possible parent (KC), or *rejects* it as invalid and then *skips* the view. A no-FC proof shows that a block cannot have an
 *  FC. */

export interface Premise {
  readonly says: string;
  /** SMT-LIB, for every block `a` and `b` of one view, and every validator `n` that is honest in their epoch. `a` may be `b`. */
  readonly formula: string;
}

export const PREMISES = {
  "R1.once": {
    says: "It proposes at most one block in a view.",
    formula: "(=> (proposed n a) (proposed n b) (= a b))",
  },
  "R2.once": {
    says: "Its prepare and fast votes of a view name one block.",
    formula: "(=> (voted n a) (voted n b) (= a b))",
  },
  "R2.parent": {
    says: "It votes only for a block whose parent is of an earlier view and, within the epoch, has a QC or KC.",
    formula: "(=> (voted n b) (hasCertifiedParent b))",
  },
  "R2.skipped": {
    says: "It votes only for a block that skips no view without a TC.",
    formula: "(=> (voted n b) (skipsOnlyTCs b))",
  },
  "R4.certified": {
    says: "It signs a commit vote only for a block with a QC.",
    formula: "(=> (in n (commits b)) (QC b))",
  },
  "R4.once": {
    says: "Its commit votes of a view name one block.",
    formula: "(=> (in n (commits a)) (in n (commits b)) (= a b))",
  },
  "R8.timeout": {
    says: "It never signs a commit vote and a timeout in one view.",
    formula: "(not (and (in n (commits b)) (timedOut n b)))",
  },
  "SP14.quorum": {
    says: "Without a CC or FC, it takes a block for final only if commit votes have come over the links of a quorum.",
    formula: "(=> (in n (earlyFinalizers b)) (isQuorum (epoch b) (sentCommits b)))",
  },
  "SP14.end": {
    says: "Without a CC or FC, it takes no closing or tail block for final.",
    formula: "(=> (in n (earlyFinalizers b)) (not (endsEpoch b)))",
  },
  "FF4.timeout": {
    says: "It never signs a fast vote and a timeout in one view.",
    formula: "(not (and (in n (fastVotes b)) (timedOut n b)))",
  },
  "FF6.justified": {
    says: "It keeps only a block whose parent and skipped views would allow a vote.",
    formula: "(=> (in n (keeps b)) (and (hasCertifiedParent b) (skipsOnlyTCs b)))",
  },
  "FF6.proof": {
    says: "After a fast vote, it keeps another block only if its own has a no-FC proof.",
    formula: "(=> (in n (fastVotes b)) (in n (keeps a)) (or (= a b) (noFC b)))",
  },
  "FF9.keep": {
    says: "It never signs a commit vote and a keep vote, rejection or skip in one view.",
    formula: "(not (and (in n (commits b)) (or (in n (keeps a)) (rejected n b) (skipped n b))))",
  },
  "FF16.invalid": {
    says: "After a fast vote, it signs a rejection only if it has found that block invalid.",
    formula: "(=> (in n (fastVotes b)) (rejected n b) (in n (foundInvalid b)))",
  },
  "FF17.skip": {
    says: "After a fast vote, it signs a skip only with a no-FC proof, or if all have rejected and more than p voted against its block.",
    formula: "(=> (in n (fastVotes b)) (skipped n b) (or (noFC b) (unanimous b)))",
  },
  "E5.tail": {
    says: "It votes for or keeps a tail block only above a closing block, which the tail block names, and no other block there.",
    formula: "(=> (or (voted n b) (in n (keeps b))) (fitsEpochEnd b))",
  },
  "E8.base": {
    says: "It votes for or keeps an epoch's first block only on genesis, or on a final closing block that names this epoch's set.",
    formula: "(=> (or (voted n b) (in n (keeps b))) (isFirst b) (isBase (parent b) (epoch b)))",
  },
} as const satisfies Record<string, Premise>;

export type PremiseId = keyof typeof PREMISES;

export const PREMISE_IDS = Object.keys(PREMISES) as readonly PremiseId[];
