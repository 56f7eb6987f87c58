/** Slashing and downtime: evidence (E21), fines (E22) and absence (E23). It marks members in the table, and the next validator set
 *  selection removes them (E15). */

import { validateEvidence } from "../../../crypto/evidence.ts";
import { validatorSetContext } from "../../../crypto/hashes.ts";
import type { CryptoBackends } from "../../../ledger/modules/legacy.ts";
import type { ValidatorSetUpdate } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import type { AccountId, ChainId } from "../../../types/ids.ts";
import type { Report, ViolationReport } from "../../../types/members/member_report.ts";
import type { LiableSet } from "../../../types/members/member_table.ts";
import { type Member, type MembersParameters, type SigningKeys, sharesKey } from "../../../types/members/members.ts";
import type { Changes } from "../../../types/revisions.ts";
import { offenceOf } from "../../../types/votes/evidence.ts";
import { domainOf } from "../../../types/votes/signing.ts";
import { memberBindingOf, type Validator, type ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import type { MemberBonds } from "./member_bonds.ts";
import type { MemberStore } from "./member_store.ts";

/** E23: a validator that misses this many turns as proposer may be marked absent. */
const LOST_TURNS_MAX = 8;

export const PRESENT = { lostTurns: 0, lostHeight: 0, absentMs: 0 } as const;

export interface MemberRules extends CryptoBackends {
  readonly chainId: ChainId;
  readonly parameters: MembersParameters;
  readonly changes: () => Changes;
  readonly isConsortium: boolean;
  /** OG4: in a consortium, the member for which this account is a writer. */
  readonly writesFor: (account: AccountId) => AccountId | undefined;
}

interface CheckedBlock {
  readonly height: number;
  readonly timeMs: number;
  readonly seats: ValidatorSetUpdate;
}

/** A violation report that would count if its signatures hold. */
interface Charge {
  readonly accused: Validator;
  readonly validators: ValidatorSetContext;
  readonly liable: LiableSet;
}

export class MemberSlashing {
  readonly #store: MemberStore;
  readonly #bonds: MemberBonds;
  readonly #rules: MemberRules;
  #block: CheckedBlock | undefined;

  constructor(store: MemberStore, bonds: MemberBonds, rules: MemberRules) {
    this.#store = store;
    this.#bonds = bonds;
    this.#rules = rules;
  }

  /** Call before the transactions of each block. */
  beginBlock(block: CheckedBlock): void {
    this.#block = block;
    this.#noteSets(block);
    this.#noteTurns(block);
  }

  /** Whether the member is in the validator set of this block or in the next set. */
  isInSet(id: AccountId): boolean {
    return (
      this.#block !== undefined &&
      activeValidatorsIn(this.#block.seats).some((validatorIndex) => memberBindingOf(validatorIndex).member === id)
    );
  }

  /** Whether the report would count at this time if its signatures are valid. It is cheap and changes nothing. */
  isNew(report: Report, timeMs: number): boolean {
    const { content } = report;
    return (content.type === "back" ? this.#returning(report, timeMs) : this.#chargeOf(content, timeMs)) !== undefined;
  }

  /** Returns false if the report does not count, and then changes nothing. */
  execute(report: Report): boolean {
    assert(this.#block !== undefined, "reports are executed in blocks that carry an epoch update");
    if (report.content.type === "accusation") return this.#slash(report.content, this.#block);
    const member = this.#returning(report, this.#block.timeMs);
    if (member !== undefined) this.#store.put({ ...member, ...PRESENT });
    return member !== undefined;
  }

  #returning({ key, content }: Report, timeMs: number): Member | undefined {
    if (content.type !== "back") return undefined;
    const active = this.#rules.changes().answeredAbsence ? this.#activeMemberOf(key) : undefined;
    if (active?.absentMs === content.absentMs) return active;
    if (timeMs < content.absentMs + this.#rules.parameters.absentMs) return undefined;
    return this.#store.all.find(
      ({ keys, isSeated, absentMs }) => keys.ed25519PublicKey === key && !isSeated && absentMs === content.absentMs,
    );
  }

  /** By the key in the validator set, since the table already has the new key of a member that waits for its rotation. */
  #activeMemberOf(key: string): Member | undefined {
    const validator = this.#store.validators?.validators.find(({ ed25519PublicKey }) => ed25519PublicKey === key);
    return validator && this.#store.get(memberBindingOf(validator).member);
  }

  #chargeOf({ evidence, set }: ViolationReport, timeMs: number): Charge | undefined {
    const { validator, view } = offenceOf(evidence);
    const validators = validatorSetContext(set);
    const accused = set.validators[validator];
    const liable = this.#store.sets.find(({ hash }) => hash === validators.hash);
    if (accused === undefined || liable === undefined || view < liable.firstView || !this.#isLiable(liable, timeMs)) return undefined;
    const hasSigned = (keys: SigningKeys): boolean =>
      evidence.type === "doubleVote"
        ? bytesEqual(keys.blsPublicKey, accused.blsPublicKey)
        : keys.ed25519PublicKey === accused.ed25519PublicKey;
    return this.#store.convictions.some(hasSigned) ? undefined : { accused, validators, liable };
  }

  #slash(violationReport: ViolationReport, { height, timeMs, seats }: CheckedBlock): boolean {
    const charge = this.#chargeOf(violationReport, timeMs);
    if (charge === undefined) return false;
    const { accused, validators, liable } = charge;
    const context = { ...this.#rules, validators, domain: domainOf(this.#rules.chainId, validators) };
    if (validateEvidence(violationReport.evidence, context) === undefined) return false;
    const store = this.#store;
    const { member } = memberBindingOf(accused);
    const named = store.get(member);
    // A member that registered after that epoch only shares the id of one that has left.
    const offender = named !== undefined && (liable.endMs === 0 || named.sinceMs <= liable.endMs) ? named : undefined;
    const fine = offender === undefined ? 0n : this.#bonds.fine(offender);
    const { epoch, view } = offenceOf(violationReport.evidence);
    store.convict({ member, blsPublicKey: accused.blsPublicKey, ed25519PublicKey: accused.ed25519PublicKey, epoch, view, height, fine });
    // The keys may have moved to another member since.
    const holders = activeValidatorsIn(seats).flatMap((validatorIndex) =>
      sharesKey(validatorIndex, accused) ? [memberBindingOf(validatorIndex).member] : [],
    );
    for (const each of store.all) {
      if (each.id === offender?.id || holders.includes(each.id) || sharesKey(each.keys, accused))
        store.put({ ...each, convictedMs: timeMs });
    }
    return true;
  }

  #isLiable({ endMs }: LiableSet, timeMs: number): boolean {
    return endMs === 0 || timeMs < endMs + this.#rules.parameters.evidenceMs;
  }

  #noteSets({ timeMs, seats: { before, after, parentView } }: CheckedBlock): void {
    const store = this.#store;
    if (store.sets.length === 0) store.sets = [{ hash: before.hash, firstView: parentView + 1, endMs: 0 }];
    if (after.hash === before.hash) return;
    const ended = store.sets.map((set) => (set.endMs === 0 ? { ...set, endMs: timeMs } : set));
    store.sets = [...ended.filter((set) => this.#isLiable(set, timeMs)), { hash: after.hash, firstView: 0, endMs: 0 }];
  }

  /** E23: validators propose in rotation, and the views between a block and its parent are missed turns. The table changes only if a turn
   *  was missed or a validator recovers. */
  #noteTurns({ height, timeMs, seats: { before, view, parentView, proposer } }: CheckedBlock): void {
    const { validators } = before.set;
    for (const [index, validator] of validators.entries()) {
      const member = this.#store.get(memberBindingOf(validator).member);
      if (member === undefined) continue;
      if (index === proposer) {
        if (member.lostTurns > 0) this.#store.put({ ...member, ...PRESENT });
        continue;
      }
      const roundOf = (some: number): number => Math.floor((some - index) / validators.length);
      const lostTurns = Math.min(LOST_TURNS_MAX, member.lostTurns + roundOf(view - 1) - roundOf(parentView));
      const lostHeight = member.lostTurns === 0 ? height : member.lostHeight;
      const isAbsent = lostTurns === LOST_TURNS_MAX && height >= lostHeight + this.#rules.parameters.absenceHeights;
      const absentMs = isAbsent && member.absentMs === 0 ? timeMs : member.absentMs;
      if (lostTurns !== member.lostTurns || absentMs !== member.absentMs) this.#store.put({ ...member, lostTurns, lostHeight, absentMs });
    }
  }
}

/** The validators of the current set and of the next one. */
export const activeValidatorsIn = ({ after, next }: ValidatorSetUpdate): readonly Validator[] => [
  ...after.set.validators,
  ...(next?.set.validators ?? []),
];
