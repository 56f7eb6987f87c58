/** What a node knows and keeps of the markets while it runs. The history listens from the first replayed block on. */

import { join } from "node:path";
import { sha256 } from "../../../crypto/hashes.ts";
import type { Activation } from "../../../ledger/modules/legacy.ts";
import { messageOf } from "../../../node/command/failure.ts";
import type { CertifiedState, ModuleService, ServiceContext } from "../../../node/modules/service.ts";
import { HistoryRanges } from "../../../storage/indexes/history_ranges.ts";
import { HISTORY_LIMITS } from "../../../storage/limits.ts";
import { asciiBytes, concatBytes, toHex } from "../../../types/bytes.ts";
import { marketParametersCodec } from "../../../types/genesis.ts";
import type { ChainId, Height } from "../../../types/ids.ts";
import type { MarketParameters, MarketsReader } from "../../../types/markets/markets.ts";
import type { MarketsPlan } from "../../../types/markets/markets_plan.ts";
import type { FrozenMarkets } from "../state/frozen_markets.ts";
import { hashMarketParameters } from "../state/genesis_markets.ts";
import { frozenMarketsOf, marketsOf } from "../state/index.ts";
import { MARKETS_FILE, MarketEvents } from "./event_store.ts";
import { createMarketHistory, type MarketHistory } from "./market_history.ts";
import { EVENTS_MAX, startOrderIndex } from "./order_index.ts";
import { createMarketRecorder } from "./recorder.ts";

/** Some hundred full blocks, or a day of quiet ones. */
const WAITING_BYTES_MAX = 2 ** 26;

export interface MarketsService extends ModuleService {
  readonly plan: MarketsPlan;
  /** Undefined below the height from which the chain has markets. */
  readonly current: CurrentMarkets | undefined;
}

export interface CurrentMarkets {
  /** The state after the last executed block. */
  readonly reader: MarketsReader;
  /** The state that proofs are made against. Undefined: no header has named one with markets since the start. */
  readonly certified: (Omit<CertifiedState, "frozen"> & { readonly frozen: FrozenMarkets }) | undefined;
  /** Undefined: this node keeps none. */
  readonly history: MarketHistory | undefined;
}

type Switch = Activation<MarketParameters> | undefined;

/** Returns undefined on a chain that has no markets, neither now nor later. */
export function startMarkets(context: ServiceContext): MarketsService | undefined {
  const { genesis, ledger, log } = context;
  const configured = context.configured as Switch;
  const parameters = genesis.markets ?? configured?.parameters;
  if (parameters === undefined) return undefined;
  const plan = { fromHeight: configured?.fromHeight ?? 0, parametersHash: hashMarketParameters(parameters) };
  if (configured !== undefined)
    log.info({ fromHeight: plan.fromHeight, parameters: plan.parametersHash }, "this chain gets markets; all nodes must say the same");
  const kept = context.keepsHistory ? openHistory(context, historyChainId(context.chainId, configured)) : undefined;
  return {
    ...kept?.calls,
    plan,
    get bytes() {
      return kept?.bytes() ?? 0;
    },
    get current() {
      const reader = marketsOf(ledger);
      const state = context.certified();
      const frozen = state && frozenMarketsOf(state.frozen);
      return reader && { reader, certified: state && frozen && { ...state, frozen }, history: kept?.history };
    },
  };
}

/** Returns undefined if the files cannot be made: a validator works without the history. */
function openHistory({ dataDirectory: directory, ledger, store, log }: ServiceContext, chainId: ChainId) {
  const oldestHeight = () => store.oldestHeight;
  const blockHashAt = (height: Height) => store.finality(height)?.blockHash;
  try {
    const events = MarketEvents.open({ file: join(directory, MARKETS_FILE), chainId });
    // The index of orders points into the events, so it starts anew when they do.
    const hashOfIndexed = events.height === 0 ? () => undefined : blockHashAt;
    const shared = { directory, blockHashAt: hashOfIndexed, oldestHeight: store.oldestHeight, limits: HISTORY_LIMITS };
    const places = HistoryRanges.open({ name: "orders", placesMax: EVENTS_MAX, ...shared });
    const recorder = createMarketRecorder({ events, oldestHeight, log, waitingBytesMax: WAITING_BYTES_MAX });
    const index = startOrderIndex({ places, recorder, blockHashAt, oldestHeight, log });
    const calls: ModuleService = {
      beforeBlock: (height) => recorder.prepare(height, ledger.historyEdge),
      onExecuted: (block, result) => recorder.note(block, result, marketsOf(ledger)),
      beforeSnapshot: recorder.flush,
      onFinal: index.noteFinal,
      stop() {
        index.stop();
        recorder.stop();
      },
    };
    return { calls, history: createMarketHistory({ events, recorder, index }), bytes: () => events.bytes + places.bytes };
  } catch (error) {
    log.warn({ reason: messageOf(error) }, "no history of the markets is kept: its files cannot be made");
    return undefined;
  }
}

/** X8: other markets in the configuration make another chain, whose history is not kept. */
function historyChainId(chainId: ChainId, configured: Switch): ChainId {
  if (configured === undefined) return chainId;
  const { fromHeight, parameters } = configured;
  return toHex<ChainId>(sha256(concatBytes([asciiBytes(`${chainId}/${fromHeight}/`), marketParametersCodec.encode(parameters)])));
}
