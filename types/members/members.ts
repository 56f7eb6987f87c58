/** Members of a chain whose validator set can change (E13): who may have a seat, with which keys, and what the others say of it. The table is part of the
 *  state; which members sit is decided with each epoch (E15). */

import { bytesEqual } from "../bytes.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import { type AccountId, type StoreId, TimestampMs } from "../ids.ts";

export const MEMBERS_MAX = 1_024;
export const STORE_ID_BYTES = 16;
/** Any store (E24). */
export const ANY_STORE = "0".repeat(2 * STORE_ID_BYTES) as StoreId;
/** A multiaddr. */
export const ADDRESS_BYTES_MAX = 128;
/** Requests and answers in one block. Keys are checked while it is executed, some 2 ms each: so many slow a chain down by little, whoever pays for them. */
export const MEMBER_BLOCK_TRANSACTIONS_MAX = 8;

/** Parameters that all validators share. Times in ms of block time. */
export interface MembersParameters {
  /** E1: an epoch lasts at least so long. */
  readonly epochMsMin: number;
  /** E2: so long the next set has to prove that it is ready. */
  readonly answerMs: number;
  /** E2, E23: who did not answer, or was absent, is passed over for so long. */
  readonly absentMs: number;
  /** E14: so long a voice for or against a member counts. */
  readonly voiceMs: number;
  /** E15. */
  readonly seatsMax: number;
  /** E21: so long after its epoch evidence counts, and so long a bond answers for it. */
  readonly evidenceMs: number;
  /** E22: so long a convicted member cannot ask for its seat again. */
  readonly jailMs: number;
  /** E22: of the bond. */
  readonly finePercent: number;
  /** E23: so long a validator may lose its turns. */
  readonly absenceHeights: number;
  /** E14: whoever has bonded so much of the fee asset may sit. Left out: the validators vote on who does. */
  readonly bondMin?: bigint | undefined;
  /** E41: the first height that follows epoch rules 2. Left out: the chain keeps epoch rules 1. The chain id does not cover it; the state root does. */
  readonly epochRules2FromHeight?: number | undefined;
}

/** What a consortium needs that has not thought about it. */
export const DEFAULT_MEMBERS_PARAMETERS: MembersParameters = {
  epochMsMin: 600_000,
  answerMs: 30_000,
  absentMs: 600_000,
  voiceMs: 604_800_000,
  seatsMax: 32,
  evidenceMs: 1_209_600_000,
  jailMs: 86_400_000,
  finePercent: 5,
  absenceHeights: 10_000,
  epochRules2FromHeight: 1,
};

export interface MemberKeys {
  /** As in `Validator`. */
  readonly blsPublicKey: Uint8Array;
  readonly blsPossession: Uint8Array;
  readonly ed25519PublicKey: string;
  readonly sealingPublicKey: Uint8Array;
}

/** E14: the owner of a seat is for a member, or against it. */
export interface AdmissionVote {
  /** The member that says so. */
  readonly member: AccountId;
  readonly timeMs: TimestampMs;
}

export const sharesKey = (left: SigningKeys, right: SigningKeys): boolean =>
  left.ed25519PublicKey === right.ed25519PublicKey || bytesEqual(left.blsPublicKey, right.blsPublicKey);

export type SigningKeys = Pick<MemberKeys, "blsPublicKey" | "ed25519PublicKey">;

/** What a member has at stake, and how it has behaved. Times in ms of block time; 0: it has not happened. */
export interface Standing {
  /** When it came into the table. */
  readonly sinceMs: number;
  /** E14: it has had a seat and was not expelled, so it needs no voices to come back. */
  readonly isAdmitted: boolean;
  readonly bond: bigint;
  /** E14: what the bond is worth, before the cap; 0: no seat. Without bonds 1. */
  readonly weight: number;
  /** On its way back to the owner, and still liable. */
  readonly unbonding: bigint;
  /** From when on that is paid; 0 while a seat rests on it. */
  readonly payableMs: number;
  /** E22: until it sits again with other keys. */
  readonly convictedMs: number;
  /** E23: turns lost in a row, counted as far as they matter, and the height at which the first one showed. */
  readonly lostTurns: number;
  readonly lostHeight: number;
  /** E23: until it is back. */
  readonly absentMs: number;
}

export const FIRST_STANDING: Standing = {
  ...{ sinceMs: 0, isAdmitted: false, bond: 0n, weight: 1, unbonding: 0n, payableMs: 0 },
  ...{ convictedMs: 0, lostTurns: 0, lostHeight: 0, absentMs: 0 },
};

/** E22: convicted, and its owner has not asked for the seat since. */
export const isBarred = ({ convictedMs, requestedMs }: Member): boolean => convictedMs > 0 && requestedMs <= convictedMs;

export interface Member extends Standing {
  /** The account that registered it: names it for good. */
  readonly id: AccountId;
  /** The account that speaks for it. */
  readonly owner: AccountId;
  /** What it asks to sit with; until the next epoch its seat may have other keys and another store. */
  readonly keys: MemberKeys;
  readonly store: StoreId;
  /** Where it can be reached; empty: not told. */
  readonly address: string;
  /** Of what the next cut may grant. */
  readonly requestedMs: TimestampMs;
  /** Since when it wants to go; 0: it does not. */
  readonly leavingMs: TimestampMs;
  readonly isSeated: boolean;
  /** Ascending by member. */
  readonly admitting: readonly AdmissionVote[];
  readonly expelling: readonly AdmissionVote[];
}

export const memberKeysFields = {
  blsPublicKey: ssz.bytes(48),
  blsPossession: ssz.bytes(96),
  ed25519PublicKey: ssz.bytes(32),
  sealingPublicKey: ssz.bytes(32),
};

const admissionVoteType = ssz.container({ member: ssz.bytes(32), timeMs: ssz.uint64 }, "Voice");

const memberType = ssz.container(
  {
    id: ssz.bytes(32),
    owner: ssz.bytes(32),
    ...memberKeysFields,
    store: ssz.bytes(STORE_ID_BYTES),
    address: ssz.byteList(ADDRESS_BYTES_MAX),
    requestedMs: ssz.uint64,
    leavingMs: ssz.uint64,
    isSeated: ssz.uint8,
    sinceMs: ssz.uint64,
    isAdmitted: ssz.uint8,
    bond: ssz.uint128,
    weight: ssz.uint8,
    unbonding: ssz.uint128,
    payableMs: ssz.uint64,
    convictedMs: ssz.uint64,
    lostTurns: ssz.uint8,
    lostHeight: ssz.uint64,
    absentMs: ssz.uint64,
    admitting: ssz.list(admissionVoteType, MEMBERS_MAX),
    expelling: ssz.list(admissionVoteType, MEMBERS_MAX),
  },
  "Member",
);

type AdmissionVoteSsz = ReturnType<typeof admissionVoteType.defaultValue>;

const admissionVotesToSsz = (voices: readonly AdmissionVote[]): AdmissionVoteSsz[] =>
  voices.map((vote) => ({ ...vote, member: hashToBytes(vote.member) }));
const admissionVotesFromSsz = (values: readonly AdmissionVoteSsz[]): readonly AdmissionVote[] =>
  values.map(({ member, timeMs }) => ({ member: hashFromBytes(member), timeMs: TimestampMs.of(timeMs) }));

const PRINTABLE = /^[!-~]*$/;

export const encodeAddress = (address: string): Uint8Array => Uint8Array.from(address, (character) => character.charCodeAt(0));
/** Undefined: it holds what is no printable ASCII. */
export function decodeAddress(bytes: Uint8Array): string | undefined {
  const address = String.fromCharCode(...bytes);
  return PRINTABLE.test(address) ? address : undefined;
}

/** All members, ascending by id. */
export const membersCodec: Codec<readonly Member[]> = defineCodec({
  name: "Members",
  version: 1,
  type: ssz.list(memberType, MEMBERS_MAX),
  bytesMax: 8 * 1024 * 1024,
  toSsz: (members: readonly Member[]) =>
    members.map(({ keys, ...member }) => ({
      ...member,
      ...keys,
      id: hashToBytes(member.id),
      owner: hashToBytes(member.owner),
      ed25519PublicKey: hashToBytes(keys.ed25519PublicKey),
      store: hashToBytes(member.store),
      address: encodeAddress(member.address),
      isSeated: member.isSeated ? 1 : 0,
      isAdmitted: member.isAdmitted ? 1 : 0,
      admitting: admissionVotesToSsz(member.admitting),
      expelling: admissionVotesToSsz(member.expelling),
    })),
  fromSsz: (values) => {
    const members = values.flatMap((value): Member[] => {
      const { blsPublicKey, blsPossession, sealingPublicKey, ed25519PublicKey, ...rest } = value;
      const address = decodeAddress(value.address);
      if (address === undefined || value.isSeated > 1 || value.isAdmitted > 1) return [];
      return [
        {
          ...rest,
          isAdmitted: value.isAdmitted === 1,
          id: hashFromBytes(value.id),
          owner: hashFromBytes(value.owner),
          keys: { blsPublicKey, blsPossession, sealingPublicKey, ed25519PublicKey: hashFromBytes(ed25519PublicKey) },
          store: hashFromBytes(value.store),
          address,
          requestedMs: TimestampMs.of(value.requestedMs),
          leavingMs: TimestampMs.of(value.leavingMs),
          isSeated: value.isSeated === 1,
          admitting: admissionVotesFromSsz(value.admitting),
          expelling: admissionVotesFromSsz(value.expelling),
        },
      ];
    });
    const isAscending = members.every(({ id }, index) => index === 0 || id > (members[index - 1] as Member).id);
    return members.length === values.length && isAscending ? members : undefined;
  },
});
