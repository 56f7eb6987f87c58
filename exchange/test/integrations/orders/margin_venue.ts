/** A venue with perpetuals, on the real ledger and the node's real indexes. Alice trades. A transaction's bytes are its number. */

import { once } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { ClientError } from "../../../../client/modules/errors.ts";
import { encodeOperations } from "../../../../client/modules/transactions.ts";
import { OrderManager } from "../../../integrations/orders/manager.ts";
import { SqliteStore } from "../../../integrations/orders/sqlite_store.ts";
import { triggerChangesOf, updatePayloadsOf } from "../../../modules/margin/node/trigger_log.ts";
import { indexedFixture } from "../../../modules/margin/test/indexed_fixture.ts";
import { BTC, idOf, TRADERS } from "../../../modules/margin/test/margin_fixture.ts";
import { marginFillsRoute, triggerHistoryRoute } from "../../../modules/margin/wire/history_routes.ts";
import { streamedEvents, typedEventJson } from "../../../modules/markets/node/event_json.ts";
import { marketsOf } from "../../../modules/markets/state/index.ts";
import { gapError, until } from "../fix/ledger_venue.ts";

export const BUY = { market: BTC, subaccount: 0, side: "buy", price: 9_900, size: 100, mode: "limit", isReduceOnly: false } as const;

/** A block's events of markets and triggers, in the order of a stream. */
export function orderEventsOf(block, result, nameOf) {
  const ofMarkets = streamedEvents({ ...block, events: result.events?.bytes ?? new Uint8Array() }, nameOf).map(typedEventJson);
  const ofTriggers = triggerChangesOf({ ...block, payloads: updatePayloadsOf(result.moduleEvents ?? []) });
  const all = [...ofTriggers.map((fields) => ({ ...fields, type: "trigger" })), ...ofMarkets];
  return all.sort((left, right) => (left.marketIndex ?? left.index) - (right.marketIndex ?? right.index));
}

/** The node of local_venue.ts stores no blocks, so the events of the subaccount come from the ledger. */
export function watchOf(ledger, subaccount, faults) {
  const { execute } = ledger;
  const events = new Map();
  const nameOf = (slot) => (marketsOf(ledger).subaccount(subaccount).slot === slot ? subaccount : undefined);
  ledger.execute = (block) => {
    const result = execute(block);
    events.set(block.height, orderEventsOf(block, result, nameOf));
    return result;
  };
  return async function* ({ from, onHeight, signal }) {
    for (let height = from; !signal.aborted; height++) {
      const own = await until(() => (signal.aborted ? [] : !faults.isStreamCut && events.get(height)));
      if (height < faults.oldestHeight) throw gapError(faults.oldestHeight);
      yield* own;
      onHeight(height);
    }
  };
}

export class MarginVenue {
  owner = idOf("alice");
  signed = [];
  /** Transactions wait until `block` is called. */
  isPaused = false;
  /** A node that has forgotten what it executed. */
  isForgetful = false;
  /** It lacks the blocks that could have a transaction. */
  hasLostResults = false;
  #gap = { height: 0, lacks: "" };
  #events = [];
  #changed = Promise.withResolvers<void>();

  constructor(t, { version = 1, revision = 1 } = {}) {
    Object.assign(this, indexedFixture(t, { version, revision }), { version });
    t.teardown(() => this.node.stop());
    const { ledger } = this.fixture;
    const { execute } = ledger;
    const names = TRADERS.map((name) => ({ owner: idOf(name), number: 0 }));
    const nameOf = (slot) => names.find((name) => marketsOf(ledger).subaccount(name)?.slot === slot);
    ledger.execute = (block) => {
      const result = execute(block);
      this.#events.push(...orderEventsOf(block, result, nameOf), { type: "block", height: block.height });
      this.#changed.resolve();
      this.#changed = Promise.withResolvers();
      return result;
    };
    this.fixture.open("alice", 100_000).open("bob", 100_000).open("carol", 100_000);
  }

  get openOrders() {
    return marketsOf(this.fixture.ledger).openOrders({ owner: this.owner, number: 0 });
  }

  block(): void {
    const pending = this.signed.filter(({ isSubmitted, code }) => isSubmitted && code === undefined);
    if (pending.length === 0) return;
    const { codes } = this.fixture.run(pending.map(({ slots }) => ["alice", slots]));
    for (const [at, each] of pending.entries()) Object.assign(each, { code: codes[at], height: this.fixture.ledger.height });
  }

  height = async () => this.fixture.ledger.height;
  rules = async () => ({ restingTriggers: true, timer: true, shrinking: true, marginVersion: this.version });
  marginVersion = async () => ({ version: this.version, height: this.fixture.ledger.height });
  restingOrders = async () => ({ height: this.fixture.ledger.height, orders: this.openOrders });
  waitingTriggers = async (subaccount) => ({
    height: this.fixture.ledger.height,
    triggers: this.fixture.health("alice").triggers.map((trigger) => ({ ...trigger, subaccount })),
  });

  /** As after a state sync, the node has no events and no history of triggers so far. */
  skipBlocks(lacks = "blocks"): void {
    this.#gap = { height: this.fixture.ledger.height, lacks };
  }

  async endedTriggers(subaccount, aboveHeight) {
    const { triggers, toHeight } = await this.node.get(triggerHistoryRoute, { id: this.owner, subaccount });
    return { ends: triggers.filter(({ height }) => height > Math.max(aboveHeight, this.#gap.height)), toHeight };
  }

  marginFills = (query) => this.node.get(marginFillsRoute, { id: this.owner, ...query });

  async send(operations, options) {
    const bytes = Uint8Array.of(this.signed.length >> 8, this.signed.length);
    this.signed.push({ slots: encodeOperations(operations, { isAtomic: !options.urgent }).slots, options });
    options.join?.check();
    await options.onSigned?.({ bytes });
    return this.resume(bytes);
  }

  async resume(bytes) {
    const transaction = this.signed[256 * bytes[0] + bytes[1]];
    if (this.isForgetful) throw new ClientError("It has expired.", { type: "unfinished", reason: "expired" });
    if (this.hasLostResults) throw new ClientError("", { type: "unfinished", reason: "resultLost", mayHappenUntil: this.#gap.height });
    transaction.isSubmitted = true;
    await nextTurn();
    if (!this.isPaused) this.block();
    while (transaction.code === undefined) await this.#changed.promise;
    const { code: reason, height } = transaction;
    if (reason !== "ok") throw new ClientError(reason, { type: "executed", reason, receipt: { height } });
    return { height };
  }

  async *watch({ from, types, onHeight, signal }) {
    if (from <= this.#gap.height) throw gapError(this.#gap.height + 1, this.#gap.lacks);
    const aborted = once(signal, "abort");
    for (let at = 0; !signal.aborted; at++) {
      if (at === this.#events.length) await Promise.race([this.#changed.promise, aborted]);
      if (signal.aborted) return;
      const event = this.#events[at];
      if (event.height < from) continue;
      if (event.type === "block") onHeight(event.height);
      else if (types.includes(event.type)) yield event;
    }
  }
}

/** `crash` writes nothing more. `failed` resolves if the manager stops by itself. */
export async function startManager(t, venue: MarginVenue, { name = "orders", keptMax = 1_000, change = (_store) => {}, ...more } = {}) {
  const store = new SqliteStore({ directory: `${venue.folder}/${name}`, file: "orders.sqlite", identity: { chain: "test" }, keptMax });
  const [ending, failure] = [new AbortController(), Promise.withResolvers()];
  const updates: string[] = [];
  const crash = (): void => {
    if (ending.signal.aborted) return;
    ending.abort();
    store.close();
  };
  const fail = (error): void => {
    crash();
    if (error.message !== "crash") t.error(error);
    failure.resolve(error);
  };
  const onUpdate = ({ type, order, why }) => updates.push([order.data, type, why].join(" ").trim());
  const manager = new OrderManager({ store, venue, liveMax: 1_000, onUpdate, fail, log: t.fail, signal: ending.signal, ...more });
  await manager.start();
  change(store);
  return { manager, orders: manager.orders, store, updates, crash, failed: failure.promise };
}
