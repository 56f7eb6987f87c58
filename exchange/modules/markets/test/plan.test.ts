/** An upgrade plan activates the markets on a running chain. The test runs the same blocks on a chain that gets them from its configuration. */

import t from "tap";
import { sha256 } from "../../../../crypto/hashes.ts";
import { declarationHashOf } from "../../../../crypto/table_proof.ts";
import { listRoot, recordRoot } from "../../../../ledger/proofs/state_root.ts";
import { ALICE, BOB } from "../../../../test/ledger/ledger_fixture.ts";
import { ModuleFixture } from "../../../../test/ledger/modules/module_fixture.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { marketParametersCodec } from "../../../../types/genesis.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import type { MarketParameters } from "../../../../types/markets/parameters.ts";
import { STATE_FIELDS } from "../../../../types/markets/root_limits.ts";
import type { PlannedModule } from "../../../../types/modules/upgrade_plan.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { MARKET_FIELDS, SUBACCOUNTS_DEPTH, type SubaccountProof } from "../../../types/markets/market_proof.ts";
import { markets } from "../api.ts";
import { frozenMarketsOf, marketsOf } from "../state/index.ts";
import { CASH, COIN, GRAINS, marketGenesis, OPENING, order, PARAMETERS, VENUE } from "./market_fixture.ts";

const { assets, balances } = marketGenesis(null);
const genesis = { assets, balances };
/** `ModuleFixture.upgrade` activates a plan at this height on a new chain. */
const FROM_HEIGHT = 3;

const planned = (parameters: MarketParameters): PlannedModule => ({
  id: markets.id,
  version: markets.version,
  declaration: declarationHashOf(markets),
  parameters: marketParametersCodec.encode(parameters),
});

const FUNDING: readonly MarketOperation[] = [
  { type: "subaccountOpen", subaccount: 0 },
  ...[COIN, CASH].map((asset) => ({ type: "deposit", subaccount: 0, asset, grains: GRAINS }) as const),
];

const TRADING: readonly (readonly [AccountId, readonly MarketOperation[]])[] = [
  [VENUE, OPENING],
  [ALICE, FUNDING],
  [BOB, FUNDING],
  [ALICE, [order(1, "sell", 100, 20)]],
  [BOB, [order(1, "buy", 100, 10)]],
];

const hashPair = (left: Uint8Array, right: Uint8Array): Uint8Array => sha256(concatBytes([left, right]));

function climb(node: Uint8Array, index: number, siblings: readonly Uint8Array[]): Uint8Array {
  return siblings.reduce((below, sibling, level) => ((index >>> level) & 1 ? hashPair(sibling, below) : hashPair(below, sibling)), node);
}

/** The state root that a proof reaches, by the released depths and indices. */
function rootOf({ subaccount, subaccountCount: count, subaccountsSiblings }: SubaccountProof): string {
  const records = climb(recordRoot(subaccount.record, hashPair), subaccount.slot, subaccount.siblings);
  const table = listRoot(records, { fromDepth: SUBACCOUNTS_DEPTH, depth: SUBACCOUNTS_DEPTH, count }, hashPair);
  return toHex(climb(table, 8 * STATE_FIELDS.markets + MARKET_FIELDS.subaccounts, subaccountsSiblings));
}

t.test("UP9 X8: markets from a plan have the events, tables and proofs of markets from the configuration", async (t) => {
  const byPlan = new ModuleFixture({ revision: 0, genesis });
  const bySwitch = new ModuleFixture({
    revision: 0,
    genesis,
    ledger: { switches: { markets: { fromHeight: FROM_HEIGHT, parameters: PARAMETERS } } },
  });
  t.equal(marketsOf(byPlan.ledger), undefined);
  t.equal(byPlan.upgrade(planned(PARAMETERS)), true);
  bySwitch.advanceTo(FROM_HEIGHT);
  t.equal(byPlan.ledger.height, FROM_HEIGHT);
  for (const [sender, operations] of TRADING) {
    for (const fixture of [byPlan, bySwitch]) t.equal(fixture.resultOf(operations.map(encodeMarketOperation), sender), "ok");
    t.same(byPlan.result?.events?.bytes, bySwitch.result?.events?.bytes);
  }
  t.match(decodeMarketEvents(byPlan.result?.events?.bytes), [{ type: "fill", price: 100, size: 10 }]);
  const [proof, expected] = [byPlan, bySwitch].map(
    ({ ledger }) => frozenMarketsOf(ledger.query("frozenState"))?.proveSubaccount({ owner: BOB, number: 0 }) as SubaccountProof,
  ) as [SubaccountProof, SubaccountProof];
  t.same([proof.subaccount, proof.holdings], [expected.subaccount, expected.holdings]);
  t.same(proof.subaccountsSiblings.slice(0, 3), expected.subaccountsSiblings.slice(0, 3), "the other tables of the markets");
  t.same([rootOf(proof), rootOf(expected)], [byPlan.ledger.root, bySwitch.ledger.root]);

  const twin = byPlan.twin();
  const block = byPlan.block([byPlan.transaction([encodeMarketOperation(order(2, "buy", 100, 10))], BOB)]);
  const result = twin.execute(block);
  t.match(decodeMarketEvents(result.events?.bytes), [{ type: "fill", size: 10 }], "a node without the configuration restores the book");
  t.equal(result.stateRoot, byPlan.ledger.execute(block).stateRoot);
});

t.test("UP9: a plan with parameters that genesis would refuse, or on a chain that has markets, is dropped", async (t) => {
  const without = new ModuleFixture({ revision: 0, genesis });
  t.equal(without.upgrade(planned({ ...PARAMETERS, bandPpm: 0 })), false);
  t.equal(without.upgrade({ ...planned(PARAMETERS), parameters: Uint8Array.of(1, 2, 3) }), false);
  t.equal(marketsOf(without.ledger), undefined);
  const having = new ModuleFixture({ revision: 0, genesis: { ...genesis, markets: PARAMETERS } });
  t.equal(having.upgrade(planned({ ...PARAMETERS, bandPpm: 5 })), false);
  t.same(marketsOf(having.ledger)?.parameters, PARAMETERS);
});
