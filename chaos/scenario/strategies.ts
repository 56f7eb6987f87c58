/** The names of the Byzantine strategies, in the groups that seeds draw from. */

/** Strategies that apply to any chain. */
export const OPEN_STRATEGIES = [
  "equivocatingLeader",
  "doubleVote",
  "amnesia",
  "voteWithholding",
  "silentLeader",
  "revokedBlock",
  "staleCertificates",
  "invalidCertificates",
  "wrongStateRoot",
  "otherRules",
  "selectiveSending",
  "futureViewFlood",
  "malformedMessages",
  "mutatedMessages",
  "syncLies",
  "delayedReplay",
  "forgedVotes",
  "splitBrain",
  "poisonedProposal",
  "skippedCertificate",
  "uncertifiedParent",
  "outOfTurn",
  "earlyTimeout",
  "relayedForgeries",
  "nearlyTrueAnswers",
  "returnedProposals",
  "byteFlood",
  "emptyClaims",
  "withheldCommits",
] as const;

/** Strategies that need a scenario of their own to matter: seeds do not draw them. */
export const CHAOS_STRATEGIES = [
  "poisonedBlocks",
  "otherBodies",
  "otherOpenings",
  "forgedBatches",
  "toggledClaims",
  "wrongCommits",
  "lyingChecker",
  "silentChecker",
  "starvedCommits",
  "uncheckedBatches",
  "workForFollowers",
  "justInTime",
  "forcedKeeps",
  "falseHeights",
  "scheduled",
] as const;

/** Strategies against sealed transactions: they do nothing where a scenario seals nothing. */
export const SEALED_STRATEGIES = [
  "shareWithholding",
  "corruptedShares",
  "wrongSeeds",
  "falseFailures",
  "censoringLeader",
  "censoringLists",
  "earlyShares",
  "copiedCiphertexts",
  "keygenCheating",
  "absentCheating",
] as const;

/** Strategies of proposers against builders: they do nothing where a scenario has none. */
export const PROPOSER_STRATEGIES = ["bidCensoring", "bundleCopying", "swappedTail", "colludingLane", "unbidBundle"] as const;

/** Strategies against fast finality: they do nothing while it is off. Seeds draw them with `--finality fast`. */
export const FAST_STRATEGIES = [
  "fastVoteAndTimeout",
  "keepEverything",
  "phantomBlocks",
  "mixedVotes",
  "privateCertificate",
  "keptFork",
] as const;

export const STRATEGIES = [
  ...OPEN_STRATEGIES,
  ...CHAOS_STRATEGIES,
  ...SEALED_STRATEGIES,
  ...PROPOSER_STRATEGIES,
  ...FAST_STRATEGIES,
] as const;
export type StrategyName = (typeof STRATEGIES)[number];

/** The path of a user's file that exports `strategy`. It is absolute once the scenario is read. */
export type StrategyFile = `${string}.${"ts" | "mts" | "js" | "mjs"}`;

export const STRATEGY_FILE = /\.m?[tj]s$/;

export const isStrategyFile = (strategy: unknown): strategy is StrategyFile => typeof strategy === "string" && STRATEGY_FILE.test(strategy);

/** A file goes by its last part, so that a run has the same trace in any directory. */
export const strategyNameOf = (strategy: StrategyName | StrategyFile): string => strategy.replace(/^.*[/\\]/s, "");
