/** Blocks that are read for the history of accounts. */

import t from "tap";
import { FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { Height } from "../../types/ids.ts";
import { IDENTITY, scriptedSaves } from "./fixtures.ts";

const limits = { blockSegmentBytesMax: 1_500, framesPerLazySync: 4 };
const open = (disk: FaultyDisk) => openFileStore({ directory: "/data", identity: IDENTITY, limits, files: disk.files(), verify: "tail" });

t.test("I8: blockAt: what was read for the index is never shown untested, and an earlier process's block is tested", async (t) => {
  const disk = new FaultyDisk();
  const store = await open(disk);
  for (const save of scriptedSaves(8)) await store.save(save);
  t.same(
    store.blockAt(Height.of(1), { isForIndex: true })?.transactions,
    scriptedSaves(1).flatMap(({ blocks }) => blocks)[0]?.block.transactions,
  );
  disk
    .files()
    .open("/data/blocks-00000001.log")
    .writeAt(Uint8Array.of(1, 2, 3), 200);
  t.throws(() => store.blockAt(Height.of(1)), { code: "corrupt" });
  await store.close();
  const later = await open(new FaultyDisk(disk.image()));
  t.throws(() => later.blockAt(Height.of(1), { isForIndex: true }), { code: "corrupt" });
  await later.close();
});
