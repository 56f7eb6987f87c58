/** Fuzz targets for the client's readers of what a node responds. The client writes none of these formats, except for genesis. */

import * as answers from "../../client/answers.ts";
import * as bundles from "../../client/bundle_answers.ts";
import { openStream } from "../../client/event_connections.ts";
import { genesisOf } from "../../client/genesis.ts";
import { historyPageOf } from "../../client/history.ts";
import { objectOf } from "../../client/json.ts";
import * as markets from "../../exchange/client/market_answers.ts";
import { genesisToJson } from "../../node/config/genesis_file.ts";
import { type Check, roundTrip, type Target, textTarget } from "./target.ts";
import { GENESIS_FILES } from "./text_targets.ts";

export function clientTargets(): readonly Target[] {
  const target = (name: string, responses: readonly unknown[], check: Check): Target =>
    textTarget(
      `client/${name}`,
      responses.map((json) => JSON.stringify(json)),
      check,
    );
  const checkGenesis = roundTrip(
    (bytes) => genesisOf(jsonOf(bytes)),
    (genesis) => new TextEncoder().encode(JSON.stringify({ ...genesisToJson(genesis), application: genesis.application })),
  );
  return [
    ...READERS.map(([name, read, ...responses]) => ({
      ...target(name, responses, (bytes) => read(jsonOf(bytes)) !== undefined),
      cases: 50,
    })),
    target("genesis", GENESIS_FILES, checkGenesis),
    textTarget("client/event-stream", [`event: fill\nid: 3\ndata: ${JSON.stringify(fill)}\n\n: comment\n\nid: 4\n\n`], checkEventStream),
  ];
}

function jsonOf(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    // The client hands its readers undefined for such a body.
    return undefined;
  }
}

async function checkEventStream(bytes: Uint8Array): Promise<boolean> {
  const respond = async (): Promise<Response> => new Response(Uint8Array.from(bytes));
  let hasChange = false;
  for await (const event of openStream(respond, "http://node.invalid", undefined).events)
    hasChange = markets.marketChangeOf(event.type, event) !== undefined || hasChange;
  return hasChange;
}

const hash = "ab".repeat(32);
const certified = { proof: hash, header: hash, certificate: hash };
const refusal = { code: "poolFull", canRetry: true, advice: "Send it later.", retryAfterMs: 50 };
const result = { height: 3, code: 0, codeName: "ok", lane: "bundle", position: 0 };
const executed = { status: "executed", ...result, builder: hash, paid: "5", operationCodes: [0, 7], operationCodeNames: ["ok", "no"] };
const key = { status: "live", keyId: hash, threshold: 1, publicKey: hash, shareKeys: [hash], suite: 1, activationHeight: 2, ...certified };
const status = { chainId: hash, finalHeight: 3, executedHeight: 2, validator: 0, peers: [{ isLinked: true, status: { finalHeight: 3 } }] };
const registered = { bond: "9", feeRecipient: hash, isActive: true, endpoint: { address: "203.0.113.7", port: 80 } };
const account = { account: hash, asset: 1, record: { available: "-5" }, nonces: { base: 1, used: [2] }, builder: registered, ...certified };
const operation = { kind: "transfer", asset: 1, reference: 0, account: hash, amount: "5", index: 0, code: 1, codeName: "no" };
const counts = { links: 1, bids: 2, resent: 0, wins: 1, losses: 1, failed: 0, open: 0, bundles: { count: 1, bytes: 9 } };
const builder = { account: hash, strategy: "plain", paid: "1", registered, reason: { type: "idle", message: "m", until: 4 }, ...counts };
const notIncluded = (reason: object) => ({ id: hash, status: "notIncluded", reason: { message: "m", ...reason } });
const market = { market: 1, base: 1, quote: 2, lot: 1, tickValue: 1, orderValueMin: 1, bandPpm: 5, state: "open", bid: 9, ask: 11 };
const level = { price: 9, size: 2, orders: 1 };
const order = { height: 3, index: 0, timeMs: 9, market: 1, side: "buy", price: 9, size: 2, id: 1, owner: hash, subaccount: 0 };
const party = { id: 1, owner: hash, subaccount: 0, fee: -1, left: 0 };
const fill = { ...order, taker: "buy", buyer: party, seller: party };
const holdings = [{ asset: 1, free: 2, reserved: 3 }];

/** Each reader with valid responses. */
const READERS: readonly (readonly [name: string, read: (json: unknown) => unknown, ...responses: unknown[]])[] = [
  ["submission", answers.outcomesOf, { results: [{ status: "accepted", hash }, refusal] }],
  ["transaction", answers.transactionStatusOf, executed, { status: "unknown", dropped: refusal }, { status: "pending", expiryHeight: 9 }],
  ["sealing", answers.sealingOf, key, { status: "generating", detail: "dealing" }],
  ["status", answers.nodeStatusOf, status],
  ["block", answers.certifiedBlockOf, { encodedHeader: hash, certificate: { hex: hash } }],
  ["block-transactions", answers.transactionsOf, { transactions: [hash, hash] }],
  ["account", answers.accountStatusOf, account],
  ["history", historyPageOf, { toHeight: 3, transactions: [{ ...order, ...result, hash, sender: hash, operations: [operation] }] }],
  ["builder", bundles.builderOf, builder],
  [
    "bundle",
    (json) => bundles.bundleStatusOf(json, hash as Parameters<typeof bundles.bundleStatusOf>[1]),
    { id: hash, status: "offered", height: 3, sequence: 1, value: "4" },
    { id: hash, status: "included", height: 3, blockHash: hash, group: 0 },
    notIncluded({ type: "executionFailed", ...result, operations: [operation] }),
    notIncluded({ type: "conflict", with: { type: "transaction", hash } }),
    notIncluded({ type: "tipNotPaid", declared: "4", measured: "-1" }),
  ],
  ["markets", markets.marketListOf, { height: 3, markets: [market], assets: [{ asset: 1, grainDigits: 2, unit: 1, held: 5 }] }],
  ["book", markets.bookOf, { height: 3, market: 1, bids: [level], asks: [level] }],
  ["candles", markets.candlesOf, { candles: [{ startMs: 1, open: 2, high: 3, low: 1, close: 2, size: 5, trades: 1 }] }],
  [
    "subaccount",
    markets.subaccountOf,
    { height: 3, cancelAfter: 0, quoteNumber: 1, holdings, orders: [{ ...order, tillMs: 0, place: 1 }] },
  ],
  ["order", markets.orderStatusOf, { ...order, status: "filled", filledSize: 2, openSize: 0, fees: -1, averagePrice: 9.5 }],
  ["fills", markets.fillsPageOf, { toHeight: 3, fills: [fill], next: "3.0" }],
  ["market-proof", markets.marketProofOf, certified],
  ["market-change", (json) => markets.marketChangeOf(objectOf(json)?.type, objectOf(json) ?? {}), { ...order, type: "gone" }],
];
