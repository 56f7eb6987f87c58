/** Bundles of searchers: what the RPC says of them and of the builder. */

import t from "tap";
import { BUILDER_LIMITS, createBuilder } from "../../../engine/builder/builder.ts";
import { BUNDLE_REFUSALS, type BundleId, type BundleStatus, type NotIncludedReason } from "../../../engine/builder/bundle.ts";
import { STRATEGIES } from "../../../engine/builder/strategies.ts";
import type { BuilderCore } from "../../../node/builder/interface.ts";
import { standingOf } from "../../../node/builder/standing.ts";
import type { BundleRequest, SubmitBundleResult } from "../../../node/ingress/bundle_ingress.ts";
import { createHistogram } from "../../../node/rpc/readers/histogram.ts";
import {
  type AccountId,
  type BlockHash,
  type ChainId,
  Epoch,
  Height,
  type TransactionHash,
  ValidatorIndex,
  type ValidatorSetHash,
} from "../../../types/ids.ts";
import { describeCode } from "../../support/codes.ts";
import { findError } from "./described.ts";
import { appOf, BUSY, call, EXPIRED, fakeCore, HASH, hex, isFailure, judges } from "./fake_core.ts";

const ACCOUNT = hex("0b") as AccountId;
const ID = hex("1d") as BundleId;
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

function builderCore(change: Partial<BuilderCore> = {}): BuilderCore {
  return {
    account: ACCOUNT,
    registered: undefined,
    standing: { type: "notRegistered" },
    status: newBuilder().status,
    lastBid: undefined,
    links: 0,
    submitBundle: async () => ({ ok: true, id: ID }),
    bundle: () => undefined,
    ...change,
  };
}

const post = (body: unknown): RequestInit => ({
  method: "POST",
  headers: { "content-type": "application/json" },
  body: typeof body === "string" ? body : JSON.stringify(body),
});
const BUNDLE = { transactions: ["00ff", "01"], fromHeight: 3, toHeight: 5, tip: "12" };

judges.push(findError);
t.teardown(() => judges.pop());

t.test("POST /v1/bundles: taken with its id; hex and heights reach the builder as they were sent", async (t) => {
  const requests: BundleRequest[] = [];
  const submitBundle = async (request: BundleRequest): Promise<SubmitBundleResult> => {
    requests.push(request);
    return { ok: true, id: ID };
  };
  const app = appOf({ builder: builderCore({ submitBundle }) });
  t.same(await call(app, "/v1/bundles", post(BUNDLE)), { status: 202, body: { id: ID, status: "accepted" } });
  t.same(requests, [{ transactions: [Uint8Array.of(0, 255), Uint8Array.of(1)], from: 3, to: 5, tip: 12n }]);
});

t.test("POST /v1/bundles: mistakes are named by their path, refusals by code and transaction", async (t) => {
  const app = appOf({ builder: builderCore() });
  const cases: [body: unknown, message: RegExp][] = [
    ["{", /not JSON/],
    [{ ...BUNDLE, transactions: [] }, /transactions: must hold at least one/],
    [{ ...BUNDLE, transactions: Array.from({ length: 129 }, () => "00") }, /at most 128/],
    [{ ...BUNDLE, transactions: ["00", "0g"] }, /transactions\[1\]: is not the hex/],
    [{ ...BUNDLE, transactions: ["0xAB"] }, /transactions\[0\]: is not the hex, lower case and without 0x/],
    [{ ...BUNDLE, transactions: [{ payload: 1 }] }, /transactions\[0\]: the transaction has mistakes/],
    [{ ...BUNDLE, fromHeight: 0 }, /fromHeight: must be a height/],
    [{ ...BUNDLE, toHeight: "5" }, /toHeight: must be a height/],
    [{ ...BUNDLE, tip: 5.5 }, /tip: must be a decimal string/],
    [{ ...BUNDLE, tip: (1n << 128n).toString() }, /tip: must be a decimal string below 2\^128/],
    [{ ...BUNDLE, more: 1 }, /more/],
  ];
  for (const [body, message] of cases) {
    const answer = await call(app, "/v1/bundles", post(body));
    isFailure(t, answer, { status: 400, code: "badRequest", message });
    t.match(answer.body, { error: { advice: /lower case without 0x, and tip is a decimal string/ } });
  }
  isFailure(t, await call(app, "/v1/bundles", post(" ".repeat(1024 * 1024 + 1))), { status: 413, code: "tooLarge" });
  const refusing = (result: SubmitBundleResult) => appOf({ builder: builderCore({ submitBundle: async () => result }) });
  isFailure(t, await call(refusing({ ok: false, refusal: EXPIRED, position: 1 }), "/v1/bundles", post(BUNDLE)), {
    status: 422,
    code: "expired",
    message: /^transactions\[1\] was refused/,
  });
  isFailure(t, await call(refusing({ ok: false, refusal: BUSY, position: undefined }), "/v1/bundles", post(BUNDLE)), {
    status: 503,
    code: "busy",
    message: /^the bundle was refused/,
  });
  for (const code of ["tooFar", "rangeEmpty", "tipOutOfRange"] as const) {
    const result = { ok: false, refusal: BUNDLE_REFUSALS[code], position: undefined } as const;
    const answer = await call(refusing(result), "/v1/bundles", post(BUNDLE));
    isFailure(t, answer, { status: 400, code, message: /^the bundle was refused/ });
    t.match(answer.body, { error: { canRetry: false } }, "the same request is wrong at any time");
  }
});

const at = Height.of(9);
const BLOCK = hex("cd") as BlockHash;
const REASONS: readonly NotIncludedReason[] = [
  { type: "expired" },
  { type: "simulationFailed", position: 1, code: 7, operations: [] },
  { type: "executionFailed", height: at, position: 1, code: 7, operations: [] },
  { type: "tipNotPaid", declared: 5n, measured: 4n },
  { type: "noRoom" },
  { type: "cannotSeal" },
  { type: "noBid", gain: 1n },
  { type: "lostAuction", height: at },
  { type: "conflict", with: { type: "bundle", id: ID } },
  { type: "conflict", with: { type: "transaction", hash: HASH } },
  { type: "unfit" },
  { type: "unopened", height: at },
  { type: "orderedApart", height: at, transaction: HASH as TransactionHash },
  { type: "evicted" },
];

t.test("GET /v1/bundles/:id: every state, each reason with a message; unknown ids and bad ones", async (t) => {
  const shown = async (status: BundleStatus) =>
    (await call(appOf({ builder: builderCore({ bundle: () => status }) }), `/v1/bundles/${ID}`)).body;
  t.same(await shown({ type: "pending", last: undefined }), { id: ID, status: "pending" });
  t.match(await shown({ type: "pending", last: { type: "noRoom" } }), { status: "pending", last: { type: "noRoom", message: /./ } });
  t.same(await shown({ type: "offered", height: at, sequence: 3, value: 8n }), {
    id: ID,
    status: "offered",
    height: 9,
    sequence: 3,
    value: "8",
  });
  t.same(await shown({ type: "included", height: at, blockHash: BLOCK, group: 2 }), {
    id: ID,
    status: "included",
    height: 9,
    blockHash: BLOCK,
    group: 2,
  });
  const messages = new Set<string>();
  for (const reason of REASONS) {
    const { reason: said } = (await shown({ type: "notIncluded", reason })) as { reason: { type: string; message: string } };
    t.equal(said.type, reason.type);
    messages.add(said.message);
  }
  t.equal(messages.size, REASONS.length, "no two reasons read the same");
  t.match(await shown({ type: "notIncluded", reason: { type: "tipNotPaid", declared: 5n, measured: 4n } }), {
    reason: { declared: "5", measured: "4" },
  });
  const operations = [
    { index: 0, code: 1 },
    { index: 2, code: 16 },
  ];
  const failed = { status: "notIncluded", reason: { type: "simulationFailed", position: 1, code: 110, codeName: "operationsFailed" } };
  const named = appOf({
    builder: builderCore({
      bundle: () => ({ type: "notIncluded", reason: { type: "simulationFailed", position: 1, code: 110, operations } }),
    }),
    describeCode,
  });
  const answer = (await call(named, `/v1/bundles/${ID}`)).body;
  t.match(answer, failed);
  t.match(answer, {
    reason: {
      operations: [{ codeName: "linkedOperationFailed" }, { index: 2, code: 16, codeName: "insufficientFunds" }],
      message: /transaction 1 fails with code 110 \(operationsFailed\): its operation 2 with code 16 \(insufficientFunds\)/,
    },
  });
  const app = appOf({ builder: builderCore() });
  isFailure(t, await call(app, `/v1/bundles/${ID}`), { status: 404, code: "notFound", message: /knows no such bundle/ });
  isFailure(t, await call(app, "/v1/bundles/xyz"), { status: 400, code: "badRequest" });
});

t.test("GET /v1/builder: registered or not, with the last bid; a node without a builder answers none of it", async (t) => {
  t.match((await call(appOf({ builder: builderCore() }), "/v1/builder")).body, {
    account: ACCOUNT,
    registered: null,
    strategy: "plain",
    wins: 0,
    losses: 0,
    bids: 0,
    paid: "0",
    lastBid: null,
  });
  const endpoint = { address: "203.0.113.7", port: 80 };
  const registered = { bond: 5n, feeRecipient: ACCOUNT, endpoint, isActive: true };
  const bid = { height: at, sequence: 3, value: 8n, tailCount: 4, bundle: new Uint8Array(9) };
  const lastBid = { bid, leader: ValidatorIndex.of(2) } as unknown as NonNullable<BuilderCore["lastBid"]>;
  t.match((await call(appOf({ builder: builderCore({ registered, lastBid, links: 4 }) }), "/v1/builder")).body, {
    registered: { bond: "5", isActive: true, endpoint, feeRecipient: ACCOUNT },
    lastBid: { height: 9, sequence: 3, value: "8", leader: 2, tailCount: 4, bundleBytes: 9 },
    links: 4,
  });
  for (const path of ["/v1/builder", `/v1/bundles/${ID}`]) isFailure(t, await call(appOf(), path), { status: 404, code: "notFound" });
  isFailure(t, await call(appOf(), "/v1/bundles", post(BUNDLE)), { status: 404, code: "notFound" });
});

t.test("GET /v1/builder: why it does not build, first of what keeps it from it; amounts as strings", async (t) => {
  const height = Height.of(100);
  const record = { bond: 50n, feeRecipient: ACCOUNT, endpoint: undefined, isActiveAt: () => true };
  const fine = { record, height, bondMin: 50n, isCatchingUp: false, links: 2, peers: 3, isOpen: () => true };
  const unbonding = { ...record, unbondingHeight: Height.of(90) };
  const rows: readonly (readonly [Partial<Parameters<typeof standingOf>[0]>, Record<string, unknown>])[] = [
    [{}, { type: "active" }],
    [{ isCatchingUp: true, record: undefined }, { type: "catchingUp" }],
    [{ record: undefined, links: 0 }, { type: "notRegistered" }],
    [{ record: undefined, links: 0, peers: 0 }, { type: "notLinked" }],
    [
      { record: unbonding, links: 0 },
      { type: "unbonding", unbondingHeight: 90, withdrawableAt: 90 + 1_024 },
    ],
    [{ bondMin: 51n }, { type: "bondTooLow", bond: "50", bondMin: "51" }],
    [{ record: { ...record, boxedUntil: Height.of(101) } }, { type: "boxed", until: 101 }],
    [{ record: { ...record, boxedUntil: height } }, { type: "active" }],
    [
      { isOpen: () => false, links: 0 },
      { type: "noFeeRecipient", feeRecipient: ACCOUNT },
    ],
    [{ links: 0 }, { type: "notLinked" }],
  ];
  const messages = new Set<string>();
  for (const [change, reason] of rows) {
    const app = appOf({ builder: builderCore({ standing: standingOf({ ...fine, ...change }) }) });
    const { reason: shown } = (await call(app, "/v1/builder")).body as { reason: { message: string } };
    const { message, ...rest } = shown;
    t.same(rest, reason);
    messages.add(message);
  }
  t.equal(messages.size, rows.length - 2, "each with its own sentence");
});

t.test("notFound: a builder's node names what only builders answer to", async (t) => {
  const advice = async (app: Parameters<typeof call>[0]) =>
    ((await call(app, "/v1/nothing")).body as { error: { advice: string } }).error.advice;
  t.match(await advice(appOf({ builder: builderCore() })), /, \/v1\/bundles, \/v1\/builder$/);
  t.match(await advice(appOf()), /^see (\/v1\/(?!b(undles|uilder))[\w.]+(, )?)+$/);
});

t.test("GET /v1/status: builders, null on a chain without; links, bids and the last block's builder", async (t) => {
  t.match((await call(appOf(), "/v1/status")).body, { builders: null });
  const peer = {
    peer: "p",
    validator: undefined,
    builder: ACCOUNT,
    addresses: [],
    score: 0,
    roundTripMs: undefined,
    clockAheadMs: undefined,
    queuedBytes: 0,
    status: undefined,
  };
  const peers = [true, false].map((isLinked) => ({ ...peer, isLinked })) as never;
  const last = { height: at, builder: ACCOUNT, paid: 7n };
  const late = createHistogram();
  late.record(250);
  const waits = { bidToProposal: createHistogram().snapshot(), proposalToBid: late.snapshot() };
  const builtBlocks = { byBuilders: 3, bySelf: 4, bidsReceived: 5, paid: 21n, last, ...waits };
  const replica = { ...fakeCore().replica, selfBuilt: { noBid: 3, tailMissing: 1, unusable: 0, empty: 0 } };
  const metrics = await (await appOf({ builtBlocks, replica }).request("/metrics")).text();
  t.match(metrics, 'sealstone_proposals_without_bid_total{reason="tailMissing"} 1\n');
  t.match(metrics, "sealstone_late_bid_seconds_sum 0.25\n");
  t.match((await call(appOf({ builtBlocks, peers }), "/v1/status")).body, {
    builders: {
      links: 1,
      bidsReceived: 5,
      blocksByBuilders: 3,
      blocksBySelf: 4,
      paid: "21",
      lastBlock: { height: 9, builder: ACCOUNT, paid: "7" },
    },
  });
});
