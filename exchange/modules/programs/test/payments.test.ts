/** VM25: money reaches only a method that asks for it. */

import t from "tap";
import { closeAccount, openAccount, pend, reserve, transfer } from "../../../../client/operations.ts";
import { changesOf, LATEST_REVISION } from "../../../../types/revisions.ts";
import { describeCode } from "../../../../types/transactions/result_codes.ts";
import { openPair, VOUCHER } from "../../bridges/test/fixture.ts";
import { USD } from "../../margin/test/margin_fixture.ts";
import { programIdOf } from "../crypto/program_ids.ts";
import { exampleCode } from "../examples/index.ts";
import { callOf, creationOf, installOf, uploadsOf } from "../sim/operations.ts";
import { steps } from "../sim/script.ts";
import { state } from "../state/index.ts";
import { assemble } from "../vm/assembler.ts";
import { prepare } from "../vm/prepare.ts";
import { ID, PARAMETERS, ProgramsFixture } from "./fixture.ts";

const CODE = assemble(`import payment; table 0 asks
func asks; i32.const 0; call payment; drop; end_func
func circle; call circle; end_func
func direct export; i32.const 0; call payment; drop; end_func
func helped export; call asks; end_func
func indirect export; i32.const 0; call_indirect; end_func
func endless export; call circle; end_func
func plain export; end_func
func init export; end_func`);

t.test("VM25: a method is payable if a path of calls leads to `payment`", async (t) => {
  t.same(prepare(CODE).program.payable, ["direct", "helped", "indirect"]);
});

for (const revision of [4, LATEST_REVISION]) {
  t.test(`VM25: revision ${revision}: what becomes of a payment that no method has asked for`, async (t) => {
    const fixture = new ProgramsFixture({ revision });
    fixture.deploy("jar", CODE);
    const payment = { asset: USD, amount: 500n };
    const calls = ["helped", "plain"].map((method) => callOf("jar", { method, ...payment }));
    fixture.run([["bob", transfer({ to: programIdOf("jar"), asset: USD, amount: 7n })]], 1_000);
    for (const slots of [...calls, creationOf("second", CODE, payment)]) fixture.run([["alice", slots]], 1_000);
    t.same(
      ["jar", "second"].map((name) => fixture.balanceOf(programIdOf(name)) ?? 0n),
      changesOf(revision).paymentsAskedFor ? [500n, 0n] : [1_007n, 500n],
    );
  });
}

const SPENDER = assemble("import transfer\nfunc plain export; end_func");

t.test("VM25: of the examples, only those that read their balance can use a transfer", async (t) => {
  const using = ["escrow", "vault", "capped_call", "keeper"].filter((name) => prepare(exampleCode(name)).program.usesTransfers);
  t.same(using, ["vault", "keeper"]);
});

for (const revision of [4, LATEST_REVISION]) {
  const refused = revision === 4 ? "ok" : "payeeNotFound";

  t.test(`VM25: revision ${revision}: a transfer reaches only code that uses it, from its deployer or a program`, async (t) => {
    const fixture = new ProgramsFixture({ revision });
    fixture.deploy("spender", SPENDER);
    fixture.deploy("vault", exampleCode("vault"));
    fixture.addTwin();
    const [spender, vault] = ["spender", "vault"].map(programIdOf);
    const resultsFrom = (sender, to) =>
      [transfer, pend, reserve].map((operation) => fixture.send(sender, [operation({ to, asset: USD, amount: 7n, timeToLiveMs: 9_000 })]));
    t.same(resultsFrom("bob", spender), Array(3).fill(refused));
    t.same(resultsFrom("alice", spender), Array(3).fill(refused), "the deployer");
    t.same(resultsFrom("bob", vault), Array(3).fill(refused));
    t.same(resultsFrom("alice", ID), Array(3).fill("ok"), "the deployer");
    const before = fixture.balanceOf(vault);
    const results = fixture.play("bob", [steps.transfer(spender, USD, 2n), steps.transfer(vault, USD, 3n)]);
    t.same(
      [...results.slice(0, 2).map(({ code }) => describeCode(code)), fixture.balanceOf(vault) - before],
      [refused, "ok", 3n],
      "a program",
    );
    if (revision > 4) t.equal(fixture.send("carol", [closeAccount({ asset: USD, to: vault })]), refused);
  });

  t.test(`VM25: revision ${revision}: a bridge's transfer to a program that takes none`, async (t) => {
    const { home, peer, send, settle } = openPair({ peer: { revision, later: [{ state, parameters: PARAMETERS }] } });
    const to = programIdOf("spender");
    peer.feeMax = 10n ** 6n;
    for (const slots of [...uploadsOf(SPENDER), installOf(SPENDER), creationOf("spender", SPENDER)]) peer.must(["alice", slots]);
    peer.must(["venue", openAccount({ account: to, asset: VOUCHER })]);
    send(home, "bob", "bob", 50n, { to });
    settle();
    t.same([home.resultsOf("settled"), peer.has(to, VOUCHER)], revision === 4 ? [["delivered"], 50n] : [["noAccount"], 0n]);
  });
}
