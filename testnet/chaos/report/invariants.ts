/** RP4 Invariants for people who do not know the project: what must hold, and what it means when it does not. */

import { NEVER_EVEN_IN_A_BREAK } from "../../../simulator/checks/expectation.ts";
import type { Scenario } from "../../../simulator/scenario/manifest.ts";

interface InvariantWords {
  readonly holds: string;
  readonly broken: string;
}

const WORDS: Readonly<Record<string, InvariantWords>> = {
  agreement: {
    holds: "All validators have the same final block at each height.",
    broken: "Validators have different final blocks at the same height",
  },
  stateRoots: {
    holds: "All validators come to the same state after each block.",
    broken: "Validators come to different states after the same block",
  },
  progress: {
    holds: "While a quorum runs and is connected, new blocks become final; after the last fault everybody catches up.",
    broken: "Blocks became final too late, or not everywhere",
  },
  noProgressWhenCut: {
    holds: "While the faults leave no quorum, nothing new becomes final.",
    broken: "A block became final without a quorum",
  },
  everyTransactionAnswered: {
    holds: "Every submitted transaction becomes final or is refused.",
    broken: "Transactions were accepted and never became final",
  },
  noCrash: { holds: "No validator exits unexpectedly.", broken: "A validator ended by itself" },
  ancestry: { holds: "Every final block stands on the final block below it.", broken: "A final block does not stand on the one below it" },
  oneCertificate: {
    holds: "Only one block of a view gets a certificate, and a genuine one.",
    broken: "A view has two certificates, or a false one",
  },
  commitExcludesTimeout: {
    holds: "A view that made a block final was never given up by a quorum.",
    broken: "A quorum both made a block final and gave its view up",
  },
  validity: { holds: "Every block that gets votes is valid.", broken: "Validators voted for an invalid block" },
  signedOnce: {
    holds: "No validator ever signs two things that contradict each other.",
    broken: "A validator contradicted its own signature",
  },
  recordBeforeSignature: {
    holds: "What a validator signs is on its disk before the signature leaves.",
    broken: "A signature left before its record was on disk",
  },
  heardFirst: {
    holds: "After a start, a validator completes its double-sign check before it signs.",
    broken: "A validator signed before its double-sign check had ended",
  },
  noHonestAccused: { holds: "Nobody is accused of what it did not do.", broken: "An honest validator was accused" },
  attribution: { holds: "When agreement breaks, the guilty are named.", broken: "Agreement broke, and the guilty are not named" },
  conservation: { holds: "No money appears or disappears.", broken: "Money appeared or disappeared" },
  executedOnce: { holds: "No transaction takes effect twice.", broken: "A transaction took effect twice" },
  outcomes: { holds: "Every transaction has the result that follows from the rules.", broken: "A transaction has a wrong result" },
  determinism: { holds: "A module's handlers depend only on their input and their tables.", broken: "A handler is not deterministic" },
  secrecy: {
    holds: "Nobody can read a sealed transaction before its place is certain.",
    broken: "A sealed transaction could be read too early",
  },
  sealedLane: {
    holds: "Sealed transactions are ordered by rule, not by choice.",
    broken: "Sealed transactions are not in the order of the rule",
  },
  noCensorship: { holds: "Nobody can keep a transaction out that all validators have.", broken: "A transaction was kept out" },
  sameOpenings: { holds: "A sealed transaction opens to the same content everywhere.", broken: "A sealed transaction opened differently" },
  bids: { holds: "Only a builder's valid bid gets into a block.", broken: "A block stands on an invalid bid" },
  bonds: { holds: "Builders pay what they promised.", broken: "A builder did not pay what it promised" },
  allJudged: {
    holds: "Everything that the validators did was checked.",
    broken: "Only a part of the run was checked, since validators did more than could be read",
  },
  bounds: { holds: "No queue, pool or store grows beyond its bound.", broken: "Something grew beyond its bound" },
};

export const whatHolds = (invariant: string): string => WORDS[invariant]?.holds ?? "";

/** Without a full stop, like every headline. */
export const whatBroke = (invariant: string): string => WORDS[invariant]?.broken ?? `The invariant “${invariant}” does not hold`;

/** The invariants that can be checked on validators of any release. */
export const SHOWN_INVARIANTS: readonly string[] = ["agreement", "stateRoots", "progress", "everyTransactionAnswered", "noCrash"];

/** The invariants of every scenario on real processes. */
export const PROCESS_INVARIANTS: readonly string[] = [
  ...SHOWN_INVARIANTS,
  "noProgressWhenCut",
  "ancestry",
  "oneCertificate",
  "commitExcludesTimeout",
  "validity",
  "signedOnce",
  "recordBeforeSignature",
  "heardFirst",
  "noHonestAccused",
  "attribution",
  "bids",
  "bounds",
  "allJudged",
];

/** The invariants of every process scenario that runs only this release. */
export const PROCESS_SCENARIO_INVARIANTS: readonly string[] = [...PROCESS_INVARIANTS, "outcomes", "conservation", "executedOnce"];

/** If agreement is expected to break, the invariants that depend on it are not checked. */
export const BREAK_INVARIANTS: readonly string[] = ["agreement", ...NEVER_EVEN_IN_A_BREAK];
export const BREAK_SEEN =
  "Two different blocks were final at one height, as it must come with so many who misbehave, and the checkers saw it.";

/** The last invariants apply only to scenarios with the matching clients or builders. */
export const invariantsOf = ({
  sealing,
  builders,
  modules,
  expect,
}: Pick<Scenario, "sealing" | "builders" | "modules" | "expect">): readonly string[] =>
  expect === "break"
    ? [...BREAK_INVARIANTS, "allJudged"]
    : [
        ...PROCESS_INVARIANTS,
        ...["outcomes", "conservation", "executedOnce"],
        ...(modules === undefined ? [] : ["determinism"]),
        ...(builders === undefined ? [] : ["bonds"]),
        ...(sealing === undefined ? [] : ["sealedLane", "sameOpenings", "secrecy", "noCensorship"]),
      ];
