/** How a program's money comes back from another shard and from settlement, before and from revision 1. The shards' model follows. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { revisionModuleOf } from "../../../../modules/revision/api.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { encodePayload } from "../../../../types/modules/layout.ts";
import { operationToSsz, operationType } from "../../../../types/transactions/transaction.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { COIN, DOLLAR, idOf, order, SPOT, USD } from "../../margin/test/margin_fixture.ts";
import { settlement } from "../../settlement/api.ts";
import { state as settlementState } from "../../settlement/state/index.ts";
import { shards } from "../../shards/api.ts";
import { createTestOracle } from "../../shards/sim/test_oracle.ts";
import { state as shardsState } from "../../shards/state/index.ts";
import { programs } from "../api.ts";
import { steps } from "../sim/script.ts";
import { ID, ProgramsFixture, scripted } from "./fixture.ts";

const NOT_OPENED = programs.errors.notOpened.code;
const GRAINS = 50 * DOLLAR;
const market = (operation) => steps.operate(0, operationType.serialize(operationToSsz(encodeMarketOperation(operation))));
const long = (api, name, input) => steps.operate(256 * api.id + api.operations[name].number, encodePayload(api.operations[name], input));
const fetching = (grains, route = { from: 1, to: 0 }) =>
  long(shards, "transfer", { subaccount: 0, toSubaccount: 0, asset: USD, grains, ...route });

/** The program and bob each have GRAINS in a subaccount, and a bid in the spot market. */
function openFixture() {
  const beside = [
    { state: settlementState, parameters: { offerDeposit: 0n, noticeSeconds: 1, allowsShortNotice: true } },
    { state: shardsState, parameters: { count: 2, planner: idOf("venue"), noticeMs: 1, gapMs: 0 } },
    { state: revisionStateOf(1) },
  ];
  const fixture = new ProgramsFixture({ revision: 0, beside });
  const { ledger } = fixture;
  const [testOracle, execute] = [createTestOracle({ ledger }), ledger.execute];
  ledger.execute = (block) => {
    const result = execute(block);
    const error = testOracle.follow(block, result);
    if (error !== undefined) throw new Error(error);
    return result;
  };
  fixture.addTwin();
  const opening = [
    { type: "subaccountOpen", subaccount: 0 },
    { type: "deposit", subaccount: 0, asset: USD, grains: GRAINS },
    order("buy", 10, 10_000, { market: SPOT }),
  ];
  fixture.play("bob", opening.map(market), { asset: USD, amount: BigInt(2 * GRAINS) });
  fixture.must(["bob", ...opening]);
  const markets = () => ledger.service("markets");
  return Object.assign(fixture, {
    revise: () => fixture.upgrade(plannedModuleOf(revisionModuleOf(1))),
    move(to) {
      fixture.must(["venue", slotsOf(shards, "move", { market: SPOT, to })]);
      return fixture.run();
    },
    ordersOf: (owner) => markets().openOrders({ owner, number: 0 }).length,
    /** On the hub and on shard 1. */
    dollars: () =>
      [0, 1].map((shard) => {
        const held = markets()
          .sharding.holdingsOf({ owner: ID, number: 0 })
          .find((each) => each.shard === shard && each.asset === USD);
        return (held?.free ?? 0) + (held?.reserved ?? 0);
      }),
  });
}

t.test("SH15: from revision 1 a program's orders end when their market leaves the hub, and others' move", async (t) => {
  const fixture = openFixture();
  fixture.revise();
  const { marketEvents } = fixture.move(1);
  t.match(marketEvents, [{ type: "gone", why: "marketClosed" }]);
  t.same([fixture.ordersOf(ID), fixture.ordersOf(idOf("bob")), fixture.dollars()], [0, 1, [GRAINS, 0]]);
});

t.test("SH15, VM11: money that revision 0 has stranded returns by a call, as far as it is free", async (t) => {
  const fixture = openFixture();
  fixture.move(1);
  const [, away] = fixture.dollars();
  t.same([fixture.ordersOf(ID), away > 0], [1, true]);
  t.match(fixture.play("bob", [fetching(1)]), [{ code: NOT_OPENED }]);
  fixture.revise();
  t.match(fixture.play("bob", [fetching(away), fetching(1, { from: 0, to: 1 })]), [{ code: 0 }, { code: NOT_OPENED }]);
  t.same(fixture.dollars(), [GRAINS - away, away], "the order still reserves it");
  fixture.play("bob", [market({ type: "cancelAll", subaccount: 0, market: ALL_MARKETS, sides: "both" })]);
  t.equal(fixture.send("bob", scripted([fetching(5), steps.abort()])), "trapped");
  t.same(fixture.dollars(), [GRAINS - away, away], "a trap takes the transfer back");
  fixture.play("bob", [fetching(5)]);
  t.same(fixture.dollars(), [GRAINS - away + 5, away - 5]);
  fixture.play("bob", [fetching(2 ** 50)]);
  t.same(fixture.dollars(), [GRAINS, 0]);
});

t.test("VM11, X116: from revision 1 a program can run settlement.collect", async (t) => {
  const fixture = openFixture();
  const collecting = [long(settlement, "collect", { asset: COIN })];
  t.match(fixture.play("bob", collecting), [{ code: NOT_OPENED }]);
  fixture.revise();
  t.match(fixture.play("bob", collecting), [{ code: settlement.errors.nothingOwed.code }]);
});
