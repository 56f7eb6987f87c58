/** Tables for busy keys on real threads, with the real arithmetic. */

import { setTimeout as pause } from "node:timers/promises";
import t, { type Test } from "tap";
import { createEd25519Signer, ed25519PublicKeyOf, verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import {
  createSignatureWorkers,
  SIGNATURE_WORKER_FILE,
  type SignatureWorkerEvent,
  type SignatureWorkersOptions,
} from "../../../node/ingress/signature_workers.ts";
import type { TableState } from "../../../node/ingress/table_state.ts";
import type { SignatureCheck } from "../../../types/application.ts";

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
    new Promise((resolve) => void workers.verify(checks, (verdicts) => resolve(verdicts.map(({ isValid }) => isValid))));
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

t.test("ET5: a thread whose tables compute a wrong k, right verdicts, one report and no more tables", async (t) => {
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
