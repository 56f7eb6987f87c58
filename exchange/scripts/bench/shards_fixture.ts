/** A chain with two busy markets for the benchmark of shards. It composes blocks, which any number of ledgers can then execute. */

import { chainIdOf, sha256 } from "../../../crypto/hashes.ts";
import { withLatestMarkets } from "../../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { createLedger, type Ledger, type LedgerOptions } from "../../../ledger/ledger.ts";
import { parseTransaction } from "../../../ledger/transactions/transaction_bytes.ts";
import { STATES } from "../../../scripts/bench/states.ts";
import type { ExecutableBlock, ExecutionResult } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import { toHex } from "../../../types/bytes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { type AccountId, type ChainId, Height, TimestampMs } from "../../../types/ids.ts";
import type { Layout, Values } from "../../../types/modules/declaration.ts";
import { encodePayload } from "../../../types/modules/layout.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { FIRST_RULES } from "../../../types/protocol_rules.ts";
import { buildTransaction, type Operation } from "../../../types/transactions/transaction.ts";
import {
  admitAsset,
  cancelAllOrders,
  cancelOrder,
  deposit,
  openMarket,
  openSubaccount,
  placeOrder,
  quoteLayer,
} from "../../client/market_operations.ts";
import { HUB, shards } from "../../types/shards/shards.ts";
import { genesisOf, MIDDLE } from "./markets_bench.ts";

/** The account, and the operations of its transaction. */
type Sending = readonly [account: number, operations: readonly Operation[]];

const VENUE = 0;
const CASH = 2;
/** Market 1 trades asset 0, which also pays the fees, and market 2 asset 1. */
const MARKETS = [1, 2];
const ASSETS = [0, 1, CASH];
const GRAINS = 2 ** 42;
const SIZE = 100;
/** Of one maker in a busy block. */
const [ORDERS, LAYERS, TAKES] = [29, 16, 5];

export class ShardsFixture {
  readonly #genesis: Genesis;
  readonly #chainId: ChainId;
  readonly #accounts: readonly AccountId[];
  readonly #makers: readonly number[];
  readonly #nonces: number[];
  readonly #count: number;
  #height = 0;

  /** With a `count` of 1 the chain has no module `shards`. */
  constructor({ makers, count }: { readonly makers: number; readonly count: number }) {
    this.#accounts = Array.from({ length: makers + 1 }, (_, index) => toHex<AccountId>(sha256(Uint8Array.of(18, index, index >> 8))));
    this.#makers = Array.from({ length: makers }, (_, index) => index + 1);
    this.#nonces = this.#accounts.map(() => 0);
    this.#count = count;
    const planner = this.#accounts[VENUE] as AccountId;
    const modules = count === 1 ? [] : [plannedModuleOf(shards, { count, planner, noticeMs: 1, gapMs: 1 })];
    this.#genesis = withLatestMarkets({ ...genesisOf(this.#accounts), plan: { name: "bench", sequence: 0, height: 0, modules } });
    this.#chainId = chainIdOf(this.#genesis);
  }

  openLedger(options: Pick<LedgerOptions, "hasher" | "shardThreads">): Ledger {
    return createLedger({ genesis: this.#genesis, chainId: this.#chainId, modules: STATES, ...options });
  }

  /** Opens the markets on the hub, and gives every maker money on every shard. */
  opening(): readonly ExecutableBlock[] {
    const admissions = ASSETS.map((asset) => admitAsset({ asset, grainDigits: 0, unit: 1 }));
    const listings = MARKETS.map((market) => openMarket({ market, base: market - 1, quote: CASH, lot: 1, tickValue: 1 }));
    const spread = (asset: number) =>
      Array.from({ length: this.#count - 1 }, (_, index) =>
        operationOf(shards.operations.transfer, { subaccount: 0, toSubaccount: 0, from: HUB, to: index + 1, asset, grains: GRAINS }),
      ).flat();
    const funding = [openSubaccount(), ...ASSETS.flatMap((asset) => [deposit({ asset, grains: this.#count * GRAINS }), ...spread(asset)])];
    return [this.#blockOf([[VENUE, [...admissions, ...listings]]]), this.#blockOf(this.#makers.map((maker) => [maker, funding]))];
  }

  /** The block of the announcement, and that of the move. */
  move(market: number, to: number): readonly ExecutableBlock[] {
    return [this.#blockOf([[VENUE, operationOf(shards.operations.move, { market, to })]]), this.#blockOf([])];
  }

  /** Each maker rests so many orders in the market, where the busy blocks do not reach them. */
  fill(market: number, ordersOfMaker: number): ExecutableBlock {
    const ordersOf = (maker: number) =>
      Array.from({ length: ordersOfMaker }, (_, index) =>
        restingOrder({ market, id: 1_000 + index, distance: 100 + ((maker + 7 * index) % 500) }),
      );
    return this.#blockOf(this.#makers.map((maker) => [maker, ordersOf(maker)]));
  }

  /** Three blocks in which half of the makers trade in each market: orders and quotes; cancels, quotes and takes; and a cancel of the rest. */
  round(): readonly ExecutableBlock[] {
    const number = this.#height + 1;
    const times = (length: number, make: (index: number) => Operation) => Array.from({ length }, (_, index) => make(index));
    const byMaker = (operationsOf: (maker: number, market: number) => readonly Operation[]) =>
      this.#blockOf(this.#makers.map((maker) => [maker, operationsOf(maker, 1 + (maker % 2))]));
    const quotes = (maker: number, market: number, shift: number) =>
      times(LAYERS, (layer) => {
        const distance = 10 + ((maker + layer + number + shift) % 9);
        const [bid, ask] = [MIDDLE - distance, MIDDLE + distance].map((price) => ({ price, size: SIZE + maker }));
        return quoteLayer({ market, layer, bid, ask, number: number + shift });
      });
    const take = (maker: number, market: number, index: number): Operation => {
      const [side, price] = maker % 4 < 2 ? (["buy", MIDDLE + 19] as const) : (["sell", MIDDLE - 19] as const);
      return placeOrder({ market, id: 100 + index, side, price, size: SIZE, mode: "immediateOrCancel" });
    };
    return [
      byMaker((maker, market) => [
        ...times(ORDERS, (id) => restingOrder({ market, id, distance: 20 + ((7 * maker + id) % 60) })),
        ...quotes(maker, market, 0),
      ]),
      byMaker((maker, market) => [
        ...times(ORDERS, (id) => cancelOrder({ market, id })),
        ...quotes(maker, market, 1),
        ...times(TAKES, (index) => take(maker, market, index)),
      ]),
      byMaker((_, market) => [cancelAllOrders({ market })]),
    ];
  }

  #blockOf(sendings: readonly Sending[]): ExecutableBlock {
    const transactions = sendings.map(([account, operations]) => {
      const [sender, nonce] = [this.#accounts[account] as AccountId, this.#nonces[account] ?? 0];
      this.#nonces[account] = nonce + 1;
      const payload = { chainId: this.#chainId, sender, nonce, expiryHeight: Height.of(2 ** 40), feeMax: 10n ** 9n, operations };
      const parsed = parseTransaction(buildTransaction({ payload, sign: () => new Uint8Array(64) }));
      assert(parsed.ok, "a benchmark's transaction parses");
      return parsed.transaction;
    });
    const height = Height.of(++this.#height);
    return { height, rules: FIRST_RULES, timeMs: TimestampMs.of(this.#genesis.timeMs + height), transactions, opened: [] };
  }
}

/** Throws unless every operation of a block has succeeded. */
export function requireSuccess(ledger: Ledger, { receipts }: ExecutionResult): void {
  for (const { code, operationCodes } of receipts) {
    const failed = code === 0 ? operationCodes.find((each) => each !== 0) : code;
    if (failed !== undefined) throw new Error(`a benchmark's operation failed: ${ledger.describeCode(failed)}`);
  }
}

function restingOrder({ market, id, distance }: Readonly<Record<"market" | "id" | "distance", number>>): Operation {
  const [side, price] = id % 2 === 0 ? (["buy", MIDDLE - distance] as const) : (["sell", MIDDLE + distance] as const);
  return placeOrder({ market, id, side, price, size: SIZE, mode: "postOnly" });
}

const operationOf = (layout: Layout, input: Values): readonly Operation[] =>
  encodeLongOperation({ module: shards.id, operation: layout.number, payload: encodePayload(layout, input) });
