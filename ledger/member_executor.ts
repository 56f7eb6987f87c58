/** What members ask for (E13, E14), once the fee is paid. Each request checks everything before it changes anything, in the order of the codes (L5). Nothing
 *  here changes the present set: it says what the next cut will find. */

import type { ParsedTransaction } from "../types/application.ts";
import { assert } from "../types/assert.ts";
import { fromHex } from "../types/bytes.ts";
import type { Genesis } from "../types/genesis.ts";
import { type AccountId, type ChainId, TimestampMs } from "../types/ids.ts";
import { type KeyChange, keyProofBytes, type MemberRequest } from "../types/member_request.ts";
import { ANY_STORE, MEMBERS_MAX, type Member, type MemberKeys, type MembersParameters, type Voice } from "../types/members.ts";
import type { BlsSuite, VerifyEd25519 } from "../types/suites.ts";
import type { Validator } from "../types/validator_set.ts";
import type { MemberStore } from "./member_store.ts";
import { OPERATION_CODES as CODES } from "./result_codes.ts";

/** How the keys of members are checked. */
export interface MemberSuites {
  readonly bls: Pick<BlsSuite, "verify" | "verifyPossession">;
  readonly verifyEd25519: VerifyEd25519;
}

export interface MemberRules extends MemberSuites {
  readonly chainId: ChainId;
  readonly parameters: MembersParameters;
}

type OperationOf<Type extends MemberRequest["operation"]["type"]> = Extract<MemberRequest["operation"], { readonly type: Type }>;

export class MemberExecutor {
  readonly #members: MemberStore;
  readonly #rules: MemberRules;

  constructor(members: MemberStore, rules: MemberRules) {
    this.#members = members;
    this.#rules = rules;
  }

  /** The validators of genesis are members from the start, each owned by the account of its Ed25519 key. */
  begin({ validators }: Pick<Genesis, "validators">, timeMs: number): void {
    for (const { seat: _, weight: __, ...keys } of validators) {
      this.#members.put(newMember({ id: keys.ed25519PublicKey as string as AccountId, keys, timeMs, isSeated: true }));
    }
  }

  execute({ member: request }: ParsedTransaction, timeMs: number): number {
    assert(request !== undefined, "only requests of members are executed here");
    const { sender, operation } = request;
    if (operation.type === "register") return this.#register(sender, operation, timeMs);
    const own = this.#members.ownedBy(sender);
    if (own === undefined) return CODES.memberNotFound;
    switch (operation.type) {
      case "rotate":
        return this.#rotate(own, operation, timeMs);
      case "leave":
        return this.#change(own, { leavingMs: TimestampMs.of(timeMs) });
      case "address":
        return this.#change(own, { address: operation.address });
      case "owner": {
        const isTaken = this.#members.ownedBy(operation.owner) !== undefined || this.#members.get(operation.owner) !== undefined;
        return isTaken && operation.owner !== own.id ? CODES.memberExists : this.#change(own, { owner: operation.owner });
      }
      case "approve":
        return this.#approve(own, operation, timeMs);
    }
  }

  #change(member: Member, change: Partial<Member>): number {
    this.#members.put({ ...member, ...change });
    return CODES.ok;
  }

  #register(sender: AccountId, change: OperationOf<"register">, timeMs: number): number {
    const { keys, store, address } = change;
    const known = this.#members.ownedBy(sender) ?? this.#members.get(sender);
    if (known !== undefined && (known.owner !== sender || (known.isSeated && known.leavingMs === 0))) return CODES.memberExists;
    const flaw = this.#flawOf(sender, change, known?.id);
    if (flaw !== CODES.ok) return flaw;
    if (known === undefined && !this.#makeRoom(timeMs)) return CODES.memberTableFull;
    const fresh = newMember({ id: known?.id ?? sender, keys, timeMs, isSeated: known?.isSeated === true });
    // Voices are for the keys that were shown, too.
    this.#members.put({ ...fresh, owner: sender, store, address });
    return CODES.ok;
  }

  #rotate(member: Member, change: OperationOf<"rotate">, timeMs: number): number {
    const flaw = this.#flawOf(member.owner, change, member.id);
    if (flaw !== CODES.ok) return flaw;
    return this.#change(member, { keys: change.keys, store: change.store, requestedMs: TimestampMs.of(timeMs) });
  }

  /** E14. */
  #approve(own: Member, { member: id, isExpulsion }: OperationOf<"approve">, timeMs: number): number {
    const about = this.#members.get(id);
    if (about === undefined) return CODES.memberNotFound;
    if (!own.isSeated) return CODES.notSeated;
    const side = isExpulsion ? "expelling" : "admitting";
    const voice: Voice = { member: own.id, timeMs: TimestampMs.of(timeMs) };
    const others = about[side].filter(({ member }) => member !== own.id);
    return this.#change(about, { [side]: [...others, voice].sort((left, right) => (left.member < right.member ? -1 : 1)) });
  }

  #flawOf(owner: AccountId, { keys, store, proof }: KeyChange, id: AccountId | undefined): number {
    const { bls, verifyEd25519, chainId } = this.#rules;
    const message = keyProofBytes({ chainId, owner, store });
    const isProven =
      bls.verifyPossession(keys.blsPublicKey, keys.blsPossession) &&
      bls.verify(keys.blsPublicKey, message, proof.bls) &&
      verifyEd25519(fromHex(keys.ed25519PublicKey), message, proof.ed25519);
    if (!isProven) return CODES.badKeyProof;
    return this.#members.all.some((member) => member.id !== id && sharesKey(member.keys, keys)) ? CODES.keyInUse : CODES.ok;
  }

  /** A full table forgets the oldest of those that nobody has a voice for, so strangers keep nobody out for long. */
  #makeRoom(timeMs: number): boolean {
    if (this.#members.count < MEMBERS_MAX) return true;
    const isVoiced = ({ timeMs: saidMs }: Voice): boolean => saidMs + this.#rules.parameters.voiceMs > timeMs;
    const waiting = this.#members.all.filter((member) => !member.isSeated && !member.admitting.some(isVoiced));
    const [oldest] = waiting.sort((left, right) => left.requestedMs - right.requestedMs || (left.id < right.id ? -1 : 1));
    if (oldest !== undefined) this.#members.remove(oldest.id);
    return oldest !== undefined;
  }
}

const sharesKey = (left: MemberKeys, right: MemberKeys): boolean =>
  left.ed25519PublicKey === right.ed25519PublicKey || left.blsPublicKey.every((byte, at) => byte === right.blsPublicKey[at]);

function newMember(given: {
  readonly id: AccountId;
  readonly keys: Omit<Validator, "weight" | "seat">;
  readonly timeMs: number;
  readonly isSeated: boolean;
}): Member {
  const { id, keys, timeMs, isSeated } = given;
  return {
    ...{ id, owner: id, keys, store: ANY_STORE, address: "", isSeated },
    requestedMs: TimestampMs.of(timeMs),
    leavingMs: TimestampMs.of(0),
    admitting: [],
    expelling: [],
  };
}
