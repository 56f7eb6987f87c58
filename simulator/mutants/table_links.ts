/** Planted bugs in the links that a node needs before it proves readiness (E2). */

import type { Mutant } from "./mutant.ts";

const QUORUM = "engine/replica/epochs/linked_quorum.ts";

export const LINK_MUTANTS: readonly Mutant[] = [
  {
    name: "ready-without-links",
    rule: "E2",
    class: "epochs",
    file: QUORUM,
    find: "key === ownKey || linked.has(key)",
    replace: "key === ownKey || linked.size > 0",
    what: "A newcomer that has a link with one validator proves readiness, and becomes a validator that never votes.",
    scenario: "epochs/unreachable-newcomer",
  },
  {
    name: "ready-only-with-all-links",
    rule: "E2",
    class: "epochs",
    file: QUORUM,
    find: "return isQuorum(weightOf(reached), weightOf(validators));",
    replace: "return weightOf(reached) === weightOf(validators);",
    what: "A newcomer waits for links with all validators, so one of them can keep it out.",
    scenario: "epochs/newcomer-without-one-link",
  },
  {
    name: "silent-candidates-count-against-links",
    rule: "E2",
    class: "epochs",
    file: "engine/replica/epochs/readiness_flow.ts",
    find: "withoutUnlinkedNewcomers(set, epochs);",
    replace: "set.validators;",
    what: "A newcomer needs links with a quorum of a set that silent candidates have made larger, so they keep it out.",
    scenario: "epochs/newcomer-without-links-beside-a-silent-one",
  },
  {
    name: "ready-a-block-after-the-link",
    rule: "E2",
    class: "epochs",
    file: "engine/replica/replica.ts",
    find: "context.epochs.machine.next === undefined ? undefined : advanceReadinessProofs(context)",
    replace: "undefined",
    what: "A newcomer looks at its links only after a block, which on an idle chain costs it a heartbeat.",
    scenario: "epochs/newcomer-linked-late",
  },
];
