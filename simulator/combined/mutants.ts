/** Planted bugs that no model or invariant can see, since they show only after a restore. */

import type { Mutant } from "../mutants/mutant.ts";

const COMMON = { class: "combined", test: "test/simulator/combined/twins.test.ts" } as const;

export const COMBINED_MUTANTS: readonly Mutant[] = [
  {
    ...COMMON,
    name: "programs-unpinned-after-restore",
    rule: "CM3",
    file: "modules/programs/state/index.ts",
    find: "isOwnerPinned: (words, at) => tables.instances",
    replace: "isOwnerPinned: (words, at) => parts.runner.hasCreated === true && tables.instances",
    also: [{ file: "modules/programs/state/runner.ts", find: "emit.created({", replace: "this.hasCreated = true;\n    emit.created({" }],
    what: "A flag in memory says whether programs exist, so a node that has restored a snapshot lets rent evict their accounts.",
  },
  {
    ...COMMON,
    name: "successor-keeps-old-chain-id",
    rule: "CM4",
    file: "ledger/modules/module_instance.ts",
    find: "chainId: state.meta.chainId,",
    replace: "chainId: state.options.chainId,",
    also: [{ file: "ledger/ledger_state.ts", find: "this.options = options;", replace: "this.options = { ...options, chainId };" }],
    what: "The modules of a successor chain see the old chain's id until their node restores a snapshot.",
  },
];
