/** CT3: what the chain did with each order. It reads the ledger that executes a block first, and no route, index or client. */

import { CONTENT_AT, contentCountOf } from "../../../ledger/transactions/sealed_bytes.ts";
import { OPERATIONS_AT } from "../../../ledger/transactions/transaction_bytes.ts";
import { slotsOf } from "../../../node/history/contents.ts";
import type { LedgerReader } from "../../../node/modules/service.ts";
import { type ExecutableBlock, type ExecutionResult, TRANSACTION_KINDS } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import type { AccountId } from "../../../types/ids.ts";
import { decodeMarketOperation } from "../../../types/markets/market_operation.ts";
import type { Side } from "../../../types/markets/terms.ts";
import { OPERATION_BYTES, OPERATION_KINDS, type Operation } from "../../../types/transactions/transaction.ts";
import { margin } from "../../modules/margin/api.ts";
import { ISOLATED_SUBACCOUNTS_FROM } from "../../modules/margin/client/subaccounts.ts";
import type { Output } from "../../modules/margin/client/views.ts";
import { decodeMarketEvents } from "../../types/markets/market_event.ts";
import { type MarketsReader, type OpenOrder, SENT_ORDER_ID_FIRST } from "../../types/markets/markets.ts";
import { eventKeyOf, numberOfPrice, type Terms } from "./front_end.ts";

export interface OpenState extends Terms {
  /** Only a waiting trigger has it: the lots that it would trade now. */
  readonly coveredLots?: number;
}

export interface OrderRecord {
  /** Each operation that placed a version of it. That of a trigger has no `transaction`. */
  readonly placements: (Terms & { readonly height: number; readonly transaction?: Uint8Array })[];
  readonly fills: { readonly height: number; readonly lots: number }[];
  /** By height, what was open after that block. More than one entry is a fault. */
  readonly open: Map<number, readonly OpenState[]>;
  /** The chain removed it because another order of its account would have traded with it. */
  isSelfTradePrevented?: true;
}

/** An order in a transaction that a block has made public, whatever its result. */
export interface PublicOrder extends Terms {
  readonly height: number;
  readonly market: number;
  readonly side: Side;
  readonly isSealed: boolean;
  /** The hash and the result code of its transaction. */
  readonly transaction: string;
  readonly code: number | undefined;
}

/** A transfer in a transaction that a block has made public. */
export interface PublicTransfer extends Pick<PublicOrder, "height" | "isSealed" | "transaction"> {
  readonly amount: bigint;
  readonly isPaid: boolean;
}

/** The terms of a trigger, as a block has first had them. */
export interface PublicTrigger extends Pick<PublicOrder, "height" | "market" | "side" | "price" | "lots"> {
  readonly limit: number;
}

export class AccountRecord {
  readonly name: string;
  readonly owner: AccountId;
  /** Its own and its agents'. */
  readonly keys: readonly string[];
  readonly orders = new Map<number, OrderRecord>();
  readonly publicOrders: PublicOrder[] = [];
  readonly transfers: PublicTransfer[] = [];
  /** By their terms. */
  readonly publicTriggers = new Map<string, PublicTrigger>();
  /** By the id under which an order trades. */
  readonly numbers = new Map<number, number>();
  /** By height. */
  readonly positionLots = [0];
  readonly soldLots: number[] = [];
  readonly eventKeys: string[] = [];

  constructor(name: string, keys: readonly [AccountId, ...AccountId[]]) {
    [this.name, this.owner, this.keys] = [name, keys[0], keys];
  }

  order(number: number): OrderRecord {
    const order = this.orders.get(number) ?? { placements: [], fills: [], open: new Map() };
    this.orders.set(number, order);
    return order;
  }
}

export const filledBy = ({ fills }: OrderRecord, height = Number.POSITIVE_INFINITY): number =>
  fills.reduce((lots, fill) => lots + (fill.height <= height ? fill.lots : 0), 0);

const TRIGGER_ORDER_ID_FIRST = SENT_ORDER_ID_FIRST + 2 ** 32;
/** The first market has a tick of 1, and any other has this one. */
export const NEW_TICK = 0.5;
export const tickOf = (market: number): number => (market === 1 ? 1 : NEW_TICK);

type Contract = Output<"contracts">["contracts"][number];

interface Options {
  readonly accounts: readonly AccountRecord[];
  readonly subaccount: number;
  readonly log: (line: string) => void;
}

export class ChainRecord {
  height = 0;
  /** The newest that is not isolated. */
  market = 1;
  /** Undefined on a spot market. */
  contract: Contract | undefined;
  isolated: Contract | undefined;
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  note(ledger: LedgerReader, block: ExecutableBlock, result: ExecutionResult): void {
    if (block.height <= this.height) return;
    assert(block.height === this.height + 1, "every block is recorded");
    this.height = block.height;
    const markets = ledger.service("markets") as MarketsReader;
    const module = ledger.modules.active.find(({ api }) => api.id === margin.id);
    const query = <Name extends "health" | "contracts" | "ownerAccounts">(name: Name, input = {}) => {
      const response = module?.query(name, input);
      return (response?.ok === true ? response.output : undefined) as Output<Name> | undefined;
    };
    const { contracts = [] } = query("contracts") ?? {};
    this.contract = contracts.findLast(({ isIsolated }) => isIsolated !== true);
    this.isolated = contracts.find(({ isIsolated }) => isIsolated === true);
    this.market = this.contract?.market ?? this.market;
    this.#noteOrders(block, result);
    this.#noteTriggers(result);
    this.#noteFills(markets, result);
    const { accounts, subaccount } = this.#options;
    for (const account of accounts) {
      const { owner } = account;
      const others = this.isolated && query("ownerAccounts", { owner, from: ISOLATED_SUBACCOUNTS_FROM })?.accounts;
      const orders = [{ subaccount }, ...(others ?? [])].flatMap((each) => markets.openOrders({ owner, number: each.subaccount }));
      this.#noteState(account, orders, query("health", { owner, subaccount }));
    }
  }

  #noteOrders({ transactions, opened }: ExecutableBlock, { receipts }: ExecutionResult): void {
    for (let index = 0; index < transactions.length; index++) {
      const transaction = transactions.at(index);
      const account = this.#options.accounts.find(({ keys }) => keys.includes(transaction?.sender ?? ""));
      if (transaction === undefined || account === undefined) continue;
      const slots = slotsOf(operationsOf(transaction.bytes, opened[index]));
      const { bytes, hash } = transaction;
      const isSealed = bytes[0] !== TRANSACTION_KINDS.open;
      for (let at = 0; at < slots.length; at++) {
        const slot = slots.at(at) as Operation;
        const isDone = receipts.at(index)?.operationCodes[at] === 0;
        if (slot.kind === OPERATION_KINDS.transfer)
          account.transfers.push({ height: this.height, isSealed, transaction: hash, amount: slot.amount, isPaid: isDone });
        const order = decodeMarketOperation(slot);
        if (order?.type !== "place") continue;
        const terms = { price: order.price * tickOf(order.market), lots: order.size };
        const { market, side } = order;
        account.publicOrders.push({
          ...terms,
          market,
          side,
          height: this.height,
          isSealed,
          transaction: hash,
          code: receipts.at(index)?.code,
        });
        if (isDone) this.#notePlaced(account, order.id, { ...terms, transaction: bytes.slice() });
      }
    }
  }

  #noteTriggers({ moduleEvents = [] }: ExecutionResult): void {
    const layout = margin.events.triggerPlaced;
    for (const { module, event, payload } of moduleEvents) {
      const placed = module === margin.id && event === layout.number ? layout.decode(payload, 0) : undefined;
      const account = this.#options.accounts.find(({ owner }) => owner === placed?.owner);
      if (placed === undefined || account === undefined) continue;
      const terms = { price: placed.triggerPrice * tickOf(placed.market), lots: placed.size };
      this.#notePlaced(account, TRIGGER_ORDER_ID_FIRST + placed.sequence, terms);
    }
  }

  #notePlaced(account: AccountRecord, id: number, placed: Terms & { readonly transaction?: Uint8Array }): void {
    const number = numberOfPrice(placed.price);
    account.numbers.set(id, number);
    account.order(number).placements.push({ ...placed, height: this.height });
    this.#log(account, number, `places ${placed.lots} at ${placed.price} with id ${id}`);
  }

  #noteFills(markets: MarketsReader, { events }: ExecutionResult): void {
    const { height } = this;
    for (const [index, event] of ((events && decodeMarketEvents(events.bytes)) ?? []).entries()) {
      if (event.type === "market") continue;
      for (const party of event.type === "fill" ? [event.buyer, event.seller] : [event]) {
        const account = this.#options.accounts.find(({ owner }) => owner === markets.subaccountAt(party.subaccount)?.owner);
        if (account === undefined) continue;
        const number = account.numbers.get(party.id);
        assert(number !== undefined, "every order of a bot was recorded when it was placed");
        account.eventKeys.push(eventKeyOf({ height, index, type: event.type }));
        if (event.type === "gone") this.#log(account, number, `removes ${event.size} from the book (${event.why})`);
        if (event.type === "gone" && event.why === "sameOwner") account.order(number).isSelfTradePrevented = true;
        if (event.type !== "fill") continue;
        account.order(number).fills.push({ height, lots: event.size });
        if (party === event.seller) account.soldLots[height] = (account.soldLots[height] ?? 0) + event.size;
        this.#log(account, number, `fills ${event.size}`);
      }
    }
  }

  #noteState(account: AccountRecord, orders: readonly OpenOrder[], health: Output<"health"> | undefined): void {
    const { positions = [], triggers = [] } = health ?? {};
    account.positionLots[this.height] = positions.reduce((lots, { size }) => lots + size, 0);
    for (const { market, side, triggerPrice, limit, size: lots } of triggers) {
      const terms = { market, side, lots, price: triggerPrice * tickOf(market), limit: limit * tickOf(market) };
      const key = Object.values(terms).join();
      if (!account.publicTriggers.has(key)) account.publicTriggers.set(key, { ...terms, height: this.height });
    }
    const waiting = triggers.map(({ market, triggerPrice, size, pendingSize = 0 }): [number | undefined, OpenState] => {
      const price = triggerPrice * tickOf(market);
      return [numberOfPrice(price), { price, lots: size, coveredLots: size - pendingSize }];
    });
    const resting = orders
      // The order of a persistent trigger may wait for an auction.
      .filter(({ id }) => !triggers.some(({ orderId }) => orderId === id))
      .map(({ id, market, price, size }): (typeof waiting)[0] => [account.numbers.get(id), { price: price * tickOf(market), lots: size }]);
    for (const [number, { open }] of account.orders) {
      const states = [...waiting, ...resting].flatMap(([own, state]) => (own === number ? state : []));
      if (states.length > 0) open.set(this.height, states);
      const text = describeOpen(states);
      if (text !== describeOpen(open.get(this.height - 1))) this.#log(account, number, `has ${text}`);
    }
  }

  #log({ name }: AccountRecord, number: number, what: string): void {
    this.#options.log(`${name} order ${number}: the chain ${what}`);
  }
}

export const describeOpen = (states: readonly OpenState[] = []): string =>
  states
    .map(({ lots, price, coveredLots }) => `${lots} open at ${price}${coveredLots === undefined ? "" : `, covering ${coveredLots}`}`)
    .join(" and ") || "nothing open";

function operationsOf(bytes: Uint8Array, opened: ExecutableBlock["opened"][number] | undefined): Uint8Array {
  if (bytes[0] === TRANSACTION_KINDS.open) return bytes.subarray(OPERATIONS_AT);
  if (opened?.ok !== true) return new Uint8Array(0);
  return opened.message.subarray(CONTENT_AT, CONTENT_AT + (contentCountOf(opened.message) ?? 0) * OPERATION_BYTES);
}
