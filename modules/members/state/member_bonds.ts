/** Bonding, unbonding and fines (E14, E22). All bonded funds are in MEMBER_BOND_ACCOUNT, and the member table records who owns them. */

import { AMOUNT_WORDS, writeAmount } from "../../../ledger/bank/amounts.ts";
import { accountKey, ensureAccount } from "../../../ledger/genesis_state.ts";
import { WrongInheritance } from "../../../ledger/modules/hooks.ts";
import type { KernelState } from "../../../ledger/modules/kernel_state.ts";
import { assert } from "../../../types/assert.ts";
import type { ChainParameters } from "../../../types/genesis.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { Member, MembersParameters } from "../../../types/members/members.ts";
import { SEALING_SUITES } from "../../../types/sealing/sealing.ts";
import { OPERATION_CODES as CODES } from "../../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT, MEMBER_BOND_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { MEMBER_CODES } from "../codes.ts";
import { MemberStore } from "./member_store.ts";

const BOND_WEIGHT_MAX = 16n;

interface BondParts {
  readonly store: MemberStore;
  readonly state: KernelState;
  readonly parameters: MembersParameters;
  readonly chain: Pick<ChainParameters, "feeAsset" | "sealingSuite">;
}

export class MemberBonds {
  readonly #parts: BondParts;

  constructor(parts: BondParts) {
    this.#parts = parts;
  }

  /** Bonds the minimum for each genesis member whose owner can afford it. */
  begin(): void {
    const { store, state, parameters, chain } = this.#parts;
    if (parameters.bondMin === undefined) return;
    const key = accountKey(MEMBER_BOND_ACCOUNT, chain.feeAsset);
    if (state.accounts.find(key) === 0) state.openAccount(key, { isIssuer: false });
    for (const member of store.all) this.bond(member, parameters.bondMin);
  }

  /** E14: the voting weight of a bond. On a chain with sealing, all members have the same weight. */
  weightOf(bond: bigint): number {
    const { parameters, chain } = this.#parts;
    if (parameters.bondMin === undefined) return 1;
    const [units, most] = [bond / parameters.bondMin, chain.sealingSuite === SEALING_SUITES.none ? BOND_WEIGHT_MAX : 1n];
    return Number(units < most ? units : most);
  }

  bond(member: Member, amount: bigint): number {
    if (amount === 0n) return CODES.amountZero;
    if (this.#parts.parameters.bondMin === undefined) return MEMBER_CODES.otherAdmission;
    const payment = { from: member.owner, to: MEMBER_BOND_ACCOUNT, amount };
    const error = this.#findError(payment);
    if (error !== CODES.ok) return error;
    if (this.weightOf(member.bond + amount) === 0) return CODES.bondTooLow;
    this.#pay(payment);
    this.#put({ ...member, bond: member.bond + amount });
    return CODES.ok;
  }

  /** Starts to unbond an amount. The waiting time starts again for what is already unbonding. */
  unbond(member: Member, amount: bigint): number {
    if (amount === 0n) return CODES.amountZero;
    if (this.#parts.parameters.bondMin === undefined) return MEMBER_CODES.otherAdmission;
    const bond = member.bond - amount;
    if (bond < 0n || (bond > 0n && this.weightOf(bond) === 0)) return CODES.bondTooLow;
    this.#put({ ...member, bond, unbonding: member.unbonding + amount, payableMs: 0 });
    return CODES.ok;
  }

  /** Runs after each block and pays out what has finished unbonding. `activeWeight` is the member's highest weight in the current and the
   *  next set. If the owner's account is closed or would overflow, the payment waits. */
  release(member: Member, { activeWeight, timeMs }: { readonly activeWeight: number; readonly timeMs: number }): void {
    const { unbonding: amount, payableMs, weight, owner } = member;
    if (amount === 0n) return;
    if (payableMs === 0) {
      if (activeWeight <= weight) this.#put({ ...member, payableMs: timeMs + this.#parts.parameters.evidenceMs });
    } else if (timeMs >= payableMs && this.#pay({ from: MEMBER_BOND_ACCOUNT, to: owner, amount })) {
      this.#put({ ...member, unbonding: 0n, payableMs: 0 });
    }
  }

  /** E22: takes the fine and returns it. The member loses it even if the fee account would overflow. */
  fine(member: Member): bigint {
    const shareOf = (amount: bigint): bigint => (amount * BigInt(this.#parts.parameters.finePercent) + 99n) / 100n;
    const [ofBond, ofUnbonding] = [shareOf(member.bond), shareOf(member.unbonding)];
    const amount = ofBond + ofUnbonding;
    if (amount > 0n) this.#pay({ from: MEMBER_BOND_ACCOUNT, to: FEE_ACCOUNT, amount });
    this.#put({ ...member, bond: member.bond - ofBond, unbonding: member.unbonding - ofUnbonding });
    return amount;
  }

  #put(member: Member): void {
    this.#parts.store.put({ ...member, weight: this.weightOf(member.bond) });
  }

  #findError(payment: Payment): number {
    const { accounts, payer, payee, words } = this.#read(payment);
    if (payer === 0) return CODES.payerNotFound;
    if (payee === 0) return CODES.payeeNotFound;
    if (!accounts.hasFunds(payer, words, 0)) return CODES.insufficientFunds;
    if (!accounts.canDebit(payer, words, 0)) return CODES.debitsOverflow;
    return accounts.canCredit(payee, words, 0) ? CODES.ok : CODES.creditsOverflow;
  }

  #pay(payment: Payment): boolean {
    if (this.#findError(payment) !== CODES.ok) return false;
    const { accounts, payer, payee, words } = this.#read(payment);
    const isExact = accounts.move(payer, payee, words, 0);
    assert(isExact, "L7: a bond in range does not carry");
    if (payment.to === MEMBER_BOND_ACCOUNT) accounts.intake?.add(payee, words, 0);
    return true;
  }

  #read({ from, to, amount }: Payment) {
    const { accounts } = this.#parts.state;
    const { feeAsset } = this.#parts.chain;
    const words = new Uint32Array(AMOUNT_WORDS);
    writeAmount(words, 0, amount);
    return { accounts, payer: accounts.find(accountKey(from, feeAsset)), payee: accounts.find(accountKey(to, feeAsset)), words };
  }
}

/** E16: pays the bonds of the origin chain back to their owners, since no evidence can reach its members any more. An amount that would
 *  overflow the owner's account stays in the bond account. Throws WrongInheritance. */
export function returnInheritedBonds(state: KernelState, encoded: Uint8Array | undefined, feeAsset: number): void {
  const members = new MemberStore(state.meta);
  if (members.epochDigest === undefined) return;
  if (encoded === undefined || !members.restore(encoded)) throw new WrongInheritance("its members are not those that the state names");
  const { accounts } = state;
  const payer = accounts.find(accountKey(MEMBER_BOND_ACCOUNT, feeAsset));
  const amount = new Uint32Array(AMOUNT_WORDS);
  for (const { owner, bond, unbonding } of members.all) {
    if (bond + unbonding === 0n) continue;
    const payee = ensureAccount(state, accountKey(owner, feeAsset));
    writeAmount(amount, 0, bond + unbonding);
    if (accounts.canCredit(payee, amount, 0)) accounts.move(payer, payee, amount, 0);
  }
}

interface Payment {
  readonly from: AccountId;
  readonly to: AccountId;
  readonly amount: bigint;
}
