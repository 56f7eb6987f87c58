/** What a Sealstone program imports. This is AssemblyScript, which `sealstone program build` compiles.
 *
 *  Every call starts with a memory of zeros: only cells last. A call that fails is undone as a whole. An integer that overflows fails it. */

@external("env", "input") declare function hostInput(to: usize, room: i32): i32;
@external("env", "output") declare function hostOutput(from: usize, length: i32): void;
@external("env", "abort") declare function hostAbort(from: usize, length: i32): void;
@external("env", "caller") declare function hostCaller(to: usize): void;
@external("env", "self") declare function hostSelf(to: usize): void;
@external("env", "payment") declare function hostPayment(to: usize): u32;
@external("env", "now") declare function hostNow(): u64;
@external("env", "emit") declare function hostEmit(from: usize, length: i32): void;
@external("env", "get") declare function hostGet(key: usize, to: usize): void;
@external("env", "put") declare function hostPut(key: usize, from: usize): void;
@external("env", "delete") declare function hostDelete(key: usize): void;
@external("env", "balance") declare function hostBalance(asset: u32, to: usize): void;
@external("env", "transfer") declare function hostTransfer(to: usize, asset: u32, amount: usize): i32;
@external("env", "query") declare function hostQuery(kind: i32, from: usize, length: i32, to: usize, room: i32): i32;
@external("env", "operate") declare function hostOperate(kind: i32, from: usize, length: i32): i32;
@external("env", "setTimer") declare function hostSetTimer(atMs: u64, fuel: i32): i32;
@external("env", "sha256") declare function hostSha256(from: usize, length: i32, to: usize): void;
@external("env", "ed25519Verify") declare function hostVerify(key: usize, from: usize, length: i32, signature: usize): i32;
@external("env", "mulDiv") declare function hostMulDiv(a: usize, b: usize, c: usize, to: usize): i32;
@external("env", "blackScholes") declare function hostBlack(isPut: i32, forward: u64, strike: u64, volatilityPpm: u32, ms: u64): u64;

const CELL_BYTES = 64;
const MESSAGE_BYTES = 256;

@inline function addressOf<T>(object: T): usize {
  return changetype<usize>(object);
}

// Failing

/** Fails the call. A view or dry run shows the message. */
export function fail(message: string): void {
  const text = new Writer(message.length).text(message);
  hostAbort(text.start, min(text.length, MESSAGE_BYTES));
  unreachable();
}

export function check(condition: bool, message: string): void {
  if (!condition) fail(message);
}

/** The compiler calls this for `assert`, `throw` and an index out of range. */
@global export function abortProgram(message: string | null, file: string | null, line: u32, column: u32): void {
  fail(message === null ? "an assertion failed" : message);
}

// Values

/** An unsigned integer of 128 bits, as the ledger's amounts are. A result that does not fit fails the call. */
@final export class U128 {
  constructor(readonly low: u64 = 0, readonly high: u64 = 0) {}

  get isZero(): bool {
    return (this.low | this.high) == 0;
  }

  toU64(): u64 {
    check(this.high == 0, "a number is too large");
    return this.low;
  }

  /** this * factor / divisor, rounded down. The product has 256 bits. */
  mulDiv(factor: U128, divisor: U128): U128 {
    const result = new U128();
    check(hostMulDiv(addressOf(this), addressOf(factor), addressOf(divisor), addressOf(result)) == 1, "a number is too large");
    return result;
  }

  @operator("+") add(other: U128): U128 {
    const low = this.low + other.low;
    const sum = new U128(low, this.high + other.high + u64(low < this.low));
    check(sum >= this, "a number is too large");
    return sum;
  }

  @operator("-") subtract(other: U128): U128 {
    check(this >= other, "a number is below zero");
    return new U128(this.low - other.low, this.high - other.high - u64(this.low < other.low));
  }

  @operator("==") equals(other: U128): bool { return this.low == other.low && this.high == other.high; }
  @operator("!=") differs(other: U128): bool { return !this.equals(other); }
  @operator("<") isBelow(other: U128): bool { return this.high == other.high ? this.low < other.low : this.high < other.high; }
  @operator(">") isAbove(other: U128): bool { return other.isBelow(this); }
  @operator("<=") isAtMost(other: U128): bool { return !other.isBelow(this); }
  @operator(">=") isAtLeast(other: U128): bool { return !this.isBelow(other); }
}

/** An account, a hash, a symbol, or the key of a cell. */
@final export class Bytes32 {
  private a: u64 = 0;
  private b: u64 = 0;
  private c: u64 = 0;
  private d: u64 = 0;

  @operator("==") equals(other: Bytes32): bool {
    return this.a == other.a && this.b == other.b && this.c == other.c && this.d == other.d;
  }

  @operator("!=") differs(other: Bytes32): bool { return !this.equals(other); }
}

export type Account = Bytes32;

/** So many of an asset's smallest units. */
@final export class Amount {
  constructor(readonly asset: u32, readonly units: U128) {}
}

/** Reads fields in order, little-endian and without padding. Reading behind the end fails the call. */
@final export class Reader {
  constructor(private at: usize, public remaining: i32) {}

  /** The address of the next so many bytes. */
  take(length: i32): usize {
    check(u32(length) <= u32(this.remaining), "the input is too short");
    this.remaining -= length;
    this.at += length;
    return this.at - length;
  }

  bool(): bool { return this.u8() != 0; }
  u8(): u8 { return load<u8>(this.take(1)); }
  u16(): u16 { return load<u16>(this.take(2)); }
  u32(): u32 { return load<u32>(this.take(4)); }
  /** Also a `time` or a `decimal`. */
  u64(): u64 { return load<u64>(this.take(8)); }
  i64(): i64 { return load<i64>(this.take(8)); }
  u128(): U128 { return new U128(this.u64(), this.u64()); }
  amount(): Amount { return new Amount(this.u32(), this.u128()); }

  bytes32(): Bytes32 {
    const value = new Bytes32();
    memory.copy(addressOf(value), this.take(32), 32);
    return value;
  }
}

/** Writes fields in order. It has room for a cell unless it is given another size. */
@final export class Writer {
  readonly start: usize;
  length: i32 = 0;

  constructor(readonly room: i32 = CELL_BYTES) {
    this.start = heap.alloc(max(room, CELL_BYTES));
  }

  /** Adds so many zeros, and returns their address. */
  extend(length: i32): usize {
    check(u32(length) <= u32(this.room - this.length), "a writer is full");
    this.length += length;
    return this.start + this.length - length;
  }

  bool(value: bool): Writer { return this.u8(u8(value)); }
  u8(value: u8): Writer { store<u8>(this.extend(1), value); return this; }
  u16(value: u16): Writer { store<u16>(this.extend(2), value); return this; }
  u32(value: u32): Writer { store<u32>(this.extend(4), value); return this; }
  u64(value: u64): Writer { store<u64>(this.extend(8), value); return this; }
  i64(value: i64): Writer { return this.u64(u64(value)); }
  u128(value: U128): Writer { return this.u64(value.low).u64(value.high); }
  amount(value: Amount): Writer { return this.u32(value.asset).u128(value.units); }
  bytes32(value: Bytes32): Writer { memory.copy(this.extend(32), addressOf(value), 32); return this; }
  zeros(length: i32): Writer { this.extend(length); return this; }

  /** The next so many bytes of a reader. */
  copy(reader: Reader, length: i32): Writer {
    memory.copy(this.extend(length), reader.take(length), length);
    return this;
  }

  /** ASCII, without a length. */
  text(value: string): Writer {
    const to = this.extend(value.length);
    for (let at = 0; at < value.length; at++) store<u8>(to + at, load<u16>(addressOf(value) + 2 * at));
    return this;
  }
}

// The call

export function input(): Reader {
  const start = heap.alloc(4096);
  return new Reader(start, hostInput(start, 4096));
}

export function output(fields: Writer): void {
  hostOutput(fields.start, fields.length);
}

/** For the method `describe`: one line for each method, such as `withdraw(shares: u128) -> (paid: amount)`. */
export function outputText(text: string): void {
  output(new Writer(text.length).text(text));
}

/** At most 256 bytes. */
export function emit(fields: Writer): void {
  hostEmit(fields.start, fields.length);
}

/** In `onTimer`, the program itself. */
export function caller(): Account {
  const account = new Bytes32();
  hostCaller(addressOf(account));
  return account;
}

export function self(): Account {
  const account = new Bytes32();
  hostSelf(addressOf(account));
  return account;
}

/** The block's time, in milliseconds since 1970. */
export function now(): u64 {
  return hostNow();
}

/** Has the chain call `onTimer` at that time or soon after, in place of any earlier request. False if the fuel cannot be paid for. */
export function setTimer(atMs: u64, fuel: i32): bool {
  return hostSetTimer(atMs, fuel) == 0;
}

export function cancelTimer(): void {
  hostSetTimer(0, 0);
}

// Cells

/** The key of a cell, from a name of at most 32 characters. */
export function key(name: string): Bytes32 {
  return new Reader(new Writer(32).text(name).start, 32).bytes32();
}

/** The key of one of many cells, such as an account's. It is a hash, so that no caller can choose to hit another cell. */
export function keyOf(name: string, item: Bytes32): Bytes32 {
  return sha256(new Writer().bytes32(item).text(name));
}

/** A cell that was never written reads as 64 zeros. */
export function get(key: Bytes32): Reader {
  const start = heap.alloc(CELL_BYTES);
  hostGet(addressOf(key), start);
  return new Reader(start, CELL_BYTES);
}

/** Writing only zeros removes the cell. */
export function put(key: Bytes32, fields: Writer): void {
  check(fields.length <= CELL_BYTES, "a cell has 64 bytes");
  hostPut(addressOf(key), fields.start);
}

export function remove(key: Bytes32): void {
  hostDelete(addressOf(key));
}

// Money

/** What came with the call. It is already part of the balance. Only a method that calls this takes a payment. */
export function payment(): Amount {
  const units = new U128();
  return new Amount(hostPayment(addressOf(units)), units);
}

/** Fails a call with a payment. Chains before revision 5 do not refuse one by themselves. */
export function refusePayment(): void {
  check(payment().units.isZero, "this method takes no payment");
}

export function balance(asset: u32): U128 {
  const units = new U128();
  hostBalance(asset, addressOf(units));
  return units;
}

/** Returns 0, or the ledger's code of the failure. */
export function tryTransfer(to: Account, amount: Amount): i32 {
  return hostTransfer(addressOf(to), amount.asset, addressOf(amount.units));
}

export function transfer(to: Account, amount: Amount): void {
  check(tryTransfer(to, amount) == 0, "the program has too little, or the payee has no account in the asset");
}

// Precompiles

export function sha256(data: Writer): Bytes32 {
  const hash = new Bytes32();
  hostSha256(data.start, data.length, addressOf(hash));
  return hash;
}

/** Takes the 64 bytes of the signature from a reader. */
export function ed25519Verify(signer: Account, message: Writer, signature: Reader): bool {
  return hostVerify(addressOf(signer), message.start, message.length, signature.take(64)) == 1;
}

/** The undiscounted price of a European option, rounded down, in the unit of the forward and the strike. 600_000 ppm are 60% a year. */
export function blackScholes(isPut: bool, forward: u64, strike: u64, volatilityPpm: u32, remainingMs: u64): u64 {
  return hostBlack(i32(isPut), forward, strike, volatilityPpm, remainingMs);
}

// Other modules. All of these fail in a rollup.

/** A row of i64, or null if there is no result. */
export function query(kind: i32, fields: Writer): Reader | null {
  const start = heap.alloc(MESSAGE_BYTES);
  const length = hostQuery(kind, fields.start, fields.length, start, MESSAGE_BYTES);
  return length < 0 ? null : new Reader(start, min(length, MESSAGE_BYTES));
}

/** Returns 0, or the ledger's code of the failure. The call goes on either way. */
export function operate(kind: i32, fields: Writer): i32 {
  return hostOperate(kind, fields.start, fields.length);
}

export function powerOfTen(exponent: i64): U128 {
  let power = new U128(1);
  for (let left = exponent; left > 0; left--) power = power.mulDiv(new U128(10), new U128(1));
  return power;
}

/** The index of a feed such as `key("BTC/USD")`, in units of so many decimals and rounded down. 0 unless it is valid now. */
export function indexPrice(feed: Bytes32, decimals: i32): u64 {
  const symbol = new Writer().bytes32(feed);
  while (symbol.length > 0 && load<u8>(symbol.start + symbol.length - 1) == 0) symbol.length--;
  const row = query(1, symbol);
  if (row === null) return 0;
  const price = new U128(row.u64()).mulDiv(powerOfTen(decimals), powerOfTen(row.i64()));
  return row.i64() == 0 ? 0 : price.toU64();
}

/** In grains, the markets' unit of an asset. */
@final export class Health {
  constructor(readonly asset: u32, readonly cash: i64, readonly equity: i64, readonly initial: i64, readonly maintenance: i64) {}
}

/** Of one of the program's subaccounts. Null if it has no margin. */
export function health(subaccount: u16): Health | null {
  const row = query(2, new Writer().u16(subaccount));
  return row === null ? null : new Health(u32(row.i64()), row.i64(), row.i64(), row.i64(), row.i64());
}

/** The best prices are in ticks, as they were before this block. 0 means none. */
@final export class Market {
  constructor(readonly base: u32, readonly quote: u32, readonly lot: i64, readonly tickValue: i64, readonly bid: i64, readonly ask: i64) {}
}

export function market(id: u32): Market | null {
  const row = query(3, new Writer().u32(id));
  return row === null ? null : new Market(u32(row.i64()), u32(row.i64()), row.i64(), row.i64(), row.i64(), row.i64());
}

/** What a subaccount of the program has outside orders and margin. */
export function freeGrains(subaccount: u16, asset: u32): i64 {
  const row = query(4, new Writer().u16(subaccount).u32(asset));
  return row === null ? 0 : row.i64();
}

/** The units of an asset in one grain. Fails the call if the markets have not admitted the asset. */
export function grainOf(asset: u32): U128 {
  const row = query(5, new Writer().u32(asset));
  if (row !== null) row.i64();
  const digits = row === null ? -1 : row.i64();
  check(digits >= 0, "the markets do not have this asset");
  return powerOfTen(digits);
}

/** In lots, and below 0 if it is short. */
export function positionSize(subaccount: u16, market: u32): i64 {
  const row = query(6, new Writer().u16(subaccount).u32(market));
  return row === null ? 0 : row.i64();
}

export const ALL_MARKETS: u32 = 0xffffffff;

/** Bits of an order's options. Without any it is a limit order to buy. */
export const SELL: u8 = 1;
export const IMMEDIATE_OR_CANCEL: u8 = 2;
export const FILL_OR_KILL: u8 = 4;
export const POST_ONLY: u8 = 8;
export const REDUCE_ONLY: u8 = 16;

function slot(kind: u8, subaccount: u16, subject: u32): Writer {
  return new Writer().u16(kind).u16(subaccount).u32(subject);
}

function operateSlot(fields: Writer, last: u64): i32 {
  return operate(0, fields.zeros(56 - fields.length).u64(last));
}

/** The program pays the subaccount's deposit in the fee asset. */
export function openSubaccount(subaccount: u16): i32 {
  return operateSlot(slot(32, subaccount, 0), 0);
}

export function closeSubaccount(subaccount: u16): i32 {
  return operateSlot(slot(33, subaccount, 0), 0);
}

/** From the program's balance into its subaccount. */
export function depositGrains(subaccount: u16, asset: u32, grains: u64): i32 {
  return operateSlot(slot(34, subaccount, asset), grains);
}

export function withdrawGrains(subaccount: u16, asset: u32, grains: u64): i32 {
  return operateSlot(slot(35, subaccount, asset), grains);
}

/** Gives or takes an agent's right to trade in all markets. It must first have said that it serves the subaccount. It cannot withdraw. */
export function setAgent(subaccount: u16, agent: Account, mayTrade: bool): i32 {
  return operateSlot(slot(36, subaccount, ALL_MARKETS).bytes32(agent).u8(mayTrade ? 2 : 0), 0);
}

/** The price is in ticks and the size in lots. Orders trade at the end of the block, so this call does not see their fills. */
export function placeOrder(subaccount: u16, market: u32, options: u8, price: u32, size: u32, id: u64): i32 {
  return operateSlot(slot(38, subaccount, market).u32(options).u32(price).u32(size), id);
}

export function cancelOrder(subaccount: u16, market: u32, id: u64): i32 {
  return operateSlot(slot(39, subaccount, market), id);
}

/** In the operations of a module, a field of four bytes or more starts at a multiple of four. */
const MARGIN = 7 * 256;

/** From the program's balance into the margin of a subaccount, which then trades contracts and no spot markets. */
export function depositMargin(subaccount: u16, asset: u32, grains: u64): i32 {
  return operate(MARGIN, new Writer().u16(subaccount).zeros(2).u32(asset).u64(grains));
}

export function withdrawMargin(subaccount: u16, grains: u64): i32 {
  return operate(MARGIN + 1, new Writer().u16(subaccount).zeros(2).u64(grains));
}
