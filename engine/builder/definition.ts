/** What a user's builder file exports, and what it is given (BF1). `sealstone/engine` exports these types. */

import type { AccountId, BundleId, Height, TimestampMs, TransactionHash } from "../../types/ids.ts";
import type { MarketOperation } from "../../types/markets/market_operation.ts";
import type { Book, Market, Subaccount } from "../../types/markets/terms.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { BidSituation } from "./strategy.ts";

export interface BuilderDefinition {
  /** Shown as `strategy` by `/v1/builder`. */
  readonly name: string;
  /** Called for each block, and again when transactions arrive. Undefined makes no new bid. */
  build(block: BlockToBuild): BlockOffer | undefined;
}

/** Declares a builder. A builder's file exports the result as `builder`. */
export const defineBuilder = (definition: BuilderDefinition): BuilderDefinition => definition;

/** An order in ticks and lots. */
export type PlacedOrder = Extract<MarketOperation, { readonly type: "place" }>;

/** An unencrypted transaction. */
export interface OpenTransaction {
  readonly hash: TransactionHash;
  readonly sender: AccountId;
  readonly nonce: number;
  readonly operations: readonly Operation[];
  /** Those of its operations that place an order. */
  readonly orders: readonly PlacedOrder[];
}

export interface SearcherBundle {
  readonly id: BundleId;
  /** What its searcher says that it pays. */
  readonly tip: bigint;
  /** They can only be used together, as one group. */
  readonly transactions: readonly OpenTransaction[];
}

/** The builder's part of a block. It runs after the encrypted transactions. */
export interface CandidateBlock {
  /** These run first, each completely or not at all, and stay encrypted until the block is final. */
  readonly groups: readonly (readonly OpenTransaction[])[];
  /** These follow, and each succeeds or fails alone. Only those of `BlockToBuild.transactions` may stand here. */
  readonly transactions: readonly OpenTransaction[];
}

export interface BlockOffer extends CandidateBlock {
  /** From 1 to `spendable`. Left out, the configured strategy bids its share of the simulated gain. */
  readonly bid?: bigint | undefined;
}

export interface SimulatedPart {
  /** How much more the fee recipient has afterwards. It may be negative. */
  readonly gain: bigint;
  /** The name of the first result code that is not `ok`. */
  readonly error: string | undefined;
}

export interface SimulatedBlock {
  readonly gain: bigint;
  readonly groups: readonly SimulatedPart[];
  readonly transactions: readonly SimulatedPart[];
}

export interface BuilderMarket extends Market {
  /** The smallest units of the quote asset in one of its scaled base units. */
  readonly quoteGrain: bigint;
}

/** Amounts are in the smallest unit of the fee asset. */
export interface BlockTerms extends Omit<BidSituation, "gain"> {
  readonly height: Height;
  readonly timeMs: TimestampMs;
  /** The builder's own account. */
  readonly account: AccountId;
  readonly feeAsset: number;
  /** False while the chain has no key to encrypt groups with. The block can then have none. */
  readonly takesGroups: boolean;
}

/** Its functions work only while `build` runs, and read the last executed state. */
export interface BlockToBuild extends BlockTerms {
  /** The pending unencrypted transactions, in the pool's order. */
  readonly transactions: readonly OpenTransaction[];
  readonly bundles: readonly SearcherBundle[];
  /** The block that the built-in builders would make. */
  pack(): CandidateBlock;
  /** Runs the candidate and rolls it back. Orders are accepted, but not matched. Throws if the candidate breaks a rule. */
  simulate(candidate: CandidateBlock): SimulatedBlock;
  /** A transaction of the builder's own account, for a group of this block. Each call takes the next nonce. */
  sign(operations: readonly (Operation | MarketOperation)[]): OpenTransaction;
  market(market: number): BuilderMarket | undefined;
  /** The best 64 prices of each side. */
  book(market: number): Book | undefined;
  /** One of the builder's own subaccounts. Undefined if it is not open. */
  subaccount(number: number): Subaccount | undefined;
}
