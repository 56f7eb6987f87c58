/** Planted bugs in fast votes and FCs: who signs one, what it excludes, and what counts as finality. */

import type { Mutant } from "./mutant.ts";

const RULES = "consensus/safety_rules.ts";
const THRESHOLDS = "types/votes/fast_finality.ts";
const CERTIFICATES = "consensus/certificates.ts";
const REPLICA = "engine/replica/replica.ts";

export const FAST_VOTE_MUTANTS: readonly Mutant[] = [
  {
    name: "timeout-after-fast-vote",
    rule: "FF4",
    class: "fastBlocks",
    file: RULES,
    find: "return fastVote === undefined ? timeoutBallot",
    replace: "return record.hasTimedOut ? timeoutBallot",
    what: "A validator times out after its fast vote, so a view with an FC can be skipped.",
    scenario: "twins/fast",
  },
  {
    name: "fast-vote-after-giving-up",
    rule: "FF4",
    class: "fastBlocks",
    file: "consensus/signing.ts",
    find: "  if (!canSign(machine) || !validateVote(signingState(machine, machine.view)).ok) return undefined;\n",
    replace:
      '  const verdict = validateVote(signingState(machine, machine.view));\n  if (!canSign(machine) || (!verdict.ok && verdict.reason !== "hasTimedOut")) return undefined;\n',
    also: [
      {
        file: "consensus/signing.ts",
        find: "  persist(machine, header.view, { votedHash:",
        replace: "  if (!verdict.ok && !isFast) return undefined;\n  persist(machine, header.view, { votedHash:",
      },
    ],
    what: "A fast block that arrives after our timeout still gets our vote.",
    scenario: "twins/fast",
  },
  {
    name: "commit-vote-after-keep",
    rule: "FF9",
    class: "fastBlocks",
    file: RULES,
    find: 'record.hasTimedOut) return refuse("hasTimedOut");\n  if (record.votedHash',
    replace: 'record.hasTimedOut && !record.isVoteFast) return refuse("hasTimedOut");\n  if (record.votedHash',
    also: [{ file: "consensus/records.ts", find: "!merged.hasTimedOut ||", replace: "!merged.hasTimedOut || merged.isVoteFast ||" }],
    what: "Only a timeout prevents a commit vote, and a keep does not.",
    scenario: "twins/fast-of-seven",
  },
  {
    name: "restart-forgets-fast-vote",
    rule: "FF10",
    class: "fastBlocks",
    file: "consensus/recovery.ts",
    find: "recovered: recovered.records }",
    replace: "recovered: recovered.records.map(({ isVoteFast, ...record }) => record) }",
    what: "A restart takes the recorded fast vote for an ordinary one, so a timeout follows it.",
    scenario: "fast-lone-vote-and-restart",
  },
  {
    name: "kinds-of-vote-added-up",
    rule: "FF2",
    class: "fastBlocks",
    file: "consensus/vote_collector.ts",
    find: "return left.kind === right.kind &&",
    replace: 'return left.kind.replace("fastVote", "vote") === right.kind.replace("fastVote", "vote") &&',
    also: [{ file: "types/votes/signing.ts", find: 'tag("sls/fast-vote/1")', replace: 'tag("sls/vote/1")' }],
    what: "Votes and fast votes have one tag and one tally, so an FC can have signers who may still time out.",
    scenario: "fast-votes-of-both-kinds",
  },
  {
    name: "fast-threshold-one-less",
    rule: "FF3",
    class: "fastBlocks",
    file: THRESHOLDS,
    find: "fast: totalWeight - slack }",
    replace: "fast: totalWeight - slack - 1 }",
    what: "An FC needs one less than F.",
    scenario: "twins/fast-of-seven",
  },
  {
    name: "slack-one-more",
    rule: "FF5",
    class: "fastBlocks",
    file: THRESHOLDS,
    find: "smallest + (",
    replace: "smallest + 1 + (",
    what: "The slack p is one more, so two blocks of one view can both stay unbeaten.",
    scenario: "fast-two-blocks-of-seven",
  },
  {
    name: "two-leaders-have-fast-blocks",
    rule: "FF1",
    class: "fastBlocks",
    file: "consensus/fast_blocks.ts",
    find: " && isOnlyFastProposer(machine, header)",
    replace: "",
    what: "A substitute leader's block is always fast, although the view may have another leader under another parent.",
    scenario: "fast-substitute-leader",
  },
  {
    name: "fast-certificate-dropped-as-known",
    rule: "FF3",
    class: "fastBlocks",
    file: CERTIFICATES,
    find: 'known.includes(undefined) ? "new"',
    replace: 'known[0] === undefined ? "new"',
    what: "An FC is dropped if the QC of its block is known.",
    scenario: "fast-late-certificate",
  },
  {
    name: "shares-on-quorum-below-fast",
    rule: "FF3",
    class: "fastBlocks",
    file: REPLICA,
    find: '    case "forwardCertificate":\n',
    replace:
      '    case "forwardCertificate":\n      for (const body of [context.blocks.bodies.get(effect.certificate.ballot.blockHash)])\n        if (body?.state === "valid" && effect.certificate.ballot.kind === "fastVote") openFinalBlock(context, body);\n',
    also: [{ file: REPLICA, find: "import { acceptOpeningMessage,", replace: "import { acceptOpeningMessage, openFinalBlock," }],
    what: "Shares leave on any QC of fast votes, although its block can still be abandoned.",
    scenario: "fast-late-certificate",
  },
  {
    name: "catch-up-takes-quorum-below-fast",
    rule: "FF3",
    class: "fastBlocks",
    file: "consensus/certificate_check.ts",
    find: "provesFinality(certificate, context.validators) &&",
    replace: '["commit", "fastVote"].includes(certificate.ballot.kind) &&',
    also: [
      {
        file: "consensus/finality.ts",
        find: "provesFinality(certificate, machine.options.validators)",
        replace: '["commit", "fastVote"].includes(ballot.kind)',
      },
    ],
    what: "Catch-up takes any QC of fast votes as proof of finality.",
    scenario: "fast-catch-up-below-fast",
  },
];
