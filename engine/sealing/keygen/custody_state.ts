/** Who holds the sealing key and whom it is being handed to, as committed to by the state and carried in snapshots (E27). Holds no
 *  secret. */

import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../../../types/codec.ts";
import { Epoch, Height, TimestampMs, ValidatorIndex, type ValidatorSetHash } from "../../../types/ids.ts";
import { KEYGEN_STATE_BYTES_MAX, VALIDATORS_MAX } from "../../../types/limits.ts";
import { type KeyId, SEALING_SIZES, type SealingKey } from "../../../types/sealing/sealing.ts";
import type { KeygenResharing, KeygenValidator } from "./interface.ts";

/** How many keys are remembered after fresh ones replaced them (E19). */
export const RETIRED_KEYS_MAX = 64;

/** The parameters that are fixed when a handover begins. */
export interface HandoverTerms {
  /** The epoch of the receiving set. */
  readonly epoch: Epoch;
  readonly setHash: ValidatorSetHash;
  readonly validators: readonly KeygenValidator[];
  readonly newcomers: readonly ValidatorIndex[];
  /** The height at which the handover began. It gives each attempt its own session and polynomials, so shares revealed in two attempts
   *  cannot be combined. */
  readonly height: Height;
  /** Undefined: the set makes a fresh key. `origin`: the key as it was first made. */
  readonly resharing: (KeygenResharing & { readonly origin: SealingKey }) | undefined;
}

export type RetiredKey = Pick<SealingKey, "keyId" | "publicKey">;

export interface CustodyState {
  /** The encoded DKG that gave the current set its shares. */
  readonly present: Uint8Array;
  /** Undefined while the current set is the first one. */
  readonly taken: { readonly terms: HandoverTerms; readonly closingHeight: Height } | undefined;
  /** `sinceMs`: block time at which its phase began. */
  readonly handover: { readonly terms: HandoverTerms; readonly sinceMs: TimestampMs; readonly state: Uint8Array } | undefined;
  /** Attempts in this epoch that had too few dealers (E19). */
  readonly failures: number;
  readonly retired: readonly RetiredKey[];
}

const point = ssz.bytes(SEALING_SIZES.point);
const hash = ssz.bytes(32);
const generation = ssz.byteList(KEYGEN_STATE_BYTES_MAX / 4);

const keyType = ssz.container(
  { keyId: hash, threshold: ssz.uint16, publicKey: point, shareKeys: ssz.list(point, VALIDATORS_MAX) },
  "SealingKey",
);

const termsType = ssz.container(
  {
    epoch: ssz.uint64,
    setHash: hash,
    validators: ssz.list(ssz.container({ ed25519PublicKey: hash, sealingPublicKey: point }, "Recipient"), VALIDATORS_MAX),
    newcomers: ssz.numbers(ssz.uint16, VALIDATORS_MAX),
    height: ssz.uint64,
    resharing: ssz.list(ssz.container({ previousKey: keyType, origin: keyType, holders: ssz.list(hash, VALIDATORS_MAX) }, "Resharing"), 1),
  },
  "HandoverTerms",
);

/** Versions 1 and 2 encode a bare DKG state, which is what is stored until the first handover. */
export const custodyStateCodec: Codec<CustodyState> = defineCodec({
  name: "CustodyState",
  version: 3,
  type: ssz.container(
    {
      present: generation,
      taken: ssz.list(ssz.container({ terms: termsType, closingHeight: ssz.uint64 }, "Taken"), 1),
      handover: ssz.list(ssz.container({ terms: termsType, sinceMs: ssz.uint64, state: generation }, "Handover"), 1),
      failures: ssz.uint8,
      retired: ssz.list(ssz.container({ keyId: hash, publicKey: point }, "RetiredKey"), RETIRED_KEYS_MAX),
    },
    "CustodyState",
  ),
  bytesMax: KEYGEN_STATE_BYTES_MAX / 2,
  toSsz: ({ taken, handover, retired, ...state }: CustodyState) => ({
    ...state,
    taken: listOf(taken).map((each) => ({ ...each, terms: termsToSsz(each.terms) })),
    handover: listOf(handover).map((each) => ({ ...each, terms: termsToSsz(each.terms) })),
    retired: retired.map(({ keyId, publicKey }) => ({ keyId: hashToBytes(keyId), publicKey })),
  }),
  fromSsz: ({ taken: [taken], handover: [handover], retired, ...state }) => ({
    ...state,
    taken: taken && { terms: termsFromSsz(taken.terms), closingHeight: Height.of(taken.closingHeight) },
    handover: handover && { terms: termsFromSsz(handover.terms), sinceMs: TimestampMs.of(handover.sinceMs), state: handover.state },
    retired: retired.map(({ keyId, publicKey }) => ({ keyId: hashFromBytes<KeyId>(keyId), publicKey })),
  }),
});

type KeySsz = ReturnType<typeof keyType.defaultValue>;
type TermsSsz = ReturnType<typeof termsType.defaultValue>;

const listOf = <Value>(value: Value | undefined): Value[] => (value === undefined ? [] : [value]);
const keyToSsz = (key: SealingKey): KeySsz => ({ ...key, keyId: hashToBytes(key.keyId), shareKeys: [...key.shareKeys] });
const keyFromSsz = (key: KeySsz): SealingKey => ({ ...key, keyId: hashFromBytes(key.keyId) });

function termsToSsz({ epoch, setHash, validators, newcomers, height, resharing }: HandoverTerms): TermsSsz {
  return {
    epoch,
    setHash: hashToBytes(setHash),
    validators: validators.map((each) => ({ ...each, ed25519PublicKey: hashToBytes(each.ed25519PublicKey) })),
    newcomers: [...newcomers],
    height,
    resharing: listOf(resharing).map(({ previousKey, origin, holders }) => ({
      previousKey: keyToSsz(previousKey),
      origin: keyToSsz(origin),
      holders: holders.map(({ ed25519PublicKey }) => hashToBytes(ed25519PublicKey)),
    })),
  };
}

function termsFromSsz({ epoch, setHash, validators, newcomers, height, resharing: [resharing] }: TermsSsz): HandoverTerms {
  return {
    epoch: Epoch.of(epoch),
    setHash: hashFromBytes(setHash),
    validators: validators.map((each) => ({ ...each, ed25519PublicKey: hashFromBytes<string>(each.ed25519PublicKey) })),
    newcomers: newcomers.map(ValidatorIndex.of),
    height: Height.of(height),
    resharing: resharing && {
      previousKey: keyFromSsz(resharing.previousKey),
      origin: keyFromSsz(resharing.origin),
      holders: resharing.holders.map((key) => ({ ed25519PublicKey: hashFromBytes<string>(key) })),
    },
  };
}
