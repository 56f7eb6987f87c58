/** Mistyped names. */

import t from "tap";
import { meantHint } from "../../types/near.ts";

const NAMES = ["status", "stop", "stall", "kill", "partition", "half_open", "halves"];

t.test("meantHint: names that come near, by slips or by their beginning; nothing where nobody can tell", async (t) => {
  const hints: readonly (readonly [string, string])[] = [
    ["stats", ' (did you mean "status"?)'],
    ["partitoin", ' (did you mean "partition"?)'],
    ["klil", ' (did you mean "kill"?)'],
    ["halfs", ' (did you mean "halves"?)'],
    ["part", ' (did you mean "partition"?)'],
    ["half", ' (did you mean "half_open"?)'],
    ["hal", ' (did you mean "half_open" or "halves"?)'],
    ["null", ""],
    ["4", ""],
    ["", ""],
  ];
  for (const [typed, hint] of hints) t.equal(meantHint(typed, NAMES), hint, typed);
});
