/** What revision 1 changes for rollups, on the real ledger. The models follow every block. */

import t from "tap";
import { sha256 } from "../../../crypto/hashes.ts";
import { accountAt } from "../../../ledger/modules/test_chain.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { toHex } from "../../../types/bytes.ts";
import { encodeDeployers, programs } from "../../programs/api.ts";
import { assemble } from "../../programs/vm/assembler.ts";
import { prepare } from "../../programs/vm/index.ts";
import { rollups } from "../api.ts";
import { Replica } from "../replica/replica.ts";
import { bankInput } from "../sim/bank_program.ts";
import { state } from "../state/index.ts";
import { CALL_FUEL_MAX, FREE_LEAVES, freeLeavesOf, ROLLUP_RECORDS_MAX } from "../wire/terms.ts";
import { ASSET, FUEL, NOTHING, signer, TERMS, World } from "./world.ts";

const revision = { recordDeposit: 1n, recordsMax: 0 };
const lockedBy = ({ chain }, name) =>
  chain.ledger.modules.active.find(({ api }) => api.name === "revision").tables.depositors.get({ account: chain.account(name) })?.amount ??
  0n;
const creationOf = ({ chain }, fields) => ({ ...TERMS, sequencer: chain.account("sequencer"), fuel: FUEL, input: NOTHING, ...fields });

t.test("OR15: only a rollup of revision 1 has a bound, and its claims, proofs and exits work", async (t) => {
  const world = new World({ revision });
  world.send("user", "deposit", { amount: 100n });
  world.send("user", "withdraw", { input: bankInput(40) });
  t.equal(world.post({ calls: world.calls(signer("other"), 3) }), "ok");
  t.same([freeLeavesOf(world.view), freeLeavesOf(new World().view)], [FREE_LEAVES, 0]);
  const claim = world.claim("claimant");
  // A challenger that leaves out the bound has other roots from the first step on.
  const unbounded = new Replica({ ...world.replica.machine, freeLeaves: 0 });
  for (let batch = 0; batch < world.view.batches; batch++) {
    const { entries: inbox } = world.chain.queries.inboxOfBatch({ rollup: 1, batch });
    unbounded.apply({ timeMs: world.chain.tables.batches.get({ rollup: 1, batch }).timeMs, inbox, calls: NOTHING });
  }
  t.not(unbounded.rootAt(1), world.replica.rootAt(1));
  const wrong = "1".repeat(64);
  world.must("doubter", "dispute", { claim, step: world.view.steps, root: wrong });
  while (world.view.disputes[0].turn !== "prove") {
    const [{ operation, input }] = world.movesOf("claimant");
    world.must("claimant", operation, input);
    world.must("doubter", "choose", { claim, step: input.step, root: wrong });
  }
  t.match(world.play({ claimant: world.replica }), [{ outcome: "defended", step: 0 }]);
  world.wait(TERMS.periodMs);
  world.must("anybody", "confirm", { claim });
  t.same([world.exit(0), world.view.escrows[0].held], ["ok", 60n]);
});

t.test("OR16: where deployment is closed, a stranger creates a rollup only before revision 1", async (t) => {
  // The creator is the first account that the world names.
  const deployment = { isOpen: false, deployers: encodeDeployers([accountAt(0)]) };
  const resultIn = (world) => world.do("stranger", "create", creationOf(world));
  t.same(
    [{ deployment }, { deployment, revision }, { revision }].map((options) => resultIn(new World(options))),
    ["ok", "vetoed", "ok"],
  );
});

t.test("OR16: rows lock deposits, which come back when they are freed, and rise with one rollup's unfreed records", async (t) => {
  const world = new World({ revision });
  world.send("user", "deposit", { amount: 5n });
  world.post();
  t.same([lockedBy(world, "user"), lockedBy(world, "sequencer")], [3n + 1n, 2n], "an inbox entry and an escrow; a batch");
  world.finalize();
  t.same([lockedBy(world, "user"), lockedBy(world, "sequencer")], [1n, 0n]);
  const tables = { rollups: { get: ({ rollup }) => (rollup === 1 ? { freedBatches: 7, freedInbox: 3 } : undefined) } };
  const { fullness } = state.create({ api: rollups, tables });
  t.same(
    [fullness.batches({ rollup: 1, batch: 10 }), fullness.inbox({ rollup: 1, entry: 10 }), fullness.inbox({ rollup: 2, entry: 0 })],
    [3, 7, 0].map((used) => ({ used, max: ROLLUP_RECORDS_MAX })),
  );
});

t.test("OR17: freeing stops at the hooks' work, and goes on in the next block", async (t) => {
  const world = new World({ revision, terms: { fuelPerSecond: 10 ** 8 } });
  const entry = slotsOf(rollups, "send", { rollup: 1, asset: ASSET, amount: 0n, fuel: FUEL, method: "none", input: NOTHING });
  for (let round = 0; round < 8; round++) {
    t.equal(world.chain.send("user", new Array(192).fill(entry).flat()), "ok");
    world.must("sequencer", "batch", { batch: round + 1, timeMs: world.chain.timeMs, inbox: 192, calls: NOTHING });
  }
  world.finalize();
  const [{ freedInbox }, { hooks }] = [world.view, world.chain.ledger.query("work")];
  t.same([freedInbox, hooks.rollups], [(16_384 - 64) / 16 - 9, 16_384], "after the rollup's turn and its 9 batches");
  world.chain.advance(1);
  t.same([world.view.freedInbox, lockedBy(world, "user")], [8 * 192 + 1, 0n]);
});

t.test("OR17: the gas of `prove` covers a step that spends all its fuel on signatures", async (t) => {
  const world = new World({ revision });
  const code = assemble(`
    import ed25519Verify
    func init export
      loop
        i32.const 0; i32.const 0; i32.const 0; i32.const 64; call ed25519Verify; drop; br 0
      end
    end_func`);
  const hash = toHex(sha256(code));
  world.chain.advance(1_000);
  world.chain.send("creator", slotsOf(programs, "upload", { offset: 0, bytes: code }));
  t.equal(world.chain.send("creator", slotsOf(programs, "install", { gasPriceMax: 0, hash })), "ok");
  world.must("creator", "create", creationOf(world, { code: hash, fuel: CALL_FUEL_MAX }));
  const replica = new Replica({ ...world.replica.machine, rollup: 2, program: prepare(code).program });
  replica.apply({ timeMs: world.chain.timeMs, inbox: world.chain.queries.inboxOf({ rollup: 2, entry: 0 }).entries, calls: NOTHING });
  const key = { rollup: 2, claim: 1, challenger: world.chain.account("doubter") };
  world.must("claimant", "claim", { ...key, batches: 1, root: replica.rootAt(1) });
  world.must("doubter", "dispute", { ...key, step: 1, root: "1".repeat(64) });
  t.equal(world.do("claimant", "prove", { ...key, step: 0, ...replica.proveStep(0) }), "ok");
  t.match(world.chain.events, [{ name: "resolved", fields: { outcome: "defended" } }]);
  t.ok(world.chain.ledger.query("work").transactions[0] > 190 * 64);
});
