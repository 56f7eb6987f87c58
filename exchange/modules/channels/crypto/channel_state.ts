/** CH2: the states of a channel, their hashes and what is signed of them. CH6: what a state pays out. */

import { sha256 } from "../../../../crypto/hashes.ts";
import type { VerifyEd25519 } from "../../../../types/backends.ts";
import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { TAGS } from "../../../../types/votes/signing.ts";
import type { ChannelRecord } from "../api.ts";

/** An amount of each of a channel's two assets, in smallest units. */
export type ChannelAmounts = readonly [bigint, bigint];

/** `net` is what `encodeNet` returns, and `salt` 32 bytes in hex. */
export interface StateContent {
  readonly net: string;
  readonly salt: string;
}

export interface SignedFields {
  readonly channel: number;
  readonly version: number;
  readonly hash: string;
  /** 0 in a firm state. */
  readonly expiryMs: number;
  readonly isFinal: boolean;
}

type Shares = Pick<ChannelRecord, "client0" | "client1" | "provider0" | "provider1">;

/** The net payments of version 0, and the salt of the states whose content is public: version 0 and quotes. */
export const ZEROS = "0".repeat(64);

/** The client's net payments as two signed integers of 16 bytes, little-endian, in hex. They must fit. */
export function encodeNet(amounts: ChannelAmounts): string {
  const view = new DataView(new ArrayBuffer(32));
  for (const [at, amount] of amounts.entries()) {
    view.setBigUint64(16 * at, amount, true);
    view.setBigInt64(16 * at + 8, amount >> 64n, true);
  }
  return toHex(new Uint8Array(view.buffer));
}

export function decodeNet(net: string): ChannelAmounts {
  const { buffer, byteOffset } = fromHex(net);
  const view = new DataView(buffer, byteOffset, 32);
  const at = (offset: number): bigint => (view.getBigInt64(offset + 8, true) << 64n) | view.getBigUint64(offset, true);
  return [at(0), at(16)];
}

export const addAmounts = (left: ChannelAmounts, right: ChannelAmounts): ChannelAmounts => [left[0] + right[0], left[1] + right[1]];

export const stateHashOf = ({ net, salt }: StateContent): string => toHex(sha256(fromHex(net + salt)));

export function stateSigningBytes(chainId: string, { channel, version, hash, expiryMs, isFinal }: SignedFields): Uint8Array {
  return concatBytes([TAGS.channelState, fromHex(chainId + hash), uint64s([channel, version, expiryMs]), Uint8Array.of(Number(isFinal))]);
}

/** What a client signs once, to show its provider who asks for quotes. */
export const accessSigningBytes = (chainId: string, channel: number): Uint8Array =>
  concatBytes([TAGS.channelAccess, fromHex(chainId), uint64s([channel])]);

/** Takes a signature of any length. */
export const isSignedBy = (verify: VerifyEd25519, key: string, message: Uint8Array, signature: Uint8Array): boolean =>
  signature.length === 64 && verify(fromHex(key), message, signature);

/** CH3: whether the net payments fit their encoding, and overdraw no deposit. */
export function isCovered({ client0, client1, provider0, provider1 }: Shares, [net0, net1]: ChannelAmounts): boolean {
  const fits = [net0, net1].every((net) => BigInt.asIntN(128, net) === net);
  return fits && net0 <= client0 && -net0 <= provider0 && net1 <= client1 && -net1 <= provider1;
}

/** CH6: each party's deposits less its net payments, kept between zero and the total. */
export function sharesAfter(deposits: Shares, [net0, net1]: ChannelAmounts): Shares {
  const [total0, total1] = [deposits.client0 + deposits.provider0, deposits.client1 + deposits.provider1];
  const [client0, client1] = [within(deposits.client0 - net0, total0), within(deposits.client1 - net1, total1)];
  return { client0, client1, provider0: total0 - client0, provider1: total1 - client1 };
}

/** CH5: whether a higher firm state still counts for a closing channel. */
export function takesFirmState({ endsAtMs, version, isFinal }: ChannelRecord, disputeMs: number): boolean {
  return disputeMs < endsAtMs || (version > 0 && version % 2 === 0 && !isFinal);
}

const within = (amount: bigint, total: bigint): bigint => (amount < 0n ? 0n : amount > total ? total : amount);

function uint64s(values: readonly number[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(8 * values.length));
  for (const [at, value] of values.entries()) view.setBigUint64(8 * at, BigInt(value), true);
  return new Uint8Array(view.buffer);
}
