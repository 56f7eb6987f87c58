/** The audit of modules' accounts and of applications' invariants, on test chains. */

import t from "tap";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { linked, openAccount, transfer } from "../../../client/operations.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { createLedger } from "../../../ledger/ledger.ts";
import { applicationState, defineApplication } from "../../../ledger/modules/application.ts";
import { rowsOf } from "../../../ledger/modules/funds.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { openModuleChain, openTestChain } from "../../../ledger/modules/test_chain.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { moduleAccountOf } from "../../../types/modules/table_layout.ts";
import { LATEST_RULES } from "../../../types/protocol_rules.ts";
import { t as field } from "../../../types/schema/index.ts";

const api = defineModule({
  id: 200,
  name: "safe",
  version: 1,
  tables: { boxes: { key: { box: field.u32 }, value: { amount: field.u128 } } },
  operations: { act: { box: field.u32, takes: field.u128, pays: field.u128, owes: field.u128 } },
});

/** `act` moves and books whatever it is told. */
function openSafe(funds = ({ tables }) => ({ liabilities: () => rowsOf(tables.boxes) })) {
  const state = implement(api, (context) => ({
    funds: funds(context),
    operations: {
      act: decoded(context, "act", ({ box, takes, pays, owes }) => {
        context.bank.take({ amount: takes });
        context.bank.pay({ to: context.sender.id, amount: pays });
        context.tables.boxes.put({ box }, { amount: owes });
        return "ok";
      }),
    },
  }));
  const chain = openModuleChain([{ state }]);
  const slots = (input) => slotsOf(api, "act", { box: 0, takes: 0n, pays: 0n, owes: 0n, ...input });
  const giving = (amount) => transfer({ to: moduleAccountOf(api.id), asset: 1, amount });
  chain.send("ann", [openAccount({ account: moduleAccountOf(api.id), asset: 1 })]);
  return { chain, slots, giving, act: (input) => chain.send("ann", slots(input)) };
}

t.test("MK51: money that is taken and not booked, or paid and still booked, is found, and a gift hides neither", async (t) => {
  const { chain, act, slots, giving } = openSafe();
  t.same([act({ takes: 10n, owes: 10n }), chain.send("bob", [giving(100n)]), act({ pays: 4n, owes: 6n })], ["ok", "ok", "ok"]);
  t.throws(() => act({ pays: 1n, owes: 6n }), {
    message: /safe holds 105 of asset 1, and its liabilities are 6: it has paid or promised 1 more/,
  });
  t.throws(() => act({ takes: 3n, owes: 6n }), { message: /it keeps 3 that its tables owe to nobody/ });
  t.throws(() => chain.send("ann", [giving(50n), ...slots({ takes: 2n, owes: 6n })]), { message: /it keeps 2 / });
});

t.test("MK51, MK5: a taking that is rolled back does not count", async (t) => {
  const { chain, slots, giving } = openSafe();
  const failing = linked([...slots({ takes: 9n, owes: 9n }), giving(10n ** 9n)]);
  t.equal(chain.send("ann", [giving(1n), ...failing]), "ok");
  t.equal(chain.tables.boxes.count, 0);
});

t.test("MK50: a module without funds may keep nothing, and one that keeps fees may not pay them out", async (t) => {
  t.throws(() => openSafe(() => undefined).act({ takes: 1n }), { message: /it keeps 1 / });
  const { act } = openSafe(() => ({ liabilities: () => [], keepsFees: true }));
  t.equal(act({ takes: 5n }), "ok");
  t.throws(() => act({ pays: 1n }), { message: /paid or promised 1 more/ });
});

t.test("MK51: a module with many liabilities is checked less often, and a skipped block's fault is still found", async (t) => {
  const { chain, act, slots } = openSafe();
  chain.send("ann", Array.from({ length: 64 }, (_, box) => slots({ box, takes: 1n, owes: 1n })).flat());
  t.equal(act({ takes: 1n, owes: 1n }), "ok");
  t.throws(() => chain.advance(1), { message: /it keeps 1 / });
});

const counter = (more) =>
  defineApplication({
    name: "counter",
    tables: { counts: { key: {}, value: { count: field.u32 } } },
    operations: { set: { count: field.u32 } },
    execute: {
      set({ count }, { tables, bank }) {
        bank.take({ amount: 1n });
        tables.counts.put({}, { count });
        return "ok";
      },
    },
    ...more,
  });

t.test("MK51: an application's invariant fails with its name, whatever it returns or throws", async (t) => {
  const cases = [
    [() => false, /At height 2, the invariant counter\.isSmall does not hold: it returned false, not true/],
    [() => "it is 7", /does not hold: it is 7$/],
    [() => undefined, /it returned undefined, not true/],
    [({ tables }) => tables.counts.delete({}), /it threw TypeError: .*cannot change the state/],
  ];
  for (const [fail, message] of cases) {
    const isSmall = (context) => (context.tables.counts.get({})?.count ?? 0) < 7 || fail(context);
    const chain = openTestChain(counter({ invariants: { isSmall } }));
    t.equal(chain.as("ann").set({ count: 6 }), "ok");
    t.throws(() => chain.as("ann").set({ count: 7 }), { message });
  }
  t.throws(
    () =>
      openTestChain(counter({ liabilities: () => [] }))
        .as("ann")
        .set({ count: 1 }),
    { message: /counter holds 1 of asset 1/ },
  );
  t.throws(() => counter({ invariants: { isSmall: true } }), { message: /invariants\.isSmall: expected a function/ });
  t.throws(() => counter({ invariants: () => true }), { message: /invariants: expected an object/ });
});

t.test("MK51: invariants are not in the declaration, and a ledger without an audit never calls them", async (t) => {
  let calls = 0;
  const checked = counter({ invariants: { counts: () => ++calls > 0 }, liabilities: () => [{ amount: BigInt(++calls * 0) }] });
  t.same(checked.bytes, counter({}).bytes);
  const modules = [applicationState(checked, checked.handlers)];
  const chain = openModuleChain([{ state: modules[0] }], { revision: 0 });
  const ledger = createLedger({ genesis: chain.genesis, chainId: chainIdOf(chain.genesis), modules });
  ledger.execute({ height: 1, timeMs: chain.timeMs + 1, rules: LATEST_RULES, transactions: [], opened: [] });
  t.equal(calls, 0);
  chain.advance(1);
  t.same([calls, chain.ledger.root], [2, ledger.root]);
});
