/** Which cancels the ledger gives priority to. Each case is also executed, since priority promises an effect. */

import t from "tap";
import { ALICE, BOB, CAROL, transfer } from "../../../../test/ledger/ledger_fixture.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { OPERATION_FLAG_LINKED } from "../../../../types/transactions/transaction.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { describe, MARKET, MarketFixture } from "./market_fixture.ts";

const own = { subaccount: 0, market: MARKET };
const cancel = (id, change = {}) => ({ type: "cancel", ...own, id, openSize: 0, ...change });
const cancelAll = (change = {}) => ({ type: "cancelAll", ...own, sides: "both", ...change });
const raw = (operation, change) => ({ ...encodeMarketOperation(operation), ...change });

function opened() {
  const fixture = new MarketFixture().open();
  const place = (id) => ({ type: "place", ...own, side: "buy", mode: "limit", price: 100, size: 50, tillMs: 0, id });
  fixture.mustRun({
    open: [
      [ALICE, place(1), place(2)],
      [CAROL, { type: "agentServe", subaccount: 0, owner: ALICE }],
    ],
  });
  fixture.mustRun({ open: [[ALICE, { type: "agentSet", ...own, key: CAROL, rights: "cancel", tillMs: 0 }]] });
  return fixture;
}

const CASES = [
  ["an open order", true, [ALICE, cancel(1)]],
  ["two open orders", true, [ALICE, cancel(1), cancel(2, { openSize: 50 })]],
  ["by an agent", true, [CAROL, cancel(1)]],
  ["all of a market", true, [ALICE, cancelAll()]],
  ["all buys anywhere", true, [ALICE, cancelAll({ market: ALL_MARKETS, sides: "buy" })]],
  ["all of an empty side", false, [ALICE, cancelAll({ sides: "sell" })]],
  ["all of an unknown market", false, [ALICE, cancelAll({ market: 9 })]],
  ["beyond an agent's market", false, [CAROL, cancelAll({ market: ALL_MARKETS })]],
  ["no such order", false, [ALICE, cancel(3)]],
  ["another's order", false, [BOB, cancel(1)]],
  ["another size", false, [ALICE, cancel(1, { openSize: 49 })]],
  ["a reserved field", false, [ALICE, raw(cancel(1), { amount: 1n })]],
  ["one order twice", false, [ALICE, cancel(1), cancel(1)]],
  ["beside a useless cancel", false, [ALICE, cancel(1), cancel(3)]],
  ["beside a transfer", false, [ALICE, cancel(1), transfer(BOB, 1n)]],
  ["linked", false, [ALICE, raw(cancel(1), { flags: OPERATION_FLAG_LINKED }), cancel(2)]],
];

t.test("MK20: a transaction has priority only if each operation would end an open order, and asking changes nothing", async (t) => {
  for (const [name, isPriority, plan] of CASES) {
    const fixture = opened();
    const twin = fixture.twin();
    const block = fixture.block({ open: [plan] });
    const [{ bytes }] = block.transactions;
    const ask = () => fixture.ledger.plain.priorityClaims(bytes, 0, bytes.length);
    t.equal(ask()?.length, isPriority ? plan.length - 1 : undefined, name);
    const result = fixture.ledger.execute(block);
    t.equal(result.stateRoot, twin.execute(block).stateRoot);
    t.equal(ask(), undefined);
    if (isPriority)
      t.ok(
        describe(result)
          .codes.flat()
          .every((code) => code === "ok") && describe(result).events.length > 0,
        name,
      );
  }
});

t.test("MK20: owner and agent name one key for an order, and no bytes make the ledger throw", async (t) => {
  const fixture = opened();
  const ask = (bytes) => fixture.ledger.plain.priorityClaims(bytes, 0, bytes.length);
  const all = fixture
    .block({
      open: [
        [ALICE, cancel(1)],
        [CAROL, cancel(1)],
        [ALICE, cancel(2)],
      ],
    })
    .transactions.map(({ bytes }) => bytes);
  const [owner, agent, other] = all.map((bytes) => ask(bytes)[0].key);
  t.equal(owner, agent);
  t.not(owner, other);
  const [bytes] = all;
  t.notOk(Array.from(bytes, (_, length) => ask(bytes.subarray(0, length))).some(Boolean));
  t.doesNotThrow(() => Array.from(bytes, (_, at) => ask(bytes.with(at, 255))));
});
