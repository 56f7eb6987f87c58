/** What a node keeps of the markets, if its chain has some and its configuration lets it keep histories. It listens from the first block that is replayed on. */

import { join } from "node:path";
import { sha256 } from "../../../crypto/hashes.ts";
import { messageOf } from "../../../node/command/failure.ts";
import type { NodeConfig } from "../../../node/config/config.ts";
import type { NodeApplication } from "../../../node/machine/application.ts";
import type { Logger } from "../../../node/operator/logger.ts";
import { HistoryRanges } from "../../../storage/indexes/history_ranges.ts";
import type { Store } from "../../../storage/interface.ts";
import { HISTORY_LIMITS } from "../../../storage/limits.ts";
import { asciiBytes, concatBytes, toHex } from "../../../types/bytes.ts";
import { marketParametersCodec } from "../../../types/genesis.ts";
import type { ChainId } from "../../../types/ids.ts";
import { MARKETS_FILE, MarketEvents } from "./event_store.ts";
import { createMarketHistory, type MarketHistory } from "./market_history.ts";
import { EVENTS_MAX, startOrderIndex } from "./order_index.ts";
import { createMarketRecorder } from "./recorder.ts";

/** Some hundred full blocks, or a day of quiet ones. */
const WAITING_BYTES_MAX = 2 ** 26;

export interface NodeMarkets {
  readonly history: MarketHistory;
  /** On disk: events, candles and the index of orders. */
  readonly bytes: number;
  noteFinal(): void;
  stop(): void;
}

/** Undefined: nothing is kept. */
export function startMarkets(options: {
  readonly config: Pick<NodeConfig, "dataDirectory" | "rpc" | "markets">;
  readonly chainId: ChainId;
  readonly application: Pick<NodeApplication, "marketsPlan" | "listen">;
  readonly store: Pick<Store, "finality" | "oldestHeight">;
  readonly log: Logger;
}): NodeMarkets | undefined {
  const { config, chainId, application, store, log } = options;
  if (application.marketsPlan === undefined || !config.rpc.history) return undefined;
  const { dataDirectory: directory } = config;
  const oldestHeight = () => store.oldestHeight;
  const blockHashAt = (height: Parameters<Store["finality"]>[0]) => store.finality(height)?.blockHash;
  try {
    const events = MarketEvents.open({ file: join(directory, MARKETS_FILE), chainId: chainWith(config.markets, chainId) });
    // The index of orders names places of events, and begins anew with them.
    const hashOfIndexed = events.height === 0 ? () => undefined : blockHashAt;
    const shared = { directory, blockHashAt: hashOfIndexed, oldestHeight: store.oldestHeight, limits: HISTORY_LIMITS };
    const places = HistoryRanges.open({ name: "orders", placesMax: EVENTS_MAX, ...shared });
    const recorder = createMarketRecorder({ events, oldestHeight, log, waitingBytesMax: WAITING_BYTES_MAX });
    application.listen({ beforeBlock: recorder.prepare, onExecuted: recorder.note, beforeSnapshot: recorder.flush });
    const index = startOrderIndex({ places, recorder, blockHashAt, oldestHeight, log });
    return {
      history: createMarketHistory({ events, recorder, index }),
      get bytes() {
        return events.bytes + places.bytes;
      },
      noteFinal: index.noteFinal,
      stop() {
        index.stop();
        recorder.stop();
      },
    };
  } catch (error) {
    // A validator does without.
    log.warn({ reason: messageOf(error) }, "no history of the markets is kept: its files cannot be made");
    return undefined;
  }
}

/** X8: with other markets it is as good as another chain, and nothing is kept of what happened there. */
function chainWith(marketsSwitch: NodeConfig["markets"], chainId: ChainId): ChainId {
  if (marketsSwitch === undefined) return chainId;
  const { fromHeight, parameters } = marketsSwitch;
  return toHex<ChainId>(sha256(concatBytes([asciiBytes(`${chainId}/${fromHeight}/`), marketParametersCodec.encode(parameters)])));
}
