/** A store on a disk that is slow, full or failing by order. */

import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import t, { type Test } from "tap";
import { fullDiskOf } from "../../../storage/files/full_disk.ts";
import { createFaultyDisk } from "../../../testnet/disk/faulty_disk.ts";
import type { CountingFeed, FaultInForce, InsideFault } from "../../../testnet/faults/in_force.ts";
import { EMPTY, IDENTITY, scriptedSaves, votedRecord } from "../../storage/fixtures.ts";

async function openFaulty(t: Test) {
  const directory = await mkdtemp(join(tmpdir(), "ss-disk-"));
  let notify: (faults: readonly FaultInForce[]) => void = () => undefined;
  const counted: number[] = [];
  const feed: CountingFeed = {
    countEffect: (id) => void counted.push(id),
    follow(onFaults) {
      notify = onFaults;
      onFaults([]);
    },
  };
  const open = createFaultyDisk(feed, { self: 1, directory });
  const store = await open({ directory: join(directory, "data"), identity: IDENTITY } as Parameters<typeof open>[0]);
  t.teardown(async () => {
    await store.close();
    await rm(directory, { recursive: true, force: true });
  });
  const [first, second, third] = scriptedSaves(3);
  if (first === undefined || second === undefined || third === undefined) throw new Error("three heights make three saves");
  const setFault = (...actions: readonly InsideFault[]): void => notify(actions.map((action, id) => ({ id, action })));
  return { store, setFault, counted, saves: [first, second, third] as const };
}

t.test("createFaultyDisk: full, a save fails as on a full disk, and there is room again when the fault is over", async (t) => {
  const { store, setFault, counted, saves } = await openFaulty(t);
  setFault({ type: "diskFull", validator: 2 });
  await store.save(saves[0]);
  setFault({ type: "diskFull", validator: 1 });
  const error: unknown = await store.save(saves[1]).catch((failure: unknown) => failure);
  const full = fullDiskOf(error);
  t.match(full, { isWorthWaiting: true });
  t.same(counted, [0], "CF1: only the refused write counts");
  const room = dirname(full?.path ?? "");
  t.notOk(existsSync(room), "nobody can write there");
  setFault();
  t.ok(existsSync(room));
});

t.test("createFaultyDisk: an I/O error fails one read or each, and after a failed sync the store takes nothing more (V14)", async (t) => {
  const { store, setFault, counted, saves } = await openFaulty(t);
  const error = { type: "diskError", validator: 1, operation: "read", once: true, reboot: false };
  for (const save of saves.slice(0, 2)) await store.save(save);
  const read = () => store.blockByHash(saves[0].blocks[0].blockHash);
  setFault({ ...error, validator: 2 }, error);
  t.throws(read, { code: "readFailed" });
  setFault({ ...error, once: false });
  for (const _ of [1, 2]) t.throws(read, { code: "readFailed" });
  setFault({ ...error, operation: "sync" });
  t.ok(read());
  const signed = { ...EMPTY, records: [votedRecord(50)] };
  await t.rejects(store.save(signed), { code: "writeFailed", message: /not acknowledged.*EIO.*journal-0+1\.log.*"Disk errors"/ });
  await t.rejects(store.save(signed), { code: "stopped" });
  t.same(counted, [1, 0, 0, 0]);
});

t.test("createFaultyDisk: slow, each save takes its time", async (t) => {
  const { store, setFault, counted, saves } = await openFaulty(t);
  setFault({ type: "slowDisk", validator: 1, syncMs: [80, 90] });
  const startedMs = performance.now();
  await store.save(saves[0]);
  await store.save(saves[1]);
  t.ok(performance.now() - startedMs >= 160);
  t.same(counted, [0, 0], "CF1: each slowed write counts");
});
