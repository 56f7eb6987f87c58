/** `sealstone upgrade` on a terminal. */

import t from "tap";
import { upgradesText } from "../../cli/upgrade_text.ts";

t.test("upgradesText: a proposal shows every parameter, its hash, and who has not signed", async (t) => {
  const chain = { height: 40, nextSequence: 2, modules: [], plan: null, lastPlan: { name: "first", height: 30, isApplied: false } };
  const proposal = {
    name: "names",
    sequence: 2,
    height: 900,
    planHash: "ab12",
    modules: [{ id: 64, name: null, version: 1, parameters: { price: 5n, limits: { length: 8 } } }],
    signatures: { signedWeight: 2, neededWeight: 3, missing: ["cd34"] },
    result: "planQuorum",
    advice: "Collect more signatures.",
  };
  t.same(upgradesText(chain as never, proposal).split("\n"), [
    "The chain is at height 40. The next plan needs sequence 2.",
    "Activated by plans: none.",
    'The last plan, "first" for height 30, could not be applied, and was dropped.',
    "This node has no record of the reason. Ask one that executed that block with this release, or see the log.",
    "",
    "No plan is pending.",
    "",
    'In the files: Plan "names" (sequence 2) activates at height 900:',
    "  module 64, version 1",
    "    parameters:",
    "      price: 5",
    "      limits:",
    "        length: 8",
    "Plan hash: ab12",
    "The signatures have weight 2, and a quorum needs 3.",
    "  not signed by cd34",
    "The chain would refuse it (planQuorum). Collect more signatures.",
  ]);
});
