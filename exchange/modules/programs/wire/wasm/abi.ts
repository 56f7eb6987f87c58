/** VM21: what a program may import, and what the module that runs it must provide. The layout of input and output is its own (VM23). */

export const IMPORT_MODULE = "env";
export const IMPORT_MEMORY = "memory";
/** Runs before every method, and is none itself. */
export const START_EXPORT = "_start";

export interface HostImport {
  /** The types of the parameters and of the result, as in `i32 i32 -> i32`. */
  readonly signature: string;
  readonly fuel: number;
  /** For each byte of data whose length the program chooses. The sum is rounded down. */
  readonly fuelPerByte: number;
}

const row = (signature: string, fuel: number, fuelPerByte = 0): HostImport => ({ signature, fuel, fuelPerByte });

export const HOST_IMPORTS = {
  input: row("i32 i32 -> i32", 150, 1 / 8),
  output: row("i32 i32 ->", 400, 1),
  abort: row("i32 i32 ->", 0),
  caller: row("i32 ->", 100),
  self: row("i32 ->", 100),
  payment: row("i32 -> i32", 150),
  now: row("-> i64", 100),
  emit: row("i32 i32 ->", 12_000, 4),
  get: row("i32 i32 ->", 1_500),
  put: row("i32 i32 ->", 8_000),
  delete: row("i32 ->", 8_000),
  balance: row("i32 i32 ->", 5_000),
  transfer: row("i32 i32 i32 -> i32", 7_000),
  query: row("i32 i32 i32 i32 i32 -> i32", 5_000),
  operate: row("i32 i32 i32 -> i32", 20_000),
  setTimer: row("i64 i32 -> i32", 16_000),
  sha256: row("i32 i32 i32 ->", 800, 8),
  ed25519Verify: row("i32 i32 i32 i32 -> i32", 50_000, 2),
  mulDiv: row("i32 i32 i32 i32 -> i32", 400),
  blackScholes: row("i32 i64 i64 i32 i64 -> i64", 400),
} as const satisfies Record<string, HostImport>;

export type HostImportName = keyof typeof HOST_IMPORTS;

export const findHostImport = (name: string): HostImport | undefined =>
  Object.hasOwn(HOST_IMPORTS, name) ? HOST_IMPORTS[name as HostImportName] : undefined;

/** Takes more fuel for work whose size only the host knows. Traps if the call has less. */
export type Charge = (fuel: number) => void;

/** The state that a call sees. Every array is a copy that the host may keep. A method fails the call with `trap`; any other exception
 *  passes through `run` unchanged (VM5). */
export interface Host {
  /** The 64 bytes of a storage slot. Undefined reads as zeros. */
  get(key: Uint8Array): Uint8Array | undefined;
  /** The value is never all zero: that is a `delete`. */
  put(key: Uint8Array, value: Uint8Array, charge: Charge): void;
  delete(key: Uint8Array, charge: Charge): void;
  /** What the program can spend, with the payment of this call. */
  balance(asset: number): bigint;
  /** The amount is above 0. Returns 0, or a code for the program. */
  transfer(to: Uint8Array, asset: number, amount: bigint): number;
  emit(data: Uint8Array): void;
  /** Undefined if there is no result. */
  query(kind: number, input: Uint8Array, charge: Charge): Uint8Array | undefined;
  /** Returns 0, or a code for the program. */
  operate(kind: number, input: Uint8Array, charge: Charge): number;
  /** A fuel of 0 cancels the timer. Returns 0, or a code for the program. */
  setTimer(atMs: number, fuel: number): number;
  /** The host's own verifier, so that the VM loads no native addon. */
  verifyEd25519(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean;
}

export type TrapReason = "noMethod" | "outOfFuel" | "stack" | "aborted" | "trap";

/** Ends a call from within a host call. */
export class Trap extends Error {
  override readonly name = "Trap";
  readonly reason: TrapReason;

  constructor(reason: TrapReason, message: string) {
    super(message);
    this.reason = reason;
  }
}

/** Fails the running call. The message is for people, and must not enter the state. */
export function trap(message: string): never {
  throw new Trap("trap", message);
}
