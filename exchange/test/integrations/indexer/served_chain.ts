/** A chain in this process whose blocks the node's real route serves, and a day of business on it. */

import { MODULES } from "../../../../modules/index.ts";
import { appOf } from "../../../../test/node/rpc/fake_core.ts";
import { createRpc } from "../../../client/market_rpc.ts";
import { check } from "../../../integrations/indexer/check.ts";
import { TABLES } from "../../../integrations/indexer/database/tables.ts";
import { follow } from "../../../integrations/indexer/follow.ts";
import { writeReport } from "../../../integrations/indexer/reports.ts";
import { BTC, COIN, DOLLAR, op, order, SPOT, USD } from "../../../modules/margin/sim/fixture.ts";
import { recordedFixture } from "../../../scripts/bench/indexer_chain.ts";

const SMALL_LIMITS = { batchRows: 20, snapshotHeights: 7, snapshotRows: 1_000_000 };

export function servedChain(options = {}) {
  const blocks = [];
  const fixture = recordedFixture(options, (block) => blocks.push(block));
  const { genesis, ledger } = fixture;
  const { chainId } = ledger;
  const appWith = (core = {}) => appOf({ genesis, chainId, oldestHeight: 1, blockAt: (height) => blocks[height - 1], ...core });
  function rpcWith(core = {}) {
    const app = appWith(core);
    return createRpc({ baseUrl: "http://node", deadlineMs: 600_000, fetch: async (url, init) => app.request(url, init) });
  }
  const shared = { rpc: rpcWith(), chain: { genesis, chainId, modules: MODULES, switches: {} }, signal: new AbortController().signal };
  return {
    fixture,
    blocks,
    appWith,
    rpcWith,
    /** Up to the last block but one, whose state the last header names. */
    index: (database, more = {}) => follow({ ...shared, database, untilHeight: ledger.height - 1, limits: SMALL_LIMITS, ...more }),
    check: (database, more = {}) => check({ ...shared, database, proveHeader: async (height) => blocks[height - 1].block.header, ...more }),
  };
}

/** Alice buys 100 BTC at 100 with 1,000 dollars. A fifth is liquidated at 93.80, and she is bankrupt at 86. Dave buys spot from Erin. */
export function businessDay() {
  const served = servedChain();
  const { fixture } = served;
  fixture.open("alice", 1_004.5).open("bob", 1_000_000).open("carol", 1_000_000);
  fixture.must(["erin", op("giveToFund", { market: BTC, grains: 5_000 * DOLLAR })]);
  for (const [name, asset] of Object.entries({ dave: USD, erin: COIN }))
    fixture.must([name, { type: "subaccountOpen", subaccount: 0 }, { type: "deposit", subaccount: 0, asset, grains: 500 * DOLLAR }]);
  fixture.trade("dave", "erin", 150, { market: SPOT, price: 10_001 });
  fixture.trade("alice", "bob", 10_000);
  fixture.must(["carol", order("buy", 2_000, 9_380)]);
  fixture.second({ [BTC]: 9_380 });
  fixture.second({ [BTC]: 8_600 });
  fixture.must(["bob", op("collectFees", { asset: USD })]);
  fixture.run([], 60_000);
  fixture.run();
  return served;
}

export const rowsOf = async (database, sql: string, values = []) =>
  (await database.transaction("read", () => database.query(sql, values))).map((row) => Object.values(row).join(" "));

/** All tables but the snapshot. */
export async function dumpOf(database) {
  const dump = {};
  for (const [name, { key, columns }] of Object.entries(TABLES))
    if (name !== "snapshot_parts") dump[name] = await rowsOf(database, `SELECT ${Object.keys(columns)} FROM ${name} ORDER BY ${key}`);
  return dump;
}

export async function reportOf(database, name, choice = {}): Promise<string> {
  const parts = [];
  await writeReport(database, { name, choice, write: async (text) => parts.push(text) });
  return parts.join("");
}
