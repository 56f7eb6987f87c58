/** The examples and the guest library on the real ledger, beside oracles, markets and margin. */

import t from "tap";
import { parseUnits } from "../../../../types/assets/units.ts";
import { BTC, COIN, idOf, order, USD } from "../../margin/test/margin_fixture.ts";
import { programIdOf } from "../crypto/program_ids.ts";
import { descriptionOf } from "../description.ts";
import { exampleCode } from "../examples/index.ts";
import { mustPrepare } from "../sim/hostile.ts";
import { callOf } from "../sim/operations.ts";
import { decodeResult, encodeArguments, parseMethods } from "../wire/arguments.ts";
import { BUCKET_FUEL } from "../wire/limits.ts";
import { eventsOf, ProgramsFixture } from "./fixture.ts";

const ASSETS = [
  { id: USD, symbol: "USD", decimals: 6 },
  { id: COIN, symbol: "COIN", decimals: 6 },
];

/** Alice deploys the example. `send` returns the result or the code of the failure, and `view` the result. */
function deploy(name, argumentsAt, pay) {
  const [fixture, code] = [new ProgramsFixture(), exampleCode(name)];
  const methods = parseMethods(descriptionOf(mustPrepare(code)));
  const termsOf = (method, values = {}, paid = "0 USD") => ({
    input: encodeArguments(methods.get(method).input, values, ASSETS),
    asset: paid.endsWith("USD") ? USD : COIN,
    amount: parseUnits(paid.split(" ")[0], 6),
    fuel: 500_000,
  });
  fixture.deploy(name, code, termsOf("init", argumentsAt(fixture.timeMs), pay));
  fixture.second();
  fixture.addTwin();
  const resultOf = (method, { output }) => decodeResult(methods.get(method).output, output, ASSETS);
  const send = (sender, method, values, paid) => {
    const outcome = fixture.run([[sender, callOf(name, { method, ...termsOf(method, values, paid) })]]);
    return outcome.codes[0] === "ok" ? resultOf(method, eventsOf(outcome).at(-1)) : outcome.codes[0];
  };
  const view = (method, values) => resultOf(method, fixture.view([], { program: programIdOf(name), method, ...termsOf(method, values) }));
  return { fixture, send, view };
}

t.test("vault: a deposit comes back, with the deposit for its storage slot", async (t) => {
  const { fixture, send, view } = deploy("vault", () => ({ asset: "COIN" }));
  const shares = send("bob", "deposit", {}, "12.5 COIN");
  t.same([view("sharesOf", { owner: idOf("bob") }).worth, fixture.entries("cells").length], ["12.5 COIN", 2]);
  t.equal(send("carol", "withdraw", shares), "trapped");
  t.same([send("bob", "withdraw", shares), fixture.entries("cells").length], [{ paid: "12.5 COIN" }, 1]);
});

t.test("VM7, VM8: a new storage slot costs 16,000 fuel more, and 1,000 first deposits a second fit the bucket", async (t) => {
  const { fixture } = deploy("vault", () => ({ asset: "COIN" }));
  const deposit = (sender) => eventsOf(fixture.must([sender, callOf("vault", { method: "deposit", asset: COIN, amount: 5n })])).at(-1);
  const [, first, second] = ["alice", "bob", "bob"].map((sender) => deposit(sender).fuelUsed);
  t.equal(first - second, 16_000);
  t.ok(1_000 * first < BUCKET_FUEL.calls);
});

t.test("escrow: the arbiter releases it, or else the timer refunds it", async (t) => {
  const open = () => deploy("escrow", (nowMs) => ({ seller: idOf("bob"), arbiter: idOf("carol"), deadline: `${nowMs + 9_000}` }), "7 USD");
  for (const payee of ["bob", "alice"]) {
    const { fixture, send, view } = open();
    const before = fixture.balanceOf(payee);
    if (payee === "bob") send("carol", "release");
    t.equal(view("status").isOpen, String(payee === "alice"));
    fixture.run([], 9_000);
    // The deposits of the two storage slots go back to alice.
    t.same(
      [fixture.balanceOf(payee) - before, view("status").isOpen, fixture.entries("timers")],
      [payee === "bob" ? 7_000_000n : 7_000_140n, "false", []],
    );
  }
});

t.test("capped call: its timer settles it at the oracle's index", async (t) => {
  const termsAt = (nowMs) => ({ feed: "BTC/USD", strike: "98", cap: "108", volatility: "0.6", expiry: `${nowMs + 6_000}` });
  const { fixture, send, view } = deploy("capped_call", termsAt, "1000 COIN");
  t.match(send("bob", "buy", {}, "300 COIN"), { premium: /^200\.0000\d+ COIN$/ });
  for (let second = 0; second < 6; second++) fixture.second({ [BTC]: 10_300 });
  t.match(view("status"), { hasEnded: "true", holder: idOf("bob") });
  t.same(send("bob", "collect"), { paid: "500 COIN" });
  t.match(send("alice", "collect"), { paid: /^700\.0000\d+ COIN$/ });
});

t.test("keeper: its owner trades, the timer tops up the margin while the reserve lasts, and only the owner takes money out", async (t) => {
  const { fixture, send, view } = deploy("keeper", () => ({ asset: "USD", floor: "2", target: "3", intervalMs: "1000" }), "200 USD");
  t.same([send("alice", "addMargin", { amount: "120 USD" }), send("alice", "start")], [{}, {}]);
  fixture.second();
  fixture.open("bob", 10_000).must(["alice", { type: "agentServe", owner: programIdOf("keeper"), subaccount: 0 }]);
  const trader = { trader: idOf("alice"), mayTrade: "true" };
  t.same([send("bob", "setTrader", trader), send("alice", "setTrader", trader)], ["trapped", {}]);
  fixture.trade("alice", "bob", 1_000);
  const dollars = () => Object.values(view("status")).map((text) => Math.round(Number.parseFloat(text)));
  const fall = (price) => [0, 1, 2].map(() => fixture.second({ [BTC]: price }));
  fall(9_900);
  t.same(dollars(), [80, 110, 50]);
  const events = fall(9_720).flatMap(eventsOf);
  t.same([dollars(), events.filter(({ name }) => name === "emitted").length], [[26, 146, 49], 1]);
  fall(9_100);
  t.same(dollars(), [0, 110, 46]);
  for (const method of ["takeMargin", "withdraw"]) t.equal(send("bob", method, { amount: "1 USD" }), "trapped");
  t.equal(send("alice", "takeMargin", { amount: "100 USD" }), "trapped");
  fixture.must(["bob", order("buy", 1_000, 9_100)], ["alice", order("sell", 1_000, 9_100)]);
  t.same(
    [send("alice", "stop"), send("alice", "takeMargin", { amount: "109 USD" }), send("alice", "withdraw", { amount: "109 USD" })],
    [{}, {}, {}],
  );
  t.same([dollars(), fixture.entries("timers")], [[0, 1, 0], []]);
});
