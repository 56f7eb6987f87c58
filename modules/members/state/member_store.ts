/** The member table (E13): the candidates for the validator set. It is small and rarely changes, so it is kept as objects, and the meta
 *  record holds the hash of its encoding. The engine selects the validator set from it (E15). */

import { sha256 } from "../../../crypto/hashes.ts";
import type { MetaRecord } from "../../../ledger/tables/meta_record.ts";
import { META } from "../../../ledger/tables/record_layout.ts";
import type { CandidateTable, EpochActivation } from "../../../types/application.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import {
  LIABLE_SETS_MAX,
  type LiableSet,
  memberTableCodec,
  SLASH_RECORDS_MAX,
  type SlashRecord,
} from "../../../types/members/member_table.ts";
import { type Member, type SigningKeys, sharesKey } from "../../../types/members/members.ts";
import type { ValidatorSet } from "../../../types/votes/validator_set.ts";

const HASH_WORDS = 8;

export class MemberStore implements CandidateTable {
  activation: EpochActivation | undefined;
  /** The engine keeps the set under the root. This copy is for those who sign upgrade plans (UP3) or answer an absence (E23). */
  validators: ValidatorSet | undefined;
  settled: readonly Member[] = [];
  readonly #meta: MetaRecord;
  #byId = new Map<AccountId, Member>();
  #sets: readonly LiableSet[] = [];
  #slashRecords: readonly SlashRecord[] = [];
  /** Caches, cleared by every change. */
  #all: readonly Member[] | undefined;
  #root: Uint8Array | undefined;

  constructor(meta: MetaRecord) {
    this.#meta = meta;
  }

  get all(): readonly Member[] {
    this.#all ??= [...this.#byId.values()].sort((left, right) => (left.id < right.id ? -1 : 1));
    return this.#all;
  }

  get count(): number {
    return this.#byId.size;
  }

  get(id: AccountId): Member | undefined {
    return this.#byId.get(id);
  }

  /** The member that this account owns. */
  ownedBy(owner: AccountId): Member | undefined {
    return this.all.find((member) => member.owner === owner);
  }

  put(member: Member): void {
    this.#byId.set(member.id, member);
    this.#forget();
  }

  remove(id: AccountId): void {
    this.#byId.delete(id);
    this.#forget();
  }

  get sets(): readonly LiableSet[] {
    return this.#sets;
  }

  set sets(sets: readonly LiableSet[]) {
    this.#sets = sets.slice(-LIABLE_SETS_MAX);
    this.#forget();
  }

  get convictions(): readonly SlashRecord[] {
    return this.#slashRecords;
  }

  convict(slashRecord: SlashRecord): void {
    this.#slashRecords = [...this.#slashRecords, slashRecord].slice(-SLASH_RECORDS_MAX);
    this.#forget();
  }

  /** E22: whether one of these keys was slashed. */
  isSlashed(keys: SigningKeys): boolean {
    return this.#slashRecords.some((slashRecord) => sharesKey(slashRecord, keys));
  }

  get epochDigest(): Uint8Array | undefined {
    const digest = this.#read(META.epochs);
    return digest.some((byte) => byte !== 0) ? digest : undefined;
  }

  /** Writes the hash of the table and the engine's epoch digest to the meta record. */
  write(epochDigest: Uint8Array): void {
    this.settled = this.all;
    this.#root ??= sha256(this.encode());
    this.#meta.words.set(new Uint32Array(epochDigest.slice().buffer), META.epochs);
    this.#meta.words.set(new Uint32Array(this.#root.slice().buffer), META.members);
  }

  encode(): Uint8Array {
    return memberTableCodec.encode({ members: this.all, sets: this.#sets, convictions: this.#slashRecords });
  }

  restore(bytes: Uint8Array, validators?: ValidatorSet): boolean {
    const decoded = memberTableCodec.decode(bytes);
    if (!decoded.ok || !bytesEqual(sha256(bytes), this.#read(META.members))) return false;
    this.validators = validators;
    this.#sets = decoded.value.sets;
    this.#slashRecords = decoded.value.convictions;
    this.#byId = new Map(decoded.value.members.map((member) => [member.id, member]));
    this.#forget();
    this.settled = this.all;
    return true;
  }

  #read(word: number): Uint8Array {
    return new Uint8Array(this.#meta.words.slice(word, word + HASH_WORDS).buffer);
  }

  #forget(): void {
    this.#all = undefined;
    this.#root = undefined;
  }
}
