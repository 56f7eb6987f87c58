/** An independent model of the table of members, written from E13, E14 and E21 to E23. It covers what scenarios use: admission by votes,
 *  valid key proofs, and a table that is not full. Shares only result codes with `state/`. */

import { assert } from "../../../types/assert.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { toHex } from "../../../types/bytes.ts";
import { type AccountId, TimestampMs } from "../../../types/ids.ts";
import type { Report, ViolationReport } from "../../../types/members/member_report.ts";
import type { KeyChange, MemberRequest } from "../../../types/members/member_request.ts";
import type { LiableSet, MemberTable, SlashRecord } from "../../../types/members/member_table.ts";
import {
  type AdmissionVote,
  ANY_STORE,
  FIRST_STANDING,
  type Member,
  type MemberKeys,
  type MembersParameters,
  sharesKey,
} from "../../../types/members/members.ts";
import type { Changes } from "../../../types/revisions.ts";
import { OPERATION_CODES as OP } from "../../../types/transactions/result_codes.ts";
import { offenceOf } from "../../../types/votes/evidence.ts";
import { memberBindingOf, type Validator, type ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import { MEMBER_CODES } from "../codes.ts";

type Row = { -readonly [Field in keyof Member]: Member[Field] };

/** The validator sets before and after one block. */
export interface ModelValidators {
  readonly before: ValidatorSetContext;
  readonly after: ValidatorSetContext;
  readonly waiting: readonly Validator[];
}

/** As the block has left them, so a scenario adds no writer in the block of an offer to it. */
interface Writers {
  writesFor(account: string): string | undefined;
}

const NEVER = TimestampMs.of(0);
const LOST_TURNS_MAX = 8;
const PRESENT = { lostTurns: 0, lostHeight: 0, absentMs: 0 } as const;

export class MemberModel {
  readonly #parameters: MembersParameters;
  /** Returns the hash of the set under which the evidence is valid, or undefined if it is invalid. */
  readonly #provenUnder: (violationReport: ViolationReport) => string | undefined;
  #rows: Row[] = [];
  #sets: LiableSet[] = [];
  readonly #slashRecords: SlashRecord[] = [];
  #height = 0;
  #nowMs = NEVER;
  readonly #isConsortium: boolean;
  /** Whether `recordedVotes` is in force. */
  #records = false;
  /** Whether `offersToWriters` is in force. */
  #prefersWriters = false;
  /** The validators of the current set and of the pending next set. */
  #seats: readonly Validator[] = [];

  constructor(
    { parameters, isConsortium }: { readonly parameters: MembersParameters; readonly isConsortium: boolean },
    provenUnder: (violationReport: ViolationReport) => string | undefined,
  ) {
    assert(parameters.bondMin === undefined, "scenarios give seats by votes");
    this.#parameters = parameters;
    this.#isConsortium = isConsortium;
    this.#provenUnder = provenUnder;
  }

  get table(): MemberTable {
    return {
      members: this.#rows.toSorted((left, right) => (left.id < right.id ? -1 : 1)),
      sets: this.#sets,
      convictions: this.#slashRecords,
    };
  }

  begin({ height, timeMs, view, parentView, proposer }: BlockHeader, { before, after, waiting }: ModelValidators, changes: Changes): void {
    this.#records = changes.recordedVotes;
    this.#prefersWriters = changes.offersToWriters;
    [this.#height, this.#nowMs, this.#seats] = [height, timeMs, [...after.set.validators, ...waiting]];
    const { validators } = before.set;
    if (this.#sets.length === 0) {
      this.#rows = validators.map((validatorIndex) => ({
        ...this.#newRow(memberBindingOf(validatorIndex).member, validatorIndex),
        isSeated: true,
        isAdmitted: true,
      }));
      this.#sets = [{ hash: before.hash, firstView: parentView + 1, endMs: 0 }];
    }
    if (after !== before) {
      const ended = this.#sets.map((set) => ({ ...set, endMs: set.endMs || timeMs }));
      this.#sets = [...ended.filter((set) => this.#isLiable(set)), { hash: after.hash, firstView: 0, endMs: 0 }];
    }
    const rows = validators.map((validatorIndex) => this.#row(memberBindingOf(validatorIndex).member) as Row);
    for (let lost = parentView + 1; lost < view; lost++) {
      const row = rows[lost % rows.length] as Row;
      if (row.lostTurns === 0) row.lostHeight = height;
      row.lostTurns = Math.min(LOST_TURNS_MAX, row.lostTurns + 1);
    }
    Object.assign(rows[proposer] as Row, PRESENT);
    for (const row of rows) {
      if (row.lostTurns === LOST_TURNS_MAX && height - row.lostHeight >= this.#parameters.absenceHeights) row.absentMs ||= timeMs;
    }
  }

  /** Executes a request whose fee is paid, and returns its code. */
  request({ sender, operation }: MemberRequest, writers: Writers): number {
    const own = this.#row(sender);
    if (operation.type === "register") {
      if (own?.isSeated === true && own.leavingMs === 0) return MEMBER_CODES.memberExists;
      const row = own ?? this.#newRow(sender, operation.keys);
      const code = this.#changeKeys(row, operation);
      if (code !== OP.ok) return code;
      if (own === undefined) this.#rows.push(row);
      if (this.#records && !row.isSeated && row.admitting.length > 0) row.isAdmitted = false;
      Object.assign(row, { address: operation.address, leavingMs: NEVER, admitting: [] });
      return code;
    }
    if (own === undefined) return MEMBER_CODES.memberNotFound;
    if (operation.type === "rotate") return this.#changeKeys(own, operation);
    if (operation.type === "approve") return this.#approve(own, operation);
    if (operation.type === "owner") return this.#offer(own, operation.owner, writers);
    if (operation.type === "address") {
      own.address = operation.address;
      return OP.ok;
    }
    assert(operation.type === "leave", "scenarios ask for nothing else");
    own.leavingMs = this.#nowMs;
    return OP.ok;
  }

  /** E13, OG3. Scenarios offer members only to fresh accounts, which never accept. */
  #offer(own: Row, heir: AccountId, writers: Writers): number {
    const claimants = this.#rows.filter((row) => row !== own && row.offeredTo === heir);
    const chosen = this.#prefersWriters ? writers.writesFor(heir) : undefined;
    if (chosen !== own.id && (chosen !== undefined || claimants.length > 0)) return MEMBER_CODES.memberExists;
    for (const claimant of claimants) claimant.offeredTo = undefined;
    own.offeredTo = heir;
    return OP.ok;
  }

  /** Takes a report and returns whether it counts. The validators in `answering` may report back at once. */
  report({ key, content }: Report, answering: readonly Validator[]): boolean {
    if (content.type === "accusation") return this.#slash(content);
    const active = answering.find(({ ed25519PublicKey }) => ed25519PublicKey === key);
    const row = active ? this.#row(memberBindingOf(active).member) : this.#rows.find(({ keys }) => keys.ed25519PublicKey === key);
    const hasWaited = row?.isSeated === false && this.#nowMs - row.absentMs >= this.#parameters.absentMs;
    const isBack = row?.absentMs === content.absentMs && (active !== undefined || hasWaited);
    if (isBack) Object.assign(row, PRESENT);
    return isBack;
  }

  end({ before, after }: ModelValidators, { lastingExpulsions }: Changes): void {
    const indexOfRow = ({ id }: Row): Validator | undefined =>
      after.set.validators.find((validatorIndex) => memberBindingOf(validatorIndex).member === id);
    const moved = this.#rows.filter((row) => row.isSeated !== (indexOfRow(row) !== undefined));
    if (after !== before) this.#decide();
    const expelled = moved.filter((row) => row.isSeated && (this.#areQuorum(row.expelling) || (lastingExpulsions && !row.isAdmitted)));
    for (const row of moved) {
      Object.assign(row, { isSeated: !row.isSeated, admitting: [] });
      if (!this.#records) Object.assign(row, { isAdmitted: !expelled.includes(row), expelling: [] });
    }
    for (const row of this.#rows) {
      const validatorIndex = indexOfRow(row);
      if (validatorIndex === undefined) continue;
      if (row.requestedMs > row.convictedMs && !this.#isSlashed(validatorIndex)) row.convictedMs = 0;
      if (
        !before.set.validators.some(
          (old) => sharesKey(old, validatorIndex) && memberBindingOf(old).store === memberBindingOf(validatorIndex).store,
        )
      )
        Object.assign(row, PRESENT);
    }
    this.#rows = this.#rows.filter(
      ({ id, leavingMs }) => leavingMs === 0 || this.#seats.some((validatorIndex) => memberBindingOf(validatorIndex).member === id),
    );
    this.#decide();
  }

  /** Starts again at the lowest id after each decision. */
  #decide(): void {
    for (const row of this.#records ? (this.table.members as readonly Row[]) : []) {
      const [inFavour = [], against = []] = [row.admitting, row.expelling].map((votes) =>
        votes.filter((vote) => this.#nowMs - vote.timeMs < this.#parameters.voiceMs),
      );
      const isInSet = row.isSeated || this.#seats.some((validator) => memberBindingOf(validator).member === row.id);
      if (this.#areQuorum(against)) Object.assign(row, { isAdmitted: false, admitting: [], expelling: [] });
      else if (!row.isAdmitted && this.#areQuorum(inFavour)) Object.assign(row, { isAdmitted: true }, row.isSeated && { admitting: [] });
      else if (row.isAdmitted && !isInSet && row.admitting.length > 0 && inFavour.length === 0)
        Object.assign(row, { isAdmitted: false, admitting: [] });
      else continue;
      return this.#decide();
    }
  }

  #hasVote({ isSeated, isAdmitted, admitting }: Row): boolean {
    if (this.#records && !isAdmitted) return false;
    return isSeated || (this.#records && this.#isConsortium && admitting.length === 0);
  }

  #changeKeys(row: Row, { keys, store }: KeyChange): number {
    if (this.#isSlashed(keys) || this.#rows.some((other) => other !== row && sharesKey(other.keys, keys))) return MEMBER_CODES.keyInUse;
    if (row.convictedMs > 0 && this.#nowMs - row.convictedMs < this.#parameters.jailMs) return MEMBER_CODES.memberJailed;
    Object.assign(row, { keys, store, requestedMs: this.#nowMs }, row.isSeated ? {} : PRESENT);
    return OP.ok;
  }

  #approve(own: Row, { member, isExpulsion }: { readonly member: AccountId; readonly isExpulsion: boolean }): number {
    const about = this.#row(member);
    if (about === undefined) return MEMBER_CODES.memberNotFound;
    if (!this.#hasVote(own)) return MEMBER_CODES.notSeated;
    if (this.#records && !isExpulsion && about.isAdmitted && (about.isSeated || about.admitting.length === 0)) return OP.ok;
    const side = isExpulsion ? "expelling" : "admitting";
    const kept = about[side].filter((vote) => vote.member !== own.id && this.#nowMs - vote.timeMs < this.#parameters.voiceMs);
    about[side] = [...kept, { member: own.id, timeMs: this.#nowMs }].sort((left, right) => (left.member < right.member ? -1 : 1));
    if (isExpulsion && !this.#records && this.#areQuorum(about.expelling)) about.isAdmitted = false;
    return OP.ok;
  }

  #slash(violationReport: ViolationReport): boolean {
    const { evidence, set } = violationReport;
    const { epoch, view, validator } = offenceOf(evidence);
    const hash = this.#provenUnder(violationReport);
    const liable = this.#sets.find((each) => each.hash === hash && this.#isLiable(each) && view >= each.firstView);
    if (liable === undefined) return false;
    const accused = set.validators[validator] as Validator;
    const { blsPublicKey, ed25519PublicKey } = accused;
    const signerOf = (keys: SlashRecord | Validator): string =>
      evidence.type === "doubleVote" ? toHex(keys.blsPublicKey) : keys.ed25519PublicKey;
    if (this.#slashRecords.map(signerOf).includes(signerOf(accused))) return false;
    const { member } = memberBindingOf(accused);
    this.#slashRecords.push({ member, blsPublicKey, ed25519PublicKey, epoch, view, height: this.#height, fine: 0n });
    for (const row of this.#rows) {
      const wasThere = row.id === member && (liable.endMs === 0 || row.sinceMs <= liable.endMs);
      const held = [row.keys, ...this.#seats.filter((validatorIndex) => memberBindingOf(validatorIndex).member === row.id)];
      if (wasThere || held.some((keys) => sharesKey(keys, accused))) row.convictedMs = this.#nowMs;
    }
    return true;
  }

  #areQuorum(votes: readonly AdmissionVote[]): boolean {
    const voters = this.#rows.filter((row) => this.#hasVote(row));
    return 3 * voters.filter(({ id }) => votes.some(({ member }) => member === id)).length > 2 * voters.length;
  }

  #isSlashed(keys: MemberKeys): boolean {
    return this.#slashRecords.some((slashRecord) => sharesKey(slashRecord, keys));
  }

  #isLiable({ endMs }: LiableSet): boolean {
    return endMs === 0 || this.#nowMs - endMs < this.#parameters.evidenceMs;
  }

  #row(id: AccountId): Row | undefined {
    return this.#rows.find((row) => row.id === id);
  }

  #newRow(id: AccountId, { blsPublicKey, blsPossession, ed25519PublicKey, sealingPublicKey }: MemberKeys): Row {
    return {
      ...FIRST_STANDING,
      id,
      owner: id,
      keys: { blsPublicKey, blsPossession, ed25519PublicKey, sealingPublicKey },
      store: ANY_STORE,
      address: "",
      sinceMs: this.#nowMs,
      requestedMs: this.#nowMs,
      leavingMs: NEVER,
      isSeated: false,
      admitting: [],
      expelling: [],
    };
  }
}
