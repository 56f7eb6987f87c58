/** Judges and executes whole transactions: chain, expiry, fee and nonce first (L2, L3, L4), then the operations. Takes fees to whom they
 *  belong (L19, L25). Sealed ones in two steps: all of a block are charged before any content runs (L14). Admission and execution use the
 *  same judgement, so what is refused here was refused there unless the state moved in between. */

import { BuilderExecutor } from "../../modules/builders/state/builder_executor.ts";
import { MarketExecutor } from "../../modules/markets/state/market_executor.ts";
import type { MemberExecutor } from "../../modules/members/state/member_executor.ts";
import type { ParsedTransaction, TransactionReceipt } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { BuiltBlock } from "../../types/blocks/builder.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { AccountId, TransactionHash } from "../../types/ids.ts";
import { MARKETS_ACCOUNT } from "../../types/markets/markets.ts";
import type { Report } from "../../types/members/member_report.ts";
import type { ProtocolRules } from "../../types/protocol_rules.ts";
import type { OpenResult } from "../../types/sealing/sealing.ts";
import { FEE_ACCOUNT, MEMBER_BOND_ACCOUNT } from "../../types/transactions/transaction.ts";
import { AMOUNT_WORDS, copyWords, readAmount, readInteger, subtractAmount, writeAmount, writeInteger } from "../bank/amounts.ts";
import { StorageExecutor } from "../bank/storage_executor.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ACCOUNT, ID_WORDS, idWords, META } from "../tables/record_layout.ts";
import type { NonceVerdict } from "./nonce_store.ts";
import { isAllOk, OperationExecutor } from "./operation_executor.ts";
import { TRANSACTION_CODES as CODES, type TransactionCodeName } from "./result_codes.ts";
import { PAYLOAD } from "./transaction_bytes.ts";
import { TransactionReader } from "./transaction_reader.ts";

const NO_CODES: readonly number[] = [];
const MEMBER_BONDS_ID = idWords(MEMBER_BOND_ACCOUNT);
const MARKETS_ID = idWords(MARKETS_ACCOUNT);

/** Height and time that transactions run at, and the rules of the block. */
export interface BlockContext {
  readonly height: number;
  readonly timeMs: number;
  readonly rules: ProtocolRules;
}

const NONCE_CODES: Readonly<Record<NonceVerdict, TransactionCodeName>> = {
  fresh: "ok",
  tooOld: "nonceTooOld",
  replayed: "nonceReplayed",
  tooFar: "nonceTooFar",
};

export class TransactionExecutor {
  readonly #state: LedgerState;
  readonly #parameters: Genesis["parameters"];
  readonly #reader = new TransactionReader();
  readonly #operations: OperationExecutor;
  readonly #builders: BuilderExecutor;
  readonly #storage: StorageExecutor;
  readonly #markets: MarketExecutor | undefined;
  readonly #members: MemberExecutor | undefined;
  readonly #key = new Uint32Array(ACCOUNT.keyWords);
  readonly #fee = new Uint32Array(AMOUNT_WORDS);
  readonly #burnt = new Uint32Array(AMOUNT_WORDS);
  readonly #feeSlot: number;
  #payer = 0;
  #place: BlockContext = { height: 0, timeMs: 0, rules: 1 };
  /** L19: whose account takes the fees of bundle and tail, and its slot when the block began; 0: #feeSlot takes them. */
  readonly #recipientKey = new Uint32Array(ACCOUNT.keyWords);
  #recipient = 0;
  /** Was it open before the block? */
  #hasRecipient = false;
  /** `closings` of the accounts when the block began: while it is the same, every slot is whose it was. */
  #closingsBefore = 0;

  /** `members`: on a chain whose validator set can change. */
  constructor(state: LedgerState, parameters: Genesis["parameters"], members?: MemberExecutor | undefined) {
    this.#state = state;
    this.#members = members;
    this.#parameters = parameters;
    this.#builders = new BuilderExecutor(state, this.#reader, parameters);
    this.#storage = new StorageExecutor(state, this.#reader, parameters);
    this.#markets = state.markets && new MarketExecutor({ ledger: state, state: state.markets, reader: this.#reader, parameters });
    const others = { builders: this.#builders, storage: this.#storage, markets: this.#markets };
    this.#operations = new OperationExecutor(state, this.#reader, others);
    this.#feeSlot = state.accounts.find(accountKey(FEE_ACCOUNT, parameters.feeAsset));
    assert(this.#feeSlot !== 0, "the fee account is open since genesis");
  }

  /** What executing the transaction at `height` would say before its operations, when `reservedFees` must be paid beside its own;
   *  changes nothing. */
  judge(
    transaction: ParsedTransaction,
    { height, reservedFees }: { readonly height: number; readonly reservedFees: bigint },
  ): TransactionCodeName {
    const { report } = transaction;
    if (report !== undefined) return this.#members?.conduct.isNew(report, this.#state.meta.timeMs) === true ? "ok" : "reportVoid";
    this.#reader.load(transaction);
    const envelope = this.#validateEnvelope(height);
    if (envelope !== "ok") return envelope;
    if (reservedFees > 0n) writeAmount(this.#fee, 0, readAmount(this.#fee, 0) + reservedFees);
    return this.#validateFee(this.#feeSlot);
  }

  /** Call before the first transaction of each block. `built` undefined: its proposer built it. */
  beginBlock(place: BlockContext, built: BuiltBlock | undefined): void {
    this.#begin(place);
    if (built === undefined) this.#hasRecipient = false;
    else this.#setRecipient(this.#builders.settle(built));
  }

  /** Call before the first transaction of each simulation: `payee` takes the fees if its account is open. */
  beginSimulation(place: BlockContext, payee: AccountId): void {
    this.#begin(place);
    this.#setRecipient(accountKey(payee, this.#parameters.feeAsset));
  }

  /** L26: call behind the sealed lane of a built block, and behind its last transaction. Returns what the proposer was paid in all. */
  beginOpen(): void {
    this.#builders.beginOpen();
  }

  settleShare(): bigint {
    return this.#builders.settleShare();
  }

  #begin(place: BlockContext): void {
    this.#place = place;
    this.#closingsBefore = this.#state.accounts.closings;
    this.#builders.beginBlock(place, { hasMembers: this.#members !== undefined });
    this.#markets?.beginBlock(place);
  }

  #setRecipient(key: Uint32Array): void {
    const { accounts } = this.#state;
    this.#recipientKey.set(key);
    this.#recipient = accounts.find(key);
    this.#hasRecipient = this.#recipient !== 0;
  }

  /** Anything but a sealed transaction. Key generation messages have no effect here. */
  execute(transaction: ParsedTransaction): TransactionReceipt {
    const { hash } = transaction;
    assert(transaction.sealed === undefined, "L14: every sealed transaction of a block was opened");
    if (transaction.keygen !== undefined) return { hash, code: CODES.ok, operationCodes: NO_CODES };
    if (transaction.report !== undefined) return this.#runReport(hash, transaction.report);
    const charged = this.charge(transaction);
    if (charged !== "ok") return { hash, code: CODES[charged], operationCodes: NO_CODES };
    return transaction.member === undefined ? this.#run(hash) : this.#runRequest(transaction);
  }

  /** Uses the nonce and takes the fee. Anything but "ok" is the receipt: nothing of the transaction runs. */
  charge(transaction: ParsedTransaction): TransactionCodeName {
    this.#reader.load(transaction);
    const envelope = this.#validateEnvelope(this.#place.height);
    if (envelope !== "ok") return envelope;
    this.#useNonce();
    const payee = this.#payee();
    const fee = this.#validateFee(payee);
    if (fee !== "ok") return fee;
    if (payee !== this.#feeSlot) this.#burn();
    const isExact = this.#state.accounts.move(this.#payer, payee, this.#fee, 0);
    assert(isExact, "L7: a fee in range does not carry");
    return "ok";
  }

  /** L15: runs the content of a sealed transaction that was charged, or says why it has none. */
  executeOpened(transaction: ParsedTransaction, opened: OpenResult): TransactionReceipt {
    const { hash } = transaction;
    if (!opened.ok) return { hash, code: CODES[opened.reason], operationCodes: NO_CODES };
    this.#reader.load(transaction);
    const content = this.#reader.loadContent(opened.message);
    if (content !== "ok") return { hash, code: CODES[content], operationCodes: NO_CODES };
    return this.#isSenderOpen() ? this.#run(hash) : { hash, code: CODES.senderClosed, operationCodes: NO_CODES };
  }

  #runReport(hash: TransactionHash, report: Report): TransactionReceipt {
    const isCounted = !this.#state.undo.isOpen && this.#members?.conduct.execute(report) === true;
    return { hash, code: isCounted ? CODES.ok : CODES.reportVoid, operationCodes: NO_CODES };
  }

  #runRequest(transaction: ParsedTransaction): TransactionReceipt {
    assert(this.#members !== undefined, "requests of members are parsed only where there are any");
    // L22: the table of members cannot be taken back, so a simulation only takes the fee.
    const code = this.#state.undo.isOpen ? CODES.ok : this.#members.execute(transaction, this.#place.timeMs);
    return { hash: transaction.hash, code: isFailure(code) ? CODES.operationsFailed : CODES.ok, operationCodes: [code] };
  }

  #run(hash: TransactionHash): TransactionReceipt {
    const operationCodes = this.#operations.run(this.#place);
    return { hash, code: isAllOk(operationCodes) ? CODES.ok : CODES.operationsFailed, operationCodes };
  }

  /** Everything that leaves the state untouched when it fails (L4), in order of the codes. Leaves the payer's slot behind. */
  #validateEnvelope(height: number): TransactionCodeName {
    const reader = this.#reader;
    for (let word = 0; word < ID_WORDS; word++) {
      if (reader.words[PAYLOAD.chainId + word] !== this.#state.meta.get(META.chainId + word)) return "wrongChain";
    }
    if (reader.expiryHeight < height) return "expired";
    const fee = this.#parameters.feePerTransaction + this.#parameters.feePerOperation * reader.operationCount;
    if (reader.feeMax < fee) return "feeTooLow";
    this.#fee.fill(0);
    writeInteger(this.#fee, 0, reader.isSealed ? reader.feeMax : fee);
    copyWords(this.#key, ACCOUNT.id, reader.words, PAYLOAD.sender, ID_WORDS);
    this.#key[ACCOUNT.asset] = this.#parameters.feeAsset;
    this.#payer = this.#state.accounts.find(this.#key);
    const isVault = this.#markets !== undefined && reader.isSender(MARKETS_ID, 0);
    if (this.#members !== undefined && reader.isSender(MEMBER_BONDS_ID, 0)) return "unknownSender";
    const isReserved = isVault || this.#payer === this.#builders.bondSlot || this.#payer === this.#storage.depositSlot;
    if (this.#payer === 0 || isReserved) return "unknownSender";
    const { accounts, nonces } = this.#state;
    return NONCE_CODES[nonces.judge(accounts.senderOf(this.#payer), reader.nonce)];
  }

  #useNonce(): void {
    const { accounts, nonces } = this.#state;
    let sender = accounts.senderOf(this.#payer);
    if (sender === 0) {
      sender = nonces.add(this.#reader.words, PAYLOAD.sender);
      accounts.setSender(this.#payer, sender);
    }
    nonces.use(sender, this.#reader.nonce);
  }

  /** L24: all of a lane are charged before the first content runs, which may close the account of a later one's sender. */
  #isSenderOpen(): boolean {
    const { accounts } = this.#state;
    if (accounts.closings === this.#closingsBefore) return true;
    copyWords(this.#key, ACCOUNT.id, this.#reader.words, PAYLOAD.sender, ID_WORDS);
    this.#key[ACCOUNT.asset] = this.#parameters.feeAsset;
    return accounts.find(this.#key) !== 0;
  }

  /** L25: the part of an open transaction's fee that goes to FEE_ACCOUNT whoever built the block; leaves the rest in `#fee`. */
  #burn(): void {
    const { accounts } = this.#state;
    // Exact: a fee is below 2^44.
    const hundredfold = readInteger(this.#fee, 0) * this.#parameters.feeBurnPercent;
    const upwards = hundredfold + 99;
    writeInteger(this.#burnt, 0, (upwards - (upwards % 100)) / 100);
    if (!accounts.canCredit(this.#feeSlot, this.#burnt, 0)) return;
    const isExact = accounts.move(this.#payer, this.#feeSlot, this.#burnt, 0) && subtractAmount(this.#fee, 0, this.#burnt, 0) === 0;
    assert(isExact, "L25: a part of a fee is no more than the fee");
  }

  /** L19: a recipient whose account has no room for a fee leaves it to FEE_ACCOUNT, so that no builder can make fees fail. */
  #payee(): number {
    if (!this.#hasRecipient || this.#reader.isSealed) return this.#feeSlot;
    const { accounts } = this.#state;
    // Its account may be gone, or open again, or both taken back with a group.
    const recipient = accounts.closings === this.#closingsBefore ? this.#recipient : accounts.find(this.#recipientKey);
    return recipient !== 0 && accounts.canCredit(recipient, this.#fee, 0) ? recipient : this.#feeSlot;
  }

  #validateFee(payee: number): TransactionCodeName {
    const { accounts } = this.#state;
    if (!accounts.hasFunds(this.#payer, this.#fee, 0)) return "insufficientForFee";
    return accounts.canDebit(this.#payer, this.#fee, 0) && accounts.canCredit(payee, this.#fee, 0) ? "ok" : "feeOverflow";
  }
}

const isFailure = (code: number): boolean => code !== 0;
