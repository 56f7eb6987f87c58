/** Recomputes balances from reported receipts alone: each successful operation moves its money here. If the receipts are true, only
 *  issuers are overdrawn, only pending transfers are posted, and only an issuer changes its asset's supply. Independent of the model. */

import type { TransactionReceipt } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { Genesis } from "../../types/genesis.ts";
import {
  BUILDER_BOND_ACCOUNT,
  FEE_ACCOUNT,
  OPERATION_KINDS,
  type Operation,
  STORAGE_DEPOSIT_ACCOUNT,
  type TransactionPayload,
} from "../../types/transactions/transaction.ts";
import { GAS_SLOT, PART_SLOT } from "../modules/model_gas.ts";
import type { LedgerModel } from "./ledger_model.ts";
import type { Actions, ModelSealed } from "./ledger_model_records.ts";
import { firstDefined, type ModelHooks, type ReceiptBank, type ReceiptRules, type Transfer } from "./module_model.ts";
import type { AuditedBlock } from "./prediction.ts";

/** The fee was charged and operations ran. */
const CODES_WITH_FEE: readonly number[] = [0, 110];
/** The fee was charged and the content could not run. */
const FAILED_CODES: readonly number[] = [111, 112, 113, 114, 115, 116];
/** Refused before the nonce was used. */
const CODES_WITHOUT_NONCE: readonly number[] = [101, 102, 103, 104, 105, 106, 107];

interface Balance {
  posted: bigint;
  /** The amount in pending transfers to others. */
  reserved: bigint;
}

interface Open {
  readonly isBinding: boolean;
  readonly payer: string;
  readonly payee: string;
  readonly asset: number;
  readonly amount: bigint;
  readonly expiresAtMs: number;
}

export interface ReceiptLedger {
  readonly height: number;
  /** Takes the next block with its reported receipts. Returns a message if they cannot be true. */
  take(block: AuditedBlock, receipts: readonly TransactionReceipt[], bundleReceipts?: readonly TransactionReceipt[]): string | undefined;
  balance(account: string, asset: number): Readonly<Balance>;
  /** What an issuer has issued and not taken back. */
  supply(asset: number): bigint;
}

/** Receipts show neither what handlers have moved nor a transaction's gas, so both come from `model`. */
export function createReceiptLedger(genesis: Genesis, modules: readonly ModelHooks[], model?: LedgerModel): ReceiptLedger {
  return new Receipts(genesis, modules, model);
}

/** Describes an imbalance within the model, or between it and the receipt ledger. Both must be at the same height. */
export function imbalance(model: LedgerModel, receipts: ReceiptLedger): string | undefined {
  const at = `At height ${model.height}`;
  if (model.imbalances().some((difference) => difference !== 0n)) return `${at} debits and credits differ.`;
  const held = new Map<number, bigint>();
  for (const account of model.state.accounts) {
    if (account === undefined) continue;
    const { id, asset, isIssuer, creditsPosted, debitsPosted, debitsPending } = account;
    const { posted, reserved } = receipts.balance(id, asset);
    if (posted !== creditsPosted - debitsPosted || reserved !== debitsPending) {
      return `${at} account ${id} owns ${creditsPosted - debitsPosted} of asset ${asset}, and by receipts ${posted}.`;
    }
    if (!isIssuer) held.set(asset, (held.get(asset) ?? 0n) + posted);
  }
  for (const [asset, amount] of held) {
    if (amount !== receipts.supply(asset))
      return `${at} accounts hold ${amount} of asset ${asset}, of which ${receipts.supply(asset)} were issued.`;
  }
  return undefined;
}

class Receipts implements ReceiptLedger {
  readonly #parameters: Genesis["parameters"];
  readonly #balances = new Map<string, Balance>();
  readonly #issuers = new Map<number, string>();
  readonly #supplies = new Map<number, bigint>();
  readonly #open = new Map<string, Open>();
  /** The depositor of each account, by asset and account. `#senders` has every id that has used a nonce. */
  readonly #depositors = new Map<string, string>();
  readonly #senders = new Set<string>();
  /** Each account's total credits in the fee asset since it was opened. */
  readonly #credits = new Map<string, bigint>();
  /** Ids with an account in the fee asset, which decides who can receive a fee or a deposit. */
  readonly #holders = new Set<string>([FEE_ACCOUNT, BUILDER_BOND_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT]);
  readonly #rules: readonly ReceiptRules[];
  readonly #declared: LedgerModel["kernel"]["transfers"] | undefined;
  readonly #fees: LedgerModel["fees"] | undefined;
  /** Takes the fees of the current block's open lane. */
  #collector: string = FEE_ACCOUNT;
  height = 0;

  constructor(genesis: Genesis, modules: readonly ModelHooks[], model: LedgerModel | undefined) {
    const declared = model?.kernel.transfers;
    this.#fees = model?.fees;
    const { assets, balances, parameters, validators } = genesis;
    this.#parameters = parameters;
    this.#declared = declared;
    const bank: ReceiptBank = {
      move: (transfer) => this.#move(transfer),
      hasFeeAccount: (id) => this.#holders.has(id),
      hasRowDeposit: (operation) => declared !== undefined && declared.depositsOf(operation).length > 0,
      creditsOf: (id) => this.#credits.get(id) ?? 0n,
    };
    this.#rules = [...modules.map((each) => each.createReceiptRules?.(genesis, bank)), declared?.receiptRules(bank)].filter(
      (each) => each !== undefined,
    );
    for (const { asset, issuer } of assets) this.#issuers.set(asset, issuer);
    for (const { ed25519PublicKey } of validators) this.#holders.add(ed25519PublicKey);
    for (const { account, asset } of balances) this.#hold(account, asset);
    for (const [asset, issuer] of this.#issuers) this.#hold(issuer, asset);
    for (const { account, asset, amount } of balances) {
      this.#move({ payer: this.#issuers.get(asset) ?? "", payee: account, asset, amount });
    }
  }

  balance(account: string, asset: number): Balance {
    const key = `${asset}/${account}`;
    const known = this.#balances.get(key);
    if (known !== undefined) return known;
    const fresh = { posted: 0n, reserved: 0n };
    this.#balances.set(key, fresh);
    return fresh;
  }

  supply(asset: number): bigint {
    return this.#supplies.get(asset) ?? 0n;
  }

  take(
    block: AuditedBlock,
    receipts: readonly TransactionReceipt[],
    bundleReceipts: readonly TransactionReceipt[] = [],
  ): string | undefined {
    const { header, transactions } = block;
    assert(header.height === this.height + 1, "receipts are taken in order of height");
    this.height = header.height;
    for (const [name, open] of this.#open) if (open.expiresAtMs !== 0 && open.expiresAtMs <= header.timeMs) this.#close(name, open, 0n);
    const unpaid = firstDefined(this.#rules, (rules) => rules.beginBlock?.(block.built));
    this.#collector = firstDefined(this.#rules, (rules) => rules.feeRecipient?.()) ?? FEE_ACCOUNT;
    if (unpaid !== undefined) return `At height ${header.height}: ${unpaid}`;
    for (const [index, { sealed, hash }] of transactions.entries()) {
      if (sealed === undefined) continue;
      this.#noteSender(sealed.envelope.sender, receipts[index]);
      const error = this.#charge(sealed, receipts[index]);
      if (error !== undefined) return `Transaction ${hash} at height ${header.height}: ${error}`;
    }
    for (const [index, { sealed, hash }] of transactions.entries()) {
      const receipt = receipts[index];
      if (sealed === undefined || receipt === undefined || !CODES_WITH_FEE.includes(receipt.code)) continue;
      const wrong = this.#content(sealed, receipt, header.timeMs);
      if (wrong !== undefined) return `Transaction ${hash} at height ${header.height}: ${wrong}`;
    }
    for (const rules of this.#rules) rules.beginOpenLane?.();
    const opened = this.#bundle(block, bundleReceipts);
    if (opened !== undefined) return opened;
    for (const [index, { payload, hash }] of transactions.entries()) {
      const receipt = receipts[index];
      if (payload !== undefined) this.#noteSender(payload.sender, receipt);
      if (payload === undefined || receipt === undefined || !CODES_WITH_FEE.includes(receipt.code)) continue;
      const error = this.#transaction(payload, receipt, header.timeMs);
      if (error !== undefined) return `Transaction ${hash} at height ${header.height}: ${error}`;
    }
    return firstDefined(this.#rules, (rules) => rules.endBlock?.(block.built));
  }

  /** Applies a bundle's receipts. The invariant outcomes checks that groups are included whole. */
  #bundle({ header, bundle = [] }: AuditedBlock, receipts: readonly TransactionReceipt[]): string | undefined {
    const named = new Map(
      bundle.flatMap(({ hashes, payloads = [] }) => payloads.map((payload, index) => [hashes[index], payload] as const)),
    );
    for (const receipt of receipts) {
      const payload = named.get(receipt.hash);
      const where = `Transaction ${receipt.hash} of the bundle at height ${header.height}`;
      if (payload === undefined || receipt.code !== 0) return `${where} has a receipt, and no place in a group that ran`;
      this.#noteSender(payload.sender, receipt);
      const error = this.#transaction(payload, receipt, header.timeMs);
      if (error !== undefined) return `${where}: ${error}`;
    }
    return undefined;
  }

  #hold(account: string, asset: number): void {
    if (asset === this.#parameters.feeAsset) this.#holders.add(account);
  }

  /** Charges the fee of a sealed transaction. All of a lane's fees are charged before any of it runs. */
  #charge({ envelope }: ModelSealed, receipt: TransactionReceipt | undefined): string | undefined {
    if (receipt === undefined || !(CODES_WITH_FEE.includes(receipt.code) || FAILED_CODES.includes(receipt.code))) return undefined;
    const { feeAsset } = this.#parameters;
    return this.#move({ payer: envelope.sender, payee: FEE_ACCOUNT, asset: feeAsset, amount: BigInt(envelope.fee) });
  }

  #content({ envelope, content }: ModelSealed, receipt: TransactionReceipt, timeMs: number): string | undefined {
    if (typeof content === "string") return `it ran, although it holds no operations (${content})`;
    return this.#operations({ sender: envelope.sender, nonce: envelope.nonce, operations: content }, receipt, timeMs);
  }

  #transaction(payload: TransactionPayload, receipt: TransactionReceipt, timeMs: number): string | undefined {
    const { feeAsset, feePerTransaction, feePerOperation, feeBurnPercent } = this.#parameters;
    const { sender, operations } = payload;
    const fee = this.#fees?.get(payload) ?? BigInt(feePerTransaction + feePerOperation * operations.length);
    const payee = this.#holders.has(this.#collector) ? this.#collector : FEE_ACCOUNT;
    const kept = payee === FEE_ACCOUNT ? 0n : (fee * BigInt(feeBurnPercent) + 99n) / 100n;
    const unpaid =
      this.#move({ payer: sender, payee: FEE_ACCOUNT, asset: feeAsset, amount: kept }) ??
      this.#move({ payer: sender, payee, asset: feeAsset, amount: fee - kept });
    return unpaid ?? this.#operations(payload, receipt, timeMs);
  }

  #operations({ sender, nonce, operations }: Actions, receipt: TransactionReceipt, timeMs: number): string | undefined {
    for (const [index, operation] of operations.entries()) {
      if (receipt.operationCodes[index] !== 0) continue;
      const error =
        this.#operation(operation, { sender, name: `${sender}/${nonce}/${index}`, timeMs }) ??
        firstDefined(this.#declared?.depositsOf(operation) ?? [], (deposit) => this.#move(deposit));
      if (error !== undefined) return `operation ${index} succeeded: ${error}`;
    }
    return undefined;
  }

  #operation(operation: Operation, by: { readonly sender: string; readonly name: string; readonly timeMs: number }): string | undefined {
    const { kind, account, asset, amount, reference } = operation;
    const { sender, name, timeMs } = by;
    switch (kind) {
      case GAS_SLOT:
      case PART_SLOT:
        return undefined;
      case OPERATION_KINDS.openAccount: {
        this.#hold(account, asset);
        const isNewSender = asset === this.#parameters.feeAsset && !this.#senders.has(account);
        return this.#chargeDeposit({ by: sender, account, asset, amount: this.#parameters.accountDeposit * (isNewSender ? 2n : 1n) });
      }
      case OPERATION_KINDS.registerAsset:
        if (this.#issuers.has(asset)) return `asset ${asset} was issued by somebody else before`;
        this.#issuers.set(asset, sender);
        return this.#chargeDeposit({ by: sender, account: sender, asset, amount: this.#assetDeposit });
      case OPERATION_KINDS.transfer:
        return this.#move({ payer: sender, payee: account, asset, amount });
      case OPERATION_KINDS.reserve:
      case OPERATION_KINDS.pend: {
        const expiresAtMs = reference === 0 ? 0 : timeMs + reference;
        this.#open.set(name, { payer: sender, payee: account, asset, amount, expiresAtMs, isBinding: kind === OPERATION_KINDS.reserve });
        this.balance(sender, asset).reserved += amount;
        return this.#overdraft(sender, asset);
      }
      case OPERATION_KINDS.post:
      case OPERATION_KINDS.void: {
        const pending = `${account}/${reference}/${operation.index}`;
        const open = this.#open.get(pending);
        if (open === undefined) return `pending transfer ${pending} is not open`;
        if (amount > open.amount) return `${amount} was posted of ${open.amount} that were pending`;
        if (open.isBinding && amount < open.amount && sender !== open.payee) return `L8: ${sender} has taken back reservation ${pending}`;
        return this.#close(pending, open, kind === OPERATION_KINDS.post ? amount : 0n);
      }
      case OPERATION_KINDS.closeAccount: {
        const { posted, reserved } = this.balance(sender, asset);
        if (reserved !== 0n || sender === this.#issuers.get(asset)) return `the account of ${sender} in asset ${asset} cannot be closed`;
        const isNewSender = asset === this.#parameters.feeAsset && !this.#senders.has(sender);
        const unmoved = this.#move({ payer: sender, payee: account, asset, amount: posted });
        return (
          unmoved ?? this.#refundDeposit({ account: sender, asset, amount: this.#parameters.accountDeposit * (isNewSender ? 2n : 1n) })
        );
      }
      case OPERATION_KINDS.closeAsset:
        if (this.#issuers.get(asset) !== sender || this.supply(asset) !== 0n) return `asset ${asset} cannot be closed by ${sender}`;
        this.#issuers.delete(asset);
        return this.#refundDeposit({ account: sender, asset, amount: this.#assetDeposit });
      default: {
        const rules = this.#rules.find((each) => each.owns(operation));
        return rules === undefined ? `kind ${kind} has no meaning` : rules.apply(operation, sender);
      }
    }
  }

  get #assetDeposit(): bigint {
    return this.#parameters.assetDeposit + this.#parameters.accountDeposit;
  }

  /** A transaction that passed the envelope checks has used a nonce, which the chain remembers for ever. */
  #noteSender(sender: string, receipt: TransactionReceipt | undefined): void {
    if (receipt !== undefined && !CODES_WITHOUT_NONCE.includes(receipt.code)) this.#senders.add(sender);
  }

  #chargeDeposit(deposit: {
    readonly by: string;
    readonly account: string;
    readonly asset: number;
    readonly amount: bigint;
  }): string | undefined {
    const { by, account, asset, amount } = deposit;
    if (amount === 0n) return undefined;
    this.#depositors.set(`${asset}/${account}`, by);
    return this.#move({ payer: by, payee: STORAGE_DEPOSIT_ACCOUNT, asset: this.#parameters.feeAsset, amount });
  }

  /** Refunds the deposit of a closed account. */
  #refundDeposit({
    account,
    asset,
    amount,
  }: {
    readonly account: string;
    readonly asset: number;
    readonly amount: bigint;
  }): string | undefined {
    const { feeAsset } = this.#parameters;
    if (asset === feeAsset) {
      this.#holders.delete(account);
      this.#credits.delete(account);
    }
    const depositor = this.#depositors.get(`${asset}/${account}`);
    this.#depositors.delete(`${asset}/${account}`);
    if (depositor === undefined) return undefined;
    const payee = this.#holders.has(depositor) ? depositor : FEE_ACCOUNT;
    return this.#move({ payer: STORAGE_DEPOSIT_ACCOUNT, payee, asset: feeAsset, amount });
  }

  #close(name: string, open: Open, posted: bigint): string | undefined {
    this.#open.delete(name);
    this.balance(open.payer, open.asset).reserved -= open.amount;
    return posted === 0n ? undefined : this.#move({ ...open, amount: posted });
  }

  #move({ payer, payee, asset, amount }: Transfer): string | undefined {
    this.balance(payer, asset).posted -= amount;
    this.balance(payee, asset).posted += amount;
    if (asset === this.#parameters.feeAsset) this.#credits.set(payee, (this.#credits.get(payee) ?? 0n) + amount);
    const issuer = this.#issuers.get(asset);
    if (payer === issuer) this.#supplies.set(asset, this.supply(asset) + amount);
    if (payee === issuer) this.#supplies.set(asset, this.supply(asset) - amount);
    return this.#overdraft(payer, asset);
  }

  #overdraft(account: string, asset: number): string | undefined {
    const { posted, reserved } = this.balance(account, asset);
    if (posted >= reserved || account === this.#issuers.get(asset)) return undefined;
    return `account ${account} spends ${reserved - posted} of asset ${asset} that it does not have: money was made`;
  }
}
