/** RP4 Invariants for people who do not know the project: what must hold, and what it means when it does not. */

interface InvariantWords {
  readonly holds: string;
  readonly broken: string;
}

const WORDS: Readonly<Record<string, InvariantWords>> = {
  agreement: {
    holds: "All honest validators have the same final block at each height.",
    broken: "Honest validators have different final blocks at the same height",
  },
  stateRoots: {
    holds: "All honest validators have the same state root after each block.",
    broken: "Honest validators have different state roots after the same block",
  },
  progress: {
    holds: "While a quorum is running and connected, new blocks become final. After the last fault all honest validators catch up.",
    broken: "Blocks became final too late, or not on every honest validator",
  },
  participation: {
    holds: "After the last fault, every honest validator votes again and leads a final block.",
    broken: "A validator follows the chain, but no longer votes or leads",
  },
  expectedStall: { holds: "The chain stood still under the faults, as the scenario expects.", broken: "The chain did not stall" },
  expectedBreak: {
    holds: "Two different blocks were final at one height. No protocol prevents that with so many Byzantine validators.",
    broken: "Agreement did not break",
  },
  operationsSucceed: {
    holds: "Each kind of operation that was sent succeeded at least once.",
    broken: "An operation threw and never succeeded",
  },
  speed: {
    holds: "Under attack the chain keeps half of its blocks and honest transactions, and its median latency at most triples.",
    broken: "The attack slowed the chain too much",
  },
  noProgressWhenCut: {
    holds: "While the faults leave no quorum, no new block becomes final.",
    broken: "A block became final without a quorum",
  },
  everyTransactionAnswered: {
    holds: "Every submitted transaction becomes final or is rejected.",
    broken: "Transactions were accepted and did not become final in time",
  },
  noCrash: { holds: "No honest validator crashes.", broken: "A validator crashed" },
  ancestry: { holds: "Every final block extends the previous final block.", broken: "A final block does not extend the previous one" },
  oneCertificate: {
    holds: "At most one block of a view gets a quorum certificate, and every certificate is valid.",
    broken: "A view has two quorum certificates, or an invalid one",
  },
  commitExcludesTimeout: {
    holds: "No view has both a commit certificate and a timeout certificate.",
    broken: "A view has both a commit certificate and a timeout certificate",
  },
  validity: { holds: "Honest validators vote only for valid blocks.", broken: "An honest validator voted for an invalid block" },
  blockTime: {
    holds: "Block time is at most 2 s ahead of a quorum's clocks, and no honest validator votes for a block over 12 s old.",
    broken: "The time of a final block is too far from the true time",
  },
  signedOnce: { holds: "No honest validator ever double-signs, even across restarts.", broken: "An honest validator double-signed" },
  premises: {
    holds: "All that honest validators sign meets the premises of the safety proof.",
    broken: "An honest validator broke a rule that the safety proof assumes",
  },
  recordBeforeSignature: {
    holds: "An honest validator syncs each vote to disk before it sends the signature.",
    broken: "An honest validator sent a signature before its record was on disk",
  },
  heardFirst: {
    holds: "After a start, an honest validator completes its double-sign check before it signs.",
    broken: "An honest validator signed before its double-sign check had ended",
  },
  noHonestAccused: { holds: "Evidence and peer penalties never hit an honest validator.", broken: "An honest validator was accused" },
  attribution: {
    holds: "If two proven blocks conflict, signatures identify at least a third of the weight as Byzantine.",
    broken: "Agreement broke, and the signatures do not identify the Byzantine validators",
  },
  conservation: { holds: "The supply of every asset is conserved.", broken: "The supply of an asset is not conserved" },
  executedOnce: { holds: "No transaction executes twice.", broken: "A transaction executed twice" },
  outcomes: {
    holds: "Every receipt matches an independent model of the ledger.",
    broken: "A receipt differs from the model of the ledger",
  },
  application: {
    holds: "An application throws nothing, and its invariants and properties hold after every block.",
    broken: "A handler, hook or query threw, or an invariant or a property does not hold",
  },
  queries: { holds: "Each query of the application answered at least once.", broken: "A query never answered" },
  migration: { holds: "The application's migration ran, with rows in each table that it copies.", broken: "A migration met no rows" },
  sometimes: { holds: "Each state that the application names under `sometimes` was reached.", broken: "A named state was not reached" },
  determinism: { holds: "A module's handlers depend only on their input and their tables.", broken: "A handler is not deterministic" },
  secrecy: {
    holds: "Nobody can decrypt a sealed transaction before its position in the chain is fixed.",
    broken: "A sealed transaction could be decrypted too early",
  },
  sealedLane: {
    holds: "The order of sealed transactions follows from the inclusion lists, so a leader cannot choose it.",
    broken: "The order of sealed transactions does not follow from the inclusion lists",
  },
  noCensorship: {
    holds: "No leader can censor a sealed transaction that all honest validators hold.",
    broken: "A sealed transaction was censored",
  },
  oneVerdict: {
    holds: "All honest validators can validate a block with a transaction or a bid, and agree on whether it is valid.",
    broken: "Honest validators did not reach the same verdict on a block",
  },
  barriers: {
    holds: "A linearizable read at an honest validator includes every block that was final when it began.",
    broken: "A linearizable read missed a final block",
  },
  sameOpenings: {
    holds: "A sealed transaction decrypts to the same content on every honest validator.",
    broken: "A sealed transaction decrypted differently on two validators",
  },
  bids: { holds: "Blocks contain only valid bids of builders.", broken: "A block contains an invalid bid" },
  bonds: { holds: "Builders pay what they bid.", broken: "A builder did not pay what it bid" },
  alerts: {
    holds: "A validator whose prepare votes stop arriving fires one of the shipped alerts.",
    broken: "A validator stopped voting, and no alert said so",
  },
  servedHistory: {
    holds: "After a restart, a validator serves the receipts, proofs, fills and events that it served before.",
    broken: "A validator lost a part of its history, or serves a wrong one",
  },
  clientCalls: {
    holds: "The recorded clients had results after the heal, and each kind of call was ok at least once.",
    broken: "A client threw, or failed an assertion",
  },
  callsDuringFaults: { holds: "Some calls were ok while a fault was active.", broken: "No call was ok while a fault was active" },
  linearizableWrites: {
    holds: "The writes have one order that fits their results and real time.",
    broken: "The writes are not linearizable",
  },
  readYourWrites: { holds: "A client's read includes its earlier writes.", broken: "A client's read missed its own write" },
  monotonicReads: { holds: "A client never reads an older state than before.", broken: "A client read an older state than before" },
  allJudged: {
    holds: "No trace events were dropped, so the verdict covers the whole run.",
    broken: "Trace events were dropped, so only a part of the run was checked",
  },
  bounds: { holds: "No queue, mempool or store exceeds its limit.", broken: "A queue, mempool or store exceeded its limit" },
};

export const whatHolds = (invariant: string): string => WORDS[invariant]?.holds ?? "";

/** Without a full stop, like every headline. */
export const whatBroke = (invariant: string): string =>
  WORDS[invariant]?.broken ??
  (invariant.startsWith("history.") ? `The clients' history violates “${invariant}”` : `The invariant “${invariant}” does not hold`);
