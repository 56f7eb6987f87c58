/** Planted bugs in revisions (modules/revision/SPEC.md). */

import type { Mutant } from "../mutants/mutant.ts";

const ACTIVATION = "ledger/upgrades/activation.ts";
const STEP = "ledger/upgrades/revision_step.ts";
const TEST = "modules/revision/test/activation.test.ts";

export const REVISION_BUGS: readonly Omit<Mutant, "class">[] = [
  {
    name: "revision-known-by-its-id",
    rule: "RV1",
    file: "crypto/planned_revision.ts",
    find: "{ version, declaration }: PlannedModule): number {\n  return declaration === DECLARATIONS[version - 1]",
    replace: "{ id, version }: PlannedModule): number {\n  return id === 25",
    what: "An application with the module's id raises the revision.",
    test: TEST,
  },
  {
    name: "modules-start-under-the-old-revision",
    rule: "RV2",
    file: ACTIVATION,
    find: "  tree.takeRevisionOf(modules);\n",
    replace: "",
    what: "Handlers keep the changes from before a raise, until their node restarts.",
    test: TEST,
  },
  {
    name: "dropped-plan-keeps-its-revision",
    rule: "RV2",
    file: ACTIVATION,
    find: "    forgetEarly();\n",
    replace: "    forgetEarly();\n    tree.takeRevisionOf(modules);\n",
    what: "The changes of a dropped plan stay in force, until the node restarts.",
    test: TEST,
  },
  {
    name: "shard-matches-under-its-last-revision",
    rule: "RV2",
    file: "modules/markets/state/shards/server.ts",
    find: "    this.#chain.revision = request.revision;\n",
    replace: "",
    what: "A shard learns of a raise only with its next order.",
    test: "modules/revision/test/shards.test.ts",
  },
  {
    name: "voters-ask-the-present-revision",
    rule: "RV3",
    file: "ledger/block_executor.ts",
    find: "changesOf(revisionAt(state.tree.step, height))",
    replace: "state.changes",
    what: "A voter that has executed a raise applies it to headers from before.",
    test: TEST,
  },
  {
    name: "repeated-revision-takes-a-new-height",
    rule: "RV4",
    file: ACTIVATION,
    find: "=== step.revision ? step.fromHeight : undefined",
    replace: "=== step.revision ? undefined : undefined",
    what: "A plan that repeats the entry moves the height of the raise.",
    scenario: "modules_revision",
  },
  {
    name: "revision-skips-a-step",
    rule: "RV4",
    file: STEP,
    find: "next.revision !== active.revision + 1",
    replace: "next.revision < active.revision",
    what: "A plan raises the revision by two, so the height no longer tells what held before.",
    test: TEST,
  },
  {
    name: "raises-follow-too-closely",
    rule: "RV4",
    file: STEP,
    find: "active.fromHeight + RAISE_HEIGHTS_APART;",
    replace: "active.fromHeight + 1;",
    what: "Two raises lie within the heights that headers can still name.",
    test: TEST,
  },
];
