/** RV2: the changes of revision 5. `CHANGES` of revisions.ts has those of all revisions. */

export const REVISION_5_CHANGES = {
  // The kernel and consensus.
  barriersWithoutBlocks: {
    revision: 5,
    modules: ["kernel"],
    without: "A linearizable read at one's own validator needs an account, and waits for a block.",
  },
  headersAfterOpen: {
    revision: 5,
    modules: ["kernel"],
    without: "On an idle chain, the proof of an unencrypted transaction waits for the heartbeat if the next leader is down.",
  },
  keysAreNoPayees: {
    revision: 5,
    modules: ["rekey"],
    without: "Money can be paid or rescued to the id of a key that signs for another account, where nobody can spend it.",
  },
  keyChangesEndAgents: {
    revision: 5,
    modules: ["rekey"],
    without: "A thief's agent keeps its rights after a change of keys, if the node that lists the agents lies or lags.",
  },
  joinedCalls: {
    revision: 5,
    modules: ["kernel"],
    without: "Operations of modules and applications cannot share a transaction safely, so the SDK sends each alone, which is slower.",
  },

  // Validators and upgrades.
  ownersAccept: {
    revision: 5,
    modules: ["members"],
    without: "A validator and its bond are lost for good if its owner hands them to a mistyped account.",
  },
  recordedVotes: {
    revision: 5,
    modules: ["members"],
    without: "An expelled validator still votes, an expelled newcomer can get in later, and a validator can drop the votes against it.",
  },
  requestsAlwaysRun: {
    revision: 5,
    modules: ["members"],
    without: "A leader can fill its block so that a vote or another request about members fails, and must be signed again.",
  },
  checkedPages: {
    revision: 5,
    modules: ["kernel"],
    without: "In an application's handler, a table's list ignores a key prefix and unknown options, and returns other rows.",
  },
  namedReplacements: {
    revision: 5,
    modules: ["kernel"],
    without: "A plan that earlier tools have signed can empty a table that the new version changes, without a word.",
  },

  // Guards, bridges, settlement and custody.
  stopsOutlastHalts: {
    revision: 5,
    modules: ["oracles", "margin", "guards"],
    without: "A halt of the chain uses up a hold of a feed, a freeze of profit and a subaccount's pause, before their remedy can run.",
  },
  pausesLastUntilThaw: {
    revision: 5,
    modules: ["bridges"],
    without: "A bridge's pause ends after a day and cannot be repeated for six, so a lying peer goes on, and its held claims are paid.",
  },
  dividendsPerShare: {
    revision: 5,
    modules: ["settlement"],
    without: "An issuer can take an announced dividend back, by issuing shares to itself before the record and burning them after it.",
  },
  spotLimitsAtCost: {
    revision: 5,
    modules: ["guards"],
    without: "Others can raise the default loss limit in spot through the price of any holding, so a thief can take most of the funds.",
  },

  // Orders and programs.
  triggersStayNearMark: {
    revision: 5,
    modules: ["margin"],
    without: "A trigger is public, so whoever empties the book as it fires can fill it at its limit, far from the mark.",
  },
  paymentsAskedFor: {
    revision: 5,
    modules: ["programs", "rollups", "bridges"],
    without: "A transfer to a program by mistake stays there for good, and so does a call's payment, unless its method refuses it.",
  },
} as const;
