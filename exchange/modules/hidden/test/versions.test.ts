/** The two versions of the module, and the revision's rule for calls. The model checks every block too. */

import t from "tap";
import { createModuleCheck } from "../../../../client/modules/activation.ts";
import { declarationHashOf, plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { decoded, implement } from "../../../../ledger/modules/interface.ts";
import { OPERATIONS_AT } from "../../../../ledger/transactions/transaction_bytes.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { OPERATION_BYTES } from "../../../../types/transactions/transaction.ts";
import { DOLLAR, SPOT, slotsOf } from "../../margin/sim/fixture.ts";
import { hidden, hiddenV1 } from "../api.ts";
import { slotsOfAction } from "../sim/actions.ts";
import { AUCTION_POOL, COLLECT_MS, HiddenFixture, MARGIN_POOL, NAMES, PARAMETERS, WITH_MIDPOINT } from "../sim/fixture.ts";
import { query } from "../sim/views.ts";

t.test("HO26: version 2 only appends, and its client takes a chain with version 1, but not the reverse", async (t) => {
  const [first, second] = [hiddenV1, hidden].map(({ bytes }) => JSON.parse(new TextDecoder().decode(bytes)).slice(5));
  second[1].find(([name]) => name === "live")[2].length = 1;
  t.same(
    second.map((section, index) => section.slice(0, first[index].length)),
    first,
  );
  const check = async (api, active) => {
    const value = { modules: [{ ...active, declarationHash: declarationHashOf(active) }], plan: null };
    return (await createModuleCheck()({ call: async () => ({ ok: true, value }) }, [api], undefined))?.reason;
  };
  t.same([await check(hidden, hiddenV1), await check(hiddenV1, hidden)], [undefined, "otherDeclaration"]);
  t.throws(() => new HiddenFixture({ version: 1, parameters: WITH_MIDPOINT }), /a feed needs version 2/);
});

t.test("HO26: an upgrade keeps an auction that is being opened and a pool that is held, and all money leaves", async (t) => {
  const fixture = new HiddenFixture({ version: 1, revision: 1 });
  const names = NAMES.slice(0, 4);
  const all = (pool, act) => fixture.run(names.map((name, index) => [name, slotsOfAction(act(fixture.owner(name, pool), index))]));
  for (const pool of [AUCTION_POOL, MARGIN_POOL]) all(pool, (owner) => ["deposit", owner.deposit("cash", 50 * DOLLAR)]);
  all(AUCTION_POOL, (owner) => ["deposit", owner.deposit("size", 100_000)]);
  all(AUCTION_POOL, (owner, index) => [
    "order",
    owner.order(Array.from({ length: 16 }, (_, level) => (level === 4 + 7 * (index % 2) ? 5 : 0))),
  ]);
  fixture.send("bob", ["deal", fixture.owner("bob", MARGIN_POOL).deal(fixture.owner("alice", MARGIN_POOL), { lots: 100, rate: 10 })]);
  fixture.run([], { afterMs: COLLECT_MS });
  fixture.second(7_000);
  t.equal(fixture.send("venue", ["openMidpoint", { market: SPOT, lots: 1, feePpm: 0, collectMs: 1_000, feed: 2 }]), "unknownOperation");
  fixture.upgrade(plannedModuleOf(hidden, { ...PARAMETERS, pools: `${SPOT}:1:0:1000:2` }));
  fixture.chain.addTwin();
  for (let second = 0; second < 8; second++) {
    fixture.open();
    fixture.second();
  }
  t.has(query(fixture.ledger, "resultsOf", { pool: AUCTION_POOL }).results[0], { outcome: "settled", volume: 10 });
  t.has(fixture.pool(3), { isLive: true, hasIndex: true });
  t.equal(Math.round(Number(fixture.owner("alice", MARGIN_POOL).held.cash.amount) / DOLLAR), 19, "HO36 applies to the old pool");
  for (const [pool, asset] of [
    [AUCTION_POOL, "size"],
    [AUCTION_POOL, "cash"],
    [MARGIN_POOL, "cash"],
  ]) {
    all(pool, (owner) => ["withdraw", owner.withdraw(asset, Number(owner.held[asset].amount))]);
    t.equal(fixture.pool(pool)[`${asset}Held`], 0);
  }
});

t.test("HO27: from revision 1 on a call cannot deposit, since it could not withdraw", async (t) => {
  const api = defineModule({ id: 99, name: "caller", version: 1, operations: { call: {} } });
  function depositInCall(options) {
    let code = -1;
    const call = ({ remote, sender }) => {
      code = remote.call({ sender: sender.id, nonce: 0, slots }).code;
      return "ok";
    };
    const caller = implement(api, (context) => ({ operations: { call: decoded(context, "call", () => call(context)) } }));
    const fixture = new HiddenFixture({ ...options, others: [{ state: { ...caller, actsForPeers: true }, parameters: {} }] });
    const operations = slotsOfAction(["deposit", fixture.owner("alice", AUCTION_POOL).deposit("cash", 5)]);
    const slots = fixture.chain.bytesOf(["alice", operations]).subarray(OPERATIONS_AT, OPERATIONS_AT + operations.length * OPERATION_BYTES);
    fixture.run([["alice", slotsOf(api, "call", {})]]);
    return [code, fixture.pool(AUCTION_POOL).cashHeld];
  }
  t.same(depositInCall({ version: 1, revision: 0 }), [0, 5]);
  t.same(depositInCall({ version: 1, revision: 1 }), [hidden.errors.badSignature.code, 0]);
  t.same(depositInCall({ revision: 1 }), [hidden.errors.needsKey.code, 0]);
});
