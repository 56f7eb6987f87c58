/** Members of a chain whose validator set can change (E13): who may become a validator, with which keys, and the admission votes on each.
 *  The table is part of the state. The active members are selected anew for each epoch (E15). */

import { bytesEqual } from "../bytes.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import { type AccountId, type StoreId, TimestampMs } from "../ids.ts";
import { VALIDATORS_MAX } from "../limits.ts";

export const MEMBERS_MAX = 1_024;
export const STORE_ID_BYTES = 16;
/** Any store (E24). */
export const ANY_STORE = "0".repeat(2 * STORE_ID_BYTES) as StoreId;
/** A multiaddr. */
export const ADDRESS_BYTES_MAX = 128;
/** Member requests and readiness proofs per block. Keys are checked during execution, at about 2 ms each, so this many slow the chain
 *  only a little, whoever pays for them. */
export const MEMBER_BLOCK_TRANSACTIONS_MAX = 8;

/** The range of `seatsMax`. */
export const ACTIVE_MIN = 4;
export const ACTIVE_MAX = VALIDATORS_MAX / 2;
/** No time among the parameters is longer than ten years. */
export const MEMBERS_SPAN_MS_MAX = 10 * 365 * 86_400_000;

/** Parameters that all validators share. Times in ms of block time. */
export interface MembersParameters {
  /** The minimum duration of an epoch (E1). */
  readonly epochMsMin: number;
  /** Time that the next set has to prove that it is ready (E2). */
  readonly answerMs: number;
  /** How long a member is skipped after a missing readiness proof or downtime (E2, E23). */
  readonly absentMs: number;
  /** Lifetime of an admission vote (E14). */
  readonly voiceMs: number;
  /** The maximum number of active validators (E15). */
  readonly seatsMax: number;
  /** How long after its epoch evidence is accepted and a bond can be slashed for it (E21). */
  readonly evidenceMs: number;
  /** How long a slashed member is jailed and cannot apply again (E22). */
  readonly jailMs: number;
  /** The percentage of the bond that is slashed (E22). */
  readonly finePercent: number;
  /** For how many heights a validator may miss its turns as leader before it counts as absent (E23). */
  readonly absenceHeights: number;
  /** The minimum bond, in the fee asset, for becoming a validator (E14). If omitted, the validators vote on admission instead. */
  readonly bondMin?: bigint | undefined;
  /** E41: the first height that follows epoch rules 2. Left out: the chain keeps epoch rules 1. The chain id does not cover it; the state root does. */
  readonly epochRules2FromHeight?: number | undefined;
}

export const MEMBERS_OFF = {
  code: "membersOff",
  canRetry: false,
  advice: "The validator set of this chain is fixed. An upgrade plan can activate members: see `sealstone upgrade --help`.",
} as const;

/** Defaults suitable for a consortium. */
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

/** A vote for or against a member (E14). */
export interface AdmissionVote {
  /** The member that cast the vote. */
  readonly member: AccountId;
  readonly timeMs: TimestampMs;
}

export const sharesKey = (left: SigningKeys, right: SigningKeys): boolean =>
  left.ed25519PublicKey === right.ed25519PublicKey || bytesEqual(left.blsPublicKey, right.blsPublicKey);

export type SigningKeys = Pick<MemberKeys, "blsPublicKey" | "ed25519PublicKey">;

/** A member's stake and its slashing and downtime record. Times are in ms of block time; 0 means never. */
export interface Standing {
  /** When the member was added to the table. */
  readonly sinceMs: number;
  /** The member is a founder or was voted in, and was not expelled since, so it needs no admission votes to become active (E14). */
  readonly isAdmitted: boolean;
  readonly bond: bigint;
  /** The voting weight that the bond gives, before the cap; 0 if it is not eligible, and 1 on chains without bonds (E14). */
  readonly weight: number;
  /** The amount being unbonded, which can still be slashed. */
  readonly unbonding: bigint;
  /** When the unbonding amount becomes payable; 0 while it still backs an active validator. */
  readonly payableMs: number;
  /** When the member was slashed. It stays set until the member is active again with new keys (E22). */
  readonly convictedMs: number;
  /** Consecutive missed turns as leader, counted only as far as needed, and the height at which the first was seen (E23). */
  readonly lostTurns: number;
  readonly lostHeight: number;
  /** When the member was marked absent. It stays set until the member is back (E23). */
  readonly absentMs: number;
}

export const FIRST_STANDING: Standing = {
  sinceMs: 0,
  isAdmitted: false,
  bond: 0n,
  weight: 1,
  unbonding: 0n,
  payableMs: 0,
  convictedMs: 0,
  lostTurns: 0,
  lostHeight: 0,
  absentMs: 0,
};

/** The member was slashed, and its owner has not applied again since (E22). */
export const isBarred = ({ convictedMs, requestedMs }: Member): boolean => convictedMs > 0 && requestedMs <= convictedMs;

type Admission = Pick<Member, "isAdmitted" | "isSeated"> & { readonly admitting: readonly unknown[] };

/** E14: the member was voted in, and has not become active since. Until it does, it keeps the votes that admitted it. */
export const isNewcomer = ({ isAdmitted, isSeated, admitting }: Admission): boolean => isAdmitted && !isSeated && admitting.length > 0;

/** E14: whether the member votes on others. In a consortium it keeps that right while it is out of the validator set. */
export const isVoter = (member: Admission, { isConsortium }: { readonly isConsortium: boolean }): boolean =>
  member.isAdmitted && (member.isSeated || (isConsortium && !isNewcomer(member)));

export interface Member extends Standing {
  /** The account that registered the member, which is its permanent id. */
  readonly id: AccountId;
  /** The account that controls the member. */
  readonly owner: AccountId;
  /** The account that becomes the owner with its first request (E13). `memberTableCodec` stores it, and `membersCodec` does not. */
  readonly offeredTo?: AccountId | undefined;
  /** The requested keys. Until the next epoch the active validator may still use other keys and another store. */
  readonly keys: MemberKeys;
  readonly store: StoreId;
  /** The member's network address; empty if it has published none. */
  readonly address: string;
  /** The time of the request that the next validator set selection may grant. */
  readonly requestedMs: TimestampMs;
  /** When the member asked to leave; 0 if it has not. */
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

const admissionVotesToSsz = (votes: readonly AdmissionVote[]): AdmissionVoteSsz[] =>
  votes.map((vote) => ({ ...vote, member: hashToBytes(vote.member) }));
const admissionVotesFromSsz = (values: readonly AdmissionVoteSsz[]): readonly AdmissionVote[] =>
  values.map(({ member, timeMs }) => ({ member: hashFromBytes(member), timeMs: TimestampMs.of(timeMs) }));

const PRINTABLE = /^[!-~]*$/;

export const encodeAddress = (address: string): Uint8Array => Uint8Array.from(address, (character) => character.charCodeAt(0));
/** Returns undefined unless the bytes are printable ASCII. */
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
