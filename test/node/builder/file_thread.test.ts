/** BF5, BF6: a user's file on its real thread. What it does depends on the number of pending transactions. */

import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { createFailureLog } from "../../../node/builder/failure_log.ts";
import { checkBuilderFile, openBuilderFile } from "../../../node/builder/file_thread.ts";
import { Height } from "../../../types/ids.ts";
import { createFileFixture, MAKER, TRADER } from "../../engine/builder/file_fixture.ts";
import { transfer } from "../../ledger/ledger_fixture.ts";

t.setTimeout(120_000);

const directory = mkdtempSync(join(tmpdir(), "sealstone-builder-"));
t.teardown(() => rmSync(directory, { recursive: true, force: true }));

function write(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const SOURCE = `export const builder = {
  name: "moody",
  build(block) {
    const count = block.transactions.length;
    if (count === 1) throw new Error("out of ideas");
    while (count === 2);
    while (count === 3) block.simulate(block.pack());
    return { ...block.pack(), bid: (block.previous?.value ?? 0n) + 1n };
  },
};`;

t.test("BF5, BF6: a file that throws or loops loses that bid, the ledger is intact, and the file bids again", async (t) => {
  const file = openBuilderFile(write("moody.mjs", SOURCE), { waitsForReload: true, timeoutMs: 1_500 });
  t.teardown(file.close);
  const fixture = createFileFixture(file);
  const pending = fixture.pending(...[1n, 2n, 3n, 4n].map((amount) => [MAKER, transfer(TRADER, amount)] as const));
  const bids = [1, 4, 2, 3, 4].map((count, round) => fixture.consider(pending.slice(0, count), { afterMs: 100_000 * round }));
  t.same(
    bids.map((offered) => offered?.bid.tailCount),
    [undefined, 4, undefined, undefined, 4],
  );
  t.match(fixture.failures, [
    { kind: "threw", message: /out of ideas\n.*moody\.mjs:5/ },
    { kind: "timedOut", message: "build() did not return within 1500 ms" },
    { kind: "timedOut", count: 3 },
  ]);
  const last = bids.at(-1);
  t.same(last && fixture.execute(last, pending).receipts.map(({ code }) => code), [0, 0, 0, 0]);
});

t.test("BF6, TH13: a loop that has timed out stops running, also on Deno", async (t) => {
  const beats = join(directory, "beats");
  const source = `import { appendFileSync } from "node:fs";
    export const builder = { name: "endless", build() { for (;;) appendFileSync(${JSON.stringify(beats)}, "."); } };`;
  const file = openBuilderFile(write("endless.mjs", source), { waitsForReload: true, timeoutMs: 1_500 });
  t.teardown(file.close);
  const fixture = createFileFixture(file);
  fixture.consider(fixture.pending([MAKER, transfer(TRADER, 1n)]));
  t.match(fixture.failures, [{ kind: "timedOut" }]);
  let growth = 1;
  for (let looks = 0; looks < 40 && growth > 0; looks++) {
    const { size } = statSync(beats);
    await sleep(500);
    growth = statSync(beats).size - size;
  }
  t.equal(growth, 0);
});

t.test("BF7: a file that is no builder is refused with the reason", async (t) => {
  for (const [file, message] of [
    [join(directory, "missing.ts"), /there is no such file/],
    [write("builder.json", "{}"), /expected a file that ends in \.ts/],
    [write("empty.mjs", "export const other = 1;"), /it exports no builder/],
    [write("broken.mjs", 'throw new Error("at the top");'), /it does not load:\nError: at the top/],
  ] as const)
    t.throws(() => checkBuilderFile(file), { code: "usage", message });
});

t.test("BF5: each kind of failure gets one line of the log a second", async (t) => {
  const lines: unknown[] = [];
  let nowMs = 0;
  const note = createFailureLog({ warn: (fields: unknown) => void lines.push(fields) }, () => nowMs);
  for (const [index, [atMs, kind]] of (
    [
      [0, "threw"],
      [1, "invalidBlock"],
      [999, "threw"],
      [1_000, "threw"],
    ] as const
  ).entries()) {
    nowMs = atMs;
    note({ kind, message: "because", height: Height.of(3), count: index + 1 });
  }
  t.match(lines, [{ code: "builderFileFailed", count: 1, why: "because" }, { count: 2 }, { count: 4 }]);
});
