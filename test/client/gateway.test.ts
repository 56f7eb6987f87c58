/** The gateway in front of nodes that lie, are busy or wait. Real certificates and proofs, no network. */

import t from "tap";
import { createGateway, type GatewayOptions } from "../../client/gateway.ts";
import { validatorSetContext } from "../../crypto/hashes.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { toHex } from "../../types/bytes.ts";
import { Epoch, ZERO_HASH } from "../../types/ids.ts";
import { ANY_STORE } from "../../types/members/members.ts";
import { certify, FEE_ASSET } from "./fake_node.ts";
import * as shown from "./shown_chain.ts";

const { chainId, childOf, FIRST, genesis, NOW_MS, PAYMENT, payer, receiptProof, refusal, showChain } = shown;
const ACCOUNT = `accounts/${payer.id}?asset=${FEE_ASSET}`;
const TRANSACTION = `transactions/${PAYMENT.hash}`;

function gatewayOf(chains: readonly shown.ShownChain[], options: Partial<GatewayOptions> = {}) {
  const nodes = new Map(chains.map((chain, index) => [`http://n${index}.invalid`, showChain(chain)]));
  const gateway = createGateway({
    nodes: [...nodes.keys()],
    chainId,
    nowMs: () => NOW_MS,
    deadlineMs: 60_000,
    ...options,
    fetch: (url, init) => nodes.get(new URL(url).origin)?.(url, init) ?? Promise.reject(new Error("no such node")),
  });
  return async (path: string, init?: RequestInit) => {
    const response = await gateway.fetch(new Request(`http://edge.invalid/v1/${path}`, init));
    return { ...((await response.json()) as shown.Json), http: response.status };
  };
}

const refusedFor = (reason: string) => ({ http: 502, error: { code: "noProvenAnswer", nodes: [{ reason }] } });
const changing = (path: string, change: shown.Json): shown.ShownChain => ({
  say: (asked, truth) => (asked === path.split("?")[0] ? { ...truth, ...change } : undefined),
});

t.test("createGateway: a block that became final under a later certificate is proven", async (t) => {
  const second = childOf(FIRST);
  t.match(await gatewayOf([{ headers: [FIRST, second], over: second }])(TRANSACTION), { http: 200, proven: { height: 12, index: 0 } });
});

t.test("createGateway: a balance that was certified long ago is stale", async (t) => {
  t.match(await gatewayOf([{}])(ACCOUNT), { http: 200, proven: { available: "10000" } });
  t.match(await gatewayOf([{}], { nowMs: () => NOW_MS + 30_000 })(ACCOUNT), refusedFor("stale"));
});

t.test("createGateway: a response that contradicts its proof is not passed on", async (t) => {
  for (const [path, change] of [
    [ACCOUNT, { asset: FEE_ASSET + 1 }],
    [TRANSACTION, { index: 1 }],
  ] as const) {
    t.match(await gatewayOf([changing(path, change)])(path), refusedFor("otherAnswer"), path);
    t.match(await gatewayOf([changing(path, change), {}])(path), { http: 200 }, "the next node is asked");
  }
  const boasts = [{ chainId, finalHeight: 99, executedHeight: 99 }];
  t.match(await gatewayOf([{ say: () => boasts.pop() }])("status"), refusedFor("otherAnswer"));
  t.match(await gatewayOf([changing("status", { chainId: "11".repeat(32) })])("status"), refusedFor("otherChain"));
});

t.test("createGateway: results are proven where the chain has a root over them, and only there", async (t) => {
  const withCode = (code: number) => gatewayOf([changing(`${TRANSACTION}/proof`, receiptProof(code))])(TRANSACTION);
  t.match(await withCode(0), { proven: { height: 12, index: 0, code: 0, operationCodes: [0] } });
  t.match(await withCode(7), refusedFor("otherAnswer"), "a failure that is told as a success");
  t.hasStrict(await gatewayOf([{}])(TRANSACTION), { http: 200, code: 0, proven: { height: 12, code: undefined } });
});

t.test("E25: createGateway: what a retired set ordered is proven by today's root over results, or said to be too old", async (t) => {
  const validators = genesis.validators.map((each) => ({ ...each, seat: { member: each.ed25519PublicKey as never, store: ANY_STORE } }));
  const next = validatorSetContext({ epoch: Epoch.next(genesis.epoch), validators });
  const closing = childOf(FIRST, { end: { nextSetHash: next.hash, closingHash: ZERO_HASH } });
  const end = { closing, nextSet: next.set, certificate: certify(genesis, closing, { signers: [0, 1, 2] }), tail: undefined };
  const nodeWith = (proof?: shown.Json): shown.ShownChain => ({
    say: (path) =>
      path === "boundaries" ? { boundaries: [toHex(boundaryCodec.encode(end))] } : path.endsWith("/proof") ? proof : undefined,
  });
  const checkpoint = { epoch: next.set.epoch, validatorSetHash: next.hash };
  const ask = (...nodes: readonly shown.ShownChain[]) => gatewayOf(nodes, { checkpoint })(TRANSACTION);
  const tooOld = { http: 410, error: { code: "retiredSet", canRetry: false, advice: /checkpoint/ } };

  const { proven } = (await ask(nodeWith(), nodeWith(receiptProof(0, next)))) as shown.Json;
  t.strictSame(proven, { height: 12, code: 0, operationCodes: [0] }, "by the second node; index and time are not proven");
  t.match(await ask(nodeWith(receiptProof(7, next))), refusedFor("otherAnswer"));
  t.match(await ask(nodeWith(receiptProof(0))), tooOld, "a root that the retired set certified");
  t.match(await ask(nodeWith(), nodeWith()), tooOld, "no root");
  t.match(await gatewayOf([nodeWith()], { checkpoint })(ACCOUNT), refusedFor("retiredSet"), "a balance of that age is the node's fault");
  t.match(await gatewayOf([nodeWith()], { checkpoint: "genesis" })(TRANSACTION), { http: 200, proven: { height: 12, index: 0 } });
  const mistyped = gatewayOf([nodeWith()], { checkpoint: { ...checkpoint, validatorSetHash: ZERO_HASH } });
  t.match(await mistyped(ACCOUNT), { http: 502, error: { advice: /gateway's `checkpoint`/, nodes: [{ reason: "otherCheckpoint" }] } });
});

t.test("createGateway: no node writes `proven`, neither into a refusal nor into the response to a submission", async (t) => {
  const proven = { available: "1" };
  t.strictSame(await gatewayOf([{ say: () => refusal(404, "notFound", { proven }) }])(ACCOUNT), { error: { code: "notFound" }, http: 404 });
  const submitted = await gatewayOf([changing("transactions", { proven })])("transactions", { method: "POST", body: "x" });
  t.strictSame(submitted, { hash: PAYMENT.hash, status: "accepted", http: 200 });
});

t.test("createGateway: what a busy node refuses goes to the next one; its refusal is told when all are busy", async (t) => {
  const busy = { say: () => refusal(503, "busy") };
  t.match(await gatewayOf([busy, {}])(ACCOUNT), { http: 200 });
  t.match(await gatewayOf([busy, {}])("transactions", { method: "POST", body: "x" }), { status: "accepted" });
  t.match(await gatewayOf([busy, busy])(ACCOUNT), { http: 503, error: { code: "busy" } });
});

t.test("GW11, RW2: createGateway: estimates of gas and the prices of rows are passed on", async (t) => {
  const ask = gatewayOf([{ say: (path) => ({ path }) }]);
  t.strictSame(await ask("gas", { method: "POST", body: "x" }), { path: "gas", http: 200 });
  t.strictSame(await ask(`deposits?account=${payer.id}`), { path: "deposits", proven: {}, http: 200 });
});

t.test("createGateway: a node may take as long as it was asked to wait", async (t) => {
  const say: shown.ShownChain["say"] = async (_path, _truth, signal) => {
    await new Promise((resolve) => setTimeout(resolve, 20));
    signal.throwIfAborted();
    return { status: "pending" };
  };
  const ask = gatewayOf([{ say }], { deadlineMs: 1 });
  t.match(await ask(`${TRANSACTION}?waitMs=60000`), { http: 200, status: "pending" });
  t.match(await ask(TRANSACTION), refusedFor("deadline"));
});

t.test("createGateway: bodies without an end are given up, of pages and of nodes", async (t) => {
  const endless = () => new ReadableStream<Uint8Array>({ pull: (controller) => controller.enqueue(new Uint8Array(2 ** 20)) });
  t.match(await gatewayOf([{}])("transactions", { method: "POST", body: endless(), duplex: "half" } as RequestInit), { http: 413 });
  t.match(await gatewayOf([{ say: () => new Response(endless()) }])("status"), { http: 502, error: { nodes: [{ reason: /exceeds/ }] } });
});

t.test("createGateway: a body that breaks off is refused, and not thrown", async (t) => {
  const body = new ReadableStream<Uint8Array>({ pull: (controller) => controller.error(new Error("reset")) });
  t.match(await gatewayOf([{}])("transactions", { method: "POST", body, duplex: "half" } as RequestInit), { http: 400 });
});

t.test("createGateway: a request whose Host header makes no URL, as Deno passes it on, gets 400", async (t) => {
  const gateway = createGateway({ nodes: ["http://node"], chainId: "11".repeat(32), fetch: () => Promise.reject(t.fail("no request")) });
  for (const host of ["a b", "[", "a:99999"])
    t.equal((await gateway.fetch({ method: "GET", url: `http://${host}/v1/status` })).status, 400);
});
