/** Fast finality on real processes. */

import t from "tap";
import { runTestnet } from "./run_testnet.ts";

t.setTimeout(180_000);

t.test("FF15: testnet --finality fast: most blocks with transactions are final by their own FC", async (t) => {
  const { exitCode, summary, stderr } = await runTestnet(["--finality", "fast", "--load", "50", "--duration", "3"]);
  t.equal(exitCode, 0, stderr);
  t.match(summary, { finality: "fast", stateRootsEqual: true, transactions: { unfinished: 0 } });
  t.ok((summary.fastShare ?? 0) > 0.5, `fastShare is ${summary.fastShare}`);
  t.match(stderr, /fast finality: \d+\.\d % of the blocks/);
});
