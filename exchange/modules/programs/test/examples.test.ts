/** The examples, from their listings, called with the text that a user would give. */

import * as fc from "fast-check";
import t from "tap";
import { holds } from "../../../../test/support/property.ts";
import { parseUnits } from "../../../../types/assets/units.ts";
import { exampleCode, LISTINGS } from "../examples/index.ts";
import { decodeResult, encodeArguments, parseMethods } from "../wire/arguments.ts";
import { keepLinesOf } from "../wire/description.ts";
import { accountOf, openProgram } from "./memory_host.ts";

const ASSETS = [
  { id: 0, symbol: "SEAL", decimals: 0 },
  { id: 1, symbol: "USD", decimals: 2 },
];
const [ada, bob, eve, max] = [1, 2, 3, 4].map(accountOf);
const YEAR_MS = 31_536_000_000;
const row = (...values) => new Uint8Array(BigInt64Array.from(values, BigInt).buffer);

/** `send` returns the decoded result, or the message of the failure. */
function open(name, overrides) {
  const fixture = openProgram(exampleCode(name), overrides);
  const methods = parseMethods(new TextDecoder().decode(fixture.call("describe").output));
  const send = (from, method, values = {}, pay = "0 SEAL") => {
    const { input = [], output = [] } = methods.get(method) ?? {};
    const { id, decimals } = ASSETS.find(({ symbol }) => pay.endsWith(symbol));
    const amount = parseUnits(pay.split(" ")[0], decimals);
    const outcome = fixture.call(method, { from, input: encodeArguments(input, values, ASSETS), asset: id, amount, fuel: 150_000 });
    return outcome.ok ? decodeResult(output, outcome.output, ASSETS) : outcome.message;
  };
  return Object.assign(fixture, { methods, send });
}

t.test("VM23: each example describes exactly its methods", async (t) => {
  for (const name of Object.keys(LISTINGS)) {
    const { methods, program } = open(name);
    t.same(new Set(methods.keys()), new Set(program.methods.filter((each) => each !== "describe" && each !== "onTimer")), name);
  }
});

t.test("VM23: keepLinesOf keeps each example's description, and no line that is changed or cut out of another", async (t) => {
  for (const name of Object.keys(LISTINGS)) {
    const description = new TextDecoder().decode(open(name).call("describe").output);
    t.equal(keepLinesOf(exampleCode(name), description), description, name);
  }
  const forged = ["move(shares: u128, to: account)", "withdraw(shares: u64)", "draw(shares: u128)", "totals()"].join("\n");
  t.equal(keepLinesOf(exampleCode("vault"), forged), "totals()");
  t.equal(keepLinesOf(new TextEncoder().encode("\0add(a: u8)\nremove(a: u8)"), "add(a: u8)\nmove(a: u8)"), "add(a: u8)");
});

t.test("vault: shares follow deposits, gains and moves, and a mistake loses nothing", async (t) => {
  const vault = open("vault");
  t.same(vault.send(ada, "init", { asset: "USD" }), {});
  t.same(vault.send(ada, "deposit", {}, "100 USD"), { shares: "10000000000" });
  t.match(vault.send(bob, "deposit", {}, "5 SEAL"), /vault's asset/);
  t.match(vault.send(bob, "deposit", {}, "0 USD"), /at least one share/);
  t.match(vault.send(ada, "withdraw", { shares: "1" }, "1 USD"), /takes no payment/);
  t.match(vault.send(ada, "withdraw", { shares: "1" }), /less than one unit/);
  t.match(vault.send(bob, "withdraw", { shares: "1" }), /all that you have/);
  t.equal(vault.call("withdraw", { input: new Uint8Array(15) }).message, "the input is too short");
  vault.send(ada, "move", { to: ada, shares: "7" });
  vault.send(ada, "move", { to: bob, shares: "2500000000" });
  vault.state.held.set(1, 20_001n);
  t.same(vault.send(eve, "sharesOf", { owner: bob }), { shares: "2500000000", worth: "50 USD" });
  t.same(vault.send(ada, "withdraw", { shares: "7500000000" }), { paid: "150 USD" });
  t.same(vault.send(eve, "totals"), { shares: "2500000000", held: "50.01 USD" });
  t.same([vault.state.paid, vault.state.cells.size], [[{ to: ada, asset: 1, amount: 15_000n }], 2]);
  const wide = open("vault");
  wide.send(ada, "deposit", {}, `${2n ** 100n} SEAL`);
  t.match(wide.send(bob, "deposit", {}, `${2n ** 110n} SEAL`), /too large/);
  t.same(wide.send(ada, "withdraw", { shares: String(2n ** 100n * 1_000_000n) }), { paid: `${2n ** 100n} SEAL` });
});

t.test("vault: a first depositor gains nothing by a donation, and the next loses at most a millionth of it", async (t) => {
  const amounts = fc.nat(20).chain((digits) => fc.bigInt(1n, 10n ** BigInt(digits)));
  const property = fc.property(amounts, amounts, amounts, (first, donation, second) => {
    const vault = open("vault");
    const withdraw = (from, { shares }) => BigInt((shares && vault.send(from, "withdraw", { shares }).paid?.split(" ")[0]) ?? 0);
    const donor = vault.send(eve, "deposit", {}, `${first} SEAL`);
    vault.state.held.set(0, first + donation);
    const victim = vault.send(ada, "deposit", {}, `${second} SEAL`);
    const [gain, loss] = [withdraw(eve, donor) - first - donation, victim.shares === undefined ? 0n : second - withdraw(ada, victim)];
    return gain <= 0n && loss <= 1n + donation / 1_000_000n;
  });
  await holds(t, property, 200);
});

t.test("escrow: each party can move the money only away from itself, and the deadline refunds it", async (t) => {
  const terms = { seller: bob, arbiter: max, deadline: "5000" };
  const cases = [
    [4_999, "release", { [ada]: bob, [max]: bob }],
    [4_999, "refund", { [bob]: ada, [max]: ada }],
    [5_000, "release", { [ada]: bob }],
    [5_000, "refund", { [ada]: ada, [bob]: ada, [eve]: ada, [max]: ada }],
    [5_000, "onTimer", { [ada]: ada, [bob]: ada, [eve]: ada, [max]: ada }],
  ];
  for (const [nowMs, method, payees] of cases) {
    for (const from of [ada, bob, eve, max]) {
      const escrow = open("escrow");
      escrow.send(ada, "init", terms, "12.5 USD");
      escrow.nowMs = nowMs;
      escrow.send(from, method);
      const to = payees[from];
      const { paid, timer, cells } = escrow.state;
      t.strictSame([paid, timer, cells.size], to ? [[{ to, asset: 1, amount: 1_250n }], undefined, 0] : [[], 5_000, 2], method);
      t.match(escrow.send(eve, "status"), to ? { isOpen: "false" } : { isOpen: "true", held: "12.5 USD", buyer: ada, arbiter: max });
      if (to) t.match(escrow.send(ada, "release"), /closed/);
    }
  }
  t.match(open("escrow").send(ada, "init", terms), /pay what/);
  t.match(open("escrow").send(ada, "init", { ...terms, deadline: "1000" }, "1 USD"), /has passed/);
});

function openOption() {
  const feed = { price: 100, isValid: 1 };
  const query = (kind, input) =>
    kind === 1 && new TextDecoder().decode(input) === "BTC/USD" ? row(100 * feed.price, 2, feed.isValid, 0) : undefined;
  const option = open("capped_call", { query });
  const terms = { feed: "BTC/USD", strike: "100", cap: "120", volatility: "0.2", expiry: String(1_000 + YEAR_MS) };
  return Object.assign(option, { feed, terms });
}

t.test("capped call: the premium is that of the spread, and the payoff runs from the strike to the cap", async (t) => {
  for (const [price, payoff] of [
    [90, 0],
    [100, 0],
    [105, 500],
    [120, 2_000],
    [500, 2_000],
  ]) {
    const option = openOption();
    option.send(ada, "init", option.terms, "2000 USD");
    // The two calls are worth 7.9656 and 2.1473.
    t.same(option.send(bob, "quote"), { premium: "581.83 USD" });
    t.match(option.send(bob, "buy", {}, "581.82 USD"), /at least the premium/);
    t.same(option.send(bob, "buy", {}, "600 USD"), { premium: "581.83 USD" });
    t.match(
      [option.send(eve, "buy", {}, "600 USD"), option.send(ada, "cancel"), option.send(bob, "settle")],
      [/not on offer/, /only/, /only/],
    );
    option.nowMs = option.state.timer;
    Object.assign(option.feed, { price, isValid: 0 });
    t.match(option.send(eve, "onTimer"), /no valid index/);
    option.feed.isValid = 1;
    option.send(eve, price === 105 ? "settle" : "onTimer");
    t.match(option.send(eve, "status"), { hasEnded: "true", owedToHolder: `${payoff} USD` });
    for (const from of [eve, bob, ada, bob, ada]) option.send(from, "collect");
    const paidTo = (account) => option.state.paid.reduce((sum, { to, amount }) => (to === account ? sum + Number(amount) : sum), 0);
    t.same([paidTo(bob), paidTo(ada), option.state.held.get(1)], [1_817 + 100 * payoff, 258_183 - 100 * payoff, 0n]);
  }
});

t.test("capped call: bad terms are refused, and an unsold option goes back to its writer", async (t) => {
  const option = openOption();
  const mistakes = [{ feed: "ETH/USD" }, { cap: "100" }, { strike: "0" }, { volatility: "60" }, { expiry: "1000" }];
  for (const each of mistakes) t.type(option.send(ada, "init", { ...option.terms, ...each }, "1 USD"), "string");
  option.send(ada, "init", option.terms, "2000 USD");
  option.nowMs = option.state.timer;
  t.same(option.send(eve, "onTimer"), {});
  t.match([option.send(bob, "buy", {}, "600 USD"), option.send(bob, "cancel")], [/not on offer/, /only the writer/]);
  option.send(ada, "cancel");
  t.same(option.send(ada, "collect"), { paid: "2000 USD" });
});
