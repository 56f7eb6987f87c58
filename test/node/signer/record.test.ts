/** The signer's record on disk: crashes at each write, damage, and old copies. */

import { createHash } from "node:crypto";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { RecordFile, readRecord } from "../../../node/signer/record.ts";
import { hookFiles, trackFiles } from "../../../storage/files/files.ts";
import { createRealFiles } from "../../../storage/files/real_files.ts";
import { emptySafetyRecord } from "../../../types/votes/safety_record.ts";
import { boundaryOf, CHAIN_ID, certified, freshState, GENESIS, holding, OWN, STORE, setOf } from "../../engine/signer/fixture.ts";

const RECORD = {
  chainId: CHAIN_ID,
  genesis: GENESIS,
  validatorKey: OWN.ed25519PublicKey,
  token: STORE,
  phase: "active",
  exportMark: "",
  state: freshState(),
};
const STRICT = { acceptMissingCounter: false };
const givenUp = (view: number, epoch = 0) => ({ type: "record", record: { ...emptySafetyRecord(epoch, view), hasTimedOut: true } });

/** A record with the entries of views 1 to 3. */
function placeOf(t) {
  const base = mkdtempSync(join(tmpdir(), "sealstone-record-"));
  t.teardown(() => rmSync(base, { recursive: true }));
  const place = { files: createRealFiles(), folder: join(base, "signer"), counterFile: join(base, "counter") };
  const file = RecordFile.create(place, RECORD);
  for (const view of [1, 2, 3]) file.save([givenUp(view)]);
  file.close();
  return { ...place, base, journal: join(place.folder, "record", "journal") };
}

const viewsOf = (place) => readRecord(place).record.state.records.map(({ view }) => view);

t.test("RS3, RS5: all of the state is read back, within an epoch and across its end", async (t) => {
  const place = placeOf(t);
  const file = RecordFile.open(place, STRICT);
  const signer = holding();
  for (const proof of [certified("commit", 258), boundaryOf(GENESIS, setOf(1), 260), certified("timeout", 261, setOf(1))]) {
    signer.show(proof);
    const { position } = signer.state;
    file.save([{ type: "position", position }, givenUp(position.anchor + 1, position.validators.set.epoch)]);
    t.same(readRecord(place).record, file.record);
  }
  file.close();
  t.same(viewsOf(place), [261, 262]);
});

t.test("RS3: a save syncs the journal before it writes a counter, and a crash at any write loses nothing that was saved", async (t) => {
  const place = placeOf(t);
  const saved = [1, 2, 3];
  let labels = [];
  for (let crashAt = 0; saved.length === 3; crashAt += 1) {
    labels = [];
    const hook = (ordinal: number, label: string) => {
      if (ordinal >= crashAt) throw new Error("crash");
      if (label.startsWith("after")) labels.push(label);
    };
    const { files, closeAll } = trackFiles(hookFiles(place.files, hook));
    try {
      RecordFile.open({ ...place, files }, STRICT).save([givenUp(4)]);
      saved.push(4);
    } catch (error) {
      if (error.message !== "crash") throw error;
    }
    closeAll();
    t.same(viewsOf(place).slice(0, saved.length), saved);
  }
  t.same(labels.slice(-4), ["after write journal", "after sync journal", "after write counter", "after write counter"]);
  t.ok(labels.slice(0, -4).includes("after sync journal"), "what an earlier process left unsynced is synced at the start");
});

t.test("RS5: the journal's bytes are those of its first format, which signers have on disk", async (t) => {
  t.equal(
    createHash("sha256")
      .update(readFileSync(placeOf(t).journal))
      .digest("hex"),
    "9f2b890766db52a9b6be8ca15898160362829a2be0486ac4db09e0cb551b758c",
  );
});

t.test("RS5: a torn last entry is dropped only if it was never counted, and other damage is refused", async (t) => {
  const place = placeOf(t);
  const intact = readFileSync(place.journal);
  const last = intact.lastIndexOf("SLS1");
  const damage = (at: number) => writeFileSync(place.journal, intact.with(at, intact[at] ^ 1));
  for (const at of [0, 40, last - 1]) {
    damage(at);
    t.throws(() => readRecord(place), { code: "safety", message: /is damaged/ });
  }
  damage(last + 20);
  t.throws(() => RecordFile.open(place, { acceptMissingCounter: true }), {
    code: "safety",
    message: /counts 4 writes and the record has 3/,
  });
  const torn = Buffer.from(intact);
  intact.copy(torn, 2 * last - intact.lastIndexOf("SLS1", last - 1), last, last + 30);
  writeFileSync(place.journal, torn);
  RecordFile.open(place, STRICT).close();
  t.same(viewsOf(place), [1, 2, 3]);
  rmSync(place.journal);
  t.throws(() => RecordFile.open(place, STRICT), { code: "safety", message: /is missing.*signer reset/ });
});

t.test("RS5: the counter file shows an old copy of the folder, and another record", async (t) => {
  const place = placeOf(t);
  const copy = { ...place, folder: join(place.base, "copy") };
  cpSync(place.folder, copy.folder, { recursive: true });
  const file = RecordFile.open(place, STRICT);
  file.save([givenUp(4)]);
  file.close();
  t.throws(() => RecordFile.open(copy, STRICT), { code: "safety", message: /an old copy/ });
  rmSync(place.counterFile);
  t.throws(() => RecordFile.open(copy, STRICT), { code: "safety", message: /is missing.*--accept-missing-counter/ });
  RecordFile.create(copy, { ...RECORD, token: "33".repeat(16) }).close();
  t.throws(() => RecordFile.open(place, STRICT), { code: "safety", message: /another record/ });
  rmSync(place.counterFile);
  RecordFile.open(place, { acceptMissingCounter: true }).close();
  t.doesNotThrow(() => RecordFile.open(place, STRICT).close());
});
