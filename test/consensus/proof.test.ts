/** What ties the proof's formulas to the code and to the simulator's check. The gate runs the proof itself as a check. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { brokenPremises } from "../../chaos/checks/premises.ts";
import { SignedHistory } from "../../chaos/checks/signed_history.ts";
import { findPeerFolder } from "../../command/peers.ts";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import { EXAMPLES } from "../../consensus/proof/examples.ts";
import { parseTerms } from "../../consensus/proof/expand.ts";
import { allObligations, exampleObligation, historyTheory, lemmaObligations } from "../../consensus/proof/obligations.ts";
import { PREMISE_IDS, PREMISES } from "../../consensus/proof/premises.ts";
import { SIGNER_AXIOMS, SIGNER_TERMS } from "../../consensus/proof/signer.ts";
import { arePayloadsConflicting } from "../../crypto/evidence.ts";
import { prove } from "../../scripts/prove/command.ts";
import { loadSolver, SOLVER_PACKAGE, STEPS_MAX } from "../../scripts/prove/solver.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import { thresholdsOf } from "../../types/votes/fast_finality.ts";
import { rejectionPayload, skipPayload } from "../../types/votes/skip.ts";
import { timeoutPayload } from "../../types/votes/vote.ts";
import { REQUESTS, reachableStates, signerSteps } from "./signing_states.ts";

const skip = findPeerFolder(SOLVER_PACKAGE) === undefined && "z3-solver is not installed";
const solve = skip ? undefined : await loadSolver();
const read = (path) => readFileSync(join(PROJECT_ROOT, path), "utf8");
const PAGE = read("docs/design/proof.md");
const THEOREMS = read("consensus/proof/THEOREMS.md");
const OBLIGATIONS = allObligations();
const range = (count) => [...Array(count).keys()];
const responseTo = (terms, formula) => solve(`${terms} (assert ${formula}) (check-sat)`, STEPS_MAX).response;

t.test("prove: a false lemma, a circular induction, an error, and a search without a result, all fail", { skip }, async (t) => {
  const theory = { terms: "", facts: { nothing: "true" } };
  const lemma = (claim, more = {}) => lemmaObligations(theory, [{ name: "x", of: "(i Int)", claim, uses: "nothing", ...more }])[0];
  const hard = OBLIGATIONS.find(({ name }) => name === "oneEpochPerNumber");
  const failing = [
    lemma("(> i 0)"),
    lemma("false", { inductionOn: "i" }),
    lemma("(< i 3)", { inductionOn: "i" }),
    { ...hard, script: `(assert missing) ${hard.script}` },
    { ...hard, script: hard.script.replace("(check-sat)", "(set-option :rlimit 1000) (check-sat)") },
  ];
  const lines = [];
  t.equal(await prove([], failing, (line) => lines.push(line)), 129);
  t.match(lines, [/says sat$/, /says sat$/, /says sat$/, /error.*unsat$/s, /says unknown$/, /^5 of 5 failed/]);
  t.throws(() => lemma("false", { uses: "x" }), /must stand before it/);
});

t.test("prove: prints a script without the solver, and refuses what it does not know", async (t) => {
  const lines = [];
  for (const args of [["--print", "safety"], ["--help"]]) t.equal(await prove(args, OBLIGATIONS, (line) => lines.push(line)), 0);
  t.match(lines, [/^; Expected: unsat.*\(check-sat\)$/s, /^Usage/]);
  await t.rejects(prove(["--print", "luck"], OBLIGATIONS), { code: "usage", message: /one of: .*safety/ });
  await t.rejects(prove(["--fast"], OBLIGATIONS), { code: "usage" });
});

t.test("the manual: lists every premise and theorem, and each premise is a rule", async (t) => {
  const rules = read("consensus/SPEC.md") + read("engine/replica/SPEC.md");
  t.match(PAGE, `${OBLIGATIONS.length - EXAMPLES.length} lemmas and theorems proved, ${EXAMPLES.length} examples found`);
  for (const id of PREMISE_IDS) {
    t.ok(THEOREMS.includes(`| \`${id}\` | ${PREMISES[id].says} |`), id);
    t.ok(new RegExp(`^(### |- \\*\\*)${id.split(".")[0]} `, "m").test(rules), id);
  }
  for (const { name, says, expected } of OBLIGATIONS)
    if (says && expected === "unsat") t.ok(THEOREMS.includes(`| \`${name}\` | ${says} |`), name);
});

const OF_BLOCK = [
  "epoch",
  "view",
  "parent",
  "proposer",
  "isSigned",
  "isClosing",
  "isTail",
  "named",
  "next",
  "foundInvalid",
  "earlyFinalizers",
];
const VOTES = { prepareVotes: "vote", fastVotes: "fastVote", commits: "commit", keeps: "keep" };
const OF_VIEW = { timeouts: ({ epoch, view }) => timeoutPayload(epoch, view), rejections: rejectionPayload, skips: skipPayload };

/** The premises that the simulator's check finds broken in the solver's history. */
function brokenIn(example) {
  const blocks = range(example.blocks + 1).map((index) => `b${index}`);
  const views = range(example.epochs).flatMap((epoch) => range(example.blocks + 1).map((view) => ({ epoch, view })));
  const terms = [
    "(honest e0)",
    ...blocks.flatMap((block) => [...OF_BLOCK, ...Object.keys(VOTES)].map((name) => `(${name} ${block})`)),
    ...views.flatMap(({ epoch, view }) => Object.keys(OF_VIEW).map((name) => `(${name} e${epoch} ${view})`)),
  ];
  const { response } = solve(`${exampleObligation(example).script} (get-value (${terms.join(" ")}))`, STEPS_MAX);
  const values = new Map(parseTerms(response)[1].map(([term, value]) => [term.join(" "), value]));
  const value = (...term) => values.get(term.join(" "));
  const group = (...term) => range(4).filter((bit) => Number(value(...term).replace("#", "0")) & (1 << bit));
  const heightOf = (block) => (block === "b0" ? 0 : 1 + heightOf(value("parent", block)));
  const honest = group("honest", "e0");
  const epochs = range(example.epochs).map((epoch) => ({ weights: [1, 1, 1, 1], domain: { validatorSetHash: `e${epoch}` } }));
  const history = new SignedHistory({ genesisHash: "b0", honest: new Set(honest), epochs });
  for (const blockHash of blocks.slice(1)) {
    const of = (name) => value(name, blockHash);
    const block = { epoch: Number(of("epoch")[1]), view: Number(of("view")), height: heightOf(blockHash), blockHash };
    const end = { nextSetHash: of("next"), closingHash: of("isTail") === "true" ? of("named") : ZERO_HASH };
    const hasEnd = of("isTail") === "true" || of("isClosing") === "true";
    history.addHeader(blockHash, {
      ...block,
      parentHash: of("parent"),
      parentView: Number(value("view", of("parent"))),
      ...(hasEnd && { end }),
    });
    if (of("isSigned") === "true") history.addSignature(group("proposer", blockHash)[0], { ...block, kind: "proposal" });
    for (const signer of group("foundInvalid", blockHash)) history.addInvalid(signer, blockHash);
    for (const validator of group("earlyFinalizers", blockHash)) history.addFinalEarly(validator, blockHash);
    for (const [name, kind] of Object.entries(VOTES))
      for (const signer of group(name, blockHash)) history.addSignature(signer, { ...block, kind });
  }
  for (const at of views)
    for (const [name, payloadOf] of Object.entries(OF_VIEW))
      for (const signer of group(name, `e${at.epoch}`, at.view)) history.addSignature(signer, payloadOf(at, signer));
  return [...new Set(honest.flatMap((validator) => views.flatMap((at) => brokenPremises(history, validator, at))))];
}

t.test("premises: in the solver's histories, the simulator's check finds exactly the premise that was left out", { skip }, async (t) => {
  for (const example of EXAMPLES) {
    // The check counts an honest validator's commit vote only if it was signed, so it also finds a link that is not authenticated.
    const broken = example.name === "forged link" ? "SP14.quorum" : example.without;
    t.same(brokenIn(example), broken === undefined ? [] : [broken], example.name);
  }
});

t.test("RS2, R12, FF11: the proof's signer and evidence are those of the code, for every record and request", { skip }, async (t) => {
  const subjectOf = (blockHash, height) => Number.parseInt(blockHash.slice(-2), 16) * 10 + height;
  const requestOf = ({ kind, blockHash, height }) => `(request ${kind} ${subjectOf(blockHash, kind === "proposal" ? 0 : height)})`;
  const recordOf = (record) => `(record ${subjectOf(record.proposedHash, 0)} ${subjectOf(record.votedHash, record.votedHeight)}
    ${record.isVoteFast === true} ${subjectOf(record.committedHash, record.committedHeight)} ${record.hasTimedOut})`;
  const records = new Map(reachableStates(signerSteps).map(({ record }) => [recordOf(record), record]));
  const table = [...records].flatMap(([before, record]) =>
    REQUESTS.map((request) => {
      const step = signerSteps(record).find(({ payload }) => payload === request);
      const asked = `${before} ${requestOf(request)}`;
      return step === undefined ? `(not (allows ${asked}))` : `(allows ${asked}) (= (after ${asked}) ${recordOf(step.record)})`;
    }),
  );
  t.equal(responseTo(SIGNER_TERMS, `(not (and ${table.join(" ")}))`), "unsat");
  const votes = REQUESTS.filter(({ kind }) => kind !== "proposal");
  const pairs = votes.flatMap((left) =>
    votes.map((right) => `(= (areEvidence ${requestOf(left)} ${requestOf(right)}) ${arePayloadsConflicting(left, right)})`),
  );
  t.equal(responseTo(SIGNER_TERMS, `(not (and ${pairs.join(" ")}))`), "unsat");
  const endless = SIGNER_TERMS.replace(
    /\(declare-fun requestAt.*/s,
    `(define-fun requestAt ((i Int)) Request (request vote 7)) (define-fun isSignedAt ((i Int)) Bool true)
     (define-fun recordAt ((i Int)) Record (record 0 (ite (> i 0) 7 0) false 0 false))`,
  );
  t.equal(responseTo(endless, `(not ${SIGNER_AXIOMS.signerRuns})`), "unsat", "the signer's axiom has a model");
});

t.test("FF3, FF5: the proof's f and p are those of the code, for every total weight up to 30", { skip }, async (t) => {
  const { terms, facts } = historyTheory();
  const cases = range(31).flatMap((totalWeight) =>
    range(totalWeight).map((index) => {
      const { faulty, slack } = thresholdsOf({ totalWeight, set: { validators: [{ weight: index + 1 }] } });
      return `(=> (= (W e) ${totalWeight}) (= (lightest e) ${index + 1}) (and (= (f e) ${faulty}) (= (p e) ${slack})))`;
    }),
  );
  t.equal(responseTo(`${terms} (declare-const e Epoch)`, `(and ${facts.thresholds} (not (and ${cases.join(" ")})))`), "unsat");
});
