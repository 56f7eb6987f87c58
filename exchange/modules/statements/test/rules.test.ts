/** Watched accounts on the real ledger. After every block the model checks it, and a twin that was restored from a snapshot before that
 *  block must reach the same root. */

import { strict as assert } from "node:assert";
import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { closeAccount, closeAsset, linked, openAccount, pend, post, registerAsset, transfer } from "../../../../client/operations.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { accountAt, openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { ANYBODY, namespaces } from "../../../../modules/namespaces/api.ts";
import { state as namespacesState } from "../../../../modules/namespaces/state/index.ts";
import { state as revisionState } from "../../../../modules/revision/state/index.ts";
import { admitAsset, deposit, openSubaccount, withdraw } from "../../../client/market_operations.ts";
import { state as markets } from "../../markets/state/index.ts";
import { statements } from "../api.ts";
import { createTestOracle } from "../sim/test_oracle.ts";
import { state } from "../state/index.ts";

const [FEE, USD] = [1, 2];
const [ANN, BOB] = [accountAt(0), accountAt(1)];
const OTHERS = [{ state: markets }, { state: namespacesState, parameters: { deposit: 30n } }];
const own = (name, asset = FEE) => slotsOf(statements, name, { asset });
const pay = (to, amount, reference = 0, asset = FEE) => transfer({ to, asset, amount, reference });

function open() {
  const modules = [...OTHERS, { state, parameters: { watchDeposit: 7n } }];
  const chain = openModuleChain(modules);
  const { ledger, genesis } = chain;
  for (const name of ["ann", "bob"]) chain.account(name);
  const twin = createLedger({ genesis, chainId: ledger.chainId, modules: [revisionState, ...modules.map((each) => each.state)] });
  const [testOracle, execute] = [createTestOracle({ ledger }), ledger.execute];
  ledger.execute = (block) => {
    if (ledger.height > 0) assert.ok(twin.restore(ledger.snapshot()));
    const result = execute(block);
    twin.execute(block);
    assert.equal(twin.root, ledger.root);
    assert.equal(testOracle.follow(block, result), undefined);
    return result;
  };
  const moved = () =>
    chain.events.flatMap(({ name, fields: { kind, isCredit, amount, reference } }) =>
      name === "moved" ? [`${kind} ${isCredit ? "" : "-"}${amount} #${reference}`] : [],
    );
  return { chain, moved };
}

t.test("BR14, MK27: transfers, posted transfers, the markets and other modules all leave events", async (t) => {
  const { chain, moved } = open();
  chain.send("ann", [pend({ to: BOB, asset: FEE, amount: 50n, timeToLiveMs: 0 }), admitAsset({ asset: FEE, grainDigits: 0, unit: 1 })]);
  t.equal(chain.as("ann").watch({ asset: FEE }), "ok");
  chain.send("bob", [pay(ANN, 5n, 2 ** 53 - 1)]);
  t.same(moved(), [`transfer 5 #${2 ** 53 - 1}`]);
  chain.send("ann", [pay(BOB, 6n, 9), ...slotsOf(namespaces, "open", { name: "log", writer: ANYBODY })]);
  t.same(moved(), ["transfer -6 #9", "other -30 #0"]);
  chain.send("ann", [openSubaccount(), deposit({ asset: FEE, grains: 100 }), withdraw({ asset: FEE, grains: 40 })]);
  t.same(moved().slice(-2), ["other -100 #0", "other 40 #0"]);
  chain.send("ann", [post({ payer: ANN, nonce: 0, index: 0, amount: 20n })]);
  t.same(moved(), ["posted -20 #0"]);
  chain.send("ann", [pay(BOB, 1n, 1), ...linked([pay(BOB, 2n, 2), pay(BOB, 2n ** 100n)])]);
  t.same(moved(), ["transfer -1 #1"], "what is rolled back leaves none");
});

t.test("BR18: watching begins at once, ends with its block, and returns the deposit", async (t) => {
  const { chain, moved } = open();
  t.same([chain.as("ann").watch({ asset: USD }), chain.as("ann").unwatch({ asset: FEE })], ["accountNotOpen", "notWatched"]);
  chain.send("ann", linked([...own("watch"), pay(BOB, 2n ** 100n)]));
  chain.send("ann", [pay(BOB, 1n), ...own("watch"), pay(BOB, 2n)]);
  t.same([moved(), chain.balanceOf("ann")], [["transfer -2 #0"], 1_000_000n - 10n]);
  t.equal(chain.as("ann").watch({ asset: FEE }), "alreadyWatched");
  chain.send("ann", [...own("unwatch"), ...own("unwatch"), ...own("watch"), pay(BOB, 3n)]);
  t.same([moved(), chain.balanceOf("ann")], [["other 7 #0", "transfer -3 #0"], 1_000_000n - 6n]);
  chain.send("ann", [pay(BOB, 4n)]);
  t.same([moved(), chain.queries.status({}).count], [[], 0]);
});

t.test("BR18: neither a watched account nor its asset can be closed", async (t) => {
  const { chain } = open();
  chain.send("ann", [registerAsset({ asset: USD, decimals: 2 }), openAccount({ account: BOB, asset: USD }), ...own("watch", USD)]);
  chain.as("bob").watch({ asset: USD });
  const close = [closeAccount({ asset: USD, to: ANN })];
  t.equal(chain.send("bob", close), "vetoed");
  chain.as("bob").unwatch({ asset: USD });
  t.same([chain.send("bob", close), chain.send("ann", [closeAsset({ asset: USD })])], ["ok", "vetoed"]);
});

t.test("MK27: without the module a transfer takes no reference", async (t) => {
  const chain = openModuleChain(OTHERS);
  t.same([chain.send("ann", [pay(BOB, 1n, 1)]), chain.send("ann", [pay(BOB, 1n)])], ["reservedField", "ok"]);
});
