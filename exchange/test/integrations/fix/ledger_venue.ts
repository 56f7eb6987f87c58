/** A venue on the real ledger, without a node. A transaction's bytes are its number, and it is executed at most once. */

import { setTimeout as pause } from "node:timers/promises";
import { ClientError } from "../../../../client/index.ts";
import { asInput } from "../../../../client/modules/assets.ts";
import { encodeOperations } from "../../../../client/modules/transactions.ts";
import { notFound, pruned } from "../../../../node/rpc/http/errors.ts";
import { ALICE } from "../../../../test/ledger/ledger_fixture.ts";
import { catalogOf, findMarket } from "../../../client/catalog.ts";
import { streamedEvents, typedEventJson } from "../../../modules/markets/node/event_json.ts";
import { CASH, COIN, MarketFixture, TRADERS } from "../../../modules/markets/test/market_fixture.ts";

export async function until(read) {
  for (;;) {
    const value = await read();
    if (value) return value;
    await pause(2);
  }
}

/** What `watch` throws if the node's blocks, or only its events, begin at this height. */
export function gapError(oldestHeight: number, lacks = "blocks") {
  const failure =
    lacks === "blocks" ? pruned(1, { oldestHeight, peers: [] }) : notFound(`this node knows markets from height ${oldestHeight} on`, "");
  return new ClientError("The event stream ended", { type: "read", reason: "unanswered", cause: { ...failure, type: "refused" } });
}

export class LedgerVenue {
  oldestHeight = 1;
  chainId = "test";
  signer = ALICE;
  owner = ALICE;
  /** No block is made unless the test calls `block`. */
  isPaused = false;
  /** Submissions reach no node. */
  isCutOff = false;
  signed = [];
  #events = [];
  #timer = setInterval(() => !this.isPaused && this.pending.length > 0 && this.block(), 2);

  constructor({ revision = 0 } = {}) {
    this.fixture = new MarketFixture({ revision }).open();
    this.rules = async () => ({ restingTriggers: revision > 0, timer: revision > 0, shrinking: revision > 0 });
  }

  get pending() {
    return this.signed.filter(({ isSubmitted, receipt }) => isSubmitted && receipt === undefined);
  }

  get openOrders() {
    return this.fixture.markets.openOrders({ owner: this.owner, number: 0 });
  }

  /** Executes what is pending. */
  block() {
    const { pending } = this;
    const { codes } = this.run({ open: pending.map(({ operations }) => [this.signer, ...operations]) });
    for (const [at, each] of pending.entries()) each.receipt = { height: this.fixture.ledger.height, results: codes[at] };
  }

  /** Executes a block of other transactions. */
  run(plan) {
    const outcome = this.fixture.run(plan);
    const block = {
      height: this.fixture.ledger.height,
      timeMs: this.fixture.timeMs,
      events: outcome.result.events?.bytes ?? new Uint8Array(),
    };
    const names = TRADERS.map((owner) => ({ owner, number: 0 }));
    const nameOf = (slot) => names.find((name) => this.fixture.markets.subaccount(name)?.slot === slot);
    this.#events.push(...streamedEvents(block, nameOf).map(typedEventJson), { type: "block", height: block.height });
    return outcome;
  }

  height = async () => this.fixture.ledger.height;
  marginVersion = async () => ({ version: 0, height: this.fixture.ledger.height });
  restingOrders = async () => ({ height: this.fixture.ledger.height, orders: this.openOrders });
  timeMs = async () => this.fixture.timeMs;
  served = async () => this.fixture.markets.agent(this.signer)?.serves;
  subaccount = async (number) => {
    const { markets } = this.fixture;
    const name = { owner: this.owner, number };
    return markets.subaccount(name) && { ...markets.subaccount(name), orders: markets.openOrders(name) };
  };
  bestPrices = async (market) => this.fixture.markets.book({ market, depth: 1 });

  provenPrice = async () => undefined;

  async market(name) {
    const { markets } = this.fixture;
    const assets = [COIN, CASH].map((asset) => ({ asset, decimals: 2, symbol: asset === COIN ? "ETH" : "USD" }));
    const listed = markets.markets().map((terms) => ({ ...terms, orderValueMin: 100 }));
    const catalog = catalogOf({ assets }, { ...markets.parameters, assets: markets.assets(), markets: listed });
    return asInput(() => findMarket(catalog, name));
  }

  async send(operations, options) {
    const bytes = Uint8Array.of(this.signed.length >> 8, this.signed.length);
    this.signed.push({ operations: encodeOperations(operations, { isAtomic: !options.urgent }).slots, options });
    options.join?.check();
    await options.onSigned?.({ bytes });
    return this.resume(bytes, options);
  }

  async resume(bytes, { signal }) {
    const transaction = this.signed[256 * bytes[0] + bytes[1]];
    transaction.isSubmitted ||= !this.isCutOff;
    const unfinished = { type: "unfinished", reason: "unanswered", transaction: bytes, mayHappenUntil: this.fixture.ledger.height + 1 };
    if (!transaction.isSubmitted) throw new ClientError("No node answers.", unfinished);
    await until(() => transaction.receipt ?? signal.aborted);
    signal.throwIfAborted();
    const { receipt } = transaction;
    const reason = receipt.results.find((code) => code !== "ok" && code !== "linkedOperationFailed");
    if (reason !== undefined) throw new ClientError(reason, { type: "executed", reason, receipt });
    return receipt;
  }

  async *watch({ from, onHeight, signal }) {
    if (from < this.oldestHeight) throw gapError(this.oldestHeight);
    for (let at = 0; ; at++) {
      await until(() => this.#events[at] ?? signal.aborted);
      if (signal.aborted) return;
      const event = this.#events[at];
      if (event.height < from) continue;
      if (event.type === "block") onHeight(event.height);
      else yield event;
    }
  }

  stop() {
    clearInterval(this.#timer);
  }
}
