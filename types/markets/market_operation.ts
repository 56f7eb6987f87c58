/** Operations on markets, in the 64 bytes of every operation (types/transactions/transaction.ts). This is only the codec: the ledger's
 *  rules say what each operation does and when it is refused. Unused bytes are zero. */

import { bytesEqual, fromHex, toHex } from "../bytes.ts";
import { type AccountId, ZERO_HASH } from "../ids.ts";
import { OPERATION_BYTES, type Operation } from "../transactions/transaction.ts";
import { type AgentRights, MARKET_STATES, type MarketState, type Side } from "./terms.ts";

export const MARKET_OPERATION_KINDS = {
  subaccountOpen: 32,
  subaccountClose: 33,
  deposit: 34,
  withdraw: 35,
  agentSet: 36,
  agentServe: 37,
  place: 38,
  cancel: 39,
  cancelAll: 40,
  cancelAfter: 41,
  quote: 42,
  assetAdmit: 43,
  marketSet: 44,
  marketOpen: 45,
} as const;
export type MarketOperationKind = keyof typeof MARKET_OPERATION_KINDS;

/** `orderLimitSet` is the kind of `cancelAfter` with this option, which version 1 of the markets refuses as a reserved field. */
export const ORDER_LIMIT_OPTION = 1;
/** X237: `cancelAfterTime` is that kind with this option. */
export const CANCEL_TIME_OPTION = 2;
const CANCEL_AFTER_OPTIONS: Partial<Record<MarketOperation["type"], number>> = {
  orderLimitSet: ORDER_LIMIT_OPTION,
  cancelAfterTime: CANCEL_TIME_OPTION,
};

/** limit: takes what it can, and the rest waits in the book. The next two never rest; postOnly never takes. */
export type OrderMode = "limit" | "immediateOrCancel" | "fillOrKill" | "postOnly";

interface OfSubaccount {
  /** The sender's subaccount number or, if the sender is an agent, the number of the subaccount that it serves. */
  readonly subaccount: number;
}

interface OfMarket extends OfSubaccount {
  readonly market: number;
}

/** Prices are in ticks, sizes in lots, scaled base units as `Holding` has them. `tillMs` is block time; 0: no end. */
export type MarketOperation =
  | ({ readonly type: "subaccountOpen" | "subaccountClose" } & OfSubaccount)
  | ({ readonly type: "deposit" | "withdraw"; readonly asset: number; readonly grains: number } & OfSubaccount)
  /** The owner authorizes an agent key to trade for this subaccount. `market` is one market, or ALL_MARKETS. */
  | ({ readonly type: "agentSet"; readonly key: AccountId; readonly rights: AgentRights; readonly tillMs: number } & OfMarket)
  /** From now on the sender trades for this subaccount. With ZERO_HASH as owner it trades for its own again. */
  | ({ readonly type: "agentServe"; readonly owner: AccountId } & OfSubaccount)
  | ({
      readonly type: "place";
      readonly side: Side;
      readonly mode: OrderMode;
      /** Only in a contract market: the order is cut to the position (X70). */
      readonly isReduceOnly?: boolean | undefined;
      readonly price: number;
      readonly size: number;
      readonly tillMs: number;
      readonly id: number;
    } & OfMarket)
  /** Cancels only if exactly `openSize` is still open; 0 cancels unconditionally. With `keptSize`, so many lots stay open (X238). */
  | ({ readonly type: "cancel"; readonly id: number; readonly openSize: number; readonly keptSize?: number | undefined } & OfMarket)
  /** `market`: one, or ALL_MARKETS. From version 2 on, quotes with a number below `number` are refused there afterwards (X75). */
  | ({ readonly type: "cancelAll"; readonly sides: Side | "both"; readonly number?: number } & OfMarket)
  /** From version 2 on: the owner limits the value of one order, in units of its quote asset; 0: no limit (X54). */
  | ({ readonly type: "orderLimitSet"; readonly units: number } & OfSubaccount)
  /** Above this height all orders of the subaccount are cancelled; 0: never. */
  | ({ readonly type: "cancelAfter"; readonly height: number } & OfSubaccount)
  /** The same from this block time on (X237). */
  | ({ readonly type: "cancelAfterTime"; readonly timeMs: number } & OfSubaccount)
  /** Replaces both sides of one layer; a size of 0 leaves a side empty. */
  | ({
      readonly type: "quote";
      readonly layer: number;
      readonly bid: number;
      readonly bidSize: number;
      readonly ask: number;
      readonly askSize: number;
      readonly tillMs: number;
      readonly number: number;
    } & OfMarket)
  | { readonly type: "assetAdmit"; readonly asset: number; readonly grainDigits: number; readonly unit: number }
  | {
      readonly type: "marketSet";
      readonly market: number;
      readonly state: MarketState;
      /** From version 2 on (X71): an auction every `batchMs`, the first at `auctionAtMs`. `auctionAtMs` alone is an opening auction. */
      readonly batchMs?: number;
      readonly auctionAtMs?: number;
    }
  | {
      readonly type: "marketOpen";
      readonly market: number;
      readonly base: number;
      readonly quote: number;
      readonly lot: number;
      readonly tickValue: number;
    };

/** Bits of an order's options (X14). */
export const ORDER_OPTIONS = { sell: 1, immediateOrCancel: 2, fillOrKill: 4, postOnly: 8 } as const;
/** X70: one more bit, which only contract markets accept. */
const REDUCE_ONLY_OPTION = 16;
/** Sides of `cancelAll`, by bit. */
export const CANCEL_SIDES = { buy: 1, sell: 2, both: 3 } as const;
export const AGENT_RIGHTS = { none: 0, cancel: 1, trade: 2 } as const;

/** Does the field `account` of an operation of this kind hold an account? Most operations on markets have prices and sizes there. */
export function hasAccountField(kind: number): boolean {
  const { subaccountOpen, marketOpen, agentSet, agentServe } = MARKET_OPERATION_KINDS;
  return kind < subaccountOpen || kind > marketOpen || kind === agentSet || kind === agentServe;
}

/** Does every field fit its bytes? Encoding does not check: a misspelt side would become "buy". */
export function isEncodable(operation: MarketOperation): boolean {
  const values: Readonly<Record<string, unknown>> = { ...operation };
  const fields = FIELDS[operation.type];
  return Object.keys(fields).every((name) => (fields[name] as Field).canCarry(values[name]));
}

/** As an operation of a transaction; set its linked flag where it belongs to a chain. */
export function encodeMarketOperation(operation: MarketOperation): Operation {
  const { view, bytes } = scratch;
  bytes.fill(0);
  const option = CANCEL_AFTER_OPTIONS[operation.type];
  view.setUint8(8, option ?? 0);
  view.setUint8(0, MARKET_OPERATION_KINDS[option === undefined ? (operation.type as MarketOperationKind) : "cancelAfter"]);
  const values: Readonly<Record<string, unknown>> = { ...operation };
  const fields = FIELDS[operation.type];
  for (const name of Object.keys(fields)) (fields[name] as Field).write(view, values[name]);
  return {
    kind: view.getUint8(0),
    flags: 0,
    index: view.getUint16(2, true),
    asset: view.getUint32(4, true),
    account: toHex<AccountId>(bytes.subarray(8, 40)),
    amount: view.getBigUint64(40, true) + (view.getBigUint64(48, true) << 64n),
    reference: Number(view.getBigUint64(56, true)),
  };
}

/** Returns undefined for another kind, or for invalid bytes. Flags are ignored. */
export function decodeMarketOperation(operation: Operation): MarketOperation | undefined {
  const kind = TYPES.get(operation.kind);
  if (kind === undefined) return undefined;
  const bytes = bytesOf(operation);
  const view = new DataView(bytes.buffer);
  const option = kind === "cancelAfter" ? bytes[8] : 0;
  const type = option === ORDER_LIMIT_OPTION ? "orderLimitSet" : option === CANCEL_TIME_OPTION ? "cancelAfterTime" : kind;
  const present = Object.entries(FIELDS[type]).filter(([, field]) => field.isOptional !== true || field.read(view) !== 0);
  const fields = present.map(([name, field]) => [name, field.read(view)] as const);
  if (fields.some(([, value]) => value === undefined)) return undefined;
  const decoded = { type, ...Object.fromEntries(fields) } as MarketOperation;
  return bytesEqual(bytesOf(encodeMarketOperation(decoded)), bytes) ? decoded : undefined;
}

function bytesOf({ kind, index, asset, account, amount, reference }: Operation): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(OPERATION_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint8(0, kind);
  view.setUint16(2, index, true);
  view.setUint32(4, asset, true);
  bytes.set(fromHex(account), 8);
  view.setBigUint64(40, amount & (2n ** 64n - 1n), true);
  view.setBigUint64(48, amount >> 64n, true);
  view.setBigUint64(56, BigInt(reference), true);
  return bytes;
}

interface Field {
  /** The field is left out where it is 0. */
  readonly isOptional?: boolean;
  canCarry(value: unknown): boolean;
  write(view: DataView, value: unknown): void;
  /** Returns undefined if the bytes encode no value. */
  read(view: DataView): unknown;
}

const isBelow = (end: number) => (value: unknown) => Number.isInteger(value) && (value as number) >= 0 && (value as number) < end;

const uint8 = (at: number): Field => ({
  canCarry: isBelow(2 ** 8),
  write: (view, value) => view.setUint8(at, value as number),
  read: (view) => view.getUint8(at),
});
const uint16 = (at: number): Field => ({
  canCarry: isBelow(2 ** 16),
  write: (view, value) => view.setUint16(at, value as number, true),
  read: (view) => view.getUint16(at, true),
});
const uint32 = (at: number): Field => ({
  canCarry: isBelow(2 ** 32),
  write: (view, value) => view.setUint32(at, value as number, true),
  read: (view) => view.getUint32(at, true),
});
const uint53 = (at: number): Field => ({
  canCarry: isBelow(2 ** 53),
  write: (view, value) => view.setBigUint64(at, BigInt(value as number), true),
  read(view) {
    const value = Number(view.getBigUint64(at, true));
    return Number.isSafeInteger(value) ? value : undefined;
  },
});
const optional = (field: Field): Field => ({
  isOptional: true,
  canCarry: (value) => field.canCarry(value ?? 0),
  write: (view, value) => field.write(view, value ?? 0),
  read: field.read,
});
const account = (at: number): Field => ({
  canCarry: (value) => typeof value === "string" && /^[0-9a-f]{64}$/.test(value),
  write: (view, value) => new Uint8Array(view.buffer).set(fromHex((value ?? ZERO_HASH) as string), at),
  read: (view) => toHex(new Uint8Array(view.buffer, view.byteOffset + at, 32)),
});
/** One of `names` in the bits that `mask` leaves in a byte. */
const choice = (at: number, mask: number, names: Readonly<Record<string, number>>): Field => ({
  canCarry: (value) => typeof value === "string" && Object.hasOwn(names, value),
  write: (view, value) => view.setUint8(at, (view.getUint8(at) & ~mask) | (names[value as string] as number)),
  read: (view) => Object.keys(names).find((name) => names[name] === (view.getUint8(at) & mask)),
});
const flag = (at: number, bit: number): Field => ({
  isOptional: true,
  canCarry: (value) => value === undefined || typeof value === "boolean",
  write: (view, value) => view.setUint8(at, view.getUint8(at) | (value === true ? bit : 0)),
  read: (view) => ((view.getUint8(at) & bit) === 0 ? 0 : true),
});

const { sell, ...modes } = ORDER_OPTIONS;
const ofSubaccount = { subaccount: uint16(2) };
const ofMarket = { ...ofSubaccount, market: uint32(4) };
const money = { ...ofSubaccount, asset: uint32(4), grains: uint53(56) };

const FIELDS: Readonly<Record<MarketOperation["type"], Readonly<Record<string, Field>>>> = {
  subaccountOpen: ofSubaccount,
  subaccountClose: ofSubaccount,
  deposit: money,
  withdraw: money,
  agentSet: { ...ofMarket, key: account(8), rights: choice(40, 0xff, AGENT_RIGHTS), tillMs: uint53(56) },
  agentServe: { ...ofSubaccount, owner: account(8) },
  place: {
    ...ofMarket,
    side: choice(8, sell, { buy: 0, sell }),
    mode: choice(8, 0xff & ~sell & ~REDUCE_ONLY_OPTION, { limit: 0, ...modes }),
    isReduceOnly: flag(8, REDUCE_ONLY_OPTION),
    price: uint32(12),
    size: uint32(16),
    tillMs: uint53(24),
    id: uint53(56),
  },
  cancel: { ...ofMarket, keptSize: optional(uint32(12)), openSize: uint32(16), id: uint53(56) },
  cancelAll: { ...ofMarket, sides: choice(8, 0xff, CANCEL_SIDES), number: optional(uint53(56)) },
  orderLimitSet: { ...ofSubaccount, units: uint53(56) },
  cancelAfter: { ...ofSubaccount, height: uint53(56) },
  cancelAfterTime: { ...ofSubaccount, timeMs: uint53(56) },
  quote: {
    ...ofMarket,
    layer: uint8(8),
    bid: uint32(12),
    bidSize: uint32(16),
    tillMs: uint53(24),
    ask: uint32(32),
    askSize: uint32(36),
    number: uint53(56),
  },
  assetAdmit: { asset: uint32(4), grainDigits: uint8(8), unit: uint53(56) },
  marketSet: { market: uint32(4), state: choice(8, 0xff, MARKET_STATES), batchMs: optional(uint32(12)), auctionAtMs: optional(uint53(24)) },
  marketOpen: { market: uint32(4), base: uint32(8), quote: uint32(12), lot: uint53(16), tickValue: uint53(24) },
};

/** A maker encodes thousands of quotes a second, and a buffer for each would cost more than the rest. */
const scratchBuffer = new ArrayBuffer(OPERATION_BYTES);
const scratch = { view: new DataView(scratchBuffer), bytes: new Uint8Array(scratchBuffer) };

const TYPES: ReadonlyMap<number, MarketOperationKind> = new Map(
  Object.entries(MARKET_OPERATION_KINDS).map(([type, kind]) => [kind, type as MarketOperationKind]),
);
