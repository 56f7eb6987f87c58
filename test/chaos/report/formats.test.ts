/** JUnit and escaping: markup that no text of a run can break. */

import t from "tap";
import type { Violation } from "../../../chaos/checks/checker.ts";
import { escapeMarkup, scriptJson } from "../../../chaos/report/escape.ts";
import { renderJunit } from "../../../chaos/report/junit.ts";
import { checkOf, verdictOf, withViolations } from "../../../chaos/verdict/verdict.ts";

t.test("escapeMarkup: markup and control characters, harmless; other text, the same", async (t) => {
  t.equal(escapeMarkup(`<a href="x" class='y'>&</a>`), "&lt;a href=&quot;x&quot; class=&#39;y&#39;&gt;&amp;&lt;/a&gt;");
  t.equal(escapeMarkup("a\u0000b\u001bc\ufffe"), "a\ufffdb\ufffdc\ufffd");
  t.equal(escapeMarkup("line\n\ttab Größe 🜚"), "line\n\ttab Größe 🜚");
});

t.test("scriptJson: any text, reads back the same and cannot end its element", async (t) => {
  const value = { text: "</script><!-- & \u2028 \u2029", list: [1, "ok"] };
  const json = scriptJson(value);
  t.notMatch(json, /[<>&\u2028\u2029]/);
  t.same(JSON.parse(json), value);
});

const HELD = checkOf({ name: "agreement", count: 3, unit: "final blocks" });
const KILL = { path: "faults[0]", fault: "kill V1", count: 1, unit: "kills", isOptional: false };

t.test("VD2: renderJunit: an inconclusive run is an error, or skipped where that is allowed", async (t) => {
  const cases = [{ name: "s", seconds: 1, verdict: verdictOf({ checks: [HELD], faults: [{ ...KILL, count: 0 }] }) }];
  t.match(
    renderJunit(cases),
    /failures="0" errors="1" skipped="0"[\s\S]*<error message="inconclusive: faults\[0\] \(kill V1\) had no effect/,
  );
  t.match(renderJunit(cases, "chaos", { allowsInconclusive: true }), /errors="0" skipped="1"[\s\S]*<skipped message="inconclusive: /);
});

t.test("renderJunit: passed and failed cases, counted and escaped", async (t) => {
  const violation: Violation = {
    invariant: "agreement",
    kind: "safety",
    atUs: 1_500_000,
    validators: [0, 2],
    detail: 'two blocks at height 3: "<a>" & "<b>"',
  };
  const xml = renderJunit([
    { name: "seed 1", seconds: 1.5, verdict: verdictOf({ checks: [HELD], faults: [KILL] }) },
    {
      name: "seed <2>",
      seconds: 0.25,
      verdict: verdictOf({ checks: withViolations([HELD], [violation]), faults: [] }),
      violation,
      notes: ["npm run simulate -- --seed 2"],
    },
  ]);
  t.equal(
    xml,
    `<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="simulator" tests="2" failures="1" errors="0" skipped="0" time="1.750">
    <testcase classname="simulator" name="seed 1" time="1.500">
      <system-out>faults[0]: kill V1 (kills: 1)
agreement: held (final blocks: 3)</system-out>
    </testcase>
    <testcase classname="simulator" name="seed &lt;2&gt;" time="0.250">
      <failure type="safety" message="agreement: two blocks at height 3: &quot;&lt;a&gt;&quot; &amp; &quot;&lt;b&gt;&quot;">two blocks at height 3: &quot;&lt;a&gt;&quot; &amp; &quot;&lt;b&gt;&quot;
At 1.500 s, shown by V0 and V2.
npm run simulate -- --seed 2</failure>
      <system-out>agreement: violated (final blocks: 3)</system-out>
    </testcase>
  </testsuite>
</testsuites>
`,
  );
});
