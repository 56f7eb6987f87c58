/** The members' state: the members, the validator sets that evidence is checked against (E21), and the slashed keys (E22). */

import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import type { AccountId, ValidatorSetHash } from "../ids.ts";
import { type Member, membersCodec, type SigningKeys } from "./members.ts";

/** Twice the number of epochs that fit into the evidence period with default parameters. Beyond it the oldest sets are dropped, and
 *  likewise slash records. */
export const LIABLE_SETS_MAX = 4_096;
export const SLASH_RECORDS_MAX = 1_024;

/** A validator set that can still be slashed for what it signed. */
export interface LiableSet {
  readonly hash: ValidatorSetHash;
  /** Signatures from before the chain had members are not slashable. */
  readonly firstView: number;
  /** 0 for the current set. */
  readonly endMs: number;
}

export interface SlashRecord extends SigningKeys {
  readonly member: AccountId;
  /** The epoch of the two conflicting signatures. */
  readonly epoch: number;
  readonly view: number;
  /** The height of the block that contains the evidence. */
  readonly height: number;
  readonly fine: bigint;
}

/** Sets and slash records are ordered oldest first. */
export interface MemberTable {
  readonly members: readonly Member[];
  readonly sets: readonly LiableSet[];
  readonly convictions: readonly SlashRecord[];
}

const slashRecordType = ssz.container(
  {
    member: ssz.bytes(32),
    blsPublicKey: ssz.bytes(48),
    ed25519PublicKey: ssz.bytes(32),
    epoch: ssz.uint64,
    view: ssz.uint64,
    height: ssz.uint64,
    fine: ssz.uint128,
  },
  "Conviction",
);

export const memberTableCodec: Codec<MemberTable> = defineCodec({
  name: "MemberTable",
  version: 1,
  type: ssz.container(
    {
      members: ssz.byteList(membersCodec.bytesMax),
      sets: ssz.list(ssz.container({ hash: ssz.bytes(32), firstView: ssz.uint64, endMs: ssz.uint64 }, "LiableSet"), LIABLE_SETS_MAX),
      convictions: ssz.list(slashRecordType, SLASH_RECORDS_MAX),
    },
    "MemberTable",
  ),
  bytesMax: membersCodec.bytesMax + 512 * 1024,
  toSsz: ({ members, sets, convictions }: MemberTable) => ({
    members: membersCodec.encode(members),
    sets: sets.map((set) => ({ ...set, hash: hashToBytes(set.hash) })),
    convictions: convictions.map((each) => ({
      ...each,
      member: hashToBytes(each.member),
      ed25519PublicKey: hashToBytes(each.ed25519PublicKey),
    })),
  }),
  fromSsz: (value) => {
    const members = membersCodec.decode(value.members);
    if (!members.ok) return undefined;
    return {
      members: members.value,
      sets: value.sets.map((set) => ({ ...set, hash: hashFromBytes<ValidatorSetHash>(set.hash) })),
      convictions: value.convictions.map((each) => ({
        ...each,
        member: hashFromBytes<AccountId>(each.member),
        ed25519PublicKey: hashFromBytes<string>(each.ed25519PublicKey),
      })),
    };
  },
});
