/** `createClient(…).use(margin)`: perpetuals in symbols and decimals. The methods throw ClientError. Receipts and `provePosition` are
 *  proven; all else that is read is one node's word (CL6). */

import type { ClientExtension } from "../../../../client/modules/client.ts";
import type { ModuleClient, ProvableReceipt, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import { joinable } from "../../../../client/modules/turns.ts";
import type { Amendment } from "../../../client/markets/amend.ts";
import { type CancelAfterRequest, type CancelAfterResult, cancelAfter } from "../../../client/markets/cancel_after.ts";
import type { MarketName } from "../../../client/markets/context.ts";
import { type IcebergProgress, type IcebergRequest, runIceberg } from "../../../client/markets/iceberg.ts";
import type { CancelRequest } from "../../../client/markets/orders.ts";
import { type QuoteRequest, type QuoteResult, quote } from "../../../client/markets/quotes.ts";
import type { OpenOrderView } from "../../../client/markets/views.ts";
import type { margin as api } from "../api.ts";
import type { MarginDeposit, MarginMode, MarginMove, MarginRequest, MarginWithdrawal, Moved } from "./accounts.ts";
import * as accounts from "./accounts.ts";
import * as brackets from "./brackets.ts";
import { type ForPurpose, MarginContext, type OfAnyAccount, type PurposeName } from "./context.ts";
import { type FeesClient, feesClientOf } from "./fees.ts";
import { type MarginHistoryClient, marginHistoryClientOf } from "./history.ts";
import * as orders from "./orders.ts";
import * as owned from "./owned.ts";
import type { PositionPreview } from "./preview.ts";
import { type ProfitsClient, profitsClientOf } from "./profits.ts";
import * as reads from "./reads.ts";
import { type RepaymentsClient, repaymentsClientOf } from "./repayments.ts";
import { type SegregationClient, segregationClientOf } from "./segregation.ts";
import { type ContractsClient, contractsClientOf } from "./venue.ts";
import { type AccountAtRisk, type ContractView, contractViewOf, type HealthView, type PositionView, type TriggerView } from "./views.ts";

/** A contract is named by its symbol, such as "BTC-PERP", or by its market's number. `subaccount` defaults to 1, and for an isolated
 *  contract to one of its own. `positions`, `orders`, `notices`, cancels and amendments look in all of these, and in that of options. */
export interface MarginClient extends ContractsClient, SegregationClient, ProfitsClient, RepaymentsClient, FeesClient, MarginHistoryClient {
  /** All perpetuals with their marks, rates, open interest and funds. `client.markets` has their books, tickers and candles. */
  contracts(): Promise<readonly ContractView[]>;
  contract(market: MarketName): Promise<ContractView>;

  /** The number of the subaccount that holds this by default. */
  subaccountFor(purpose: PurposeName, options?: Pick<OfAnyAccount, "owner">): Promise<number>;
  /** Moves money from the account into a margin account, and opens that if it is new. */
  deposit(deposit: MarginDeposit): Promise<Moved>;
  /** `amount` may be "all", which is what `health` calls withdrawable. */
  withdraw(withdrawal: MarginWithdrawal): Promise<Moved>;
  /** Moves margin to another subaccount of the same owner, and opens that if it is new. `mode` sets the mode of that one. */
  move(move: MarginMove): Promise<Moved>;
  /** An isolated account has at most one position, so that position can lose only what this account holds. */
  setMode(change: MarginRequest<{ readonly mode: MarginMode }>): Promise<Receipt>;
  /** Lets collateral calls take up to `limit` in all from the free money of the spot subaccount `source` (default: 0). "0" ends that. */
  setTopUp(terms: MarginRequest<{ readonly limit: string; readonly source?: number | undefined }>): Promise<Receipt>;
  /** Turns an empty margin account back into a subaccount for spot orders. */
  closeAccount(account?: MarginRequest): Promise<Receipt>;

  /** The size, fee, margin, leverage and liquidation price that an order would lead to. It sends nothing. */
  preview(order: brackets.PreviewRequest): Promise<PositionPreview>;
  /** Places an order, and returns what became of it in its block. With `takeProfit` or `stopLoss`, the same transaction places reduce-only
   *  triggers of the order's size. They cancel each other, and end if the order ends without a fill. */
  buy(order: brackets.PerpetualOrder): Promise<brackets.PerpetualOrderResult>;
  sell(order: brackets.PerpetualOrder): Promise<brackets.PerpetualOrderResult>;
  /** Changes the price or the size of an open order. Its take-profit and stop-loss follow the size. A smaller size alone keeps its place. */
  amend(change: Amendment): Promise<brackets.PerpetualOrderResult>;
  /** A reduce-only order against the position. */
  close(order: orders.Closing): Promise<orders.MarginOrderResult>;
  /** Trades a size in slices, of which one rests at a time. It runs while the caller reads its progress; leaving the loop cancels it. */
  iceberg(order: Omit<IcebergRequest, "deposit">): AsyncGenerator<IcebergProgress, void>;
  /** Replaces the bid and the ask of one layer. A side is cut to what the margin covers. */
  quote(quote: QuoteRequest): Promise<QuoteResult>;
  /** Cancels one order, those of one contract, or all. Triggers stay, except the take-profit and stop-loss of an order without a fill. */
  cancel(orders?: CancelRequest): Promise<ProvableReceipt>;
  /** A dead man's switch: the chain cancels all orders at this time, unless the call is repeated before. Triggers stay. */
  cancelAfter(deadline?: CancelAfterRequest): Promise<CancelAfterResult>;
  /** Places a stop or a take-profit order, which takes from the book once the mark reaches its price. Triggers are public. */
  trigger(trigger: orders.TriggerRequest): Promise<TriggerView & { readonly receipt: Receipt }>;
  /** Changes a trigger's prices or size. It keeps the lots that it covers. Before version 3 of margin, an exit may get another id. */
  amendTrigger(change: orders.TriggerChangeRequest): Promise<TriggerView & { readonly receipt: Receipt }>;
  cancelTrigger(trigger: MarginRequest<{ readonly id: number }>): Promise<Receipt>;

  /** Equity, margin, positions and triggers of any margin account. Undefined if the subaccount is none. */
  health(account?: OfAnyAccount & ForPurpose): Promise<HealthView | undefined>;
  /** All margin accounts of an owner. */
  accounts(options?: Pick<OfAnyAccount, "owner">): Promise<readonly owned.MarginAccountView[]>;
  positions(account?: OfAnyAccount): Promise<readonly owned.Located<PositionView>[]>;
  /** A position, or that there is none, and the contract's terms, verified against a state root that the validators certified. */
  provePosition(position: OfAnyAccount & ReadOptions & { readonly market: MarketName }): Promise<reads.ProvenPosition>;
  orders(account?: OfAnyAccount): Promise<readonly owned.Located<OpenOrderView>[]>;
  /** The latest collateral calls, top-ups, liquidations and closes without an order, the newest first. */
  notices(account?: OfAnyAccount): Promise<readonly owned.Located<reads.MarginNotice>[]>;

  /** The accounts that are open to takeover, the least healthy first. `count` is at most 1,000; default: 20. */
  takeovers(options?: { readonly count?: number | undefined }): Promise<readonly AccountAtRisk[]>;
  /** Takes a share of such an account's positions at the marks, with that share of its equity. */
  takeOver(takeover: orders.Takeover): Promise<Receipt>;
  /** Takes up to `size` of the insurance fund's position, at up to half the maintenance rate from the mark. */
  takeFromFund(purchase: MarginRequest<{ readonly market: MarketName; readonly size: string }>): Promise<Receipt>;
  /** Leaves a standing offer to take over positions worth up to `cap` in all. "0" withdraws it. */
  setBackstop(offer: MarginRequest<{ readonly cap: string }>): Promise<Receipt>;
  /** All standing offers, the strongest first. */
  backstops(): Promise<readonly reads.BackstopView[]>;
  /** Open interest, funds, and accounts by their distance to liquidation. `asset` is needed if contracts are quoted in several. */
  risk(options?: { readonly asset?: string | number | undefined; readonly count?: number | undefined }): Promise<reads.RiskView>;

  /** The module's own operations, tables, queries and events, in ticks, lots and scaled base units. */
  readonly module: ModuleClient<typeof api>;
}

/** The extension for perpetuals: `createClient(options).use(margin)`. */
export const margin: ClientExtension<"margin", MarginClient> = {
  name: "margin",
  extend(client, session) {
    const context = new MarginContext(client);
    return {
      ...contractsClientOf(context),
      ...segregationClientOf(context),
      ...profitsClientOf(context),
      ...repaymentsClientOf(context),
      ...feesClientOf(context),
      ...marginHistoryClientOf(context),
      contracts: () => reads.contracts(context),
      contract: (name) => context.contract(name).then(({ market, stored }) => contractViewOf(market, stored)),
      subaccountFor: (purpose, { owner } = {}) => context.subaccountFor(purpose, owner),
      deposit: (request) => accounts.deposit(context, request),
      withdraw: (request) => accounts.withdraw(context, request),
      move: (request) => accounts.move(context, request),
      setMode: (request) => accounts.setMode(context, request),
      setTopUp: (request) => accounts.setTopUp(context, request),
      closeAccount: (request) => accounts.closeAccount(context, request),
      preview: (order) => brackets.preview(context, order),
      buy: joinable(
        session,
        "order",
        asEntry(context, (order: brackets.PerpetualOrder) => brackets.placePerpetual(context, "buy", order)),
      ),
      sell: joinable(
        session,
        "order",
        asEntry(context, (order: brackets.PerpetualOrder) => brackets.placePerpetual(context, "sell", order)),
      ),
      amend: asEntry(context, async (change) => brackets.amendPerpetual(context, await owned.whereOpen(context, "order", change))),
      close: joinable(session, "order", (order) => orders.close(context, order)),
      iceberg: (request) => runIceberg(context, request, (side, order) => orders.place(context, side, order)),
      quote: joinable(session, "quote", (request) => quote(context, request)),
      cancel: (request = {}) => cancel(context, request),
      cancelAfter: (deadline = {}) => owned.inEvery(context, deadline, (each) => cancelAfter(context, each)),
      trigger: (request) => orders.trigger(context, request),
      amendTrigger: async (request) => orders.amendTrigger(context, await owned.whereOpen(context, "trigger", request)),
      cancelTrigger: (request) => owned.cancelWhereOpen(context, "trigger", request, (each) => orders.cancelTrigger(context, each)),
      health: (account) => reads.health(context, account),
      accounts: (options) => owned.accounts(context, options),
      positions: (account) => owned.positions(context, account),
      provePosition: (request) => reads.provePosition(context, request),
      orders: (account) => owned.orders(context, account),
      notices: (account) => owned.notices(context, account),
      takeovers: ({ count } = {}) => reads.takeovers(context, count),
      takeOver: (request) => orders.takeOver(context, request),
      takeFromFund: (request) => orders.takeFromFund(context, request),
      setBackstop: (request) => accounts.setBackstop(context, request),
      backstops: () => reads.backstops(context),
      risk: (request) => reads.risk(context, request),
      module: context.module,
    };
  },
};

async function cancel(context: MarginContext, request: CancelRequest): Promise<ProvableReceipt> {
  const send = (each: CancelRequest) => brackets.cancelWithBrackets(context, each);
  return "id" in Object(request) ? owned.cancelWhereOpen(context, "order", request, send) : owned.inEvery(context, request, send);
}

/** OM16: notes a call that may encrypt an order, so that a trigger waits for it. */
function asEntry<Request extends Pick<orders.MarginOrder, "sealed" | "mode">, Result>(
  { entries }: MarginContext,
  method: (request: Request) => Promise<Result>,
): (request: Request) => Promise<Result> {
  return (request) => ((request?.sealed ?? request?.mode !== "postOnly") ? entries.add(method(request)) : method(request));
}
