/** The members' state: the members, the validator sets that evidence is checked against (E21), and the slashed keys (E22). */

import { type Codec, defineCodec, eitherCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import type { AccountId, ValidatorSetHash } from "../ids.ts";
import { MEMBERS_MAX, type Member, membersCodec, type SigningKeys } from "./members.ts";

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

const tableFields = {
  members: ssz.byteList(membersCodec.bytesMax),
  sets: ssz.list(ssz.container({ hash: ssz.bytes(32), firstView: ssz.uint64, endMs: ssz.uint64 }, "LiableSet"), LIABLE_SETS_MAX),
  convictions: ssz.list(slashRecordType, SLASH_RECORDS_MAX),
};
const tableType = ssz.container(tableFields, "MemberTable");
const offerType = ssz.container({ member: ssz.bytes(32), offeredTo: ssz.bytes(32) }, "OwnerOffer");
const TABLE_BYTES_MAX = membersCodec.bytesMax + 512 * 1024;

type TableSsz = ReturnType<typeof tableType.defaultValue>;

/** Version 2 is written only while a member is offered to a new owner, which no chain before revision 5 has. */
export const memberTableCodec: Codec<MemberTable> = eitherCodec({
  earlier: defineCodec({
    name: "MemberTable",
    bytesMax: TABLE_BYTES_MAX,
    version: 1,
    type: tableType,
    toSsz: tableToSsz,
    fromSsz: tableFromSsz,
  }),
  later: defineCodec({
    name: "MemberTable",
    bytesMax: TABLE_BYTES_MAX,
    version: 2,
    type: ssz.container({ ...tableFields, offers: ssz.list(offerType, MEMBERS_MAX) }, "MemberTableWithOffers"),
    toSsz: (table: MemberTable) => ({ ...tableToSsz(table), offers: offersOf(table.members) }),
    fromSsz({ offers, ...value }) {
      const table = tableFromSsz(value);
      if (table === undefined) return undefined;
      const heirs = new Map<string, AccountId>(
        offers.map(({ member, offeredTo }) => [hashFromBytes(member), hashFromBytes<AccountId>(offeredTo)]),
      );
      const members = table.members.map((member) => (heirs.has(member.id) ? { ...member, offeredTo: heirs.get(member.id) } : member));
      const idsOf = (list: typeof offers): string => list.map(({ member }) => hashFromBytes(member)).join();
      return offers.length > 0 && idsOf(offersOf(members)) === idsOf(offers) ? { ...table, members } : undefined;
    },
  }),
  needsLater: ({ members }) => members.some(({ offeredTo }) => offeredTo !== undefined),
});

function offersOf(members: readonly Member[]) {
  return members.flatMap(({ id, offeredTo }) =>
    offeredTo === undefined ? [] : { member: hashToBytes(id), offeredTo: hashToBytes(offeredTo) },
  );
}

function tableToSsz({ members, sets, convictions }: MemberTable): TableSsz {
  return {
    members: membersCodec.encode(members),
    sets: sets.map((set) => ({ ...set, hash: hashToBytes(set.hash) })),
    convictions: convictions.map((each) => ({
      ...each,
      member: hashToBytes(each.member),
      ed25519PublicKey: hashToBytes(each.ed25519PublicKey),
    })),
  };
}

function tableFromSsz(value: TableSsz): MemberTable | undefined {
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
}
