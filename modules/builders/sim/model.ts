/** Builders in the ledger model: registration, bonds and payments, written from rules L17 to L20 and L26. Like the rest of the model it
 *  collects all conditions that fail. Shares only result codes with the implementation. */

import type { LedgerModel } from "../../../chaos/workload/ledger_model.ts";
import { isFunded, type ModelAccount } from "../../../chaos/workload/ledger_model_records.ts";
import { layOut, type RootParts, record } from "../../../chaos/workload/ledger_model_root.ts";
import type { ModelBlock, ModelContext, ModuleModel, OperationContext } from "../../../chaos/workload/module_model.ts";
import type { LedgerLimits } from "../../../ledger/limits.ts";
import { assert } from "../../../types/assert.ts";
import type { BuiltBlock } from "../../../types/blocks/builder.ts";
import { OPERATION_CODES as OP } from "../../../types/transactions/result_codes.ts";
import { BUILDER_BOND_ACCOUNT, FEE_ACCOUNT, type Operation } from "../../../types/transactions/transaction.ts";
import { BUILDERS_MAX } from "../api.ts";
import { BUILDER_CODES } from "../codes.ts";

const RANGE = 2n ** 128n;
const ZERO = "0".repeat(64);
const UNBONDING_HEIGHTS = 1_024;
const WINDOW_HEIGHTS = 256;
const FAILURES = 3;
const SUSPENSION_HEIGHTS = 256;

export interface ModelBuilder {
  readonly id: string;
  readonly recipient: string;
  bond: bigint;
  readonly ipv4: number;
  readonly port: number;
  /** Height at which the builder began to unbond, or 0. */
  unbondingAt: number;
  /** Heights of its failures since its last suspension. */
  failures: readonly number[];
  /** Last height of its suspension, or 0. */
  boxedUntil: number;
}

export class BuildersModel implements ModuleModel {
  /** Builders by slot, counted from 0. A free slot is undefined. */
  readonly slots: (ModelBuilder | undefined)[] = [];
  readonly #model: ModelContext;
  /** Zero if the chain takes no builders. */
  readonly #bondMin: bigint;
  #height = 0;
  /** The fee recipient of the current block's builder. Undefined if the proposer built the block. */
  #recipient: string | undefined;
  #creditsBefore = 0n;
  #paid = 0n;

  constructor(model: ModelContext) {
    this.#model = model;
    this.#bondMin = model.genesis.parameters.builderBondMin;
  }

  get(id: string): ModelBuilder | undefined {
    return this.slots.find((each) => each?.id === id);
  }

  isActiveAt(id: string, height: number): boolean {
    const builder = this.get(id);
    if (builder === undefined || builder.bond < this.#bondMin || height <= builder.boxedUntil) return false;
    return builder.unbondingAt === 0 || height <= builder.unbondingAt + 1;
  }

  /** Pays the bid of a built block, and suspends a builder that fails too often. */
  beginBlock({ built, height }: ModelBlock): void {
    this.#height = height;
    this.#recipient = undefined;
    this.#paid = 0n;
    if (built === undefined) return;
    const builder = this.get(built.builder) as ModelBuilder;
    this.#recipient = builder.recipient;
    this.#paid = this.#pay(built, built.value);
    const { failed } = built;
    if (failed) {
      builder.failures = [...builder.failures, height];
      if (builder.failures.filter((each) => each > height - WINDOW_HEIGHTS).length >= FAILURES) {
        builder.failures = [];
        builder.boxedUntil = height + SUSPENSION_HEIGHTS;
      }
    }
  }

  feeRecipient(): string | undefined {
    return this.#recipientAccount()?.id;
  }

  /** The recipient's credits from here on count for the proposer's share. */
  beginOpenLane(): void {
    this.#creditsBefore = this.#recipientAccount()?.creditsPosted ?? 0n;
  }

  /** Pays the proposer its share of what the recipient gained. */
  endBlock({ built }: ModelBlock): void {
    if (built?.share === undefined) return;
    const { amount, gain } = built.share;
    const gained = (this.#recipientAccount()?.creditsPosted ?? 0n) - this.#creditsBefore;
    if (amount === 0n || gained <= 0n) return;
    const counted = gained < gain ? gained : gain;
    this.#paid += this.#pay(built, (amount * counted) / gain);
  }

  proposerPayment(): bigint {
    return this.#paid;
  }

  bonds(): readonly ModelBuilder[] {
    return this.slots.filter((each) => each !== undefined);
  }

  rootParts(): RootParts {
    return { builders: this.slots.map((each) => each && builderLeaf(each)) };
  }

  #pay({ builder: id, proposer }: BuiltBlock, value: bigint): bigint {
    const payee = this.#account(proposer);
    if (payee === undefined || payee.creditsPosted + payee.creditsPending + value >= RANGE) return 0n;
    const builder = this.get(id) as ModelBuilder;
    builder.bond -= value;
    if (builder.bond < this.#bondMin && this.#model.kernel().changes().displacedBuilders) builder.unbondingAt ||= this.#height;
    this.#model.move({ payer: this.#bondAccount(), payee }, value);
    return value;
  }

  /** Executes kinds 7 (register), 8 (unbond) and 9 (withdraw). */
  execute(operation: Operation, { sender }: OperationContext): number[] | undefined {
    const { kind, flags, index, asset, account, amount, reference } = operation;
    if (kind < 7 || kind > 9) return undefined;
    const failing: number[] = flags > 1 ? [OP.reservedFlag] : [];
    if (this.#bondMin === 0n) return [...failing, BUILDER_CODES.buildersOff];
    if (reference !== 0) failing.push(OP.reservedField);
    if (kind === 7) return this.#register(sender, operation, failing);
    if (index !== 0 || asset !== 0 || account !== ZERO || amount !== 0n) failing.push(OP.reservedField);
    const builder = this.get(sender);
    if (builder === undefined) return [...failing, BUILDER_CODES.builderNotFound];
    return kind === 8 ? this.#unbond(builder, this.#height, failing) : this.#withdraw(builder, this.#height, failing);
  }

  #register(sender: string, { account, amount, asset, index }: Operation, failing: number[]): number[] {
    const payer = this.#account(sender) as ModelAccount;
    const payee = this.#bondAccount();
    const known = this.get(sender);
    if (account === ZERO) failing.push(OP.accountZero);
    if (!isFunded(payer, amount)) failing.push(OP.insufficientFunds);
    if (payer.debitsPosted + payer.debitsPending + amount >= RANGE) failing.push(OP.debitsOverflow);
    if (payee.creditsPosted + payee.creditsPending + amount >= RANGE) failing.push(OP.creditsOverflow);
    if ((asset === 0 && index !== 0) || (asset !== 0 && index === 0)) failing.push(BUILDER_CODES.endpointIncomplete);
    if ((known?.bond ?? 0n) + amount < this.#bondMin) failing.push(OP.bondTooLow);
    const registered = this.slots.filter((each) => each !== undefined).length;
    // Tests that fill the table add a lower limit to the ledger's.
    const { buildersMax = BUILDERS_MAX }: LedgerLimits & { readonly buildersMax?: number } = this.#model.limits;
    const isFull = known === undefined && registered >= buildersMax;
    const displaced = isFull ? this.#displaceable() : undefined;
    if (isFull && displaced === undefined) failing.push(BUILDER_CODES.builderTableFull);
    if (failing.length > 0) return failing;
    if (displaced !== undefined) {
      this.#put(this.slots.indexOf(displaced.builder), undefined);
      this.#model.move({ payer: payee, payee: displaced.payee }, displaced.builder.bond);
    }
    const free = this.slots.indexOf(undefined);
    const slot = known !== undefined ? this.slots.indexOf(known) : free >= 0 ? free : this.slots.length;
    const kept = known ?? { failures: [], boxedUntil: 0, bond: 0n };
    const { failures, boxedUntil } = kept;
    const bond = kept.bond + amount;
    this.#put(slot, { id: sender, recipient: account, bond, ipv4: asset, port: index, unbondingAt: 0, failures, boxedUntil });
    this.#model.move({ payer, payee }, amount);
    return failing;
  }

  #displaceable(): { readonly builder: ModelBuilder; readonly payee: ModelAccount } | undefined {
    const builder = this.bonds().find(({ unbondingAt }) => unbondingAt !== 0 && this.#height - unbondingAt >= UNBONDING_HEIGHTS);
    if (builder === undefined || !this.#model.kernel().changes().displacedBuilders) return undefined;
    const accounts = [this.#account(builder.id), this.#account(FEE_ACCOUNT)];
    const payee = accounts.find((each) => each !== undefined && each.creditsPosted + each.creditsPending + builder.bond < RANGE);
    return payee && { builder, payee };
  }

  #unbond(builder: ModelBuilder, height: number, failing: number[]): number[] {
    if (builder.unbondingAt !== 0) failing.push(BUILDER_CODES.builderUnbonding);
    if (failing.length === 0) this.#put(this.slots.indexOf(builder), { ...builder, unbondingAt: height });
    return failing;
  }

  #withdraw(builder: ModelBuilder, height: number, failing: number[]): number[] {
    const payee = this.#account(builder.id) as ModelAccount;
    if (payee.creditsPosted + payee.creditsPending + builder.bond >= RANGE) failing.push(OP.creditsOverflow);
    if (builder.unbondingAt === 0) failing.push(BUILDER_CODES.builderNotUnbonding);
    else if (height - builder.unbondingAt < UNBONDING_HEIGHTS) failing.push(BUILDER_CODES.bondLocked);
    if (failing.length > 0) return failing;
    this.#put(this.slots.indexOf(builder), undefined);
    this.#model.move({ payer: this.#bondAccount(), payee }, builder.bond);
    return failing;
  }

  #put(slot: number, builder: ModelBuilder | undefined): void {
    const isNew = slot === this.slots.length;
    const former = this.slots[slot];
    this.slots[slot] = builder;
    this.#model.onUndo(() => {
      if (isNew) this.slots.pop();
      else this.slots[slot] = former;
    });
  }

  /** An account in the fee asset. */
  #account(id: string): ModelAccount | undefined {
    return this.#model.storage.account(id, this.#model.genesis.parameters.feeAsset);
  }

  #recipientAccount(): ModelAccount | undefined {
    return this.#recipient === undefined ? undefined : this.#account(this.#recipient);
  }

  #bondAccount(): ModelAccount {
    return this.#account(BUILDER_BOND_ACCOUNT) as ModelAccount;
  }
}

export function buildersModelOf(ledger: LedgerModel): BuildersModel {
  const found = ledger.modules.find((each) => each instanceof BuildersModel);
  assert(found !== undefined, "the ledger model has the builders module");
  return found;
}

function builderLeaf({ id, recipient, bond, ipv4, port, unbondingAt, failures, boxedUntil }: ModelBuilder): Uint8Array {
  const [newest, older] = failures.toReversed();
  return record.hashTreeRoot(
    layOut([
      [0, 32, id],
      [32, 32, recipient],
      [64, 16, bond],
      [80, 4, ipv4],
      [84, 4, port],
      [88, 8, unbondingAt],
      [96, 8, older ?? 0],
      [104, 8, newest ?? 0],
      [112, 8, boxedUntil],
    ]),
  );
}
