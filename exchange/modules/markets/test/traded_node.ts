/** A node whose markets have seen some trade: a real ledger, and what the node keeps of it in files of the test. */

import type { Test } from "tap";
import { validatorsOf } from "../../../../client/genesis.ts";
import { HistoryRanges } from "../../../../storage/indexes/history_ranges.ts";
import { certify, genesisWith, header } from "../../../../test/client/fake_node.ts";
import type { ExecutableBlock, ExecutionResult } from "../../../../types/application.ts";
import { blockHeaderCodec } from "../../../../types/blocks/block.ts";
import type { BuiltBlock } from "../../../../types/blocks/builder.ts";
import { type BlockHash, Height } from "../../../../types/ids.ts";
import type { MarketOperation } from "../../../../types/markets/market_operation.ts";
import { certificateCodec } from "../../../../types/votes/vote.ts";
import { DepthLog } from "../node/depth_log.ts";
import { MarketEvents } from "../node/event_store.ts";
import { createMarketHistory, type MarketHistory } from "../node/market_history.ts";
import { EVENTS_MAX, startOrderIndex } from "../node/order_index.ts";
import { createMarketRecorder } from "../node/recorder.ts";
import type { CurrentMarkets } from "../node/service.ts";
import { frozenMarketsOf, marketsOf } from "../state/index.ts";
import { type BlockPlan, MARKET, MarketFixture, marketGenesis } from "./market_fixture.ts";

const { validators, epoch } = genesisWith([]);
const plain = marketGenesis();
export const genesis = { ...plain, validators, epoch, parameters: { ...plain.parameters, builderBondMin: 100n } };

export const place = (side: "buy" | "sell", fields: Partial<Extract<MarketOperation, { type: "place" }>>): MarketOperation => ({
  type: "place",
  subaccount: 0,
  market: MARKET,
  side,
  mode: "limit",
  price: 100,
  size: 10,
  tillMs: 0,
  id: 1,
  ...fields,
});

export class TradedNode {
  readonly fixture: MarketFixture;
  readonly history: MarketHistory;
  readonly depth: DepthLog;
  readonly trust: { readonly chainId: MarketFixture["ledger"]["chainId"]; readonly validators: ReturnType<typeof validatorsOf> };
  /** The index learns of new blocks only in `indexed`. */
  isIndexLate = false;
  readonly #events: MarketEvents;
  readonly #recorder: ReturnType<typeof createMarketRecorder>;
  readonly #index: ReturnType<typeof startOrderIndex>;

  constructor(t: Test, { folder = t.testdir(), fixture }: { readonly folder?: string; readonly fixture?: MarketFixture } = {}) {
    this.fixture = fixture ?? new MarketFixture({ revision: 0, genesis });
    const { chainId } = this.fixture.ledger;
    this.depth = new DepthLog(this.fixture.ledger, { heightsMax: 8, levelsMax: 1_000 });
    this.trust = { chainId, validators: validatorsOf(genesis) };
    const log = { warn: (...reported: unknown[]) => t.fail(JSON.stringify(reported)) };
    const blockHashAt = (height: Height) => height.toString(16).padStart(64, "0") as BlockHash;
    const events = MarketEvents.open({ file: `${folder}/markets.sqlite`, chainId });
    this.#events = events;
    const limits = { runPositions: 8, runHeights: 4, rangeBytes: 1e9 };
    const oldestHeight = () => Height.of(1);
    const shared = { directory: folder, blockHashAt, oldestHeight: oldestHeight(), limits };
    const places = HistoryRanges.open({ name: "orders", positionsMax: EVENTS_MAX, ...shared });
    this.#recorder = createMarketRecorder({ events, oldestHeight, log, waitingBytesMax: 2 ** 26 });
    this.#index = startOrderIndex({ places, recorder: this.#recorder, blockHashAt, oldestHeight, log });
    this.history = createMarketHistory({ events, recorder: this.#recorder, index: this.#index });
  }

  run(plan: BlockPlan, built?: BuiltBlock): Height {
    const block = { ...this.fixture.block(plan), built };
    this.fixture.results.push(this.record(block, (each) => this.fixture.ledger.execute(each)));
    return block.height;
  }

  record(block: ExecutableBlock, execute: (block: ExecutableBlock) => ExecutionResult): ExecutionResult {
    this.#recorder.prepare(block.height, () => this.fixture.ledger.query("historyEdge"));
    const result = execute(block);
    this.#recorder.note(block, result, marketsOf(this.fixture.ledger));
    this.depth.note(block, marketsOf(this.fixture.ledger));
    if (!this.isIndexLate) this.#index.noteFinal();
    return result;
  }

  /** Until all is written, and orders and trades of all blocks are found. */
  async indexed(): Promise<void> {
    this.#recorder.flush();
    this.#index.noteFinal();
    const isBehind = () => Math.min(this.history.indexedHeight, this.#events.height) < this.fixture.ledger.height;
    while (isBehind()) await new Promise((resolve) => setTimeout(resolve, 10));
  }

  forgetBelow(height: Height): void {
    this.#recorder.flush();
    while (this.#events.forgetSome(height));
  }

  /** As the RPC sees it, without a certificate. */
  reads(): Omit<CurrentMarkets, "certified"> {
    const { ledger } = this.fixture;
    return { reader: marketsOf(ledger), timeMs: ledger.query("timeMs"), depth: this.depth, history: this.history, streamed: this.history };
  }

  /** As the RPC sees it, with a certificate over the newest state. */
  core(): CurrentMarkets {
    const { ledger } = this.fixture;
    const reader = marketsOf(ledger);
    const frozen = ledger.query("frozenState");
    const markets = frozenMarketsOf(frozen);
    if (reader === undefined || markets === undefined) throw new Error("the chain has markets");
    const named = header({ executedHeight: ledger.height, height: Height.next(ledger.height), executedRoot: ledger.root });
    const certificate = certificateCodec.encode(certify(genesis, named, { signers: [0, 1, 2] }));
    const certified = { frozen, markets, header: blockHeaderCodec.encode(named), certificate };
    return { ...this.reads(), certified: () => certified };
  }

  /** As `appOf` takes them. */
  services(change: Partial<CurrentMarkets> = {}) {
    const current = { ...this.core(), ...change };
    return { markets: { current, receipts: current } };
  }

  stop(): void {
    this.#index.stop();
    this.#recorder.stop();
  }
}
