/** One bad node among those of a gateway: it cannot take back what another has proven, and its word keeps no other from being asked. Real certificates,
 *  a clock of the test's own, no network. */

import { once } from "node:events";
import { createServer } from "node:net";
import t from "tap";
import { createGateway } from "../../client/gateway.ts";
import { validatorSetContext } from "../../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec } from "../../types/blocks/block.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { toHex } from "../../types/bytes.ts";
import { Epoch, Height, TimestampMs, ZERO_HASH } from "../../types/ids.ts";
import { ANY_STORE } from "../../types/members/members.ts";
import type { KeyId } from "../../types/sealing/sealing.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { certify, FEE_ASSET, keyProof } from "./fake_node.ts";
import * as shown from "./shown_chain.ts";

const { chainId, childOf, FIRST, genesis, NOW_MS, PAYMENT, payer, refusal, showChain } = shown;
const ACCOUNT = `accounts/${payer.id}?asset=${FEE_ASSET}`;
const TRANSACTION = `transactions/${PAYMENT.hash}`;
const POST = { method: "POST", body: "x" };

/** `nodes` may be changed between requests. `asked` lists the requests as "INDEX PATH". */
function gatewayOf(nodes: readonly shown.ShownChain[]) {
  const asked: string[] = [];
  const clock = { nowMs: NOW_MS };
  const gateway = createGateway({
    nodes: nodes.map((_, index) => `http://n${index}.invalid`),
    chainId,
    nowMs: () => clock.nowMs,
    deadlineMs: 300_000,
    fetch: (url, init) => {
      const { hostname, pathname, search } = new URL(url);
      asked.push(`${hostname[1]} ${pathname.slice("/v1/".length)}${search}`);
      return showChain(nodes[Number(hostname[1])])(url, init);
    },
  });
  async function ask(path: string, init?: RequestInit) {
    asked.length = 0;
    const response = await gateway.fetch(new Request(`http://edge.invalid/v1/${path}`, init));
    const nodesAsked = [...new Set(asked.map((line) => line[0]))].join("");
    return {
      ...((await response.json()) as shown.Json),
      http: response.status,
      retryAfter: response.headers.get("retry-after"),
      nodesAsked,
    };
  }
  return { ask, asked, clock };
}

const always = (status: number, code: string): shown.ShownChain => ({ say: () => refusal(status, code) });
const saying = (json: shown.Json): shown.ShownChain => ({ say: () => json });
const BUSY = always(503, "busy");
const DOWN: shown.ShownChain = { say: () => Promise.reject(new Error("down")) };
const reasons = (...given: readonly string[]) => ({ http: 502, error: { nodes: given.map((reason) => ({ reason })) } });

const validators = genesis.validators.map((each) => ({ ...each, seat: { member: each.ed25519PublicKey as never, store: ANY_STORE } }));
const next = validatorSetContext({ epoch: Epoch.next(genesis.epoch), validators });
const longAgo = TimestampMs.of(NOW_MS - 600_000);
const closing = {
  ...FIRST,
  height: Height.of(11),
  executedHeight: Height.of(10),
  timeMs: longAgo,
  end: { nextSetHash: next.hash, closingHash: ZERO_HASH },
};
const end = boundaryCodec.encode({
  closing,
  nextSet: next.set,
  certificate: certify(genesis, closing, { signers: [0, 1, 2] }),
  tail: undefined,
});
const head = childOf(closing, { epoch: next.set.epoch, timeMs: FIRST.timeMs });
const headCertificate = certificateCodec.encode(certify(genesis, head, { signers: [0, 1, 2], set: next }));
/** The first epoch ended at height 11, ten minutes ago. */
const IN_NEXT_EPOCH: shown.ShownChain = {
  say: (path) => {
    if (path === "boundaries") return { boundaries: [toHex(end)] };
    if (path !== "certificates/12") return undefined;
    return { encodedHeader: toHex(blockHeaderCodec.encode(head)), certificate: { hex: toHex(headCertificate) } };
  },
};

/** It shows the first key by a header of ten minutes ago. */
function showingKey(chain: shown.ShownChain): shown.ShownChain {
  const { key, header, certificate, ...rest } = keyProof(genesis, { ...closing, height: Height.of(11), end: undefined });
  const points = { publicKey: toHex(key.publicKey), shareKeys: key.shareKeys.map((point) => toHex(point)) };
  const json = { status: "live", ...rest, ...key, ...points, header: toHex(header), certificate: toHex(certificate) };
  return { ...chain, say: (path, ...more) => (path === "sealing" ? json : chain.say?.(path, ...more)) };
}

t.test("CL10: an end that one node has proven holds for the next one", async (t) => {
  const nodes = [IN_NEXT_EPOCH, {}];
  const { ask } = gatewayOf(nodes);
  t.match(await ask("status"), { proven: { height: 12 } });
  nodes[0] = DOWN;
  t.match(await ask(ACCOUNT), reasons("down", "wrongEpoch"), "a balance that the old set signed above its end");
});

t.test("CL10: a height that one node has proven holds for the next one", async (t) => {
  const nodes: shown.ShownChain[] = [{ headers: [childOf(FIRST, { height: Height.of(2_000) })] }, {}];
  const { ask } = gatewayOf(nodes);
  t.match(await ask("status"), { proven: { height: 2_000 } });
  nodes[0] = DOWN;
  for (const path of ["status", ACCOUNT]) t.match(await ask(path), reasons("down", "stale"), path);
});

t.test("CL10: a height that a retired set signed does not make the next set stale", async (t) => {
  const nodes: shown.ShownChain[] = [{ headers: [childOf(FIRST, { height: Height.of(2_000) })] }, IN_NEXT_EPOCH];
  const { ask } = gatewayOf(nodes);
  await ask("status");
  nodes[0] = DOWN;
  t.match(await ask("status"), { proven: { height: 12 } });
});

t.test("CL1: a sealing key is proven only beside a recent header that names no other", async (t) => {
  const keyBy = (chain: shown.ShownChain) => gatewayOf([showingKey(chain)]).ask("sealing");
  t.match(await keyBy({}), { proven: { keyId: FIRST.keyId } });
  t.match(await keyBy({ headers: [{ ...FIRST, keyId: ZERO_HASH as string as KeyId }] }), { http: 200 }, "the newest header names no key");
  t.match(await keyBy({ headers: [{ ...FIRST, timeMs: longAgo }] }), reasons("stale"), "a node that hides all since");
  t.match(await keyBy({ headers: [{ ...FIRST, keyId: "77".repeat(32) as KeyId }] }), reasons("replacedKey"));
  t.match(await keyBy(IN_NEXT_EPOCH), reasons("replacedValidators"));
});

t.test("CL1: for a sealing key, a newest block whose certificate is not shown yet is asked for again", async (t) => {
  const later = toHex(certificateCodec.encode(certify(genesis, childOf(FIRST), { signers: [0, 1, 2] })));
  const early = [{ encodedHeader: toHex(blockHeaderCodec.encode(FIRST)), certificate: { hex: later } }];
  const { ask } = gatewayOf([showingKey({ say: (path) => (path === "certificates/12" ? early.shift() : undefined) })]);
  t.match(await ask("sealing"), { proven: { keyId: FIRST.keyId } });
  t.equal(early.length, 0);
});

t.test("CL11: a node that refuses everything is passed over, and asked last afterwards", async (t) => {
  for (const status of [400, 403, 404, 422]) {
    const { ask } = gatewayOf([always(status, "no"), {}, {}, {}]);
    t.match(await ask(ACCOUNT), { http: 200, proven: { available: "10000" }, nodesAsked: /^01$/ }, `${status}`);
    t.match(await ask("transactions", POST), { status: "accepted", nodesAsked: /^12$/ });
  }
  t.match(await gatewayOf([always(404, "no"), {}]).ask("transactions", POST), { status: "accepted" });
});

t.test("CL11: a refusal is passed on only where enough nodes give one", async (t) => {
  const [liar, honest] = [always(404, "notFound"), always(422, "expired")];
  for (const [nodes, expected] of [
    [[liar, honest, honest], { http: 422, error: { code: "expired" } }],
    [[honest, DOWN], { http: 502, error: { code: "expired" } }],
    [[liar, BUSY], { http: 503 }],
    [[liar, DOWN, DOWN], { http: 502, error: { canRetry: true, nodes: [{ reason: "HTTP 404" }] } }],
  ] as const)
    t.match(await gatewayOf(nodes).ask("transactions", POST), expected);
});

t.test("CL11: a node that does not know a transaction, or calls it pending, does not hide its proof", async (t) => {
  const inBundle: shown.ShownChain = {
    say: (path, truth) => (path === TRANSACTION ? { ...truth, lane: "bundle", builder: payer.id } : undefined),
  };
  for (const liar of [saying({ status: "unknown" }), saying({ status: "pending" }), inBundle])
    t.match(await gatewayOf([liar, {}]).ask(TRANSACTION), { proven: { height: 12, index: 0 } });
  const [pending, unknown] = [saying({ status: "pending" }), saying({ status: "unknown" })];
  const { ask, asked } = gatewayOf([saying({ status: "unknown", dropped: { code: "expired" } }), unknown, pending, unknown]);
  t.match(await ask(`${TRANSACTION}?waitMs=500`), { status: "pending" });
  t.strictSame(asked, [`0 ${TRANSACTION}?waitMs=500`, ...[1, 2, 3].map((node) => `${node} ${TRANSACTION}`)], "only the first one waits");
});

t.test("CL11: a node that withholds the proof of a result is not the first to be asked again", async (t) => {
  const { ask } = gatewayOf([{}, { say: (path) => (path.endsWith("/proof") ? shown.receiptProof(0) : undefined) }]);
  t.match(await ask(TRANSACTION), { proven: { height: 12, code: undefined } });
  t.match(await ask(TRANSACTION), { proven: { height: 12, code: 0 } });
});

t.test("CL11: a submission goes to more than a third of the nodes, and the batch that was accepted is told", async (t) => {
  for (const [count, nodesAsked] of [
    [1, "0"],
    [4, "01"],
    [7, "012"],
  ] as const)
    t.equal((await gatewayOf(Array.from({ length: count }, () => ({}))).ask("transactions", POST)).nodesAsked, nodesAsked);
  const batch = (status: string) => saying({ results: [{ status }] });
  t.match(await gatewayOf([batch("refused"), batch("accepted")]).ask("transactions/batch", POST), { results: [{ status: "accepted" }] });
});

t.test("CL11: a node that leads through headers slowly is given up", async (t) => {
  const headers: BlockHeader[] = [FIRST];
  while (headers.length < 200) headers.push(childOf(headers.at(-1) as BlockHeader));
  const say = (path: string): shown.Json | undefined => {
    clock.nowMs += 299_000;
    return path === "status" ? { chainId, finalHeight: 12, executedHeight: 12 } : undefined;
  };
  const over = headers.at(-1) as BlockHeader;
  const { ask, asked, clock } = gatewayOf([{ headers, over, say }]);
  t.match(await ask("status"), reasons("unanswered"));
  t.equal(asked.length, 5);
});

const limiting = (status: number, seconds: string, body: string | null = null): shown.ShownChain => ({
  say: () => new Response(body, { status, headers: { "retry-after": seconds } }),
});

t.test("CL5: a node that limits the gateway is left alone for its Retry-After, a minute at most", async (t) => {
  const { ask, clock } = gatewayOf([limiting(429, "86400")]);
  t.hasStrict(await ask("genesis"), { http: 429, retryAfter: "60", nodesAsked: "0" });
  clock.nowMs += 59_000;
  t.hasStrict(await ask("genesis"), { http: 429, retryAfter: "1", nodesAsked: "" });
  clock.nowMs += 1_000;
  t.equal((await ask("genesis")).nodesAsked, "0");
});

t.test("CL5: the caller hears the shortest Retry-After, and a busy node is asked last", async (t) => {
  const refusing = (code: string, seconds: string) => limiting(503, seconds, JSON.stringify({ error: { code } }));
  t.hasStrict(await gatewayOf([refusing("busy", "9"), refusing("busy", "2")]).ask("transactions", POST), { http: 503, retryAfter: "2" });
  const greedy = { say: () => Response.json({ error: { code: "busy", retryAfterMs: 10 ** 9 } }, { status: 503 }) };
  t.hasStrict(await gatewayOf([greedy]).ask("transactions", POST), { retryAfter: "60", error: { retryAfterMs: 60_000 } });
  const { ask, clock } = gatewayOf([refusing("busy", "20"), {}]);
  const askedAfter = async (ms: number) => {
    clock.nowMs += ms;
    return (await ask("transactions", POST)).nodesAsked;
  };
  t.strictSame([await askedAfter(0), await askedAfter(19_000), await askedAfter(1_000)], ["01", "10", "10"]);
  const caused = gatewayOf([refusing("nonceTooFar", "20"), {}]);
  for (const order of ["01", "10"]) t.equal((await caused.ask("transactions", POST)).nodesAsked, order);
  t.equal((await caused.ask("transactions", POST)).nodesAsked, "01", "what one caller's transaction causes pauses no node");
});

t.test("CL11: whatever a caller provokes of the honest nodes, one node alone does not accept a submission", async (t) => {
  for (const [status, expected, http] of [
    [431, { http: 431, error: { code: "http431" } }, 200],
    [500, { http: 502 }, 200],
    [429, { http: 429 }, 429],
  ] as const) {
    const honest: shown.ShownChain = {
      say: (path) => (path === "status" ? new Response(null, { status, headers: { "retry-after": "9" } }) : undefined),
    };
    const liar: shown.ShownChain = { say: (path) => (path === "status" ? refusal(404, "notFound") : { status: "accepted" }) };
    for (const nodes of [
      [honest, honest, honest, liar],
      [honest, honest, liar],
    ]) {
      const { ask } = gatewayOf(nodes);
      t.match(await ask("status"), expected);
      const sent = await ask("transactions", POST);
      t.equal(sent.http < 300 ? 200 : sent.http, http, `after ${status}`);
      if (http === 200) t.match(sent.nodesAsked, /[01]/, "an honest node has it");
    }
  }
  const accepting = saying({ status: "accepted" });
  t.match(await gatewayOf([accepting, DOWN, DOWN, DOWN]).ask("transactions", POST), reasons("unconfirmed", "down", "down", "down"));
  const expired = always(422, "expired");
  t.match(await gatewayOf([accepting, expired, expired, expired]).ask("transactions", POST), { http: 502, error: { code: "expired" } });
  t.match(await gatewayOf([accepting, DOWN]).ask("transactions", POST), { status: "accepted" }, "one of two nodes may be down");
});

t.test("CL11: one node of four does not decide how much of a batch was accepted", async (t) => {
  const batch = (status: string) => saying({ results: [{ status }] });
  for (const [lie, truth] of [
    ["accepted", "refused"],
    ["refused", "accepted"],
  ] as const) {
    const { ask } = gatewayOf([batch(lie), batch(truth), batch(truth), batch(truth)]);
    t.match(await ask("transactions/batch", POST), { results: [{ status: truth }] });
  }
});

t.test("CL11: a node that accepts as many of a batch as the others, but other ones, is not believed", async (t) => {
  const batch = (...statuses: readonly string[]) => saying({ results: statuses.map((status) => ({ status })) });
  const honest = batch("refused", "accepted");
  const response = await gatewayOf([batch("accepted", "refused"), honest, honest, honest]).ask("transactions/batch", POST);
  t.match(response, { results: [{ status: "refused" }, { status: "accepted" }], nodesAsked: "012" });
});

t.test("CL11, SP8: two nodes that are too busy for a part of a batch keep no other from being asked", async (t) => {
  const [accepted, refused] = [{ status: "accepted" }, { status: "refused", code: "busy", canRetry: true }];
  const free = saying({ results: [accepted, accepted] });
  for (const first of [accepted, refused]) {
    const busy = saying({ results: [first, refused] });
    t.match(await gatewayOf([busy, busy, free, free]).ask("transactions/batch", POST), { results: [accepted, accepted] });
    t.match(await gatewayOf([busy, busy, busy, busy]).ask("transactions/batch", POST), { http: 200, results: [first, refused] });
  }
});

t.test("CL11: the nodes take turns at waiting for a transaction", async (t) => {
  const { ask } = gatewayOf(Array.from({ length: 3 }, () => saying({ status: "unknown" })));
  for (const order of ["012", "120", "201"]) t.equal((await ask(`${TRANSACTION}?waitMs=500`)).nodesAsked, order);
});

t.test("CL11, CL17: in no mix of four nodes is a refusal final while one of them may have the transaction", async (t) => {
  const kinds = [saying({ status: "accepted" }), limiting(504, "1"), limiting(404, "1"), always(422, "unknownAccount")];
  const wrong: string[] = [];
  for (let number = 0; number < 4 ** 4; number++) {
    const mix = number.toString(4).padStart(4, "0");
    const { http } = await gatewayOf([...mix].map((kind) => kinds[kind])).ask("transactions", POST);
    if ((http >= 400 && http < 500) === /[01]/.test(mix)) wrong.push(mix);
  }
  t.same(wrong, []);
  t.match(await gatewayOf([kinds[3], DOWN]).ask("gas", POST), { http: 422 });
});

t.test("CL11: a node that resets the connection leaves a refusal in doubt, and one that refuses the connection does not", async (t) => {
  const server = createServer((socket) => socket.once("data", () => socket.destroy())).listen(0, "127.0.0.1");
  await once(server, "listening");
  const gateway = createGateway({
    nodes: [`http://127.0.0.1:${server.address().port}`, "http://refusing.invalid"],
    chainId,
    fetch: (url, init) => (url.includes(".invalid") ? showChain(always(422, "feeTooLow")) : fetch)(url, init),
  });
  const submit = async () => (await gateway.fetch(new Request("http://gateway.invalid/v1/transactions", POST))).status;
  t.equal(await submit(), 502);
  await once(server.close(), "close");
  t.equal(await submit(), 422);
});
