/** A `MarginFixture` whose blocks reach the node parts of markets and margin, with their files and routes. */

import { mkdirSync } from "node:fs";
import type { Test } from "tap";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { appOf, fakeCore } from "../../../../test/node/rpc/fake_core.ts";
import { createRpc } from "../../../client/market_rpc.ts";
import { startMarkets } from "../../markets/node/service.ts";
import { startMargin } from "../node/service.ts";
import { type FixtureOptions, MarginFixture } from "../sim/fixture.ts";

export const HOUR_MS = 3_600_000;

/** Executes blocks on a ledger as a node does. */
export function startNode(t: Test, { ledger, genesis, folder, historyThread }) {
  mkdirSync(folder, { recursive: true });
  const store = { oldestHeight: 1, finality: (height) => ({ blockHash: height.toString(16).padStart(64, "0") }) };
  const [loggedGaps, failures] = [[], []];
  const warn = (fields, message) => (/has a gap/.test(message) ? loggedGaps.push(fields) : t.fail(JSON.stringify([fields, message])));
  const log = { info() {}, warn };
  const context = {
    ledger,
    genesis,
    chainId: ledger.chainId,
    dataDirectory: folder,
    keepsHistory: true,
    store,
    log,
    fail: (error) => failures.push(error),
    historyThread,
    certified() {},
  };
  const services = { markets: startMarkets(context), margin: startMargin(context) };
  const execute = ledger.execute;
  const replica = Object.defineProperty({ ...fakeCore().replica }, "executedHeight", { get: () => ledger.height });
  const app = appOf({ services, replica });
  const rpc = createRpc({ baseUrl: "http://node", deadlineMs: 60_000, fetch: async (url, init) => app.request(url, init) });
  async function get(route, input = {}) {
    // A request indexes only a few of the heights that wait.
    for (let requests = 0; requests < 1_000 + ledger.height; requests++) {
      const answer = await rpc.call(route, input);
      if (!answer.ok) throw new Error(JSON.stringify(answer.failure));
      if ((answer.value.toHeight ?? ledger.height) >= ledger.height) return answer.value;
    }
    throw new Error(`the history does not reach height ${ledger.height}`);
  }
  return {
    store,
    log,
    loggedGaps,
    failures,
    services,
    app,
    get,
    /** The entries of all pages. */
    async list(route, name: string, input: object) {
      const entries = [];
      for (let before: string | undefined; ;) {
        const page = await get(route, { ...input, before });
        entries.push(...page[name]);
        if (page.next === null) return entries;
        before = page.next;
      }
    },
    execute(block) {
      for (const service of Object.values(services)) service.beforeBlock(block.height);
      const result = execute(block);
      for (const service of Object.values(services)) service.onExecuted(block, result);
      return result;
    },
    stop() {
      for (const service of Object.values(services)) service.stop();
    },
  };
}

export function indexedFixture(t: Test, options: FixtureOptions = {}) {
  const folder = t.testdir();
  const blocks = [];
  let node: ReturnType<typeof startNode>;
  const fixture = new (class extends MarginFixture {
    override create(): Ledger {
      const ledger = super.create();
      if (node !== undefined) return ledger;
      node = startNode(t, { ledger, genesis: this.genesis, folder: `${folder}/first` });
      return Object.assign(ledger, { execute: (block) => blocks.push(block) && node.execute(block) });
    }
  })(options);
  /** Another node, from a snapshot or else from genesis. */
  function join(name: string, snapshot?: ReturnType<Ledger["snapshot"]>, historyThread?) {
    const ledger = fixture.create();
    if (snapshot !== undefined && !ledger.restore(snapshot)) throw new Error("the snapshot is refused");
    const joined = startNode(t, { ledger, genesis: fixture.genesis, folder: `${folder}/${name}`, historyThread });
    const follow = (toHeight = blocks.length): void => {
      for (const block of blocks.slice(ledger.height, toHeight)) joined.execute(block);
    };
    return { ...joined, follow };
  }
  /** Skips to the end of the hour, and lets the grace period pass. The next `second` is the first of the next hour. */
  function endHour(): void {
    fixture.run([], HOUR_MS - (fixture.timeMs % HOUR_MS) - 70_000);
    while ((fixture.timeMs + 1_000) % HOUR_MS >= 1_000) fixture.second();
  }
  return { fixture, node, folder, join, endHour };
}
