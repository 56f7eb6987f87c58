/** How a bundle reaches the builder: parsing, signatures, lasting refusals and limits. */

import t from "tap";
import { prepareBundle } from "../../../client/bundles.ts";
import { type Account, accountFromSeed } from "../../../client/keys.ts";
import { type PreparedTransaction, signOpen } from "../../../client/open.ts";
import { transfer } from "../../../client/operations.ts";
import { verifyEd25519 } from "../../../crypto/ed25519_noble.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { BUILDER_LIMITS, createBuilder } from "../../../engine/builder/builder.ts";
import { STRATEGIES } from "../../../engine/builder/strategies.ts";
import { createParser } from "../../../engine/replica/blocks/parse.ts";
import { lastingRefusal } from "../../../node/builder/setup.ts";
import { createBundleIngress } from "../../../node/ingress/bundle_ingress.ts";
import { INVALID, VALID } from "../../../node/ingress/signature_ring.ts";
import { createRateLimiter } from "../../../p2p/rate_limiter.ts";
import type { ParsedTransaction, ParseResult, Refusal } from "../../../types/application.ts";
import { toHex } from "../../../types/bytes.ts";
import {
  type AccountId,
  type ChainId,
  Epoch,
  Height,
  TimestampMs,
  type TransactionHash,
  type ValidatorSetHash,
} from "../../../types/ids.ts";
import { signedReadinessProofCodec } from "../../../types/members/member_request.ts";
import { LATEST_RULES, type ProtocolRules } from "../../../types/protocol_rules.ts";
import { createFakeNode } from "../../client/fake_node.ts";
import { EXPIRED, hex } from "./fake_core.ts";

const ACCOUNT = hex("0b") as AccountId;
const [ALICE, STRANGER] = [1, 2].map((byte) => accountFromSeed(new Uint8Array(32).fill(byte))) as [Account, Account];
const domain = { chainId: hex("01") as ChainId, epoch: Epoch.ZERO, validatorSetHash: hex("02") as ValidatorSetHash };
const newBuilder = () =>
  createBuilder({
    account: ACCOUNT,
    domain,
    suite: undefined,
    sign: () => new Uint8Array(64),
    strategy: STRATEGIES.plain,
    limits: BUILDER_LIMITS,
  });

const FOREIGN_NONCE = 77;
const FOREIGN: Refusal = { code: "wrongChain", canRetry: false, advice: "Sign with this chain's id." };

/** Transactions of one byte: 200 and above do not parse, 100 and above are sealed; the others are signed by 1, 2, … */
function parse(bytes: Uint8Array): ParseResult {
  const [kind = 0] = bytes;
  if (kind >= 200) return { ok: false, refusal: EXPIRED };
  const transaction = {
    hash: toHex(new Uint8Array(32).fill(kind)) as TransactionHash,
    bytes,
    sender: "s",
    nonce: kind,
    expiryHeight: Height.of(100),
    operationCount: 1,
  };
  const signature = { publicKey: bytes, message: bytes, signature: bytes };
  return { ok: true, transaction, signature: kind >= 100 ? undefined : signature };
}

function ingressFixture(options: { readonly rules?: ProtocolRules; readonly isTaken?: boolean; readonly perSecond?: number } = {}) {
  let taken = 0;
  const builder = newBuilder();
  const ingress = createBundleIngress({
    parse,
    lastingRefusal: ({ nonce }) => (nonce === FOREIGN_NONCE ? FOREIGN : undefined),
    workers: {
      verify(checks, done) {
        if (options.isTaken === false) return false;
        setImmediate(() => done(checks.map((check) => ("signature" in check && check.signature[0] === 66 ? INVALID : VALID))));
        return true;
      },
    },
    builder,
    rules: () => options.rules ?? LATEST_RULES,
    onTaken: () => taken++,
    limiter: createRateLimiter({ perSecond: options.perSecond ?? 100, burst: options.perSecond ?? 100, nowMs: 0 }),
    elapsedMs: () => 0,
    checkingMax: 2,
  });
  const submit = (...kinds: number[]) =>
    ingress.submit({ transactions: kinds.map((kind) => Uint8Array.of(kind)), from: Height.of(1), to: Height.of(9), tip: 1n });
  return { submit, builder, taken: () => taken };
}

t.test("createBundleIngress: parsed and checked, it reaches the builder; refusals say which transaction", async (t) => {
  const { submit, builder, taken } = ingressFixture();
  const result = await submit(1, 2);
  t.match(result, { ok: true, id: /^[0-9a-f]{64}$/ });
  if (result.ok) t.match(builder.statusOf(result.id), { type: "pending" });
  t.equal(taken(), 1);
  t.match(await submit(1, 2), { ok: false, refusal: { code: "duplicate" }, position: undefined });
  t.match(await submit(1, 200), { ok: false, refusal: EXPIRED, position: 1 });
  t.match(await submit(1, FOREIGN_NONCE), { ok: false, refusal: FOREIGN, position: 1 });
  t.match(await submit(3, 100), { ok: false, refusal: { code: "notOpen" }, position: 1 });
  t.match(await submit(3, 4, 66), { ok: false, refusal: { code: "badSignature" }, position: 2 });
  t.match(await submit(5, 4), { ok: false, refusal: { code: "nonceOrder" }, position: undefined });
  t.equal(taken(), 1, "nothing that was refused wakes the builder");
  t.equal(builder.status.bundles.count, 1);
});

t.test("B10 L22: createBundleIngress: the builder learns which transactions are signed for their group", async (t) => {
  const { ledger } = createFakeNode({ accounts: [ALICE.id] });
  const [own, foreign] = [ALICE, STRANGER].map((account) => {
    const operations = [transfer({ to: ACCOUNT, asset: 3, amount: 900n })];
    const signed = signOpen({ account, chainId: ledger.chainId, nonce: 0, expiryHeight: Height.of(50), feeMax: 100n, operations });
    if (!signed.ok) throw new Error(signed.reason);
    return signed.transaction;
  }) as [PreparedTransaction, PreparedTransaction];
  const terms = { from: Height.of(1), to: Height.of(9), tip: 1n };
  // A copy cannot be signed again, like a transaction that a searcher has seen.
  const prepared = prepareBundle({ ...terms, rules: 2, transactions: [{ ...foreign }, own] });
  if (!prepared.ok) throw new Error(prepared.reason);
  const builder = newBuilder();
  let marks: unknown;
  const ingress = createBundleIngress({
    parse: (bytes) => ledger.parse(bytes),
    lastingRefusal: () => undefined,
    workers: {
      verify(checks, done) {
        done(checks.map(({ publicKey, message, signature }) => ({ isValid: verifyEd25519(publicKey, message, signature) })));
        return true;
      },
    },
    builder: {
      submit(contents) {
        marks = contents.transactions.map(({ isSignedForGroup }) => isSignedForGroup);
        return builder.submit(contents);
      },
    },
    rules: () => LATEST_RULES,
    onTaken: () => undefined,
    limiter: createRateLimiter({ perSecond: 1, burst: 1, nowMs: 0 }),
    elapsedMs: () => 0,
    checkingMax: 1,
  });
  t.match(await ingress.submit({ ...terms, transactions: prepared.bundle.transactions.map(({ bytes }) => bytes) }), { ok: true });
  t.strictSame(marks, [false, true]);
});

t.test("lastingRefusal: a used nonce, another chain or too low a fee can never run; funds and nonces ahead may come right", async (t) => {
  const node = createFakeNode({ accounts: [ALICE.id] });
  const { ledger, genesis } = node;
  const chainId = chainIdOf(genesis);
  const parsed = (change: Partial<Parameters<typeof signOpen>[0]>, account = ALICE): ParsedTransaction => {
    const operations = [transfer({ to: ACCOUNT, asset: 3, amount: 1n })];
    const signed = signOpen({ account, chainId, nonce: 0, expiryHeight: Height.of(50), feeMax: 100n, operations, ...change });
    const result = signed.ok ? ledger.parse(signed.transaction.bytes) : undefined;
    if (result?.ok !== true) throw new Error("what the test signs parses");
    return result.transaction;
  };
  const used = parsed({ nonce: 3 });
  ledger.execute({ height: Height.of(1), rules: LATEST_RULES, timeMs: TimestampMs.of(2_000), transactions: [used], opened: [] });
  const codeOf = (transaction: ParsedTransaction) => lastingRefusal(ledger, transaction)?.code;
  t.equal(codeOf(used), "nonceReplayed");
  t.equal(codeOf(parsed({ nonce: 3, feeMax: 99n })), "nonceReplayed", "whoever used it");
  t.equal(codeOf(parsed({ chainId: hex("77") as ChainId })), "wrongChain");
  t.equal(codeOf(parsed({ feeMax: 1n })), "feeTooLow");
  for (const hopeful of [parsed({ nonce: 4 }), parsed({ nonce: 5_000 }), parsed({}, STRANGER)]) t.equal(codeOf(hopeful), undefined);
});

t.test("E45: a readiness proof parses on every chain, and a bundle with one is refused", async (t) => {
  const { ledger } = createFakeNode({ accounts: [ALICE.id] });
  const answer = {
    chainId: ledger.chainId,
    epoch: Epoch.ZERO,
    nextSetHash: domain.validatorSetHash,
    cutMs: TimestampMs.of(1),
    key: ALICE.id,
  };
  const ingress = createBundleIngress({
    parse: createParser({ application: ledger, keygen: undefined }),
    lastingRefusal: (transaction) => lastingRefusal(ledger, transaction),
    workers: { verify: () => false },
    builder: newBuilder(),
    rules: () => LATEST_RULES,
    onTaken: () => undefined,
    limiter: createRateLimiter({ perSecond: 1, burst: 1, nowMs: 0 }),
    elapsedMs: () => 0,
    checkingMax: 1,
  });
  const transactions = [signedReadinessProofCodec.encode({ answer, signature: new Uint8Array(64) })];
  const result = await ingress.submit({ transactions, from: Height.of(1), to: Height.of(9), tip: 1n });
  t.match(result, { ok: false, refusal: { code: "notOpen" }, position: 0 });
});

t.test("createBundleIngress: bounded under way and a second, and busy when the workers are", async (t) => {
  const { submit } = ingressFixture();
  const results = await Promise.all([submit(1), submit(2), submit(3)]);
  t.match(results, [{ ok: true }, { ok: true }, { ok: false, refusal: { code: "busy", canRetry: true } }]);
  t.match(await submit(4), { ok: true }, "the places are free again");
  t.match(await ingressFixture({ isTaken: false }).submit(1), { ok: false, refusal: { code: "busy" } });
  const slow = ingressFixture({ perSecond: 1 });
  t.match(await slow.submit(1), { ok: true });
  t.match(await slow.submit(2), { ok: false, refusal: { code: "busy" } });
});
