/** VM25: money reaches only a method that asks for it. */

import t from "tap";
import { transfer } from "../../../../client/operations.ts";
import { changesOf, LATEST_REVISION } from "../../../../types/revisions.ts";
import { USD } from "../../margin/test/margin_fixture.ts";
import { programIdOf } from "../crypto/program_ids.ts";
import { callOf, creationOf } from "../sim/operations.ts";
import { assemble } from "../vm/assembler.ts";
import { prepare } from "../vm/prepare.ts";
import { ProgramsFixture } from "./fixture.ts";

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
