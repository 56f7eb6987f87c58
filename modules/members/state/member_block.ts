/** The steps before and after the transactions of a block (E13, E14): members become active or inactive, unbonded funds are paid out,
 *  members that have left are removed, and votes are counted. */

import type { KernelState } from "../../../ledger/modules/kernel_state.ts";
import type { ExecutableBlock, ValidatorSetUpdate } from "../../../types/application.ts";
import type { Genesis } from "../../../types/genesis.ts";
import type { AccountId } from "../../../types/ids.ts";
import { isBarred, type Member, sharesKey } from "../../../types/members/members.ts";
import { memberBindingOf } from "../../../types/votes/validator_set.ts";
import { MemberBonds } from "./member_bonds.ts";
import { MemberExecutor } from "./member_executor.ts";
import { activeValidatorsIn, type MemberRules, MemberSlashing, PRESENT } from "./member_slashing.ts";
import type { MemberStore } from "./member_store.ts";
import { MemberVotes } from "./member_votes.ts";

export interface Members {
  readonly executor: MemberExecutor;
  readonly slashing: MemberSlashing;
  /** `begin` runs before the transactions of a block, and `end` after them. */
  readonly begin: (block: ExecutableBlock) => void;
  readonly end: (block: ExecutableBlock) => void;
}

interface MembersOptions {
  readonly ledger: KernelState;
  readonly store: MemberStore;
  readonly genesis: Genesis;
  readonly rules: MemberRules;
}

export function createMembers({ ledger, store, genesis, rules }: MembersOptions): Members {
  const bonds = new MemberBonds({ store, state: ledger, parameters: rules.parameters, chain: genesis.parameters });
  const slashing = new MemberSlashing(store, bonds, rules);
  const votes = new MemberVotes(store, slashing, rules);
  const executor = new MemberExecutor(store, { bonds, slashing, votes }, rules);

  /** Marks the members of the new validator set as active. A member whose status changes loses the votes for it. Those against it
   *  stay, since it can bring that change about by itself (E14). */
  function applySelection(seated: readonly AccountId[], timeMs: number): void {
    // The votes of this block are counted over those who could cast them.
    if (ledger.changes.recordedVotes) votes.decide(timeMs);
    const changed = store.all.flatMap((member): Member[] => {
      const isSeated = seated.includes(member.id);
      if (isSeated === member.isSeated) return [];
      if (ledger.changes.recordedVotes)
        return [{ ...member, isSeated, isAdmitted: member.isAdmitted || rules.parameters.bondMin !== undefined, admitting: [] }];
      const wasExpelled = ledger.changes.lastingExpulsions && !member.isAdmitted;
      const isAdmitted = isSeated || !(wasExpelled || votes.areQuorum(member.expelling));
      return [{ ...member, isSeated, isAdmitted, admitting: [], expelling: [] }];
    });
    for (const member of changed) store.put(member);
  }

  function releaseBonds(seats: ValidatorSetUpdate, timeMs: number): void {
    const weights = new Map<AccountId, number>();
    for (const validatorIndex of activeValidatorsIn(seats))
      weights.set(
        memberBindingOf(validatorIndex).member,
        Math.max(validatorIndex.weight, weights.get(memberBindingOf(validatorIndex).member) ?? 0),
      );
    for (const member of store.all) {
      const activeWeight = weights.get(member.id) ?? 0;
      const hasLeft = member.leavingMs > 0 && activeWeight === 0;
      if (hasLeft && member.bond > 0n) bonds.unbond(member, member.bond);
      else if (hasLeft && member.unbonding === 0n) store.remove(member.id);
      else bonds.release(member, { activeWeight, timeMs });
    }
  }

  return {
    executor,
    slashing,
    begin({ epoch, height, timeMs }) {
      if (epoch === undefined) return;
      store.validators = epoch.seats.before.set;
      if (store.count === 0) executor.begin(genesis, timeMs);
      slashing.beginBlock({ height, timeMs, seats: epoch.seats });
    },
    end({ epoch, timeMs }) {
      if (epoch === undefined) return;
      if (epoch.seated !== undefined) applySelection(epoch.seated, timeMs);
      clearMarks(store, epoch.seats);
      releaseBonds(epoch.seats, timeMs);
      if (ledger.changes.recordedVotes) votes.decide(timeMs);
      store.validators = epoch.seats.after.set;
      store.write(epoch.digest);
    },
  };
}

/** E22: clears the slashing mark of a member that is active again with new keys. E23: a new machine does not inherit the missed turns of
 *  the old one. */
function clearMarks(store: MemberStore, { before, after }: ValidatorSetUpdate): void {
  for (const validatorIndex of after.set.validators) {
    const member = store.get(memberBindingOf(validatorIndex).member);
    if (member === undefined) continue;
    const isCleared = member.convictedMs > 0 && !isBarred(member) && !store.isSlashed(validatorIndex);
    const isNew =
      after.hash !== before.hash &&
      !before.set.validators.some(
        (old) => sharesKey(old, validatorIndex) && memberBindingOf(old).store === memberBindingOf(validatorIndex).store,
      );
    if (isCleared || isNew) store.put({ ...member, ...(isCleared ? { convictedMs: 0 } : {}), ...(isNew ? PRESENT : {}) });
  }
}
