/** Up to release 0.6.0, a journal held the validator's decryption shares. */

import t from "tap";
import { FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { decodeFrame, frameHeader } from "../../storage/logs/frame.ts";
import { decodeJournalFrame, encodeJournalFrame } from "../../storage/logs/journal_codec.ts";
import { concatBytes } from "../../types/bytes.ts";
import { describeRecovered, EMPTY, IDENTITY, sharesOf, votedRecord } from "./fixtures.ts";

const JOURNAL = "/data/journal-00000001.log";
const open = (disk: FaultyDisk) => openFileStore({ directory: "/data", identity: IDENTITY, files: disk.files() });

t.test("SL4: a journal with shares opens, with all else that its frames hold, and takes further saves", async (t) => {
  const disk = new FaultyDisk();
  const store = await open(disk);
  const before = disk.image().get(JOURNAL).slice();
  await store.save({ ...EMPTY, records: [votedRecord(1)] });
  const frame = decodeFrame(disk.image().get(JOURNAL).subarray(before.length));
  const saved = decodeJournalFrame(frame.payload);
  const payload = encodeJournalFrame({ ...saved, change: { ...saved.change, shares: [sharesOf(1), sharesOf(2)] } });
  const journal = concatBytes([before, frameHeader({ ...frame, parts: [payload] }), payload]);

  const oldDisk = new FaultyDisk(new Map(disk.image()).set(JOURNAL, journal));
  const old = await open(oldDisk);
  t.equal(describeRecovered(old.recovered), describeRecovered((await open(disk.crash("kill"))).recovered));
  await old.save({ ...EMPTY, records: [votedRecord(2)] });
  t.same((await open(oldDisk.crash("powerLost"))).recovered.records, [votedRecord(1), votedRecord(2)]);
});
