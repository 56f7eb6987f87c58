/** Planted bugs in shared signature checks (SP11). */

import type { Mutant } from "./mutant.ts";

const ATTESTATIONS = "engine/mempool/attestations.ts";

export const SHARED_CHECK_MUTANTS: readonly Mutant[] = [
  {
    name: "author-attests-twice",
    rule: "SP11",
    class: "pool",
    file: ATTESTATIONS,
    find: "validator !== author && ids.has(id)",
    replace: "ids.has(id)",
    what: "An author that also sends an attestation of its own batch counts twice, so one validator of four can forge.",
    needs: "A Byzantine author that forges and attests, and validators that do not sample its batch.",
    scenario: "lying_author",
  },
  {
    name: "attested-outlasts-its-epoch",
    rule: "SP11",
    class: "epochs",
    file: "engine/replica/epochs/epoch_flow.ts",
    find: "  forgetAttested(context);\n",
    replace: "",
    what: "A forgery that retired validators attested to a node that was behind is proposed and voted for in the next epoch.",
    test: "test/engine/replica/epochs/attested.test.ts",
  },
];
