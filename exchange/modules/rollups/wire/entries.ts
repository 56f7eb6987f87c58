/** What a rollup runs: signed calls (OR2) and inbox entries (OR3), and the exits that they lead to (OR9). */

import { asciiBytes, concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId, ChainId } from "../../../../types/ids.ts";
import { createLayout, type Values } from "../../../../types/modules/layout.ts";
import { t } from "../../../../types/schema/index.ts";
import { TAGS } from "../../../../types/votes/signing.ts";
import { CALL_BYTES, CALL_FUEL_MAX, CALL_FUEL_MIN, CALL_INPUT_BYTES_MAX, CALL_METHOD_BYTES_MAX } from "./terms.ts";

/** An account's calls have the nonces 0, 1, 2 and so on. */
export interface RollupCall {
  readonly sender: AccountId;
  readonly nonce: number;
  readonly fuel: number;
  readonly method: string;
  readonly input: Uint8Array;
}

/** What a signature is bound to. */
export interface RollupScope {
  readonly chainId: ChainId;
  readonly rollup: number;
}

/** The deposit is `amount` of `asset`, and may be 0. */
export const INBOX_FIELDS = {
  sender: t.account,
  asset: t.u32,
  amount: t.u128,
  fuel: t.u32,
  method: t.text(CALL_METHOD_BYTES_MAX),
  input: t.bytes(CALL_INPUT_BYTES_MAX),
};
export type InboxEntry = Values<typeof INBOX_FIELDS>;

/** AK13: the method of the inbox entry that gives its sender the key in its input. No call can name it, and no program sees it. */
export const KEY_METHOD = "set-key";

export const keyEntryOf = ({ sender, key }: Readonly<Record<"sender" | "key", AccountId>>): InboxEntry => ({
  sender,
  asset: 0,
  amount: 0n,
  fuel: CALL_FUEL_MIN,
  method: KEY_METHOD,
  input: fromHex(key),
});

export const EXIT_FIELDS = { to: t.account, asset: t.u32, amount: t.u128 };
/** An entry of the outbox. */
export type RollupExit = Values<typeof EXIT_FIELDS>;

/** All that a replica needs of a batch. Its inbox entries run first. `calls` holds CALL_BYTES for each call. */
export interface BatchData {
  readonly timeMs: number;
  readonly inbox: readonly InboxEntry[];
  readonly calls: Uint8Array;
}

export const stepsOf = ({ inbox, calls }: BatchData): number => inbox.length + calls.length / CALL_BYTES;

export const callAt = (calls: Uint8Array, index: number): Uint8Array => calls.subarray(index * CALL_BYTES, (index + 1) * CALL_BYTES);

/** Where the fields of a call begin. Method and input have a length byte, and are padded with zeros. */
const AT = { sender: 0, nonce: 32, fuel: 40, method: 44, input: 45 + CALL_METHOD_BYTES_MAX, signature: CALL_BYTES - 64 };
const METHOD = new RegExp(`^\\w{1,${CALL_METHOD_BYTES_MAX}}$`);
/** Only the chain calls these. */
const RESERVED_METHODS = ["init", "onTimer", "_start"];

/** Whether a user may name this method. */
export const isCallable = (method: string): boolean => METHOD.test(method) && !RESERVED_METHODS.includes(method);

export const isCallFuel = (fuel: number): boolean => Number.isInteger(fuel) && fuel >= CALL_FUEL_MIN && fuel <= CALL_FUEL_MAX;

/** Why a call cannot be encoded, if so. */
export function findCallError({ sender, nonce, fuel, method, input }: RollupCall): string | undefined {
  if (t.account.check(sender) !== undefined) return "the sender is not an account";
  if (t.u64.check(nonce) !== undefined) return "the nonce is not a whole number from 0";
  if (!isCallFuel(fuel)) return `a call has ${CALL_FUEL_MIN} to ${CALL_FUEL_MAX} fuel`;
  if (!isCallable(method)) return `a method has 1 to ${CALL_METHOD_BYTES_MAX} letters, digits or _, and is none of ${RESERVED_METHODS}`;
  return input.length > CALL_INPUT_BYTES_MAX ? `a call has at most ${CALL_INPUT_BYTES_MAX} bytes of input` : undefined;
}

/** The bytes of a call, with a signature of zeros. Throws a RangeError with the text of `findCallError`. */
export function encodeCall(call: RollupCall): Uint8Array {
  const error = findCallError(call);
  if (error !== undefined) throw new RangeError(error);
  const bytes = new Uint8Array(CALL_BYTES);
  t.account.encode(call.sender, bytes, AT.sender);
  t.u64.encode(call.nonce, bytes, AT.nonce);
  t.u32.encode(call.fuel, bytes, AT.fuel);
  bytes.set([call.method.length, ...asciiBytes(call.method)], AT.method);
  bytes.set([call.input.length, ...call.input], AT.input);
  return bytes;
}

/** What the sender signs with Ed25519: tag, chain, rollup, and the call without its signature. */
export function callSigningBytes({ chainId, rollup }: RollupScope, call: Uint8Array): Uint8Array {
  const number = new Uint8Array(4);
  t.u32.encode(rollup, number, 0);
  return concatBytes([TAGS.rollupCall, fromHex(chainId), number, call.subarray(0, AT.signature)]);
}

export const withSignature = (call: Uint8Array, signature: Uint8Array): Uint8Array =>
  concatBytes([call.subarray(0, AT.signature), signature]);

export function signCall(scope: RollupScope, call: RollupCall, sign: (message: Uint8Array) => Uint8Array): Uint8Array {
  const bytes = encodeCall(call);
  return withSignature(bytes, sign(callSigningBytes(scope, bytes)));
}

/** The fuel that any CALL_BYTES declare. */
export const declaredFuelOf = (call: Uint8Array): number => t.u32.decode(call, AT.fuel) ?? 0;

/** Undefined for bytes that `encodeCall` would not write. It does not check the signature. */
export function decodeCall(bytes: Uint8Array): (RollupCall & { readonly signature: Uint8Array }) | undefined {
  if (bytes.length !== CALL_BYTES) return undefined;
  const [name, input] = [unpad(bytes.subarray(AT.method, AT.input)), unpad(bytes.subarray(AT.input, AT.signature))];
  const [nonce, fuel] = [t.u64.decode(bytes, AT.nonce), declaredFuelOf(bytes)];
  if (name === undefined || input === undefined || nonce === undefined || !isCallFuel(fuel)) return undefined;
  const method = String.fromCharCode(...name);
  if (!isCallable(method)) return undefined;
  return {
    sender: toHex<AccountId>(bytes.subarray(AT.sender, AT.nonce)),
    nonce,
    fuel,
    method,
    input,
    signature: bytes.subarray(AT.signature),
  };
}

function unpad(field: Uint8Array): Uint8Array | undefined {
  const end = 1 + (field[0] as number);
  return end <= field.length && field.subarray(end).every((byte) => byte === 0) ? field.subarray(1, end) : undefined;
}

const inboxLayout = createLayout("inbox", 0, INBOX_FIELDS);
export const INBOX_ENTRY_BYTES = inboxLayout.bytes;

export function encodeInboxEntry(entry: InboxEntry): Uint8Array {
  const bytes = new Uint8Array(INBOX_ENTRY_BYTES);
  inboxLayout.encode(entry, bytes, 0);
  return bytes;
}

export const decodeInboxEntry = (bytes: Uint8Array): InboxEntry | undefined =>
  bytes.length === INBOX_ENTRY_BYTES ? inboxLayout.decode(bytes, 0) : undefined;
