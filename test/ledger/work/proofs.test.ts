/** The proofs of a block, with a module whose "proof" is an even number and whose statement has a version. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { gasSlot } from "../../../types/fees/work.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t as field } from "../../../types/schema/index.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import { ALICE, BOB, FEE_ASSET } from "../ledger_fixture.ts";
import { call, genesisPlanOf, ModuleFixture } from "../modules/module_fixture.ts";
import { openedOf, REVISION, sealedOf } from "./work_fixture.ts";

const DECLARATION = {
  id: 200,
  name: "even",
  version: 1,
  gas: { prove: 1_024 },
  tables: { counts: { key: { name: field.enum("charged", "version", "salt") }, value: { count: field.u32 } } },
  rows: { counts: "operator" },
  operations: { prove: { version: field.u32, number: field.u32 }, bump: { name: field.enum("version", "salt") } },
  errors: { stale: "Read the version again.", odd: "Send an even number." },
} as const;
const ANY_VERSION = 2 ** 32 - 1;
const even = defineModule(DECLARATION);
const prove = (version: number, number: number) => call(even, "prove", { version, number });
const bump = (name: string) => call(even, "bump", { name });

const stateOf = (api, proofWork) =>
  implement(api, (context) => {
    const { counts } = context.tables;
    const countOf = (name) => counts.get({ name })?.count ?? 0;
    const add = (name) => counts.put({ name }, { count: countOf(name) + 1 }) ?? "ok";
    return {
      withProof: ["prove"],
      proofWork,
      operations: {
        bump: decoded(context, "bump", ({ name }) => add(name)),
        prove: decoded(context, "prove", ({ version, number }) => {
          if (version !== ANY_VERSION && version !== countOf("version")) return "stale";
          const job = new Uint8Array(Uint32Array.of(number, version, countOf("salt")).buffer);
          return context.isProven(job, () => add("charged")) ? add("version") : "odd";
        }),
      },
    };
  });
const isEven = (job: Uint8Array) => job[0] % 2 === 0;

/** Like a node's verifier, it has 256 jobs in flight and remembers 1,024 validation results. A twin without one must reach the same
 *  roots. */
function openNode({ isPriced = true, api = even, proofWork = 0 } = {}) {
  const [results, inFlight, done] = [new Map(), new Map(), { jobs: 0, blocked: 0 }];
  function poll(_: string, job: Uint8Array) {
    if (!results.has(job.join()) && inFlight.size < 256) inFlight.set(job.join(), job);
    return results.get(job.join());
  }
  const proofVerifiers = { poll, wait: (_: string, job: Uint8Array) => ++done.blocked > 0 && isEven(job) };
  const plan = genesisPlanOf(...(isPriced ? [REVISION] : []), plannedModuleOf(api));
  const balances = [ALICE, BOB].map((account) => ({ account, asset: FEE_ASSET, amount: 10n ** 12n }));
  const fixture = new ModuleFixture({
    revision: 0,
    states: [stateOf(api, proofWork)],
    genesis: { plan, balances },
    ledger: { proofVerifiers },
  });
  const twin = fixture.fresh([{ ...stateOf(api, proofWork), verifyProof: isEven }]);
  function sign(operations, { sender = ALICE, nonce = fixture.nextNonce(sender) } = {}) {
    const payload = { chainId: fixture.chainId, sender, nonce, expiryHeight: 100_000, feeMax: 10n ** 7n, operations };
    return fixture.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) })).transaction;
  }
  function run(transactions) {
    const block = fixture.block(transactions, { opened: openedOf(transactions) });
    for (let round = 0; fixture.ledger.query("isAwaitingProofs", block); round++) {
      if (round === 10) throw new Error("the block waits for ever");
      for (const [key, job] of inFlight) results.set(key, isEven(job));
      for (const key of [...results.keys()].slice(0, -1_024)) results.delete(key);
      done.jobs += inFlight.size;
      inFlight.clear();
    }
    const { receipts, stateRoot } = fixture.ledger.execute(block);
    if (twin.execute(block).stateRoot !== stateRoot) throw new Error("the twin has another root");
    const own = Object.fromEntries(Object.values(even.errors).map(({ code, name }) => [code, name]));
    return [...receipts].map(({ code, operationCodes: [first = code] }) => own[first] ?? fixture.ledger.describeCode(first));
  }
  const counts = () => ({ ...done, charged: fixture.module("even").tables.counts.get({ name: "charged" })?.count ?? 0 });
  return { sign, seal: (operations) => sealedOf(fixture, 10 ** 7, operations), run, counts };
}

const times = (count: number, make) => Array.from({ length: count }, (_, at) => make(at));
const tally = (codes) => Object.fromEntries([...Map.groupBy(codes, String)].map(([code, all]) => [code, all.length]));

t.test("MK45: a block with more proofs than the verifier remembers is executed, at revision 0", async (t) => {
  const { sign, run, counts } = openNode({ isPriced: false });
  const codes = run(times(1_152, (at) => sign(prove(ANY_VERSION, 2 * at + 1))));
  t.same([tally(codes), counts()], [{ odd: 1_152 }, { jobs: 1_152, blocked: 0, charged: 1_152 }]);
});

t.test("GW8: a listed job is charged once, whether its operation succeeds, fails earlier or does not run", async (t) => {
  const { sign, run, counts } = openNode();
  t.same(run([sign(prove(0, 1)), sign(prove(0, 2)), sign(prove(0, 4)), sign(prove(9, 2))]), ["odd", "ok", "stale", "stale"]);
  t.same(counts(), { jobs: 3, blocked: 0, charged: 3 });
  const other = sign(bump("version"), { sender: BOB });
  t.same(run([other, sign(prove(1, 2)), sign(prove(1, 4), { sender: BOB, nonce: other.nonce })]), ["ok", "stale", "nonceReplayed"]);
  t.same(counts(), { jobs: 5, blocked: 0, charged: 5 });
});

t.test("GW8: an operation whose job was not listed fails without one, and can be sent again", async (t) => {
  const { sign, run, counts } = openNode();
  t.same(run([sign(bump("version")), sign(prove(1, 2))]), ["ok", "workExceeded"]);
  t.same(counts(), { jobs: 0, blocked: 0, charged: 0 });
  t.same(run([sign(bump("salt")), sign(prove(1, 2))]), ["ok", "workExceeded"], "the statement has changed");
  t.same([run([sign(prove(1, 2))]), counts()], [["ok"], { jobs: 2, blocked: 0, charged: 2 }]);
});

t.test("GW8: false proofs that name one version after the other start no further jobs", async (t) => {
  const { sign, run, counts } = openNode();
  const codes = run([...times(40, (at) => sign(prove(0, 2 * at + 1))), ...times(40, (at) => sign(prove(at + 1, 1)))]);
  t.same(
    [tally(codes), counts()],
    [
      { odd: 40, stale: 40 },
      { jobs: 40, blocked: 0, charged: 40 },
    ],
  );
});

t.test("GW8, GW10: the block is charged for its listed jobs first, and once", async (t) => {
  const { sign, run } = openNode();
  const heavy = () => sign([...bump("salt"), gasSlot(40_000)], { sender: BOB });
  t.same(tally(run(times(126, (at) => sign(prove(0, 2 * at + 1))))), { odd: 126 }, "a full block of them fits");
  const unlisted = run(times(130, (at) => sign(prove(0, 2 * at + 1))));
  t.same(tally(unlisted), { odd: 128, blockFull: 2 }, "the list leaves the sealed lane its part");
  const proofs = times(100, (at) => sign(prove(0, 2 * at + 1)));
  t.same(run([heavy(), heavy(), ...proofs]).slice(0, 2), ["ok", "blockFull"]);
});

t.test("GW10: listed jobs are not reserved a second time, so the sealed lane gets all that they leave", async (t) => {
  const { sign, seal, run } = openNode();
  const lane = times(2, () => seal([...bump("version"), gasSlot(40_000)]));
  const codes = run([...lane, ...times(70, (at) => sign(prove(ANY_VERSION, 2 * at + 1)))]);
  t.same(codes, ["ok", "blockFull", ...times(70, () => "odd")]);
});

t.test("GW16: a proof that takes longer than its gas buys is charged in full, and one without room is not verified", async (t) => {
  const { sign, run, counts } = openNode({ proofWork: 350_000 });
  const stale = times(3, () => sign(prove(7, 1)));
  t.same(tally(run([...stale, ...times(4, (at) => sign(prove(0, 2 * at + 1)))])), { stale: 3, odd: 2, blockFull: 2 });
  t.match(counts(), { jobs: 2, charged: 2 });
});

t.test("GW8: an operation with a proof declares 1,024 gas, or its module does not start at revision 1", async (t) => {
  const api = defineModule({ ...DECLARATION, gas: { prove: 1_023 } });
  t.throws(() => openNode({ api }), /must declare at least 1024 gas/);
  t.doesNotThrow(() => openNode({ api, isPriced: false }));
});
