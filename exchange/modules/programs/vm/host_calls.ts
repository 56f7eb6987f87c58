/** VM21, VM22: the functions that programs import. Each checks its pointers and pays before it works. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { assert } from "../../../../types/assert.ts";
import { price } from "../../options/wire/black.ts";
import { type Charge, HOST_IMPORTS, type Host, type HostImportName, Trap, trap } from "../wire/wasm/abi.ts";
import { printable } from "../wire/wasm/binary.ts";
import { MEMORY_BYTES, SLOT_KEY_BYTES, SLOT_VALUE_BYTES, VM_LIMITS } from "../wire/wasm/limits.ts";

/** What a program can learn about its call. */
export interface CallContext {
  readonly input: Uint8Array;
  /** Account ids of 32 bytes. */
  readonly caller: Uint8Array;
  readonly self: Uint8Array;
  /** An amount of 0 if there is none. */
  readonly payment: { readonly asset: number; readonly amount: bigint };
  readonly nowMs: number;
  readonly host: Host;
}

export interface RunningCall {
  readonly context: CallContext;
  readonly charge: Charge;
  output: Uint8Array;
}

const ACCOUNT_BYTES = 32;
const SIGNATURE_BYTES = 64;
const AMOUNT_BYTES = 16;
const AMOUNT_END = 1n << 128n;
const YEAR_MS = 365 * 86_400_000;
const SAFE_MAX = BigInt(Number.MAX_SAFE_INTEGER);
const EMPTY_CELL = new Uint8Array(SLOT_VALUE_BYTES);

/** The programs' memory. The engine passes every i32 as a signed number, so each method reads pointers and lengths as unsigned. */
export class GuestMemory {
  readonly bytes: Uint8Array;
  readonly #view: DataView;

  constructor(buffer: ArrayBuffer) {
    this.bytes = new Uint8Array(buffer);
    this.#view = new DataView(buffer);
  }

  check(pointer: number, length: number): number {
    return (pointer >>> 0) + (length >>> 0) <= MEMORY_BYTES ? pointer : trap("a host call got a pointer outside the memory");
  }

  /** Valid until the program goes on. */
  view(pointer: number, length: number): Uint8Array {
    return this.bytes.subarray(this.check(pointer, length), pointer + length);
  }

  read(pointer: number, length: number): Uint8Array {
    return this.bytes.slice(this.check(pointer, length), pointer + length);
  }

  write(pointer: number, bytes: Uint8Array): void {
    this.bytes.set(bytes, this.check(pointer, bytes.length));
  }

  /** Writes at most `room` of the bytes, and returns how many there are. */
  writeUpTo(pointer: number, room: number, bytes: Uint8Array): number {
    this.check(pointer, room);
    this.write(pointer, bytes.length > room ? bytes.subarray(0, room) : bytes);
    return bytes.length;
  }

  readAmount(pointer: number): bigint {
    this.check(pointer, AMOUNT_BYTES);
    return this.#view.getBigUint64(pointer, true) | (this.#view.getBigUint64(pointer + 8, true) << 64n);
  }

  writeAmount(pointer: number, amount: bigint): void {
    this.check(pointer, AMOUNT_BYTES);
    this.#view.setBigUint64(pointer, amount, true);
    this.#view.setBigUint64(pointer + 8, amount >> 64n, true);
  }
}

export type HostCall = (...values: never[]) => unknown;

/** The runner takes each call's fixed fuel. */
export function createHostCalls(memory: GuestMemory, running: () => RunningCall): Record<HostImportName, HostCall> {
  const context = (): CallContext => running().context;
  const chargeBytes = (name: HostImportName, length: number): void =>
    running().charge(Math.floor((length >>> 0) * HOST_IMPORTS[name].fuelPerByte));
  const readAtMost = (name: HostImportName, lengthMax: number, pointer: number, length: number): Uint8Array => {
    if (length >>> 0 > lengthMax) trap(`${name} takes at most ${lengthMax} bytes`);
    chargeBytes(name, length);
    return memory.read(pointer, length);
  };
  const readMessage = (name: HostImportName, pointer: number, length: number): Uint8Array =>
    readAtMost(name, VM_LIMITS.messageBytes, pointer, length);
  return {
    ...createStateCalls(
      memory,
      () => context().host,
      (fuel) => running().charge(fuel),
    ),
    ...createPrecompiles(memory, () => context().host, chargeBytes),
    input: (to: number, room: number) => {
      chargeBytes("input", context().input.length);
      return memory.writeUpTo(to, room, context().input);
    },
    output: (from: number, length: number) => {
      running().output = readAtMost("output", VM_LIMITS.outputBytes, from, length);
    },
    abort: (from: number, length: number) => {
      throw new Trap("aborted", printable(readMessage("abort", from, length)));
    },
    caller: (to: number) => memory.write(to, context().caller),
    self: (to: number) => memory.write(to, context().self),
    payment: (to: number) => {
      memory.writeAmount(to, context().payment.amount);
      return context().payment.asset;
    },
    now: () => BigInt(context().nowMs),
    emit: (from: number, length: number) => context().host.emit(readMessage("emit", from, length)),
    query: (kind: number, from: number, length: number, to: number, room: number) => {
      memory.check(to, room);
      const result = context().host.query(kind >>> 0, readMessage("query", from, length), running().charge);
      return result === undefined ? -1 : memory.writeUpTo(to, room, result);
    },
    operate: (kind: number, from: number, length: number) =>
      context().host.operate(kind >>> 0, readMessage("operate", from, length), running().charge),
  };
}

function createStateCalls(memory: GuestMemory, host: () => Host, charge: Charge) {
  return {
    get: (key: number, to: number) => {
      memory.check(to, SLOT_VALUE_BYTES);
      const value = host().get(memory.read(key, SLOT_KEY_BYTES)) ?? EMPTY_CELL;
      assert(value.length === SLOT_VALUE_BYTES, "a cell has 64 bytes");
      memory.write(to, value);
    },
    put: (key: number, from: number) => {
      const value = memory.read(from, SLOT_VALUE_BYTES);
      if (value.every((byte) => byte === 0)) host().delete(memory.read(key, SLOT_KEY_BYTES), charge);
      else host().put(memory.read(key, SLOT_KEY_BYTES), value, charge);
    },
    delete: (key: number) => host().delete(memory.read(key, SLOT_KEY_BYTES), charge),
    balance: (asset: number, to: number) => memory.writeAmount(memory.check(to, AMOUNT_BYTES), host().balance(asset >>> 0)),
    transfer: (to: number, asset: number, from: number) => {
      const [payee, amount] = [memory.read(to, ACCOUNT_BYTES), memory.readAmount(from)];
      return amount === 0n ? 0 : host().transfer(payee, asset >>> 0, amount);
    },
    setTimer: (atMs: bigint, fuel: number) => {
      if (fuel >>> 0 > VM_LIMITS.fuel) trap(`a timer has at most ${VM_LIMITS.fuel} fuel`);
      return host().setTimer(safeInteger(atMs, "the time of a timer"), fuel);
    },
  };
}

function createPrecompiles(memory: GuestMemory, host: () => Host, chargeBytes: (name: HostImportName, length: number) => void) {
  return {
    sha256: (from: number, length: number, to: number) => {
      chargeBytes("sha256", length);
      memory.write(memory.check(to, 32), sha256(memory.view(from, length)));
    },
    ed25519Verify: (key: number, from: number, length: number, signature: number) => {
      chargeBytes("ed25519Verify", length);
      return Number(
        host().verifyEd25519(memory.read(key, ACCOUNT_BYTES), memory.read(from, length), memory.read(signature, SIGNATURE_BYTES)),
      );
    },
    mulDiv: (left: number, right: number, below: number, to: number) => {
      memory.check(to, AMOUNT_BYTES);
      const [product, divisor] = [memory.readAmount(left) * memory.readAmount(right), memory.readAmount(below)];
      const quotient = divisor === 0n ? AMOUNT_END : product / divisor;
      if (quotient >= AMOUNT_END) return 0;
      memory.writeAmount(to, quotient);
      return 1;
    },
    blackScholes: (isPut: number, forward: bigint, strike: bigint, volatilityPpm: number, remainingMs: bigint) => {
      if (forward === 0n || strike === 0n) trap("the forward and the strike must be above 0");
      const value = price({
        kind: isPut === 0 ? "call" : "put",
        forward: safeInteger(forward, "the forward"),
        strike: safeInteger(strike, "the strike"),
        volatility: (volatilityPpm >>> 0) / 1_000_000,
        years: safeInteger(remainingMs, "the time to expiry") / YEAR_MS,
      });
      return BigInt(Math.floor(value));
    },
  };
}

const safeInteger = (value: bigint, what: string): number =>
  value >= 0n && value <= SAFE_MAX ? Number(value) : trap(`${what} must be below 2^53`);
