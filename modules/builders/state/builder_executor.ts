/** Executes the three operations of builders and settles a block that one of them built (L17 to L20, L26). Each operation checks
 *  everything before it changes anything, in the order of the codes (L5). */

import { AMOUNT_WORDS, addAmount, compareAmounts, copyWords, readAmount, writeAmount } from "../../../ledger/bank/amounts.ts";
import { accountKey } from "../../../ledger/genesis_state.ts";
import type { BlockContext, FeeHandler, OperationHandler } from "../../../ledger/modules/hooks.ts";
import type { KernelState } from "../../../ledger/modules/kernel_state.ts";
import { ACCOUNT, ID_WORDS, idText, idWords } from "../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../ledger/tables/record_table.ts";
import { OPERATION, PAYLOAD } from "../../../ledger/transactions/transaction_bytes.ts";
import { amountAt } from "../../../ledger/transactions/transaction_cost.ts";
import type { TransactionReader } from "../../../ledger/transactions/transaction_reader.ts";
import type { BidderChange, ExecutableBlock } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import type { BuiltBlock } from "../../../types/blocks/builder.ts";
import type { ChainParameters } from "../../../types/genesis.ts";
import type { AccountId } from "../../../types/ids.ts";
import { BUILDER_UNBONDING_HEIGHTS } from "../../../types/limits.ts";
import { MODULE_CODES } from "../../../types/modules/result_codes.ts";
import { closesAccounts } from "../../../types/protocol_rules.ts";
import { OPERATION_CODES as CODES } from "../../../types/transactions/result_codes.ts";
import { BUILDER_BOND_ACCOUNT, FEE_ACCOUNT, OPERATION_KINDS } from "../../../types/transactions/transaction.ts";
import { BUILDER_CODES } from "../codes.ts";
import { BUILDER, type BuilderStore } from "./builder_store.ts";

interface Owing {
  readonly built: BuiltBlock;
  readonly recipient: Uint32Array;
  creditsBefore: bigint;
  /** What the proposer was paid before the sealed lane. */
  readonly paid: bigint;
}

interface BuilderExecutorOptions {
  readonly state: KernelState;
  readonly builders: BuilderStore;
  readonly buildersMax: number;
  readonly reader: TransactionReader;
  readonly parameters: ChainParameters;
}

export class BuilderExecutor implements OperationHandler, FeeHandler {
  readonly #builders: BuilderStore;
  readonly #buildersMax: number;
  readonly #state: KernelState;
  readonly #reader: TransactionReader;
  readonly #words: Uint32Array;
  readonly #feeAsset: number;
  readonly #bondMin = new Uint32Array(AMOUNT_WORDS);
  readonly #key = new Uint32Array(ACCOUNT.keyWords);
  readonly #amount = new Uint32Array(AMOUNT_WORDS);
  /** Slot of BUILDER_BOND_ACCOUNT; 0 on a chain that takes no builders. */
  readonly #bondSlot: number;
  /** The height of the block or dry run that is being executed. */
  #height = 0;
  /** Whether the proposer may have no account. Rules 1 close no accounts, but the owner of a member may never have had one. */
  #mayLackPayee = false;
  /** L26: what the builder of the current block still owes. */
  #owing: Owing | undefined;

  constructor({ state, builders, buildersMax, reader, parameters }: BuilderExecutorOptions) {
    this.#builders = builders;
    this.#buildersMax = buildersMax;
    this.#state = state;
    this.#reader = reader;
    this.#words = reader.words;
    this.#feeAsset = parameters.feeAsset;
    writeAmount(this.#bondMin, 0, parameters.builderBondMin);
    const takesBuilders = parameters.builderBondMin > 0n;
    this.#bondSlot = takesBuilders ? state.accounts.find(accountKey(BUILDER_BOND_ACCOUNT, parameters.feeAsset)) : 0;
    assert(!takesBuilders || this.#bondSlot !== 0, "genesis or the plan has opened the bond account");
  }

  /** Call before anything of a block or a dry run is executed. */
  setContext({ height }: BlockContext): void {
    this.#height = height;
    this.#builders.beginBlock();
  }

  changes(): readonly BidderChange[] {
    return this.#builders.changes(readAmount(this.#bondMin, 0));
  }

  spendingOf(view: DataView, at: number): bigint {
    return view.getUint8(at) === OPERATION_KINDS.builderRegister ? amountAt(view, at) : 0n;
  }

  /** Executes the operation at word `at` of the reader. The kernel has checked its kind and its flags. */
  execute(kind: number, at: number): number {
    if (this.#bondSlot === 0) return BUILDER_CODES.buildersOff;
    if (kind === OPERATION_KINDS.builderRegister) return this.#hasChangedKey() ? MODULE_CODES.vetoed : this.#register(at);
    for (let word = at + OPERATION.asset; word < at + OPERATION.words; word++) if (this.#words[word] !== 0) return CODES.reservedField;
    if ((this.#words[at] as number) >>> 16 !== 0) return CODES.reservedField;
    return kind === OPERATION_KINDS.builderUnbond ? this.#unbond() : this.#withdraw();
  }

  /** L19, L20: pays the proposer and counts a failed bundle, before any transaction runs. Returns the key of the account that receives
   *  the fees of bundle and unencrypted part if it is open. */
  beginBuilt(built: BuiltBlock, { rules, epoch }: ExecutableBlock): Uint32Array {
    this.#mayLackPayee = closesAccounts(rules) || epoch !== undefined;
    const builders = this.#builders;
    const slot = builders.find(idWords(built.builder));
    assert(slot !== 0, "L19: who built a block is registered until all its blocks are executed");
    const recipient = new Uint32Array(ACCOUNT.keyWords);
    copyWords(recipient, ACCOUNT.id, builders.table.words(slot), recordOffset(slot) + BUILDER.recipient, ID_WORDS);
    recipient[ACCOUNT.asset] = this.#feeAsset;
    this.#owing = { built, recipient, creditsBefore: 0n, paid: this.#pay(built, built.value) };
    if (built.failed) builders.noteFailure(slot, this.#height);
    return recipient;
  }

  /** L26: from here on, the recipient's credits count as the builder's revenue from bundle and unencrypted part. */
  beginOpen(): void {
    if (this.#owing !== undefined) this.#owing.creditsBefore = this.#creditsOf(this.#owing.recipient);
  }

  /** L26: pays the proposer its share of that revenue. Returns what the proposer was paid in all. */
  endBuilt(): bigint {
    const owing = this.#owing;
    assert(owing !== undefined, "L26: a share is settled once, in a built block");
    this.#owing = undefined;
    const { built, recipient, creditsBefore, paid } = owing;
    const brought = this.#creditsOf(recipient) - creditsBefore;
    if (built.share === undefined || brought <= 0n) return paid;
    const { amount, gain } = built.share;
    return paid + this.#pay(built, brought >= gain ? amount : (amount * brought) / gain);
  }

  /** Pays the proposer from the bond and returns the amount. If the proposer's account is missing or would overflow, nothing is paid. */
  #pay({ builder, proposer }: BuiltBlock, value: bigint): bigint {
    const { accounts } = this.#state;
    const builders = this.#builders;
    const slot = builders.find(idWords(builder));
    const payee = accounts.find(accountKey(proposer, this.#feeAsset));
    writeAmount(this.#amount, 0, value);
    assert(compareAmounts(this.#amount, 0, builders.table.words(slot), recordOffset(slot) + BUILDER.bond) <= 0, "L19: the bond covers it");
    assert(payee !== 0 || this.#mayLackPayee, "L19: every validator has an account in the fee asset since builders began");
    if (payee === 0 || !accounts.canCredit(payee, this.#amount, 0)) return 0n;
    builders.takeBond(slot, this.#amount, 0);
    this.#move(this.#bondSlot, payee);
    const isSpent = compareAmounts(builders.table.words(slot), recordOffset(slot) + BUILDER.bond, this.#bondMin, 0) < 0;
    if (isSpent && builders.unbondingHeight(slot) === 0 && this.#state.changes.displacedBuilders)
      builders.startUnbonding(slot, this.#height);
    return value;
  }

  /** The posted credits of an account since it was opened; 0 while it is not open. */
  #creditsOf(key: Uint32Array): bigint {
    const { accounts } = this.#state;
    const slot = accounts.find(key);
    return slot === 0 ? 0n : readAmount(accounts.table.words(slot), recordOffset(slot) + ACCOUNT.creditsPosted);
  }

  /** AK15: the engine verifies a bid against the builder's id, so that must still be the account's key. */
  #hasChangedKey(): boolean {
    if (!this.#state.changes.presentKeys) return false;
    copyWords(this.#key, 0, this.#words, PAYLOAD.sender, ID_WORDS);
    return this.#reader.resolveKey?.(this.#key, 0) !== undefined;
  }

  #register(at: number): number {
    const words = this.#words;
    const amount = at + OPERATION.amount;
    if ((words[at + OPERATION.reference] as number) !== 0 || words[at + OPERATION.reference + 1] !== 0) return CODES.reservedField;
    if (this.#isZeroId(at + OPERATION.account)) return CODES.accountZero;
    const { accounts } = this.#state;
    const builders = this.#builders;
    const payer = this.#sender();
    if (!accounts.hasFunds(payer, words, amount)) return CODES.insufficientFunds;
    if (!accounts.canDebit(payer, words, amount)) return CODES.debitsOverflow;
    if (!accounts.canCredit(this.#bondSlot, words, amount)) return CODES.creditsOverflow;
    const ipv4 = words[at + OPERATION.asset] as number;
    const port = (words[at] as number) >>> 16;
    if ((ipv4 === 0) !== (port === 0)) return BUILDER_CODES.endpointIncomplete;
    const found = builders.find(this.#key);
    if (this.#isBelowMin(found, amount)) return CODES.bondTooLow;
    if (found === 0 && builders.count >= this.#buildersMax && !this.#displace()) return BUILDER_CODES.builderTableFull;
    const slot = found === 0 ? builders.add(this.#key) : found;
    builders.setTerms(slot, { words, recipientAt: at + OPERATION.account, ipv4, port });
    builders.addBond(slot, words, amount);
    copyWords(this.#amount, 0, words, amount, AMOUNT_WORDS);
    this.#move(payer, this.#bondSlot);
    accounts.intake?.add(this.#bondSlot, this.#amount, 0);
    return CODES.ok;
  }

  /** L17: frees the first record whose bond could be withdrawn, and pays that out. False if there is none. */
  #displace(): boolean {
    const { accounts, changes } = this.#state;
    const builders = this.#builders;
    const slot = changes.displacedBuilders ? builders.firstUnbondingSince(this.#height - BUILDER_UNBONDING_HEIGHTS) : 0;
    if (slot === 0) return false;
    const [words, at] = [builders.table.words(slot), recordOffset(slot)];
    copyWords(this.#amount, 0, words, at + BUILDER.bond, AMOUNT_WORDS);
    const payee = [idText<AccountId>(words, at + BUILDER.account), FEE_ACCOUNT]
      .map((id) => accounts.find(accountKey(id, this.#feeAsset)))
      .find((each) => each !== 0 && accounts.canCredit(each, this.#amount, 0));
    if (payee === undefined) return false;
    builders.remove(slot);
    this.#move(this.#bondSlot, payee);
    return true;
  }

  #unbond(): number {
    const builders = this.#builders;
    this.#sender();
    const slot = builders.find(this.#key);
    if (slot === 0) return BUILDER_CODES.builderNotFound;
    if (builders.unbondingHeight(slot) !== 0) return BUILDER_CODES.builderUnbonding;
    builders.startUnbonding(slot, this.#height);
    return CODES.ok;
  }

  #withdraw(): number {
    const { accounts } = this.#state;
    const builders = this.#builders;
    const payee = this.#sender();
    const slot = builders.find(this.#key);
    if (slot === 0) return BUILDER_CODES.builderNotFound;
    copyWords(this.#amount, 0, builders.table.words(slot), recordOffset(slot) + BUILDER.bond, AMOUNT_WORDS);
    if (!accounts.canCredit(payee, this.#amount, 0)) return CODES.creditsOverflow;
    const unbondingHeight = builders.unbondingHeight(slot);
    if (unbondingHeight === 0) return BUILDER_CODES.builderNotUnbonding;
    if (this.#height < unbondingHeight + BUILDER_UNBONDING_HEIGHTS) return BUILDER_CODES.bondLocked;
    builders.remove(slot);
    this.#move(this.#bondSlot, payee);
    return CODES.ok;
  }

  /** Returns the slot of the sender's account in the fee asset, which every sender has. Leaves the sender's id at the start of `#key`. */
  #sender(): number {
    copyWords(this.#key, ACCOUNT.id, this.#words, PAYLOAD.sender, ID_WORDS);
    this.#key[ACCOUNT.asset] = this.#feeAsset;
    return this.#state.accounts.find(this.#key);
  }

  /** Moves `#amount`. The caller has checked funds and overflow. */
  #move(payer: number, payee: number): void {
    const isExact = this.#state.accounts.move(payer, payee, this.#amount, 0);
    assert(isExact, "L7: a bond or a value in range does not carry");
  }

  /** Whether the bond of the builder in this slot (0 for a new one) stays below the minimum after the amount is added. */
  #isBelowMin(slot: number, amount: number): boolean {
    const bond = this.#amount;
    bond.fill(0);
    if (slot !== 0) copyWords(bond, 0, this.#builders.table.words(slot), recordOffset(slot) + BUILDER.bond, AMOUNT_WORDS);
    const carry = addAmount(bond, 0, this.#words, amount);
    assert(carry === 0, "L17: a bond is no more than what lies in the bond account");
    return compareAmounts(bond, 0, this.#bondMin, 0) < 0;
  }

  #isZeroId(at: number): boolean {
    for (let word = 0; word < ID_WORDS; word++) if (this.#words[at + word] !== 0) return false;
    return true;
  }
}
