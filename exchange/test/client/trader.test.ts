/** What a trader seals, and to whose key. */

import process from "node:process";
import { setTimeout } from "node:timers/promises";
import t from "tap";
import {
  accountFromSeed,
  cancelAllOrders,
  cancelOrder,
  createRpc,
  createTrader,
  placeOrder,
  type Rpc,
  setAgent,
  submitAndFollow,
  transfer,
} from "../../../client/index.ts";
import { withRandomSignatures } from "../../../client/keys.ts";
import { BUSY_SIGNATURES } from "../../../client/runtime_ed25519.ts";
import { createSender } from "../../../client/sender.ts";
import { signatureOf } from "../../../client/signer.ts";
import { signEd25519 } from "../../../crypto/ed25519_noble.ts";
import { verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { chainIdOf, validatorSetContext } from "../../../crypto/hashes.ts";
import { certify, createFakeNode, header, keyProof } from "../../../test/client/fake_node.ts";
import { assert } from "../../../types/assert.ts";
import { boundaryCodec } from "../../../types/blocks/boundary.ts";
import { fromHex } from "../../../types/bytes.ts";
import { gasSlot } from "../../../types/fees/work.ts";
import { Epoch, ZERO_HASH } from "../../../types/ids.ts";
import { encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import { ANY_STORE } from "../../../types/members/members.ts";
import { sealedEnvelopeCodec } from "../../../types/sealing/envelope.ts";

const account = accountFromSeed(new Uint8Array(32).fill(3));
if (account === undefined) throw new Error("a seed has 32 bytes");
const node = createFakeNode({ accounts: [account.id] });
const { genesis } = node;
const options = { account, chainId: chainIdOf(genesis), rpc: createRpc({ baseUrl: "http://node", deadlineMs: 30_000, fetch: node.fetch }) };
const ORDER = { market: 1, side: "buy", price: 100, size: 10, id: 1 } as const;

t.test("X22: createTrader: seals what may take, and nothing else", async (t) => {
  const trader = createTrader(options);
  for (const [operation, lane] of [
    [placeOrder(ORDER), "sealed"],
    [placeOrder({ ...ORDER, mode: "postOnly" }), "open"],
    [cancelOrder({ market: 1, id: 1 }), "open"],
  ] as const) {
    t.match(await trader.send([operation]), { status: { lane } });
  }
});

t.test("X28: createTrader: one, two and three sealed orders have the same length, gas limit and fee", async (t) => {
  const looks = new Set<string>();
  const submit: Rpc["submit"] = (bytes) => {
    const envelope = sealedEnvelopeCodec.decode(bytes);
    if (envelope.ok) looks.add(`${bytes.length} ${envelope.value.gasLimit} ${envelope.value.fee}`);
    return options.rpc.submit(bytes);
  };
  const trader = createTrader({ ...options, rpc: { ...options.rpc, submit } });
  for (const length of [1, 2, 3])
    t.match(await trader.send(Array.from({ length }, () => placeOrder(ORDER))), { status: { lane: "sealed" } });
  t.equal(looks.size, 1);
});

t.test("X15: createTrader: orders that are sent at once have nonces of their own, and all are executed", async (t) => {
  const trader = createTrader(options);
  const orders = [1, 2, 3, 4].map((id) => placeOrder({ ...ORDER, id, mode: id % 2 === 0 ? "postOnly" : "limit" }));
  for (const result of await Promise.all(orders.map((order) => trader.send([order])))) {
    t.match(result, { type: "executed", status: { operationCodes: { length: 1 } } });
  }
});

t.test("X15: createTrader: an order whose response is lost is handed back, and counts once when it is sent again", async (t) => {
  const submit: Rpc["submit"] = async (bytes) => {
    await options.rpc.submit(bytes);
    return { ok: false, failure: { type: "aborted" } };
  };
  const noncesUsed = async (): Promise<number> => {
    const own = await options.rpc.account({ account: account.id, asset: genesis.parameters.feeAsset });
    return (own.ok ? own.value.nonces?.used.length : undefined) ?? Number.NaN;
  };
  const before = await noncesUsed();
  const lost = await createTrader({ ...options, rpc: { ...options.rpc, submit } }).send([placeOrder(ORDER)]);
  assert(lost.type === "aborted", "no answer came");
  const again = await submitAndFollow(options.rpc, lost.transaction, { deadlineMs: 30_000, pauseMsMin: 1, pauseMsMax: 10 });
  t.equal(again.type, "executed");
  t.equal(await noncesUsed(), before + 1);
});

t.test("createTrader: a word that is misspelt or a field that is missing, nothing is sent", async (t) => {
  const trader = createTrader({ ...options, rpc: { ...options.rpc, submit: () => Promise.reject(new Error("it was sent")) } });
  const { id: _, ...withoutId } = ORDER;
  const mistakes = {
    side: placeOrder({ ...ORDER, side: "Sell" as never }),
    mode: placeOrder({ ...ORDER, mode: "postonly" as never }),
    id: placeOrder(withoutId as never),
    "id of a quote": placeOrder({ ...ORDER, id: 2 ** 52 }),
    size: placeOrder({ ...ORDER, size: 1.5 }),
    market: cancelOrder({ id: 1 } as never),
    sides: cancelAllOrders({ sides: "all" as never }),
    rights: setAgent({ key: account.id, rights: "Trade" as never }),
    key: setAgent({ key: "0x12" as never, rights: "trade" }),
  };
  for (const [name, operation] of Object.entries(mistakes)) {
    t.strictSame(await trader.send([operation]), { type: "notSent", reason: "operationOutOfRange" }, name);
  }
});

t.test("E25: createTrader: seals to the key of later validators, where a quorum has handed over to them", async (t) => {
  const validators = genesis.validators.map((each) => ({ ...each, seat: { member: each.ed25519PublicKey as never, store: ANY_STORE } }));
  const nextSet = { epoch: Epoch.next(genesis.epoch), validators };
  const next = validatorSetContext(nextSet);
  const closing = header({ end: { nextSetHash: next.hash, closingHash: ZERO_HASH } });
  const later = header({ epoch: nextSet.epoch });
  const proof = keyProof(genesis, later, certify(genesis, later, { signers: [0, 1, 2], set: next }));
  const sendAfter = (signers: readonly number[]) => {
    const end = boundaryCodec.encode({ closing, nextSet, certificate: certify(genesis, closing, { signers }), tail: undefined });
    const rpc: Rpc = {
      ...options.rpc,
      sealing: async () => ({ ok: true, value: { type: "live", proof } }),
      boundaries: async () => ({ ok: true, value: [end] }),
    };
    return createTrader({ ...options, rpc, checkpoint: "genesis" }).send([placeOrder(ORDER)]);
  };
  t.match(await sendAfter([0, 1, 2]), { type: "executed" });
  t.match(await sendAfter([0, 1]), { type: "notSent", reason: "noQuorum" });
});

t.test("CL4: createTrader: a node that reports an impossible height gets nothing signed, and nothing throws", async (t) => {
  const status: Rpc["status"] = async () => {
    const answer = await options.rpc.status();
    return { ...answer, value: { ...answer.value, finalHeight: Number.MAX_SAFE_INTEGER } };
  };
  const trader = createTrader({ ...options, rpc: { ...options.rpc, status } });
  for (const isSealed of [false, true])
    t.match(await trader.send([placeOrder(ORDER)], { isSealed }), { type: "notSent", failure: { type: "malformed" } });
});

t.test("CL25: createTrader: the next order asks nothing before it is submitted, and any other transaction does", async (t) => {
  const trader = createTrader({ ...options, rpc: { ...options.rpc } });
  async function firstRequestOf(operation: Parameters<typeof trader.send>[0][number]): Promise<string | undefined> {
    const from = node.asked.length;
    t.match(await trader.send([operation], { isSealed: false }), { type: "executed" });
    return node.asked[from];
  }
  await firstRequestOf(placeOrder(ORDER));
  t.equal(await firstRequestOf(placeOrder(ORDER)), "POST /v1/transactions");
  t.equal(await firstRequestOf(setAgent({ key: account.id, rights: "trade" })), "GET /v1/status");
});

t.test("CL27: accountFromSeed: the runtime gives the signatures of @noble/curves", async (t) => {
  for (const message of [new Uint8Array(0), new Uint8Array(300).fill(9)])
    t.strictSame(account.sign(message), signEd25519(new Uint8Array(32).fill(3), message));
});

t.test("CL20: random signatures differ and pass libsodium, and a caller's own `sign` is never bypassed", async (t) => {
  const message = new Uint8Array(300).fill(9);
  const signatures = Array.from({ length: 64 }, () => withRandomSignatures(account).sign(message));
  t.equal(new Set(signatures.map(String)).size, 64);
  t.ok(signatures.every((signature) => verifyEd25519(fromHex(account.id), message, signature)));
  t.equal(withRandomSignatures({ ...account, sign: (each) => account.sign(each) }), undefined);
});

t.test("CL20: equal open transactions differ, unless they only trade", async (t) => {
  const sender = createSender(options);
  const payment = transfer({ to: account.id, asset: 3, amount: 1n });
  const [place, cancel] = [placeOrder(ORDER), cancelOrder({ market: 1, id: 1 })];
  const deposit = encodeMarketOperation({ type: "deposit", subaccount: 0, asset: 3, grains: 1 });
  for (const [name, operations, count] of [
    ["a payment and a cancel", [payment, cancel], 2],
    ["a payment and an order", [payment, place], 2],
    ["a deposit and a cancel", [deposit, cancel], 2],
    ["an order with its deposit", [deposit, place], 1],
    ["an order with more gas", [place, gasSlot(5)], 1],
    ["a cancel", [cancel], 1],
  ] as const) {
    const prepare = () => sender.prepare(operations, { isSealed: false, nonce: 0, fee: 1_000n });
    const signed = [await prepare(), await prepare()];
    t.equal(new Set(signed.flatMap((each) => ("type" in each ? [] : [each.hash]))).size, count, name);
  }
});

t.test("CL27: a busy key moves to libsodium, and its signatures stay the same", async (t) => {
  const { default: sodium } = await import("sodium-native");
  const { crypto_sign_detached: signDetached } = sodium;
  const spy = t.captureFn(signDetached);
  t.intercept(sodium, "crypto_sign_detached", { value: spy });
  const [seed, message] = [new Uint8Array(32).fill(5), new Uint8Array(200).fill(1)];
  const busy = accountFromSeed(seed);
  for (let count = 1; count < BUSY_SIGNATURES; count++) busy.sign(message);
  t.equal(spy.calls.length, 0);
  for (; spy.calls.length === 0; await setTimeout(5)) busy.sign(message);
  const messages = [new Uint8Array(0), message, new Uint8Array(new SharedArrayBuffer(9)).fill(2)];
  t.strictSame(
    messages.map((each) => busy.sign(each)),
    messages.map((each) => signEd25519(seed, each.slice())),
  );
  t.equal(spy.calls.length, 1 + messages.length);
});

t.test("CL27: without node:crypto a key signs with WebCrypto, unless that gives other signatures", async (t) => {
  const [seed, message] = [new Uint8Array(32).fill(4), new Uint8Array(9)];
  const expected = signEd25519(seed, message);
  t.intercept(process, "getBuiltinModule", { value: undefined });
  const [exact, randomizing] = [accountFromSeed(seed), accountFromSeed(seed)];
  while (signatureOf(exact, message) instanceof Uint8Array) await setTimeout(5);
  t.strictSame(new Uint8Array(await signatureOf(exact, message)), expected);
  const sign = t.captureFn(async () => new ArrayBuffer(64));
  t.intercept(crypto.subtle, "sign", { value: sign });
  do {
    t.strictSame(signatureOf(randomizing, message), expected);
    await setTimeout(20);
  } while (sign.calls.length === 0);
  t.strictSame(signatureOf(randomizing, message), expected);
});
