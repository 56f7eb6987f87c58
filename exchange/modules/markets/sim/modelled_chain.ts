/** A local chain beside its model. After each block their codes, events, books and roots must be equal, and the invariants must hold. */

import { LedgerModel } from "../../../../chaos/workload/ledger_model.ts";
import type { ModelReceipt } from "../../../../chaos/workload/ledger_model_records.ts";
import { verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import type { ExecutionResult, TransactionReceipt } from "../../../../types/application.ts";
import { bytesEqual, concatBytes } from "../../../../types/bytes.ts";
import { decodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { createCodeNames } from "../../../../types/transactions/result_codes.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { decodeMarketEvents, encodeMarketEvent, type MarketEvent } from "../../../types/markets/market_event.ts";
import { markets } from "../api.ts";
import { findMarketsError } from "./checks.ts";
import { PROPOSER } from "./compared_chain.ts";
import { type BlockPlan, type ChainOptions, type ComposedBlock, LocalChain } from "./local_chain.ts";
import type { MarketsModel } from "./model.ts";
import type { ModelOrder } from "./model_records.ts";
import { marketsModelOf } from "./module_model.ts";
import { recordDifference } from "./record_difference.ts";

export const describeCode = createCodeNames([markets]);

export interface ComparedBlock {
  /** The ledger's. */
  readonly result: ExecutionResult;
  /** Describes the first difference, if there is one. */
  readonly difference: string | undefined;
}

export class ModelledChain {
  readonly chain: LocalChain;
  readonly markets: MarketsModel;
  readonly #model: LedgerModel;

  constructor(options: ChainOptions) {
    this.chain = new LocalChain(options);
    this.#model = new LedgerModel({ ...options, chainId: this.chain.chainId, verifyEd25519 });
    this.markets = marketsModelOf(this.#model);
  }

  /** The model's root is expensive. An earlier difference stays in the state, so a sample of the roots finds it. */
  run(plan: BlockPlan, { hasDryRun, comparesRoot }: { readonly hasDryRun: boolean; readonly comparesRoot: boolean }): ComparedBlock {
    const composed = this.chain.compose(plan);
    if (hasDryRun) this.#dryRun(composed);
    const result = this.chain.ledger.execute(composed.block);
    const expected = this.#model.execute(composed.content);
    const found =
      this.#receiptDifference(plan, result, expected) ??
      this.#eventDifference(result.events?.bytes ?? new Uint8Array(0)) ??
      findMarketsError(this.#model, this.markets) ??
      this.#bookDifference() ??
      (comparesRoot ? this.#rootDifference(result.stateRoot) : undefined);
    return { result, difference: found === undefined ? undefined : `block ${composed.block.height}: ${found}` };
  }

  /** X20, L22: a dry run must leave no trace. */
  #dryRun({ block: { height, timeMs, rules, transactions, opened } }: ComposedBlock): void {
    const open = transactions.slice(opened.length);
    const groups = [true, false].map((isAllOrNone) => ({ transactions: open, isAllOrNone }));
    if (open.length > 0) this.chain.ledger.query("dryRun", { height, timeMs, rules, payee: PROPOSER, groups });
  }

  #receiptDifference(
    { sealed = [], open = [] }: BlockPlan,
    result: ExecutionResult,
    expected: readonly ModelReceipt[],
  ): string | undefined {
    const causeOf = (at: number): string => describeOperations([...sealed, ...open][at]?.operations ?? []);
    const bundle = result.bundle?.map((group) => (group.isIncluded ? textOf(group.receipts) : "none"));
    const expectedBundle = this.#model.groups.map((receipts) => (receipts === undefined ? "none" : textOf(receipts)));
    return (
      firstDifference("receipt", result.receipts.map(codesOf), expected.map(codesOf), causeOf) ??
      firstDifference("group", bundle ?? [], expectedBundle)
    );
  }

  #eventDifference(reported: Uint8Array): string | undefined {
    const { events } = this.markets;
    if (bytesEqual(reported, concatBytes(events.map(encodeMarketEvent)))) return undefined;
    return (
      firstDifference("event", (decodeMarketEvents(reported) ?? []).map(shown), events.map(shown)) ?? "unused bytes of an event differ"
    );
  }

  /** Compares the book's price levels, which the root does not cover. */
  #bookDifference(): string | undefined {
    const levelsOf = (own: readonly ModelOrder[], higherFee: number) =>
      [...Map.groupBy(own, ({ price }) => Number(price))]
        .sort(([left], [right]) => higherFee * (left - right))
        .map(([price, orders]) => ({ price, size: orders.reduce((sum, { size }) => sum + Number(size), 0), orders: orders.length }));
    for (const { market } of this.markets.markets.all()) {
      const own = this.markets.orders.all().filter((order) => order.market === market);
      const sideOf = (wanted: Side): readonly ModelOrder[] => own.filter(({ side }) => side === wanted);
      const expected = JSON.stringify({ market, bids: levelsOf(sideOf("buy"), -1), asks: levelsOf(sideOf("sell"), 1) });
      const got = JSON.stringify(this.chain.markets.book({ market, depth: 1_000 }));
      if (got !== expected) return `the book is ${got}; the model has ${expected}`;
    }
    return undefined;
  }

  #rootDifference(stateRoot: string): string | undefined {
    if (stateRoot === this.#model.root()) return undefined;
    return recordDifference(this.chain.ledger.snapshot(), this.markets) ?? "the state roots differ, and not by a record of the markets";
  }
}

const codesOf = ({ code, operationCodes }: Pick<TransactionReceipt, "code" | "operationCodes"> | ModelReceipt): string =>
  [code, ...operationCodes].map(describeCode).join(" ");
const textOf = (receipts: readonly ModelReceipt[]): string => receipts.map(codesOf).join(", ");

const describeOperations = (operations: readonly Operation[]): string =>
  operations.map((each) => JSON.stringify(decodeMarketOperation(each) ?? { ...each, amount: each.amount.toString() })).join(", ");

/** Formats an event with its fields in a fixed order. */
const shown = (event: MarketEvent): string => JSON.stringify(event, [...FIELDS]);
const FIELDS = [
  ...["type", "market", "state", "base", "quote", "lot", "tickValue", "side", "price", "size", "taker", "buyer", "seller"],
  ...["subaccount", "id", "fee", "left", "place", "tillMs", "why", "auction", "batchMs", "atMs", "isHalted"],
];

/** `causeOf` describes the input that produced a position. */
function firstDifference(
  what: string,
  got: readonly string[],
  expected: readonly string[],
  causeOf?: (at: number) => string,
): string | undefined {
  const at = Array.from({ length: Math.max(got.length, expected.length) }, (_, index) => index).find(
    (index) => got[index] !== expected[index],
  );
  if (at === undefined) return undefined;
  const cause = causeOf === undefined ? "" : ` for ${causeOf(at)}`;
  return `${what} ${at} is ${got[at] ?? "missing"}; the model has ${expected[at] ?? "none"}${cause}`;
}
