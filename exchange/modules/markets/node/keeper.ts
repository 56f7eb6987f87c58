/** The files of the markets' history: the recorded events, and the indexes of orders and of accounts. It knows no ledger (HK1). */

import { join } from "node:path";
import { messageOf } from "../../../../command/failure.ts";
import { fullDiskFailureOf } from "../../../../node/history/background.ts";
import type { KeeperContext, KeeperKind } from "../../../../node/history/keeper.ts";
import type { Recorded } from "../../../../node/history/recording.ts";
import type { AppendedBlock } from "../../../../storage/indexes/chain_database.ts";
import { HistoryRanges } from "../../../../storage/indexes/history_ranges.ts";
import { MARKETS_INDEXES, RECEIPTS_FILE } from "../../../../storage/indexes/receipt_file.ts";
import { HISTORY_LIMITS } from "../../../../storage/limits.ts";
import type { BlockEvents, ExecutableBlock } from "../../../../types/application.ts";
import { assert } from "../../../../types/assert.ts";
import type { ChainId, Height } from "../../../../types/ids.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { type AccountHistory, createAccountHistory } from "./account_history.ts";
import { type AccountIndex, startAccountIndex } from "./account_index.ts";
import { namesIn } from "./event_scan.ts";
import { type MarketBlock, MarketEvents } from "./event_store.ts";
import { createMarketHistory, type MarketHistory } from "./market_history.ts";
import { EVENTS_MAX, startOrderIndex } from "./order_index.ts";
import { createMarketRecorder } from "./recorder.ts";

type Names = ReadonlyMap<number, SubaccountId | undefined>;

export interface NotedBlock extends Pick<ExecutableBlock, "height" | "timeMs">, AppendedBlock {
  readonly events: BlockEvents | undefined;
  /** The subaccounts that its events name, by slot. */
  readonly names: Names;
  /** The state's Merkle nodes that cover the earlier heights, which are needed after a gap. */
  readonly edge: readonly Uint8Array[] | undefined;
}

export interface MarketsKeeper extends Recorded, MarketHistory, Omit<AccountHistory, "trades"> {
  note(block: NotedBlock): void;
  noteFinal(): void;
  /** Call it once, before any read of `AccountHistory`. False if the index cannot be made. */
  openAccounts(): boolean;
  readonly accountTrades: AccountHistory["trades"];
  namedBlockAt(height: Height): (MarketBlock & { readonly names: Names }) | undefined;
}

/** Some hundred full blocks, or a day of quiet ones. */
const WAITING_BYTES_MAX = 2 ** 26;

export const history: KeeperKind<ChainId, MarketsKeeper> = { name: "markets", open };

function open(chainId: ChainId, { dataDirectory: directory, store, log, fail }: KeeperContext): MarketsKeeper {
  const oldestHeight = () => store.oldestHeight;
  const blockHashAt = (height: Height) => store.finality(height)?.blockHash;
  const events = MarketEvents.open({ file: join(directory, RECEIPTS_FILE), chainId });
  // The index of orders points into the events, so it starts anew when they do.
  const hashOfIndexed = events.height === 0 ? () => undefined : blockHashAt;
  const shared = { directory, blockHashAt: hashOfIndexed, oldestHeight: store.oldestHeight, limits: HISTORY_LIMITS };
  const places = HistoryRanges.open({ name: MARKETS_INDEXES.orders, positionsMax: EVENTS_MAX, ...shared });
  const recorder = createMarketRecorder({ events, directory, oldestHeight, log, fail, waitingBytesMax: WAITING_BYTES_MAX });
  const index = startOrderIndex({ places, directory, recorder, blockHashAt, oldestHeight, log, fail });
  let traders: { readonly places: HistoryRanges; readonly index: AccountIndex; readonly history: AccountHistory } | undefined;

  function accountHistory(): AccountHistory {
    assert(traders !== undefined, "the index of accounts is opened before it is read");
    return traders.history;
  }

  const own: Omit<MarketsKeeper, keyof MarketHistory> = {
    note(block) {
      recorder.prepare(block.height, () => block.edge);
      recorder.note(block, block, { subaccountAt: (slot) => block.names.get(slot) });
    },
    noteFinal() {
      index.noteFinal();
      traders?.index.noteFinal();
    },
    sync: recorder.sync,
    get gaps() {
      return recorder.gaps;
    },
    openAccounts() {
      try {
        const trading = HistoryRanges.open({ name: MARKETS_INDEXES.trading, positionsMax: EVENTS_MAX, ...shared });
        const accounts = startAccountIndex({ places: trading, directory, recorder, blockHashAt, oldestHeight, log, fail });
        traders = { places: trading, index: accounts, history: createAccountHistory({ events, recorder, index, accounts }) };
      } catch (error) {
        const full = fullDiskFailureOf(error, directory);
        if (full !== undefined) fail(full);
        log.warn({ reason: messageOf(error) }, "the orders of accounts are not listed: their index cannot be made");
      }
      return traders !== undefined;
    },
    orders: (account, filter) => accountHistory().orders(account, filter),
    accountTrades: (account, filter) => accountHistory().trades(account, filter),
    sentOrder: (name) => accountHistory().sentOrder(name),
    namedBlockAt(height) {
      const block = height < recorder.first ? undefined : recorder.blockAt(height);
      return block && { ...block, names: namesIn(block.events, (slot) => recorder.nameOf(slot, height)) };
    },
    get bytes() {
      return events.bytes + places.bytes + (traders?.places.bytes ?? 0);
    },
    stop() {
      traders?.index.stop();
      index.stop();
      recorder.stop();
    },
  };
  // A spread would read the getters once.
  return Object.defineProperties(createMarketHistory({ events, recorder, index }), Object.getOwnPropertyDescriptors(own)) as MarketsKeeper;
}
