/** Makes a test chain a consortium. Its members vote by the ledger's own rules, and this file stands in for the engine that changes the
 *  validator set. No key is checked, and the set may have any size. */

import { sha256, validatorSetContext } from "../../crypto/hashes.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import type { ExecutableBlock } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { concatBytes, fromHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import { type AccountId, Epoch, ValidatorIndex, View } from "../../types/ids.ts";
import type { MemberOperation } from "../../types/members/member_request.ts";
import { ANY_STORE, DEFAULT_MEMBERS_PARAMETERS, type MemberKeys } from "../../types/members/members.ts";
import { consortium, withoutMoney } from "../../types/modules/consortium.ts";
import type { Layout, Values } from "../../types/modules/declaration.ts";
import { encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import type { ModuleState } from "./interface.ts";

interface Chain {
  send(sender: AccountId, content: readonly Operation[] | MemberOperation): string;
  execute(transactions: readonly []): unknown;
}

const holds = (): boolean => true;

export class TestConsortium {
  /** Of the modules `members` and `consortium`. */
  readonly states: readonly ModuleState[];
  readonly routines = { backends: { bls: { verify: holds, verifyPossession: holds, verifyAggregate: holds }, verifyEd25519: holds } };
  /** Those of the next block. */
  members: readonly AccountId[];
  #set: ValidatorSetContext;
  /** Set if the next block ends the epoch. */
  #seated: readonly AccountId[] | undefined;
  #view = 0;

  constructor(founders: readonly AccountId[], states: readonly ModuleState[]) {
    if (founders.length === 0 || new Set(founders).size < founders.length) throw new RangeError("members must list each organisation once");
    this.states = states;
    this.members = founders;
    this.#set = validatorSetContext({ epoch: Epoch.ZERO, validators: founders.map((id) => ({ ...keysOf(id), weight: 1 })) });
  }

  genesisOf({ plan, ...plain }: Genesis): Genesis {
    assert(plan !== undefined, "a test chain begins with its application");
    const modules = [...plan.modules, plannedModuleOf(consortium)].sort((left, right) => left.id - right.id);
    const { validators } = this.#set.set;
    return withoutMoney({ ...plain, validators, members: DEFAULT_MEMBERS_PARAMETERS, plan: { ...plan, modules } });
  }

  /** Call it once for each block. */
  nextUpdate(): NonNullable<ExecutableBlock["epoch"]> {
    const [before, seated] = [this.#set, this.#seated];
    if (seated !== undefined) {
      const validators = seated.map((id) => ({ ...keysOf(id), weight: 1, seat: { member: id, store: ANY_STORE } }));
      this.#set = validatorSetContext({ epoch: Epoch.next(before.set.epoch), validators });
    }
    this.#seated = undefined;
    const views = { parentView: View.of(this.#view++), view: View.of(this.#view), proposer: ValidatorIndex.of(0) };
    return { digest: fromHex(this.#set.hash), seats: { before, after: this.#set, next: undefined, ...views }, seated };
  }

  admit(chain: Chain, id: AccountId): void {
    if (this.members.includes(id)) throw new RangeError("this organisation is a member already");
    const proof = { bls: new Uint8Array(96), ed25519: new Uint8Array(64) };
    requireOk(chain.send(this.members[0] as AccountId, slotsOf(consortium.operations.invite, { account: id })));
    requireOk(chain.send(id, { type: "register", address: "", keys: keysOf(id), store: ANY_STORE, proof }));
    for (const voter of this.members) requireOk(chain.send(voter, { type: "approve", member: id, isExpulsion: false }));
    this.change(chain, [...this.members, id]);
  }

  remove(chain: Chain, id: AccountId): void {
    const others = this.members.filter((each) => each !== id);
    if (others.length === this.members.length) throw new RangeError("this organisation is no member");
    if (others.length === 0) throw new RangeError("a consortium keeps its last member");
    // Among fewer than four, the others alone are no quorum.
    const voters = others.length < 3 ? [...others, id] : others;
    for (const voter of voters) requireOk(chain.send(voter, { type: "approve", member: id, isExpulsion: true }));
    this.change(chain, others);
  }

  addWriter(chain: Chain, { member, writer }: Readonly<Record<"member" | "writer", AccountId>>): void {
    requireOk(chain.send(member, slotsOf(consortium.operations.addWriter, { account: writer, consent: new Uint8Array(64) })));
  }

  /** Ends the epoch, with these validators in the next one. */
  change(chain: Chain, members: readonly AccountId[]): void {
    this.members = members;
    this.#seated = members;
    chain.execute([]);
  }
}

function keysOf(id: AccountId): MemberKeys {
  const blsPublicKey = concatBytes([sha256(fromHex(id)), new Uint8Array(16)]);
  return { blsPublicKey, blsPossession: new Uint8Array(96), ed25519PublicKey: id, sealingPublicKey: new Uint8Array(32) };
}

const slotsOf = (layout: Layout, input: Values): readonly Operation[] =>
  encodeLongOperation({ module: consortium.id, operation: layout.number, payload: encodePayload(layout, input) });

function requireOk(result: string): void {
  if (result !== "ok") throw new Error(`the consortium refused that: ${result}`);
}
