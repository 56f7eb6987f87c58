/** Executes the operations on subaccounts, their funds and their agents (X1, X4, X9, X10, X12). Deposits move from the ledger's accounts
 *  into one vault, and withdrawals move back. Agents never move funds. Each operation checks everything before it changes anything, in
 *  the order of the codes. */

import { AMOUNT_WORDS, copyWords, readAmount, readInteger, writeAmount } from "../../../../ledger/bank/amounts.ts";
import { accountKey } from "../../../../ledger/genesis_state.ts";
import type { KernelState } from "../../../../ledger/modules/kernel_state.ts";
import { ACCOUNT, ID_WORDS } from "../../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import { OPERATION, PAYLOAD } from "../../../../ledger/transactions/transaction_bytes.ts";
import type { TransactionReader } from "../../../../ledger/transactions/transaction_reader.ts";
import { assert } from "../../../../types/assert.ts";
import type { ChainParameters } from "../../../../types/genesis.ts";
import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import { AGENT_RIGHTS, ORDER_LIMIT_OPTION } from "../../../../types/markets/market_operation.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { GRAINS_MAX } from "../limits.ts";
import { writeGrains } from "./integers.ts";
import type { MarketBlockContext } from "./market_block.ts";
import { AGENT, FIELD, MARKET_ASSET, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import type { MarketParty } from "./party.ts";
import { HOLDINGS_TABLE, SUBACCOUNTS_TABLE, subaccountDepositOf } from "./rows.ts";
import type { FillListener } from "./service.ts";

const { ok } = OPERATION_CODES;

/** The markets' codes for a deposit that cannot be taken. All others are `noRoom`. */
const DEPOSIT_CODES: ReadonlyMap<number, number> = new Map([
  [OPERATION_CODES.insufficientFunds, CODES.fundsTooLow],
  [OPERATION_CODES.debitsOverflow, CODES.balanceOverflow],
  [OPERATION_CODES.creditsOverflow, CODES.balanceOverflow],
]);

export class AccountExecutor {
  readonly #ledger: KernelState;
  readonly #state: MarketsState;
  readonly #reader: TransactionReader;
  readonly #words: Uint32Array;
  readonly #party: MarketParty;
  readonly #feeAsset: number;
  /** X12: the cost of opening a subaccount. */
  readonly #cost = new Uint32Array(AMOUNT_WORDS);
  readonly #isDeposit: boolean;
  readonly #vaultKey = accountKey(MARKETS_ACCOUNT, 0);
  readonly #key = new Uint32Array(ACCOUNT.keyWords);
  readonly #amount = new Uint32Array(AMOUNT_WORDS);
  #nowMs = 0;
  #height = 0;

  constructor(options: {
    readonly ledger: KernelState;
    readonly state: MarketsState;
    readonly reader: TransactionReader;
    readonly party: MarketParty;
    readonly parameters: ChainParameters;
  }) {
    const { accountDeposit, feeAsset } = options.parameters;
    this.#ledger = options.ledger;
    this.#state = options.state;
    this.#reader = options.reader;
    this.#words = options.reader.words;
    this.#party = options.party;
    this.#feeAsset = feeAsset;
    this.#isDeposit = accountDeposit > 0n;
    writeAmount(this.#cost, 0, options.state.subaccountCost(options.parameters));
  }

  beginBlock({ height, timeMs }: MarketBlockContext): void {
    this.#height = height;
    this.#nowMs = timeMs;
  }

  /** RW5: the most that opening a subaccount takes. Its deposit may double before the operation runs. */
  get openingCostMax(): bigint {
    const price = subaccountDepositOf(this.#ledger, this.#state);
    return 2n * price + (price > 0n && this.#isDeposit ? 0n : readAmount(this.#cost, 0));
  }

  open(at: number): number {
    if (this.#party.findOwn(this.#numberOf(at)) !== 0) return CODES.subaccountExists;
    const price = subaccountDepositOf(this.#ledger, this.#state);
    if (price > 0n) return this.#openWithRowDeposit(price);
    const code = this.#payCost();
    if (code === ok) this.#add();
    return code;
  }

  /** RW4: the row's deposit replaces `accountDeposit`, but not `subaccountFee`. */
  #openWithRowDeposit(price: bigint): number {
    const { undo, deposits } = this.#ledger;
    undo.open();
    let code = this.#isDeposit ? this.#validateCapacity() : this.#payCost();
    if (code === ok) {
      const unpaid = deposits.lock(SUBACCOUNTS_TABLE, this.#add() - 1, { words: this.#words, at: PAYLOAD.sender, price });
      code = unpaid === ok ? ok : (DEPOSIT_CODES.get(unpaid) ?? CODES.noRoom);
    }
    if (code === ok) undo.close();
    else {
      undo.rollBack();
      this.#party.forget();
    }
    return code;
  }

  #validateCapacity(): number {
    const { subaccounts, limits } = this.#state;
    if (subaccounts.count >= limits.subaccountsMax) return CODES.noRoom;
    return ok;
  }

  #payCost(): number {
    const payer = this.#accountOf(this.#feeAsset);
    const payee = this.#costAccount();
    const code = this.#validateMove({ payer, payee, amount: this.#cost }) || this.#validateCapacity();
    if (code === ok) this.#move(payer, payee, this.#cost);
    return code;
  }

  /** Returns the new subaccount's slot. */
  #add(): number {
    const slot = this.#party.addOwn();
    this.#state.noteOpening(slot, this.#height);
    return slot;
  }

  close(at: number): number {
    const { subaccounts, holdings, orders } = this.#state;
    const slot = this.#party.findOwn(this.#numberOf(at));
    if (slot === 0) return CODES.subaccountNotFound;
    if (!this.#state.massCancels.flush(slot)) return CODES.cancelTooCostly;
    const isUsed = this.#state.isVenues(slot) || orders.lists.countOf(slot) !== 0 || this.#state.agentGrants.countIn(slot) !== 0;
    if (isUsed || subaccounts.get(slot, SUBACCOUNT.claimedBy) !== 0) return CODES.subaccountNotEmpty;
    if (this.#state.others?.hasFundsOf(slot) === true) return CODES.subaccountNotEmpty;
    for (let holding = holdings.firstOf(slot); holding !== 0; holding = holdings.next(holding)) {
      if (holdings.free(holding) !== 0) return CODES.subaccountNotEmpty;
    }
    const refused = this.#askListener((listener) => {
      listener.afterClose(slot);
      return ok;
    });
    if (refused !== ok) return refused;
    subaccounts.end(slot);
    if (this.#ledger.deposits.release(SUBACCOUNTS_TABLE, slot - 1) || !this.#isDeposit) return ok;
    const payer = this.#costAccount();
    const payee = this.#accountOf(this.#feeAsset);
    if (this.#validateMove({ payer, payee, amount: this.#cost }) === ok) this.#move(payer, payee, this.#cost);
    return ok;
  }

  /** X1, X4: moves funds from the sender's account into the vault and credits a subaccount. */
  deposit(at: number): number {
    const { assets, holdings, limits } = this.#state;
    const grains = readInteger(this.#words, at + FIELD.last);
    if (grains === 0) return CODES.sizeZero;
    const number = this.#words[at + FIELD.subject] as number;
    const asset = assets.find(Uint32Array.of(number));
    if (asset === 0) return CODES.assetNotAdmitted;
    const subaccount = this.#party.findOwn(this.#numberOf(at));
    if (subaccount === 0) return CODES.subaccountNotFound;
    const isInRange = writeGrains(this.#amount, 0, { grains, digits: assets.get(asset, MARKET_ASSET.grainDigits) });
    const payer = this.#accountOf(number);
    const payee = this.#vaultOf(number);
    if (payer !== 0 && !isInRange) return this.#ledger.accounts.isIssuer(payer) ? CODES.balanceOverflow : CODES.fundsTooLow;
    const code = this.#validateMove({ payer, payee, amount: this.#amount });
    if (code !== ok) return code;
    const held = assets.getInteger(asset, MARKET_ASSET.held) + grains;
    if (this.#state.heldEverywhere(asset) + grains >= GRAINS_MAX) return CODES.marketsHoldTooMuch;
    if (holdings.records.count >= limits.holdingsMax && holdings.find(subaccount, number) === 0) return CODES.noRoom;
    this.#move(payer, payee, this.#amount);
    assets.setInteger(asset, MARKET_ASSET.held, held);
    holdings.change(holdings.open(subaccount, number), grains, 0);
    return ok;
  }

  withdraw(at: number): number {
    const { assets, holdings } = this.#state;
    const grains = readInteger(this.#words, at + FIELD.last);
    if (grains === 0) return CODES.sizeZero;
    const number = this.#words[at + FIELD.subject] as number;
    const asset = assets.find(Uint32Array.of(number));
    if (asset === 0) return CODES.assetNotAdmitted;
    const subaccount = this.#party.findOwn(this.#numberOf(at));
    if (subaccount === 0) return CODES.subaccountNotFound;
    if (!this.#state.massCancels.flush(subaccount)) return CODES.cancelTooCostly;
    const payee = this.#accountOf(number);
    if (payee === 0) return CODES.accountNotOpen;
    const holding = holdings.find(subaccount, number);
    if (holding === 0 || holdings.free(holding) < grains) return CODES.freeTooLow;
    const isInRange = writeGrains(this.#amount, 0, { grains, digits: assets.get(asset, MARKET_ASSET.grainDigits) });
    assert(isInRange, "X4: what is withdrawn was deposited");
    const payer = this.#vaultOf(number);
    const code = this.#validateMove({ payer, payee, amount: this.#amount });
    if (code !== ok) return code;
    const refused = this.#askListener((listener) =>
      listener.beforeOutflow(subaccount, number, grains, false) ? ok : CODES.withdrawalLimit,
    );
    if (refused !== ok) return refused;
    this.#move(payer, payee, this.#amount);
    assets.setInteger(asset, MARKET_ASSET.held, assets.getInteger(asset, MARKET_ASSET.held) - grains);
    holdings.change(holding, -grains, 0);
    return ok;
  }

  /** X134: the sender of `envelope` pays for the holdings that its operation has added to `used` ones. */
  payForHoldings(used: number, envelope: Uint32Array): number {
    const { holdings, limits } = this.#state;
    const added = holdings.records.count - used;
    if (added <= 0) return ok;
    writeAmount(this.#amount, 0, BigInt(added) * this.#ledger.deposits.priceOf(HOLDINGS_TABLE, { used, max: limits.holdingsMax }));
    const payer = this.#accountOf(this.#feeAsset, envelope);
    const payee = this.#ledger.accounts.find(accountKey(FEE_ACCOUNT, this.#feeAsset));
    const code = this.#validateMove({ payer, payee, amount: this.#amount });
    if (code === ok) this.#move(payer, payee, this.#amount);
    return code;
  }

  /** X54: the owner limits the notional of one order. */
  limitOrders(at: number): number {
    if (this.#words[at + FIELD.options] !== ORDER_LIMIT_OPTION) return CODES.optionUnknown;
    const subaccount = this.#party.findOwn(this.#numberOf(at));
    if (subaccount === 0) return CODES.subaccountNotFound;
    this.#state.subaccounts.setInteger(subaccount, SUBACCOUNT.orderUnitsMax, readInteger(this.#words, at + FIELD.last));
    return ok;
  }

  /** X10: the owner sets an agent's rights. */
  setAgent(at: number): number {
    const words = this.#words;
    const { agents, agentGrants, markets, limits } = this.#state;
    const rights = words[at + FIELD.rights] as number;
    if (rights > AGENT_RIGHTS.trade) return CODES.optionUnknown;
    const tillMs = readInteger(words, at + FIELD.last);
    if (rights !== AGENT_RIGHTS.none && tillMs !== 0 && tillMs <= this.#nowMs) return CODES.endPassed;
    const market = words[at + FIELD.subject] as number;
    if (market !== ALL_MARKETS && (market === 0 || market > markets.count)) return CODES.marketNotFound;
    const number = this.#numberOf(at);
    const subaccount = this.#party.findOwn(number);
    if (subaccount === 0) return CODES.subaccountNotFound;
    const agent = agents.find(words.slice(at + OPERATION.account, at + OPERATION.account + ID_WORDS));
    if (agent === 0 || !this.#isServed(agent, number)) return CODES.notServing;
    const isNew = rights !== AGENT_RIGHTS.none && agentGrants.rightsOf(agent) === AGENT_RIGHTS.none;
    if (isNew && agentGrants.countIn(subaccount) >= limits.subaccountAgentsMax) return CODES.tooManyAgents;
    agentGrants.set(agent, rights);
    agents.set(agent, AGENT.market, market);
    agents.setInteger(agent, AGENT.tillMs, tillMs);
    if (isNew) this.#state.agentIndex.note(agent);
    return ok;
  }

  /** X10: an agent names the subaccount that it serves. It loses its rights in the previous one. */
  serve(at: number): number {
    const words = this.#words;
    const { agents, subaccounts } = this.#state;
    const number = this.#numberOf(at);
    const isForNobody = !this.#reader.hasAccount(at) || this.#reader.isSender(words, at + OPERATION.account);
    const key = new Uint32Array(SUBACCOUNT.keyWords);
    copyWords(key, SUBACCOUNT.owner, words, at + OPERATION.account, ID_WORDS);
    key[SUBACCOUNT.number] = number;
    if (!isForNobody && subaccounts.find(key) === 0) return CODES.subaccountNotFound;
    const sender = words.slice(PAYLOAD.sender, PAYLOAD.sender + ID_WORDS);
    this.#state.agentGrants.leave(sender);
    if (isForNobody) return ok;
    const slot = agents.add(sender);
    copyWords(agents.prepare(slot), recordOffset(slot) + AGENT.owner, key, 0, ID_WORDS);
    agents.set(slot, AGENT.number, number);
    return ok;
  }

  /** X120: a listener that fails here fails the operation. */
  #askListener(question: (listener: FillListener) => number): number {
    const { listener } = this.#state;
    return listener === undefined ? ok : listener.operate(question, listener.callbacks);
  }

  /** Whether the agent serves the sender's subaccount with this number. */
  #isServed(agent: number, number: number): boolean {
    const { agents } = this.#state;
    return (
      agents.get(agent, AGENT.number) === number && this.#reader.isSender(agents.table.words(agent), recordOffset(agent) + AGENT.owner)
    );
  }

  #numberOf(at: number): number {
    return (this.#words[at] as number) >>> 16;
  }

  /** The slot of the sender's ledger account in an asset; 0 if it is not open. */
  #accountOf(asset: number, envelope = this.#words): number {
    copyWords(this.#key, ACCOUNT.id, envelope, PAYLOAD.sender, ID_WORDS);
    this.#key[ACCOUNT.asset] = asset;
    return this.#ledger.accounts.find(this.#key);
  }

  #vaultOf(asset: number): number {
    this.#vaultKey[ACCOUNT.asset] = asset;
    return this.#ledger.accounts.find(this.#vaultKey);
  }

  #costAccount(): number {
    return this.#ledger.accounts.find(accountKey(this.#isDeposit ? STORAGE_DEPOSIT_ACCOUNT : FEE_ACCOUNT, this.#feeAsset));
  }

  #validateMove({ payer, payee, amount }: { readonly payer: number; readonly payee: number; readonly amount: Uint32Array }): number {
    const { accounts } = this.#ledger;
    if (payer === 0) return CODES.accountNotOpen;
    if (!accounts.hasFunds(payer, amount, 0)) return CODES.fundsTooLow;
    return accounts.canDebit(payer, amount, 0) && accounts.canCredit(payee, amount, 0) ? ok : CODES.balanceOverflow;
  }

  #move(payer: number, payee: number, amount: Uint32Array): void {
    const isExact = this.#ledger.accounts.move(payer, payee, amount, 0);
    assert(isExact, "L7: what was found in range does not carry");
    this.#ledger.accounts.intake?.add(payee, amount, 0);
  }
}

assert(AGENT.number - AGENT.owner === SUBACCOUNT.number, "an agent's record holds the key of the subaccount that it serves");
