/** What honest nodes show in odd moments is proven, or not yet, and never called a lie; and what a light client proves of one transaction. */

import t from "tap";
import { createLightClient } from "../../client/light_client.ts";
import { createRpc } from "../../client/rpc.ts";
import { hashHeader, validatorSetContext } from "../../crypto/hashes.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { toHex } from "../../types/bytes.ts";
import { Epoch, ZERO_HASH } from "../../types/ids.ts";
import { ANY_STORE } from "../../types/members/members.ts";
import { certify, FEE_ASSET } from "./fake_node.ts";
import * as shown from "./shown_chain.ts";

const { certified, chainId, childOf, FIRST, genesis, NOW_MS, PAYMENT, payer, receiptProof, refusal, showChain } = shown;
const SECOND = childOf(FIRST);
const THIRD = childOf(SECOND);

const rpcOf = (chain: shown.ShownChain) => createRpc({ baseUrl: "http://node.invalid", deadlineMs: 60_000, fetch: showChain(chain) });
const lightOf = (chain: shown.ShownChain = {}) => createLightClient({ rpc: rpcOf(chain), chainId, nowMs: () => NOW_MS });

t.test("verify: events of blocks that became final under a later certificate are proven, each header asked for once", async (t) => {
  const asked: string[] = [];
  const headers = [FIRST, SECOND, THIRD];
  const light = lightOf({ headers, over: THIRD, say: (path) => void asked.push(path) });
  for (const header of headers) t.match(await light.verify(certified(header, THIRD)), { ok: true, value: header.height });
  t.same(asked, ["genesis", "certificates/13", "certificates/14"]);
  t.match(await light.verify(certified({ ...SECOND, bodyBytes: 1 }, THIRD)), { reason: "otherBlock" }, "but no other block of that height");
});

t.test("head: the block whose certificate it is may not be shown yet", async (t) => {
  t.match(await lightOf({ headers: [FIRST], over: SECOND }).head(), { reason: "notCertified" });
});

t.test("E6: a closing block under the certificate of a tail block is proven before the next epoch has a block", async (t) => {
  const active = genesis.validators.map((each) => ({ ...each, seat: { member: each.ed25519PublicKey as never, store: ANY_STORE } }));
  const nextSet = { epoch: Epoch.next(genesis.epoch), validators: active };
  const nextSetHash = validatorSetContext(nextSet).hash;
  const closing = childOf(FIRST, { end: { nextSetHash, closingHash: ZERO_HASH } });
  const tail = childOf(closing, { end: { nextSetHash, closingHash: hashHeader(closing) } });
  const proof = boundaryCodec.encode({ closing, nextSet, tail, certificate: certify(genesis, tail, { signers: [0, 1, 2] }) });
  const say = (path: string) => (path === "boundaries" ? { boundaries: [toHex(proof)] } : undefined);
  const light = lightOf({ headers: [FIRST, closing], over: tail, say });
  t.match(await light.head(), { ok: true, value: closing.height });
  t.match(await light.block(FIRST.height), { ok: true });
  t.match(await light.verify(certified({ ...closing, bodyBytes: 1 }, tail)), { ok: false }, "another closing block");
  t.match(await light.verify(certified(tail)), { reason: "wrongEpoch" }, "the tail block itself");
});

t.test("stale: not for a response that another one has overtaken, nor for events that lag behind answers", async (t) => {
  const late = Promise.withResolvers<shown.Json>();
  const answers = [late.promise];
  const light = lightOf({ headers: [FIRST, SECOND], say: (path) => (path === "status" ? answers.pop() : undefined) });
  const slow = light.head();
  t.match(await light.head(), { ok: true, value: SECOND.height });
  late.resolve({ chainId, finalHeight: FIRST.height, executedHeight: FIRST.height });
  t.match(await slow, { ok: true, value: FIRST.height });
  t.match(await light.verify(certified(FIRST)), { ok: true });
  t.match(await light.verify(certified(SECOND)), { ok: true });
  t.match(await light.verify(certified(FIRST)), { reason: "stale" }, "events that go back are");
});

t.test("place: what ran in a bundle has no proof, and is no lie", async (t) => {
  const inBundle = { lane: "bundle", builder: payer.id };
  const light = lightOf({ say: (path, truth) => (path.startsWith("transactions") && truth ? { ...truth, ...inBundle } : undefined) });
  t.match(await light.place("04".repeat(32) as typeof PAYMENT.hash), { reason: "inBundle" });
});

t.test("balance: takes no nonce from whoever pays next", async (t) => {
  const query = { account: payer.id, asset: FEE_ASSET };
  const usedNow = async () => {
    const answer = await rpcOf({}).account(query, { nonces: 0 });
    return answer.ok && answer.value.nonces?.used;
  };
  const before = await usedNow();
  t.match(await lightOf().balance(query), { ok: true, value: 10_000n });
  t.same(await usedNow(), before);
});

t.test("receipt: the codes where the chain has a root over results, the block alone elsewhere", async (t) => {
  const receiptBy = (answer: shown.Json | Response | undefined) =>
    lightOf({ say: (path) => (path.endsWith("/proof") ? answer : undefined) }).receipt(PAYMENT.hash);
  const valueBy = async (answer: shown.Json | undefined) => {
    const proven = await receiptBy(answer);
    return proven.ok && proven.value;
  };
  t.strictSame(await valueBy(undefined), { height: 12, codes: undefined });
  t.strictSame(await valueBy(receiptProof(7)), { height: 12, codes: { code: 7, operationCodes: [7] } });
  t.match(await receiptBy({ ...receiptProof(7), proof: receiptProof(0).proof }), { reason: "wrongRoot" });
  t.match(await receiptBy(refusal(503, "busy")), { reason: "notCertified" });
  t.match(await receiptBy(refusal(500, "internal")), { reason: "unanswered" });
});

t.test("content: what a final transaction says is what its hash names", async (t) => {
  const contentBy = (encoded: string | null) =>
    lightOf({ say: (path) => (path.endsWith("/details") ? { encoded } : undefined) }).content(PAYMENT.hash);
  t.match(await contentBy(toHex(PAYMENT.bytes)), { ok: true, value: { sender: payer.id, nonce: 5, operations: [{ amount: 77n }] } });
  t.match(await contentBy(toHex(PAYMENT.bytes.with(-24, 78))), { reason: "otherBody" });
  t.match(await contentBy(null), { ok: true, value: undefined });
});
