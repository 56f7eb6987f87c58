/** Proves in SMT-LIB that a remote signer never signs two conflicting messages (*evidence*), whatever its node asks for. The signer has one
 *  record for each view. `shows` says that a request is on record already, `allows` that it may be signed, and `after` gives the new
 *  record. A test compares `allows`, `after` and `areEvidence` with the code (RS2). */

import type { Lemma } from "./lemmas.ts";

/** A subject is a block's hash and height. A record has 0 for none. Rejections and skips are keep votes. */
export const SIGNER_TERMS = `
  (declare-datatype Kind ((proposal) (vote) (fastVote) (commit) (timeout) (keep)))
  (declare-datatype Request ((request (kind Kind) (subject Int))))
  (declare-datatype Record ((record (proposed Int) (voted Int) (isFast Bool) (committed Int) (gaveUp Bool))))
  (define-fun isVote ((q Request)) Bool (or (= (kind q) vote) (= (kind q) fastVote)))
  (define-fun isWellFormed ((q Request)) Bool (= (= (subject q) 0) (= (kind q) timeout)))

  (define-fun shows ((r Record) (q Request)) Bool (and (isWellFormed q) (or
    (and (= (kind q) proposal) (= (proposed r) (subject q)))
    (and (isVote q) (= (voted r) (subject q)) (= (isFast r) (= (kind q) fastVote)))
    (and (= (kind q) commit) (= (committed r) (subject q)))
    (and (= (kind q) timeout) (gaveUp r) (not (isFast r)))
    (and (= (kind q) keep) (gaveUp r)))))

  (define-fun allows ((r Record) (q Request)) Bool (and (isWellFormed q) (or
    (shows r q)
    (and (= (kind q) proposal) (= (proposed r) 0) (not (gaveUp r)))
    (and (isVote q) (= (voted r) 0) (= (committed r) 0) (not (gaveUp r)))
    (and (= (kind q) commit) (= (committed r) 0) (or (= (voted r) 0) (= (voted r) (subject q))) (not (gaveUp r)))
    (and (= (kind q) timeout) (= (committed r) 0) (not (isFast r)))
    (and (= (kind q) keep) (= (committed r) 0)))))

  (define-fun after ((r Record) (q Request)) Record (record
    (ite (= (kind q) proposal) (subject q) (proposed r))
    (ite (isVote q) (subject q) (voted r))
    (ite (isVote q) (= (kind q) fastVote) (isFast r))
    (ite (= (kind q) commit) (subject q) (committed r))
    (or (gaveUp r) (= (kind q) timeout) (= (kind q) keep))))

  (define-fun excludes ((q Request) (s Request)) Bool (or
    (and (distinct (subject q) (subject s)) (or (and (isVote q) (isVote s)) (= (kind q) (kind s) proposal) (= (kind q) (kind s) commit)))
    (and (= (kind q) commit) (or (= (kind s) timeout) (= (kind s) keep)))
    (and (= (kind q) fastVote) (= (kind s) timeout))))
  (define-fun areEvidence ((q Request) (s Request)) Bool (or (excludes q s) (excludes s q)))

  (declare-fun requestAt (Int) Request)
  (declare-fun recordAt (Int) Record)
  (declare-fun isSignedAt (Int) Bool)`;

/** Steps count from 1, and `recordAt` is the record after a step. The signer may refuse more than the table does, but never loses what it
 *  has recorded (RS3). */
export const SIGNER_AXIOMS = {
  signerRuns: `(and (= (recordAt 0) (record 0 0 false 0 false))
    (forall ((i Int)) (=> (> i 0) (let ((r (recordAt (- i 1))) (q (requestAt i)))
      (ite (isSignedAt i) (and (allows r q) (= (recordAt i) (after r q))) (= (recordAt i) r))))))`,
} as const;

export const SIGNER_LEMMAS: readonly Lemma[] = [
  {
    name: "recordIsConsistent",
    of: "(j Int)",
    claim: "(=> (>= j 0) (gaveUp (recordAt j)) (= (committed (recordAt j)) 0))",
    inductionOn: "j",
    uses: "signerRuns",
  },
  {
    name: "recordShowsAll",
    of: "(i Int) (j Int)",
    claim: "(=> (<= 1 i j) (isSignedAt i) (shows (recordAt j) (requestAt i)))",
    inductionOn: "j",
    uses: "signerRuns",
  },
  {
    name: "noSignerEvidence",
    says: "A remote signer never signs evidence, whatever its nodes ask for.",
    of: "(i Int) (j Int)",
    claim: "(=> (<= 1 i j) (isSignedAt i) (isSignedAt j) (not (areEvidence (requestAt i) (requestAt j))))",
    uses: "recordIsConsistent recordShowsAll",
    hints: ["(committed (recordAt j))"],
  },
];
