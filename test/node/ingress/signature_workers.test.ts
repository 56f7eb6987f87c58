/** Signature checks on real threads, on threads that die or hang, and on the main thread; the shared ring itself; shares computed ahead. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t, { type Test } from "tap";
import { findRuntime, PROJECT_ROOT, scriptArgs } from "../../../command/runtimes.ts";
import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { createSeedFinder, URGENT_SEEDS_MAX } from "../../../node/ingress/seed_finder.ts";
import {
  type CheckOutcome,
  hasCheckSizes,
  INVALID,
  openRing,
  RING_BYTES,
  type SealedPartCheck,
  SLOT_BYTES,
  SLOT_CHECKS_MAX,
  VALID,
  type WorkerCheck,
} from "../../../node/ingress/signature_ring.ts";
import {
  createSignatureWorkers,
  SIGNATURE_WORKER_FILE,
  type SignatureWorkers,
  type SignatureWorkersOptions,
} from "../../../node/ingress/signature_workers.ts";
import { URGENT } from "../../../node/ingress/source_windows.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import type { SignatureCheck } from "../../../types/application.ts";
import { ValidatorIndex, ZERO_HASH } from "../../../types/ids.ts";
import { TRANSACTION_BYTES_MAX } from "../../../types/limits.ts";
import { LABEL_BYTES, SEALED_SIZE_CLASS_MAX, sealedBytesOf } from "../../../types/sealing/envelope.ts";
import type { SeedTask } from "../../../types/sealing/sealing.ts";
import { SplitCheck } from "../../../types/transactions/split_check.ts";

t.setTimeout(180_000);

const seed = new Uint8Array(32).fill(7);
const publicKey = ed25519PublicKeyOf(seed);
const BROKEN_WORKER_FILE = new URL("../../support/broken_signature_worker.ts", import.meta.url);

function signed(index: number, bytes = 200): SignatureCheck {
  const message = new Uint8Array(bytes).fill(index & 255);
  message[0] = index >> 8;
  return { publicKey, message, signature: signEd25519(seed, message) };
}

/** SP10: every third check has its message in two parts, as the ledger's have. */
function inParts(check: SignatureCheck, index: number): SignatureCheck {
  return index % 3 === 0 ? new SplitCheck({ ...check, prefix: check.message.slice(0, 7), rest: check.message.slice(7) }) : check;
}

function forged(index: number): SignatureCheck {
  const check = signed(index);
  return { ...check, message: check.message.map((byte, at) => (at === 1 ? byte ^ 1 : byte)) };
}

function start(t: Test, change: Partial<SignatureWorkersOptions> = {}): { workers: SignatureWorkers; events: string[] } {
  const events: string[] = [];
  const workers = createSignatureWorkers({
    count: 1,
    checksMax: 10_000,
    bytesMax: 10_000_000,
    batchDeadlineMs: 5_000,
    verifyEd25519,
    checkSeal: undefined,
    workerFile: SIGNATURE_WORKER_FILE,
    onEvent: ({ code }) => events.push(code),
    ...change,
  });
  t.teardown(() => workers.stop());
  return { workers, events };
}

function fullResults(workers: SignatureWorkers, checks: readonly WorkerCheck[]): Promise<readonly CheckOutcome[]> {
  return new Promise((resolve, reject) => {
    if (!workers.verify(checks, resolve)) reject(new Error("busy"));
  });
}

async function verdicts(workers: SignatureWorkers, checks: readonly WorkerCheck[]): Promise<readonly boolean[]> {
  return (await fullResults(workers, checks)).map(({ isValid }) => isValid);
}

const suite = await loadSealingBackend();
const sealingKey = suite.publicKeyOf(suite.deriveSecretKey(seed));

/** Our share of the key, as any scalar may be one. */
const secretShare = suite.deriveSecretKey(new Uint8Array(32).fill(9));

function sealedPart(index: number, change: Partial<SealedPartCheck> = {}): SealedPartCheck {
  const label = new Uint8Array(LABEL_BYTES).fill(index);
  const sealed = suite.seal({ publicKey: sealingKey, label, message: new Uint8Array(256), randomness: new Uint8Array(64).fill(index) });
  return { publicKey: sealingKey, label, sealed, secretShare: undefined, ...change };
}

/** What a ring gives back, out of its memory. */
const copyOf = (check: WorkerCheck): WorkerCheck =>
  Object.fromEntries(
    Object.entries(check).map(([name, bytes]) => [name, bytes === undefined ? undefined : new Uint8Array(bytes)]),
  ) as unknown as WorkerCheck;

/** So many that a thread checks them (V6). */
const MANY = Array.from({ length: 8 }, (_, index) => signed(index));

/** Has work done until the thread is up, so that what follows runs on it. */
async function warm(workers: SignatureWorkers, events: readonly string[]): Promise<void> {
  while (!events.includes("started")) {
    await verdicts(workers, MANY);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

for (const count of [0, 1, 2]) {
  t.test(`createSignatureWorkers: ${count} threads, valid, forged and mixed batches, the right verdicts in order`, async (t) => {
    const { workers, events } = start(t, { count });
    if (count > 0) await warm(workers, events);
    const expected = Array.from({ length: 300 }, (_, index) => index % 7 !== 3);
    const mixed = expected.map((isValid, index) => (isValid ? signed(index) : forged(index)));
    t.same(await verdicts(workers, mixed), expected);
    t.same(await verdicts(workers, [signed(1)]), [true]);
    t.same(await verdicts(workers, [forged(1)]), [false]);
    t.same(await verdicts(workers, []), []);
  });
}

t.test("createSignatureWorkers: many batches at once, each caller gets its own results", async (t) => {
  const { workers, events } = start(t);
  await warm(workers, events);
  const batches = Array.from({ length: 40 }, (_, batch) =>
    Array.from({ length: 1 + (batch % 9) }, (_, index) => (index === batch % 3 ? forged(batch) : signed(batch))),
  );
  const results = await Promise.all(batches.map((batch) => verdicts(workers, batch)));
  for (const [batch, result] of results.entries())
    t.same(
      result,
      batches[batch]?.map((_, index) => index !== batch % 3),
    );
});

t.test("SP15: seed tasks between other checks, a thread returns exactly the right seeds; without a thread, none", async (t) => {
  // All shares are equal, as under a constant polynomial. 86 is the threshold of the largest set.
  const { publicKey, label, sealed } = sealedPart(5);
  const [right, share] = [new Uint8Array(32).fill(5), suite.shareOf(suite.deriveSecretKey(seed), sealed)];
  const sharesOf = (length: number) => Array.from({ length }, (_, index) => ({ validator: ValidatorIndex.of(127 - index), share }));
  const sources: SeedTask["source"][] = [
    { type: "seed", seed: right },
    { type: "seed", seed: share },
    { type: "shares", shares: sharesOf(3) },
    { type: "shares", shares: [...sharesOf(2), { validator: ValidatorIndex.of(0), share: publicKey }] },
    { type: "shares", shares: sharesOf(86) },
  ];
  const tasks = sources.map((source, position) => ({ position, publicKey, label, sealed, source }));
  const seedsFrom = (workers: Pick<SignatureWorkers, "verify">) =>
    new Promise((resolve) => createSeedFinder(workers, resolve)({ type: "findSeeds", blockHash: ZERO_HASH, tasks }));
  const inputOf = (seeds: readonly (Uint8Array | undefined)[]) => {
    return { type: "seedsFound", blockHash: ZERO_HASH, found: tasks.map(({ position }) => ({ position, seed: seeds[position] })) };
  };
  const { workers, events } = start(t, { count: 1 });
  await warm(workers, events);
  const [found, others] = await Promise.all([
    seedsFrom(workers),
    verdicts(workers, [signed(1), ...tasks.slice(0, 3), forged(2), sealedPart(1)]),
  ]);
  t.strictSame(found, inputOf([right, undefined, right, undefined, right]));
  t.same(others, [true, true, false, true, false, true]);
  t.strictSame(await seedsFrom(start(t, { count: 0 }).workers), inputOf([]), "no thread");
  t.strictSame(await seedsFrom({ verify: () => false }), inputOf([]), "a full queue");
});

t.test("SP15: seeds overtake new checks, but only so many that priority transactions keep their queue", async (t) => {
  const calls = [];
  const findSeeds = createSeedFinder({ verify: (_, done, source) => calls.push({ done, source }) > 0 }, () => undefined);
  const find = (length: number) => findSeeds({ type: "findSeeds", blockHash: ZERO_HASH, tasks: Array.from({ length }, () => ({})) });
  for (const length of [URGENT_SEEDS_MAX + 1, URGENT_SEEDS_MAX, 1]) find(length);
  calls[1].done([]);
  find(1);
  t.same(
    calls.map(({ source }) => source),
    [undefined, URGENT, undefined, URGENT],
  );
});

t.test("V6: few signatures while the threads are idle, no thread is started; one more, and one is", async (t) => {
  const { workers, events } = start(t);
  t.same(await verdicts(workers, [...MANY.slice(2), forged(1)].slice(1)), [true, true, true, true, true, false]);
  await new Promise((resolve) => setTimeout(resolve, 300));
  t.same(events, []);
  t.same(await verdicts(workers, [...MANY.slice(2), forged(1)]), [true, true, true, true, true, true, false]);
  while (!events.includes("started")) await new Promise((resolve) => setTimeout(resolve, 10));
});

t.test("W7: urgent checks pass a full queue, run on a thread, and end before earlier and later ordinary ones", async (t) => {
  const { workers, events } = start(t, { checksMax: 1_000 });
  await warm(workers, events);
  const { inline } = workers.counts;
  const ended: unknown[] = [];
  const flood = verdicts(workers, new Array(1_000).fill(signed(1))).then(() => ended.push("flood"));
  t.notOk(workers.verify(MANY, () => t.fail("was refused")));
  t.ok(workers.verify([signed(2), forged(3)], (found) => ended.push(found), URGENT));
  await flood;
  t.same([ended, workers.counts.inline], [[[VALID, INVALID], "flood"], inline]);
  workers.verify([signed(2)], () => ended.push("urgent"), URGENT);
  await verdicts(workers, [{ ...signed(1), signature: new Uint8Array(1) }]);
  t.equal(ended.at(-1), "urgent", "a job that needs no thread waits too");
});

t.test("V11: poll starts checks and delivers each result once, without a turn of the event loop", async (t) => {
  const { workers, events } = start(t);
  await warm(workers, events);
  const results: boolean[][] = [];
  workers.verify([forged(1), ...MANY], (found) => results.push(found.map(({ isValid }) => isValid)));
  for (const untilMs = performance.now() + 30_000; results.length === 0 && performance.now() < untilMs;) workers.poll();
  t.strictSame(results, [[false, ...MANY.map(() => true)]]);
  t.same(await verdicts(workers, [...MANY, forged(2)]), [...MANY.map(() => true), false], "the thread's late message harms nothing");
  t.strictSame([results.length, events], [1, ["started"]]);
});

t.test("createSignatureWorkers: sizes that no check can have, false without reaching a thread", async (t) => {
  const { workers } = start(t);
  const good = signed(1);
  const wrong = [
    { ...good, publicKey: publicKey.subarray(1) },
    { ...good, signature: new Uint8Array(63) },
    { ...good, message: new Uint8Array(SLOT_BYTES) },
  ];
  t.same(await verdicts(workers, [...wrong, good]), [false, false, false, true]);
});

t.test("createSignatureWorkers: a full queue, refuses the whole batch and takes it again later", async (t) => {
  const { workers } = start(t, { count: 0, checksMax: 4 });
  const first = verdicts(workers, [signed(1), signed(2), signed(3)]);
  t.equal(
    workers.verify([signed(4), signed(5)], () => t.fail("was refused")),
    false,
  );
  t.same(await first, [true, true, true]);
  t.same(await verdicts(workers, [signed(4), signed(5)]), [true, true]);
});

t.test("createSignatureWorkers: a busy main thread, the thread has a hundred seals to go on with", async (t) => {
  const { workers, events } = start(t, { checkSeal: suite.check });
  await warm(workers, events);
  const seal = sealedPart(1);
  const checked = verdicts(
    workers,
    Array.from({ length: 100 }, () => seal),
  );
  await new Promise((resolve) => setImmediate(resolve));
  t.equal(workers.waitingChecks, 0);
  t.ok((await checked).every((isValid) => isValid));
});

t.test("createSignatureWorkers: the process stands still for longer than a batch may take, its thread is not given up", async (t) => {
  const batchDeadlineMs = 800;
  const { workers, events } = start(t, { batchDeadlineMs });
  await warm(workers, events);
  const checked = verdicts(workers, MANY);
  await new Promise((resolve) => setImmediate(resolve));
  const untilMs = performance.now() + 1.5 * batchDeadlineMs;
  while (performance.now() < untilMs);
  t.ok((await checked).every((isValid) => isValid));
  t.same(events, ["started"]);
});

t.test("RS13: a thread that hangs is silent ever longer, and one without checks is not", async (t) => {
  const { workers, events } = start(t, {
    workerFile: new URL("hanging_signature_worker.ts", BROKEN_WORKER_FILE),
    batchDeadlineMs: 600_000,
  });
  const pause = () => new Promise((resolve) => setTimeout(resolve, 5));
  await verdicts(workers, MANY);
  while (!events.includes("started")) await pause();
  t.equal(workers.silentMs(), 0);
  workers.verify(MANY, () => t.fail("it has results"));
  while (workers.silentMs() < 20 && !events.includes("died")) await pause();
  t.same(events, ["started"]);
});

for (const [name, file, batchDeadlineMs] of [
  ["dies", "broken_signature_worker.ts", 5_000],
  ["hangs", "hanging_signature_worker.ts", 200],
] as const) {
  t.test(
    `createSignatureWorkers: a thread that ${name}, its batch is checked on the main thread and the thread is restarted`,
    async (t) => {
      const workerFile = new URL(file, BROKEN_WORKER_FILE);
      const { workers, events } = start(t, { workerFile, batchDeadlineMs });
      await warm(workers, events);
      t.same(await verdicts(workers, [forged(2), ...MANY]), [false, ...MANY.map(() => true)]);
      t.ok(events.includes("died"), "and it is said");
      while (events.filter((code) => code === "started").length < 2) await new Promise((resolve) => setTimeout(resolve, 10));
      t.same(await verdicts(workers, [forged(4), signed(5)]), [false, true], "a new thread is up, and what comes next is judged");
    },
  );
}

t.test("openRing: fill, takes no more than the slot holds and reads back what was put in", async (t) => {
  const ring = openRing(new SharedArrayBuffer(RING_BYTES));
  const checks = Array.from({ length: 100 }, (_, index) => signed(index, 10 + index));
  t.equal(ring.fill(1, checks.map(inParts)), SLOT_CHECKS_MAX);
  t.same(ring.read(1).map(copyOf), checks.slice(0, SLOT_CHECKS_MAX));
  const large = signed(1, TRANSACTION_BYTES_MAX);
  t.ok(hasCheckSizes(large));
  t.equal(ring.fill(2, [large, large].map(inParts)), 1, "the second large one waits for another slot");
  t.same(ring.read(2).map(copyOf), [large]);
});

t.test("openRing: seals among signatures, come back as they went in, and fewer of them to a slot", async (t) => {
  const ring = openRing(new SharedArrayBuffer(RING_BYTES));
  const mixed: WorkerCheck[] = [signed(1), sealedPart(2), signed(3), sealedPart(4)];
  t.equal(ring.fill(0, mixed), 4);
  t.same(ring.read(0).map(copyOf), mixed);
  const seals = Array.from({ length: 20 }, (_, index) => sealedPart(index));
  t.equal(ring.fill(1, seals), 8, "each costs as much as eight signatures");
  const sharing = Array.from({ length: 20 }, (_, index) => sealedPart(index, { secretShare }));
  t.equal(ring.fill(1, sharing), 5, "a share takes time as well");
  t.same(ring.read(1).map(copyOf), sharing.slice(0, 5));
  const sealed = new Uint8Array(sealedBytesOf(SEALED_SIZE_CLASS_MAX));
  const largest = { publicKey, label: new Uint8Array(LABEL_BYTES), sealed, secretShare };
  t.equal(ring.fill(2, [largest, signed(1)]), 2);
  t.ok(hasCheckSizes(largest));
  t.notOk(hasCheckSizes({ ...largest, publicKey: new Uint8Array(31) }));
  t.notOk(hasCheckSizes({ ...largest, sealed: new Uint8Array(SLOT_BYTES) }));
});

for (const count of [0, 1]) {
  t.test(`createSignatureWorkers: ${count} threads, seals and signatures mixed, the right verdicts in order`, async (t) => {
    const { workers, events } = start(t, { count, checkSeal: suite.check });
    if (count > 0) await warm(workers, events);
    const expected = Array.from({ length: 24 }, (_, index) => index % 5 !== 2);
    const checks = expected.map((isValid, index): WorkerCheck => {
      if (index % 2 === 0) return inParts(isValid ? signed(index) : forged(index), index);
      const check = sealedPart(index);
      return isValid ? check : { ...check, label: Uint8Array.of(1, 2, 3) };
    });
    t.same(await verdicts(workers, checks), expected);
  });
}

t.test("createSignatureWorkers: a seal where nothing is sealed, not valid", async (t) => {
  const { workers } = start(t, { count: 0 });
  t.same(await verdicts(workers, [sealedPart(1), signed(1)]), [false, true]);
});

t.test("openRing: results with and without a share, a share is a copy and stays with its result", async (t) => {
  const ring = openRing(new SharedArrayBuffer(RING_BYTES));
  const shareOf = (slot: number, index: number) => new Uint8Array(32).fill(slot * SLOT_CHECKS_MAX + index);
  const places = [0, 1, 2, 3].flatMap((slot) => [0, 1, SLOT_CHECKS_MAX - 1].map((index) => ({ slot, index })));
  for (const { slot, index } of places) ring.setVerdict(slot, index, { isValid: true, share: shareOf(slot, index) });
  t.same(ring.read(0), [], "nothing beside the shares is written");
  const found = places.map(({ slot, index }) => ring.verdict(slot, index));
  for (const { slot, index } of places) ring.setVerdict(slot, index, index === 0 ? INVALID : VALID);
  for (const [at, { slot, index }] of places.entries()) {
    t.same(found[at], { isValid: true, share: shareOf(slot, index) });
    t.same(ring.verdict(slot, index), index === 0 ? INVALID : VALID, "an earlier share does not come again");
  }
});

t.test("createSignatureWorkers: asked for our share, the share that shareOf gives, of what passed and of nothing else", async (t) => {
  const { workers, events } = start(t, { checkSeal: suite.check });
  await warm(workers, events);
  const checks: WorkerCheck[] = Array.from({ length: 12 }, (_, index) =>
    index % 4 === 0 ? signed(index) : sealedPart(index, index % 4 === 1 ? {} : { secretShare }),
  );
  checks[7] = sealedPart(7, { secretShare, label: Uint8Array.of(1) });
  const expected = checks.map((check, index): CheckOutcome => {
    if (index === 7) return INVALID;
    return "sealed" in check && check.secretShare !== undefined
      ? { isValid: true, share: suite.shareOf(secretShare, check.sealed) }
      : VALID;
  });
  t.same(await fullResults(workers, checks), expected);
  const other = suite.deriveSecretKey(new Uint8Array(32).fill(10));
  const check = sealedPart(2, { secretShare: other });
  t.same(await fullResults(workers, [check]), [{ isValid: true, share: suite.shareOf(other, check.sealed) }], "with the key it brings");
});

t.test("createSignatureWorkers: asked for our share where no thread is, or one that dies, the result alone", async (t) => {
  const { workers } = start(t, { count: 0, checkSeal: suite.check });
  const checks = [sealedPart(1, { secretShare }), sealedPart(2, { secretShare, label: Uint8Array.of(1) })];
  t.same(await fullResults(workers, checks), [VALID, INVALID]);
  const dying = start(t, { checkSeal: suite.check, workerFile: BROKEN_WORKER_FILE });
  await warm(dying.workers, dying.events);
  t.same(await fullResults(dying.workers, checks), [VALID, INVALID]);
});

const deno = process.platform === "linux" ? findRuntime("deno") : undefined;

t.test("TH13: on Deno, a stopped worker's thread ends", { skip: deno === undefined && "it needs Linux and Deno" }, async (t) => {
  const args = scriptArgs("deno", "test/node/ingress/stopped_workers_program.ts", []);
  const { stdout } = await promisify(execFile)(deno.executable, args, { cwd: PROJECT_ROOT, timeout: 100_000 });
  t.equal(stdout, "true 0");
});
