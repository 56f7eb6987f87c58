/** Writes quantifiers out over finite domains, so that the search for an example is decidable. */

import { assert } from "../../types/assert.ts";

type Term = string | readonly Term[];

/** The values of each sort. */
export type Domains = Readonly<Record<string, readonly string[]>>;

/** `(forall ((x S)) T)` becomes `(and (let ((x s1)) T) (let ((x s2)) T) …)`, and `exists` becomes `or`. */
export function expandQuantifiers(text: string, domains: Domains): string {
  function print(term: Term): string {
    if (typeof term === "string") return term;
    const [operator, variables, body] = term;
    if (operator !== "forall" && operator !== "exists") return `(${term.map(print).join(" ")})`;
    return (variables as readonly (readonly [string, string])[]).reduce(
      (inner, [name, sort]) => {
        const values = domains[sort];
        assert(values !== undefined, `the sort ${sort} has a domain`);
        return `(${operator === "forall" ? "and" : "or"} ${values.map((value) => `(let ((${name} ${value})) ${inner})`).join(" ")})`;
      },
      print(body as Term),
    );
  }
  return parseTerms(text).map(print).join("\n");
}

export function parseTerms(text: string): readonly Term[] {
  const outer: Term[][] = [];
  let list: Term[] = [];
  for (const token of text.match(/[()]|[^\s()]+/g) ?? []) {
    if (token === "(") {
      outer.push(list);
      list = [];
    } else if (token === ")") {
      const around = outer.pop();
      assert(around !== undefined, "every closing parenthesis has an opening one");
      around.push(list);
      list = around;
    } else list.push(token);
  }
  assert(outer.length === 0, "every opening parenthesis has a closing one");
  return list;
}
