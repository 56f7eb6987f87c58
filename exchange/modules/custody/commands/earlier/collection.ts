/** CU27: the steps that collect a charge, wherever the account keeps its money. Each is an operation that the account could send itself,
 *  so every module's own checks apply, and no position loses its margin. */

import { InputError } from "../../../../../types/assets/units.ts";
import { concatBytes } from "../../../../../types/bytes.ts";
import { type AccountId, ZERO_HASH } from "../../../../../types/ids.ts";
import { encodeMarketOperation, type MarketOperation } from "../../../../../types/markets/market_operation.ts";
import type { Subaccount } from "../../../../../types/markets/terms.ts";
import type { Layout, ModuleApi, Values } from "../../../../../types/modules/declaration.ts";
import { encodePayload } from "../../../../../types/modules/layout.ts";
import { encodeLongOperation } from "../../../../../types/modules/long_operation.ts";
import { OPERATION_KINDS, type Operation, operationToSsz, operationType } from "../../../../../types/transactions/transaction.ts";
import { ALL_MARKETS, type MarketsReader } from "../../../../types/markets/markets.ts";
import { lending } from "../../../lending/api.ts";
import { margin } from "../../../margin/api.ts";
import { type CustodyState, custody } from "../../api.ts";
import { positivePartOf, smallerOf } from "../../wire/books.ts";
import type { ListedStep, RepairList } from "../../wire/repair_list.ts";
import { NOBODY } from "../../wire/terms.ts";
import { queryIn, type ReadLedger, rowsIn } from "../wind_down/tables.ts";
import { overviewOf, type Price } from "./gains.ts";

/** What becomes of a charge if all its steps succeed. */
export interface Expected {
  readonly burnt: bigint;
  /** The value of the other assets that pass to the fee account. */
  readonly inAssets: bigint;
  /** The account goes on owing this. */
  readonly held: bigint;
}

export const BLANK_STEP = { fund: 0, amount: 0n, id: ZERO_HASH, slots: new Uint8Array(0) };
const BLANK_SLOT = { flags: 0, index: 0, asset: 0, reference: 0 };
/** Marks move between a draft and its steps, so an account with positions is asked for a little less than it could withdraw. */
const WITHDRAWN_PERCENT = 95n;
const UNDECIDED = "the false entries could still become true; make any deposit or `custody owner cover`, and draft once it is applied";

export class Collection {
  readonly steps: ListedStep[] = [];
  readonly #openings = new Map<string, RepairList["openings"][number]>();
  readonly #ledger: ReadLedger;
  readonly #prices: readonly Price[];
  readonly #state: CustodyState;
  readonly #markets: MarketsReader | undefined;
  readonly #rows: ReturnType<typeof rowsByAccountOf>;

  constructor(ledger: ReadLedger, prices: readonly Price[]) {
    this.#ledger = ledger;
    this.#prices = prices.filter(({ value }) => value > 0n).sort((left, right) => left.asset - right.asset);
    this.#state = overviewOf(ledger);
    this.#markets = ledger.service("markets") as MarketsReader | undefined;
    this.#rows = rowsByAccountOf(ledger, this.#markets);
  }

  get openings(): RepairList["openings"] {
    return [...this.#openings.values()];
  }

  /** Makes the charge the account's whole debt, and collects it. */
  add(account: AccountId, charge: bigint): Expected {
    const { asset } = this.#state;
    const { waiting = 0n, owed = 0n } = this.#rows.credits.get(account) ?? {};
    if (charge >= owed) this.#step({ action: "charge", account, amount: charge - owed });
    else this.#step({ action: "forgive", account, amount: owed - charge });
    let short = charge - waiting - (this.#balanceOf(account, asset) ?? 0n);
    for (const { id, amount, count } of this.#rows.held.get(account) ?? []) {
      if (short <= 0n) break;
      if (count > this.#state.count && this.#rows.undone.has(this.#state.logHash)) throw new InputError(UNDECIDED);
      this.#step({ action: "refund", account, id });
      short -= amount;
    }
    // X10: the cancels of an agent act on the subaccount that it serves.
    if (short > 0n && this.#markets?.agent(account) !== undefined)
      this.#inMarkets(account, { type: "agentServe", owner: NOBODY, subaccount: 0 });
    // One whole unit more stays in its balance, so that it can pay the fees to reach the rest of its money.
    const withFees = (): bigint => (short > 0n ? short + 10n ** BigInt(this.#state.decimals) : 0n);
    short -= this.#fromSpot(account, asset, withFees());
    short = positivePartOf(short - this.#fromMargin(account, withFees()));
    let inAssets = 0n;
    for (const price of this.#prices) inAssets += this.#handOver(account, price, short - inAssets);
    if (short > inAssets) this.#hold(account);
    return { burnt: charge - short, inAssets, held: short - inAssets };
  }

  /** Returns how much arrives in the account's balance. */
  #fromSpot(account: AccountId, asset: number, wanted: bigint): bigint {
    const scale = this.#scaleOf(asset);
    let withdrawn = 0n;
    for (const { number: subaccount, holdings } of this.#rows.subaccounts.get(account) ?? []) {
      const { free = 0, reserved = 0 } = holdings.find((each) => each.asset === asset) ?? {};
      const grains = Number(smallerOf(BigInt(free + reserved), (wanted - withdrawn + scale - 1n) / scale));
      if (grains <= 0) continue;
      this.#open(account, asset);
      if (grains > free) this.#inMarkets(account, { type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" });
      this.#inMarkets(account, { type: "withdraw", subaccount, asset, grains });
      withdrawn += BigInt(grains) * scale;
    }
    return withdrawn;
  }

  #fromMargin(owner: AccountId, wanted: bigint): bigint {
    const { asset } = this.#state;
    const scale = this.#scaleOf(asset);
    let withdrawn = 0n;
    for (const { number: subaccount } of this.#rows.subaccounts.get(owner) ?? []) {
      const health = queryIn(this.#ledger, margin, "health", { owner, subaccount });
      if (health?.asset !== asset) continue;
      const percent = health.positions.some(({ size }) => size !== 0) ? WITHDRAWN_PERCENT : 100n;
      const grains = Number(smallerOf((BigInt(health.withdrawable) * percent) / 100n, (wanted - withdrawn + scale - 1n) / scale));
      if (grains <= 0) continue;
      this.#open(owner, asset);
      this.#run(owner, slotsOf(margin, margin.operations.withdraw, { subaccount, grains }));
      withdrawn += BigInt(grains) * scale;
    }
    return withdrawn;
  }

  /** Passes another asset of at most the wanted value to the fee account. Returns that value, rounded up. */
  #handOver(account: AccountId, { asset, value, per }: Price, wanted: bigint): bigint {
    const { feeAccount } = this.#state;
    const amountMax = (wanted * per) / value;
    const balance = positivePartOf(this.#balanceOf(account, asset) ?? 0n);
    const amount = smallerOf(amountMax, balance + this.#fromSpot(account, asset, amountMax - balance));
    if (amount <= 0n) return 0n;
    this.#open(feeAccount, asset);
    const worth = (amount * value + per - 1n) / per;
    this.#run(account, [{ ...BLANK_SLOT, kind: OPERATION_KINDS.transfer, account: feeAccount, asset, amount }], worth);
    return worth;
  }

  /** Ends what could move a debtor's money without an operation of its own, and frees money for the next list. */
  #hold(owner: AccountId): void {
    for (const { key, serves } of this.#markets?.agentsOf(owner) ?? [])
      this.#inMarkets(owner, { type: "agentSet", subaccount: serves.number, key, rights: "none", market: ALL_MARKETS, tillMs: 0 });
    for (const { number: subaccount, openOrders } of this.#rows.subaccounts.get(owner) ?? []) {
      if (openOrders > 0) this.#inMarkets(owner, { type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" });
      const { triggers = [], backstop = 0 } = queryIn(this.#ledger, margin, "health", { owner, subaccount }) ?? {};
      for (const { market, id } of triggers) this.#run(owner, slotsOf(margin, margin.operations.cancelTrigger, { subaccount, market, id }));
      if (backstop > 0) this.#run(owner, slotsOf(margin, margin.operations.setBackstop, { subaccount, grains: 0 }));
    }
    for (const lent of this.#rows.lent.get(owner) ?? []) this.#run(owner, slotsOf(lending, lending.operations.redeem, lent));
    // A payer cannot void a pending transfer. Once it is posted, the next list finds the money with its payee.
    for (const { nonce, index, amount } of this.#rows.pending.get(owner) ?? [])
      this.#run(owner, [{ ...BLANK_SLOT, kind: OPERATION_KINDS.post, account: owner, reference: nonce, index, amount }]);
  }

  #inMarkets(account: AccountId, operation: MarketOperation): void {
    this.#run(account, [encodeMarketOperation(operation)]);
  }

  #run(account: AccountId, operation: readonly Operation[], forgiven = 0n): void {
    // MK30: the sender of a call needs an account in the fee asset.
    this.#open(account, this.#state.feeAsset);
    this.#step({
      action: "run",
      account,
      amount: forgiven,
      slots: concatBytes(operation.map((slot) => operationType.serialize(operationToSsz(slot)))),
    });
  }

  #step(step: Pick<ListedStep, "action" | "account"> & Partial<ListedStep>): void {
    this.steps.push({ ...BLANK_STEP, ...step });
  }

  #open(account: AccountId, asset: number): void {
    if (this.#balanceOf(account, asset) === undefined) this.#openings.set(`${account} ${asset}`, { account, asset });
  }

  #balanceOf(account: AccountId, asset: number): bigint | undefined {
    return this.#ledger.query("account", { account, asset }).record?.available;
  }

  #scaleOf(asset: number): bigint {
    return 10n ** BigInt(this.#markets?.assets().find((each) => each.asset === asset)?.grainDigits ?? 0);
  }
}

const slotsOf = ({ id }: ModuleApi, layout: Layout, input: Values): readonly Operation[] =>
  encodeLongOperation({ module: id, operation: layout.number, payload: encodePayload(layout, input) });

function rowsByAccountOf(ledger: ReadLedger, markets: MarketsReader | undefined) {
  const subaccounts: Subaccount[] = [];
  for (let slot = 1, id = markets?.subaccountAt(slot); id !== undefined; id = markets?.subaccountAt(++slot)) {
    const subaccount = markets?.subaccount(id);
    if (subaccount?.slot === slot) subaccounts.push(subaccount);
  }
  // CU25: a record with a true hash is not refunded. An entry that is too old to be kept is true.
  const { count: applied } = overviewOf(ledger);
  const trueHashes = new Map(rowsIn(ledger, custody, "journal").map(({ entry, entryHash }) => [entry, entryHash]));
  const held = rowsIn(ledger, custody, "held").filter(
    ({ count, logHash }) => count > applied || (trueHashes.get(count) ?? logHash) !== logHash,
  );
  return {
    credits: new Map(rowsIn(ledger, custody, "credits").map((row) => [row.account, row])),
    undone: new Set(rowsIn(ledger, custody, "undone").map(({ logHash }) => logHash)),
    held: Map.groupBy(held, ({ account }) => account),
    subaccounts: Map.groupBy(subaccounts, ({ owner }) => owner),
    lent: Map.groupBy(rowsIn(ledger, lending, "shares"), ({ owner }) => owner),
    pending: Map.groupBy(ledger.query("openPendings"), ({ payer }) => payer),
  };
}
