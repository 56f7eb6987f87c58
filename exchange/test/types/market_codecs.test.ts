/** Operations on markets and events of markets: what is written is read back, and bytes that mean nothing are refused. */

import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import t from "tap";
import { hashes, integersFrom, record } from "../../../test/support/arbitraries.ts";
import { holds } from "../../../test/support/property.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import {
  decodeMarketOperation,
  encodeMarketOperation,
  MARKET_OPERATION_KINDS,
  type MarketOperation,
} from "../../../types/markets/market_operation.ts";
import { MARKET_EVENT_BYTES } from "../../../types/markets/root_limits.ts";
import { MARKET_STATES } from "../../../types/markets/terms.ts";
import { decodeMarketEvents, encodeMarketEvent, GONE_REASONS, type MarketEvent } from "../../types/markets/market_event.ts";
import { quoteOfOrderId, quoteOrderId } from "../../types/markets/markets.ts";

const uint = (bits: number): fc.Arbitrary<number> => integersFrom(0, 2 ** bits - 1);
const sides = fc.constantFrom("buy", "sell");
const states = fc.constantFrom(...(Object.keys(MARKET_STATES) as (keyof typeof MARKET_STATES)[]));
const [subaccount, market, asset] = [uint(16), uint(32), uint(32)];

const operations = fc.oneof(
  record({ type: fc.constantFrom("subaccountOpen", "subaccountClose"), subaccount }),
  record({ type: fc.constantFrom("deposit", "withdraw"), subaccount, asset, grains: uint(53) }),
  record({
    type: fc.constant("agentSet"),
    subaccount,
    market,
    key: hashes(),
    rights: fc.constantFrom("none", "cancel", "trade"),
    tillMs: uint(53),
  }),
  record({ type: fc.constant("agentServe"), subaccount, owner: fc.oneof(hashes(), fc.constant(ZERO_HASH)) }),
  record({
    type: fc.constant("place"),
    subaccount,
    market,
    side: sides,
    mode: fc.constantFrom("limit", "immediateOrCancel", "fillOrKill", "postOnly"),
    price: uint(32),
    size: uint(32),
    tillMs: uint(53),
    id: uint(53),
  }),
  record({ type: fc.constant("cancel"), subaccount, market, id: uint(53), openSize: uint(32) }),
  record({ type: fc.constant("cancelAll"), subaccount, market, sides: fc.constantFrom("buy", "sell", "both") }),
  record({ type: fc.constant("cancelAfter"), subaccount, height: uint(53) }),
  record({ type: fc.constant("cancelAfterTime"), subaccount, timeMs: uint(53) }),
  record({
    type: fc.constant("quote"),
    subaccount,
    market,
    layer: uint(8),
    bid: uint(32),
    bidSize: uint(32),
    ask: uint(32),
    askSize: uint(32),
    tillMs: uint(53),
    number: uint(53),
  }),
  record({ type: fc.constant("assetAdmit"), asset, grainDigits: uint(8), unit: uint(53) }),
  record({ type: fc.constant("marketSet"), market, state: states }),
  record({ type: fc.constant("marketOpen"), market, base: asset, quote: asset, lot: uint(53), tickValue: uint(53) }),
) as fc.Arbitrary<MarketOperation>;

t.test("encodeMarketOperation: every operation is read back as it was, whatever its flags", async (t) => {
  const seen = new Set<string>();
  const property = fc.property(operations, fc.boolean(), (operation, isLinked) => {
    const kind = operation.type === "cancelAfterTime" ? "cancelAfter" : operation.type;
    seen.add(kind);
    const encoded = encodeMarketOperation(operation);
    const decoded = decodeMarketOperation({ ...encoded, flags: isLinked ? 1 : 0 });
    return encoded.kind === MARKET_OPERATION_KINDS[kind] && isDeepStrictEqual(decoded, operation);
  });
  await holds(t, property, 500);
  t.equal(seen.size, Object.keys(MARKET_OPERATION_KINDS).length, "all kinds were drawn");
});

t.test("decodeMarketOperation: other kinds, options without a meaning and bytes that a kind does not use are refused", async (t) => {
  const place = encodeMarketOperation({
    type: "place",
    subaccount: 1,
    market: 1,
    side: "buy",
    mode: "limit",
    price: 5,
    size: 6,
    tillMs: 0,
    id: 7,
  });
  t.equal(decodeMarketOperation({ ...place, kind: 3 }), undefined, "a transfer");
  t.equal(decodeMarketOperation({ ...place, amount: 1n }), undefined, "an unused byte");
  const options = (byte: number) => ({
    ...place,
    account: `${byte.toString(16).padStart(2, "0")}${place.account.slice(2)}` as typeof place.account,
  });
  t.match(decodeMarketOperation(options(1)), { side: "sell", mode: "limit" });
  t.equal(decodeMarketOperation(options(6)), undefined, "two modes at once");
});

const party = record({ subaccount: uint(32), id: uint(53), fee: integersFrom(-(2 ** 52), 2 ** 52), left: uint(32) });
const order = { market, side: sides, price: uint(30), size: uint(32), subaccount: uint(32), id: uint(53) };
const events = fc.oneof(
  record({
    type: fc.constant("fill"),
    market,
    price: uint(30),
    size: uint(32),
    taker: fc.constantFrom("buy", "sell", "both"),
    buyer: party,
    seller: party,
  }),
  record({ type: fc.constant("rested"), ...order, place: uint(53), tillMs: uint(53) }),
  record({ type: fc.constant("gone"), ...order, why: fc.constantFrom(...Object.keys(GONE_REASONS)) }),
  record({ type: fc.constant("market"), market, state: states, base: asset, quote: asset, lot: uint(52), tickValue: uint(52) }),
) as fc.Arbitrary<MarketEvent>;

t.test("decodeMarketEvents: every event is read back as it was, in order", async (t) => {
  const property = fc.property(fc.array(events, { maxLength: 5 }), (list) => {
    const bytes = Buffer.concat(list.map(encodeMarketEvent));
    return isDeepStrictEqual(decodeMarketEvents(bytes), list);
  });
  await holds(t, property, 300);
  t.equal(decodeMarketEvents(new Uint8Array(MARKET_EVENT_BYTES)), undefined, "no event has type 0");
  t.equal(decodeMarketEvents(new Uint8Array(63)), undefined);
});

t.test("quoteOrderId: market, layer and side are read back; ids that users choose belong to no quote", async (t) => {
  const property = fc.property(record({ market: uint(32), layer: integersFrom(0, 15), side: sides }), (quote) => {
    const id = quoteOrderId(quote as Parameters<typeof quoteOrderId>[0]);
    return Number.isSafeInteger(id) && isDeepStrictEqual(quoteOfOrderId(id), quote);
  });
  await holds(t, property, 100);
  t.equal(quoteOfOrderId(2 ** 52 - 1), undefined);
});
