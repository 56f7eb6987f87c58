/** What revision 1 changes for rollups, on the real ledger. The models follow every block. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { accountAt } from "../../../../ledger/modules/test_chain.ts";
import { toHex } from "../../../../types/bytes.ts";
import { encodeDeployers, programs } from "../../programs/api.ts";
import { assemble } from "../../programs/vm/assembler.ts";
import { prepare } from "../../programs/vm/index.ts";
import { rollups } from "../api.ts";
import { Replica } from "../replica/replica.ts";
import { bankInput } from "../sim/bank_program.ts";
import { state } from "../state/index.ts";
import { CALL_FUEL_MAX, FREE_LEAVES, ROLLUP_RECORDS_MAX } from "../wire/terms.ts";
import { ASSET, Fixture, FUEL, NOTHING, signer, TERMS } from "./fixture.ts";

const recordDeposit = 1n;
const lockedBy = ({ chain }, name) =>
  chain.ledger.modules.active.find(({ api }) => api.name === "revision").tables.depositors.get({ account: chain.account(name) })?.amount ??
  0n;
const creationOf = ({ chain }, fields) => ({ ...TERMS, sequencer: chain.account("sequencer"), fuel: FUEL, input: NOTHING, ...fields });

t.test("OR15: only a rollup of revision 1 has a bound, and its claims, proofs and exits work", async (t) => {
  const fixture = new Fixture({ recordDeposit });
  fixture.send("user", "deposit", { amount: 100n });
  fixture.send("user", "withdraw", { input: bankInput(40) });
  t.equal(fixture.post({ calls: fixture.calls(signer("other"), 3) }), "ok");
  t.same(
    [fixture, new Fixture({ revision: 0 })].map(({ chain }) => chain.queries.boundOf({ rollup: 1 }).freeLeaves),
    [FREE_LEAVES, 0],
  );
  const claim = fixture.claim("claimant");
  // A challenger that leaves out the bound has other roots from the first step on.
  const unbounded = new Replica({ ...fixture.replica.machine, freeLeaves: 0 });
  for (let batch = 0; batch < fixture.view.batches; batch++) {
    const { entries: inbox } = fixture.chain.queries.inboxOfBatch({ rollup: 1, batch });
    unbounded.apply({ timeMs: fixture.chain.tables.batches.get({ rollup: 1, batch }).timeMs, inbox, calls: NOTHING });
  }
  t.not(unbounded.rootAt(1), fixture.replica.rootAt(1));
  const wrong = "1".repeat(64);
  fixture.must("doubter", "dispute", { claim, step: fixture.view.steps, root: wrong });
  while (fixture.view.disputes[0].turn !== "prove") {
    const [{ operation, input }] = fixture.movesOf("claimant");
    fixture.must("claimant", operation, input);
    fixture.must("doubter", "choose", { claim, step: input.step, root: wrong });
  }
  t.match(fixture.play({ claimant: fixture.replica }), [{ outcome: "defended", step: 0 }]);
  fixture.wait(TERMS.periodMs);
  fixture.must("anybody", "confirm", { claim });
  t.same([fixture.exit(0), fixture.view.escrows[0].held], ["ok", 60n]);
});

t.test("OR16: where deployment is closed, a stranger creates a rollup only before revision 1", async (t) => {
  // The creator is the first account that the fixture names.
  const deployment = { isOpen: false, deployers: encodeDeployers([accountAt(0)]) };
  const resultIn = (fixture) => fixture.do("stranger", "create", creationOf(fixture));
  t.same(
    [{ deployment, revision: 0 }, { deployment }, {}].map((options) => resultIn(new Fixture(options))),
    ["ok", "vetoed", "ok"],
  );
});

t.test("OR16: rows lock deposits, which come back when they are freed, and rise with one rollup's unfreed records", async (t) => {
  const fixture = new Fixture({ recordDeposit });
  fixture.send("user", "deposit", { amount: 5n });
  fixture.post();
  t.same([lockedBy(fixture, "user"), lockedBy(fixture, "sequencer")], [3n + 1n, 2n], "an inbox entry and an escrow; a batch");
  fixture.finalize();
  t.same([lockedBy(fixture, "user"), lockedBy(fixture, "sequencer")], [1n, 0n]);
  const tables = { rollups: { get: ({ rollup }) => (rollup === 1 ? { freedBatches: 7, freedInbox: 3 } : undefined) } };
  const { fullness } = state.create({ api: rollups, tables });
  t.same(
    [fullness.batches({ rollup: 1, batch: 10 }), fullness.inbox({ rollup: 1, entry: 10 }), fullness.inbox({ rollup: 2, entry: 0 })],
    [3, 7, 0].map((used) => ({ used, max: ROLLUP_RECORDS_MAX })),
  );
});

t.test("OR17: freeing stops at the hooks' work, and goes on in the next block", async (t) => {
  const fixture = new Fixture({ recordDeposit, terms: { fuelPerSecond: 10 ** 8 } });
  const entry = slotsOf(rollups, "send", { rollup: 1, asset: ASSET, amount: 0n, fuel: FUEL, method: "none", input: NOTHING });
  for (let round = 0; round < 8; round++) {
    t.equal(fixture.chain.send("user", new Array(192).fill(entry).flat()), "ok");
    fixture.must("sequencer", "batch", { batch: round + 1, timeMs: fixture.chain.timeMs, inbox: 192, calls: NOTHING });
  }
  fixture.finalize();
  const [{ freedInbox }, { hooks }] = [fixture.view, fixture.chain.ledger.query("work")];
  t.same([freedInbox, hooks.rollups], [(16_384 - 64) / 16 - 9, 16_384], "after the rollup's turn and its 9 batches");
  fixture.chain.advance(1);
  t.same([fixture.view.freedInbox, lockedBy(fixture, "user")], [8 * 192 + 1, 0n]);
});

t.test("OR17: the gas of `prove` covers a step that spends all its fuel on signatures", async (t) => {
  const fixture = new Fixture({ recordDeposit });
  const code = assemble(`
    import ed25519Verify
    func init export
      loop
        i32.const 0; i32.const 0; i32.const 0; i32.const 64; call ed25519Verify; drop; br 0
      end
    end_func`);
  const hash = toHex(sha256(code));
  fixture.chain.advance(1_000);
  fixture.chain.send("creator", slotsOf(programs, "upload", { offset: 0, bytes: code }));
  t.equal(fixture.chain.send("creator", slotsOf(programs, "install", { gasPriceMax: 0, hash })), "ok");
  fixture.must("creator", "create", creationOf(fixture, { code: hash, fuel: CALL_FUEL_MAX }));
  const replica = new Replica({ ...fixture.replica.machine, rollup: 2, program: prepare(code).program });
  replica.apply({ timeMs: fixture.chain.timeMs, inbox: fixture.chain.queries.inboxOf({ rollup: 2, entry: 0 }).entries, calls: NOTHING });
  const key = { rollup: 2, claim: 1, challenger: fixture.chain.account("doubter") };
  fixture.must("claimant", "claim", { ...key, batches: 1, root: replica.rootAt(1) });
  fixture.must("doubter", "dispute", { ...key, step: 1, root: "1".repeat(64) });
  t.equal(fixture.do("claimant", "prove", { ...key, step: 0, ...replica.proveStep(0) }), "ok");
  t.match(fixture.chain.events, [{ name: "resolved", fields: { outcome: "defended" } }]);
  t.ok(fixture.chain.ledger.query("work").transactions[0] > 190 * 64);
});
