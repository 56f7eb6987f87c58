/** What the dashboard's console makes of typed words. */

import t from "tap";
import { consoleCommandOf } from "../../../testnet/control/console.ts";

t.test("consoleCommandOf: the words and flags of a terminal, and help", async (t) => {
  t.same(consoleCommandOf(" status ", 4), { type: "status" });
  t.match(consoleCommandOf("restart 2 --resume-signing", 4), { type: "process", act: "restart", resumesSigning: true });
  t.match(consoleCommandOf("delay 0-3 200ms --kind vote", 4), { type: "fault", label: "delay 0-3 200ms (vote)" });
  t.match(consoleCommandOf("help", 4), { type: "help", text: /partition 0,1\/2,3/ });
  t.notMatch(consoleCommandOf("help nonsense", 4), { text: /^ +(up|down|logs)\b/m });
  for (const text of ["help cut", "cut --help", "cut -h"]) t.match(consoleCommandOf(text, 4), { text: /^Usage: sealstone testnet cut/ });
  t.throws(() => consoleCommandOf("down", 4), { code: "usage", message: /only in a terminal/ });
  for (const text of ["", "kill 1 --force", "kill 1 --version", "dance"])
    t.throws(() => consoleCommandOf(text, 4), { code: "usage" }, text);
});
