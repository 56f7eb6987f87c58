/** The real admission thread with a real signature worker behind it. */

import { pino } from "pino";
import t from "tap";
import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { createBatchIngress } from "../../../node/ingress/batch_ingress.ts";
import { INVALID, VALID } from "../../../node/ingress/signature_ring.ts";
import { createSignatureWorkers, SIGNATURE_WORKER_FILE } from "../../../node/ingress/signature_workers.ts";
import { URGENT } from "../../../node/ingress/source_windows.ts";
import { startRemotePool } from "../../../node/ingress/thread/remote_pool.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { createThreads } from "../../../node/threads/threads.ts";
import { toHex } from "../../../types/bytes.ts";
import { LABEL_BYTES } from "../../../types/sealing/envelope.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import { BOB, LedgerFixture, transfer } from "../../ledger/ledger_fixture.ts";

const seed = new Uint8Array(32).fill(7);
const suite = await loadSealingBackend();
const fixture = new LedgerFixture();
const { plain, parse } = fixture.ledger;
const events = [];
const options = {
  count: 1,
  hasTables: true,
  checksMax: 1_000,
  bytesMax: 10_000_000,
  batchDeadlineMs: 600_000,
  verifyEd25519,
  checkSeal: suite.check,
  workerFile: SIGNATURE_WORKER_FILE,
  onEvent: ({ code }) => events.push(code),
};
const threads = createThreads({ count: 3, modules: [], log: pino({ level: "silent" }) });
const workers = createSignatureWorkers(options, startRemotePool(threads, options));
t.teardown(() => workers.stop());

const payment = (signer = seed) =>
  buildTransaction({
    payload: fixture.payload(toHex(ed25519PublicKeyOf(seed)), [transfer(BOB, 1n)]),
    sign: (message) => signEd25519(signer, message),
  });
const forgery = () => payment(new Uint8Array(32));
const { signature: signed } = parse(payment());
const verify = (checks, source) => new Promise((resolve) => workers.verify(checks, resolve, source) || resolve("busy"));

t.test("W16: signatures, seals, shares and seeds cross the thread with their results", async (t) => {
  while (!events.includes("started")) await verify(new Array(8).fill(signed));
  const secretShare = suite.deriveSecretKey(seed);
  const seal = { publicKey: suite.publicKeyOf(secretShare), label: new Uint8Array(LABEL_BYTES) };
  seal.sealed = suite.seal({ ...seal, message: new Uint8Array(256), randomness: new Uint8Array(64).fill(5) });
  const right = new Uint8Array(32).fill(5);
  const cases = [
    [signed, VALID],
    [{ publicKey: signed.publicKey, signature: signed.signature, message: signed.message }, VALID],
    [parse(forgery()).signature, INVALID],
    [
      { ...seal, secretShare },
      { isValid: true, share: suite.shareOf(secretShare, seal.sealed) },
    ],
    [{ ...seal, secretShare, label: Uint8Array.of(1) }, INVALID],
    [
      { ...seal, source: { type: "seed", seed: right } },
      { isValid: true, share: right },
    ],
  ];
  t.same(
    await verify(cases.map(([check]) => check)),
    cases.map(([, outcome]) => outcome),
  );
});

t.test("W16, D6: a batch comes back with its hashes and is checked once, and a forged one is refused each time", async (t) => {
  const submitted = [];
  let penaltyCount = 0;
  const submit = ({ hashes }) => submitted.push(hashes.slice());
  const fromBatch = createBatchIngress({ parse, plain, verifyBatch: workers.verifyBatch, submit, penalize: () => penaltyCount++ });
  const bring = (all) => new Promise((resolve) => fromBatch({ type: "validator", validator: 1, peer: "author" }, [...all], resolve));
  const checkedCount = () => workers.counts.worker + workers.counts.inline;
  const good = [payment(), payment(), payment()];
  const before = checkedCount();
  t.same([await bring(good), await bring(good), checkedCount() - before], [true, true, 3]);
  const forged = [good[0], forgery()];
  t.same([await bring(forged), await bring(forged), penaltyCount], [false, false, 2]);
  t.same(submitted, [good.map(hashTransaction), good.map(hashTransaction)]);
});

t.test("W16, W7: what the thread holds counts against the bound, but not against urgent checks", async (t) => {
  const flood = verify(new Array(1_000).fill(signed));
  t.same(await Promise.all([verify([signed]), verify([signed], URGENT)]), ["busy", [VALID]]);
  await flood;
  t.same([workers.waitingChecks, workers.silentMs()], [0, 0]);
});
