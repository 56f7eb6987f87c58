/** Planted bugs in the startup double-sign check, and in persisting that a validator stopped signing (R16, R17). */

import type { Mutant } from "./mutant.ts";

export const DOUBLE_SIGN_CHECK_MUTANTS: readonly Mutant[] = [
  {
    name: "signs-before-it-has-heard",
    rule: "R16",
    class: "persistence",
    file: "consensus/double_sign_check.ts",
    find: "    if (!isQuorum(weightOf(machine, [self, ...doubleSignCheck.responses.keys()]), options.validators.totalWeight)) return;\n",
    replace: "",
    what: "A validator signs as soon as it has started, without waiting for its startup double-sign check.",
    scenario: "heard_by_too_few",
  },
  {
    name: "hears-itself-twice",
    rule: "R16",
    class: "quorum",
    file: "consensus/double_sign_check.ts",
    find: "weightOf(machine, [self, ...doubleSignCheck.responses.keys()])",
    replace: "weightOf(machine, [self, self, ...doubleSignCheck.responses.keys()])",
    what: "A validator counts itself twice towards the quorum of its startup double-sign check.",
    scenario: "heard_by_too_few",
  },
  {
    name: "stop-forgotten-in-restart",
    rule: "R17",
    class: "persistence",
    file: "engine/replica/blocks/recovery.ts",
    find: "      stop: source.stop,\n",
    replace: "      stop: undefined,\n",
    what: "A validator that had stopped signing begins again with its next start.",
    needs: "An old copy of a store, and a restart when the chain is final beyond what it lacks.",
    scenario: "old_copy_stays_stopped",
  },
];
