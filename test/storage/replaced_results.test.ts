/** Results that nobody certified, and that came out otherwise when a start executed their blocks again. */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import t, { type Test } from "tap";
import { openFileStore } from "../../storage/file_store.ts";
import { createMemoryStore } from "../../storage/memory_store.ts";
import { Height } from "../../types/ids.ts";
import { blockHashOf, describeStore, IDENTITY, operationOf, scriptedSaves, snapshotOf } from "./fixtures.ts";

/** The bundle of height 6 loses its first transaction to height 7. That of height 8 takes one of its block, which was refused there. */
function bundleOf(height: number) {
  const [first, second] = operationOf(6).bundleReceipts;
  return { 6: [second], 7: [first], 8: [operationOf(8).receipts.at(1)] }[height];
}

t.test(
  "replaceOperations, I10: wherever the process ends meanwhile, a restart finds all of the old results or all of the new ones",
  async (t) => {
    const saves = scriptedSaves(10);
    const next = saves.findIndex(({ blocks }) => blocks.some(({ block }) => block.header.height === 9));
    const replaced = [6, 7, 8].map((height) => ({
      ...operationOf(height),
      stateRoot: operationOf(height + 90).stateRoot,
      bundleReceipts: bundleOf(height),
    }));
    const twin = createMemoryStore({ identity: IDENTITY });
    for (const save of saves.slice(0, next)) twin.saveNow(save);
    const old = describeStore(twin, 8);
    await twin.replaceOperations(replaced);
    const results = { old, new: describeStore(twin, 8) };
    t.not(results.new, old);
    const before = path.join(temporary(t), "before");
    const first = await openFileStore({ identity: IDENTITY, directory: before });
    for (const save of saves.slice(0, next)) await first.save(save);
    for (const height of [4, 8]) await first.saveSnapshot(snapshotOf(height));
    await first.close();
    const seen = new Set<string>();
    for (let left = 0; !seen.has("whole"); left++) {
      const directory = temporary(t);
      fs.cpSync(before, directory, { recursive: true });
      let callsLeft = Number.POSITIVE_INFINITY;
      const onDurableWrite = (): void => {
        if (callsLeft-- <= 0) throw new Error("the process ends");
      };
      const store = await openFileStore({ identity: IDENTITY, directory, onDurableWrite });
      callsLeft = left;
      await store.replaceOperations(replaced).then(
        () => seen.add("whole"),
        () => undefined,
      );
      if (seen.has("whole")) t.equal(describeStore(store, 8), results.new, "also before a restart");
      await store.close().catch(() => undefined);
      for (const harm of ["nothing", "index"]) {
        if (harm === "index") for (const name of fs.readdirSync(directory)) if (/^index/.test(name)) fs.rmSync(path.join(directory, name));
        const again = await openFileStore({ identity: IDENTITY, directory });
        const found = Object.entries(results).find(([, text]) => text === describeStore(again, 8))?.[0];
        t.ok(found, `${left} writes, then without ${harm}`);
        t.equal(again.recovered.snapshot?.height, found === "new" ? 4 : 8, "a snapshot of what was replaced is set aside");
        if (harm === "index") seen.add(found ?? "");
        if (harm === "index" && found === "new") {
          for (const save of saves.slice(next)) await again.save(save);
          t.same(again.operation(Height.of(9)), operationOf(9));
        }
        await again.close();
      }
    }
    t.ok(seen.has("old") && seen.has("new"));
  },
);

t.test("replaceOperations: not the last ones, or of other blocks, is refused by store and twin", async (t) => {
  for (const either of [await openFileStore({ identity: IDENTITY, directory: temporary(t) }), createMemoryStore({ identity: IDENTITY })]) {
    for (const save of scriptedSaves(4)) await either.save(save);
    for (const entry of [operationOf(3), { ...operationOf(4), blockHash: blockHashOf(3) }])
      await t.rejects(either.replaceOperations([entry]), { code: "invalidCall", message: /cannot replace/ });
    await either.close();
  }
});

function temporary(t: Test): string {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-storage-"));
  t.teardown(() => fs.rmSync(directory, { recursive: true, force: true }));
  return directory;
}
