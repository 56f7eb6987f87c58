/** Turns lemmas and examples into SMT-LIB scripts. This file is trusted: it lets a lemma use only what stands before it, and writes the
 *  induction hypotheses. */

import { assert } from "../../types/assert.ts";
import { EXAMPLES, type Example, FOUR_VALIDATORS } from "./examples.ts";
import { expandQuantifiers, parseTerms } from "./expand.ts";
import { LEMMAS, type Lemma } from "./lemmas.ts";
import { AXIOMS, DEFINITIONS, type Definition, GROUP_TERMS, HISTORY_TERMS } from "./model.ts";
import { PREMISES, type Premise } from "./premises.ts";
import { SIGNER_AXIOMS, SIGNER_LEMMAS, SIGNER_TERMS } from "./signer.ts";

export interface Obligation {
  readonly name: string;
  readonly says: string | undefined;
  readonly script: string;
  /** A lemma has no counterexample, and an example exists. Any other response is a failure. */
  readonly expected: "unsat" | "sat";
}

export interface Theory {
  readonly terms: string;
  /** Formulas by name. */
  readonly facts: Readonly<Record<string, string>>;
}

export function allObligations(): readonly Obligation[] {
  return [
    ...lemmaObligations(historyTheory(), LEMMAS),
    ...lemmaObligations({ terms: SIGNER_TERMS, facts: SIGNER_AXIOMS }, SIGNER_LEMMAS),
    ...EXAMPLES.map(exampleObligation),
  ];
}

export function historyTheory(groupTerms: string = GROUP_TERMS): Theory {
  const definitions = Object.entries<Definition>(DEFINITIONS);
  const declarations = definitions.map(
    ([name, definition]) => `(declare-fun ${name} (${sortsOf(definition.of)}) ${"means" in definition ? "Bool" : "Group"})`,
  );
  const facts = Object.fromEntries([
    ...Object.entries(AXIOMS),
    ...definitions.map(([name, definition]) => [name, meaningOf(name, definition)]),
    ...Object.entries(PREMISES).map(([id, premise]) => [id, formulaOf(premise)]),
  ]);
  return { terms: [groupTerms, HISTORY_TERMS, ...declarations].join("\n"), facts };
}

export function lemmaObligations({ terms, facts }: Theory, lemmas: readonly Lemma[]): readonly Obligation[] {
  const known = new Map(Object.entries(facts));
  return lemmas.map(({ name, says, of, claim, uses, inductionOn, hints = [] }) => {
    const given = uses.split(" ").map((used) => {
      assert(known.has(used), `${name} uses ${used}, which must stand before it`);
      return `(assert ${known.get(used)})`;
    });
    assert(!known.has(name), `the name ${name} is new`);
    known.set(name, forall(of, claim));
    // The induction hypothesis: the claim holds wherever the measure is smaller and not negative.
    const smaller = forall(of, `(=> (<= 0 ${inductionOn}) (< ${inductionOn} measure) ${claim})`);
    const lines = [
      terms,
      ...given,
      ...variablesOf(of).map(([variable, sort]) => `(declare-const ${variable} ${sort})`),
      ...(inductionOn === undefined ? [] : [`(define-const measure Int ${inductionOn})`, `(assert ${smaller})`]),
      "(declare-fun hint (Int) Bool)",
      ...hints.map((term) => `(assert (hint ${term}))`),
      `(assert (not ${claim}))`,
      "(check-sat)",
    ];
    return { name, says, script: lines.join("\n"), expected: "unsat" };
  });
}

/** The example meets the same axioms, definitions and premises that the lemmas use. Its blocks form a tree, with the exact ancestry. */
export function exampleObligation({ name, says, formula, without, blocks, epochs, hasGroupAxioms }: Example): Obligation {
  const range = (count: number, prefix: string): string[] => Array.from({ length: count }, (_, index) => prefix + index.toString(16));
  const domains = {
    Node: ["#x1", "#x2", "#x4", "#x8"],
    Group: range(16, "#x"),
    Block: range(blocks + 1, "b"),
    Epoch: range(epochs, "e"),
    View: range(blocks + 1, ""),
  };
  const sorts = (["Block", "Epoch"] as const).map((sort) => `(declare-datatype ${sort} ((${domains[sort].join(") (")})))`);
  const { terms, facts } = historyTheory([...sorts, FOUR_VALIDATORS].join("\n"));
  const isOneOf = (term: string, values: readonly string[]): string => `(or ${values.map((value) => `(= ${term} ${value})`).join(" ")})`;
  const shape = [
    "(and (= genesis b0 (parent b0)) (= (view b0) 0) (not (endsEpoch b0)) (not (certified b0)) (not (decided b0)) (not (finalEarly b0)))",
    "(forall ((a Block)) (= (isAncestor a b0) (= a b0)))",
    ...domains.Epoch.map((epoch, index) => `(= (number ${epoch}) ${index})`),
    ...domains.Block.slice(1).flatMap((block, index) => [
      isOneOf(`(parent ${block})`, domains.Block.slice(0, index + 1)),
      isOneOf(`(view ${block})`, domains.View.slice(1)),
      isOneOf(`(proposer ${block})`, domains.Node),
      `(=> (isTail ${block}) (and (not (isClosing ${block})) (isClosing (named ${block}))))`,
      `(forall ((a Block)) (= (isAncestor a ${block}) (or (= a ${block}) (isAncestor a (parent ${block})))))`,
    ]),
  ];
  // Facts that quantify over groups expand to very large formulas, so only one example includes them.
  const given = Object.entries(facts).filter(([id, fact]) => id !== without && (hasGroupAxioms === true || !fact.includes(" Group)")));
  const formulas = [...given.map(([, fact]) => fact), ...shape, `(and ${formula})`];
  const assertions = expandQuantifiers(formulas.map((each) => `(assert ${each})`).join("\n"), domains);
  return { name, says, script: `${terms}\n${assertions}\n(check-sat)`, expected: "sat" };
}

const variablesOf = (variables: string) => parseTerms(variables) as readonly (readonly [name: string, sort: string])[];

function sortsOf(variables: string): string {
  const sorts = variablesOf(variables).map(([, sort]) => sort);
  return sorts.join(" ");
}

const forall = (variables: string, body: string): string => (variables === "" ? body : `(forall (${variables}) ${body})`);

function meaningOf(name: string, definition: Definition): string {
  const { of } = definition;
  const variables = variablesOf(of).map(([variable]) => variable);
  const term = of === "" ? name : `(${name} ${variables.join(" ")})`;
  return "means" in definition
    ? forall(of, `(= ${term} ${definition.means})`)
    : forall(`(n Node) ${of}`, `(= (in n ${term}) ${definition.holds})`);
}

function formulaOf({ formula }: Premise): string {
  if (!/\ba\b/.test(formula)) return `(forall ((n Node) (b Block)) (=> (isHonest n b) ${formula}))`;
  return `(forall ((n Node) (a Block) (b Block)) (=> (isHonest n b) (sameView a b) ${formula}))`;
}
