/** Proofs and dispute time in the kernel, with a module whose "proof" is an even number. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { advanceDisputeTime, DISPUTE_CLOCK, disputeTimeOf } from "../../../types/modules/dispute_time.ts";
import { t as field } from "../../../types/schema/index.ts";
import { ALICE, GENESIS_TIME_MS } from "../ledger_fixture.ts";
import { call, genesisPlanOf, ModuleFixture } from "./module_fixture.ts";

const BUDGET = 3;

const even = defineModule({
  id: 7,
  name: "even",
  version: 1,
  tables: { clock: DISPUTE_CLOCK, counts: { key: { name: field.enum("tried", "proven") }, value: { count: field.u32 } } },
  operations: { prove: { number: field.u8 }, proveTwice: {}, undeclared: {} },
  errors: { spent: "Wait.", odd: "Send an even number." },
});

const bare = implement(even, (context) => {
  const { counts, clock } = context.tables;
  const countOf = (name) => counts.get({ name })?.count ?? 0;
  const bump = (name) => counts.put({ name }, { count: countOf(name) + 1 });
  const ask = (number: number) => context.isProven(Uint8Array.of(number), () => bump("tried"));
  return {
    withProof: ["prove", "proveTwice"],
    beginBlock: ({ timeMs }) => advanceDisputeTime(clock, timeMs),
    operations: {
      prove: decoded(context, "prove", ({ number }) => {
        if (countOf("tried") === BUDGET) return "spent";
        bump("proven");
        return ask(number) ? "ok" : "odd";
      }),
      proveTwice: decoded(context, "proveTwice", () => (ask(0) && ask(2) ? "ok" : "odd")),
      undeclared: decoded(context, "undeclared", () => (ask(0) ? "ok" : "odd")),
    },
  };
});

const isEven = (job: Uint8Array) => job[0] % 2 === 0;
const prove = (number: number) => call(even, "prove", { number });
const countsOf = (fixture) => ["tried", "proven"].map((name) => fixture.module("even").tables.counts.get({ name })?.count ?? 0);
const fixtureWith = (proofVerifiers) =>
  new ModuleFixture({ revision: 0, states: [bare], genesis: { plan: genesisPlanOf(plannedModuleOf(even)) }, ledger: { proofVerifiers } });

t.test("MK44: true and false proofs both use the budget, and nothing else of a failed operation stays", async (t) => {
  const fixture = ModuleFixture.withAt(0, { ...bare, verifyProof: isEven });
  t.same([fixture.resultOf(prove(2)), fixture.resultOf(prove(3)), countsOf(fixture)], ["ok", "odd", [2, 1]]);
  t.same([fixture.resultOf([...prove(2), ...prove(4)]), fixture.resultOf(call(even, "undeclared"))], ["vetoed", "handlerFailed"]);
  t.same([fixture.resultOf(call(even, "proveTwice")), fixture.resultOf(prove(2)), countsOf(fixture)], ["handlerFailed", "spent", [3, 1]]);
});

t.test("MK44: a verifier that fails or is missing halts the node, and a builder's dry run asks none", async (t) => {
  t.throws(() => ModuleFixture.withAt(0, bare).send(prove(2)), /was given its verifier/);
  const fail = () => {
    throw new Error("it died");
  };
  const fixture = fixtureWith({ poll: fail, wait: fail });
  const groups = [{ transactions: [fixture.transaction(prove(3))], isAllOrNone: false }];
  t.same(fixture.ledger.query("dryRun", { ...fixture.block(), payee: ALICE, groups })[0].result.receipts[0].operationCodes, [0]);
  t.throws(() => fixture.send(prove(2)), /it died/);
});

t.test("MK45: a block waits for the proofs that its budget admits, and for no others", async (t) => {
  const [asked, known] = [new Set<number>(), new Set<number>()];
  const poll = (_: string, job: Uint8Array) => (asked.add(job[0]) && known.has(job[0]) ? isEven(job) : undefined);
  const fixture = fixtureWith({ poll, wait: (_: string, job: Uint8Array) => (known.has(job[0]) ? isEven(job) : t.fail("it blocks")) });
  t.equal(fixture.ledger.query("isAwaitingProofs", fixture.block([fixture.transaction(call(even, "undeclared"))])), false);
  const block = fixture.block([1, 2, 3, 4, 5].map((number) => fixture.transaction(prove(number))));
  for (const number of [3, 1, 2]) {
    t.equal(fixture.ledger.query("isAwaitingProofs", block), true);
    known.add(number);
  }
  t.same([fixture.ledger.query("isAwaitingProofs", block), [...asked], countsOf(fixture)], [false, [1, 2, 3], [0, 0]]);
  t.equal(fixture.ledger.execute(block).stateRoot, fixture.fresh([{ ...bare, verifyProof: isEven }]).execute(block).stateRoot);
});

t.test("MK36: dispute time follows the blocks, by 2 s each at most", async (t) => {
  const fixture = ModuleFixture.withAt(0, bare);
  const times = [5_000, 5_700, 3_600_000, 3_602_000].map((ms) => {
    fixture.execute([], { timeMs: GENESIS_TIME_MS + ms });
    return disputeTimeOf(fixture.module("even").tables.clock);
  });
  t.same(times, [0, 700, 2_700, 4_700]);
});
