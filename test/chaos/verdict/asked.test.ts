/** What a run must show to be held. No run is simulated. */

import t from "tap";
import { checksOf } from "../../../chaos/checks/results.ts";
import { createTally } from "../../../chaos/modules/tally.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { DEFAULT_BUILDER, DEFAULT_SEALING } from "../../../chaos/scenario/defaults.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { checkOperations } from "../../../chaos/verdict/operations.ts";

t.test("VD7: sealing and honest builders without a result are gaps in a calm or a long run", async (t) => {
  const base = scenario("asked", { validators: 4 }).build();
  const gapsWith = (change: Partial<Scenario>, count = 0): readonly string[] =>
    checksOf({
      scenario: { ...base, sealing: DEFAULT_SEALING, builders: [DEFAULT_BUILDER], ...change },
      checkers: [],
      polled: ["secrecy", "bids"],
      counter: { countOf: () => count },
      violations: [],
      cutShort: undefined,
    }).flatMap((check) => (check.outcome === "unchecked" && check.isRequired ? check.name : []));
  const byzantine = [{ validator: 0, strategy: "bidCensoring" }] as const;
  t.same(gapsWith({}), ["secrecy", "bids"]);
  t.same(gapsWith({}, 1), []);
  t.same(gapsWith({ byzantine }), []);
  t.same(gapsWith({ byzantine, phases: { ...base.phases, faultsMs: 30_000 } }), ["secrecy", "bids"]);
  t.same(gapsWith({ sealing: { ...DEFAULT_SEALING, perSecond: 1 }, builders: [{ ...DEFAULT_BUILDER, isOptional: true }] }), []);
});

t.test("VD3: an application's block hook that failed counts, whoever has executed the block", async (t) => {
  function outcomeOf(name, abort = undefined) {
    const [module, handler] = name.split(".");
    const tally = createTally();
    tally.addResult("shop.buy", "ok");
    // The text of a throw must not make it pass for an abort.
    tally.addFailure({ module, handler, message: "Error: the order was aborted with care", abort });
    return checkOperations(tally.summary(), ["shop"])[0];
  }
  t.match(outcomeOf("shop.endBlock"), { outcome: "violated", detail: /^shop.endBlock threw/ });
  t.match(outcomeOf("shop.beginBlock", { part: "hook", result: "workExceeded" }), { outcome: "unchecked", isRequired: true });
  t.match([outcomeOf("shop.buy"), outcomeOf("lockers.beginBlock")], [{ outcome: "held" }, { outcome: "held" }]);
});
