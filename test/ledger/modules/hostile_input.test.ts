/** MK8, MK12: input that a sender chooses in order to halt the validators, or to get block space without paying. */

import t from "tap";
import { BatchRows } from "../../../engine/mempool/batch_rows.ts";
import { PrecheckCache } from "../../../engine/mempool/precheck_cache.ts";
import { createSolvency } from "../../../engine/replica/builders/promises.ts";
import { precheck } from "../../../engine/replica/ledger/precheck.ts";
import { applicationState, defineApplication } from "../../../ledger/modules/application.ts";
import { EntryStore } from "../../../ledger/modules/entry_store.ts";
import { AssertionError, assert } from "../../../types/assert.ts";
import { fromHex } from "../../../types/bytes.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { t as field } from "../../../types/schema/index.ts";
import { ALICE, BOB, transfer } from "../ledger_fixture.ts";
import { call, ModuleFixture } from "./module_fixture.ts";

const text = field.text(48);

/** A chain with an application whose operation `run` and query `ask` both call `run`. */
function chainOf(run: (text: string, context) => unknown) {
  const application = defineApplication({
    name: "probe",
    tables: { marks: { key: { text }, value: {} } },
    operations: { run: { text } },
    queries: { ask: { input: { text }, output: {} } },
    execute: {
      run(input, context) {
        run(input.text, context);
        return "ok";
      },
    },
    respond: { ask: (input, context) => void run(input.text, context) },
  });
  const fixture = ModuleFixture.with(applicationState(application, application.handlers));
  return { fixture, slotsOf: (text: string) => call(application, "run", { text }) };
}

t.test("MK8: a sender's text in the message of an error does not pass as a failure of the host", (t) => {
  const { fixture, slotsOf } = chainOf((unit) => {
    throw new RangeError(`unknown unit: ${unit}`);
  });
  for (const unit of ["out of memory", "Maximum call stack size exceeded", "Array buffer allocation failed"]) {
    t.equal(fixture.resultOf(slotsOf(unit)), "handlerFailed", unit);
  }
  t.end();
});

t.test("MK8: an application that passes bad input to a library function fails alone", (t) => {
  for (const run of [(text: string) => field.hash.encode(text, new Uint8Array(32), 0), (text: string) => fromHex(text)]) {
    const { fixture, slotsOf } = chainOf(run);
    t.equal(fixture.resultOf(slotsOf("no hex")), "handlerFailed");
    t.match(fixture.result.moduleFailures[0].message, /AssertionError.*hostile_input/s);
    t.match(fixture.module("probe").query("ask", { text: "no hex" }), { ok: false });
  }
  t.end();
});

t.test("MK8: a write that the kernel could not finish halts, even if the handler catches the error", (t) => {
  const { add } = EntryStore.prototype;
  t.teardown(() => Object.assign(EntryStore.prototype, { add }));
  EntryStore.prototype.add = () => assert(false, "the index is broken") as never;
  const passing = chainOf((text, { tables }) => tables.marks.put({ text }, {}));
  t.throws(() => passing.fixture.send(passing.slotsOf("key")), AssertionError);
  const catching = chainOf((text, { tables }) => t.throws(() => tables.marks.put({ text }, {})));
  t.throws(() => catching.fixture.send(catching.slotsOf("key")), AssertionError);
  t.end();
});

t.test("MK12: a block takes nothing more from a sender whose operation may hand its balance to a module", (t) => {
  const { fixture, slotsOf } = chainOf((amount, { bank, sender }) =>
    amount === "refund" ? bank.pay({ to: sender, amount: 1n }) : bank.take({ amount: BigInt(amount) }),
  );
  function resultsBehind(slots) {
    const urgent = { isProtected: () => false };
    const application = fixture.ledger;
    const rows = new BatchRows();
    const prechecks = new PrecheckCache({
      ask: (request, reply) => reply(precheck(application, request)),
      height: () => application.height,
      rows,
    });
    const context = { application, prechecks, batches: { rows }, urgent, blocks: { execution: { final: { blockHash: ZERO_HASH } } } };
    const solvency = createSolvency(context, { parentHash: ZERO_HASH, lane: [] });
    const paying = [transfer(BOB, 1n)];
    const transactions = [fixture.transaction(slots), fixture.transaction(paying), fixture.transaction([transfer(ALICE, 1n)], BOB)];
    prechecks.fetch(transactions, { claims: "none", source: "self" });
    return transactions.map((transaction) => solvency.check(transaction));
  }
  t.equal(fixture.resultOf(slotsOf("1")), "ok");
  t.same(resultsBehind(slotsOf("1000")), ["pays", "pays", "pays"], "a module that has never paid out");
  t.equal(fixture.resultOf(slotsOf("refund")), "ok");
  t.same(resultsBehind([transfer(BOB, 1n), ...slotsOf("1000")]), ["pays", "unclear", "pays"]);
  t.same(resultsBehind([transfer(BOB, 1n)]), ["pays", "pays", "pays"]);
  t.end();
});
