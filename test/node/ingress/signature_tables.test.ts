/** Tables for busy keys on real threads, with the real arithmetic. */

import { setTimeout as pause } from "node:timers/promises";
import t, { type Test } from "tap";
import { createEd25519Signer, ed25519PublicKeyOf, verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { TABLE_MESSAGE_BYTES_MAX } from "../../../crypto/ed25519_tables/key_tables.ts";
import { RING_SLOTS, SLOT_CHECKS_MAX } from "../../../node/ingress/signature_ring.ts";
import { createSignatureWorkers, SIGNATURE_WORKER_FILE, type SignatureWorkersOptions } from "../../../node/ingress/signature_workers.ts";
import type { TableState } from "../../../node/ingress/table_state.ts";
import type { SignatureWorkerEvent } from "../../../node/ingress/verifiers.ts";
import type { SignatureCheck } from "../../../types/application.ts";
import { createPrng } from "../../support/prng.ts";

const WRONG_WORKER_FILE = new URL("../../support/wrong_table_worker.ts", import.meta.url);

function signedBy(key: number, length: number): SignatureCheck[] {
  const seed = new Uint8Array(32).fill(key);
  const [publicKey, sign] = [ed25519PublicKeyOf(seed), createEd25519Signer(seed)];
  return Array.from({ length }, (_, index) => Uint8Array.of(index)).map((message) => ({ publicKey, message, signature: sign(message) }));
}

function start(t: Test, change: Partial<SignatureWorkersOptions>) {
  const events: SignatureWorkerEvent[] = [];
  const workers = createSignatureWorkers({
    count: 1,
    hasTables: true,
    checksMax: 10_000,
    bytesMax: 10_000_000,
    batchDeadlineMs: 60_000,
    verifyEd25519,
    checkSeal: undefined,
    workerFile: SIGNATURE_WORKER_FILE,
    onEvent: (event) => events.push(event),
    ...change,
  });
  t.teardown(() => workers.stop());
  const verdictsOf = (checks: readonly SignatureCheck[]): Promise<boolean[]> =>
    new Promise((resolve) => void workers.verify(checks, (results) => resolve(results.map(({ isValid }) => isValid))));
  async function repeat(checks: readonly SignatureCheck[], isDone: () => boolean): Promise<void> {
    for (; !isDone(); await pause(20)) if ((await verdictsOf(checks)).includes(false)) throw new Error("a valid signature was refused");
  }
  return { workers, events, verdictsOf, repeat, tables: workers.tables as TableState };
}

t.test("ET4: two threads, each busy key gets one table at its owner, and jobs end in their order", async (t) => {
  const { events, verdictsOf, repeat, tables } = start(t, { count: 2 });
  const candidates = Array.from({ length: 40 }, (_, key) => signedBy(key, 1)[0] as SignatureCheck);
  const keyOf = (owner: number): number => candidates.findIndex(({ publicKey }) => tables.ownerOf(publicKey) === owner);
  const [first, second] = [signedBy(keyOf(0), 16), signedBy(keyOf(1), 16)];
  await repeat([...first, ...second], () => tables.tableCount === 2);

  const before = tables.total("checks");
  const ended: string[] = [];
  const long = verdictsOf(Array.from({ length: 32 }, () => first).flat()).then(() => ended.push("long"));
  await Promise.all([long, verdictsOf(second).then(() => ended.push("short"))]);
  t.same(ended, ["long", "short"]);
  t.equal(tables.total("checks") - before, 33 * 16, "every check reached its key's table");

  const mixed = [...first, ...second].map((check, index) => (index % 5 === 0 ? { ...check, message: Uint8Array.of(99) } : check));
  t.same(
    await verdictsOf(mixed),
    mixed.map((_, index) => index % 5 !== 0),
  );
  t.same([tables.total("builds"), tables.total("differences"), events.map(({ code }) => code)], [2, 0, ["started", "started"]]);
});

t.test(
  "ET4: jobs of mixed keys, sizes and forgeries that overflow slots and an owner's ring, each check gets its own result",
  async (t) => {
    const { verdictsOf, repeat, tables } = start(t, { count: 2 });
    const random = createPrng(1);
    const byKey = Array.from({ length: 40 }, (_, key) => signedBy(key, 1)[0] as SignatureCheck);
    const keys = [0, 1].map((owner) => byKey.findIndex(({ publicKey }) => tables.ownerOf(publicKey) === owner));
    await repeat(
      keys.flatMap((key) => signedBy(key, 16)),
      () => tables.tableCount === 2,
    );
    const [rare, frequent] = keys.map((key) => {
      const sign = createEd25519Signer(new Uint8Array(32).fill(key));
      const messages = [0, 1, TABLE_MESSAGE_BYTES_MAX, TABLE_MESSAGE_BYTES_MAX + 1, 3 * TABLE_MESSAGE_BYTES_MAX].map(random.bytes);
      return messages.map((message) => ({ ...(byKey[key] as SignatureCheck), message, signature: sign(message) }));
    }) as [SignatureCheck[], SignatureCheck[]];
    const expected = Array.from({ length: 31 }, (_, job) => Array.from({ length: 1 + 5 * job }, () => random.below(10) > 0));
    const checkOf = (isValid: boolean): SignatureCheck => {
      const check = (random.below(5) === 0 ? rare : frequent)[random.below(rare.length)] as SignatureCheck;
      return isValid ? check : { ...check, message: Uint8Array.of(1, 2) };
    };
    t.same(await Promise.all(expected.map((job) => verdictsOf(job.map(checkOf)))), expected);
    t.equal(tables.total("differences"), 0);
  },
);

t.test("V11: a caller polls while it gets its results, the next job of its slot still gets its own", async (t) => {
  const { workers, events, verdictsOf, repeat } = start(t, {});
  const [good] = signedBy(1, 1) as [SignatureCheck];
  const forged = { ...good, signature: new Uint8Array(64) };
  const copies = (check: SignatureCheck, length: number): SignatureCheck[] => Array.from({ length }, () => check);
  await repeat(copies(good, 8), () => events.length > 0);
  // The first slot holds two jobs. The third job fills the ring, and its end takes that slot again.
  workers.verify([good], () => {
    workers.poll();
    // This gives the thread time to overwrite the slot. The results must not depend on whether it does.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  });
  const second = verdictsOf(copies(forged, SLOT_CHECKS_MAX - 1));
  const third = verdictsOf([...copies(forged, (RING_SLOTS - 1) * SLOT_CHECKS_MAX), ...copies(good, SLOT_CHECKS_MAX)]);
  const acceptedCounts = (await Promise.all([second, third])).map((results) => results.filter(Boolean).length);
  t.same([acceptedCounts, events.map(({ code }) => code)], [[0, SLOT_CHECKS_MAX], ["started"]]);
});

t.test("ET5: a thread whose tables compute a wrong k, right results, one report and no more tables", async (t) => {
  const { events, verdictsOf, repeat, tables } = start(t, { workerFile: WRONG_WORKER_FILE });
  const checks = signedBy(1, 32);
  await repeat(checks, () => events.length > 1);
  const checkCount = tables.total("checks");
  t.notOk((await verdictsOf(checks)).includes(false));
  t.match(events, [{ code: "started" }, { code: "tablesOff", detail: /they refused a signature and libsodium did not/ }]);
  t.same([tables.total("differences"), tables.total("checks"), tables.tableCount], [1, checkCount, 0]);
});

t.test("createSignatureWorkers: tables turned off, or no thread, no tables", async (t) => {
  for (const change of [{ hasTables: false }, { count: 0 }]) t.equal(start(t, change).workers.tables, undefined);
});
