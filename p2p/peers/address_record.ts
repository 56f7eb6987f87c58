/** PX1: a validator's signed statement of where it can be reached, and which of those addresses another node may dial (PX4). */

import { BlockList, isIPv4, isIPv6 } from "node:net";
import { asciiBytes } from "../../types/bytes.ts";
import { type Codec, defineCodec, ssz } from "../../types/codec.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { VALIDATORS_MAX } from "../../types/limits.ts";
import { ADDRESS_BYTES_MAX, addressClaimFields, RECORD_ADDRESSES_MAX } from "../../types/signer/link_proofs.ts";

const SIGNATURE_BYTES = 64;

export interface AddressRecord {
  /** The index in genesis. */
  readonly validator: ValidatorIndex;
  /** A higher one replaces a lower one. */
  readonly sequence: number;
  /** Multiaddrs without a peer id, since the handshake proves who answers. */
  readonly addresses: readonly string[];
  /** By the validator's Ed25519 key, over `addressSigningBytes`. */
  readonly signature: Uint8Array;
}

const recordType = ssz.container({ ...addressClaimFields, signature: ssz.bytes(SIGNATURE_BYTES) }, "AddressRecord");
const recordsType = ssz.list(recordType, VALIDATORS_MAX);

/** At most one record for each validator. Addresses are printable ASCII, because they appear in logs. */
export const addressRecordsCodec: Codec<readonly AddressRecord[]> = defineCodec({
  name: "AddressRecords",
  version: 1,
  type: recordsType,
  bytesMax: 1 + recordsType.maxSize,
  toSsz: (records: readonly AddressRecord[]) => records.map((record) => ({ ...record, addresses: record.addresses.map(asciiBytes) })),
  fromSsz(records) {
    const indices = new Set(records.map(({ validator }) => validator).filter((index) => index < VALIDATORS_MAX));
    const isPrintable = records.every(({ addresses }) => addresses.every((bytes) => bytes.every((byte) => byte > 32 && byte < 127)));
    if (indices.size !== records.length || !isPrintable) return undefined;
    return records.map((record) => ({
      ...record,
      validator: ValidatorIndex.of(record.validator),
      addresses: record.addresses.map((bytes) => String.fromCharCode(...bytes)),
    }));
  },
});

const ADDRESS = /^\/(ip4|ip6|dns[46]?)\/([\w.:-]+)\/tcp\/([1-9]\d{0,4})(\/(ws|wss|tls\/ws))?$/;
/** Resolvers read a name that ends in a number as an IP address. */
const HOST_NAME = /^([\w-]+\.)*[a-z][\w-]*\.?$/i;

function rangesOf(family: "ipv4" | "ipv6", prefixes: Readonly<Record<string, number>>): (host: string) => boolean {
  const list = new BlockList();
  for (const [network, bits] of Object.entries(prefixes)) list.addSubnet(network, bits, family);
  return (host) => list.check(host, family);
}

/** Unspecified, link-local and multicast addresses, and IPv4 addresses in the form of IPv6. */
const isReservedIPv4 = rangesOf("ipv4", { "0.0.0.0": 8, "169.254.0.0": 16, "224.0.0.0": 3 });
const isReservedIPv6 = rangesOf("ipv6", { "::": 80, "fe80::": 10, "ff00::": 8 });
const isLoopbackIPv6 = rangesOf("ipv6", { "::1": 128 });

export const withoutPeerId = (address: string): string => address.replace(/\/p2p\/[^/]*$/, "");

/** Undefined for an address that nobody should dial. */
export function scopeOf(address: string): "loopback" | "network" | undefined {
  const [, kind, host = "", port] = ADDRESS.exec(address) ?? [];
  if (kind === undefined || Number(port) > 65_535 || address.length > ADDRESS_BYTES_MAX) return undefined;
  if (kind === "ip4") {
    if (!isIPv4(host) || isReservedIPv4(host)) return undefined;
    return host.startsWith("127.") ? "loopback" : "network";
  }
  if (kind === "ip6") {
    if (isIPv6(host) && isLoopbackIPv6(host)) return "loopback";
    return isIPv6(host) && !isReservedIPv6(host) ? "network" : undefined;
  }
  if (!HOST_NAME.test(host)) return undefined;
  return /(^|\.)localhost\.?$/i.test(host) ? "loopback" : "network";
}

/** What a node publishes of its own addresses. Loopback is published only by a node that has nothing else. */
export function publishableOf(own: readonly string[]): readonly string[] {
  const addresses = [...new Set(own.map(withoutPeerId))];
  const ofNetwork = addresses.filter((address) => scopeOf(address) === "network");
  return (ofNetwork.length > 0 ? ofNetwork : addresses.filter((address) => scopeOf(address) === "loopback")).slice(0, RECORD_ADDRESSES_MAX);
}
